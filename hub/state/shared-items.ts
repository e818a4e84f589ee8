/**
 * What the nodes of a cluster share about mirrors, sign-in codes and their versions, one item at a time. The state machine
 * never interprets a value. A node that was rolled back has lost its items, so nothing in the log may depend on them.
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

/**
 * The key of the item with the {@link SharingMode}: `shared` once the nodes share their mirrors, or `rollback`
 * while they must write nothing that 0.9.0 can't read.
 */
export const MODE_KEY = 'mode';
export type SharingMode = 'shared' | 'rollback';

export const MIRROR_PREFIX = 'mirror';

export const findSharedItem = ({ sharedItems = [] }: ItemTable, key: string): SharedItem | undefined =>
  sharedItems.find((item) => item.key === key);

export const getSharingMode = (table: ItemTable): SharingMode | undefined =>
  findSharedItem(table, MODE_KEY)?.value as SharingMode | undefined;

/** The key of the item with the {@link ReportedVersion}. */
export const VERSION_KEY = 'version';

/** The command version that every node has reported. */
export interface ReportedVersion {
  readonly commandVersion: number;
  /** The revision of the mode at that time, or 0. Preparing a rollback changes it, also under an older version. */
  readonly modeRevision: number;
}

export const getModeRevision = (table: ItemTable): number => findSharedItem(table, MODE_KEY)?.revision ?? 0;

/** @returns undefined if the nodes may have been rolled back since they reported it */
export function findReportedVersion(table: ItemTable): number | undefined {
  const reported = findSharedItem(table, VERSION_KEY)?.value as ReportedVersion | undefined;
  return reported?.modeRevision === getModeRevision(table) ? reported.commandVersion : undefined;
}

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
