/**
 * Converts between an entry and its own document: `# Title` and the body, with no ID or date. A new entry's headings
 * move only when it is added to a `.context` file, because the same text may become an ADR. No I/O.
 */

import type { HeadingBlock } from '../base/blocks';
import { HubError } from '../base/errors';
import { type EntryType, normalizeContent } from '../entry/entry';
import { getTypeInfo } from '../entry/entry-types';
import { capitalize, readLabelKey, renderField } from '../text/labels';
import { overrideBodyFields, removeEmptyFields } from './body-fields';
import { renderIdComment } from './comments';
import { type DocumentParts, joinParagraphs, splitDocument, splitEntry, unwrapFrontMatter } from './document-parts';
import { cleanText, splitContent } from './draft';
import { removeHeadingDate } from './entry-headings';
import { toLf } from './fields';
import type { Draft } from './model';
import { nestBody } from './nest-body';
import { hasHeadingEntries } from './parse';
import { escapeTitle, unescapeTitle } from './render';

/** The text of an entry that is being started. */
export type NewText = Pick<Draft, 'type' | 'title' | 'fields' | 'body' | 'isWholeText'>;

export interface ParsedDocument extends Omit<NewText, 'type'> {
  /** The Markdown as it was written, for an ADR. */
  readonly source?: { readonly text: string; readonly hasTitle: boolean } | undefined;
}

/** Starts the instructions in a template. */
export const HELP_COMMENT_START = '<!-- ctx:help';
const HELP_COMMENT = new RegExp(`^${HELP_COMMENT_START}[^<>]*-->(?:\\r?\\n){0,2}`, 'm');

const renderDocument = (title: string, body: string): string => `# ${title}\n\n${body === '' ? '' : `${body}\n`}`;

/**
 * Renders the title, the body and the fields that have values.
 * @throws HubError `invalid` if a field would replace several in the body
 */
export function renderNewDocument(entry: NewText): string {
  const { type, title, fields, body = '' } = overrideBodyFields(entry);
  const names = [...new Set([...getTypeInfo(type).fields, ...Object.keys(fields)])];
  const paragraphs = names.map((name) => (fields[name]?.trim() ? renderField(name, fields[name]) : ''));
  return renderDocument(escapeTitle(title), joinParagraphs(body.trimEnd(), ...paragraphs));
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
  return {
    title,
    fields: {},
    body: removeEmptyFields(type, body, templateLabels),
    isWholeText: true,
    source: title === '' ? undefined : { text: sourceText, hasTitle: true },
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

/** Whether the document has the heading that an entry has in its file, date included, as a script may write it. */
function hasFileHeading({ heading, title }: DocumentParts, entryHeading: HeadingBlock, entryTitle: string): boolean {
  if (heading === undefined || heading.isSetext || removeHeadingDate(title) === title) return false;
  return heading.level > 1 || (entryHeading.level === 1 && removeHeadingDate(entryTitle) === entryTitle);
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
  const isFileHeading = document !== undefined && hasFileHeading(document, entry.heading, entry.title);
  const level = document?.heading?.level ?? 1;
  const isUndated = /^#+\s+$/.test(entry.prefix);
  // Don't take the first section for a title that was deleted.
  const isSection =
    level > 1 && !isFileHeading && document?.id === undefined && !(isUndated && level === entry.heading.level);
  if (document === undefined || document.title === '' || isSection)
    throw new HubError('invalid', `A ${type} needs a title. Start the text with "# " and the title.`);
  if (document.id !== undefined && entry.id !== undefined && document.id !== entry.id)
    throw new HubError('invalid', `The ID can't change. Remove ${renderIdComment(document.id)}.`);
  const prefix = isFileHeading ? `${'#'.repeat(level)} ` : entry.prefix;
  const newId = entry.id === undefined && document.id !== undefined ? renderIdComment(document.id) : '';
  const head = joinParagraphs(prefix + document.title + entry.suffix, newId);
  const body = nestBody(document.body, isFileHeading ? level : entry.heading.level);
  return body === '' ? head : head + entry.gap + body;
}
