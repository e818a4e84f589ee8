/** Handles differences between operating systems, and locates the user's ctx folder. */

import fs from 'node:fs';
import fsp from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

/**
 * Permission modes for files and folders that contain secrets. Windows ignores these modes, but protects the user's
 * folder with ACLs.
 */
export const PRIVATE_DIR_MODE = 0o700;
export const PRIVATE_FILE_MODE = 0o600;

/** On macOS, Electron prints an error if another program runs it as Node.js with `NODE_OPTIONS` set. */
export const rejectsNodeOptions = (): boolean => process.platform === 'darwin' && 'electron' in process.versions;

export const isWindows = process.platform === 'win32';

/** Flags for open(2): fail with ELOOP if the last path component is a link, and don't block on a pipe or device. */
export const NO_FOLLOW = (fs.constants.O_NOFOLLOW as number | undefined) ?? 0;
export const NO_WAIT = (fs.constants.O_NONBLOCK as number | undefined) ?? 0;

const getErrorCode = (error: unknown): string | undefined => (error as NodeJS.ErrnoException).code;

/** Ensures that a new or renamed file in `dir` survives a power loss. Windows neither supports nor needs this step. */
export async function syncDirectory(dir: string): Promise<void> {
  if (isWindows) return;
  const handle = await fsp.open(dir, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** The synchronous version of {@link syncDirectory}. */
export function syncDirectorySync(dir: string): void {
  if (isWindows) return;
  const fd = fs.openSync(dir, 'r');
  try {
    fs.fsyncSync(fd);
  } finally {
    fs.closeSync(fd);
  }
}

const WINDOWS_BUSY_ERRORS: ReadonlySet<string | undefined> = new Set(['EPERM', 'EACCES', 'EBUSY']);
const MAX_RENAME_ATTEMPTS = 10;

/**
 * Renames a file, retrying on Windows while a virus scanner or editor has `target` open.
 * @param beforeRename runs just before the rename
 */
export async function replaceFile(source: string, target: string, beforeRename?: () => void): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      beforeRename?.();
      fs.renameSync(source, target);
      return;
    } catch (error) {
      if (!isWindows || attempt === MAX_RENAME_ATTEMPTS || !WINDOWS_BUSY_ERRORS.has(getErrorCode(error))) throw error;
      await delay(attempt * 20);
    }
  }
}

/** Creates `dir` and its parents with owner-only permissions. If `dir` already exists, restricts its permissions. */
export async function createPrivateDir(dir: string): Promise<void> {
  await fsp.mkdir(dir, { recursive: true, mode: PRIVATE_DIR_MODE });
  if (!isWindows) await fsp.chmod(dir, PRIVATE_DIR_MODE);
}

/** Whether the mode gives access to users other than the owner. Always false on Windows, which ignores modes. */
export const isOpenToOthers = (mode: number): boolean => !isWindows && (mode & 0o077) !== 0;

/** Whether the mode is read-only. We check the mode ourselves, because the OS lets root write to read-only files. */
export const isMarkedReadOnly = (mode: number): boolean => (mode & 0o222) === 0;

function isProgram(file: string): boolean {
  try {
    fs.accessSync(file, fs.constants.X_OK);
    return fs.statSync(file).isFile();
  } catch {
    return false; // The file is missing or not executable, so a shell would skip it too.
  }
}

/** Finds the executable that a shell would run for a command: the first match on the PATH. */
export function findCommand(name: string, env: Readonly<Record<string, string | undefined>>): string | undefined {
  const extensions = isWindows ? (env['PATHEXT'] ?? '.COM;.EXE;.BAT;.CMD').split(';') : [''];
  const folders = (env['PATH'] ?? '').split(path.delimiter).filter((dir) => dir !== '');
  return folders.flatMap((dir) => extensions.map((extension) => path.join(dir, name + extension))).find(isProgram);
}

const WINDOWS_PROGRAMS = { explorer: 'explorer.exe', powershell: 'System32/WindowsPowerShell/v1.0/powershell.exe' };

/** Returns a program's full path. Given only its name, Windows would search the current folder first. */
export const getWindowsProgram = (name: keyof typeof WINDOWS_PROGRAMS): string =>
  path.win32.join(process.env['SystemRoot'] ?? 'C:\\Windows', WINDOWS_PROGRAMS[name]);

