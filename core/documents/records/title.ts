/**
 * Reads a decision record's title and number from its heading, its front matter or its file's name. The heading
 * `ADR-012: Use a queue` gives the title "Use a queue" and the number 12.
 */

import { parseDatedText } from '../../model/context-files/dates';
import { isPlaceholderTitle, type RecordParts } from './formats/decision-record';
import { classifyFieldName } from './formats/field-names';
import { convertFileNameToTitle } from './formats/titles';
import { chooseNumber, getNameNumber, type RecordNumber, splitTitleNumber } from './number';
import { toPlainText } from './plain-text';
import { isNoticeHeading } from './status';

const MAX_LENGTH = 500;
/** Matches the ways to say "ADR" before a number or a colon. */
const RECORD_WORDS =
  /^(?:(?:architect\w+ |design )?decision(?: record)?(?: \(ADR\))?|entscheidung|beslissing|besluit|décision|decisión|decisão|decisione|decyzja|결정|決定|决策|决定)(?: n[°ºo.]+)?(?=[-_ #]{0,3}\d| ?:| [–—-] |$)/i;
/** Matches a prefix without a number, such as `ADR: `, `RFC-XXXX - ` or `[RFC] `. */
const KIND_PREFIX =
  /^(?:(?:ADR|RFC|title)(?:[- ](?:X{3,4}|N{3,4}))?(?: ?[:：]| [–—-] |$|[- ](?=\d{4}-?\d\d-?\d\d))|\[(?:ADR|RFC)\]) */i;
/** Matches a name such as `feature_flags`, which may be in backticks. */
const SLUG = /^`?([a-z\d]+(?:[-_][a-z\d]+)+)`?$/;

/** Removes markup, an `{#anchor}` and an emoji before the label, and turns words such as "Decision" into `ADR`. */
const clean = (text: string): string =>
  toPlainText(text.slice(0, MAX_LENGTH))
    .replace(/ ?\{#[\w-]+\}$/, '')
    .replaceAll('\u2011', '-')
    .replace(/^[\p{Extended_Pictographic}\uFE0F ]+(?=ADR|RFC)/u, '')
    .replace(RECORD_WORDS, 'ADR');

/** Removes the number, `KIND_PREFIX` and a date from the start of a title. */
function removePrefixes(text: string, number: RecordNumber | undefined): string {
  const rest = splitTitleNumber(text, number).rest.replace(KIND_PREFIX, '');
  const dated = parseDatedText(rest);
  return dated === undefined || dated.date.isMonthOnly === true ? rest : dated.remainder;
}

interface RecordTitle {
  readonly title: string;
  readonly number: RecordNumber | undefined;
  /** Whether the first heading says nothing but the title and the number. */
  readonly isInHeading: boolean;
}

/** Matches the name of a field with the record's number, such as `id` or `ADR number`. */
const ID_FIELD = /^(?:id|no|#|(?:adr[-_ ]?)?(?:number|id)|adr)$/i;

/** Matches `0007-7-day-trials.md`, whose title starts with the record's number by chance. */
const REPEATED_NUMBER = /^0*([1-9]\d*)[-_]\1\D/;

/**
 * Takes the title from the first heading, or else from a title field, or else from the file's name.
 * @param name see `Candidate.name`
 * @param level of the first heading. Below a title in front matter, a subheading starts a section.
 */
export function readTitle(name: string, { title: heading = '', parts }: RecordParts, level = 1): RecordTitle {
  // There are two candidates: the first heading, unless it starts a section, and the title that a field declares.
  const titleField = parts.find((part) => classifyFieldName(part.name) === 'title' || /^name$/i.test(part.name));
  const declared = titleField?.text.trim().split('\n', 1)[0] ?? '';
  const isSection =
    isNoticeHeading(heading) ||
    /^(?:(?:table of )?contents|meta(?:data)?)$/i.test(heading) ||
    (level > 1 && /\p{L} \p{L}/u.test(declared) && !heading.includes(declared));
  const texts = [isSection ? '' : heading, declared].map(clean);

  // The number may be in either candidate, in a field such as `id`, or in the file's name.
  const id = parts.find((part) => ID_FIELD.test(part.name))?.text;
  const numbered = texts.find((text) => splitTitleNumber(text, getNameNumber(name)).number !== undefined);
  const number = chooseNumber(name, numbered ?? '', id?.trim());

  const isNumberRepeated = REPEATED_NUMBER.test(name);
  const titles = texts.map((text) => removePrefixes(text, isNumberRepeated ? undefined : number));
  const [headingTitle = ''] = titles;
  const found = titles.find((text) => /[\p{L}\p{N}]/u.test(text) && !isPlaceholderTitle(text));

  // An RFC may declare a slug instead of a title. That is turned into words, as a file's name is.
  const slug = found === headingTitle ? undefined : SLUG.exec(found ?? '')?.[1];
  const title = slug === undefined && found !== undefined ? found : convertFileNameToTitle(slug ?? name) || name;

  return {
    title,
    number,
    isInHeading: texts[0] !== '' && heading.length <= MAX_LENGTH && [title, ''].includes(headingTitle),
  };
}
