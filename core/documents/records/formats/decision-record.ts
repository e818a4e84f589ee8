/**
 * Reads one decision record in any of the usual layouts (Nygard's, MADR or a Y-statement).
 *
 * `splitRecord` cuts the text into a title and named parts. `convertRecordToDecision` maps those parts to ctx fields,
 * such as `context` and `decision`. Sections with no matching ctx field keep their original names.
 */

import type { HeadingBlock } from '../../../base/blocks';
import { parseDatedText, findDate, isOnlyDate } from '../../../model/context-files/dates';
import { toInputFieldName, isPlaceholder } from '../../../model/context-files/fields';
import { capitalize } from '../../../model/fields/labels';
import { classifyStatusText } from '../../../model/fields/status';
import {
  isKindOfConsequence,
  isStandardFieldName,
  isSummaryHeading,
  isTranslatedFieldName,
  classifyFieldName,
  normalizeFieldName,
} from './field-names';
import { findEmbeddedStatus, findLabeledParts, type LabeledPart } from './labels';
import type { ParsedEntry } from './parsed-entries';
import { findHeadings } from './section-tree';
import { isLogTitle, isNumberedName } from './source-locations';
import {
  findTitleNumber,
  isOnlyNumber,
  extractLeadingPhrase,
  convertFileNameToTitle,
  removeTitleNumber,
} from './titles';

/** Matches MADR's combined decision and rationale: `Chosen option: "X", because Y`. */
const CHOSEN_OPTION =
  /^(?:chosen option|gewählte option|option (?:retenue|choisie)|opción elegida|opção escolhida|gekozen optie):/i;
const BECAUSE_WORD = /(?<!\p{L})(?:because|weil|parce que|porque|omdat)(?!\p{L})/iu;

/** Moves the "because Y" of `Chosen option: "X", because Y` to the rationale, unless the record has one already. */
function splitOffRationale(fields: Record<string, string>): void {
  const { decision = '', rationale } = fields;
  const [sentence = ''] = decision.split('\n', 1);
  if (rationale !== undefined || !CHOSEN_OPTION.test(sentence)) return;
  const becauseMatch = BECAUSE_WORD.exec(sentence);
  if (becauseMatch === null) return;

  const [conjunction] = becauseMatch;
  const reason = decision.slice(becauseMatch.index + conjunction.length).trim();
  if (reason === '') return;
  fields['decision'] = sentence.slice(0, becauseMatch.index).trimEnd().replace(/,$/, '');
  // Don't add a word such as "Because" in front of a rationale that is written as a list.
  fields['rationale'] = /^(?:[-*+]|\d+[.)])\s/.test(reason) ? reason : `${capitalize(conjunction)} ${reason}`;
}

const MAX_MERGED_LENGTH = 4_000;

/** The fallback field for sections whose heading isn't a valid field name. */
const FALLBACK_FIELD = 'notes';

/**
 * Converts a heading such as `2. Risks & Costs:` to the field name `Risks & Costs`, and reports whether the conversion
 * was lossless.
 */
