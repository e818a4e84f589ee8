/**
 * Writes a new record's front matter, title and fields. It takes their form from a "model", which is the folder's
 * template or a typical record, but none of its facts. The "neighbors" are the folder's latest records.
 */

import { isTableRule } from '../../../base/table-row';
import type { HeaderFieldName } from '../../../model/fields/field-table';
import { classifyStatusText } from '../../../model/fields/status';
import { classifyFieldName, normalizeFieldName } from '../formats/field-names';
import { SUPERSEDES_LINE } from '../replacement-claims';
import { fillHistoryColumn, formatStatusLine } from './dated-lines';
import type { Mention } from './edit-status';
import { formatDay } from './format-day';
import {
  decodeValue,
  encodeValue,
  escapeInline,
  type Field,
  getFieldMarkup,
  getLineMarker,
  type Line,
  type Outline,
  replaceSpans,
  setField,
} from './outline';
import { isSharedSiteLine, listMarkupBlocks } from './shared-markup';
import { findSharedValue } from './shared-values';
import { findMostCommon, isStatusName, locateStatuses } from './status-style';
import { getStatusLanguage } from './status-wording';
import { findHabit, getNameKey, isUsual, MIN_NEIGHBORS, type RecordStyle } from './style';

export interface RecordHeader {
  readonly title: string;
  readonly digits: string | undefined;
  /** Its name without the extension. */
  readonly stem?: string;
  readonly status: string;
  /** The same status, as the neighbors word it in their front matter. */
  readonly frontMatterStatus: string;
  /** `YYYY-MM-DD`. */
  readonly day: string;
  readonly author: string | undefined;
  readonly about: readonly string[];
  readonly replaces: readonly Mention[];
  /** The user's texts for the model's fields, such as `**Context:**`. */
  readonly fieldTexts?: ReadonlyMap<Field, string>;
}

const AUTHOR_NAME =
  /^(?:(?:author|decider|decision maker|owner|contact|proposer|submitter|auteur|decideur)(?: ?s)?|autor(?:en|es)?|entscheider)$/;
const NUMBER_NAME = /^(?:(?:adr|rfc)(?: id| number)?|id|number)$/;
const POSITION_NAME = /^(?:nav order|sidebar position|weight|order)$/;
/** These keys place a page in a website, and say nothing about the decision. */
const SITE_KEY = /^(?:layout|(?:grand )?parent|(?:doc )?type|kind|toc|lang)$/;
/** Matches what a template's title has in place of a number, such as `{number}`, `NNNN` or `0000`. */
const NUMBER_PLACEHOLDER = /[{[<]{1,2} ?(?:number|num|id|n+|x+) ?[}\]>]{1,2}|\b(?:number|n{3,5}|x{2,5}|0{3,5})\b/i;
/** Matches the punctuation between a number and a title, but no mark that opens the title, such as a quote. */
const TITLE_SEPARATOR = String.raw`[号號호]?(?:[^\p{L}\p{N}\p{Extended_Pictographic}]{0,6}\s|[\p{Pe}\p{Pd}*]{0,2}[.:|_·：．、｜\p{Pe}\p{Pd}])(?=\D|(?<=\s|\P{ASCII})\d)`;
/** Matches the start of `ADR-098: Title`, and captures the text before the digits, the digits and the text after. */
const NUMBERED_TITLE = new RegExp(
  String.raw`^([^\p{L}\d]{0,4}(?:\p{L}[\p{L}\d]*[^\p{L}\d]{1,3}){0,3}?\p{L}{0,4})(\d{1,6})(${TITLE_SEPARATOR})`,
  'u',
);

/** Pads a number with zeros if the model's number has them: 13 becomes `013` if the model has `012`. */
const padLike = (digits: string, model: string): string =>
  String(Number(digits)).padStart(model.startsWith('0') ? model.length : 0, '0');

