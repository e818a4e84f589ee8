/**
 * The local index's copy of the ledger and the outbox. It lacks the text of settled entries, which is most of a ledger,
 * and which their files have too. After a share, only the ledger's new lines are verified and added to it.
 */

import { buildVersionIndex, type EntryVersion, readQueuedVersions, type VersionIndex } from '../outbox/entry-versions';
import { buildLedger, type SharedRecord } from '../outbox/share-ledger';
import type { HubFolder } from '../state/hub-folder';
import type { ReadPosition } from '../state/signed-file';
import type { IndexedEntry } from './indexed-entry';

export interface IndexedVersions {
  /** In the ledger's order. */
  readonly shared: readonly SharedRecord[];
  readonly queued: readonly EntryVersion[];
  /** The versions that keep their text here, if the ledger has any. */
  readonly idsWithText: readonly string[];
  readonly ledgerEnd: ReadPosition;
}

/** Whether the hub has exactly the file's text as the entry's newest version. */
export function isSettled({ sha256 }: IndexedEntry, versions: readonly EntryVersion[] | undefined): boolean {
  const newest = versions?.at(-1);
  return newest?.sequence !== undefined && newest.redacted !== true && newest.sha256 === sha256;
}

/** A version may have been sent along with a commented-out entry. See `mayBeOvershared`. */
const hasComment = ({ entry }: EntryVersion): boolean => entry?.content.includes('<!--') === true;

/** Lists the versions whose text may be needed to compare an entry with what was shared. */
function listIdsWithText(index: VersionIndex, entries: readonly IndexedEntry[]): string[] {
  // A chain is in both sets if a file has a changed copy of its entry.
  const settledChains = new Set<unknown>();
  const unsettledChains = new Set<unknown>();
  for (const entry of entries) {
    const chain = index.get(entry.id);
    if (isSettled(entry, chain)) settledChains.add(chain);
    else unsettledChains.add(chain);
  }

  const needsText = (chain: readonly EntryVersion[]): boolean =>
    !settledChains.has(chain) || unsettledChains.has(chain) || chain.some(hasComment);
  const chainsWithText = [...new Set(index.values())].filter(needsText);
  return chainsWithText.flat().map(({ id }) => id);
}

/** Whether a version needs the text that was left out earlier, for example because its entry has been edited. */
function lacksText(known: IndexedVersions, neededIds: ReadonlySet<string>): boolean {
  const availableIds = new Set(known.idsWithText);
  return known.shared.some(({ id }) => neededIds.has(id) && !availableIds.has(id));
}

/**
 * @param known the result of an earlier call, which saves work but doesn't change this one's result
 * @throws HubError if the ledger or the outbox can't be read
 */
export async function updateVersions(
  folder: HubFolder,
  entries: readonly IndexedEntry[],
  known?: IndexedVersions,
): Promise<IndexedVersions> {
  const { values, isContinued, end } = await folder.ledger.readAfter(known?.ledgerEnd);
  const reused = isContinued ? known : undefined;
  const records = [...buildLedger([...(reused?.shared ?? []), ...values]).values()];
  const queued = await readQueuedVersions(folder);

  const idsWithText = listIdsWithText(buildVersionIndex(records, queued), entries);
  const neededIds = new Set(idsWithText);
  if (reused !== undefined && lacksText(reused, neededIds)) return updateVersions(folder, entries);

  const hasSpareText = ({ id, entry }: SharedRecord): boolean => entry !== undefined && !neededIds.has(id);
  const shared = records.map((record) => (hasSpareText(record) ? { ...record, entry: undefined } : record));
  return { shared, queued, idsWithText, ledgerEnd: end };
}