function toFieldName(heading: string) {
  if (isKindOfConsequence(heading)) return { field: 'consequence', isLossless: false };
  if (isStandardFieldName(heading)) return { field: classifyFieldName(heading) ?? FALLBACK_FIELD, isLossless: true };
  const plainHeading = heading
    .replaceAll(/[*`:]/g, '')
    .replaceAll(/[_\s]+/g, ' ')
    .trim();
  const name = plainHeading.replace(/^\d{1,3}[.) ]\s*/, '');
  const isValidFieldName = /^\p{L}[\p{L}\p{M}\p{N} &-]{0,40}$/u.test(name);
  return { field: isValidFieldName ? toInputFieldName(name) : FALLBACK_FIELD, isLossless: isValidFieldName };
}

/** Returns a line's words without their markup, each followed by a space. A record's number has no padding. */
const toStatusWords = (line: string): string =>
  `${normalizeFieldName(line.replaceAll(/\]\([^()]{0,400}\)/g, '')).replaceAll(/\b(?:adr ?)?0*(?=\d)/g, '')} `;

/** Removes the lines that `other` has too, in the same words or as the start of a longer line. */
function omitRepeatedLines(text: string, other: string): string {
  // A leading date in `other` is ignored, so "Accepted" is removed if `other` has "2024-03-04 Accepted".
  const otherLines = other.split('\n').map((line) => toStatusWords(line).replace(/^[ \d]+/, ''));
  const isRepeated = (line: string): boolean => {
    if (!/\p{L}/u.test(line)) return false;
    const words = toStatusWords(line);
    if (!otherLines.some((otherWords) => otherWords.startsWith(words))) return false;

    // A line with a link is kept unless the other text has that link too.
    const linkTarget = /\]\([^()]*/.exec(line)?.[0];
    return linkTarget === undefined || other.includes(linkTarget);
  };
  return text
    .split('\n')
    .filter((line) => !isRepeated(line))
    .join('\n')
    .trim();
}

/** Joins two statuses, such as one in front matter and one in a section, without the lines that only repeat another. */
function mergeStatuses(first: string, second: string): string {
  const joined = `${first}\n\n${second}`;
  // Comparing every pair of lines takes quadratic time.
  if (first.length + second.length > MAX_MERGED_LENGTH) return joined;

  const onlyInFirst = omitRepeatedLines(first, second);
  const merged = `${onlyInFirst}\n\n${omitRepeatedLines(second, onlyInFirst)}`.trim();
  // A repeated line can still matter: "Accepted" after a list of steps may be what makes the record current.
  const keepsMeaning = classifyStatusText(merged) === classifyStatusText(joined);
  return keepsMeaning ? merged : joined;
}

/** Turns a record's parts into fields. Parts that map to the same field are joined. */
function buildFields(parts: readonly LabeledPart[]): Record<string, string> {
  const fields: Record<string, string> = {};
  for (const { name, text } of parts) {
    // Labels with one-word values, like `Issue: #12` and `Impact: high`, aren't equivalent to sections with the same
    // names.
    const isOneWordLabel = /^(?:issue|impact)$/i.test(name) && /^\s*\S+\s*$/.test(text);
    const { field, isLossless } = isOneWordLabel ? { field: name.toLowerCase(), isLossless: true } : toFieldName(name);

    // If the field's name doesn't preserve the heading, the heading stays in the text.
    const value = isLossless ? text.trim() : `### ${name}\n\n${text.trim()}`;
    const existingValue = Object.hasOwn(fields, field) ? fields[field] : undefined;
    if (text.trim() === '') continue;
    if (existingValue === undefined) fields[field] = value;
    else if (field === 'status') fields[field] = mergeStatuses(existingValue, value);
    else fields[field] = `${existingValue}\n\n${value}`;
  }

  if (fields['status'] !== undefined) fields['status'] = capitalize(fields['status']);
  splitOffRationale(fields);
  return fields;
}

const readHeading = (text: string, { textStart, textEnd }: HeadingBlock): string =>
  text.slice(textStart, textEnd).trim();

/**
 * Returns the headings that start sections:
 * - Every heading down to the level of the highest standard one, such as "Context", and at least down to level 2.
 *   Without a standard heading, the highest of all headings sets the level.
 * - One level further down in a standard section, the first standard subheading and those after it. This is for MADR,
 *   which nests "Consequences" under "Decision Outcome".
 */
function selectSectionHeadings(headings: readonly HeadingBlock[], text: string): readonly HeadingBlock[] {
  const fieldHeadings = new Set(headings.filter((heading) => isStandardFieldName(readHeading(text, heading))));
  const rankedHeadings = fieldHeadings.size === 0 ? headings : [...fieldHeadings];
  const highestLevel = rankedHeadings.reduce((minLevel, heading) => Math.min(minLevel, heading.level), Infinity);
  const level = Math.max(2, highestLevel);

  let isInField = false;
  let areSubheadingsSections = false;
  return headings.filter((heading) => {
    if (heading.level <= level) {
      isInField = fieldHeadings.has(heading);
      areSubheadingsSections = false;
      return true;
    }
    if (heading.level !== level + 1) return false;
    if (isInField && fieldHeadings.has(heading)) areSubheadingsSections = true;
    return areSubheadingsSections;
  });
}

