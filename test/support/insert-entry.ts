import assert from 'node:assert/strict';
import { insertEntries } from '../../core/model/context-files/insert';
import type { Draft, Splice } from '../../core/model/context-files/model';

/** Returns the edit that adds one entry to a file's text. */
export function insertEntry(text: string, draft: Draft): Splice {
  const [splice] = insertEntries(text, draft.type, [draft]);
  assert.ok(splice);
  return splice;
}
