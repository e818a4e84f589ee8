/** An edit that was queued before its folder had learned the project's salt gets a salted ID just before it is sent. */

import type { PublishedEntry } from '../../model/entry/entry';
import type { Salts } from '../../model/entry/salts';
import { deriveVersionId } from './build-version';
import { rebaseVersion } from './replace-queued';

export const isUnsalted = (version: PublishedEntry): boolean =>
  version.supersedes !== undefined && version.id === deriveVersionId(version, version.supersedes, []);

/**
 * Maps each of these edits, and each version that follows one, to the version that replaces it.
 * @param queue oldest first
 */
export function saltEdits(
  edits: ReadonlySet<PublishedEntry>,
  queue: readonly PublishedEntry[],
  salts: Salts,
): ReadonlyMap<PublishedEntry, PublishedEntry> {
  const replacements = new Map<PublishedEntry, PublishedEntry>();
  const newIds = new Map<string, string>();
  for (const version of queue) {
    const { id, supersedes = '' } = version;
    if (!edits.has(version) && !newIds.has(supersedes)) continue;
    const replacement = rebaseVersion(version, newIds.get(supersedes) ?? supersedes, salts);
    replacements.set(version, replacement);
    newIds.set(id, replacement.id);
  }
  return replacements;
}
