/** Chooses the shortest identifier for each entry of a list. */
import { getRuleKey } from '../../entry/rule-id';
import { type EntryView, getEntryNumber } from '../../view/entry-view';
import type { Catalog } from './catalog';

/** Shorter prefixes would soon stop being unique, because IDs start with the time. */
export const MIN_PREFIX_LENGTH = 8;

function findUniquePrefix(id: string, ids: readonly string[]): string {
  const otherIds = ids.filter((otherId) => otherId !== id && otherId.startsWith(id.slice(0, MIN_PREFIX_LENGTH)));
  for (let length = MIN_PREFIX_LENGTH; length < id.length; length++) {
    const prefix = id.slice(0, length);
    // Digits alone would be taken for an entry's number.
    if (!/^\d+$|-$/.test(prefix) && !otherIds.some((otherId) => otherId.startsWith(prefix))) return prefix;
  }
  return id;
}

/** Returns `#12` for a shared entry, the name of an unshared rule, and otherwise a unique prefix of the ID. */
export async function listShortIds(catalog: Catalog, entries: readonly EntryView[]): Promise<string[]> {
  const unnumberedEntries = entries.filter((entry) => getEntryNumber(entry) === undefined && entry.kind !== 'rule');
  const prefixes = [...new Set(unnumberedEntries.map(({ id }) => id.slice(0, MIN_PREFIX_LENGTH)))];
  const ids = (await catalog.findAll(prefixes)).map(({ id }) => id);
  return entries.map((entry) => {
    const { id, name, kind, origin } = entry;
    const number = getEntryNumber(entry);
    if (number !== undefined) return `#${number}`;
    if (kind === 'rule') return `${origin === undefined ? '' : `${origin}/`}${getRuleKey(id)}`;
    return name ?? findUniquePrefix(id, ids);
  });
}
