/** A simulated network with delays, loss, duplication, reordering and one-way or two-way partitions. */

import type { Message } from '../../../hub/cluster/raft/message';
import type { Faults } from './configuration';
import type { Random } from './random';

const DELAY_MS = [1, 8] as const;
const LATE_MS = 900;

export class SimulatedNetwork {
  private readonly cut = new Set<string>();
  /** Lets directed scenarios hold back messages. */
  passes: (message: Message) => boolean = () => true;
  calm = false;

  constructor(
    private readonly random: Random,
    private readonly faults: Faults,
  ) {}

  block(from: number, to: number): void {
    this.cut.add(`${from} ${to}`);
  }

  blockBoth(a: number, b: number): void {
    this.block(a, b);
    this.block(b, a);
  }

  heal(): void {
    this.cut.clear();
    this.passes = () => true;
  }

  isCut(from: number, to: number): boolean {
    return this.cut.has(`${from} ${to}`);
  }

  /**
   * Returns one delay in ms for each time a message is delivered. A message may be delivered once, twice or not at all.
   */
  arrivals(message: Message): number[] {
    const { random, faults } = this;
    const delay = (): number => random.between(...DELAY_MS);
    if (!this.passes(message) || this.isCut(message.from, message.to)) return [];
    if (this.calm) return [delay()];
    if (faults.loss && random.chance(0.1)) return [];
    const late = faults.reordering && random.chance(0.05);
    const first = late ? random.between(1, LATE_MS) : delay();
    return faults.duplicates && random.chance(0.05) ? [first, first + random.between(0, LATE_MS)] : [first];
  }
}
