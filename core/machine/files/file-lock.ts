/**
 * A lock between processes on one machine, implemented as a small file that identifies its holder. If the holder dies,
 * another process takes over, so `kill -9` never leaves a stuck lock. The lock isn't designed for several machines that
 * share a drive. In that setup, a dead holder blocks the other machines for a minute.
 *
 * Takeover is race-free. To remove the file of a dead holder H, a process must first create a *claim* file named after
 * H's nonce, which only one process can do. If that claimant dies too, the next process creates a claim named after the
 * claimant's nonce, and so on. Nonces are never reused, so a late claim has no effect.
 */

import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { HubError } from '../../base/errors';
import { tryParseJson } from '../../base/try-parse-json';
import { createOnce } from './atomic-file';
import { getErrno, toFileError } from './file-errors';
import {
  getWindowsProgram,
  isProcessAlive,
  isSuspended,
  machineId,
  NO_FOLLOW,
  NO_WAIT,
  nowMs,
  processStartTime,
} from './platform';

export interface FileLock {
  readonly release: () => Promise<void>;
}

interface LockOptions {
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
  readonly pauseMs?: number;
  /** What the lock protects, for error messages. Defaults to the lock file's path. */
  readonly resourceName?: string;
  /**
   * Whether to flush the lock file to disk. Use this for long-held locks, since a power loss could leave an empty file
   * that blocks other processes.
   */
  readonly survivesPowerCut?: boolean;
  /**
   * How long a lock holder can be inactive before it's presumed dead, if it runs in another container on this machine
   * or dates from before a reboot.
   */
  readonly watchMs?: number;
  /** Called when another process takes over the lock because this process seemed dead, such as after a long pause. */
  readonly onLost?: () => void;
}

interface Holder {
  readonly nonce: string;
  readonly pid: number;
  readonly started?: string | undefined;
  readonly machine: string;
  /** The lock file's original path, used to detect whether the containing folder has been copied. */
  readonly place?: string | undefined;
  readonly modifiedMs: number;
}

const DEFAULT_TIMEOUT_MS = 10_000;
const DEFAULT_PAUSE_MS = 40;
/**
 * How often a holder touches its file as a heartbeat. The heartbeat matters only if the holder's PID and start time
 * can't be checked.
 */
const TOUCH_INTERVAL_MS = 5_000;
const HEARTBEAT_TIMEOUT_MS = 60_000;
const MAX_CLAIM_CHAIN = 16;
/**
 * The maximum number of bytes to read from a lock file. A real lock file is a few hundred bytes, but a repository could
 * put any file at that path.
 */
const MAX_HOLDER_BYTES = 4_096;

let currentProcessStart: string | undefined;

/**
 * Atomically creates the lock file with this process as the holder.
 * @returns false if the file exists
 */
function createExclusive(file: string, nonce: string, shouldFlush = false): boolean {
  const { pid } = process;
  currentProcessStart ??= processStartTime(pid);
  const holder = { nonce, place: path.resolve(file), pid, started: currentProcessStart, machine: machineId() };
  return createOnce(file, JSON.stringify(holder), shouldFlush);
}

/** The PID used for a holder whose lock file can't be read. */
const UNKNOWN_PID = 0;

/** Parses a lock file. An unreadable one gives a holder with {@link UNKNOWN_PID} and no machine. */
function parseHolder(text: string, modifiedMs: number): Holder {
  const {
    nonce,
    pid,
    started: startTime,
    machine,
    place: lockPath,
  } = (tryParseJson(text) ?? {}) as Partial<Record<keyof Holder, unknown>>;
  if (typeof nonce === 'string' && /^[0-9a-f]{1,64}$/.test(nonce) && typeof pid === 'number') {
    const asString = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);
    return {
      nonce,
      pid,
      started: asString(startTime),
      machine: asString(machine) ?? '',
      place: asString(lockPath),
      modifiedMs,
    };
  }
  // The lock file is incomplete or wasn't written by ctx, so a missing heartbeat is the only way to tell that the
  // holder is dead. Use the modification time as the nonce.
  return { nonce: Math.trunc(modifiedMs).toString(16), pid: UNKNOWN_PID, machine: '', modifiedMs };
}

