/**
 * Reads per-process CPU time (in nanoseconds), memory and background load from Linux's /proc. On other systems, these
 * metrics are reported as unavailable.
 */

import fs from 'node:fs';
import os from 'node:os';

export const hasProc = process.platform === 'linux' && fs.existsSync('/proc/self/schedstat');

/** The unit of CPU time in /proc/stat. USER_HZ is 100 on every Linux platform that Node supports. */
const TICK_MS = 10;
/**
 * The kernel thread flag in /proc/<pid>/stat. Kernel work (journal, softirq) is caused by the benchmark's writes, so it
 * doesn't count as background load.
 */
const PF_KTHREAD = 0x00200000;

function readText(file: string): string | undefined {
  try {
    return fs.readFileSync(file, 'utf8');
  } catch {
    // The process or thread has just exited, so ignore it.
    return undefined;
  }
}

/** Returns the CPU seconds used by all threads of a running process. */
export function cpuSeconds(pid: number): number {
  let nanoseconds = 0;
  for (const thread of fs.readdirSync(`/proc/${pid}/task`)) {
    const text = readText(`/proc/${pid}/task/${thread}/schedstat`);
    if (text !== undefined) nanoseconds += Number(text.split(' ')[0]);
  }
  return nanoseconds / 1e9;
}

/** Returns a process's resident memory in bytes. */
export function residentBytes(pid: number): number {
  const match = /^VmRSS:\s+(\d+) kB$/m.exec(readText(`/proc/${pid}/status`) ?? '');
  if (match === null) throw new Error(`Cannot read the resident memory of process ${pid}.`);
  return Number(match[1]) * 1024;
}

interface ProcessTimes {
  readonly kernel: boolean;
  readonly parent: string;
  readonly ms: number;
}

function timesOf(pid: string): ProcessTimes | undefined {
  const text = readText(`/proc/${pid}/stat`);
  if (text === undefined) return undefined;
  // Take the fields after the command name, which is in parentheses and may contain any character. The first of these
  // fields is the process state.
  const fields = text
    .slice(text.lastIndexOf(')') + 2)
    .split(' ')
    .map(Number);
  const parent = fields[1];
  const flags = fields[6] ?? 0;
  // Sum the user and system time of the process and its exited children.
  const ticks = fields.slice(11, 15).reduce((sum, field) => sum + field, 0);
  return { kernel: (flags & PF_KTHREAD) !== 0, parent: String(parent), ms: ticks * TICK_MS };
}

/** Returns the machine's total busy time so far, including hypervisor steal time. */
function busyMs(): number {
  const [, ...ticks] = (readText('/proc/stat') ?? '').split('\n')[0]?.split(/\s+/) ?? [];
  const [user = 0, nice = 0, system = 0, , , irq = 0, softirq = 0, steal = 0] = ticks.map(Number);
  return (user + nice + system + irq + softirq + steal) * TICK_MS;
}

/** Returns the CPU time used so far by this process, its descendants and kernel threads. */
function oursMs(): number {
  const pids = fs.readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  const all = new Map(pids.map((pid) => [pid, timesOf(pid)]));
  const isOurs = (pid: string): boolean => {
    const times = all.get(pid);
    return times !== undefined && (times.kernel || pid === String(process.pid) || isOurs(times.parent));
  };
  return [...all].reduce((sum, [pid, times]) => (isOurs(pid) ? sum + (times?.ms ?? 0) : sum), 0);
}

/** Implements `RoundsOptions.watchMachine`. */
export function watchMachine(): () => number | undefined {
  if (!hasProc) return () => undefined;
  const began = performance.now();
  const foreignBefore = busyMs() - oursMs();
  return () => Math.max(0, busyMs() - oursMs() - foreignBefore) / (performance.now() - began);
}

export function describeMachine(): Record<string, string | number> {
  return {
    cpu: os.cpus()[0]?.model ?? 'unknown',
    cores: os.cpus().length,
    memory_gib: Math.round(os.totalmem() / 2 ** 30),
    platform: `${os.type()} ${os.release()} ${os.arch()}`,
    node: process.version,
    load_1m: Math.round((os.loadavg()[0] ?? 0) * 100) / 100,
  };
}