/** A decision split into parts, with the original text unchanged. */
export interface RecordParts {
  readonly title: string | undefined;
  /** Front matter, labeled values above the first section, and sections, in that order. */
  readonly parts: readonly LabeledPart[];
  readonly body: string;
}

/**
 * Whether the first heading starts a section, such as "Context", in which case the title is elsewhere.
 * @param settings the fields of the front matter
 */
function startsWithSection(headings: readonly HeadingBlock[], text: string, settings: readonly LabeledPart[]): boolean {
  const [firstHeading, ...otherHeadings] = headings;
  if (firstHeading === undefined) return false;
  const name = readHeading(text, firstHeading);
  const hasSibling = otherHeadings.some(({ level }) => level <= firstHeading.level);
  // A title such as `状態管理 (State)` can look like a field name in two languages.
  if (isTranslatedFieldName(name) && !hasSibling) return false;
  if (isStandardFieldName(name) || isSummaryHeading(name)) return true;
  if (!hasSibling) return false;

  // A heading such as "Title" or "Date" starts a section if its value is the only line below it.
  const fieldName = classifyFieldName(name);
  const textBelow = text.slice(firstHeading.end, otherHeadings[0]?.start).trim();
  if (fieldName === 'title') return /^[^\n]+$/.test(textBelow) && findLabeledParts(textBelow).parts.length === 0;
  if (fieldName === 'date' || fieldName === 'updated')
    return findDate(textBelow) !== undefined && !textBelow.includes('\n');

  // If the front matter has a title, an unnumbered subheading that doesn't repeat it starts a section.
  const title = settings.find((setting) => classifyFieldName(setting.name) === 'title')?.text;
  if (title === undefined || isOnlyNumber(title)) return false;
  const looksLikeTitle = firstHeading.level === 1 || removeTitleNumber(name) !== name;
  if (looksLikeTitle) return false;
  const repeatsTitle = normalizeFieldName(name).includes(normalizeFieldName(removeTitleNumber(title)));
  return !repeatsTitle;
}

/**
 * Splits a record into its title, its named parts, and the remaining text above its first section.
 * @param settings the fields of the front matter
 */
export function splitRecord(text: string, settings: readonly LabeledPart[] = []): RecordParts {
  const headings = findHeadings(text);
  const [firstHeading] = headings;
  const firstHeadingText = firstHeading === undefined ? '' : readHeading(text, firstHeading);
  const titleHeading = startsWithSection(headings, text, settings) ? undefined : firstHeading;

  const sectionHeadings = selectSectionHeadings(titleHeading === undefined ? headings : headings.slice(1), text);
  const { parts: labeledParts, remainingText } = findLabeledParts(
    text.slice(titleHeading?.end ?? 0, sectionHeadings[0]?.start),
  );
  const textAboveTitle = titleHeading === undefined ? '' : text.slice(0, titleHeading.start).trim();
  const sectionParts = sectionHeadings.map((heading, index) => ({
    name: readHeading(text, heading),
    text: text.slice(heading.end, sectionHeadings[index + 1]?.start),
  }));
  return {
    title: titleHeading && firstHeadingText,
    parts: [...settings, ...labeledParts, ...sectionParts],
    body: `${textAboveTitle}\n\n${remainingText}`.trim(),
  };
}

/**
 * Returns short lines near the top that may have metadata, such as `_Accepted on 20 Oct 2020 by the platform team_`.
 */
const listShortLines = (body: string): readonly string[] =>
  body
    .split('\n')
    .filter((line) => line.trim() !== '')
    .slice(0, 3)
    .filter((line) => line.length <= 80 && line.split(/\s+/).length <= 10);

/**
 * Finds a decision's date. If the part with the date contains nothing else, also returns that part.
 * @param pathNames the file and folder names, which may contain the date
 */
