/** Cleans up after older versions of ctx, which cache adoption entries as ordinary conventions. */

import { groupBy } from '../../base/group-by';
import { ADOPTION_ID_PREFIX, isAdoptionEntry } from '../../model/entry/adoption-id';
import type { EntryCache } from './entry-cache';
import { parseStoredEntry } from './stored-line';

/** @returns whether the cache contained any adoption entry */
export async function removeAdoptionEntries(cache: EntryCache): Promise<boolean> {
  const idRange = [ADOPTION_ID_PREFIX, `${ADOPTION_ID_PREFIX}~`];
  const rows = await cache.read((sql) => sql.all('select line from entries where id between ? and ?', ...idRange));
  const entries = (rows ?? []).map(({ line }) => parseStoredEntry(line)).filter(isAdoptionEntry);
  if (entries.length === 0) return false;
  const projectGroups = [...groupBy(entries, ({ origin }) => origin)];
  await cache.erase(projectGroups.map(([origin, versions]) => ({ origin, ids: versions.map(({ id }) => id), at: '' })));
  return true;
}
