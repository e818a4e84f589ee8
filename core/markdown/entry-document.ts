/**
 * Converts between an entry and its own document: `# Title` and the body, with no ID or date. A new entry's headings
 * move only when it is added to a `.context` file, because the same text may become an ADR.
 */

import { HubError } from '../base/errors';
import { type EntryType, normalizeContent } from '../entry/entry';
import { getTypeInfo } from '../entry/entry-types';
import { capitalize, readLabelKey, renderField } from '../text/labels';
import { overrideBodyFields, readBodyFields, removeEmptyFields } from './body-fields';
import { renderIdComment } from './comments';
import {
  type DocumentParts,
  type EntryParts,
  joinParagraphs,
  splitDocument,
  splitEntry,
  unwrapFrontMatter,
} from './document-parts';
import { cleanText, splitContent } from './draft';
import { hasBracketedDate, removeHeadingDate } from './entry-headings';
import { toLf } from './fields';
import { splitFrontMatter } from './front-matter';
import type { Draft } from './model';
import { nestBody } from './nest-body';
import { hasHeadingEntries } from './parse';
import { escapeTitle, unescapeTitle } from './render';
import { separateStatus } from './separate-status';

/** The text of an entry that is being started. */
export type NewText = Pick<Draft, 'type' | 'title' | 'fields' | 'body' | 'isWholeText'>;

export interface ParsedDocument extends Omit<NewText, 'type'> {
  /** The Markdown as it was written, for an ADR. */
  readonly source?: { readonly text: string; readonly hasTitle: boolean } | undefined;
}

/** Starts the instructions in a template. */
const HELP_COMMENT_START = '<!-- ctx:help';
const HELP_COMMENT = new RegExp(`^${HELP_COMMENT_START}[^<>]*-->(?:\\r?\\n){0,2}`, 'm');

const renderDocument = (title: string, body: string): string => `# ${title}\n\n${body === '' ? '' : `${body}\n`}`;

/** @param promptedFields the fields that get an empty label if they have no value */
function renderBody(entry: NewText, promptedFields: readonly string[]): string {
  const { type, fields, body = '' } = overrideBodyFields(entry);
  const bodyKeys = readBodyFields(type, body).map(({ key }) => key);
  const names = [...new Set([...getTypeInfo(type).fields, ...Object.keys(fields)])].filter(
    (name) => (fields[name] ?? '').trim() !== '' || (promptedFields.includes(name) && !bodyKeys.includes(name)),
  );
  return joinParagraphs(body.trimEnd(), ...names.map((name) => renderField(name, fields[name] ?? '')));
}

/**
 * Renders the title, the body and the fields that have values.
 * @throws HubError `invalid` if a field would replace several in the body
 */
export const renderNewDocument = (entry: NewText): string =>
  renderDocument(escapeTitle(entry.title), renderBody(entry, []));

/** Renders the document with instructions and with a label for each missing field. Parsing removes both again. */
export function renderTemplate(entry: NewText, instructions: string): string {
  const body = renderBody(entry, getTypeInfo(entry.type).requiredFields);
  const text = renderDocument(
    escapeTitle(entry.title),
    joinParagraphs(`${HELP_COMMENT_START} ${instructions} -->`, body),
  );
  return body === '' ? `${text}\n` : text;
}

function readNewText(markdown: string): Pick<DocumentParts, 'title' | 'body'> {
  const parts = splitDocument(markdown);
  if (parts !== undefined) {
    // The copy of an entry gets an ID and a date of its own.
    const title = parts.id === undefined ? parts.title : removeHeadingDate(parts.title);
    return { title: unescapeTitle(title), body: parts.body };
  }
  // Don't take the first field for a title that was left out.
  if (['context', 'rationale', 'lesson'].includes(readLabelKey(markdown))) return { title: '', body: markdown };
  const { title, body = '' } = splitContent(markdown);
  return { title, body };
}