async function readHolder(file: string): Promise<Holder | undefined> {
  try {
    const fd = fs.openSync(file, fs.constants.O_RDONLY | NO_WAIT | NO_FOLLOW);
    try {
      const buffer = Buffer.alloc(MAX_HOLDER_BYTES);
      const length = fs.readSync(fd, buffer, 0, MAX_HOLDER_BYTES, 0);
      return parseHolder(buffer.toString('utf8', 0, length), fs.fstatSync(fd).mtimeMs);
    } finally {
      fs.closeSync(fd);
    }
  } catch (error) {
    if (getErrno(error) === 'ENOENT') return undefined;
    // The lock file belongs to another user of this working tree, so a missing heartbeat is the only way to tell that
    // the lock is stale.
    if (getErrno(error) === 'EACCES') return parseHolder('', (await fsp.lstat(file)).mtimeMs);
    throw error;
  }
}

/** Returns the file system's current time. This clock is read only as a last resort. */
type FileClock = () => Promise<number>;

/** Reads the file system's clock, because timestamps on a network drive may come from another machine's clock. */
const createFileClock =
  (file: string): FileClock =>
  async () => {
    const probeFile = `${file}.${randomBytes(8).toString('hex')}.now`;
    try {
      await fsp.writeFile(probeFile, '');
      return (await fsp.stat(probeFile)).mtimeMs;
    } finally {
      await fsp.rm(probeFile, { force: true });
    }
  };

/** The last result of {@link isStillHolder}, which is reused briefly because a waiting process asks repeatedly. */
let lastLookup: { readonly nonce: string; readonly expiresAtMs: number; readonly isHolder: boolean } | undefined;

const LOOKUP_TIMEOUT_MS = 10_000;

/** Returns a command that prints the start time in UTC, in a format that `Date.parse` accepts. */
function getLookupCommand(pid: number): readonly [string, ...string[]] {
  if (process.platform !== 'win32') return ['/bin/ps', '-o', 'lstart=', '-p', String(pid)];
  const script = `(Get-Process -Id ${pid}).StartTime.ToUniversalTime().ToString('r').Replace(' GMT', '')`;
  return [getWindowsProgram('powershell'), '-NoProfile', '-NonInteractive', '-Command', script];
}

/**
 * Looks up when a process started, on systems without /proc. The lookup runs a program, so use it sparingly.
 * @returns the start time in milliseconds since the epoch, rounded down to a second, or `undefined` if it's unknown
 */
async function lookUpProcessStart(pid: number): Promise<number | undefined> {
  const { execFile } = await import('node:child_process');
  const [program, ...args] = getLookupCommand(pid);
  const options = { env: { ...process.env, TZ: 'UTC', LC_ALL: 'C' }, timeout: LOOKUP_TIMEOUT_MS, windowsHide: true };
  const output = await new Promise<string>((resolve) => {
    execFile(program, args, options, (error, stdout) => resolve(error === null ? stdout.trim() : ''));
  });
  const startMs = output === '' ? NaN : Date.parse(`${output} GMT`);
  return Number.isNaN(startMs) ? undefined : startMs;
}

/**
 * Whether the live process with the holder's PID is the holder itself, which may be suspended. A process that reused
 * the PID would have started after the holder's last heartbeat.
 */
async function isStillHolder({ nonce, pid, modifiedMs }: Holder): Promise<boolean> {
  if (lastLookup?.nonce === nonce && nowMs() < lastLookup.expiresAtMs) return lastLookup.isHolder;
  const isHolder = ((await lookUpProcessStart(pid)) ?? Infinity) <= modifiedMs;
  lastLookup = { nonce, expiresAtMs: nowMs() + TOUCH_INTERVAL_MS, isHolder };
  return isHolder;
}

/**
 * Whether a lock's holder is gone. On this machine, its PID and start time decide. If those can't be checked, it is
 * dead once its heartbeat has stopped for a minute, unless a slower lookup finds that it still runs.
 */
async function isDead(holder: Holder, readFileClock: FileClock): Promise<boolean> {
  if (holder.machine === machineId()) {
    if (!isProcessAlive(holder.pid)) return true;
    const startTime = processStartTime(holder.pid);
    if (startTime !== undefined && holder.started !== undefined) return startTime !== holder.started;
  }
  const isHeartbeatStale = (await readFileClock()) - holder.modifiedMs > HEARTBEAT_TIMEOUT_MS;
  // On Linux, the start times above have already identified any holder that can be identified.
  if (!isHeartbeatStale || holder.machine !== machineId() || process.platform === 'linux') return isHeartbeatStale;
  return !(await isStillHolder(holder));
}

