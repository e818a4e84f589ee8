/** Tells a real decision record from a blank template or an index of records, by its sections and its text. */

import { classifyStatusText } from '../../model/fields/status';
import { removeStatusMenus } from '../../model/fields/status-menu';
import { isPlaceholderTitle, isTemplate, isTemplateName, type RecordParts } from './formats/decision-record';
import { classifyFieldName, normalizeFieldName } from './formats/field-names';
import { getNameNumber, isRealNumber } from './number';
import { isDatedName, toNameWords } from './paths';

/** Matches the headings that are typical of an RFC, such as "motivation" and "drawbacks". */
const RFC_SECTION =
  /^(?:motivation|propos(?:al|ed \w+)|detailed (?:design|explanation)|drawbacks|non goals|unresolved questions)$/;

/** Says which typical parts of a record a section is, by its name: `options` for "Considered Options". */
function classifySection(name: string): readonly string[] {
  const words = normalizeFieldName(name);
  const field = classifyFieldName(name.split(':', 1)[0] ?? '') ?? '';

  if (RFC_SECTION.test(words)) return field === 'context' ? ['proposal', field] : ['proposal'];
  if (/^(?:deciders|decision (?:drivers|makers))$/.test(words)) return ['drivers'];
  // Guides and tickets have these headings too, so they are taken only for context, and never for a decision.
  if (/^(?:solution|resolution|outcome|issue|impact|why)$/.test(words)) return ['context'];
  if (/^(?:considered )?(?:options|alternatives)(?: considered)?$/.test(words)) return ['options'];
  if (words === 'decisions') return ['decision'];
  if (/^(?:context|decision|rationale|consequence)$/.test(field)) return [field];
  return [];
}

/** Lists the typical parts that a document has, such as `status`, `context`, `decision` and `proposal`. */
export function listSections({ parts }: RecordParts, hasStatus: boolean): readonly string[] {
  const sections = [...new Set(parts.flatMap(({ name }) => classifySection(name)))];
  if (hasStatus) sections.push('status');
  return sections;
}

/** Matches the end of a link such as `[Use Go](0003-go.md)`. */
const DOCUMENT_LINK_END = /\.(?:mdx?|adoc|rst)\)/;

/** Whether a document consists mostly of links to other documents. */
export function isIndexText(document: string): boolean {
  const lines = document.split('\n').filter((line) => /^[^#]/.test(line));
  const linkLines = lines.filter((line) => DOCUMENT_LINK_END.test(line));
  return 2 * linkLines.length >= lines.length;
}

const MAX_MENU_LENGTH = 1_000;
/** Matches a number that wasn't filled in, as in `ADR-XXXX`, `NNNN-title.md` or `YYYY-MM-DD`. */
const BLANK_NUMBER = /^\W{0,2}(?:[a-z]{2,4}[-_ ]?)?(?:x{3,5}|n{3,5}|0+x+|y{4}(?:-?mm-?dd)?)(?![a-z])[\W_]*/i;
const TEMPLATE_WORD = /(?:^| )(?:template|tpl|skeleton|boilerplate|example|sample|vorlage|modele|plantilla)(?: |$)/;
/** Matches a title such as "ADR template" or "Template for decisions". */
const TEMPLATE_TITLE = /^(?:adr|rfc|decision record) template|^template(?: for|:|$)/i;
/** Matches a date without any digit, such as `YYYY-MM-DD`. */
const BLANK_DATE = /^(?=\D*$).*y{4}/i;

/** Whether a status only lists the choices. */
function isUnchosenStatus(statusText: string): boolean {
  const text = statusText.slice(0, MAX_MENU_LENGTH);
  const rest = removeStatusMenus(text);
  return rest !== text && classifyStatusText(rest) === undefined;
}

/** Whether a file is a template. `0007-email-template.md` is a record about one. */
export function isRecordTemplate(name: string, record: RecordParts, statusText: string): boolean {
  const { title = '', parts } = record;
  const hasRealNumber = isDatedName(name) || isRealNumber(getNameNumber(name));
  const hasBlankDate = parts.some(
    (part) => classifyFieldName(part.name) === 'date' && BLANK_DATE.test(part.text.slice(0, 100)),
  );
  const hasBlankTitle = title !== '' && isPlaceholderTitle(title.replace(BLANK_NUMBER, ''));
  const isUnfilled = !hasRealNumber && (hasBlankDate || isUnchosenStatus(statusText));

  // A file with a number such as 0 or 999 may be a template or a real decision. It is a template if it is unfilled.
  if (isUnfilled && getNameNumber(name) !== undefined) return true;

  // Any two of these signs are enough.
  const signs = [
    TEMPLATE_WORD.test(toNameWords(name)),
    BLANK_NUMBER.test(name) || BLANK_NUMBER.test(title) || name.startsWith('_'),
    hasBlankTitle || (!hasRealNumber && TEMPLATE_TITLE.test(title)),
    hasBlankDate || isUnfilled,
  ];
  if (signs.filter(Boolean).length > 1) return true;

  // `0012-templates.md` and `0012-go-template.md` are about templates.
  if (hasRealNumber && isTemplateName(name)) return /(?:^|adr |\d |decision |record )template$/.test(toNameWords(name));
  if (hasRealNumber) return hasBlankTitle && isTemplate(name, record);
  return isTemplate(name, record) || (/\d/.test(name) && /template$|^example$/.test(toNameWords(name)));
}

/** Counts the links to numbered documents, such as `[Use Go](0003-go.md)`. */
export const countRecordLinks = (text: string): number =>
  text.match(/\]\([^()\s\d]{0,200}\d{3}[^()\s]{0,200}\.(?:mdx?|adoc|rst)\)/g)?.length ?? 0;