/** Parses a title, which is usually a heading, and keeps the text below it as written. The title may be empty. */
export function parseNewDocument(type: EntryType, text: string): ParsedDocument {
  const markdown = text.replace(HELP_COMMENT, '').trimStart();
  const isTemplate = HELP_COMMENT.test(text);
  const templateLabels = isTemplate ? getTypeInfo(type).requiredFields.map(capitalize) : [];
  const { title, body } = readNewText(cleanText(markdown));
  const sourceText = isTemplate ? removeEmptyFields(type, markdown, templateLabels) : markdown;
  // An ADR knows more names for a title in front matter.
  const mayBeRecord = title !== '' || splitFrontMatter(toLf(markdown)) !== undefined;
  return {
    title,
    fields: {},
    body: removeEmptyFields(type, body, templateLabels),
    isWholeText: true,
    source: mayBeRecord ? { text: sourceText, hasTitle: true } : undefined,
  };
}

/** Parses a document whose title is given separately, so that all of it is the body. */
export function parseNewBody(type: EntryType, text: string): Omit<ParsedDocument, 'title'> {
  const { markdown, appendix } = unwrapFrontMatter(cleanText(text));
  const body = removeEmptyFields(type, joinParagraphs(markdown, appendix), []);
  return { fields: {}, body, isWholeText: true, source: { text, hasTitle: false } };
}

/**
 * A task or convention stays a list item.
 * @param entryText the entry as it is in its file
 */
export function toEntryDocument(type: EntryType, entryText: string): string {
  if (!hasHeadingEntries(type)) return `${toLf(entryText)}\n`;
  const { title, body } = splitEntry(toLf(entryText));
  return renderDocument(title, body);
}

/** Whether the document starts with a date, as an entry does in its file. A script may write it that way. */
function hasDatedHeading({ heading, title }: DocumentParts, entry: EntryParts): boolean {
  if (heading === undefined || heading.isSetext || removeHeadingDate(title) === title) return false;
  if (heading.level > 1) return true;
  // Otherwise, the date is the start of the title.
  const isLikeEntry = hasBracketedDate(title) || `# ${title}`.startsWith(entry.prefix);
  return entry.heading.level === 1 && isLikeEntry && removeHeadingDate(entry.title) === entry.title;
}

/** Tells a title from the first section of a document whose title was deleted. */
function hasTitle(document: DocumentParts, entry: EntryParts): boolean {
  const level = document.heading?.level ?? 1;
  const isAsInFile =
    document.id !== undefined || hasDatedHeading(document, entry) || entry.prefix.trim() === '#'.repeat(level);
  return document.title !== '' && (level === 1 || isAsInFile);
}

/**
 * Returns the entry's new text, with LF line endings. It keeps the ID, the date and the style of the heading.
 * @param entryText the entry as it is in its file
 * @throws HubError `invalid` if the document can't be an entry
 */
export function fromEntryDocument(type: EntryType, entryText: string, documentText: string): string {
  const text = normalizeContent(documentText);
  if (text === normalizeContent(toEntryDocument(type, entryText))) return toLf(entryText);
  if (!hasHeadingEntries(type)) return text;
  const entry = splitEntry(toLf(entryText));
  const document = splitDocument(text);
  if (document === undefined || !hasTitle(document, entry))
    throw new HubError('invalid', `A ${type} needs a title. Start the text with "# " and the title.`);
  if (document.id !== undefined && entry.id !== undefined && document.id !== entry.id)
    throw new HubError('invalid', `The ID can't change. Remove ${renderIdComment(document.id)}.`);
  const datedLevel = hasDatedHeading(document, entry) ? document.heading?.level : undefined;
  const prefix = datedLevel === undefined ? entry.prefix : `${'#'.repeat(datedLevel)} `;
  // `replaceEntry` knows the ID of an entry that has no comment, and checks this one.
  const addedId = entry.id === undefined && document.id !== undefined ? renderIdComment(document.id) : '';
  const head = joinParagraphs(prefix + document.title + entry.suffix, addedId);
  const body = separateStatus(nestBody(document.body, datedLevel ?? entry.heading.level), entry.body);
  return body === '' ? head : head + entry.gap + body;
}
