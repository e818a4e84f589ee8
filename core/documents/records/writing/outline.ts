/**
 * Finds where a Markdown decision record has its title, sections and fields, such as `Status: Accepted`. The result is
 * an `Outline` with offsets into the text, so that ctx can change one value and leave everything else as it is.
 */

import { findLineSpans, type HeadingBlock, normalizeMarkerSpaces, scanBlocks } from '../../../base/blocks';
import { isTableRule } from '../../../base/table-row';
import { findLaterLabels } from '../../../model/fields/shared-line';
import { classifyFieldName, isSummaryHeading } from '../formats/field-names';

export interface Span {
  readonly start: number;
  readonly end: number;
}

export interface Line extends Span {
  /** With comments and code blanked. */
  readonly text: string;
}

/** A named value, such as `Status: Accepted`. Its span is that of the value. */
export interface Field extends Span {
  readonly name: string;
  readonly value: string;
  /** A `row` has its name in the cell before it, and a `column` in the cell above. */
  readonly form: 'front matter' | 'line' | 'row' | 'column' | 'section';
  readonly line: Line;
  /** Set if its line has several fields. */
  readonly part?: LinePart | undefined;
}

/** A field's label and value, within a line of several fields. */
interface LinePart extends Span {
  readonly isFirst: boolean;
  /** What to cut to remove the field, which includes one separator. */
  readonly cut: Span;
}

export interface Section {
  readonly name: string;
  readonly heading: HeadingBlock;
  /** Up to the next heading of any level. */
  readonly lines: readonly Line[];
}

export interface Outline {
  readonly text: string;
  /** Without its delimiters. */
  readonly frontMatter: readonly Line[] | undefined;
  readonly title: Section | undefined;
  /** The lines between the front matter and the first section, including the title. */
  readonly header: readonly Line[];
  readonly sections: readonly Section[];
  /** Those of the front matter, the header, and sections such as "Metadata". */
  readonly fields: readonly Field[];
}

