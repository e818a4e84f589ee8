/** Tells authors which of their entries are hidden, and operators which hidden entries have a new version. */

import { isAdoptionEntry } from '../../../core/model/entry/adoption-id';
import { entryKey, getTitle } from '../../../core/model/entry/entry';
import { canRead } from '../../../core/model/protocol/read-access';
import type { HiddenUpdate, HideNotice } from '../../../core/model/protocol/responses';
import { readEntries, type VersionState } from '../../engine/hide-versions';
import type { Hide } from '../../engine/hides';
import type { MarkedLog } from '../../engine/marked-log';
import { parseStoredEntry } from '../../store/log-reader';
import type { Identity } from '../common/authenticator';
import type { HubContext } from '../common/hub-context';
import { isOwnClient } from './entry-marker';

/** Limits the size of a response. */
const MAX_LISTED = 100;
const MAX_TITLE_LENGTH = 200;

const compareTimes = (a: Pick<Hide, 'at'>, b: Pick<Hide, 'at'>): number => Date.parse(a.at) - Date.parse(b.at);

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

/** Describes the caller's first version among those that were hidden since readers last got the entry. */
async function findNotice(
  { engine, hiddenEntries }: MarkedLog,
  caller: Identity,
  entry: readonly VersionState[],
): Promise<HideNotice | undefined> {
  const versions = entry.filter(({ isErased }) => !isErased).sort(compareTimes);
  const readable = versions.findLast(({ isHidden }) => !isHidden);
  for (const state of versions) {
    if (!state.isHidden || (readable !== undefined && compareTimes(state, readable) <= 0)) continue;
    const line = await engine.find(state);
    const version = line && parseStoredEntry(line);
    if (version === undefined || !isOwnClient(caller, version.client) || isAdoptionEntry(version)) continue;

    const { id } = entry.find(({ supersedes }) => supersedes === undefined) ?? state;
    const title = getTitle(version.content).slice(0, MAX_TITLE_LENGTH);
    // A later version has no reason, so editing an entry is no way to learn it.
    const reason = hiddenEntries.hides.get(entryKey(state))?.details.reason;
    return { id, type: state.type, title, at: state.at, reason };
  }
  return undefined;
}

/** Lists the hidden entries of the caller's project that the caller has written a version of, newest first. */
export async function listHideNotices(context: MarkedLog, caller: Identity): Promise<HideNotice[]> {
  if (caller.kind !== 'client') return [];
  const hides = [...context.hiddenEntries.hides.values()];
  const inProject = hides.filter(({ origin, isHidden }) => isHidden && origin === caller.project);
  const notices: HideNotice[] = [];
  for (const entry of await readEntries(context, inProject.sort(compareTimes).reverse())) {
    const notice = await findNotice(context, caller, entry);
    if (notice !== undefined) notices.push(notice);
    if (notices.length === MAX_LISTED) break;
  }
  return notices;
}

/**
 * Lists the hidden entries that have a new version.
 * @returns undefined if there are none, or if the caller isn't an operator
 */
export function listHiddenUpdates(
  { hiddenEntries, auth }: Pick<HubContext, 'hiddenEntries' | 'auth'>,
  caller: Identity,
): HiddenUpdate[] | undefined {
  if (caller.kind !== 'control' && caller.role !== 'operator') return undefined;
  const readFilter = auth.getReadFilter(caller);
  const { hides } = hiddenEntries;
  const versions = [...hides.values()].filter((hide) => canRead(readFilter, hide) && !hiddenEntries.isRedacted(hide));
  const firstKeys = new Map<string, string>();
  const updates: HiddenUpdate[] = [];
  for (const [key, entry] of Map.groupBy(versions.sort(compareTimes), (hide) => findFirstKey(hides, hide, firstKeys))) {
    const newest = entry.at(-1);
    if (newest?.isHidden !== true || newest.details.cause !== 'later') continue;
    const { origin } = newest;
    const sequence = hiddenEntries.findSequence(newest);
    if (sequence !== undefined) updates.push({ origin, id: key.slice(origin.length + 1), sequence });
  }
  return updates.length === 0 ? undefined : updates.slice(-MAX_LISTED);
}
