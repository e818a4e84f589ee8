/** Runs Git for a rule source. */
import { spawn } from 'node:child_process';
import { type ErrorCode, HubError } from '../../base/errors';
import { toSingleLine } from '../../entry/untrusted-text';
import { isWindows } from '../../machine/files/platform';
import { findGit, RUNS_NOTHING } from '../project/git';
import { withoutRepositoryVariables } from '../project/git-environment';
import type { FetchContext } from './hub-source';

const TIMEOUT_MS = 120_000;
const MAX_OUTPUT_BYTES = 16 * 1024 * 1024;

const SAFE_SETTINGS = [...RUNS_NOTHING, '-c', 'gc.auto=0', '-c', 'maintenance.auto=false'];
const NO_PROMPTS = { GIT_TERMINAL_PROMPT: '0', GCM_INTERACTIVE: 'never', SSH_ASKPASS_REQUIRE: 'never' };

interface GitCall {
  readonly cwd: string;
  readonly args: readonly string[];
  readonly input?: string | undefined;
  /** Whether Git may use the network, which includes downloading the files that a partial clone lacks. */
  readonly isRemote?: boolean;
}

/**
 * Runs Git on a source repository. Unlike `streamGit`, this function may use the network and reads a repository other
 * than the user's. It therefore gives Git a separate environment, limits Git's running time and output, and also stops
 * Git's child processes.
 */
export function runSourceGit({ cwd, args, input, isRemote = false }: GitCall, context: FetchContext): Promise<Buffer> {
  const git = findGit();
  if (git === undefined) throw new HubError('config', 'Following a Git repository requires Git. Install it.');
  context.signal.throwIfAborted();
  // The list of allowed protocols also applies to redirects and to `insteadOf` rewrites.
  const protocols = { GIT_ALLOW_PROTOCOL: isRemote ? 'https:ssh' : 'none', GIT_NO_LAZY_FETCH: isRemote ? '0' : '1' };
  const env = { ...withoutRepositoryVariables(context.env), ...NO_PROMPTS, ...protocols, GIT_LITERAL_PATHSPECS: '1' };
  // Run Git in its own session, so that ssh has no terminal and can't prompt for a password.
  const child = spawn(git, [...SAFE_SETTINGS, ...args], { cwd, env, detached: !isWindows, windowsHide: true });
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let [size, stderr] = [0, ''];
    let failure: Error | undefined;
    const stop = (code: ErrorCode, message: string): void => {
      failure ??= new HubError(code, message);
      try {
        if (isWindows || child.pid === undefined) child.kill();
        else process.kill(-child.pid, 'SIGKILL');
      } catch {
        // Git has already exited.
      }
    };
    const onAbort = (): void => stop('going_away', 'Interrupted.');
    const timer = setTimeout(() => stop('timeout', `Git took longer than ${TIMEOUT_MS / 1000} s.`), TIMEOUT_MS);
    context.signal.addEventListener('abort', onAbort);
    child.stdout.on('data', (chunk: Buffer) => {
      size += chunk.length;
      if (size <= MAX_OUTPUT_BYTES) chunks.push(chunk);
      else stop('too_large', 'The rule folder is too large. Select a smaller one with --folder.');
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr = (stderr + text).slice(0, 2000)));
    child.stdin.on('error', () => undefined).end(input);
    child.on('error', (error) => (failure ??= new HubError('config', `Couldn't run Git: ${error.message}`)));
    child.on('close', (exitCode) => {
      clearTimeout(timer);
      context.signal.removeEventListener('abort', onAbort);
      if (exitCode === 0 && failure === undefined) resolve(Buffer.concat(chunks));
      else reject(failure ?? new HubError('unreachable', `Git failed: ${toSingleLine(stderr, 400)}`));
    });
  });
}