function findDecisionDate({ title = '', parts, body }: RecordParts, pathNames: readonly string[]) {
  const findParts = (fieldName: string): readonly LabeledPart[] =>
    parts.filter(({ name }) => classifyFieldName(name) === fieldName);
  for (const part of ['date', 'status', 'history'].flatMap(findParts)) {
    const date = findDate(part.text);
    if (date !== undefined) return { date, part: isOnlyDate(part.text, date) ? part : undefined };
  }

  // No part has the date, so look elsewhere. A full date wins over one with only a month.
  const texts = [title, ...pathNames, ...listShortLines(body), ...findParts('updated').map(({ text }) => text)];
  const dates = texts.map(findDate).filter((date) => date !== undefined);
  return { date: dates.find(({ isMonthOnly }) => isMonthOnly !== true) ?? dates[0] };
}

/** Matches the name of a section that lists a record's properties, such as "Metadata". */
export const PROPERTY_SECTION =
  /^(?:meta ?dat(?:a|en)|properties|preamble|header|(?:document|record) (?:info(?:rmation)?|control))$/;
/** Other names for a status. They can also mean something else, so they keep their own field. */
const STATUS_SYNONYM =
  /^(?:stage|lifecycle|maturity|(?:current|adr|rfc|rfd|[a-z]{1,2}[ei]p|document|proposal|review) status)$/;

/** Finds the status of a record that has no status field. */
export function findMissingStatus({ parts, body }: RecordParts): string | undefined {
  if (parts.some(({ name, text }) => classifyFieldName(name) === 'status' && text.trim() !== '')) return undefined;
  const sections = parts.filter(({ name }) => PROPERTY_SECTION.test(normalizeFieldName(name)));
  const synonym = parts.find(
    ({ name, text }) => STATUS_SYNONYM.test(normalizeFieldName(name)) && /^\S.{0,200}$/.test(text.trim()),
  );
  const text = findEmbeddedStatus([body, ...sections.map((section) => section.text)].join('\n\n')) ?? synonym?.text;
  return text === undefined || text.trim() === '' ? undefined : capitalize(text.trim());
}

/** Matches a decision in one sentence: "In the context of X, facing Y, we decided for Z". */
const Y_STATEMENT = /\bin the context of\b[\s\S]*\b(?:decided|chose|choose)\b/i;

/** Whether a front matter field only controls website navigation. */
export const isNavigationField = ({ name }: LabeledPart): boolean =>
  /^(?:layout|(?:grand_)?parent|nav_order|has_children|permalink|sidebar_\w+|slug)$/.test(name);

/** Finds a title for a record whose heading isn't one. */
function findFallbackTitle(
  titlePart: LabeledPart | undefined,
  heading: string,
  file: string,
  decision: string,
): string {
  if (titlePart !== undefined) {
    const declaredTitle = titlePart.text.trim();
    // RFCs use names such as `feature_flags`.
    const isSnakeCase = /^[a-z\d]+(?:_[a-z\d]+)+$/i.test(declaredTitle);
    return isSnakeCase ? convertFileNameToTitle(declaredTitle) : removeTitleNumber(declaredTitle);
  }

  // In a log with a single decision, the heading names the log, not the decision.
  const hasNoUsableName = file === '' || isLogTitle(heading) || isOnlyNumber(heading);
  const leadingPhrase = hasNoUsableName ? extractLeadingPhrase(decision.replace(/^[-*+\s]+/, '')) : undefined;
  return leadingPhrase ?? convertFileNameToTitle(file);
}

/**
 * Turns a record's parts into a decision's title, date, status and fields.
 * @param pathNames the file's name and then its folder's, or nothing for a decision in a log
 */
