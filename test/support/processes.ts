/** Real processes of the built `ctx` for black-box tests: short commands, hubs, and folders to run them in. */
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';

/** The built command. $CTX_DIST can name another build, which the mutants' runner uses. */
export const CTX = path.resolve(process.env['CTX_DIST'] ?? 'dist', 'ctx.js');

const CODE_CACHE = path.resolve('test/support/code-cache.cjs');
/** Tests inside VS Code run in another folder, and with another `http` than Node's. */
export const IN_EDITOR = !fs.existsSync(CODE_CACHE);

/**
 * For the environment of processes of the built `ctx`: they start faster. Left out where a test loads a file of its own or
 * limits what a process may use.
 */
export const CACHED_CODE: Readonly<Record<string, string>> = IN_EDITOR
  ? {}
  : {
      NODE_OPTIONS: `--require ${JSON.stringify(CODE_CACHE)}`,
      // Nearly every test has a new user folder.
      CTX_CODE_CACHE: process.env['CTX_CODE_CACHE'] ?? path.resolve('dist-test/code-cache'),
    };

const running = new Set<ChildProcess>();
// Every test bundle contains its own copy of this file, and all of them run in one process.
process.setMaxListeners(0);
process.once('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

/** The exit code of `ctx` after SIGTERM. Windows ends a process without notifying it. */
export const CODE_AFTER_SIGTERM = process.platform === 'win32' ? null : 0;

/** Creates a temporary folder, which {@link removeTempDirs} deletes in an `after` hook. */
const made: string[] = [];
export function tempDir(name = 'ctx'): string {
  const dir = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), `${name}-`)));
  made.push(dir);
  return dir;
}

/**
 * For an `after` hook. It first ends the processes that a failed test has left running, because they would prevent the
 * run from ending.
 */
export function removeTempDirs(): void {
  for (const child of running) child.kill('SIGKILL');
  for (const dir of made.splice(0)) fs.rmSync(dir, { recursive: true, force: true, maxRetries: 5, retryDelay: 100 });
}

/** The environment of a separate user, without settings of this machine's user. */
export function userEnv(home: string, more: Record<string, string> = {}): NodeJS.ProcessEnv {
  const env: NodeJS.ProcessEnv = { ...process.env, HOME: home, USERPROFILE: home, NO_COLOR: '1', ...more };
  delete env['CTX_ADMIN_TOKEN'];
  delete env['CTX_HOME'];
  delete env['CODEX_HOME'];
  delete env['XDG_CONFIG_HOME'];
  delete env['APPDATA'];
  return Object.assign(env, more);
}

/** Replaces the path separators of an answer with slashes, which only Windows needs. */
export const withSlashes = (text: string): string => text.replaceAll(path.sep, '/');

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
  /** Words to put before the command: `['sh', '-c', 'ulimit …; exec "$@"', 'sh']`. */
  readonly wrap?: readonly string[];
  /** The `ctx.js` of another build. */
  readonly program?: string;
}

export interface Running {
  readonly process: ChildProcess;
  readonly stdout: () => string;
  readonly stderr: () => string;
  readonly finished: Promise<Finished>;
  /** Resolves with the first match in the past or future output, standard output or error, within the deadline. */
  readonly says: (pattern: RegExp, deadlineMs?: number) => Promise<RegExpExecArray>;
}

export function start(args: readonly string[], options: RunOptions): Running {
  const { wrap = [], program = CTX, env = process.env, cwd } = options;
  const cached = wrap.length > 0 ? {} : CACHED_CODE;
  const running = run([...wrap, process.execPath, program, ...args], { cwd, env: { ...cached, ...env } });
  running.process.stdin?.end(options.stdin ?? '');
  return running;
}

/** The user that owns a process. Only root can choose it. */
export interface ProcessOwner {
  readonly uid: number;
  readonly gid: number;
}

/** Runs a program. Its standard input stays open. */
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
  const says = (pattern: RegExp, deadlineMs = 10_000): Promise<RegExpExecArray> =>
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

/** Runs `ctx` to its end. */
export function ctx(args: readonly string[], options: RunOptions): Promise<Finished> {
  return start(args, options).finished;
}

/** Waits for a condition, with a deadline. Tests must not wait in any other way. */
export async function until<T>(
  what: string,
  condition: () => T | undefined | false | Promise<T | undefined | false>,
  deadlineMs = 20_000,
): Promise<T> {
  const end = performance.now() + deadlineMs;
  for (;;) {
    const value = await condition();
    if (value !== undefined && value !== false) return value;
    if (performance.now() > end) throw new Error(`${what}: not within ${deadlineMs} ms`);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}