/** Returns what the folder's titles start with, such as `98. ` or `ADR-098: `. */
export function formatTitlePrefix(
  getTitle: (outline: Outline) => string | undefined,
  digits: string | undefined,
  { model, neighbors }: RecordStyle,
): string {
  const toPrefix = (title: string, titleDigits: string | undefined): string => {
    const [, before = '', number, after = ''] = NUMBERED_TITLE.exec(title) ?? [];
    const isRecordNumber =
      Number(number) === Number(titleDigits) || /^\W{0,4}(?:ADR|RFC)\P{L}*(?:\p{Lu}+\P{L}+)*$/u.test(before);
    if (digits !== undefined && number !== undefined && isRecordNumber) return before + padLike(digits, number) + after;
    return /^(?:ADR|RFC|Decision|[\w ]{0,20}Decision Record)(?: ?: |： ?)/i.exec(title)?.[0] ?? '';
  };

  const prefixes: string[] = [];
  for (const neighbor of neighbors) {
    const title = getTitle(neighbor);
    if (title !== undefined) prefixes.push(toPrefix(title, neighbor.digits));
  }

  // If no neighbor has a title, read the model's, with zeros for its placeholder: `ADR-NNNN: …` as `ADR-0000: …`.
  const toZeros = (placeholder: string): string =>
    '0'.repeat(/num|id/i.test(placeholder) ? 1 : placeholder.replaceAll(/\W/g, '').length);
  return (
    findHabit(prefixes) ??
    findMostCommon(prefixes) ??
    toPrefix((getTitle(model) ?? '').replace(NUMBER_PLACEHOLDER, toZeros), '0')
  );
}

/** Matches the end of `Use cron (ADR-012)`, and captures the text before the digits, the digits and the text after. */
const TRAILING_NUMBER = /( ?(?:[([（]|[-–—|] )[A-Z]{2,5}[- ]?)(\d{1,6})([)\]）]?)$/;

/** Returns what the folder's titles end with, if that is their number. */
function formatTitleSuffix(digits: string | undefined, { neighbors }: RecordStyle): string {
  const suffixes = neighbors.map((neighbor) => {
    const [, before = '', number, after = ''] = TRAILING_NUMBER.exec(neighbor.title?.name ?? '') ?? [];
    if (digits === undefined || number === undefined || Number(number) !== Number(neighbor.digits)) return '';
    return before + padLike(digits, number) + after;
  });
  return findHabit(suffixes) ?? findMostCommon(suffixes) ?? '';
}

/** Returns a field's value. For a YAML block such as `title: >`, that is the block's first line. */
function findValue({ text, fields }: Outline, name: string): string | undefined {
  const field = fields.find((candidate) => candidate.name === name);
  const isOnNextLine = field?.form === 'front matter' && /^[|>][-+]?$/.test(field.value);
  if (isOnNextLine) return /^\s*(.*)/.exec(text.slice(field.line.end))?.[1];
  return field && decodeValue(field);
}

function findFirstLine({ sections }: Outline, sectionName: string): string | undefined {
  const section = sections.find(({ name }) => name === sectionName);
  return section?.lines.find(({ text }) => text.trim() !== '')?.text;
}

/** Lists what the neighbors and the model have in a field, or at the start of a section. */
function listExamples(name: string, { neighbors, model }: RecordStyle): string[] {
  const examples: string[] = [];
  for (const outline of [...neighbors, model]) {
    const example = findValue(outline, name) ?? findFirstLine(outline, name);
    if (example !== undefined) examples.push(example);
  }
  return examples;
}

