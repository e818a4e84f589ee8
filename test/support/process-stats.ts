/** Reads a running process's peak memory, I/O and CPU time from /proc. Returns `undefined` on systems without /proc. */

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';

function countOf(pid: number, file: 'status' | 'io', name: string): number | undefined {
  const path = `/proc/${pid}/${file}`;
  if (!fs.existsSync(path)) return undefined;
  const value = new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(fs.readFileSync(path, 'utf8'))?.[1];
  return value === undefined ? undefined : Number(value);
}

/** Returns the peak resident memory in MiB. */
export function peakMib(pid: number | undefined): number | undefined {
  const kib = countOf(pid ?? 0, 'status', 'VmHWM');
  return kib === undefined ? undefined : kib / 1024;
}

/** Returns the resident memory in MiB, without the program files that all processes share. */
export function anonymousMib(pid: number): number | undefined {
  const kib = countOf(pid, 'status', 'RssAnon');
  return kib === undefined ? undefined : kib / 1024;
}

/** Lists the IDs of a process's children whose command line contains a text. Needs `ps`. */
export function listChildProcesses(parent: number, text: string): number[] {
  return execFileSync('ps', ['-A', '-ww', '-o', 'ppid=,pid=,args='], { encoding: 'utf8' })
    .split('\n')
    .filter((line) => Number.parseInt(line) === parent && line.includes(text))
    .map((line) => Number(line.trim().split(/\s+/)[1]));
}

/** Returns the bytes read and written so far, including socket traffic. */
export function bytesMoved(pid: number | undefined): number | undefined {
  const read = countOf(pid ?? 0, 'io', 'rchar');
  const written = countOf(pid ?? 0, 'io', 'wchar');
  return read === undefined || written === undefined ? undefined : read + written;
}

/** Linux counts CPU time in hundredths of a second. */
const TICK_MS = 10;

/** Returns the CPU time used so far. */
export function cpuMs(pid: number | undefined): number | undefined {
  const path = `/proc/${pid ?? 0}/stat`;
  if (!fs.existsSync(path)) return undefined;
  // The process name, in parentheses, may contain spaces.
  const fields = fs
    .readFileSync(path, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ');
  return (Number(fields[11]) + Number(fields[12])) * TICK_MS;
}
