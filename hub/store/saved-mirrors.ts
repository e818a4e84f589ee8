/**
 * Gathers a hub's mirrors, organizations and guide holds (reasons to keep a guide from readers) for a backup or a
 * restore. In a cluster, these are the "shared items" in the client table. A single hub has them in files.
 */

import { hasLogin, hideLogins } from '../../core/machine/git/remote-url';
import type { Disk } from '../data-dir/disk';
import { GUIDE_HOLDS } from '../data-dir/guide-holds';
import { type ListFile, readListOrNothing, writeListFile } from '../data-dir/list-file';
import { MIRROR_LIST, pauseMirror, type StoredMirror } from '../data-dir/mirror-list';
import { type Organization, ORGANIZATION_LIST } from '../data-dir/organization-list';
import { SHARED_ITEMS } from '../data-dir/shared-items-file';
import type { ClientTable } from '../state/client-table';
import type { GuideHold } from '../state/guide-holds';
import { isActiveMirror } from '../state/mirrors';
import { mergeSharedItems } from '../state/shared-items';
import { isListCopy } from '../upgrade/files/list-copies';

export interface SavedMirrors {
  readonly mirrors: readonly StoredMirror[];
  readonly organizations: readonly Organization[];
  readonly holds: readonly GuideHold[];
}

/** A placeholder for a shared mirror's position. Saved mirrors are paused, and get a new position when they resume. */
const NO_POSITION = { position: { sequence: 0, digest: '' } };

/** Merges lists by key. If several items have the same key, the last one wins. */
export const mergeLists = <Item>(
  { getKey }: ListFile<Item>,
  ...lists: readonly (readonly Item[])[]
): readonly Item[] => [...new Map(lists.flat().map((item) => [getKey(item), item])).values()];

/**
 * Reads the mirrors, organizations and holds from the shared items and from a data directory's files. Mirrors and
 * organizations are returned paused, because someone may start a hub in the backup's folder without a restore.
 * @param dataDir a single hub's or a node's data directory. A node's files are newer than the table until it has shared them.
 */
export async function readSavedMirrors(
  disk: Disk,
  hubId: string,
  table: ClientTable,
  dataDir: string | undefined,
): Promise<SavedMirrors> {
  // The node's copy has what a corrupt table or an older database lacks.
  const savedItems = dataDir === undefined ? undefined : await SHARED_ITEMS.read(disk, dataDir, hubId);
  const sharedItems = mergeSharedItems(table.sharedItems ?? [], savedItems ?? []);

  async function read<Item>(list: ListFile<Item>, isStale: (item: Item) => boolean = () => false) {
    const shared: Item[] = [];
    for (const { key, value } of sharedItems.values()) {
      if (!key.startsWith(`${list.sharedPrefix} `) || typeof value !== 'object') continue;
      const result = list.itemSchema.safeParse({ ...NO_POSITION, ...value });
      if (result.success) shared.push(result.data);
    }

    if (dataDir === undefined || (sharedItems.size > 0 && (await isListCopy(list, disk, dataDir)))) return shared;
    const items = await readListOrNothing(list, disk, dataDir);
    const currentItems = items.filter((item) => !isStale(item));
    return mergeLists(list, items, shared, currentItems);
  }
  const publishers = new Set(table.records.filter(isActiveMirror).map(({ id }) => id));
  const mirrors = await read(MIRROR_LIST, ({ publisher }) => !publishers.has(publisher));
  return {
    mirrors: mirrors.map((mirror) => ({
      ...pauseMirror(mirror),
      url: hasLogin(mirror.url) ? hideLogins(mirror.url) : mirror.url,
      runner: undefined,
    })),
    organizations: (await read(ORGANIZATION_LIST)).map((organization) => ({
      ...organization,
      paused: true,
      runner: undefined,
    })),
    holds: await read(GUIDE_HOLDS),
  };
}

export async function writeSavedMirrors(disk: Disk, dataDir: string, saved: SavedMirrors): Promise<void> {
  await writeListFile(MIRROR_LIST, disk, dataDir, saved.mirrors);
  await writeListFile(GUIDE_HOLDS, disk, dataDir, saved.holds);
  await writeListFile(ORGANIZATION_LIST, disk, dataDir, saved.organizations);
}