/** A longer line is prose. */
const MAX_FIELD_LENGTH = 1_000;
const FRONT_MATTER = /^\uFEFF?---[ \t]*\r?\n(?:[^\n]*\n)*?---[ \t]*(?=\r?\n|$)/;
/** Matches the key of a line in front matter, such as `status: `. */
const KEY = /^([\p{L}_][\p{L}\d_ -]{0,40}):\s?/u;
/** Matches the label in `Status: Accepted` or `- **Status:** Accepted`, and captures its emphasis and its name. */
const LABEL =
  /^[\s>]{0,4}(?:[-*+]\s{1,4})?([*_]{0,2})(\p{L}[\p{L}\d ()/'_-]{0,30}?)\s?(?:\1\s?[:\uFF1A]|[:\uFF1A]\s?\1|[:\uFF1A])(?!\/)\s?/u;

/** Whether a section lists properties, as "Metadata" and "Status" do, instead of prose. */
export const holdsFields = ({ name }: Section): boolean =>
  /^meta(?:data)?$/i.test(name) || classifyFieldName(name) === 'status';
const blank = (text: string): string => text.replaceAll(/[^\r\n]/g, ' ');

/** @param from and `to` are offsets in the line */
export function toField(name: string, form: Field['form'], line: Line, from: number, to = line.text.length): Field {
  const text = line.text.slice(from, to);
  const value = text
    .trim()
    .replace(/(?:<br ?\/?>|\\| [|·•])$/, '')
    .trimEnd();
  const start = line.start + from + text.indexOf(value);
  return { name, form, line, value, start, end: start + value.length };
}

/** Matches a value in front matter. It is in quotes, or else ends at a `# comment` or with the line. */
const KEY_VALUE = /^\s*(?:"(?:[^"\\]|\\.)*"|'(?:[^']|'')*')|^.*?(?=(?:^| )#|$)/;

/** Reads a line of front matter, such as `status: accepted`. */
function readFrontMatterLine(line: Line): Field[] {
  const [key, name = ''] = KEY.exec(line.text) ?? [];
  if (key === undefined) return [];
  const [value = ''] = KEY_VALUE.exec(line.text.slice(key.length)) ?? [];
  return [toField(name, 'front matter', line, key.length, key.length + value.length)];
}

const readCells = (line: Line): Field[] =>
  [...line.text.trimEnd().matchAll(/(?:\\.|[^|])+/g)].map(({ 0: cell, index }) =>
    toField('', 'row', line, index, index + cell.length),
  );

const toName = (cell: Field | undefined): string => cell?.value.replaceAll(/[*_:]/g, '').trim() ?? '';
const isFieldName = (cell: Field | undefined): boolean => classifyFieldName(toName(cell)) !== undefined;
/** Whether a table's header names fields, as `| Status | Date |` does, and `| Property | Value |` doesn't. */
const namesColumns = (header: readonly Field[]): boolean => header.length !== 2 || isFieldName(header[1]);

/** Reads the fields in a table's row. Their names are in the header above, or in the first of two cells. */
function readRow(lines: readonly Line[], line: Line, index: number): Field[] {
  const cells = readCells(line);

  // A header only has names, unless it is itself a property, as in `| Status | Accepted |`.
  const isHeader = isTableRule(lines[index + 1]?.text);
  if (isHeader && (namesColumns(cells) || !isFieldName(cells[0]))) return [];

  // The first row below the header may have a field in each column.
  const headerLine = lines[index - 2];
  if (headerLine !== undefined && isTableRule(lines[index - 1]?.text)) {
    const header = readCells(headerLine);
    if (namesColumns(header))
      return cells.map((cell, column) => ({ ...cell, name: toName(header[column]), form: 'column' }));
  }

  if (cells.length !== 2) return [];
  const [nameCell, ...valueCells] = cells;
  return valueCells.map((cell) => ({ ...cell, name: toName(nameCell) }));
}

/** Reads a line such as `Status: Accepted` or `**Status:** Accepted | **Date:** 2026-04-03`. */
function readLabeledLine(line: Line): Field[] {
  const [label, emphasis = '', name = ''] = LABEL.exec(line.text) ?? /^(\*\*)(Status|Date)\*\* /.exec(line.text) ?? [];
  if (label === undefined) return [];

  const isEmphasisOpen = emphasis !== '' && !label.slice(label.indexOf(name)).includes(emphasis);
  const labelStart = label.indexOf(name) - emphasis.length;
  const first = {
    name: name.trim(),
    gap: { start: labelStart, end: labelStart },
    valueStart: label.length,
    openEmphasis: isEmphasisOpen ? emphasis : '',
  };
  const labels = [first, ...findLaterLabels(line.text, first, line.text.length)];
  const toSpan = (start: number, end: number): Span => ({ start: line.start + start, end: line.start + end });

  let openEmphasis = '';
  return labels.map((current, index) => {
    const gapAfter = labels[index + 1]?.gap;
    const end = gapAfter?.start ?? line.text.replace(/\\$/, '').trimEnd().length;
    const valueStart = Math.min(current.valueStart, end);

    // In `**Status: Accepted**`, the value ends where the emphasis does.
    openEmphasis ||= current.openEmphasis;
    const emphasisEnd = openEmphasis === '' ? -1 : line.text.slice(0, end).indexOf(openEmphasis, valueStart);
    if (emphasisEnd !== -1) openEmphasis = '';
    if (labels.length === 1)
      return toField(current.name, 'line', line, current.valueStart, emphasisEnd === -1 ? undefined : emphasisEnd);

    const cut = index === 0 ? toSpan(labelStart, gapAfter?.end ?? end) : toSpan(current.gap.start, end);
    const field = toField(current.name, 'line', line, valueStart, emphasisEnd === -1 ? end : emphasisEnd);
    return { ...field, part: { ...toSpan(current.gap.end, end), isFirst: index === 0, cut } };
  });
}

/** Returns what precedes a line's first label, such as a list marker. */
export const getLineMarker = ({ text }: Line): string => /^[\s>]{0,4}(?:[-*+]\s{1,4})?/.exec(text)?.[0] ?? '';

/** Returns the text before and after a field's value, as it would be if the field were alone on its line. */
export function getFieldMarkup({ line, start, end, part }: Field): { readonly before: string; readonly after: string } {
  const read = (from: number, to: number): string => line.text.slice(from - line.start, to - line.start);
  if (part === undefined) return { before: read(line.start, start), after: read(end, line.end) };
  return { before: getLineMarker(line) + read(part.start, start), after: read(end, part.end) };
}

function readFields(lines: readonly Line[]): Field[] {
  const fields: Field[] = [];
  for (const [index, line] of lines.entries()) {
    if (line.text.length > MAX_FIELD_LENGTH || isTableRule(line.text)) continue;
    if (line.text.startsWith('|')) {
      fields.push(...readRow(lines, line, index));
      continue;
    }
    fields.push(...readLabeledLine(line));
  }
  return fields;
}

/** @param edits must not overlap */
export function replaceSpans(text: string, edits: readonly (Span & { readonly text: string })[]): string {
  let result = '';
  let offset = 0;
  for (const edit of edits.toSorted((a, b) => a.start - b.start)) {
    result += text.slice(offset, edit.start) + edit.text;
    offset = edit.end;
  }
  return result + text.slice(offset);
}

/** Matches an HTML comment. One that is never closed runs to the end of the text. */
const COMMENT = /(?<![`\\])<!--[\s\S]*?(?:-->|$)/g;

const listLines = (source: string, from: number, to: number | undefined): Line[] =>
  [...findLineSpans(source, from, to)].map(([start, end]) => ({ start, end, text: source.slice(start, end) }));

/** Whether a record's first heading starts a section, such as "Context", and so isn't the title. */
function isSectionHeading({ name, heading }: Section): boolean {
  if (isSummaryHeading(name)) return true;
  if (heading.level > 1 && classifyFieldName(name) !== undefined) return true;
  return /^(?:status|context)$/i.test(name);
}

export function outlineRecord(text: string): Outline {
  const [frontMatterText = ''] = FRONT_MATTER.exec(text) ?? [];
  const bodyStart = frontMatterText.length || (text.startsWith('\uFEFF') ? 1 : 0);
  // Front matter, code and comments are blanked instead of removed, so that all offsets stay those of the text.
  const body = normalizeMarkerSpaces('\n'.repeat(bodyStart) + text.slice(bodyStart));
  const blocks = scanBlocks(body);
  const blankedCode = blocks
    .filter(({ kind }) => kind === 'code')
    .map(({ start, end }) => ({ start, end, text: blank(body.slice(start, end)) }));
  const prose = replaceSpans(body, blankedCode).replaceAll(COMMENT, blank);

  // Split the text at its headings, into the title and the sections.
  const headings = blocks
    .filter((block): block is HeadingBlock => block.kind === 'heading' && block.depth === 0)
    // In Markdown, `Status: Accepted` directly above `---` is a heading, but its author meant a field and a rule.
    .filter(({ isSetext, level, start, end }) => !isSetext || level === 1 || !LABEL.test(prose.slice(start, end)));
  const parts = headings.map((heading, index) => ({
    heading,
    name: prose.slice(heading.textStart, heading.textEnd).trim(),
    lines: listLines(prose, heading.end, headings[index + 1]?.start),
  }));
  const [first] = parts;
  const title = first && !isSectionHeading(first) ? first : undefined;
  const sections = parts.filter((part) => part !== title);

  // Collect the fields from the front matter, the header, and sections such as "Metadata".
  const header = listLines(prose, bodyStart, sections[0]?.heading.start);
  const frontMatter = frontMatterText === '' ? undefined : listLines(text, 0, bodyStart).slice(1, -1);
  const fields = [
    ...(frontMatter ?? []).flatMap(readFrontMatterLine),
    ...readFields(header).filter(({ line }) => line.start !== title?.heading.start),
    ...sections.filter(holdsFields).flatMap(({ lines }) => readFields(lines)),
  ];
  return { text, frontMatter, title, header, sections, fields };
}

/** Matches a value that needs no quotes in YAML, such as `ADR-12`, unless it is a keyword. */
const YAML_PLAIN_TEXT = /^[\p{L}\d][\p{L}\d ./-]*$/u;

const YAML_KEYWORD = /^(?:true|false|null|yes|no|on|off)$/i;

/** Writes a value so that it stays one value in the field's form. */
export function encodeValue({ form, value: previous }: Pick<Field, 'form' | 'value'>, value: string): string {
  if (form === 'row' || form === 'column') return value.replaceAll('|', String.raw`\|`);
  if (form !== 'front matter') return value;

  // In YAML, keep the previous quotes, and add quotes where the value needs them.
  if (previous.startsWith("'")) return `'${value.replaceAll("'", "''")}'`;
  const isPlain = YAML_PLAIN_TEXT.test(value) && !YAML_KEYWORD.test(value);
  return isPlain && !previous.startsWith('"') ? value : JSON.stringify(value);
}

export const decodeValue = ({ form, value }: Field): string =>
  form === 'front matter' ? value.replace(/^(["'])(.*)\1$/, '$2') : value;

/** Returns the edit that gives a field a new value. A table keeps its alignment where the value fits. */
export function setField(field: Field, value: string): Span & { readonly text: string } {
  const { form, start, end, line } = field;
  // An empty field such as `Status:` needs a space before its value.
  const characterBefore = line.text.charAt(start - line.start - 1);
  const space = start === end && /\S/.test(characterBefore) ? ' ' : '';
  const text = value === '' ? '' : space + encodeValue(field, value);
  if (form !== 'row' && form !== 'column') return { start, end, text };

  // Replace the cell's padding too, and pad the new value to the same width.
  const padding = /^ *(?= \|)/.exec(line.text.slice(end - line.start))?.[0].length ?? 0;
  return { start, end: end + padding, text: text.padEnd(end + padding - start) };
}

/** Keeps a title from being read as a link, HTML or the end of a heading. Code spans stay as they are. */
export const escapeInline = (text: string): string =>
  text.replaceAll(
    /(`[^`]+`)|\\(?=\W|$)|[[\]`]|<(?=[!/?a-z])|(?<= )#(?=#*$)/gi,
    (match, code?: string) => code ?? `\\${match}`,
  );

/**
 * Whether a record has sections, but nobody has written anything yet.
 * @param document has no title or comments
 */
export function isBlankRecord(document: string): boolean {
  const { title, sections } = outlineRecord(document);
  const isFact = (section: Section): boolean => holdsFields(section) || classifyFieldName(section.name) === 'date';
  const parts = title === undefined ? sections : [title, ...sections];
  const prose = parts.filter((section) => !isFact(section));
  return (
    prose.length > 0 &&
    prose.every(({ lines }) => lines.every(({ start, end }) => document.slice(start, end).trim() === ''))
  );
}

/** Names the sections that have neither text nor subsections. */
export function listEmptySections(text: string): string[] {
  const { sections } = outlineRecord(text);
  const names: string[] = [];
  for (const [index, { name, heading }] of sections.entries()) {
    const next = sections[index + 1]?.heading;
    const isEmpty = (next?.level ?? 0) <= heading.level && text.slice(heading.end, next?.start).trim() === '';
    if (isEmpty && !/: |：/.test(name)) names.push(name);
  }
  return names;
}

/** Names the fields below the title that have no value. */
export const listEmptyFields = (text: string): string[] =>
  outlineRecord(text)
    .fields.filter(({ name, value, form }) => name !== '' && value === '' && form !== 'front matter')
    .map(({ name }) => name);
