/** The simulation's replicated state: an ordered list of unique published IDs. */

import type { RaftEntry, Snapshot } from '../../../hub/cluster/raft/message';
import { idOf } from './history';

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export class StateMachine {
  readonly ids: string[] = [];
  private readonly sequences = new Map<string, number>();
  index = 0;
  term = 0;

  constructor(private readonly dedup: boolean) {}

  static from(snapshot: Snapshot, dedup: boolean): StateMachine {
    const machine = new StateMachine(dedup);
    machine.restore(snapshot);
    return machine;
  }

  restore({ data, index, term }: Snapshot): void {
    const text = decoder.decode(data);
    this.ids.length = 0;
    this.sequences.clear();
    for (const id of text === '' ? [] : text.split(' ')) this.add(id);
    this.index = index;
    this.term = term;
  }

  private add(id: string): void {
    this.ids.push(id);
    if (!this.sequences.has(id)) this.sequences.set(id, this.ids.length);
  }

  /** Returns the sequence number for the entry's ID. A repeated ID keeps its first sequence number. */
  apply(entry: RaftEntry): number | undefined {
    this.index = entry.index;
    this.term = entry.term;
    const id = idOf(entry);
    if (id === undefined) return undefined;
    if (!this.dedup || !this.sequences.has(id)) this.add(id);
    return this.sequences.get(id);
  }

  encode(): Uint8Array {
    return encoder.encode(this.ids.join(' '));
  }
}
