/**
 * Maps one decision record (ADR, MADR, Nygard, Y-statement) to ctx fields. Sections with no matching ctx field keep
 * their original names. No I/O.
 */
import type { HeadingBlock } from '../markdown/blocks';
import { parseDatedText, findDate, isOnlyDate } from '../markdown/dates';
import { capitalize, toDraftFieldName, isPlaceholder } from '../markdown/fields';
import {
  isKindOfConsequence,
  isStandardFieldName,
  isSummary,
  isTranslatedFieldName,
  classifyFieldName,
  normalizeFieldName,
} from './field-names';
import type { ParsedEntry } from './parsed-entries';
import { findLabeledParts, type LabeledPart } from './labels';
import { isLogTitle, isNumbered } from './source-locations';
import { findHeadings } from './section-tree';
import { isOnlyNumber, extractLead, fileNameToTitle, withoutNumber } from './titles';

/** Matches MADR's combined decision and rationale: `Chosen option: "X", because Y`. */
const CHOSEN =
  /^(?:chosen option|gewählte option|option (?:retenue|choisie)|opción elegida|opção escolhida|gekozen optie):/i;
const BECAUSE = /(?<!\p{L})(?:because|weil|parce que|porque|omdat)(?!\p{L})/iu;

function splitReason(fields: Record<string, string>): void {
  const { decision = '', rationale } = fields;
  const [sentence = ''] = decision.split('\n', 1);
  const because = rationale === undefined && CHOSEN.test(sentence) ? BECAUSE.exec(sentence) : null;
  if (because === null) return;
  const [word] = because;
  const reason = decision.slice(because.index + word.length).trim();
  if (reason === '') return;
  fields['decision'] = sentence.slice(0, because.index).trimEnd().replace(/,$/, '');
  // Don't add a word such as "Because" in front of a rationale that is written as a list.
  fields['rationale'] = /^(?:[-*+]|\d+[.)])\s/.test(reason) ? reason : `${capitalize(word)} ${reason}`;
}

/** The fallback field for sections whose heading isn't a valid field name. */
const OTHER = 'notes';

/**
 * Converts a heading such as `2. Risks & Costs:` to the field name `Risks & Costs`, and reports whether the conversion
 * was lossless.
 */
