/**
 * Starts Git. No other file does, so Git never runs a program from the current folder, or a hook or file system monitor
 * that a repository configures. Each caller passes its own environment and limits, because those differ:
 *
 * | Caller                 | Repository      | Network       | Limits                            |
 * | ---------------------- | --------------- | ------------- | --------------------------------- |
 * | `query.ts`             | the user's      | none          | time, output                      |
 * | `stream.ts`            | the user's      | none          | none                              |
 * | `*merge-driver*.ts`    | the user's      | not used      | none                              |
 * | `follow/source-git.ts` | a rule source   | HTTPS and SSH | time, output, stops Git's helpers |
 * | `process/git.ts` (hub) | a mirror's      | any           | output, stops Git's helpers       |
 * | `cli/ci/checkout.ts`   | a CI job's copy | the code host | time, output                      |
 */

import { type ChildProcess, execFileSync, type ExecFileSyncOptions, spawn } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { HubError } from '../../base/errors';
import { type Env, isWindows } from '../files/platform';

/** The events in githooks(5) of the commands that ctx runs: it reads, fetches, and in CI, checks out, commits and pushes. */
const HOOK_EVENTS = [
  'commit-msg',
  'post-checkout',
  'post-commit',
  'post-index-change',
  'pre-auto-gc',
  'pre-commit',
  'pre-push',
  'prepare-commit-msg',
  'reference-transaction',
];
/** Programs that only one Git command would run are disabled in the code that builds that command. */
const NO_REPOSITORY_PROGRAMS = [
  'core.fsmonitor=false',
  `core.hooksPath=${os.devNull}`,
  // Newer Git also runs hooks that its configuration defines, wherever `core.hooksPath` leads.
  ...HOOK_EVENTS.map((event) => `hook.${event}.enabled=false`),
].flatMap((setting) => ['-c', setting]);
/** Overrides the user's settings that change the output that ctx parses. Each `color.<command>` wins over `color.ui`. */
const PLAIN_OUTPUT = [
  ...['ui', 'branch', 'diff', 'grep', 'status'].map((name) => `color.${name}=false`),
  ...['core.quotePath', 'diff.relative', 'grep.fullName', 'log.follow', 'log.showSignature'].map(
    (key) => `${key}=false`,
  ),
  'diff.submodule=short',
  'i18n.logOutputEncoding=UTF-8',
  'log.diffMerges=separate',
  'log.showRoot=true',
].flatMap((setting) => ['-c', setting]);
const FIXED_SETTINGS = [...NO_REPOSITORY_PROGRAMS, ...PLAIN_OUTPUT];
const MAX_STDERR_LENGTH = 64 * 1024;

export interface GitCommand {
  /** The result of {@link findGit}. */
  readonly program: string;
  readonly cwd: string;
  readonly args: readonly string[];
  /** The whole environment, which also decides whether Git may use the network. */
  readonly env: Env;
  readonly input?: string | undefined;
  /** Runs Git in its own session, so that ssh has no terminal to prompt on, and stops along with Git. */
  readonly isDetached?: boolean;
  /** Gets Git's process ID, which is also its session's if it is detached. */
  readonly onStart?: (pid: number) => void;
}

export interface GitLimits {
  readonly timeoutMs: number;
  readonly maxOutputBytes: number;
  readonly signal?: AbortSignal | undefined;
}

interface GitExit {
  /** Undefined if Git didn't start, or was ended by a signal. */
  readonly exitCode: number | undefined;
  readonly hasStarted: boolean;
  readonly stderr: string;
  /** How Git ended, for an error message if Git printed none. */
  readonly description: string;
}

export interface GitResult extends GitExit {
  readonly stdout: Buffer;
  readonly stopReason: 'timeout' | 'too_large' | 'aborted' | undefined;
}

export interface RunningGit {
  readonly stdout: ChildProcess['stdout'];
  /** Never rejects. */
  readonly exit: Promise<GitExit>;
  readonly stop: () => void;
}

function isProgram(file: string): boolean {
  if (!fs.existsSync(file)) return false;
  try {
    fs.accessSync(file, fs.constants.X_OK);
    return fs.statSync(file).isFile();
  } catch {
    return false;
  }
}

let gitCondition = (): boolean => true;

/** While the condition is false, this process works as if Git weren't installed. An untrusted workspace needs that. */
export function setGitCondition(condition: () => boolean): void {
  gitCondition = condition;
}

export const isGitEnabled = (): boolean => gitCondition();

