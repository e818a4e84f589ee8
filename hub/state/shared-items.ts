/**
 * What the nodes of a cluster share about mirrors, chats and sign-in codes, one item at a time. The state machine
 * never interprets a value. A restore drops all items but the chats, so nothing in the log may depend on them.
 */

import * as z from 'zod';
import { HubError } from '../../core/base/errors';

export const sharedItemSchema = z.object({
  key: z.string(),
  /** A time in milliseconds, but always above the revision that it replaces. The higher revision wins. */
  revision: z.int().min(1),
  /** The node that wrote it. */
  by: z.string(),
  /** Missing once the item is deleted. The key stays, so that an older copy can't bring it back. */
  value: z.unknown().optional(),
});
export type SharedItem = Readonly<z.infer<typeof sharedItemSchema>>;

/** The part of the client table with the shared items. */
interface ItemTable {
  readonly sharedItems?: readonly SharedItem[] | undefined;
}

export const MIRROR_PREFIX = 'mirror';

export const findSharedItem = ({ sharedItems = [] }: ItemTable, key: string): SharedItem | undefined =>
  sharedItems.find((item) => item.key === key);

/**
 * Stores an item, unless another node has changed it in the meantime.
 *
 * @param base the newest revision that the proposer knew of
 */
export function withSharedItem<T extends ItemTable>(table: T, item: SharedItem, base: number): T | HubError {
  const existing = findSharedItem(table, item.key);
  // A command may be delivered twice after a leader change. Two writes in the same millisecond differ only in value.
  const isSameWrite = existing?.revision === item.revision && existing.by === item.by;
  if (isSameWrite && JSON.stringify(existing.value) === JSON.stringify(item.value)) return table;

  if (existing !== undefined && (existing.revision > base || existing.revision >= item.revision))
    return new HubError('id_conflict', 'Another node changed this at the same time. Try again.');
  const others = (table.sharedItems ?? []).filter((other) => other !== existing);
  return { ...table, sharedItems: [...others, item] };
}

/** Keeps each key's highest revision. */
export function mergeSharedItems(...lists: readonly (readonly SharedItem[])[]): Map<string, SharedItem> {
  const items = new Map<string, SharedItem>();
  for (const item of lists.flat()) {
    const highestRevision = items.get(item.key)?.revision ?? 0;
    if (item.revision > highestRevision) items.set(item.key, item);
  }
  return items;
}
