/**
 * Adds a decision or learning above the others, and parses the whole file only once.
 *
 * `addInputs` parses a file twice: to find the place for a new entry, and to check that the new text reads back. But the
 * newest entry goes at the top, so the file's first entry is enough for the first of these. In any doubt, this returns
 * nothing, and the caller uses `addInputs`.
 */

import { HubError } from '../../base/errors';
import { type AddedEntry, addInputs, type FileChange, parseText } from './add-inputs';
import type { EntryInput } from './model';

const DATED_HEADING = /^## \[/gm;

/** Returns the offset of the second line that looks like an entry's heading. */
function findTopEnd(text: string): number | undefined {
  const [, secondHeading] = text.matchAll(DATED_HEADING);
  return secondHeading?.index;
}

/**
 * @param input its ID must not be in any of the project's files
 * @returns what `addInputs` would return, or undefined
 */
export function addAtTop(
  file: string,
  text: string,
  input: EntryInput,
): { readonly change: FileChange; readonly added: AddedEntry } | undefined {
  const { type, id } = input;
  const topEnd = findTopEnd(text);
  if (topEnd === undefined) return undefined;

  const top = { file, ...parseText(type, text.slice(0, topEnd)) };
  const options = { type, matchContent: false, getNewFile: () => file, template: '' };
  const { changes, outcomes } = addInputs([top], [input], options);
  const [newTop] = changes;
  const [added] = outcomes;
  if (newTop === undefined || added === undefined || added instanceof HubError) return undefined;

  // Unless the entry is directly above a standard one, the rest of the file decides where it belongs.
  const [firstEntry, nextEntry] = newTop.parsed?.document.entries ?? [];
  const isAtTop =
    firstEntry?.id === id && nextEntry !== undefined && newTop.text.startsWith('## ', nextEntry.span.start);
  if (!isAtTop) return undefined;

  // The top may have ended inside a merge conflict, or inside a region that another tool manages.
  const parsed = parseText(type, newTop.text + text.slice(topEnd));
  const { entries, conflicts } = parsed.document;
  const entry = entries.find((candidate) => candidate.id === id);
  if (entry?.content !== added.entry.content || conflicts.length > 0) return undefined;

  // Only a link definition can change an entry further down, if the new entry adds one or takes one over.
  const mayDefineLink = parsed.text.slice(entry.span.start, nextEntry.span.start).includes(']:');
  const usesOtherDefinition = entry.content !== entry.ownContent;
  if (mayDefineLink || usesOtherDefinition) return undefined;

  return { change: { file, text: parsed.text, parsed }, added: { ...added, entry } };
}