/** Names the Git to use. The extension sets it to the one that VS Code has found. */
export const GIT_VARIABLE = 'CTX_GIT';

/** Whether a path can be used as Git. A relative one could lead into the repository. */
export const isUsableGit = (file: string): boolean => path.isAbsolute(file) && isProgram(file);

/** Searches only the PATH. By default, Windows searches the current folder first, and the repository controls that. */
export function findGitOnPath(): string | undefined {
  const folders = (process.env['PATH'] ?? '').split(path.delimiter);
  return folders.map((dir) => path.join(dir, isWindows ? 'git.exe' : 'git')).find(isUsableGit);
}

export function findGit(): string | undefined {
  if (!isGitEnabled()) return undefined;
  const chosenGit = process.env[GIT_VARIABLE] ?? '';
  // A hub or a terminal can outlive the installation that its variable names.
  return isUsableGit(chosenGit) ? chosenGit : findGitOnPath();
}

/** @throws HubError `config` with the message if Git isn't installed */
export function requireGit(message: string): string {
  const program = findGit();
  if (program === undefined) throw new HubError('config', message);
  return program;
}

/** Starts Git. The caller must read its output or stop it. */
export function startGit({ program, cwd, args, env, input, isDetached = false, onStart }: GitCommand): RunningGit {
  const options = { cwd, env, detached: isDetached && !isWindows, windowsHide: true };
  // The streams are missing if this process has run out of file descriptors.
  const child: ChildProcess = spawn(program, [...FIXED_SETTINGS, ...args], options);
  if (child.pid !== undefined) onStart?.(child.pid);
  let stderr = '';
  child.stderr?.setEncoding('utf8').on('data', (text: string) => (stderr = (stderr + text).slice(-MAX_STDERR_LENGTH)));
  // Git may exit before it has read all of its input.
  child.stdin?.on('error', () => undefined).end(input);
  const exit = new Promise<GitExit>((resolve) => {
    child.on('error', ({ message }) =>
      resolve({ exitCode: undefined, hasStarted: false, stderr, description: message }),
    );
    child.once('close', (code, signal) =>
      resolve({ exitCode: code ?? undefined, hasStarted: true, stderr, description: `status ${code ?? signal ?? ''}` }),
    );
  });
  const stop = (): void => {
    // A helper that outlives Git would keep the pipes open.
    child.stdout?.destroy();
    child.stderr?.destroy();
    try {
      if (options.detached && child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
      else child.kill();
    } catch {
      // Git has already exited.
    }
  };
  return { stdout: child.stdout, exit, stop };
}

/** Runs Git until it exits or reaches a limit. The result has the output up to that point. */
export async function runGitWithLimits(command: GitCommand, limits: GitLimits): Promise<GitResult> {
  const git = startGit(command);
  let stopReason: GitResult['stopReason'];
  const stop = (reason: NonNullable<GitResult['stopReason']>): void => {
    stopReason ??= reason;
    git.stop();
  };
  const chunks: Buffer[] = [];
  let outputBytes = 0;
  git.stdout?.on('data', (chunk: Buffer) => {
    chunks.push(chunk);
    outputBytes += chunk.length;
    if (outputBytes > limits.maxOutputBytes) stop('too_large');
  });
  const timeoutSignal = AbortSignal.timeout(limits.timeoutMs);
  const onTimeout = (): void => stop('timeout');
  const onAbort = (): void => stop('aborted');
  timeoutSignal.addEventListener('abort', onTimeout);
  limits.signal?.addEventListener('abort', onAbort);
  if (limits.signal?.aborted === true) onAbort();
  const exit = await git.exit;
  timeoutSignal.removeEventListener('abort', onTimeout);
  limits.signal?.removeEventListener('abort', onAbort);
  return { ...exit, stdout: Buffer.concat(chunks, Math.min(outputBytes, limits.maxOutputBytes)), stopReason };
}

export const hasGitSucceeded = ({ exitCode, stopReason }: GitResult): boolean =>
  exitCode === 0 && stopReason === undefined;

/**
 * Runs Git and blocks until it exits.
 * @throws the error of `execFileSync`
 */
export const runGitSync = (program: string, args: readonly string[], options: ExecFileSyncOptions = {}): string =>
  execFileSync(program, [...FIXED_SETTINGS, ...args], options).toString();

/** @param runQuery runs Git in the repository, with the caller's own settings */
export const isShallowClone = async (runQuery: (args: string[]) => Promise<string | Buffer>): Promise<boolean> =>
  (await runQuery(['rev-parse', '--is-shallow-repository'])).toString().trim() === 'true';
