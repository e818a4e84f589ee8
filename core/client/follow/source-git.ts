/** Runs Git for a rule source. */

import { HubError } from '../../base/errors';
import { omitRepositoryVariables } from '../../machine/git/environment';
import { requireGit, runGitWithLimits } from '../../machine/git/process';
import { toSingleLine } from '../../model/entry/untrusted-text';
import type { FetchContext } from './hub-source';

const TIMEOUT_MS = 120_000;
const MAX_OUTPUT_BYTES = 16 * 1024 * 1024;

const NO_MAINTENANCE = ['-c', 'gc.auto=0', '-c', 'maintenance.auto=false'];
const NO_PROMPTS = { GIT_TERMINAL_PROMPT: '0', GCM_INTERACTIVE: 'never', SSH_ASKPASS_REQUIRE: 'never' };

interface GitCall {
  readonly cwd: string;
  readonly args: readonly string[];
  readonly input?: string | undefined;
  /** Whether Git may use the network, which includes downloading the files that a partial clone lacks. */
  readonly isRemote?: boolean;
  /** The hash function of a new repository, whatever the user's default is. */
  readonly hash?: 'sha1' | 'sha256';
}

/**
 * Runs Git on a source repository. Unlike `streamGit`, this function may use the network and reads a repository other
 * than the user's. It therefore gives Git a separate environment, limits Git's running time and output, and also stops
 * Git's child processes.
 */
export async function runSourceGit(
  { cwd, args, input, isRemote = false, hash = 'sha1' }: GitCall,
  context: FetchContext,
): Promise<Buffer> {
  const program = requireGit('Following a Git repository requires Git. Install it.');
  context.signal.throwIfAborted();

  // The list of allowed protocols also applies to redirects and to `insteadOf` rewrites.
  const protocolVariables = {
    GIT_ALLOW_PROTOCOL: isRemote ? 'https:ssh' : 'none',
    GIT_NO_LAZY_FETCH: isRemote ? '0' : '1',
  };
  const env = {
    ...omitRepositoryVariables(context.env),
    ...NO_PROMPTS,
    ...protocolVariables,
    GIT_LITERAL_PATHSPECS: '1',
    // `withTemporaryClone` recognizes one of Git's messages.
    LANGUAGE: 'en',
    GIT_DEFAULT_HASH: hash,
  };

  const { stopReason, hasStarted, exitCode, description, stdout, stderr } = await runGitWithLimits(
    { program, cwd, args: [...NO_MAINTENANCE, ...args], env, input, isDetached: true },
    { timeoutMs: TIMEOUT_MS, maxOutputBytes: MAX_OUTPUT_BYTES, signal: context.signal },
  );

  if (stopReason === 'aborted') throw new HubError('going_away', 'Interrupted.');
  if (stopReason === 'timeout') throw new HubError('timeout', `Git took longer than ${TIMEOUT_MS / 1000} s.`);
  if (stopReason === 'too_large')
    throw new HubError('too_large', 'The rule folder is too large. Select a smaller one with --folder.');
  if (!hasStarted) throw new HubError('config', `Couldn't run Git: ${description}`);
  if (exitCode !== 0) throw new HubError('unreachable', `Git failed: ${toSingleLine(stderr, 400)}`);
  return stdout;
}
