/**
 * Optional metadata fields for any entry type: search questions, related files, replaced entries, the last confirmation
 * date, and the reason that the entry needs review. These fields are part of the content, so every version of ctx
 * preserves and displays them. No I/O.
 */
import type { EntryType } from '../entry/entry';
import { capitalize, fieldKey, toLf } from './fields';
import { detectLineEnding } from './insert';
import type { ContextEntry, Draft, Splice } from './model';
import { hasHeadingEntries } from './parse';

const NOTES = ['questions', 'about', 'replaces', 'confirmed', 'not confirmed', 'status'] as const;
type NoteName = (typeof NOTES)[number];
export type MetadataFields = Readonly<Partial<Record<NoteName, string>>>;

/** Builds a pattern for a `**Name**: …` paragraph, up to the next field or blank line. */
const paragraph = (name: string): string =>
  String.raw`^[ \t]*\*\*${name}(?:\*\*[ \t]*:|:[ \t]*\*\*)[ \t]*([^\r\n]*(?:\r?\n(?![ \t]*(?:\*\*|\r?\n|$))[^\r\n]+)*)`;
const PARAGRAPHS = Object.fromEntries(NOTES.map((name) => [name, new RegExp(paragraph(name), 'im')])) as Readonly<
  Record<NoteName, RegExp>
>;

/** The value of the field in an entry's content, if there is one. */
export const getMetadataField = (content: string, name: NoteName): string | undefined =>
  PARAGRAPHS[name].exec(content)?.[1]?.trim();

const QUESTIONS = new RegExp(String.raw`(?:\r?\n)*${paragraph('questions')}`, 'gim');

/** Removes the search questions, which help with ranking but add nothing for readers. */
export const withoutQuestions = (content: string): string =>
  /\*\*questions/i.test(content) ? content.replaceAll(QUESTIONS, '') : content;

export const withoutMetadataField = (content: string, name: NoteName): string =>
  content
    .replace(PARAGRAPHS[name], '')
    .replaceAll(/\n{3,}/g, '\n\n')
    .trimEnd();

/** Sets the status field in entry content that isn't stored in a file. */
export const withStatus = (content: string, status: string): string =>
  `${withoutMetadataField(content, 'status')}\n\n**Status**: ${status}`;

const rendered = (name: string, value: string): string => `**${capitalize(name)}**: ${toLf(value).trim()}`;

/** Adds metadata to a draft. List items have no fields, so their metadata is added as paragraphs in the body. */
export function withMetadataFields(draft: Draft, notes: MetadataFields): Draft {
  const given = Object.entries(notes).filter(([, value]) => value.trim() !== '');
  if (hasHeadingEntries(draft.type)) return { ...draft, fields: { ...draft.fields, ...Object.fromEntries(given) } };
  const paragraphs = [draft.body ?? '', ...given.map(([name, value]) => rendered(name, value))];
  const body = paragraphs.filter((text) => text !== '').join('\n\n');
  return { ...draft, ...(body === '' ? {} : { body }) };
}

/** Returns the indentation of the text below an entry's first line. */
export function getBodyIndent(type: EntryType, text: string, { span }: ContextEntry): string {
  if (hasHeadingEntries(type)) return '';
  const before =
    text
      .slice(0, span.start)
      .split(/[\r\n]/)
      .at(-1) ?? '';
  return `${before.replaceAll(/\S/g, ' ')}  `;
}

/**
 * Returns splices that set metadata fields. An empty value removes the field. All other text is preserved, including
 * extra status lines.
 */
export function setMetadataFields(text: string, entry: ContextEntry, notes: MetadataFields): Splice[] {
  const { type, span, fields } = entry;
  const indent = getBodyIndent(type, text, entry);
  const splices: Splice[] = [];
  let below = '';
  for (const [name, value] of Object.entries(notes) as [NoteName, string][]) {
    const field = fields.find((each) => fieldKey(each.name) === name);
    const from = hasHeadingEntries(type) ? (field?.span.start ?? span.end) : span.start;
    const found = PARAGRAPHS[name].exec(text.slice(from, span.end));
    if (found === null) {
      if (value !== '') below += `\n\n${indent}${rendered(name, value)}`;
      continue;
    }
    const [whole, old = ''] = found;
    const start = from + found.index;
    const end = start + whole.length;
    if (value === '') {
      splices.push({ span: { start: text.slice(0, start).trimEnd().length, end }, text: '' });
      continue;
    }
    const isHistory = name === 'status' && /[\r\n]/.test(old.trim());
    const history = isHistory ? `\n\n${indent}${old}` : '';
    splices.push({ span: { start, end }, text: indent + rendered(name, value) + history });
  }
  if (below !== '') splices.push({ span: { start: span.end, end: span.end }, text: below });
  return splices.map((each) => ({ ...each, text: each.text.replaceAll(/\r?\n/g, detectLineEnding(text)) }));
}
