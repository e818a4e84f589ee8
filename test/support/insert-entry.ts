import assert from 'node:assert/strict';
import { insertEntries } from '../../core/model/context-files/insert';
import type { EntryInput, Splice } from '../../core/model/context-files/model';

/** Returns the edit that adds one entry to a file's text. */
export function insertEntry(text: string, input: EntryInput): Splice {
  const [splice] = insertEntries(text, input.type, [input]);
  assert.ok(splice);
  return splice;
}