/**
 * Watches a lock that was taken before a reboot or in another container on this machine. The holder's PID can't be
 * checked, so the holder is presumed dead only if it stops touching the lock file. Inactivity is measured with a
 * monotonic clock.
 * @returns a function that calculates when an inactive holder will be presumed dead. It returns Infinity if the holder
 * is active, or isn't one to watch.
 */
function createHeartbeatWatcher(watchMs: number): (holder: Holder) => number {
  let watchedLock: { readonly holder: Holder; readonly sinceMs: number } | undefined;
  let isAlive = false;
  return (holder) => {
    const [host] = machineId().split('/');
    if (isAlive || holder.machine === machineId() || holder.machine.split('/')[0] !== host) return Infinity;
    if (watchedLock?.holder.nonce !== holder.nonce) watchedLock = { holder, sinceMs: nowMs() };
    isAlive = watchedLock.holder.modifiedMs !== holder.modifiedMs;
    return isAlive ? Infinity : watchedLock.sinceMs + watchMs;
  };
}

/**
 * Removes a dead holder's lock file, if this process wins the claim.
 * @returns whether the file is gone
 */
async function removeDeadLock(file: string, deadHolder: Holder, readFileClock: FileClock): Promise<boolean> {
  const claimFiles: string[] = [];
  for (let lastHolder = deadHolder; claimFiles.length < MAX_CLAIM_CHAIN;) {
    const claimPath = `${file}.${lastHolder.nonce}.claim`;
    claimFiles.push(claimPath);
    if (createExclusive(claimPath, randomBytes(8).toString('hex'))) {
      const currentHolder = await readHolder(file);
      if (currentHolder?.nonce === deadHolder.nonce) await fsp.rm(file, { force: true });
      for (const claimFile of claimFiles) await fsp.rm(claimFile, { force: true });
      return true;
    }
    const claimant = await readHolder(claimPath);
    if (claimant === undefined || !(await isDead(claimant, readFileClock))) return false;
    lastHolder = claimant;
  }
  return false;
}

/** Removes files that killed processes left next to the lock. These files are harmless and don't block any process. */
async function removeLeftovers(file: string, fileClockMs: number): Promise<void> {
  const dir = path.dirname(file);
  for (const name of await fsp.readdir(dir)) {
    if (!name.startsWith(`${path.basename(file)}.`)) continue;
    const { mtimeMs } = (await fsp.stat(path.join(dir, name)).catch(() => undefined)) ?? { mtimeMs: fileClockMs };
    if (fileClockMs - mtimeMs > HEARTBEAT_TIMEOUT_MS) await fsp.rm(path.join(dir, name), { force: true });
  }
}

function createHeldLock(file: string, nonce: string, onLost?: () => void): FileLock {
  /** Touches the lock file. If the file was deleted, recreates it so that other processes still see the lock. */
  const sendHeartbeat = async (): Promise<void> => {
    const holder = await readHolder(file);
    if (holder === undefined) createExclusive(file, nonce);
    else if (holder.nonce === nonce) await fsp.utimes(file, new Date(), new Date());
    else {
      clearInterval(timer);
      onLost?.();
    }
  };

  let pendingHeartbeat: Promise<void> | undefined;
  const timer = setInterval(() => {
    // A failed heartbeat doesn't affect processes on this machine, because they check our PID and start time instead.
    pendingHeartbeat = sendHeartbeat().catch(() => undefined);
  }, TOUCH_INTERVAL_MS).unref();

  const release = async (): Promise<void> => {
    clearInterval(timer);
    await pendingHeartbeat;
    if ((await readHolder(file))?.nonce === nonce) fs.rmSync(file, { force: true });
  };
  let releasePromise: Promise<void> | undefined;
  return { release: () => (releasePromise ??= release()) };
}

