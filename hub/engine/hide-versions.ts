/** Works out which versions a request to hide or unhide covers, including those that a restore has lost. */

import { entryKey, type EntryName, isEntryType } from '../../core/model/entry/entry';
import { parseLineTail } from '../store/log-reader';
import type { HideTarget } from './hides';
import { linkLostVersions, type MarkedLog } from './marked-log';

/** A version's present state. If it was never hidden, `at` is when it arrived. */
export interface VersionState extends HideTarget {
  readonly isErased: boolean;
}

async function readState({ engine, hiddenEntries }: MarkedLog, origin: string, id: string) {
  const hide = hiddenEntries.hides.get(entryKey({ origin, id }));
  const line = await engine.find({ origin, id });
  if (line === undefined) return hide && { ...hide, isAwaited: true, isErased: false };
  if (!isEntryType(line.type)) return undefined;

  const { supersedes = hide?.supersedes, received_at } = parseLineTail(line);
  const isHidden = hide?.isHidden === true;
  const isErased = hiddenEntries.isRedacted(line);
  const at = hide?.at ?? received_at;
  return { origin, type: line.type, id, supersedes, isHidden, at, details: {}, isAwaited: isErased, isErased };
}

/** Returns all versions of each entry that one of these versions belongs to. */
export async function readEntries(
  context: MarkedLog,
  versions: readonly Pick<EntryName, 'origin' | 'id'>[],
): Promise<readonly (readonly VersionState[])[]> {
  const neighbors = await linkLostVersions(context);
  const seenKeys = new Set<string>();
  const entries: VersionState[][] = [];
  for (const { origin, id } of versions) {
    if (seenKeys.has(entryKey({ origin, id }))) continue;
    const keys = await context.summary.findVersions(entryKey({ origin, id }), neighbors);
    const states: VersionState[] = [];
    for (const key of keys) {
      seenKeys.add(key);
      const state = await readState(context, origin, key.slice(origin.length + 1));
      if (state !== undefined) states.push(state);
    }
    entries.push(states);
  }
  return entries;
}

/** Returns the selected versions of an entry, and all that follow them. */
export function addLaterVersions(entry: readonly VersionState[], selectedKeys: ReadonlySet<string>): VersionState[] {
  const covered = new Set(entry.filter((version) => selectedKeys.has(entryKey(version))));
  const byParent = Map.groupBy(entry, ({ supersedes }) => supersedes);
  // The set grows during this loop.
  for (const { id } of covered) for (const version of byParent.get(id) ?? []) covered.add(version);
  return [...covered];
}

/**
 * Returns the hidden versions that an entry has outgrown, because another version came after their hide. Unhiding leaves
 * them out, or the entry's history would show the text that was hidden.
 */
export function listOutgrown(entry: readonly VersionState[]): VersionState[] {
  const versions = entry.filter(({ isErased }) => !isErased);
  const newestMs = versions.reduce((latestMs, { at }) => Math.max(latestMs, Date.parse(at)), 0);
  return versions.filter(({ isHidden, at }) => isHidden && Date.parse(at) < newestMs);
}
