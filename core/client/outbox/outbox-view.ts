import { getTitle, type PublishedEntry } from '../../model/entry/entry';
import { getFirstNumber } from '../../model/entry/shared-versions';
import type { HubFolder } from '../state/hub-folder';
import { findEntryId, nameVersion, readVersions, type VersionIndex } from './entry-versions';
import { Outbox } from './outbox';
import { readLedger } from './share-ledger';

/** Opens a folder's outbox for reading. Only `core/client/operations` adds to it. */
export const viewOutbox = (
  folder: HubFolder,
): Pick<Outbox, 'count' | 'listPending' | 'listRejected' | 'listUnverifiedLines'> => new Outbox(folder);

export interface DroppedEntry {
  readonly id: string;
  readonly sequence: number;
  readonly title: string;
}

/** Whether {@link listDroppedEntries} may find any. A queued version hides the ledger's record of the same ID. */
export const mayHaveDropped = (versions: VersionIndex): boolean =>
  [...versions.values()].some((chain) =>
    chain.some(({ dropped, sequence }) => dropped === true || sequence === undefined),
  );

/** Lists the entries that a repair dropped from the hub, unless the hub has a newer version. */
export async function listDroppedEntries(folder: HubFolder): Promise<readonly DroppedEntry[]> {
  const records = [...(await readLedger(folder)).values()];
  const replacedIds = new Set(records.map(({ supersedes }) => supersedes));

  const droppedEntries: DroppedEntry[] = [];
  for (const { id, sequence, entry, dropped } of records) {
    if (dropped !== true || entry === undefined || replacedIds.has(id)) continue;
    droppedEntries.push({ id, sequence, title: getTitle(entry.content) });
  }
  return droppedEntries;
}

/** The IDs of each entry's shared and queued versions, oldest first, by the ID of any of them. */
export type VersionIds = ReadonlyMap<string, readonly { readonly id: string }[]>;

export const readVersionIds = (folder: HubFolder): Promise<VersionIds> => readVersions(folder);

/** What a message calls the entry of a queued or rejected version. */
export interface VersionNames {
  readonly getName: (version: PublishedEntry) => string;
  readonly getEntryId: (version: PublishedEntry) => string;
  readonly findNumber: (id: string) => number | undefined;
}

export async function readVersionNames(folder: HubFolder): Promise<VersionNames> {
  const index = await readVersions(folder);
  return {
    getName: (version) => nameVersion(version, index),
    getEntryId: (version) => findEntryId(version, index),
    findNumber: (id) => getFirstNumber(index.get(id)),
  };
}
