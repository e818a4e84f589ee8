/**
 * All users' positions (`core/model/entry/positions.ts`). They aren't in the client table, so that one user's reading
 * costs the same whatever the others have. Each of a user's machines has a copy, and sends what the hub lacks.
 */

import { EventEmitter } from 'node:events';
import { SerialQueue } from '../../core/base/serial-queue';
import { type ConversationPositions, PositionList } from '../../core/model/entry/positions';

export interface UserPositions {
  readonly name: string;
  readonly positions: readonly ConversationPositions[];
}

export interface PositionStorage {
  /** Has each user's conversation at most once. */
  readonly append: (changes: readonly UserPositions[]) => Promise<void>;
  readonly remove: (names: readonly string[]) => Promise<void>;
}

type Lists = Map<string, PositionList>;

function addTo(lists: Lists, { name, positions }: UserPositions): void {
  const list = lists.get(name) ?? new PositionList();
  list.add(positions);
  lists.set(name, list);
}

export class PositionTable extends EventEmitter<{ moved: [change: UserPositions] }> {
  private readonly lists: Lists = new Map();
  private readonly unsaved: Lists = new Map();
  private readonly writes = new SerialQueue();

  constructor(private readonly storage: PositionStorage) {
    super();
  }

  get names(): string[] {
    return [...this.lists.keys()];
  }

  of(name: string): Omit<PositionList, 'add'> {
    return this.lists.get(name) ?? new PositionList();
  }

  /** Yields one user's list at a time, so that a caller can let other work run between them. */
  *scan(): Generator<UserPositions> {
    for (const name of this.names) yield { name, positions: this.of(name).list() };
  }

  /**
   * Takes in positions that are stored already.
   * @returns those that were new
   */
  load({ name, positions }: UserPositions): UserPositions {
    const change = { name, positions: this.of(name).listNew(positions) };
    if (change.positions.length === 0) return change;
    addTo(this.lists, change);
    this.emit('moved', change);
    return change;
  }

  /** Takes in positions, which the next {@link flush} stores. */
  record(positions: UserPositions): void {
    const change = this.load(positions);
    if (change.positions.length > 0) addTo(this.unsaved, change);
  }

  add(positions: UserPositions): Promise<void> {
    this.record(positions);
    return this.flush();
  }

  /** Calls that wait together share one write. After a failure, the next call tries again. */
  flush(): Promise<void> {
    return this.writes.run(async () => {
      const changes = [...this.unsaved].map(([name, list]) => ({ name, positions: list.list() }));
      if (changes.length === 0) return;
      this.unsaved.clear();
      await this.storage.append(changes).catch((error: unknown) => {
        for (const change of changes) addTo(this.unsaved, change);
        throw error;
      });
    });
  }

  forget(names: readonly string[]): Promise<void> {
    return this.writes.run(() => {
      for (const name of names) {
        this.lists.delete(name);
        this.unsaved.delete(name);
      }
      return this.storage.remove(names);
    });
  }
}
