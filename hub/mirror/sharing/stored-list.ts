/**
 * Stores a list of mirrors, of organizations, or of guide holds (reasons to keep a guide from readers). Changes are
 * made one at a time, and take effect once they are durable.
 *
 * On a single hub, the list is a file in the data directory. In a cluster, the nodes share the list through the client
 * table, and the file is only a copy of this node's part, for a rollback to an older version. The file then says that
 * it is a copy. An older version drops that when it writes the file, which tells `adopt` to share the file's changes.
 */

import { SerialQueue } from '../../../core/base/serial-queue';
import { nodeDisk } from '../../data-dir/disk';
import { type ListFile, readListFile, writeListFile } from '../../data-dir/list-file';
import { retryOnConflict } from '../../engine/shared-store';
import type { SharedItem } from '../../state/shared-items';
import type { SharedState } from './shared-state';

export interface ListKind<Item> {
  readonly file: ListFile<Item>;
  /** Leaves out what only this node needs to know. */
  readonly toShared: (item: Item) => object;
  /** Completes a shared value. `previous` is the item as this node had it. */
  readonly fromShared: (value: object, previous: Item | undefined) => unknown;
  /** Whether the item belongs in this node's file. */
  readonly belongsInFile: (item: Item) => boolean;
  /**
   * Applies what was changed in the file while the list wasn't shared.
   * @param before the file's items when it last was a copy
   */
  readonly merge: (shared: readonly Item[], file: readonly Item[], before: readonly Item[]) => readonly Item[];
}

export class StoredList<Item> {
  private items: readonly Item[] = [];
  private fileItems: readonly Item[] = [];
  /** Whether the file is an unchanged copy of what the nodes share. */
  isCopy = false;
  private readonly parsed = new WeakMap<SharedItem, Item | undefined>();
  private readonly writes = new SerialQueue();

  readonly load = loadOnce(async () => {
    const { items, isCopy } = await readListFile(this.kind.file, nodeDisk, this.state.dataDir);
    this.items = items;
    this.fileItems = items;
    this.isCopy = isCopy && this.state.engine.nodeId !== undefined;
  });

  /** @param onChange gets the items that were added, changed or removed */
  constructor(
    private readonly kind: ListKind<Item>,
    private readonly state: SharedState,
    private readonly onChange?: (changed: readonly Item[]) => Promise<void>,
  ) {}

  /** While the list is shared, this has every node's items. */
  get all(): readonly Item[] {
    return this.items;
  }

  /** @param change runs again if another node changes one of the same items first */
  update(change: (items: readonly Item[]) => readonly Item[] | Promise<readonly Item[]>): Promise<void> {
    return this.writes.run(async () => {
      if (this.state.isActive) {
        await retryOnConflict(this.state.engine, () => this.share(change));
        return this.follow();
      }
      const items = await change(this.items);
      await this.writeFile(items, false);
      return this.setItems(items);
    });
  }

  /** Shares what was changed in the file, and makes it a copy again. Doing that twice changes nothing. */
  adopt(): Promise<void> {
    return this.writes.run(async () => {
      if (this.isCopy) return;
      const before = this.parse(this.state.listSaved()).filter(this.kind.belongsInFile);
      await retryOnConflict(this.state.engine, () =>
        this.share((shared) => this.kind.merge(shared, this.fileItems, before)),
      );
      const localItems = this.listShared().filter(this.kind.belongsInFile);
      // A hub without mirrors needs no files.
      if (this.state.isEmpty) this.isCopy = true;
      else await this.writeFile(localItems, true);
    });
  }

  /** Takes in what other nodes have changed. */
  refresh(): Promise<void> {
    return this.writes.run(() => this.follow());
  }

  settled(): Promise<void> {
    return this.writes.settled();
  }

  /** Takes the items from the shared state, and updates the file's copy of this node's part. */
  private async follow(): Promise<void> {
    if (!this.isCopy) return;
    const shared = this.listShared();
    const localItems = shared.filter(this.kind.belongsInFile);
    // A hold takes effect even if the disk is full.
    await this.setItems(this.state.isActive ? shared : localItems);
    const isSame =
      localItems.length === this.fileItems.length && localItems.every((item, index) => item === this.fileItems[index]);
    if (!isSame) await this.writeFile(localItems, true);
  }

  /** Applies a change to the shared items, and writes those that differ. */
  private async share(change: (items: readonly Item[]) => readonly Item[] | Promise<readonly Item[]>): Promise<void> {
    const { getKey } = this.kind.file;
    const sharedItems = this.state.listItems();
    const before = new Map(this.listShared().map((item) => [getKey(item), item]));
    const after = new Map((await change([...before.values()])).map((item) => [getKey(item), item]));

    const format = (item: Item | undefined): string => JSON.stringify(item && this.kind.toShared(item));
    const changedKeys = [...new Set([...before.keys(), ...after.keys()])].filter(
      (key) => before.get(key) !== after.get(key),
    );

    const results = await Promise.allSettled(
      changedKeys.map(async (key) => {
        const item = after.get(key);
        const sharedKey = `${this.kind.file.sharedPrefix} ${key}`;
        const base = sharedItems.get(sharedKey);
        const isChanged = format(item) !== format(before.get(key));
        const stored = isChanged ? await this.state.put(sharedKey, item && this.kind.toShared(item), base) : base;
        // This keeps the fields that aren't shared.
        if (stored !== undefined) this.parsed.set(stored, item);
      }),
    );
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }

  private listShared(): readonly Item[] {
    return this.parse(this.state.listItems());
  }

  /** An item that hasn't changed stays the same object. */
  private parse(sharedItems: ReadonlyMap<string, SharedItem>): readonly Item[] {
    const { itemSchema, getKey, sharedPrefix } = this.kind.file;
    const previous = new Map(this.fileItems.map((item) => [`${sharedPrefix} ${getKey(item)}`, item]));

    const items: Item[] = [];
    for (const shared of sharedItems.values()) {
      const { key, value } = shared;
      if (!key.startsWith(`${sharedPrefix} `) || !(value instanceof Object)) continue;
      if (!this.parsed.has(shared))
        this.parsed.set(shared, itemSchema.safeParse(this.kind.fromShared(value, previous.get(key))).data);
      const item = this.parsed.get(shared);
      if (item !== undefined) items.push(item);
    }
    return items;
  }

  private async setItems(items: readonly Item[]): Promise<void> {
    const before = new Set(this.items);
    const after = new Set(items);
    const changed = [...this.items.filter((item) => !after.has(item)), ...items.filter((item) => !before.has(item))];
    this.items = items;
    if (changed.length > 0) await this.onChange?.(changed);
  }

  private async writeFile(items: readonly Item[], isCopy: boolean): Promise<void> {
    await writeListFile(this.kind.file, nodeDisk, this.state.dataDir, items, isCopy);
    this.fileItems = items;
    this.isCopy = isCopy;
  }
}

/** Returns a function that loads once. It tries again after a failure, so a list can be repaired without a restart. */
export function loadOnce(load: () => Promise<void>): () => Promise<void> {
  let loading: Promise<void> | undefined;
  return () =>
    (loading ??= load().catch((error: unknown) => {
      loading = undefined;
      throw error;
    }));
}