/** Whether a process with this ID is running, even if it belongs to another user. */
export function isProcessAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
  } catch (error) {
    return getErrorCode(error) === 'EPERM';
  }
  // A zombie process (state `Z`) is treated as dead. In some containers, PID 1 is slow to reap zombies or never reaps
  // them.
  const state = readProcStat(pid)?.[0];
  return state !== 'Z' && state !== 'X';
}

/** Whether the process is suspended, such as by Ctrl-Z. Detected only on Linux. */
export const isSuspended = (pid: number): boolean => readProcStat(pid)?.[0] === 'T';

/** Whether this process is a background job of its terminal. Detected only on Linux. */
export function isInBackground(): boolean {
  const [, , group, , , foregroundGroup] = readProcStat(process.pid) ?? [];
  // A foreground group of -1 means that the process has no terminal.
  return foregroundGroup !== '-1' && group !== foregroundGroup;
}

/**
 * Returns the environment for the user's own editor, browser or pager. The extension's launcher sets
 * `ELECTRON_RUN_AS_NODE` for ctx, and an Electron app that inherits it starts as Node.js.
 */
export const omitRunAsNode = (env: Env): Env =>
  Object.fromEntries(Object.entries(env).filter(([name]) => name.toUpperCase() !== 'ELECTRON_RUN_AS_NODE'));

/** Reads a value that is available only on Linux. On other systems, the host name alone identifies the machine. */
function readLinuxValue(read: () => string): string {
  try {
    return read();
  } catch {
    return '-';
  }
}

/**
 * Returns monotonic time in milliseconds. Doesn't use `performance.now()`, because calling it makes Node load nine
 * modules.
 */
export const nowMs = (): number => process.uptime() * 1_000;

let cachedMachineId: string | undefined;

/**
 * Returns an ID of the form `host/…` that is unique to the current boot and PID namespace. A stored PID is meaningful
 * only if it was stored along with the same machine ID.
 */
export function machineId(): string {
  if (cachedMachineId !== undefined) return cachedMachineId;
  const bootId = readLinuxValue(() => fs.readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim());
  const pidNamespace = readLinuxValue(() => fs.readlinkSync('/proc/self/ns/pid'));
  cachedMachineId = `${os.hostname()}/${bootId}/${pidNamespace}`;
  return cachedMachineId;
}

/**
 * Returns a process's start time as an opaque value, to detect PID reuse. Returns `undefined` on systems where the
 * lookup is expensive.
 */
export const processStartTime = (pid: number): string | undefined => readProcStat(pid)?.[19];

/**
 * Returns the fields of `/proc/<pid>/stat` (proc(5)), starting with the third (state). Returns `undefined` if the file
 * is missing.
 */
function readProcStat(pid: number): string[] | undefined {
  if (process.platform !== 'linux') return undefined;
  try {
    const stat = fs.readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The second field is the program name in parentheses. The name may itself contain parentheses or any other
    // character, so look for the last closing parenthesis.
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  } catch {
    return undefined; // The process has exited, or /proc is not accessible.
  }
}

export type Env = Readonly<Record<string, string | undefined>>;

/**
 * Joins path segments that are already normalized. A command builds many paths, and `path.join` would waste time
 * normalizing each one again.
 */
export const joinNormalized = (...parts: readonly string[]): string => parts.join(path.sep);

/** The cached home path. ctx never changes its working directory, so a relative path always resolves the same way. */
let cachedHome: { readonly configuredPath: string; readonly absolutePath: string } | undefined;

/** Returns `$CTX_HOME` (by default `~/.ctx`), or a path inside it. */
export function ctxHome(env: Env, ...names: readonly string[]): string {
  const { CTX_HOME: configuredHome = '' } = env;
  const homePath = configuredHome === '' ? joinNormalized(userHome(env), '.ctx') : configuredHome;
  if (cachedHome?.configuredPath !== homePath)
    cachedHome = { configuredPath: homePath, absolutePath: path.resolve(homePath) };
  return joinNormalized(cachedHome.absolutePath, ...names);
}

/**
 * Returns the user's home folder. The path is read from the environment, so that tests and services can override it.
 */
export function userHome(env: Env): string {
  const envHome = process.platform === 'win32' ? env['USERPROFILE'] : env['HOME'];
  return envHome !== undefined && envHome !== '' ? envHome : os.homedir();
}
