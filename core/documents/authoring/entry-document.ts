/**
 * Converts between an entry and its own document: `# Title` and the body, with no ID or date. A new entry's headings
 * move only when it is added to a `.context` file, because the same text may become an ADR.
 */

import { findFencedCode, splitFence } from '../../base/code-fence';
import { removeColorCodes } from '../../base/color-codes';
import { HubError } from '../../base/errors';
import { overrideBodyFields, readBodyFields, removeEmptyFields } from '../../model/context-files/body-fields';
import { renderIdComment } from '../../model/context-files/comments';
import { hasBracketedDate, removeHeadingDate } from '../../model/context-files/entry-headings';
import { cleanText } from '../../model/context-files/entry-input';
import { toLf } from '../../model/context-files/fields';
import type { EntryInput } from '../../model/context-files/model';
import { nestBody } from '../../model/context-files/nest-body';
import { hasHeadingEntries } from '../../model/context-files/parse';
import { escapeTitle } from '../../model/context-files/render';
import { separateStatus } from '../../model/context-files/separate-status';
import { type EntryType, normalizeContent } from '../../model/entry/entry';
import { listTemplateFields, listAskedFields } from '../../model/fields/field-table';
import { capitalize, renderField } from '../../model/fields/labels';
import { moveEditedStatus } from './document-status';
import { findOpening, type Opening, readStatedTitle, splitTitle, type TitledText } from './document-title';
import { type EntryParts, joinParagraphs, splitEntry } from './entry-parts';
import { type UnwrappedText, unwrapFrontMatter } from './front-matter-appendix';

/** The text of an entry that is being started. */
export type NewText = Pick<EntryInput, 'type' | 'title' | 'fields' | 'body' | 'isWholeText'>;

export interface ParsedDocument extends Omit<NewText, 'type'> {
  /** The Markdown as it was written, for an ADR. */
  readonly source?:
    | { readonly text: string; readonly hasTitle: boolean; readonly isTitleFromName?: boolean }
    | undefined;
  readonly titleGuess?: TitledText['guess'];
}

/** An edited document. It has no heading if its title comes from front matter. */
type EditedParts = Pick<Opening, 'title' | 'body'> & Partial<Opening>;

/** Starts the instructions in a template. */
const HELP_COMMENT_START = '<!-- ctx:help';
const HELP_COMMENT = new RegExp(`^${HELP_COMMENT_START}[^<>]*-->(?:\\r?\\n){0,2}`, 'm');
/** Matches the empty `# ` of a new document, if a whole document was pasted after it. */
const UNUSED_HEADING = /^#\s+(?=#{1,2} |---\r?\n)/;

const renderDocument = (title: string, body: string): string => `# ${title}\n\n${body === '' ? '' : `${body}\n`}`;

