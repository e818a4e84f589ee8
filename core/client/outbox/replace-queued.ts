/**
 * Lets an edit take the place of text that is still queued, so that the old text is never sent. The hub may have that
 * text all the same, if only its response was lost. The outbox therefore keeps the old text's hash, and the sender
 * turns the edit back into a new version if the hub has a version with that hash.
 */

import type { PublishedEntry } from '../../model/entry/entry';
import type { Salts } from '../../model/entry/salts';
import { deriveVersionId, listPossibleIds } from './build-version';

/** The tombstone of a queued version that an edit has replaced. */
export interface ReplacedVersion {
  readonly settled: string;
  readonly sha256: string;
  /** The ID of the queued entry that took its place, which can be the same ID. */
  readonly replacement: string;
}

/** Makes an entry the version after `supersedes`. */
export function rebaseVersion(entry: PublishedEntry, supersedes: string, salts: Salts): PublishedEntry {
  // A renamed entry without an ID comment has its own ID, by which its file finds it.
  const usualIds = entry.supersedes === undefined ? [supersedes] : listPossibleIds(entry, entry.supersedes, salts);
  const hasOwnId = !usualIds.includes(entry.id);
  return { ...entry, id: hasOwnId ? entry.id : deriveVersionId(entry, supersedes, salts), supersedes };
}

/** Gives an edit the position of the queued version that it supersedes. */
export function takePlaceOf(queuedEntry: PublishedEntry, edit: PublishedEntry, salts: Salts): PublishedEntry {
  if (queuedEntry.supersedes !== undefined) return rebaseVersion(edit, queuedEntry.supersedes, salts);
  const { supersedes: _, ...firstVersion } = edit;
  const hasOwnId = !listPossibleIds(edit, queuedEntry.id, salts).includes(edit.id);
  return { ...firstVersion, id: hasOwnId ? edit.id : queuedEntry.id, timestamp: queuedEntry.timestamp };
}
