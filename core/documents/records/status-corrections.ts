/**
 * Corrects the text of a record's status before `readStatus` reads it. `correctStatus` removes misleading words, and
 * `findHeadNotice` finds a notice outside the status, such as "This ADR is superseded by ADR 12."
 *
 * These steps are separate because `read-file.ts` also needs the status without them, and with only
 * `correctAsReleased` (see `FormerFacts`).
 */

import { isPlaceholder } from '../../model/context-files/fields';
import { getRecordHead } from '../../model/fields/record-head';
import { classifyStatusText } from '../../model/fields/status';
import { BLANK, removeStatusMenus } from '../../model/fields/status-menu';
import { REPLACED_WORDS_CJK } from '../../model/fields/status-words';
import { removeMenusAsReleased } from '../../stored-forms/status-menus';
import type { RecordParts } from './formats/decision-record';

/** Matches "Extended by ADR 92, which adds notes. Superseded by ADR 93", whose second sentence is about ADR 92. */
const REPLACED_EXTENSION =
  /^(\W{0,4}(?:extended|amended|refined|clarified) by [^]{1,300}?,\s(?:which|that)\s[^]{1,400}?\.)\s(?:super[sc]eded|replaced)\sby\s[^]*/i;
const RETIRED = 'super[sc]eded|deprecated|obsolete|withdrawn|rejected';
const MONTH = String.raw`(?:jan|feb|ma[ry]|apr|ju[nl]|aug|sep|oct|nov|dec)[a-z]{0,6}\.? \d+`;
/** Matches the first word of "Rejected April 2022". Without a comma after it, it would be taken for an adjective. */
const WORD_BEFORE_MONTH = new RegExp(String.raw`^(\W{0,9}(?:${RETIRED}|proposed|draft)[*_]{0,2})(?= ${MONTH})`, 'gim');
/** Matches a heading such as "## Deprecated because we moved to Kafka". */
const HEADING_WITH_REASON = new RegExp(
  String.raw`^#{1,6} \W{0,9}(${RETIRED})[ ,:(–—-]{1,3}(?:because|since|due to|as the|${MONTH})\b`,
  'im',
);
/** Matches "This ADR is superseded by ADR 12." It must end there, because further words might limit the claim. */
const SENTENCE_WITH_SUCCESSOR =
  /^[>*_ ]{0,9}this (?:adr|rfc|decision|record|choice|design|proposal) (?:is|was|has been) (?:now )?(?:super[sc]eded|replaced) by(?: (?:the )?(?:decision|record))?:? (\[[^[\]\n]{1,200}\]\([^()\s]{1,300}\)|(?:adr|rfc)[- ]?\d+)(?:[*_]{0,2}\.[*_ ]{0,4}$|[*_ ]{0,4}$(?!\n[> ]*[a-z(]))/im;
const REINSTATEMENT = /\b(?:reinstated|restored|revived|re-?accepted|(?:accepted|in force) again)\b/i;

/** Adds the comma in "Rejected, April 2022", and drops the sentences that are about an extension. */
const clarify = (statusText: string, removeMenus: (text: string) => string): string =>
  removeMenus(statusText.replaceAll(WORD_BEFORE_MONTH, '$1,'))
    .split('\n\n')
    .map((paragraph) => paragraph.replace(REPLACED_EXTENSION, '$1'))
    .join('\n\n');

const MAX_SCANNED_LENGTH = 2_000;
const removeLeadingMenus = (text: string): string =>
  removeStatusMenus(text.slice(0, MAX_SCANNED_LENGTH)) + text.slice(MAX_SCANNED_LENGTH);

const REFERENCE = String.raw`(\[[^\n]{1,300}?\]\([^()\s]{1,300}\)|(?:ADR|RFC)[- ]?\d+)`;
/** Matches the passive forms in scripts other than Latin, such as "Заменено на ADR 7" and "已被 ADR 7 取代". */
const OTHER_SCRIPT_SUCCESSOR = new RegExp(
  String.raw`(?:[Зз]амен[её]н[ао]?(?: на)?|ЗАМЕН[ЕЁ]Н[АО]? НА|(?:${REPLACED_WORDS_CJK})(?:済み?|됨)|被(?:${REPLACED_WORDS_CJK}))[*_:： ]{0,5}${REFERENCE}|(?:[被由] ?${REFERENCE} ?|${REFERENCE} ?(?:に(?:より|よって)?|で|으?로) ?)(?:${REPLACED_WORDS_CJK})`,
  'u',
);

/** Repeats such a successor in English, which is a form that `findClaims` reads. */
function spellOutSuccessor(statusText: string): string {
  if (!/[\u0400-\u04FF\u3040-\uD7AF]/.test(statusText)) return statusText;
  const [claim = '', ...references] = OTHER_SCRIPT_SUCCESSOR.exec(statusText.slice(0, MAX_SCANNED_LENGTH)) ?? [];
  const isStatus = claim !== '' && classifyStatusText(statusText) === 'obsolete';
  return isStatus ? `${statusText}\n\nSuperseded by ${references.join('')}` : statusText;
}

export const correctStatus = (statusText: string): string => spellOutSuccessor(clarify(statusText, removeLeadingMenus));

/**
 * Removes what is left of a template outside the status, and would pass for a notice: a list of choices below the
 * title, or a field such as `Superseded by: ADR-XXXX`.
 * @returns the same object if there is nothing to remove
 */
export function removeTemplateText(record: RecordParts): RecordParts {
  const isUnfilled = (value: string): boolean => isPlaceholder(value) || (BLANK.test(value) && !/\d/.test(value));
  const parts = record.parts.filter(({ name, text }) => !/ed[-_ ]?by$/i.test(name) || !isUnfilled(text));
  const body = record.body.replace(/^.+(?:\n.+)*/, removeLeadingMenus);
  return parts.length === record.parts.length && body === record.body ? record : { ...record, parts, body };
}

export const correctAsReleased = (statusText: string): string => clarify(statusText, removeMenusAsReleased);

/** Returns a notice at the top of a record, in the words of a status. */
export function findHeadNotice(document: string): string | undefined {
  const head = getRecordHead(document);
  if (REINSTATEMENT.test(head)) return undefined;
  const [, successor] = SENTENCE_WITH_SUCCESSOR.exec(head) ?? [];
  const [, word] = HEADING_WITH_REASON.exec(head) ?? [];
  return successor === undefined ? word : `Superseded by ${successor}`;
}