/** Matches a YAML list below its key, and captures the first line break, the indentation and `-` or `- name:`. */
const BLOCK_LIST_START = /^(?:\r?\n *#.*)*\r?(\n *-(?: name:)?)\s/;

/** Writes a front matter key as a list, if it is one in most of the outlines that give it a value. */
function formatList(name: string, values: readonly string[], outlines: readonly Outline[]): string | undefined {
  const items = values.map((value) => encodeValue({ form: 'front matter', value: '' }, value));

  // Write the list once in each outline's style. An outline whose value isn't a list gives `undefined`.
  const forms: (string | undefined)[] = [];
  for (const { text, fields } of outlines) {
    const field = fields.find((candidate) => candidate.form === 'front matter' && candidate.name === name);
    if (field === undefined) continue;

    const [, marker] = BLOCK_LIST_START.exec(text.slice(field.line.end)) ?? [];
    if (marker !== undefined && items.length > 0)
      forms.push(`${name}:${items.map((item) => `${marker} ${item}`).join('')}`);
    else if (marker !== undefined || field.value.startsWith('[')) forms.push(`${name}: [${items.join(', ')}]`);
    else if (field.value !== '') forms.push(undefined);
  }
  return findMostCommon(forms, (form) => form === undefined);
}

/**
 * Returns the new record's value for a field or section, such as its date, its author or its number.
 * @returns undefined if ctx doesn't know one
 */
export function fillValue(name: string, header: RecordHeader, style: RecordStyle): string | undefined {
  const key = normalizeFieldName(name);
  const kind = classifyFieldName(name);
  const examples = listExamples(name, style);
  const [example = ''] = examples;

  if (kind === 'status') return header.status;
  if (kind === 'date' || kind === 'updated') return formatDay(header.day, examples);
  if (kind === 'title' || key === 'sidebar label' || key === 'name')
    return formatTitlePrefix((outline) => findValue(outline, name), header.digits, style) + header.title;
  if (AUTHOR_NAME.test(key)) return header.author;
  if (SITE_KEY.test(key) && style.model.frontMatter?.some(({ text }) => text.startsWith(name)) === true)
    return /^[\p{L}\d]/u.test(example) ? example : undefined;
  if (key === 'revision') return '1';

  // What remains is the record's number, as in `id: ADR-012`, or its position in a website's menu.
  const [, prefix = '', digits = ''] = /^([a-z-]*)(\d+)/i.exec(example) ?? [];
  const isPosition = POSITION_NAME.test(key);
  const positions = isPosition
    ? style.neighbors.map((neighbor) => Number(findValue(neighbor, name))).filter(Boolean)
    : [];
  // A position may be ahead of the number, if the site has other pages above the records.
  if (positions.some((position) => position >= Number(header.digits ?? 0))) return String(Math.max(...positions) + 1);
  if (!(isPosition || NUMBER_NAME.test(key)) || header.digits === undefined) return undefined;
  return prefix + padLike(header.digits, digits);
}

type ExtraField = readonly [name: string, values: readonly string[]];

/** Lists the fields that follow the status. */
export function listExtraFields(
  { replaces, about }: Pick<RecordHeader, HeaderFieldName>,
  form: keyof Mention,
): ExtraField[] {
  const fields: Record<HeaderFieldName, ExtraField> = {
    replaces: ['Supersedes', replaces.map((mention) => mention[form])],
    about: ['Applies to', about.map((file) => (form === 'plain' ? file : `\`${file}\``))],
  };
  return Object.values(fields).filter(([, values]) => values.length > 0);
}

/**
 * Returns the neighbors' label for what a record replaces, or else the one of their language.
 * @param isInStatus whether it goes into the status section, where "Ersetzt" would read as "replaced"
 */
export function getSupersedesLabel(neighbors: readonly Outline[], isInStatus: boolean): string {
  const labels = neighbors.flatMap(({ fields }) => fields.filter(({ form }) => form !== 'front matter'));
  const usual = findMostCommon(labels.map(({ name }) => name).filter(isSupersedesLabel));
  const label = usual ?? getStatusLanguage(neighbors).names.Supersedes;
  return isInStatus && classifyStatusText(label) !== undefined ? 'Supersedes' : label;
}

const isSupersedesLabel = (name: string): boolean => /^\S+(?: a)?$/.test(name) && SUPERSEDES_LINE.test(name);

/** Writes the "Supersedes" and "Applies to" fields in the same form as the status field. */
export function formatExtraFields(
  status: Field,
  header: RecordHeader,
  model: Outline,
  neighbors: readonly Outline[] = [],
): string[] {
  const { text } = model;
  const { form, name: statusName, line } = status;
  const isParagraph =
    !/^\s*[-*+>] /.test(line.text) && text.startsWith('\n\n', line.start - 2) && text.startsWith('\n\n', line.end);

  return listExtraFields(header, form === 'front matter' ? 'plain' : 'markdown').map(([name, values]) => {
    const value = encodeValue({ form, value: '' }, values.join(', '));
    if (form === 'front matter') {
      if (name !== 'Supersedes') return `${name.toLowerCase().replaceAll(' ', '_')}: ${JSON.stringify(values)}`;
      return formatList('supersedes', values, [...neighbors, model]) ?? `supersedes: ${value}`;
    }
    const isInStatus = form === 'section' || !model.header.includes(line);
    const teamName = name === 'Supersedes' ? getSupersedesLabel(neighbors, isInStatus) : name;
    if (form === 'row') return `| ${teamName} | ${value} |`;
    if (form !== 'line') return `\n${teamName}: ${value}`;

    // Copy the status line's markup, so that `- **Status:** Accepted` gives `- **Supersedes:** …`.
    const casedName = /^\p{Ll}/u.test(statusName) ? teamName.toLowerCase() : teamName;
    const { before, after } = getFieldMarkup(status);
    const label = before.replace(statusName, casedName);
    const afterValue = after.trim();
    return `${isParagraph ? '\n' : ''}${label.endsWith('：') ? label : `${label.trimEnd()} `}${value}${afterValue}`;
  });
}

/** Matches the name of a field that refers to something else, such as "Superseded by" or "Related". */
const RELATION_NAME = /super[sc]ed|replace|relate|amend|extend|builds on|depends|see also|appl(?:y|ies).to|^ref|^note/i;

const hasField = ({ fields }: Outline, name: string): boolean =>
  fields.some((field) => getNameKey(field.name) === getNameKey(name));

const isUsualField = (name: string, { neighbors }: RecordStyle): boolean | undefined =>
  isUsual(neighbors, (neighbor) => hasField(neighbor, name));

/** Whether the team has stopped using a field that a record can do without. */
function isAbandoned({ name }: Field, style: RecordStyle): boolean {
  const isOnlyTitle = classifyFieldName(name) === 'title' && style.model.title === undefined;
  const isUnused =
    style.neighbors.length >= MIN_NEIGHBORS && !style.neighbors.some((neighbor) => hasField(neighbor, name));
  return isUnused && !isOnlyTitle && !isStatusName(name);
}

/**
 * Writes a field for which ctx has no value, if the team would miss it. It gets the first of these that applies: a
 * value that the neighbors share, an empty list, their usual word for "none", the title as a summary, or a blank.
 */
function renderUnknownField(field: Field, header: RecordHeader, style: RecordStyle): string[] {
  const { name, form, line, start, end } = field;
  const { model, isTemplate, neighbors } = style;
  const key = getNameKey(isSupersedesLabel(name) ? 'Supersedes' : name);
  const source = model.text.slice(line.start, line.end);
  const isRequired = isTemplate && !/optional|remove|super[sc]ed|replace|applies.to/i.test(source);
  const isExpected = isUsualField(name, style) ?? isRequired;
  if (!isExpected || listExtraFields(header, 'plain').some(([extra]) => getNameKey(extra) === key)) return [];

  const withValue = (value: string): string[] => {
    const before = line.text.slice(0, start - line.start).trimEnd();
    const after = form === 'front matter' ? '' : line.text.slice(end - line.start);
    const lineBreak = source.endsWith('  ') ? '  ' : '';
    return [`${before} ${value}${after}`.trimEnd() + lineBreak];
  };

  // Another field may repeat the status only if it is current. A copy of "Proposed" would go stale once it is accepted.
  const status =
    /^\p{L}+$/u.test(header.status) && classifyStatusText(header.status) === 'current' ? header.status : undefined;
  const shared = findSharedValue(field, { stem: header.stem, digits: header.digits, status }, style);
  if (shared !== undefined) return withValue(shared);

  const list = form === 'front matter' ? formatList(name, [], [...neighbors, model]) : undefined;
  if (list !== undefined) return [list];

  const usual = findMostCommon(listExamples(name, style)) ?? '';
  if (/^(?:null|~|false|none|n\/a|[–—])$/i.test(usual) || (usual === '-' && form !== 'front matter'))
    return withValue(usual);
  if (form === 'front matter' && /^(?:description|summary)$/.test(key)) return withValue(JSON.stringify(header.title));

  // An empty key may break a website's build, and not every record has relations.
  const mayBeBlank = (isRequired || form !== 'front matter') && !RELATION_NAME.test(name);
  if (!mayBeBlank || !neighbors.slice(0, MIN_NEIGHBORS).every((neighbor) => hasField(neighbor, name))) return [];
  return withValue(form === 'row' ? ' '.repeat(end - start) : '');
}

/** Fits the user's text into a field. Further lines are indented, so that they stay in its list item or quote. */
function formatFieldText({ form, line }: Field, text: string): string {
  if (form === 'front matter') return text;
  if (form !== 'line') return text.replaceAll('\n', '<br>');
  const [marker = ''] = /^[\s>]*(?:[-*+]\s+)?/.exec(line.text) ?? [];
  const indent = marker.replace(/[-*+]/, ' ');
  // A list or a code block can't start in the middle of a line.
  const lines = (/^(?:[-*+>] |\d+[.)] |[#|]|```|~~~)/.test(text) ? `\n${text}` : text).split('\n');
  return lines.map((part, index) => (index === 0 ? part : (indent + part).trimEnd())).join('\n');
}

/** Rewrites a field, or a table's row of fields, with the new record's values. Returns nothing to leave it out. */
function renderValues(line: Line, fields: readonly Field[], header: RecordHeader, style: RecordStyle): string[] {
  const source = style.model.text.slice(line.start, line.end);
  const isHistory = fields.some(({ name }) => /^(?:revision|version)$/i.test(name));
  const values = fields.map((field) => {
    const { name, form } = field;
    const userText = header.fieldTexts?.get(field);
    if (userText !== undefined) return formatFieldText(field, userText);
    if (form === 'front matter' && isStatusName(name)) return header.frontMatterStatus;
    if (form === 'line' && isStatusName(name)) return formatStatusLine(header.status, header.day, form, style);
    return fillValue(name, header, style) ?? (isHistory ? fillHistoryColumn(name) : undefined);
  });

  // A line with a single field may be dropped. A table's row of several fields is always kept.
  const [first] = fields;
  if (first !== undefined && first.form !== 'column') {
    if (isAbandoned(first, style) && !header.fieldTexts?.has(first)) return [];
    if (values[0] === undefined) return renderUnknownField(first, header, style);
  }
  if (first?.form === 'front matter' && AUTHOR_NAME.test(normalizeFieldName(first.name))) {
    const list = formatList(first.name, [values[0] ?? ''], [...style.neighbors, style.model]);
    if (list !== undefined) return [list];
  }

  // Replace each value. In front matter, that also removes a comment after it.
  const edits = fields.map((field, index) => {
    const value = values[index] ?? '';
    const isTitle = classifyFieldName(field.name) === 'title';
    // YAML would read a title such as 2048 as a number. `setField` adds quotes if the previous value had them.
    const target = isTitle && /^\d/.test(value) ? { ...field, value: '""' } : field;
    const escapedValue = isTitle && field.form !== 'front matter' ? escapeInline(value) : value;
    const { start, end, text } = setField(target, escapedValue);
    return {
      start: start - line.start,
      end: field.form === 'front matter' ? line.text.length : end - line.start,
      text,
    };
  });

  const lineBreak = source.endsWith('  ') ? '  ' : '';
  return [replaceSpans(line.text, edits).trimEnd() + lineBreak];
}

/** Writes each field of a line as if it were alone, and joins them with the model's separators. */
function renderSharedLine(line: Line, fields: readonly Field[], header: RecordHeader, style: RecordStyle): string[] {
  const read = (start: number, end: number): string => line.text.slice(start - line.start, end - line.start);
  let text = '';
  let lineEnd = '';
  for (const field of fields) {
    if (field.part === undefined) continue;
    const { start, end, cut } = field.part;
    const ownLine = { start, end, text: read(start, end) };
    const [rendered] = renderValues(ownLine, [{ ...field, line: ownLine }], header, style);
    if (rendered !== undefined) text += (text === '' ? getLineMarker(line) : read(cut.start, start)) + rendered;
    lineEnd = style.model.text.slice(end, line.end);
  }
  return text === '' ? [] : [text + (/^(?: {2,}|\\)$/.test(lineEnd) ? lineEnd : '')];
}

/** Rewrites one of the model's lines with the new record's values. The status line is followed by the extra fields. */
function renderFieldLine(line: Line, fields: readonly Field[], header: RecordHeader, style: RecordStyle): string[] {
  const render = fields[0]?.part === undefined ? renderValues : renderSharedLine;
  const rendered = render(line, fields, header, style);

  const status = fields.find(({ name }) => isStatusName(name));
  if (status === undefined || status.start !== locateStatuses(style.model).at(-1)?.start) return rendered;
  const lineBreak = style.model.text.endsWith('  ', line.end) ? '  ' : '';
  const extraLines = formatExtraFields(status, header, style.model, style.neighbors);
  return [...rendered, ...extraLines.map((text) => text + lineBreak)];
}

/** Matches a blank line, a rule (`---`), or the marker for a table of contents (`[TOC]`). */
const LAYOUT_LINE = /^\s*$|^(?:-{3,}|\[\[_TOC_\]\]|\[TOC\])\s*$/;

/** Keeps the title, the fields, their layout and shared markup, and drops all prose. */
export function renderLines(lines: readonly Line[], header: RecordHeader, style: RecordStyle): string {
  const { title, fields } = style.model;
  const blocks = lines === style.model.header ? listMarkupBlocks(style) : [];
  const rendered: string[] = [];
  for (const [index, line] of lines.entries()) {
    const block = blocks.find(({ start, end }) => line.start >= start && line.start < end);
    if (block !== undefined) {
      if (line.start === block.start) rendered.push(block.text);
      continue;
    }

    if (title !== undefined && line.end > title.heading.start && line.start < title.heading.end) {
      // An underlined heading has a second line, which `formatHeading` writes too.
      if (line.start > title.heading.textStart) continue;
      const prefix = formatTitlePrefix((outline) => outline.title?.name, header.digits, style);
      const suffix = formatTitleSuffix(header.digits, style);
      rendered.push(formatHeading(prefix + escapeInline(header.title) + suffix, title.heading));
      continue;
    }

    const lineFields = fields.filter((field) => field.line.start === line.start);
    if (lineFields.length > 0) {
      rendered.push(...renderFieldLine(line, lineFields, header, style));
      continue;
    }

    const isLayout = LAYOUT_LINE.test(line.text) || isTableRule(line.text) || isTableRule(lines[index + 1]?.text);
    if (isLayout || isSharedSiteLine(line, style)) rendered.push(line.text.trimEnd());
  }

  return rendered
    .join('\n')
    .replaceAll(/\n{3,}/g, '\n\n')
    .trim();
}

export interface HeadingForm {
  readonly level: number;
  readonly isSetext: boolean;
}

export const formatHeading = (text: string, { level, isSetext }: HeadingForm): string =>
  isSetext && /^\p{L}/u.test(text)
    ? `${text}\n${(level === 1 ? '=' : '-').repeat(text.length)}`
    : `${'#'.repeat(level)} ${text}`;
