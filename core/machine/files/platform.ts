/** All differences between operating systems, and the user folder. */
import fs from 'node:fs';
import fsp from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

/** Modes for everything that contains a secret. Windows ignores them; there, the user folder is protected. */
export const PRIVATE_DIR_MODE = 0o700;
export const PRIVATE_FILE_MODE = 0o600;

export const isWindows = process.platform === 'win32';

/** For open(2): a link in the last part of the path is an error (ELOOP), and a pipe or device does not block. */
export const NO_FOLLOW = (fs.constants.O_NOFOLLOW as number | undefined) ?? 0;
export const NO_WAIT = (fs.constants.O_NONBLOCK as number | undefined) ?? 0;

const errorCode = (error: unknown): string | undefined => (error as NodeJS.ErrnoException).code;

/** Makes a new or renamed file in `dir` survive a power cut. Windows has no such call and needs none. */
export async function syncDirectory(dir: string): Promise<void> {
  if (isWindows) return;
  const handle = await fsp.open(dir, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** The same, for code that must not yield. */
export function syncDirectorySync(dir: string): void {
  if (isWindows) return;
  const fd = fs.openSync(dir, 'r');
  try {
    fs.fsyncSync(fd);
  } finally {
    fs.closeSync(fd);
  }
}

const BUSY_ON_WINDOWS: ReadonlySet<string | undefined> = new Set(['EPERM', 'EACCES', 'EBUSY']);
const MAX_RENAME_TRIES = 10;

/** Windows refuses this while a scanner or editor has `to` open. @param check runs directly before that step */
export async function replaceFile(from: string, to: string, check?: () => void): Promise<void> {
  for (let tries = 1; ; tries++) {
    try {
      check?.();
      fs.renameSync(from, to);
      return;
    } catch (error) {
      if (!isWindows || tries === MAX_RENAME_TRIES || !BUSY_ON_WINDOWS.has(errorCode(error))) throw error;
      await delay(tries * 20);
    }
  }
}

/** Creates `dir` and its parents for this user only, and restricts an existing `dir` in the same way. */
export async function createPrivateDir(dir: string): Promise<void> {
  await fsp.mkdir(dir, { recursive: true, mode: PRIVATE_DIR_MODE });
  if (!isWindows) await fsp.chmod(dir, PRIVATE_DIR_MODE);
}

/** Whether users other than the owner may read or write it. Always false on Windows, where modes mean nothing. */
export const isOpenToOthers = (mode: number): boolean => !isWindows && (mode & 0o077) !== 0;

/** Whether the file is marked read-only. Root could still write to it, so the system would not stop us. */
export const isMarkedReadOnly = (mode: number): boolean => (mode & 0o222) === 0;

function isProgram(file: string): boolean {
  try {
    fs.accessSync(file, fs.constants.X_OK);
    return fs.statSync(file).isFile();
  } catch {
    return false; // Missing, or this user may not run it: a shell skips it too.
  }
}

/** The file that a shell runs for a command's name: the first one on PATH. */
export function findCommand(name: string, env: Readonly<Record<string, string | undefined>>): string | undefined {
  const endings = isWindows ? (env['PATHEXT'] ?? '.COM;.EXE;.BAT;.CMD').split(';') : [''];
  const folders = (env['PATH'] ?? '').split(path.delimiter).filter((dir) => dir !== '');
  return folders.flatMap((dir) => endings.map((ending) => path.join(dir, name + ending))).find(isProgram);
}

/** Whether a process with this id is running, even if it belongs to another user. */
export function isProcessAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
  } catch (error) {
    return errorCode(error) === 'EPERM';
  }
  // It was killed, but its parent has not collected it yet. In some containers the first process does so late or never.
  const state = procStat(pid)?.[0];
  return state !== 'Z' && state !== 'X';
}

/** Whether somebody has suspended the process, as with Ctrl-Z. Only Linux tells. */
export const isSuspended = (pid: number): boolean => procStat(pid)?.[0] === 'T';

/** Reads something that only Linux offers; elsewhere the host name must be enough. */
function linuxFact(read: () => string): string {
  try {
    return read();
  } catch {
    return '-';
  }
}

/** By a clock that never jumps. For `performance.now()`, Node would load nine modules. */
export const nowMs = (): number => process.uptime() * 1_000;

let machine: string | undefined;

/** `host/…`, which changes with each boot and PID namespace: whether we can check a pid that was stored earlier. */
export function machineId(): string {
  if (machine !== undefined) return machine;
  const boot = linuxFact(() => fs.readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim());
  const pids = linuxFact(() => fs.readlinkSync('/proc/self/ns/pid'));
  return (machine = `${os.hostname()}/${boot}/${pids}`);
}

/** When a process began, to detect a reused pid. Text for comparison only; `undefined` where it is expensive to get. */
export const processStartTime = (pid: number): string | undefined => procStat(pid)?.[19];

/** The fields of `/proc/<pid>/stat` (proc(5)) from the third one, the state; `undefined` if there is no such file. */
function procStat(pid: number): string[] | undefined {
  if (process.platform !== 'linux') return undefined;
  try {
    const stat = fs.readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The second field is the program's name in parentheses. It may contain anything, so count from the last
    // parenthesis.
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  } catch {
    return undefined; // The process has ended, or /proc is hidden from us.
  }
}

export type Env = Readonly<Record<string, string | undefined>>;

/** For a normalized folder. A command names many files, and `path.join` would read the whole path for each. */
export const joinNormalized = (...parts: readonly string[]): string => parts.join(path.sep);

/** ctx never changes its working folder, so a relative path keeps its meaning. */
let home: { readonly given: string; readonly resolved: string } | undefined;

/** `$CTX_HOME`, or `.ctx` in the user's home folder; or a file in it. */
export function ctxHome(env: Env, ...names: readonly string[]): string {
  const { CTX_HOME: own = '' } = env;
  const given = own === '' ? joinNormalized(userHome(env), '.ctx') : own;
  if (home?.given !== given) home = { given, resolved: path.resolve(given) };
  return joinNormalized(home.resolved, ...names);
}

/** The user's home folder, from the environment so that a test or a service can have its own. */
export function userHome(env: Env): string {
  const named = process.platform === 'win32' ? env['USERPROFILE'] : env['HOME'];
  return named !== undefined && named !== '' ? named : os.homedir();
}
