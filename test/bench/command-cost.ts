/** Measures the time and memory that a command takes. CPU time includes child processes and threads. Linux only. */

import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { atMost, type Row } from './report';
import { median } from './statistics';

const MS_PER_CLOCK_TICK = 10;

/**
 * Prints the peak memory usage on exit. `maxRSS` can't be used, because a child process inherits that value from the
 * benchmark process.
 */
export const MEMORY_METER = String.raw`process.on('exit', () => {
  const fs = require('node:fs');
  fs.writeSync(2, /VmHWM:.*/.exec(fs.readFileSync('/proc/self/status', 'utf8'))[0]);
});`;

export interface Cost {
  readonly wallMs: number;
  readonly cpuMs: number;
  readonly megabytes: number;
}

/** The CPU time of all child processes that have exited: the fields `cutime` and `cstime`. */
export function readChildCpuMs(): number {
  const fields = (fs.readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1) ?? '').split(' ');
  return (Number(fields[13]) + Number(fields[14])) * MS_PER_CLOCK_TICK;
}

/**
 * Runs a command with the test repository as both its working directory and its home folder.
 * @returns the command's standard error output
 */
export function runIn(tree: string, [command = '', ...args]: readonly string[]): string {
  const env = { PATH: process.env['PATH'], HOME: path.dirname(tree) };
  const { status, stderr } = spawnSync(command, args, {
    cwd: tree,
    env,
    stdio: ['ignore', 'ignore', 'pipe'],
    encoding: 'utf8',
  });
  if (status !== 0) throw new Error(`${command} ${args.join(' ')} exited with ${String(status)}: ${stderr}`);
  return stderr;
}

export function measureCommand(tree: string, command: readonly string[], runs: number): Cost {
  // The first run fills the code cache and the page cache.
  runIn(tree, command);
  const cpuBefore = readChildCpuMs();
  const samples = Array.from({ length: runs }, () => {
    const start = performance.now();
    const kibibytes = Number(/VmHWM:\s*(\d+)/.exec(runIn(tree, command))?.[1] ?? 0);
    return { wallMs: performance.now() - start, megabytes: (kibibytes * 1024) / 1e6 };
  });
  return {
    wallMs: median(samples.map(({ wallMs }) => wallMs)),
    cpuMs: (readChildCpuMs() - cpuBefore) / runs,
    megabytes: Math.max(...samples.map(({ megabytes }) => megabytes)),
  };
}

export function compareCosts(name: string, ours: Cost, against: string, other: Cost, maxRatio?: number): Row[] {
  return (['wallMs', 'cpuMs'] as const).map((key) => ({
    group: 'check',
    name: `${name}, ${key === 'wallMs' ? 'time' : 'CPU time'}`,
    against,
    unit: 'ms',
    ours: ours[key],
    other: other[key],
    ratio: ours[key] / other[key],
    durability: '',
    ...(maxRatio !== undefined && { goal: atMost(maxRatio), reached: ours[key] / other[key] <= maxRatio }),
  }));
}