/** @param promptedFields the fields that get an empty label if they have no value */
function renderBody(entry: NewText, promptedFields: readonly string[]): string {
  const { type, fields, body = '' } = overrideBodyFields(entry);
  const bodyKeys = readBodyFields(type, body).map(({ key }) => key);
  const names = [...new Set([...listTemplateFields(type), ...Object.keys(fields)])].filter(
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
  const body = renderBody(entry, listAskedFields(entry.type));
  const text = renderDocument(
    escapeTitle(entry.title),
    joinParagraphs(`${HELP_COMMENT_START} ${instructions} -->`, body),
  );
  return body === '' ? `${text}\n` : text;
}

/** Closes a code block that runs to the end of a file. In `.context`, it would swallow the next entry. */
function closeLastFence(text: string, file: string): string {
  // An author who is still in the editor can put the fence where it belongs.
  const block = file === '' ? undefined : findFencedCode(text).at(-1);
  if (block === undefined || block.isClosed || block.depth > 0) return text;
  return `${text}\n${splitFence(text.slice(block.start).trimStart())?.fence ?? ''}`;
}

/** Splits off the title of a task or convention. It may be only one line, so the text wins over the file's name. */
function splitItemTitle(text: UnwrappedText, file: string): TitledText {
  const { title, body } = splitTitle(text, '');
  return title === '' ? splitTitle(text, file) : { title, body };
}

/**
 * Parses a title, which is usually a heading, and keeps all other text as written. The title may be empty.
 * @param file the document's path with `/` separators, whose name may be its title
 */
export function parseNewDocument(type: EntryType, text: string, file = ''): ParsedDocument {
  const markdown = text.replace(HELP_COMMENT, '').trimStart().replace(UNUSED_HEADING, '');
  const isTemplate = HELP_COMMENT.test(text);
  const templateLabels = isTemplate ? listAskedFields(type).map(capitalize) : [];
  const unwrapped = unwrapFrontMatter(type, closeLastFence(cleanText(markdown), file));
  const { title, body, guess } = hasHeadingEntries(type)
    ? splitTitle(unwrapped, file)
    : splitItemTitle(unwrapped, file);

  const sourceText = isTemplate ? removeEmptyFields(type, markdown, templateLabels) : markdown;
  // An ADR knows more names for a title in front matter.
  const mayBeRecord = title !== '' || unwrapped.appendix !== '';
  const isTitleFromName = title !== '' && guess === 'file name';
  return {
    title,
    titleGuess: guess,
    fields: {},
    body: removeEmptyFields(type, joinParagraphs(body, unwrapped.appendix), templateLabels),
    isWholeText: true,
    source: mayBeRecord ? { text: sourceText, hasTitle: !isTitleFromName, isTitleFromName } : undefined,
  };
}

/** Parses a document whose title is given separately, so that all of it is the body. */
export function parseNewBody(type: EntryType, text: string, file = ''): Omit<ParsedDocument, 'title'> {
  const { markdown, appendix } = unwrapFrontMatter(type, closeLastFence(cleanText(text), file));
  const body = removeEmptyFields(type, joinParagraphs(markdown, appendix), []);
  return { fields: {}, body, isWholeText: true, source: { text, hasTitle: false } };
}

/**
 * Returns the document in which an entry is edited. A task or convention stays a list item.
 * @param entryText the entry as it is in its file
 */
export function toEntryDocument(type: EntryType, entryText: string): string {
  if (!hasHeadingEntries(type)) return `${toLf(entryText)}\n`;
  const { title, body } = splitEntry(toLf(entryText));
  return renderDocument(title, body);
}

function splitEditedDocument(type: EntryType, text: string): EditedParts {
  const { markdown, settings, appendix } = unwrapFrontMatter(type, text);
  const opening = findOpening(markdown);
  const statedTitle = readStatedTitle(settings);
  if (opening === undefined || (opening.heading.level > 1 && statedTitle !== ''))
    return { title: escapeTitle(statedTitle), body: joinParagraphs(markdown, appendix) };
  return { ...opening, body: joinParagraphs(opening.body, appendix) };
}

/** Whether the document starts with a date, as an entry does in its file. A script may write it that way. */
function hasDatedHeading({ heading, title }: EditedParts, entry: EntryParts): boolean {
  if (heading === undefined || heading.isSetext || removeHeadingDate(title) === title) return false;
  if (heading.level > 1) return true;
  // Otherwise, the date is the start of the title.
  const isLikeEntry = hasBracketedDate(title) || `# ${title}`.startsWith(entry.prefix);
  return entry.heading.level === 1 && isLikeEntry && removeHeadingDate(entry.title) === entry.title;
}

/** Tells a title from the first section of a document whose title was deleted. */
function hasTitle(document: EditedParts, entry: EntryParts): boolean {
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
  const text = normalizeContent(removeColorCodes(documentText));
  if (normalizeContent(documentText) === normalizeContent(toEntryDocument(type, entryText))) return toLf(entryText);
  if (!hasHeadingEntries(type)) return text;

  const entry = splitEntry(toLf(entryText));
  const document = splitEditedDocument(type, text);
  if (!hasTitle(document, entry))
    throw new HubError('invalid', `A ${type} needs a title. Start the text with "# " and the title.`);
  if (document.id !== undefined && entry.id !== undefined && document.id !== entry.id)
    throw new HubError('invalid', `The ID can't change. Remove ${renderIdComment(document.id)}.`);

  const datedLevel = hasDatedHeading(document, entry) ? document.heading?.level : undefined;
  const prefix = datedLevel === undefined ? entry.prefix : `${'#'.repeat(datedLevel)} `;
  // `replaceEntry` knows the ID of an entry that has no comment, and checks this one.
  const addedId = entry.id === undefined && document.id !== undefined ? renderIdComment(document.id) : '';
  const head = joinParagraphs(prefix + document.title + entry.suffix, addedId);
  const bodyWithStatus = moveEditedStatus({ type, title: document.title, body: document.body }, entry.body);
  const body = separateStatus(nestBody(bodyWithStatus, datedLevel ?? entry.heading.level), entry.body);
  return body === '' ? head : head + entry.gap + body;
}
