/**
 * A lock between processes of one machine: a small file that names its holder. If the holder is dead, another process
 * takes the lock over, so a kill -9 never blocks anyone. It is not designed for several machines on a shared drive:
 * there, a dead holder blocks the others for a minute.
 *
 * There is no race when a lock is taken over. To remove the file of the dead holder H, a process must first create the
 * *claim* named after H's nonce, and only one process can create it. If that claimant dies too, the right passes to the
 * claim named after *its* nonce, and so on. Nonces are never reused, so a late claim has no effect.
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
import { isProcessAlive, isSuspended, machineId, NO_FOLLOW, NO_WAIT, nowMs, processStartTime } from './platform';

export interface FileLock {
  readonly release: () => Promise<void>;
}

interface LockOptions {
  readonly deadlineMs?: number;
  readonly signal?: AbortSignal;
  readonly pauseMs?: number;
  /** For the message "Another process is working on <what>". Default: the lock file's path. */
  readonly what?: string;
  /** For a lock that is held for long: a power cut may otherwise leave an empty file, which keeps everybody waiting. */
  readonly survivesPowerCut?: boolean;
  /** How long a holder from another boot or container of this machine must be silent to count as dead. */
  readonly watchMs?: number;
  /** Called when another process took the lock over because this one seemed dead, for example after a long pause. */
  readonly onLost?: () => void;
}

interface Holder {
  readonly nonce: string;
  readonly pid: number;
  readonly started?: string | undefined;
  readonly machine: string;
  /** Path of the lock file when it was created. In a copy of its folder, the file is at another path. */
  readonly place?: string | undefined;
  readonly modifiedMs: number;
}

const DEFAULT_DEADLINE_MS = 10_000;
const DEFAULT_PAUSE_MS = 40;
/** A holder touches its file to show that it is alive. This matters only if pid and start time cannot be checked. */
const TOUCH_INTERVAL_MS = 5_000;
const SILENCE_IS_DEATH_MS = 60_000;
const MAX_CLAIM_CHAIN = 16;
/** A holder needs a few hundred bytes, but a repository may have planted another file in place of the lock. */
const MAX_HOLDER_BYTES = 4_096;

let ownStart: string | undefined;

/** Creates the file with this process as its holder, in one step. @returns false when it exists */
function createExclusive(file: string, nonce: string, flush = false): boolean {
  const { pid } = process;
  ownStart ??= processStartTime(pid);
  const self = { nonce, place: path.resolve(file), pid, started: ownStart, machine: machineId() };
  return createOnce(file, JSON.stringify(self), flush);
}

function parseHolder(text: string, modifiedMs: number): Holder {
  const { nonce, pid, started, machine, place } = (tryParseJson(text) ?? {}) as Partial<Record<keyof Holder, unknown>>;
  if (typeof nonce === 'string' && /^[0-9a-f]{1,64}$/.test(nonce) && typeof pid === 'number') {
    const textOf = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);
    return { nonce, pid, started: textOf(started), machine: textOf(machine) ?? '', place: textOf(place), modifiedMs };
  }
  // The file is half written or not ours, and names no process: only silence shows that its holder is dead. The time
  // replaces a nonce.
  return { nonce: Math.trunc(modifiedMs).toString(16), pid: 0, machine: '', modifiedMs };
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
    // It belongs to another user of the same working tree. Only its silence can show that it is dead.
    if (getErrno(error) === 'EACCES') return parseHolder('', (await fsp.lstat(file)).mtimeMs);
    throw error;
  }
}

/** The file system's time, which is read only when nothing else can decide. */
type FileClock = () => Promise<number>;

/** On network drives, another machine's clock may stamp the files here, so read that clock. */
const clockOf =
  (file: string): FileClock =>
  async () => {
    const probe = `${file}.${randomBytes(8).toString('hex')}.now`;
    try {
      await fsp.writeFile(probe, '');
      return (await fsp.stat(probe)).mtimeMs;
    } finally {
      await fsp.rm(probe, { force: true });
    }
  };

async function isDead(holder: Holder, clock: FileClock): Promise<boolean> {
  if (holder.machine === machineId()) {
    if (!isProcessAlive(holder.pid)) return true;
    const started = processStartTime(holder.pid);
    if (started !== undefined && holder.started !== undefined) return started !== holder.started;
  }
  return (await clock()) - holder.modifiedMs > SILENCE_IS_DEATH_MS;
}

/**
 * Watches a lock from another boot or container of this machine. Its holder may be gone, or may run where we cannot see
 * its pid. It is dead only if it never touches its file, measured by a clock that does not jump.
 * @returns when the holder will count as dead, if it stays silent
 */
function silenceWatch(watchMs: number): (holder: Holder) => number {
  let watched: { readonly holder: Holder; readonly since: number } | undefined;
  let lives = false;
  return (holder) => {
    const [host] = machineId().split('/');
    if (lives || holder.machine === machineId() || holder.machine.split('/')[0] !== host) return Infinity;
    if (watched?.holder.nonce !== holder.nonce) watched = { holder, since: nowMs() };
    lives = watched.holder.modifiedMs !== holder.modifiedMs;
    return lives ? Infinity : watched.since + watchMs;
  };
}

