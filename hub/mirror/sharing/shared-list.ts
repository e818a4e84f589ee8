/** Reads and changes the shared items that make up one list, such as the mirrors. */

import type { ListFile } from '../../data-dir/list-file';
import type { SharedItem } from '../../state/shared-items';
import type { SharedState } from './shared-state';

export type ListChange<Item> = (items: readonly Item[]) => readonly Item[] | Promise<readonly Item[]>;

/**
 * A mirror's position in the log isn't shared, because it changes with every pass. `RestoreWatch` notices a log that has
 * gone back instead.
 */
const toSharedValue = (item: unknown): object | undefined =>
  item === undefined ? undefined : { ...item, position: undefined };

export class SharedList<Item> {
  private readonly parsed = new WeakMap<SharedItem, Item | undefined>();

  constructor(
    private readonly file: ListFile<Item>,
    private readonly state: SharedState,
  ) {}

  /** An item that hasn't changed stays the same object. */
  list(sharedItems: Iterable<SharedItem> = this.state.listItems().values()): readonly Item[] {
    const { itemSchema, sharedPrefix } = this.file;
    const items: Item[] = [];
    for (const shared of sharedItems) {
      const { key, value } = shared;
      if (!key.startsWith(`${sharedPrefix} `) || typeof value !== 'object') continue;
      if (!this.parsed.has(shared))
        this.parsed.set(shared, itemSchema.safeParse({ ...value, position: this.state.engine.head() }).data);
      const item = this.parsed.get(shared);
      if (item !== undefined) items.push(item);
    }
    return items;
  }

  /**
   * Applies a change, and writes the items that differ.
   * @throws HubError `id_conflict` if another node has changed one of them meanwhile
   */
  async change(change: ListChange<Item>): Promise<void> {
    const { getKey, sharedPrefix } = this.file;
    const sharedItems = this.state.listItems();
    const before = new Map(this.list().map((item) => [getKey(item), item]));
    const after = new Map((await change([...before.values()])).map((item) => [getKey(item), item]));

    const write = async (key: string): Promise<void> => {
      const item = after.get(key);
      if (item === before.get(key)) return;
      const sharedKey = `${sharedPrefix} ${key}`;
      const base = sharedItems.get(sharedKey);
      const value = toSharedValue(item);
      const isChanged = JSON.stringify(value) !== JSON.stringify(toSharedValue(before.get(key)));
      const stored = isChanged ? await this.state.put(sharedKey, value, base) : base;
      // The caller may look for its own object in the list.
      if (stored !== undefined) this.parsed.set(stored, item);
    };
    const keys = new Set([...before.keys(), ...after.keys()]);
    const results = await Promise.allSettled([...keys].map(write));
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }
}
