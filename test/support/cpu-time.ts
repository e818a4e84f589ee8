/**
 * Measures a process's CPU time by having the process report it on exit. Other load on the machine barely affects CPU
 * time.
 */

import { CACHED_CODE, type Finished } from './processes';

const TELL = `
  import fs from 'node:fs';
  process.once('exit', () => {
    const { user, system } = process.cpuUsage();
    fs.writeSync(2, '\\nprocessor time: ' + (user + system) + ' µs\\n');
  });`;

/** Environment variables that make a process report its CPU time. */
export const TELLS_CPU_TIME = {
  NODE_OPTIONS: `${CACHED_CODE['NODE_OPTIONS'] ?? ''} --import data:text/javascript,${encodeURIComponent(TELL)}`,
};

export function cpuMsOf({ code, stderr }: Finished): number {
  // Use the last report: worker threads also report, but they exit before the main thread.
  const told = [...stderr.matchAll(/^processor time: (\d+) µs$/gm)].at(-1)?.[1];
  if (told === undefined) throw new Error(`the process did not come to its end (${String(code)}): ${stderr}`);
  return Number(told) / 1_000;
}
