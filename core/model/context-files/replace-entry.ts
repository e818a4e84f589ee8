/** Replaces an entry's Markdown with an edited copy, and preserves all other text. */

import { HubError } from '../../base/errors';
import { checkContent, type EntryType } from '../entry/entry';
import { type ParsedText, parseText } from './add-inputs';
import { renderIdComment } from './comments';
import { diagnose } from './diagnose';
import { isSeparator } from './entry-bounds';
import { toLf } from './fields';
import { applySplice, closeEntry, detectLineEnding } from './insert';
import type { ContextEntry } from './model';
import { getEntryHeading, hasHeadingEntries } from './parse';
import { FORMAT_HINTS } from './unparsed-text';

/** Puts the Markdown in the entry's place, and parses the result. */
function spliceEntry(source: ParsedText, { type, span }: ContextEntry, markdown: string) {
  const closedMarkdown = closeEntry(type, markdown, source.text.slice(0, span.start), source.text.slice(span.end));
  const text = closedMarkdown.replaceAll('\n', detectLineEnding(source.text));
  const newSource = parseText(type, applySplice(source.text, { span, text }));
  return { newSource, newEntry: newSource.document.entries.find((entry) => entry.span.start === span.start) };
}

const listProblems = ({ document, text, outline }: ParsedText): string[] =>
  diagnose(document, text, outline).map(({ message }) => message);

/** Returns a problem that the edit added. The file's earlier problems don't block an edit. */
function findNewProblem(source: ParsedText, newSource: ParsedText): string | undefined {
  const counts = new Map<string, number>();
  for (const message of listProblems(source)) counts.set(message, (counts.get(message) ?? 0) + 1);
  for (const message of listProblems(newSource)) {
    const count = counts.get(message) ?? 0;
    if (count === 0) return message;
    counts.set(message, count - 1);
  }
  return undefined;
}

/**
 * Removes a `**Decision**` field that only repeats the title from before an edit. Existing entries may have such
 * a field, and it would contradict the new title.
 * @param text the file after the edit, which contains `newEntry`
 */
export function removeOldTitleCopy(text: string, oldEntry: ContextEntry, newEntry: ContextEntry): string {
  const { type, title } = oldEntry;
  const findCopy = ({ fields }: ContextEntry) =>
    fields.find(({ key, value }) => key === 'decision' && `${value}\n\n`.startsWith(`${title}\n\n`));
  const copy = findCopy(newEntry);
  if (type !== 'decision' || newEntry.title === title || copy === undefined || findCopy(oldEntry)?.value !== title)
    return text;

  // If the edit added text below the copy, the label stays. Otherwise, that text would be read as the status.
  const titleStart = text.indexOf(title, copy.valueStart);
  const start = text.slice(0, copy.value === title ? copy.span.start : titleStart).trimEnd().length;
  return applySplice(text, { span: { start, end: titleStart + title.length }, text: '' });
}

const describeLostStart = (type: EntryType, markdown: string): string =>
  hasHeadingEntries(type) && markdown.startsWith('#')
    ? `A ${type} whose heading has no date needs a field, such as **Context**, above its first section. Add one, or start with ${FORMAT_HINTS[type]}.`
    : `The first line no longer starts a ${type}. Use ${FORMAT_HINTS[type]}.`;

/** @throws HubError `invalid` if part of the edited text isn't in the new entry, or another entry has changed */
function assertOneEntry(source: ParsedText, entry: ContextEntry, newSource: ParsedText, newEntry: ContextEntry): void {
  const { type } = entry;
  const editedTextEnd = entry.span.end + newSource.text.length - source.text.length;
  // A link definition at the end isn't lost if another entry uses it.
  const isUsedDefinition = (line: string): boolean =>
    /^\[.+\]:/.test(line) && newSource.document.entries.some(({ content }) => content.includes(line));
  const lostLine = newSource.text
    .slice(newEntry.span.end, editedTextEnd)
    .split(/[\r\n]+/)
    .map((line) => line.trim())
    .find((line) => line !== '' && !isSeparator(line) && !isUsedDefinition(line));

  const oldOthers = source.document.entries.filter((other) => other !== entry);
  const newOthers = newSource.document.entries.filter((other) => other !== newEntry);
  const areOthersUnchanged =
    newOthers.length === oldOthers.length &&
    newOthers.every(({ ownContent }, index) => ownContent === oldOthers[index]?.ownContent);
  if (lostLine === undefined && areOthersUnchanged) return;

  const advice = hasHeadingEntries(type)
    ? 'Use ### or deeper for headings in it, and move comments above its last "---".'
    : 'Indent the lines below the first.';
  const cause = lostLine === undefined ? '' : `, but "${lostLine}" wouldn't be part of it`;
  throw new HubError('invalid', `The text must be a single ${type}${cause}. ${advice}`);
}

/**
 * Replaces an entry, and checks that the new text is still exactly one entry with the same ID.
 * @param id the entry's stored or derived ID, which it keeps even if its title changes
 * @param editedText has LF line endings
 * @returns the file's new text
 * @throws HubError `invalid` or `too_large`
 */
export function replaceEntry(source: ParsedText, entry: ContextEntry, id: string, editedText: string): string {
  const { type } = entry;
  const markdown = editedText.trim();
  // Leave an unchanged entry alone. Writing it again could change its line endings, or add a separator.
  if (markdown === toLf(source.text.slice(entry.span.start, entry.span.end)).trim()) return source.text;

  // Without an ID comment, the ID is derived from the heading. If that would give another ID, add the comment.
  let { newSource, newEntry } = spliceEntry(source, entry, markdown);
  const isIdImplied = entry.id === undefined && newEntry && getEntryHeading(newEntry) === getEntryHeading(entry);
  if (newEntry !== undefined && newEntry.id === undefined && isIdImplied !== true) {
    const idComment = `${hasHeadingEntries(type) ? '\n\n' : ' '}${renderIdComment(id)}`;
    ({ newSource, newEntry } = spliceEntry(source, entry, markdown.replace(/$/m, idComment)));
  }

  if (newEntry === undefined) throw new HubError('invalid', describeLostStart(type, markdown));
  if (newEntry.id !== undefined && newEntry.id !== id)
    throw new HubError('invalid', `The ID can't change. Keep ${renderIdComment(id)}.`);
  const problem = findNewProblem(source, newSource);
  if (problem !== undefined) throw new HubError('invalid', problem);

  assertOneEntry(source, entry, newSource, newEntry);
  checkContent(newEntry.content);
  return removeOldTitleCopy(newSource.text, entry, newEntry);
}
