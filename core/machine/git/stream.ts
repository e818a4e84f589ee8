/** Runs Git commands whose output must be read in full, no matter how large it is. */

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { HubError, onHubError } from '../../base/errors';
import { buildGitEnvironment } from './environment';
import { requireGit, startGit } from './process';
import { OFFLINE_VARIABLES } from './query';

const MAX_STDERR_LENGTH = 4096;

/**
 * Yields Git's standard output. Git is stopped if the caller stops reading.
 * @param repository the root of the working tree
 * @throws HubError `config` if Git is missing or fails
 */
export async function* streamGit(
  repository: string,
  args: readonly string[],
  options: { readonly env?: NodeJS.ProcessEnv; readonly input?: string | undefined } = {},
): AsyncGenerator<Buffer, void> {
  const program = requireGit('Git is required to find changed files. Install Git.');
  const env = { ...buildGitEnvironment(repository), ...options.env, ...OFFLINE_VARIABLES };
  const git = startGit({ program, cwd: repository, args, env, input: options.input });
  try {
    if (git.stdout) yield* git.stdout as AsyncIterable<Buffer>;
    const { exitCode, stderr, description } = await git.exit;
    const reason = exitCode === 0 ? undefined : stderr.slice(-MAX_STDERR_LENGTH).trim() || description;
    if (reason !== undefined) throw new HubError('config', `Git failed: ${reason}`);
  } finally {
    git.stop();
  }
}

/**
 * Returns all of Git's standard output.
 * @throws HubError `too_large` if the output exceeds `maxBytes`
 */
export async function readGit(
  repository: string,
  args: readonly string[],
  {
    maxBytes = Infinity,
    ...options
  }: NonNullable<Parameters<typeof streamGit>[2]> & { readonly maxBytes?: number } = {},
): Promise<string> {
  const chunks: Buffer[] = [];
  let totalBytes = 0;
  for await (const chunk of streamGit(repository, args, options)) {
    chunks.push(chunk);
    totalBytes += chunk.length;
    if (totalBytes > maxBytes)
      throw new HubError('too_large', `Git's list of files is larger than ${maxBytes / 1024 ** 2} MiB.`);
  }
  return Buffer.concat(chunks).toString();
}

/** Yields each line of Git's output, without its line feed. */
export async function* streamGitLines(...args: Parameters<typeof streamGit>): AsyncGenerator<string, void> {
  let lineParts: Buffer[] = [];
  for await (const chunk of streamGit(...args)) {
    let start = 0;
    for (let end = chunk.indexOf('\n'); end !== -1; end = chunk.indexOf('\n', start)) {
      yield Buffer.concat([...lineParts, chunk.subarray(start, end)]).toString();
      lineParts = [];
      start = end + 1;
    }
    lineParts.push(chunk.subarray(start));
  }
}

/** Splits the output of a command that was run with `-z`. */
export const splitNul = (output: string): string[] => output.split('\0').slice(0, -1);

/**
 * Returns a Git command's trimmed output, or undefined if it fails, which is how many commands say "no". A broken
 * repository is still detected, because the next Git command fails too.
 */
export const tryGit = (repository: string, args: readonly string[]): Promise<string | undefined> =>
  readGit(repository, args).then(
    (output) => output.trim(),
    onHubError(() => undefined),
  );

/** Returns the lines of Git's output, or no lines if Git fails. */
export const readGitLines = async (repository: string, args: readonly string[]): Promise<string[]> =>
  (await tryGit(repository, args))?.split('\n').filter((line) => line !== '') ?? [];

type GitReader = (repository: string, args: readonly string[], input?: string) => Promise<string>;

/** Calls `work` with a function that runs Git on a temporary index, and with the path of that index. */
export async function withTemporaryIndex<T>(work: (runOnIndex: GitReader, file: string) => Promise<T>): Promise<T> {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-check-'));
  const env = { GIT_INDEX_FILE: path.join(folder, 'index') };
  // Disable the split index, because Git would otherwise write part of the temporary index to the repository.
  const runOnIndex: GitReader = (repository, args, input) =>
    readGit(repository, ['-c', 'core.splitIndex=false', ...args], { env, input });
  try {
    return await work(runOnIndex, env.GIT_INDEX_FILE);
  } finally {
    fs.rmSync(folder, { recursive: true, force: true });
  }
}
