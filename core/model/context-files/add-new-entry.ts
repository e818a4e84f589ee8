/**
 * Adds an entry whose ID is new, with as little parsing as possible.
 *
 * `addInputs` parses a file twice: to find duplicates and the place for an entry, and to check that the new text reads
 * back. A new ID has no duplicate. So a decision or learning needs only the top of its file, and a convention or task
 * needs only the second parse. In any doubt, these functions return nothing, and the caller uses `addInputs`.
 */

import { getLineNumberAt } from '../../base/blocks';
import { HubError } from '../../base/errors';
import { type AddedEntry, addInputs, catchHubError, type FileChange, parseText } from './add-inputs';
import { findTopEnd, parseFileTop } from './file-top';
import { applySplices, insertEntries } from './insert';
import type { EntryInput } from './model';
import { findFirstIndexFrom } from './outline';
import { hasHeadingEntries } from './parse';

export interface NewEntryAddition {
  readonly change: FileChange;
  readonly added: AddedEntry;
}

/** Adds an entry to a short text, with all the checks of `addInputs`. */
function addToExcerpt(file: string, excerpt: string, input: EntryInput): NewEntryAddition | undefined {
  const { type } = input;
  const options = { type, matchContent: false, getNewFile: () => file, template: '' };
  const { changes, outcomes } = addInputs([{ file, ...parseText(type, excerpt) }], [input], options);
  const [change] = changes;
  const [added] = outcomes;
  return change === undefined || added === undefined || added instanceof HubError ? undefined : { change, added };
}

function addAtTop(file: string, text: string, input: EntryInput): NewEntryAddition | undefined {
  const topEnd = findTopEnd(text);
  if (topEnd === undefined) return undefined;
  const addition = addToExcerpt(file, text.slice(0, topEnd), input);
  if (addition === undefined) return undefined;

  // Unless the entry is above one in the excerpt, the rest of the file decides where it belongs.
  const { change, added } = addition;
  const [firstEntry, nextEntry] = change.parsed?.document.entries ?? [];
  if (firstEntry !== added.entry || nextEntry === undefined) return undefined;

  const newText = change.text + text.slice(topEnd);
  const readBack = parseFileTop(input.type, newText)?.entry;
  if (readBack?.id !== input.id || readBack.content !== added.entry.content) return undefined;
  return { change: { file, text: newText }, added };
}

function addListItem(file: string, text: string, input: EntryInput): NewEntryAddition | undefined {
  const { type, id } = input;
  const expected = addToExcerpt(file, '', input)?.added;
  // A link definition could change another entry.
  if (expected === undefined || expected.entry.content.includes(']:')) return undefined;
  const splices = catchHubError(() => insertEntries(text, type, [input]));
  if (splices instanceof HubError) return undefined;

  const parsed = parseText(type, applySplices(text, splices));
  const { entries, conflicts } = parsed.document;
  const entry = entries.find((candidate) => candidate.id === id);
  if (entry?.content !== expected.entry.content || conflicts.length > 0) return undefined;

  // An empty item above the entry would lose the quote below it, which the parser takes for that item's text.
  const { blocks } = parsed.outline;
  const nextBlock = blocks[findFirstIndexFrom(blocks, entry.span.end)];
  if (nextBlock !== undefined && nextBlock.depth > 0) return undefined;

  const line = getLineNumberAt(parsed.text, entry.span.start);
  return { change: { file, text: parsed.text, parsed }, added: { ...expected, entry, line } };
}

/**
 * @param input its ID must not be in any of the project's files
 * @returns the text and the outcome that `addInputs` would return, or undefined
 */
export function addNewEntry(file: string, text: string, input: EntryInput): NewEntryAddition | undefined {
  return hasHeadingEntries(input.type) ? addAtTop(file, text, input) : addListItem(file, text, input);
}
