/** Tells authors which of their entries are hidden, and operators which hidden entries have a new version. */

import { groupBy } from '../../core/base/group-by';
import { isAdoptionEntry } from '../../core/model/entry/adoption-id';
import { entryKey, getTitle } from '../../core/model/entry/entry';
import { canRead } from '../../core/model/protocol/read-access';
import type { HiddenUpdate, HideNotice } from '../../core/model/protocol/responses';
import type { HiddenEntries } from '../engine/hidden-entries';
import type { Hide } from '../engine/hides';
import { parseStoredEntry } from '../store/log-reader';
import type { Identity } from './authenticator';
import { isOwnClient } from './entry-marker';
import type { HubContext } from './hub-context';

/** Limits the size of a response. */
const MAX_LISTED = 100;
const MAX_TITLE_LENGTH = 200;

const compareTimes = (a: Hide, b: Hide): number => Date.parse(a.at) - Date.parse(b.at);

/** Returns the key of the earliest version that the marks know of. */
function findFirstKey(hides: ReadonlyMap<string, Hide>, hide: Hide, known: Map<string, string>): string {
  // Clients choose the IDs, so they can form a cycle.
  const keys = new Set([entryKey(hide)]);
  let firstKey = '';
  for (const key of keys) {
    firstKey = known.get(key) ?? key;
    const supersedes = known.has(key) ? undefined : hides.get(key)?.supersedes;
    if (supersedes !== undefined) keys.add(entryKey({ origin: hide.origin, id: supersedes }));
  }
  for (const key of keys) known.set(key, firstKey);
  return firstKey;
}

interface HiddenEntry {
  /** That of its first version. */
  readonly id: string;
  /** The versions that were hidden since it was last unhidden, oldest first. */
  readonly versions: readonly Hide[];
}

/** Lists the entries whose newest version is hidden. */
function listHiddenEntries(hiddenEntries: HiddenEntries, isSelected: (hide: Hide) => boolean): HiddenEntry[] {
  const { hides } = hiddenEntries;
  const selected = [...hides.values()].filter((hide) => isSelected(hide) && !hiddenEntries.isRedacted(hide));
  const firstKeys = new Map<string, string>();
  const entries: HiddenEntry[] = [];
  for (const [key, all] of groupBy(selected.sort(compareTimes), (hide) => findFirstKey(hides, hide, firstKeys))) {
    const unhidden = all.findLast(({ isHidden }) => !isHidden);
    const versions = all.filter((hide) => hide.isHidden && (!unhidden || compareTimes(hide, unhidden) >= 0));
    if (versions.length > 0) entries.push({ id: key.slice(key.indexOf('/') + 1), versions });
  }
  return entries;
}

/** Lists the hidden entries of the caller's project that the caller has written a version of. */
export async function listHideNotices({ engine, hiddenEntries }: HubContext, caller: Identity): Promise<HideNotice[]> {
  if (caller.kind !== 'client') return [];
  const notices: HideNotice[] = [];
  const entries = listHiddenEntries(hiddenEntries, ({ origin }) => origin === caller.project);
  for (const { id, versions } of entries.reverse()) {
    for (const hide of versions) {
      const line = await engine.find(hide);
      const version = line && parseStoredEntry(line);
      if (version === undefined || !isOwnClient(caller, version.client) || isAdoptionEntry(version)) continue;
      // A later version has no reason, so editing an entry is no way to learn it.
      const title = getTitle(version.content).slice(0, MAX_TITLE_LENGTH);
      notices.push({ id, type: hide.type, title, at: hide.at, reason: hide.details.reason });
      break;
    }
    if (notices.length === MAX_LISTED) break;
  }
  return notices;
}

/** @returns undefined if there are none, or if the caller isn't an operator */
export function listHiddenUpdates(
  { hiddenEntries, auth }: Pick<HubContext, 'hiddenEntries' | 'auth'>,
  caller: Identity,
): HiddenUpdate[] | undefined {
  if (caller.kind !== 'control' && caller.role !== 'operator') return undefined;
  const readFilter = auth.getReadFilter(caller);
  const updates: HiddenUpdate[] = [];
  for (const { id, versions } of listHiddenEntries(hiddenEntries, (hide) => canRead(readFilter, hide))) {
    const newest = versions.at(-1);
    const sequence = newest?.details.cause === 'later' ? hiddenEntries.findSequence(newest) : undefined;
    if (newest !== undefined && sequence !== undefined) updates.push({ origin: newest.origin, id, sequence });
  }
  return updates.length === 0 ? undefined : updates.slice(-MAX_LISTED);
}
