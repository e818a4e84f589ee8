/**
 * Stores a list of mirrors, of organizations, or of guide holds (reasons to keep a guide from readers). Changes are
 * made one at a time, and take effect once they are durable.
 *
 * On a single hub, the list is a file in the data directory. With several nodes, each element is a shared item.
 */

import { SerialQueue } from '../../../core/base/serial-queue';
import { nodeDisk } from '../../data-dir/disk';
import { type ListFile, readListFile, writeListFile } from '../../data-dir/list-file';
import { retryOnConflict } from '../../engine/shared-store';
import { loadOnce } from './load-once';
import { type ListChange, SharedList } from './shared-list';
import type { SharedState } from './shared-state';

export class StoredList<Item> {
  private items: readonly Item[] = [];
  private readonly shared: SharedList<Item>;
  private readonly writes = new SerialQueue();

  readonly load = loadOnce(async () => {
    if (this.state.isShared) {
      await this.state.load();
      await this.refresh();
    } else this.items = await readListFile(this.file, nodeDisk, this.state.dataDir);
  });

  /** @param onChange gets the items that were added, changed or removed */
  constructor(
    private readonly file: ListFile<Item>,
    private readonly state: SharedState,
    private readonly onChange?: (changed: readonly Item[]) => Promise<void>,
  ) {
    this.shared = new SharedList(file, state);
  }

  /** With several nodes, this has every node's items. */
  get all(): readonly Item[] {
    return this.items;
  }

  /** @param change runs again if another node changes one of the same items first */
  update(change: ListChange<Item>): Promise<void> {
    return this.writes.run(async () => {
      if (this.state.isShared) {
        await retryOnConflict(this.state.engine, () => this.shared.change(change));
        return this.setItems(this.shared.list());
      }
      const items = await change(this.items);
      await writeListFile(this.file, nodeDisk, this.state.dataDir, items);
      return this.setItems(items);
    });
  }

  /** Takes in what other nodes have changed. */
  refresh(): Promise<void> {
    return this.writes.run(() => this.setItems(this.shared.list()));
  }

  settled(): Promise<void> {
    return this.writes.settled();
  }

  private async setItems(items: readonly Item[]): Promise<void> {
    const before = new Set(this.items);
    const after = new Set(items);
    const changed = [...this.items.filter((item) => !after.has(item)), ...items.filter((item) => !before.has(item))];
    this.items = items;
    if (changed.length > 0) await this.onChange?.(changed);
  }
}
