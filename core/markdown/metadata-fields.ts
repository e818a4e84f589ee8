/**
 * Optional metadata fields for any entry type: search questions, related files, replaced entries, the last confirmation
 * date, and the reason that the entry needs review. These fields are part of the content, so every version of ctx
 * preserves and displays them. No I/O.
 */
import { blankFencedCode } from '../base/code-fence';
import type { EntryType } from '../entry/entry';
import { maskOptionStatuses } from '../entry/option-statuses';
import { capitalize, toFieldKey, toLf } from './fields';
import { detectLineEnding } from './insert';
import type { ContextEntry, Draft, Splice } from './model';
import { hasHeadingEntries } from './parse';
import { type MetadataFieldName, METADATA_FIELD_NAMES } from './field-table';
import { omitRecordProse } from '../entry/record-content';

export type MetadataFields = Readonly<Partial<Record<MetadataFieldName, string>>>;

/** Builds a pattern for a `**Name**: …` paragraph, up to the next field or blank line. */
const buildParagraphPattern = (name: string): string =>
  String.raw`^[ \t]*\*\*${name}(?:\*\*[ \t]*:|:[ \t]*\*\*)[ \t]*([^\r\n]*(?:\r?\n(?![ \t]*(?:\*\*|\r?\n|$))[^\r\n]+)*)`;
const PARAGRAPH_PATTERNS = Object.fromEntries(
  METADATA_FIELD_NAMES.map((name) => [name, new RegExp(buildParagraphPattern(name), 'im')]),
) as Readonly<Record<MetadataFieldName, RegExp>>;

/** Finds a field of the entry itself, as opposed to one in a code block or the status of an option. */
function findParagraph(content: string, name: MetadataFieldName): RegExpExecArray | null {
  const pattern = PARAGRAPH_PATTERNS[name];
  if (!pattern.test(content)) return null;
  return pattern.exec(blankFencedCode(name === 'status' ? maskOptionStatuses(content).maskedText : content));
}

/** The value of the field in an entry's content, if there is one. */
export const getMetadataField = (content: string, name: MetadataFieldName): string | undefined =>
  findParagraph(omitRecordProse(content), name)?.[1]?.trim();

const QUESTIONS_PARAGRAPH = new RegExp(String.raw`(?:\r?\n)*${buildParagraphPattern('questions')}`, 'gim');

/** Removes the search questions, which help with ranking but add nothing for readers. */
export function removeQuestions(content: string): string {
  if (!/\*\*questions/i.test(content)) return content;
  return [...blankFencedCode(content).matchAll(QUESTIONS_PARAGRAPH)].reduceRight(
    (text, { index, 0: paragraph }) => text.slice(0, index) + text.slice(index + paragraph.length),
    content,
  );
}

export function removeMetadataField(content: string, name: MetadataFieldName): string {
  const { index = 0, 0: paragraph = '' } = findParagraph(content, name) ?? {};
  return (content.slice(0, index) + content.slice(index + paragraph.length)).replaceAll(/\n{3,}/g, '\n\n').trimEnd();
}

/**
 * Sets the status field in entry content that isn't stored in a file. It goes above options that have their own, because
 * 0.4.0 reads the first status.
 */
export function setStatusField(content: string, status: string): string {
  const text = removeMetadataField(content, 'status');
  const { optionsStart } = maskOptionStatuses(text);
  return optionsStart === undefined
    ? `${text}\n\n**Status**: ${status}`
    : `${text.slice(0, optionsStart).trimEnd()}\n\n**Status**: ${status}\n\n${text.slice(optionsStart)}`;
}

/** Changes the status where it is, as an edit of the file does. An empty status removes the field. */
export function replaceStatusField(content: string, status: string): string {
  if (status === '') return removeMetadataField(content, 'status');
  const match = findParagraph(content, 'status');
  if (match === null) return setStatusField(content, status);
  return `${content.slice(0, match.index)}**Status**: ${status}${content.slice(match.index + match[0].length)}`;
}

const renderMetadataField = (name: string, value: string): string => `**${capitalize(name)}**: ${toLf(value).trim()}`;

/** Adds metadata to a draft. List items have no fields, so their metadata is added as paragraphs in the body. */
export function addMetadataFields(draft: Draft, metadata: MetadataFields): Draft {
  const nonEmptyFields = Object.entries(metadata).filter(([, value]) => value.trim() !== '');
  if (hasHeadingEntries(draft.type))
    return { ...draft, fields: { ...draft.fields, ...Object.fromEntries(nonEmptyFields) } };
  const paragraphs = [draft.body ?? '', ...nonEmptyFields.map(([name, value]) => renderMetadataField(name, value))];
  const body = paragraphs.filter((text) => text !== '').join('\n\n');
  return { ...draft, ...(body === '' ? {} : { body }) };
}

/** Returns the indentation of the text below an entry's first line. */
export function getBodyIndent(type: EntryType, text: string, { span }: ContextEntry): string {
  if (hasHeadingEntries(type)) return '';
  const linePrefix =
    text
      .slice(0, span.start)
      .split(/[\r\n]/)
      .at(-1) ?? '';
  return `${linePrefix.replaceAll(/\S/g, ' ')}  `;
}

/**
 * Returns splices that set metadata fields. An empty value removes the field. All other text is preserved, including
 * extra status lines.
 */
export function setMetadataFields(text: string, entry: ContextEntry, metadata: MetadataFields): Splice[] {
  const { type, span, fields } = entry;
  const indent = getBodyIndent(type, text, entry);
  const splices: Splice[] = [];
  let appendedText = '';
  const { maskedText, optionsStart } = maskOptionStatuses(text.slice(span.start, span.end));
  const searchedText = blankFencedCode(maskedText);
  for (const [name, value] of Object.entries(metadata) as [MetadataFieldName, string][]) {
    const field = fields.find((candidate) => toFieldKey(candidate.name) === name);
    const searchStart = hasHeadingEntries(type) ? (field?.span.start ?? span.end) : span.start;
    const match = PARAGRAPH_PATTERNS[name].exec(searchedText.slice(searchStart - span.start));
    if (match === null) {
      if (value === '') continue;
      const newText = `\n\n${indent}${renderMetadataField(name, value)}`;
      if (name === 'status' && optionsStart !== undefined) {
        const start = text.slice(0, span.start + optionsStart).trimEnd().length;
        splices.push({ span: { start, end: start }, text: newText });
      } else appendedText += newText;
      continue;
    }
    const [paragraph, oldValue = ''] = match;
    const start = searchStart + match.index;
    const end = start + paragraph.length;
    if (value === '') {
      splices.push({ span: { start: text.slice(0, start).trimEnd().length, end }, text: '' });
      continue;
    }
    const hasHistory = name === 'status' && /[\r\n]/.test(oldValue.trim());
    const statusHistory = hasHistory ? `\n\n${indent}${oldValue}` : '';
    splices.push({ span: { start, end }, text: indent + renderMetadataField(name, value) + statusHistory });
  }
  if (appendedText !== '') splices.push({ span: { start: span.end, end: span.end }, text: appendedText });
  return splices.map((splice) => ({ ...splice, text: splice.text.replaceAll(/\r?\n/g, detectLineEnding(text)) }));
}
