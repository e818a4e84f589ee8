/** The context and helpers shared by all benchmark groups. */

import { watchMachine } from './machine';
import type { Peers } from './peers/peers';
import type { Place } from './place';
import type { Row } from './report';
import { runRounds, type Contender, type Finished } from './rounds';

export interface Bench {
  readonly quick: boolean;
  readonly place: Place;
  readonly peers: Peers;
  /** Reports progress to the user. */
  readonly say: (text: string) => void;
}

export type Group = (bench: Bench) => Promise<readonly Row[]>;

export const SLICE_MS = 250;

/** Returns the number of quiet rounds (rounds with little background load) to run. */
export const roundsWanted = (bench: Bench): number => (bench.quick ? 4 : 15);

export function race(bench: Bench, contenders: readonly Contender[], rounds = roundsWanted(bench)): Promise<Finished> {
  const maxRounds = bench.quick ? rounds : rounds * 3;
  return runRounds(contenders, { rounds, maxRounds, sliceMs: SLICE_MS, watchMachine });
}

/** Tracks resources and closes all of them, even after an error. */
export class Closer {
  private readonly close: (() => Promise<void> | void)[] = [];

  add<T extends { readonly close: () => Promise<void> | void }>(opened: T): T {
    this.close.push(() => opened.close());
    return opened;
  }

  async closeAll(): Promise<void> {
    for (const close of this.close.reverse()) await close();
  }
}