/** Returns the original lock file's path if `file` is in a copy of the original folder. */
export async function findOriginalLockPath(file: string): Promise<string | undefined> {
  const holder = await readHolder(file).catch(() => undefined);
  if (holder?.place === undefined || holder.place === path.resolve(file)) return undefined;
  const originalHolder = await readHolder(holder.place).catch(() => undefined);
  if (originalHolder?.nonce !== holder.nonce) return undefined;
  const stats = fs.statSync(file);
  const originalStats = fs.statSync(holder.place);
  // If the inodes match, both paths lead to the same folder, so the folder isn't a copy.
  return stats.ino === originalStats.ino && stats.dev === originalStats.dev ? undefined : holder.place;
}

/** Returns the holder's host name, if the lock is in active use from another container or machine. */
export async function findForeignHolder(file: string): Promise<string | undefined> {
  const holder = await readHolder(file).catch(() => undefined);
  if (holder === undefined || holder.pid === UNKNOWN_PID || holder.machine === machineId()) return undefined;
  return Date.now() - holder.modifiedMs < 3 * TOUCH_INTERVAL_MS ? holder.machine.split('/')[0] : undefined;
}

/**
 * The maximum time to wait for a suspended lock holder. The wait is short because a process may stay suspended for
 * hours.
 */
const SUSPENDED_TIMEOUT_MS = 1_000;

const isHolderSuspended = ({ machine, pid }: Holder): boolean => machine === machineId() && isSuspended(pid);

function createLockedError(file: string, holder: Holder, resourceName = file): HubError {
  const { pid } = holder;
  const holderName = pid === UNKNOWN_PID ? 'Another process' : `Process ${pid}`;
  if (isHolderSuspended(holder)) {
    const advice = `Resume it ("fg" in its terminal, or "kill -CONT ${pid}"), or terminate it.`;
    return new HubError('locked', `${holderName} was suspended while working on ${resourceName} (lock ${file}).`, {
      advice,
    });
  }
  const advice = 'Wait for it to finish and try again.';
  return new HubError('locked', `${holderName} is working on ${resourceName} (lock ${file}).`, { advice });
}

/** @throws HubError `locked` on timeout, or `cannot_create` or `io_failed` if the lock file can't be created */
export async function acquireLock(file: string, options: LockOptions = {}): Promise<FileLock> {
  const { timeoutMs = DEFAULT_TIMEOUT_MS, pauseMs = DEFAULT_PAUSE_MS, signal, resourceName, onLost } = options;
  const startMs = nowMs();
  const nonce = randomBytes(8).toString('hex');
  const getPresumedDeadAtMs = createHeartbeatWatcher(options.watchMs ?? 3 * TOUCH_INTERVAL_MS);
  const readFileClock = createFileClock(file);

  try {
    fs.mkdirSync(path.dirname(file), { recursive: true });
    for (;;) {
      signal?.throwIfAborted();
      if (createExclusive(file, nonce, options.survivesPowerCut)) return createHeldLock(file, nonce, onLost);

      const holder = await readHolder(file);
      if (holder === undefined) continue;
      const deadAtMs = getPresumedDeadAtMs(holder);
      // Use the same timestamp for the takeover check and the timeout check, so that a process never times out without
      // first attempting an allowed takeover.
      const now = nowMs();
      const isHolderDead = now >= deadAtMs || (await isDead(holder, readFileClock));
      if (isHolderDead && (await removeDeadLock(file, holder, readFileClock))) {
        await removeLeftovers(file, await readFileClock());
        continue;
      }

      const deadline = deadAtMs === Infinity ? startMs + timeoutMs : Math.max(startMs + timeoutMs, deadAtMs);
      if (now >= deadline || (now >= startMs + SUSPENDED_TIMEOUT_MS && isHolderSuspended(holder)))
        throw createLockedError(file, holder, resourceName);

      // Checking whether the lock file exists is much cheaper than trying to take the lock, so poll frequently only for
      // its existence.
      const nextAttemptMs = nowMs() + DEFAULT_PAUSE_MS;
      do await delay(1 + Math.random() * pauseMs, undefined, { signal });
      while (nowMs() < nextAttemptMs && fs.existsSync(file));
    }
  } catch (error) {
    if (signal?.aborted === true) throw error;
    throw toFileError(error, 'lock', file);
  }
}

export async function withLock<T>(file: string, options: LockOptions, work: () => Promise<T>): Promise<T> {
  const lock = await acquireLock(file, options);
  try {
    return await work();
  } finally {
    await lock.release();
  }
}
