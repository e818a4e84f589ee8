/** Runs the built `ctx` as real processes for black-box tests, and creates temporary folders for them. */

import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';

/** The path to the built CLI. The mutation test runner sets $CTX_DIST to select another build. */
export const CTX = path.resolve(process.env['CTX_DIST'] ?? 'dist', 'ctx.js');

/** Whether the tests run inside VS Code, which has a different working directory and a patched `http` module. */
export const IN_EDITOR = !fs.existsSync('test/support/setup.cjs');

/**
 * The environment variables that make `ctx` processes start faster (see setup.cjs), for tests that build an environment
 * from scratch.
 */
export const CACHED_CODE: Readonly<Record<string, string>> = IN_EDITOR
  ? {}
  : {
      NODE_OPTIONS:
        process.env['NODE_OPTIONS'] ?? `--require ${JSON.stringify(path.resolve('test/support/code-cache.cjs'))}`,
      CTX_CODE_CACHE: process.env['CTX_CODE_CACHE'] ?? path.resolve('dist-test/code-cache'),
    };

/** Returns an environment that also preloads a script from test/support into each Node.js process. */
export const preloading = (script: string): { readonly NODE_OPTIONS: string } => ({
  NODE_OPTIONS: `${CACHED_CODE['NODE_OPTIONS'] ?? ''} --require ${JSON.stringify(path.resolve('test/support', script))}`,
});

const running = new Set<ChildProcess>();
// Each test bundle has its own copy of this file, and all bundles run in one process, so many listeners are added.
process.setMaxListeners(0);
process.once('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

/**
 * The exit code that `ctx` returns after SIGTERM. The code differs on Windows, which terminates a process without
 * notifying it.
 */
export const CODE_AFTER_SIGTERM = process.platform === 'win32' ? null : 0;

/** The temporary folders created so far, which {@link removeTempDirs} deletes. */
const made: string[] = [];
export function tempDir(name = 'ctx'): string {
  const dir = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), `${name}-`)));
  made.push(dir);
  return dir;
}

/** Copies a folder like `cp -a`. Without a filter, Node.js 24 drops the folders' modes, which a hub checks. */
export function copyWithModes(from: string, to: string): void {
  fs.cpSync(from, to, { recursive: true, filter: () => true });
}

/**
 * Removes the temporary folders. Call this function in an `after` hook. Any processes that a failed test left running
 * are killed first, because they would keep the test run from exiting.
 */
export function removeTempDirs(): void {
  for (const child of running) child.kill('SIGKILL');
  for (const dir of made.splice(0)) fs.rmSync(dir, { recursive: true, force: true, maxRetries: 5, retryDelay: 100 });
}

/** Returns the environment for an isolated user, without the real user's settings. */
export function userEnv(home: string, more: Record<string, string> = {}): NodeJS.ProcessEnv {
  const env: NodeJS.ProcessEnv = { ...process.env, HOME: home, USERPROFILE: home, NO_COLOR: '1', ...more };
  // ctx asks no questions in CI.
  delete env['CI'];
  // These would say that each test's repository is the branch or pull request that CI is testing.
  for (const name of ['GITHUB_REF', 'GITHUB_HEAD_REF', 'GITHUB_SHA', 'GITHUB_EVENT_PATH'])
    Reflect.deleteProperty(env, name);
  delete env['CTX_ADMIN_TOKEN'];
  delete env['CTX_HOME'];
  delete env['CODEX_HOME'];
  delete env['XDG_CONFIG_HOME'];
  delete env['APPDATA'];
  return Object.assign(env, more);
}

/** Converts Windows path separators in output to forward slashes. */
export const withSlashes = (text: string): string => text.replaceAll(path.sep, '/');

export const isWine = process.platform === 'win32' && process.env['WINEPREFIX'] !== undefined;

export const hasGit = spawnSync('git', ['--version']).status === 0;

