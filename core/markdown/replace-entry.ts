/** Replaces an entry's Markdown with an edited copy, and preserves all other text. No I/O. */
import { HubError } from '../base/errors';
import { checkContent } from '../entry/entry';
import { type ParsedText, parseText } from './add-drafts';
import { renderIdComment } from './comments';
import { diagnose } from './diagnose';
import { applySplice, detectLineEnding } from './insert';
import type { ContextEntry } from './model';
import { getEntryHeading, hasHeadingEntries } from './parse';
import { FORMAT_HINTS } from './unparsed-text';

function spliceEntry(source: ParsedText, { type, span }: ContextEntry, markdown: string) {
  const text = markdown.replaceAll('\n', detectLineEnding(source.text));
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
 * @param id the entry's stored or derived ID, which it keeps even if its title changes
 * @param editedText has LF line endings
 * @returns the file's new text
 * @throws HubError `invalid` or `too_large`
 */
export function replaceEntry(source: ParsedText, entry: ContextEntry, id: string, editedText: string): string {
  const { type } = entry;
  const markdown = editedText.trim();
  let { newSource, newEntry } = spliceEntry(source, entry, markdown);
  const isIdImplied = entry.id === undefined && newEntry && getEntryHeading(newEntry) === getEntryHeading(entry);
  if (newEntry !== undefined && newEntry.id === undefined && isIdImplied !== true) {
    const idComment = `${hasHeadingEntries(type) ? '\n\n' : ' '}${renderIdComment(id)}`;
    ({ newSource, newEntry } = spliceEntry(source, entry, markdown.replace(/$/m, idComment)));
  }
  if (newEntry === undefined)
    throw new HubError('invalid', `The first line no longer starts a ${type}. Use ${FORMAT_HINTS[type]}.`);
  if ((newEntry.id ?? id) !== id) throw new HubError('invalid', `The ID can't change. Keep ${renderIdComment(id)}.`);
  const problem = findNewProblem(source, newSource);
  if (problem !== undefined) throw new HubError('invalid', problem);

  const newEnd = entry.span.end + newSource.text.length - source.text.length;
  const otherContents = source.document.entries.flatMap((other) => (other === entry ? [] : [other.content]));
  const newOthers = newSource.document.entries.filter((other) => other !== newEntry);
  const isOneEntry =
    /^[-\s]*$/.test(newSource.text.slice(newEntry.span.end, newEnd)) &&
    newOthers.length === otherContents.length &&
    newOthers.every(({ content }, index) => content === otherContents[index]);
  if (!isOneEntry) {
    const advice = hasHeadingEntries(type)
      ? 'Use ### or deeper for headings in it.'
      : 'Indent the lines below the first.';
    throw new HubError('invalid', `The text must be a single ${type}. ${advice}`);
  }
  checkContent(newEntry.content);
  return newSource.text;
}
