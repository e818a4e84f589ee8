/** Reads a running process's peak memory, I/O and CPU time from /proc. Returns `undefined` on systems without /proc. */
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
