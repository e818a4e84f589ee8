/**
 * `pending-mirrors.json`: the mirrors whose new publisher may have been stored without their settings. The publisher is
 * in the client table and the settings are in a list, so a crash can come between the two writes.
 */

import { SerialQueue } from '../../core/base/serial-queue';
import { nodeDisk } from '../data-dir/disk';
import { readListOrNothing, writeListFile } from '../data-dir/list-file';
import { MIRROR_LIST, type StoredMirror } from '../data-dir/mirror-list';

const PENDING_LIST = { ...MIRROR_LIST, name: 'pending-mirrors' };

export class PendingMirrors {
  private items: readonly StoredMirror[] = [];
  private readonly writes = new SerialQueue();

  constructor(private readonly dataDir: string) {}

  get all(): readonly StoredMirror[] {
    return this.items;
  }

  async load(): Promise<void> {
    this.items = await readListOrNothing(PENDING_LIST, nodeDisk, this.dataDir);
  }

  add(mirror: StoredMirror): Promise<void> {
    return this.update((items) => [...items, mirror]);
  }

  remove(mirror: StoredMirror): Promise<void> {
    return this.update((items) => items.filter((item) => item !== mirror));
  }

  private update(change: (items: readonly StoredMirror[]) => readonly StoredMirror[]): Promise<void> {
    return this.writes.run(async () => {
      const items = change(this.items);
      await writeListFile(PENDING_LIST, nodeDisk, this.dataDir, items);
      this.items = items;
    });
  }
}