function fieldFor(heading: string) {
  if (isKindOfConsequence(heading)) return { field: 'consequence', isSaid: false };
  if (isStandardFieldName(heading)) return { field: classifyFieldName(heading) ?? OTHER, isSaid: true };
  const words = heading
    .replaceAll(/[*`:]/g, '')
    .replaceAll(/[_\s]+/g, ' ')
    .trim();
  const name = words.replace(/^\d{1,3}[.) ]\s*/, '');
  const canBeField = /^\p{L}[\p{L}\p{M}\p{N} &-]{0,40}$/u.test(name);
  return { field: canBeField ? toDraftFieldName(name) : OTHER, isSaid: canBeField };
}

function fieldsOf(parts: readonly LabeledPart[]): Record<string, string> {
  const fields: Record<string, string> = {};
  for (const { name, text } of parts) {
    // Labels with one-word values, like `Issue: #12` and `Impact: high`, aren't equivalent to sections with the same
    // names.
    const isWord = /^(?:issue|impact)$/i.test(name) && /^\s*\S+\s*$/.test(text);
    const { field, isSaid } = isWord ? { field: name.toLowerCase(), isSaid: true } : fieldFor(name);
    const value = isSaid ? text.trim() : `### ${name}\n\n${text.trim()}`;
    const before = fields[field];
    if (text.trim() !== '') fields[field] = before === undefined ? value : `${before}\n\n${value}`;
  }
  if (fields['status'] !== undefined) fields['status'] = capitalize(fields['status']);
  splitReason(fields);
  return fields;
}

const textOf = (text: string, { textStart, textEnd }: HeadingBlock): string => text.slice(textStart, textEnd).trim();

/**
 * Returns the headings that start sections. Sections start at the highest heading level below the title, and also at
 * the next level if the highest-level headings serve only as groups. Inside a section that maps to a field, subheadings
 * also start sections, beginning with the first subheading that has a field of its own. The subheading rule is needed
 * for MADR, which nests the consequences under the outcome.
 */
function sectionsOf(headings: readonly HeadingBlock[], text: string): readonly HeadingBlock[] {
  const own = new Set(headings.filter((each) => isStandardFieldName(textOf(text, each))));
  const highest = [...(own.size === 0 ? headings : own)].reduce((least, each) => Math.min(least, each.level), Infinity);
  const level = Math.max(2, highest);
  let isOpen = false;
  let isSplit = false;
  return headings.filter((each) => {
    if (each.level <= level) {
      isOpen = own.has(each);
      isSplit = false;
      return true;
    }
    isSplit ||= isOpen && own.has(each) && each.level === level + 1;
    return isSplit && each.level === level + 1;
  });
}

/** A decision split into parts, with the original text unchanged. */
export interface RecordParts {
  readonly title: string | undefined;
  /** Front matter, labeled values above the first section, and sections, in that order. */
  readonly parts: readonly LabeledPart[];
  readonly body: string;
}

/** Whether the first heading starts a section, in which case the title is elsewhere. */
function startsWithSection(headings: readonly HeadingBlock[], text: string, settings: readonly LabeledPart[]): boolean {
  const [first, ...others] = headings;
  if (first === undefined) return false;
  const name = textOf(text, first);
  const hasSibling = others.some(({ level }) => level <= first.level);
  // A title such as `状態管理 (State)` can look like a field name in two languages.
  if (isTranslatedFieldName(name) && !hasSibling) return false;
  if (isStandardFieldName(name) || isSummary(name)) return true;
  if (!hasSibling) return false;
  const part = classifyFieldName(name);
  const below = text.slice(first.end, others[0]?.start).trim();
  if (part === 'title') return /^[^\n]+$/.test(below) && findLabeledParts(below).values.length === 0;
  if (part === 'date' || part === 'updated') return findDate(below) !== undefined && !below.includes('\n');
  const title = settings.find((each) => classifyFieldName(each.name) === 'title')?.text;
  if (title === undefined || isOnlyNumber(title) || first.level === 1 || withoutNumber(name) !== name) return false;
  return !normalizeFieldName(name).includes(normalizeFieldName(withoutNumber(title)));
}

export function splitRecord(text: string, settings: readonly LabeledPart[] = []): RecordParts {
  const headings = findHeadings(text);
  const [first] = headings;
  const name = first === undefined ? '' : textOf(text, first);
  const title = startsWithSection(headings, text, settings) ? undefined : first;
  const sections = sectionsOf(title === undefined ? headings : headings.slice(1), text);
  const { values, rest } = findLabeledParts(text.slice(title?.end ?? 0, sections[0]?.start));
  const above = title === undefined ? '' : text.slice(0, title.start).trim();
  const texts = sections.map((each, at) => ({
    name: textOf(text, each),
    text: text.slice(each.end, sections[at + 1]?.start),
  }));
  return { title: title && name, parts: [...settings, ...values, ...texts], body: `${above}\n\n${rest}`.trim() };
}

/**
 * Returns short lines near the top that may hold metadata, such as `_Accepted on 20 Oct 2020 by the platform team_`.
 */
const shortLines = (body: string): readonly string[] =>
  body
    .split('\n')
    .filter((line) => line.trim() !== '')
    .slice(0, 3)
    .filter((line) => line.length <= 80 && line.split(/\s+/).length <= 10);

/**
 * Finds a decision's date. If the part that holds the date contains nothing else, also returns that part.
 * @param names the file and folder names, which may contain the date
 */
function dateOf({ title = '', parts, body }: RecordParts, names: readonly string[]) {
  const named = (wanted: string): readonly LabeledPart[] =>
    parts.filter(({ name }) => classifyFieldName(name) === wanted);
  for (const part of ['date', 'status', 'history'].flatMap(named)) {
    const date = findDate(part.text);
    if (date !== undefined) return { date, part: isOnlyDate(part.text, date) ? part : undefined };
  }
  const texts = [title, ...names, ...shortLines(body), ...named('updated').map(({ text }) => text)];
  const dates = texts.map(findDate).filter((date) => date !== undefined);
  return { date: dates.find(({ isMonth }) => isMonth !== true) ?? dates[0] };
}

const Y_STATEMENT = /\bin the context of\b[\s\S]*\b(?:decided|chose|choose)\b/i;

/** Whether a front matter field only controls website navigation. */
export const isNavigation = ({ name }: LabeledPart): boolean =>
  /^(?:layout|(?:grand_)?parent|nav_order|has_children|permalink|sidebar_\w+|slug)$/.test(name);

export function recordToDecision(record: RecordParts, names: readonly string[]): ParsedEntry {
  const { title = '', parts, body } = record;
  const [file = ''] = names;
  const { date, part: datePart } = dateOf(record, names);
  const titled = parts.find(({ name }) => classifyFieldName(name) === 'title');
  const isTitle = title !== '' && !hasNoTitle(title) && !isOnlyNumber(title);
  const hasTitle = isTitle && (isNumbered(file) || withoutNumber(title) !== title || !isLogTitle(title));
  // Front matter often repeats the title.
  const isSaid =
    titled !== undefined && (!hasTitle || normalizeFieldName(title).includes(normalizeFieldName(titled.text)));
  const fields = fieldsOf(
    parts.filter((part) => part !== datePart && !(isSaid && part === titled) && !isNavigation(part)),
  );
  const isStatement = fields['decision'] === undefined && Y_STATEMENT.test(body);
  // The decision may start with a date, as in `[2025-05-02 09:12] - Use Redis`, and may be a list item.
  const dated = parseDatedText((fields['decision'] ?? '').replace(/^[-*+][ \t]+/, ''));
  const led = date === undefined && dated?.isApart === true ? dated : undefined;
  if (led !== undefined) fields['decision'] = led.said;
  const titleElsewhere = (): string => {
    const named = titled?.text.trim();
    // RFCs use names such as `feature_flags`.
    if (named !== undefined)
      return /^[a-z\d]+(?:_[a-z\d]+)+$/i.test(named) ? fileNameToTitle(named) : withoutNumber(named);
    // In a log with a single decision, the heading names the log, not the decision.
    const isNameless = file === '' || isLogTitle(title) || isOnlyNumber(title);
    const lead = isNameless ? extractLead((fields['decision'] ?? '').replace(/^[-*+\s]+/, '')) : undefined;
    return lead ?? fileNameToTitle(file);
  };
  return {
    type: 'decision',
    key: '',
    title: hasTitle ? withoutNumber(title) : titleElsewhere(),
    date: date ?? led?.date,
    fields: isStatement ? { ...fields, decision: body } : fields,
    body: body === '' || isStatement ? undefined : body,
  };
}

/** Counts the standard fields that a decision explicitly contains. */
export const countStandardFields = ({ parts }: RecordParts): number =>
  new Set(parts.filter(({ name }) => isStandardFieldName(name)).map(({ name }) => fieldFor(name).field)).size;

const LABELS =
  /^(?:(?:adr|rfc)?(?:\d+|n{3,}|x{3,})|y{4}(?:mmdd)?|[a-z]{2}|adrs?|rfc|blank|madr|nygard|architect\w+|decisions?|records?|short|bare|minimal|full|long|simple|the|my)$/;
const TEMPLATE = /^(?:template|vorlage|modele|plantilla|modelo|modello|sjabloon|szablon|テンフレート|模板)s?$/;
const NO_TITLE =
  /^(?:(?:short|adr|decision|number|nnnn?|xxxx?) )*(?:title|titel|titre|titulo|titolo|tytul|タイトル|标题)(?: of .*)?$/;

const hasNoTitle = (title: string): boolean =>
  NO_TITLE.test(normalizeFieldName(title)) || isPlaceholder(withoutNumber(title));

export function isTemplateName(fileName: string): boolean {
  const words = normalizeFieldName(fileName.replace(/\.\w+$/, '')).split(' ');
  const [first = '', ...more] = words.filter((word) => !LABELS.test(word));
  return more.length === 0 && TEMPLATE.test(first);
}

/**
 * Whether a record is a blank template. A record counts as a template if its name says so, or if it has neither a
 * number nor a title.
 */
export function isTemplate(fileName: string, { title: heading, parts }: RecordParts): boolean {
  if (isTemplateName(fileName)) return true;
  const title = heading ?? parts.find(({ name }) => classifyFieldName(name) === 'title')?.text ?? '';
  const own = parts.filter(({ name }) => isStandardFieldName(name));
  if (own.length > 1 && own.every(({ text }) => isPlaceholder(text))) return true;
  return title !== '' && hasNoTitle(title) && (!isNumbered(fileName) || own.some(({ text }) => isPlaceholder(text)));
}
