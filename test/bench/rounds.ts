/**
 * Runs contenders round-robin in short time slices, so that background load affects them equally. The result is the
 * median of the per-round ratios. Rounds with too much background load are discarded. This module is independent of the
 * workload.
 */

import { median, quantile } from './statistics';

/** The work done in a time slice, and how long that work took in wall-clock seconds or server CPU seconds. */
export interface Sample {
  readonly count: number;
  readonly seconds: number;
  /** The CPU seconds that each side used for that work, if they were measured. */
  readonly cpu?: { readonly server: number; readonly client: number };
}

export interface Contender {
  readonly name: string;
  readonly slice: (sliceMs: number) => Promise<Sample>;
}

export interface Round {
  /** The samples, keyed by contender. Contenders that failed in this round are omitted. */
  readonly samples: ReadonlyMap<string, Sample>;
  /** The average number of cores used by background processes during the round, or `undefined` if unknown. */
  readonly foreignCores: number | undefined;
}

export interface RoundsOptions {
  readonly rounds: number;
  readonly sliceMs: number;
  /** The maximum number of rounds to run while trying to get `rounds` quiet rounds. */
  readonly maxRounds: number;
  /**
   * Starts measuring background load.
   * @returns a function that reports how many cores other processes have used, on average, since the start
   */
  readonly watchMachine: () => () => number | undefined;
}

export interface Finished {
  readonly rounds: readonly Round[];
  /** The reason that each failed contender was excluded, by name. */
  readonly failures: ReadonlyMap<string, string>;
}

/** A round is noisy if background processes use more than this fraction of a core. */
export const QUIET_CORES = 0.15;

export const isQuiet = (round: Round): boolean => round.foreignCores === undefined || round.foreignCores <= QUIET_CORES;

/**
 * Runs rounds until enough of them are quiet (have little background load). The order of the contenders rotates, so
 * that a contender doesn't always run after the same rival.
 */
export async function runRounds(contenders: readonly Contender[], options: RoundsOptions): Promise<Finished> {
  const rounds: Round[] = [];
  const failures = new Map<string, string>();
  for (const contender of contenders) await warmUp(contender, options.sliceMs, failures);
  while (rounds.length < options.maxRounds && rounds.filter(isQuiet).length < options.rounds) {
    const turn = rounds.length % contenders.length;
    const order = [...contenders.slice(turn), ...contenders.slice(0, turn)];
    const stopWatching = options.watchMachine();
    const samples = new Map<string, Sample>();
    for (const contender of order.filter(({ name }) => !failures.has(name))) {
      const sample = await attempt(contender, options.sliceMs, failures);
      if (sample !== undefined) samples.set(contender.name, sample);
    }
    rounds.push({ samples, foreignCores: stopWatching() });
  }
  return { rounds, failures };
}

async function warmUp(contender: Contender, sliceMs: number, failures: Map<string, string>): Promise<void> {
  await attempt(contender, sliceMs, failures);
}

async function attempt(
  contender: Contender,
  sliceMs: number,
  failures: Map<string, string>,
): Promise<Sample | undefined> {
  try {
    const sample = await contender.slice(sliceMs);
    if (sample.count > 0 && sample.seconds > 0) return sample;
    failures.set(contender.name, 'did no work within its slice');
  } catch (error) {
    failures.set(contender.name, error instanceof Error ? error.message : String(error));
  }
  return undefined;
}

export interface Kept {
  readonly rounds: readonly Round[];
  readonly discarded: number;
  /** Whether noisy rounds had to be included because too few were quiet. */
  readonly noisy: boolean;
}

/** Selects the quiet rounds. If there are fewer than `wanted`, adds the least noisy rounds and sets `noisy`. */
export function keepQuiet(rounds: readonly Round[], wanted: number): Kept {
  const quiet = rounds.filter(isQuiet);
  if (quiet.length >= wanted) return { rounds: quiet, discarded: rounds.length - quiet.length, noisy: false };
  const noise = (round: Round): number => round.foreignCores ?? 0;
  const calmest = [...rounds].sort((a, b) => noise(a) - noise(b)).slice(0, wanted);
  return {
    rounds: calmest,
    discarded: rounds.length - calmest.length,
    noisy: calmest.some((round) => !isQuiet(round)),
  };
}

const rate = (sample: Sample): number => sample.count / sample.seconds;

export interface Comparison {
  /** The median of the per-round ratios. Each ratio compares rates, or times if `measure` is `time`. */
  readonly ratio: number;
  /** Quartiles of the ratios, which show how reliable the median is. */
  readonly spread: readonly [number, number];
  /** Median rates (count per second). */
  readonly ours: number;
  readonly other: number;
  readonly rounds: number;
}

/**
 * Compares two contenders.
 * @returns `undefined` if no round includes both
 */
export function compare(
  rounds: readonly Round[],
  ours: string,
  other: string,
  measure: 'rate' | 'time',
): Comparison | undefined {
  const pairs = rounds.flatMap(({ samples }) => {
    const a = samples.get(ours);
    const b = samples.get(other);
    return a === undefined || b === undefined ? [] : [{ ours: rate(a), other: rate(b) }];
  });
  if (pairs.length === 0) return undefined;
  const ratios = pairs.map((pair) => (measure === 'rate' ? pair.ours / pair.other : pair.other / pair.ours));
  return {
    ratio: median(ratios),
    spread: [quantile(ratios, 0.25), quantile(ratios, 0.75)],
    ours: median(pairs.map((pair) => pair.ours)),
    other: median(pairs.map((pair) => pair.other)),
    rounds: pairs.length,
  };
}