/** Removes a dead holder's file, if this process can get the right to do so. @returns whether that file is gone */
async function removeDead(file: string, dead: Holder, clock: FileClock): Promise<boolean> {
  const claims: string[] = [];
  for (let last = dead; claims.length < MAX_CLAIM_CHAIN;) {
    const claim = `${file}.${last.nonce}.claim`;
    claims.push(claim);
    if (createExclusive(claim, randomBytes(8).toString('hex'))) {
      const now = await readHolder(file);
      if (now?.nonce === dead.nonce) await fsp.rm(file, { force: true });
      for (const each of claims) await fsp.rm(each, { force: true });
      return true;
    }
    const claimant = await readHolder(claim);
    if (claimant === undefined || !(await isDead(claimant, clock))) return false;
    last = claimant;
  }
  return false;
}

/** Removes files that killed processes left beside the lock. Nobody waits for them. */
async function sweep(file: string, fileMs: number): Promise<void> {
  const dir = path.dirname(file);
  for (const name of await fsp.readdir(dir)) {
    if (!name.startsWith(`${path.basename(file)}.`)) continue;
    const { mtimeMs } = (await fsp.stat(path.join(dir, name)).catch(() => undefined)) ?? { mtimeMs: fileMs };
    if (fileMs - mtimeMs > SILENCE_IS_DEATH_MS) await fsp.rm(path.join(dir, name), { force: true });
  }
}

function held(file: string, nonce: string, onLost?: () => void): FileLock {
  /** Creates a deleted file again, because other processes must find it. */
  const showLife = async (): Promise<void> => {
    const holder = await readHolder(file);
    if (holder === undefined) createExclusive(file, nonce);
    else if (holder.nonce === nonce) await fsp.utimes(file, new Date(), new Date());
    else {
      clearInterval(timer);
      onLost?.();
    }
  };
  let showing: Promise<void> | undefined;
  const timer = setInterval(() => {
    // An error is harmless on this machine, where others check our pid and start time.
    showing = showLife().catch(() => undefined);
  }, TOUCH_INTERVAL_MS).unref();
  const giveBack = async (): Promise<void> => {
    clearInterval(timer);
    await showing;
    if ((await readHolder(file))?.nonce === nonce) fs.rmSync(file, { force: true });
  };
  let released: Promise<void> | undefined;
  return { release: () => (released ??= giveBack()) };
}

/** @returns the path of the original lock, if `file` came here with a copy of its folder */
export async function findOriginalLockPath(file: string): Promise<string | undefined> {
  const holder = await readHolder(file).catch(() => undefined);
  if (holder?.place === undefined || holder.place === path.resolve(file)) return undefined;
  const original = await readHolder(holder.place).catch(() => undefined);
  if (original?.nonce !== holder.nonce) return undefined;
  const [one, other] = [fs.statSync(file), fs.statSync(holder.place)];
  // Otherwise it is the same folder under another name.
  return one.ino === other.ino && one.dev === other.dev ? undefined : holder.place;
}

/** Nobody waits longer for a suspended process, which may stay so for hours. */
const SUSPENDED_MS = 1_000;

const isHeldUp = ({ machine, pid }: Holder): boolean => machine === machineId() && isSuspended(pid);

function lockedError(file: string, holder: Holder, what = file): HubError {
  const { pid } = holder;
  const who = pid === 0 ? 'Another process' : `Process ${pid}`;
  if (isHeldUp(holder)) {
    const advice = `Continue it ("fg" in its terminal, or "kill -CONT ${pid}"), or end it.`;
    return new HubError('locked', `${who} was suspended while it worked on ${what} (lock ${file}).`, { advice });
  }
  const advice = 'Wait until it is done and try again.';
  return new HubError('locked', `${who} is working on ${what} (lock ${file}).`, { advice });
}

/** @throws HubError `locked` after the deadline, `cannot_create` or `io_failed` when there can be no lock file */
export async function acquireLock(file: string, options: LockOptions = {}): Promise<FileLock> {
  const { deadlineMs = DEFAULT_DEADLINE_MS, pauseMs = DEFAULT_PAUSE_MS, signal, what, onLost } = options;
  const began = nowMs();
  const nonce = randomBytes(8).toString('hex');
  const silentAt = silenceWatch(options.watchMs ?? 3 * TOUCH_INTERVAL_MS);
  const clock = clockOf(file);
  try {
    fs.mkdirSync(path.dirname(file), { recursive: true });
    for (;;) {
      signal?.throwIfAborted();
      if (createExclusive(file, nonce, options.survivesPowerCut)) return held(file, nonce, onLost);
      const holder = await readHolder(file);
      if (holder === undefined) continue;
      const deadAt = silentAt(holder);
      // One time for both questions: whoever may take the lock over must have tried that before it gives up.
      const now = nowMs();
      if ((now >= deadAt || (await isDead(holder, clock))) && (await removeDead(file, holder, clock))) {
        await sweep(file, await clock());
        continue;
      }
      const end = deadAt === Infinity ? began + deadlineMs : Math.max(began + deadlineMs, deadAt);
      if (now >= end || (now >= began + SUSPENDED_MS && isHeldUp(holder))) throw lockedError(file, holder, what);
      // Looking whether the file is there costs much less than another attempt, so only that happens often.
      const next = nowMs() + DEFAULT_PAUSE_MS;
      do await delay(1 + Math.random() * pauseMs, undefined, { signal });
      while (nowMs() < next && fs.existsSync(file));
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
