/** A list in the data directory. Changes are made one at a time, and take effect once they are on disk. */
import { SerialQueue } from '../../core/base/serial-queue';

export class StoredList<Item> {
  private items: readonly Item[] = [];
  private readonly writes = new SerialQueue();

  constructor(
    private readonly read: () => Promise<readonly Item[]>,
    private readonly write: (items: readonly Item[]) => Promise<void>,
    private readonly onChange?: () => Promise<void>,
  ) {}

  get all(): readonly Item[] {
    return this.items;
  }

  async load(): Promise<void> {
    this.items = await this.read();
  }

  update(change: (items: readonly Item[]) => readonly Item[] | Promise<readonly Item[]>): Promise<void> {
    return this.writes.run(async () => {
      const items = await change(this.items);
      await this.write(items);
      this.items = items;
      await this.onChange?.();
    });
  }

  settled(): Promise<void> {
    return this.writes.settled();
  }
}

/** Returns a function that loads once. It tries again after a failure, so that a list can be repaired without a restart. */
export function loadOnce(load: () => Promise<void>): () => Promise<void> {
  let loading: Promise<void> | undefined;
  return () =>
    (loading ??= load().catch((error: unknown) => {
      loading = undefined;
      throw error;
    }));
}
