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
import type { ClientTable } from '../state/client-table';
import type { GuideHold } from '../state/guide-holds';
import { isActiveMirror } from '../state/mirrors';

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
 * @param dataDir a node's data directory, whose files may be newer than the table if the nodes aren't sharing
 */
export async function readSavedMirrors(
  disk: Disk,
  table: ClientTable,
  dataDir: string | undefined,
): Promise<SavedMirrors> {
  async function read<Item>(list: ListFile<Item>, isStale: (item: Item) => boolean = () => false) {
    const shared: Item[] = [];
    for (const { key, value } of table.sharedItems ?? []) {
      if (!key.startsWith(`${list.sharedPrefix} `) || typeof value !== 'object') continue;
      const result = list.itemSchema.safeParse({ ...NO_POSITION, ...value });
      if (result.success) shared.push(result.data);
    }

    const { items, isCopy } =
      dataDir === undefined ? { items: [], isCopy: false } : await readListOrNothing(list, disk, dataDir);
    // Files that only copy the shared items add nothing, unless the table has lost its items in a rollback.
    if (isCopy && table.sharedItems !== undefined) return shared;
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

/** Writes the lists as originals, not as copies of shared items, so that a hub that starts from them shares them. */
export async function writeSavedMirrors(disk: Disk, dataDir: string, saved: SavedMirrors): Promise<void> {
  await writeListFile(MIRROR_LIST, disk, dataDir, saved.mirrors);
  await writeListFile(GUIDE_HOLDS, disk, dataDir, saved.holds);
  await writeListFile(ORGANIZATION_LIST, disk, dataDir, saved.organizations);
}
