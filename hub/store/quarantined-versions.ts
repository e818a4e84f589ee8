/**
 * Reads the versions that a repair has moved to the quarantine file. Without them, the log doesn't show that the versions
 * before and after one are the same entry.
 */

import { entryKey, type StampedEntry } from '../../core/model/entry/entry';
import { splitTexts } from './split-texts';

export interface VersionLink extends Pick<StampedEntry, 'origin' | 'id'> {
  readonly supersedes?: string | undefined;
}

/** Versions by entry key. Repairs may have quarantined a version more than once. */
export type VersionsByKey = ReadonlyMap<string, readonly VersionLink[]>;

/** The lines are corrupt, so they may not be JSON. This leaves out a line whose ID or project can't be read. */
export function listQuarantinedVersions(bytes: Buffer): VersionLink[] {
  const versions: VersionLink[] = [];
  for (const { head, tail } of splitTexts(bytes)) {
    // If the newline is corrupt, the next line follows.
    const [fields = ''] = tail.split('{"id":"');
    const [, id] = /^\{"id":"([^"]*)"/.exec(head) ?? [];
    const [, origin] = /"origin":"([^"]*)"/.exec(fields) ?? [];
    const [, supersedes] = /"supersedes":"([^"]*)"/.exec(fields) ?? [];
    if (id !== undefined && origin !== undefined) versions.push({ origin, id, supersedes });
  }
  return versions;
}

/** Returns the keys of each version's previous and next versions, by entry key. */
export function linkVersions(versions: Iterable<VersionLink>): ReadonlyMap<string, readonly string[]> {
  const neighbors = new Map<string, string[]>();
  const link = (key: string, other: string): void => void neighbors.set(key, [...(neighbors.get(key) ?? []), other]);
  for (const { origin, id, supersedes } of versions) {
    if (supersedes === undefined) continue;
    link(entryKey({ origin, id }), entryKey({ origin, id: supersedes }));
    link(entryKey({ origin, id: supersedes }), entryKey({ origin, id }));
  }
  return neighbors;
}

/** Finds the quarantined versions of the entries that these versions belong to. */
export function findQuarantinedVersions(bytes: Buffer, versions: readonly VersionLink[]): VersionLink[] {
  const quarantined = listQuarantinedVersions(bytes);
  const neighbors = linkVersions([...quarantined, ...versions]);
  const keys = new Set(versions.map(entryKey));
  // The set grows during this loop.
  for (const key of keys) for (const neighbor of neighbors.get(key) ?? []) keys.add(neighbor);
  return quarantined.filter((version) => keys.has(entryKey(version)));
}