export function convertRecordToDecision(record: RecordParts, pathNames: readonly string[]): ParsedEntry {
  const { title = '', parts, body } = record;
  const [file = ''] = pathNames;
  const { date, part: datePart } = findDecisionDate(record, pathNames);

  // A heading such as "Decision log" names the file and not the decision, unless it or the file has a number.
  const titlePart = parts.find(({ name }) => classifyFieldName(name) === 'title');
  const isMeaningfulTitle = title !== '' && !isPlaceholderTitle(title) && !isOnlyNumber(title);
  const hasTitle =
    isMeaningfulTitle && (isNumberedName(file) || removeTitleNumber(title) !== title || !isLogTitle(title));
  // Front matter often repeats the title.
  const isTitleRepeated =
    titlePart !== undefined && (!hasTitle || normalizeFieldName(title).includes(normalizeFieldName(titlePart.text)));

  // Build the fields from the remaining parts. A status from elsewhere in the text is added unless it is current.
  const status = findMissingStatus(record);
  const isCurrent = classifyStatusText(status ?? '') === 'current';
  const fieldParts = parts.filter(
    (part) => part !== datePart && !(isTitleRepeated && part === titlePart) && !isNavigationField(part),
  );
  if (status !== undefined && !isCurrent) fieldParts.unshift({ name: 'Status', text: status });
  const fields = buildFields(fieldParts);

  const isYStatement = fields['decision'] === undefined && Y_STATEMENT.test(body);
  // The decision may start with a date, as in `[2025-05-02 09:12] - Use Redis`, and may be a list item.
  const datedText = parseDatedText((fields['decision'] ?? '').replace(/^[-*+][ \t]+/, ''));
  const leadingDate = date === undefined && datedText?.isSeparated === true ? datedText : undefined;
  if (leadingDate !== undefined) fields['decision'] = leadingDate.remainder;

  return {
    type: 'decision',
    key: '',
    title: hasTitle ? removeTitleNumber(title) : findFallbackTitle(titlePart, title, file, fields['decision'] ?? ''),
    date: date ?? leadingDate?.date,
    currentStatus: isCurrent ? status : undefined,
    number: findTitleNumber(title) ?? findTitleNumber(titlePart?.text ?? ''),
    fields: isYStatement ? { ...fields, decision: body } : fields,
    body: body === '' || isYStatement ? undefined : body,
  };
}

/** Counts the standard fields that a decision explicitly contains. */
export const countStandardFields = ({ parts }: RecordParts): number =>
  new Set(parts.filter(({ name }) => isStandardFieldName(name)).map(({ name }) => toFieldName(name).field)).size;

/** Matches the words that may accompany "template" in a template's name, as in `0000-adr-template-short.md`. */
const FILLER_WORD =
  /^(?:(?:adr|rfc)?(?:\d+|n{3,}|x{3,})|y{4}(?:mmdd)?|[a-z]{2}|adrs?|rfc|blank|madr|nygard|architect\w+|decisions?|records?|short|bare|minimal|full|long|simple|the|my)$/;
const TEMPLATE_WORD = /^(?:template|vorlage|modele|plantilla|modelo|modello|sjabloon|szablon|テンフレート|模板)s?$/;
/** Matches a title that wasn't filled in, such as "short title of solved problem". */
const PLACEHOLDER_TITLE =
  /^(?:(?:short|adr|decision|number|nnnn?|xxxx?) )*(?:title|titel|titre|titulo|titolo|tytul|タイトル|标题)(?: of .*)?$/;

export const isPlaceholderTitle = (title: string): boolean =>
  PLACEHOLDER_TITLE.test(normalizeFieldName(title)) || isPlaceholder(removeTitleNumber(title));

export function isTemplateName(fileName: string): boolean {
  const words = normalizeFieldName(fileName.replace(/\.\w+$/, '')).split(' ');
  const [firstWord = '', ...otherWords] = words.filter((word) => !FILLER_WORD.test(word));
  return otherWords.length === 0 && TEMPLATE_WORD.test(firstWord);
}

/**
 * Whether a record is a blank template. It is one if its file name says so, if all of its standard sections are
 * placeholders, or if its title is a placeholder. In a numbered file, the title alone isn't enough.
 */
export function isTemplate(fileName: string, { title: heading, parts }: RecordParts): boolean {
  if (isTemplateName(fileName)) return true;
  const title = heading ?? parts.find(({ name }) => classifyFieldName(name) === 'title')?.text ?? '';
  const standardParts = parts.filter(({ name }) => isStandardFieldName(name));
  if (standardParts.length > 1 && standardParts.every(({ text }) => isPlaceholder(text))) return true;
  if (title === '' || !isPlaceholderTitle(title)) return false;
  return !isNumberedName(fileName) || standardParts.some(({ text }) => isPlaceholder(text));
}
