/**
 * Linux's figures for a running process: its peak memory, and bytes read and written. `undefined` where there is no
 * /proc.
 */
import fs from 'node:fs';

function countOf(pid: number, file: 'status' | 'io', name: string): number | undefined {
  const path = `/proc/${pid}/${file}`;
  if (!fs.existsSync(path)) return undefined;
  const value = new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(fs.readFileSync(path, 'utf8'))?.[1];
  return value === undefined ? undefined : Number(value);
}

/** The peak resident memory in MiB. */
export function peakMib(pid: number | undefined): number | undefined {
  const kib = countOf(pid ?? 0, 'status', 'VmHWM');
  return kib === undefined ? undefined : kib / 1024;
}

/** The bytes that it has read and written so far, including sockets. */
export function bytesMoved(pid: number | undefined): number | undefined {
  const read = countOf(pid ?? 0, 'io', 'rchar');
  const written = countOf(pid ?? 0, 'io', 'wchar');
  return read === undefined || written === undefined ? undefined : read + written;
}

/** Linux counts processor time in hundredths of a second. */
const TICK_MS = 10;

/** The processor time that it has used so far. */
export function cpuMs(pid: number | undefined): number | undefined {
  const path = `/proc/${pid ?? 0}/stat`;
  if (!fs.existsSync(path)) return undefined;
  // The name, in brackets, may contain spaces.
  const fields = fs
    .readFileSync(path, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ');
  return (Number(fields[11]) + Number(fields[12])) * TICK_MS;
}
