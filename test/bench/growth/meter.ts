/** Measures the CPU time and peak memory that a feature costs its client and the hub. Linux only. */

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { peakMib } from '../../support/process-stats';
import { pause } from '../children';
import { cpuSeconds } from '../machine';
import { median } from '../statistics';
import type { Team } from './team';

export interface Cost {
  readonly clientMs: number;
  readonly hubMs: number;
  /** For a process that keeps running, the peak since it started. */
  readonly clientMib: number;
  readonly hubMib: number;
}

export type Costs = Readonly<Record<string, Cost>>;

/** Each measures one use of a feature. Every round has its own number, for its texts. */
export type Features = Readonly<Record<string, (round: number) => Promise<Cost>>>;

/** A process that uses less of a core than this is idle. */
const IDLE_SHARE = 0.03;
const MAX_IDLE_CHECKS = 200;

const isRunning = (pid: number): boolean => fs.existsSync(`/proc/${pid}`);
const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** Lists this process's descendants whose command line matches, and all of theirs. */
export function listProcesses(pattern: RegExp): number[] {
  const processes = execFileSync('ps', ['-A', '-ww', '-o', 'ppid=,pid=,args='], { encoding: 'utf8' })
    .split('\n')
    .map((line) => ({ parent: Number.parseInt(line), pid: Number(line.trim().split(/\s+/)[1]), line }));
  const listBelow = (parent: number, isInMatch: boolean): number[] =>
    processes
      .filter((child) => child.parent === parent)
      .flatMap(({ pid, line }) =>
        isInMatch || pattern.test(line) ? [pid, ...listBelow(pid, true)] : listBelow(pid, false),
      );
  return listBelow(process.pid, false).filter(isRunning);
}

function readCpuMs(pids: readonly number[]): ReadonlyMap<number, number> {
  return new Map(pids.filter(isRunning).map((pid) => [pid, cpuSeconds(pid) * 1_000]));
}

function sumCpuMsSince(before: ReadonlyMap<number, number>, pids: readonly number[]): number {
  // A thread that has ended takes its time with it.
  return sum([...readCpuMs(pids)].map(([pid, ms]) => Math.max(0, ms - (before.get(pid) ?? 0))));
}

/** Waits for the work that follows an action, such as a redraw after a delay. */
export async function waitUntilIdle(pids: readonly number[], quietMs: number): Promise<void> {
  for (let check = 0; check < MAX_IDLE_CHECKS; check++) {
    const before = readCpuMs(pids);
    await pause(quietMs);
    if (sumCpuMsSince(before, pids) < quietMs * IDLE_SHARE) return;
  }
  throw new Error(`The processes ${pids.join(', ')} don't become idle.`);
}

/** A client that keeps running. */
export interface Client {
  readonly listPids: () => readonly number[];
  /** Longer than any delay after which the client continues its work. */
  readonly quietMs: number;
}

export const NO_CLIENT: Client = { listPids: () => [], quietMs: 20 };

/** Measures an action, until both the client and the hub are idle again. */
export async function measure({ hubPid }: Team, client: Client, action: () => Promise<unknown>): Promise<Cost> {
  const before = readCpuMs([hubPid, ...client.listPids()]);
  await action();
  const pids = client.listPids();
  await waitUntilIdle([hubPid, ...pids], client.quietMs);
  return {
    clientMs: sumCpuMsSince(before, pids),
    hubMs: sumCpuMsSince(before, [hubPid]),
    clientMib: Math.max(0, ...pids.map((pid) => peakMib(pid) ?? 0)),
    hubMib: peakMib(hubPid) ?? NaN,
  };
}

/** Uses the features in turns, as a user does. The first round fills the caches, and doesn't count. */
export async function measureRounds(rounds: number, features: Features): Promise<Costs> {
  const samples = new Map<string, Cost[]>(Object.keys(features).map((name) => [name, []]));
  for (let round = 0; round <= rounds; round++) {
    for (const [name, use] of Object.entries(features)) {
      const cost = await use(round);
      if (round > 0) samples.get(name)?.push(cost);
    }
  }
  return Object.fromEntries([...samples].map(([name, costs]) => [name, summarize(costs)]));
}

function summarize(costs: readonly Cost[]): Cost {
  return {
    clientMs: median(costs.map(({ clientMs }) => clientMs)),
    hubMs: median(costs.map(({ hubMs }) => hubMs)),
    clientMib: Math.max(...costs.map(({ clientMib }) => clientMib)),
    hubMib: Math.max(...costs.map(({ hubMib }) => hubMib)),
  };
}