export interface Finished {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunOptions {
  readonly cwd: string;
  readonly env?: NodeJS.ProcessEnv;
  readonly stdin?: string;
  /** A command prefix, such as `['sh', '-c', 'ulimit …; exec "$@"', 'sh']`. */
  readonly wrap?: readonly string[];
  /** The path to another build's `ctx.js`. */
  readonly program?: string;
}

export interface Running {
  readonly process: ChildProcess;
  readonly stdout: () => string;
  readonly stderr: () => string;
  readonly finished: Promise<Finished>;
  /** Waits until stdout or stderr matches the pattern, and resolves with the first match. Earlier output counts too. */
  readonly says: (pattern: RegExp, deadlineMs?: number) => Promise<RegExpExecArray>;
}

export function start(args: readonly string[], options: RunOptions): Running {
  const { wrap = [], program = CTX, env = process.env, cwd } = options;
  // A wrapper may set resource limits, which would truncate the files in the shared cache.
  const childEnv = wrap.length > 0 ? { ...env, CTX_CODE_CACHE: '' } : { ...CACHED_CODE, ...env };
  const running = run([...wrap, process.execPath, program, ...args], { cwd, env: childEnv });
  running.process.stdin?.end(options.stdin ?? '');
  return running;
}

/** The user to run the process as. Setting a user requires root. */
export interface ProcessOwner {
  readonly uid: number;
  readonly gid: number;
}

/** Runs a program, leaving its standard input open. */
export function run(
  command: readonly string[],
  options: Pick<RunOptions, 'cwd' | 'env'> & { readonly owner?: ProcessOwner | undefined },
): Running {
  const [program = process.execPath, ...words] = command;
  const child = spawn(program, words, {
    ...options.owner,
    cwd: options.cwd,
    env: options.env ?? process.env,
    stdio: ['pipe', 'pipe', 'pipe'],
  });
  running.add(child);
  child.stdin.on('error', () => undefined);
  let stdout = '';
  let stderr = '';
  const waiting = new Set<() => void>();
  const wake = (): void => waiting.forEach((check) => check());
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text;
    wake();
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text;
    wake();
  });
  const finished = new Promise<Finished>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code, signal) => {
      running.delete(child);
      resolve({ code, signal, stdout, stderr });
      wake();
    });
  });
  const says = (pattern: RegExp, deadlineMs = 20_000): Promise<RegExpExecArray> =>
    new Promise((resolve, reject) => {
      const done = (): void => {
        clearTimeout(timer);
        waiting.delete(check);
      };
      const complain = (why: string): Error =>
        new Error(`${why} before ${String(pattern)} was said\n--- stdout\n${stdout}\n--- stderr\n${stderr}`);
      const check = (): void => {
        const match = pattern.exec(stdout) ?? pattern.exec(stderr);
        if (match !== null) {
          done();
          resolve(match);
        } else if (!running.has(child)) {
          done();
          reject(complain('the process ended'));
        }
      };
      const timer = setTimeout(() => {
        done();
        reject(complain(`${deadlineMs} ms went by`));
      }, deadlineMs);
      waiting.add(check);
      check();
    });
  return { process: child, stdout: () => stdout, stderr: () => stderr, finished, says };
}

/** Runs `ctx` and waits for it to exit. */
export function ctx(args: readonly string[], options: RunOptions): Promise<Finished> {
  return start(args, options).finished;
}

const MIN_POLL_MS = 20;
const MAX_POLL_MS = 250;

/** Waits until a condition is true or a deadline passes. Tests must always use this function to wait. */
export async function until<T>(
  what: string,
  condition: () => T | undefined | false | Promise<T | undefined | false>,
  deadlineMs = 20_000,
): Promise<T> {
  const end = performance.now() + deadlineMs;
  for (;;) {
    const startedAt = performance.now();
    const value = await condition();
    if (value !== undefined && value !== false) return value;
    if (performance.now() > end) throw new Error(`${what}: not within ${deadlineMs} ms`);
    // Poll less often if the condition is expensive, such as a command or a TLS handshake.
    const pauseMs = Math.min(MAX_POLL_MS, Math.max(MIN_POLL_MS, 3 * (performance.now() - startedAt)));
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
}
