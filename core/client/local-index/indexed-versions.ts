/**
 * The local index's copy of the ledger and the outbox. It lacks the text of settled entries, which is most of a ledger,
 * and which their files have too. After a share, only the ledger's new lines are verified and added to it.
 */

import { buildVersionIndex, type EntryVersion, type VersionIndex } from '../outbox/entry-versions';
import { viewOutbox } from '../outbox/outbox-view';
import { buildLedger } from '../outbox/share-ledger';
import type { HubFolder } from '../state/hub-folder';
import type { ReadPosition } from '../state/signed-file';
import type { IndexedEntry } from './indexed-entry';

export interface IndexedVersions {
  readonly versions: readonly EntryVersion[];
  /** The versions from which nothing was left out. */
  readonly completeIds: readonly string[];
  /** How far the ledger was read. Undefined if versions were queued, because those hide the ledger's own. */
  readonly ledgerEnd: ReadPosition | undefined;
}

/** Whether the hub has exactly the file's text as the entry's newest version. */
export function isSettled({ sha256 }: IndexedEntry, versions: readonly EntryVersion[] | undefined): boolean {
  const newest = versions?.at(-1);
  return newest?.sequence !== undefined && newest.redacted !== true && newest.sha256 === sha256;
}

/** 0.4.0 and earlier could send a commented-out entry along with another. See `mayBeOvershared`. */
const hasComment = ({ entry }: EntryVersion): boolean => entry?.content.includes('<!--') === true;

function omitSettledTexts(index: VersionIndex, entries: readonly IndexedEntry[]): Omit<IndexedVersions, 'ledgerEnd'> {
  // A chain is in both sets if a file has a changed copy of its entry.
  const settledChains = new Set<unknown>();
  const unsettledChains = new Set<unknown>();
  for (const entry of entries) {
    const chain = index.get(entry.id);
    if (isSettled(entry, chain)) settledChains.add(chain);
    else unsettledChains.add(chain);
  }

  const versions: EntryVersion[] = [];
  const completeIds: string[] = [];
  for (const chain of new Set(index.values())) {
    const needsText = !settledChains.has(chain) || unsettledChains.has(chain) || chain.some(hasComment);
    for (const version of chain) {
      if (needsText) completeIds.push(version.id);
      versions.push(needsText || version.entry === undefined ? version : { ...version, entry: undefined });
    }
  }
  return { versions, completeIds };
}

/** Whether a version now needs the text that was left out earlier, for example because its entry was edited. */
function lacksText({ completeIds }: Pick<IndexedVersions, 'completeIds'>, known: IndexedVersions): boolean {
  const shortenedIds = new Set(known.versions.map(({ id }) => id));
  for (const id of known.completeIds) shortenedIds.delete(id);
  return completeIds.some((id) => shortenedIds.has(id));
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
  const pendingEntries = await viewOutbox(folder).listPending();
  const reused = isContinued ? known : undefined;

  const ledger = buildLedger([...(reused?.versions ?? []), ...values]);
  const result = omitSettledTexts(buildVersionIndex(ledger, pendingEntries), entries);
  if (reused !== undefined && lacksText(result, reused)) return updateVersions(folder, entries);
  return { ...result, ledgerEnd: pendingEntries.length === 0 ? end : undefined };
}
