/** Reads what past commits changed in some files. `refs` are revisions in `git log` syntax. */

import { PLAIN_LOG, queryGit } from './query';
import { parseRawLog, RAW_LOG } from './raw-log';
import { splitNul, streamGitLines, tryGit } from './stream';

/** A file's new blob, which is all zeros if the file was deleted. */
export type FileChange = readonly [blob: string, file: string, commit: string];

/**
 * Lists the changes to regular files, newest first.
 * @throws HubError `config`
 */
export async function listFileChanges(
  root: string,
  refs: readonly string[],
  pathspecs: readonly string[],
  maxCommits: number,
): Promise<FileChange[]> {
  const options = ['-m', '--root', '--relative', '--full-history', '--topo-order', `--max-count=${maxCommits}`];
  const log = await queryGit(root, [...RAW_LOG, ...options, ...refs, '--', ...pathspecs]);
  // A regular file's mode starts with `100`, and a deleted one's is all zeros.
  return parseRawLog(log)
    .filter(({ newMode }) => /^(?:100\d+|0+)$/.test(newMode))
    .map(({ newBlob, path, commit }) => [newBlob, path, commit]);
}

/**
 * Returns the input with which `readFileVersions` reads a file's versions, newest first.
 * @throws HubError `config`
 */
export const listVersionNames = (
  root: string,
  file: string,
  refs: readonly string[],
  maxCommits: number,
): Promise<string> =>
  queryGit(root, [...PLAIN_LOG, ...refs, `--max-count=${maxCommits}`, `--format=%H:./${file} %H`, '--', file]);

/**
 * Finds the files that were added or removed on either side since two commits diverged.
 * @returns undefined if Git fails
 */
export async function findAddedAndRemovedFiles(
  root: string,
  commit: string,
  otherCommit: string,
): Promise<ReadonlySet<string> | undefined> {
  const options = ['--no-renames', '--relative', '--diff-filter=AD', '--name-only', '--format=', '-z'];
  const output = await tryGit(root, [...PLAIN_LOG, ...options, `${commit}...${otherCommit}`, '--']);
  return output === undefined ? undefined : new Set(splitNul(output));
}

/**
 * Returns the patches of a commit and its ancestors, without context lines.
 * @throws HubError `config`
 */
export const readPatches = (root: string, commit: string, pathspecs: readonly string[]): Promise<string> =>
  queryGit(root, [...PLAIN_LOG, '-p', '--unified=0', '--format=', commit, '--', ...pathspecs]);

/**
 * Like {@link readPatches}, but for a history of any size. It detects renames, and lists a commit before its parents.
 */
export function streamPatchLines(root: string, pathspecs: readonly string[]): AsyncGenerator<string, void> {
  const options = ['--topo-order', '--format=', '-M', '--patch', '--unified=0'];
  return streamGitLines(root, [...PLAIN_LOG, ...options, 'HEAD', '--', ...pathspecs]);
}

interface TextChange {
  /** The commit's time, in epoch milliseconds. */
  readonly timeMs: number;
  readonly addedLines: readonly string[];
  readonly removedLines: readonly string[];
}

/** Lists the commits that add or remove a text, newest first, with the lines that have it. Lists none if Git fails. */
export async function listTextChanges(
  root: string,
  text: string,
  refs: readonly string[],
  pathspecs: readonly string[],
): Promise<TextChange[]> {
  // A stash is a merge commit, for which Git prints a patch only with `-m`.
  const options = ['-m', '--first-parent', '-p', '--unified=0', '--format=%x00%ct', `-S${text}`];
  const output = await tryGit(root, [...PLAIN_LOG, ...refs, ...options, '--', ...pathspecs]);

  // Each commit starts with a NUL and its time.
  return (output ?? '')
    .split('\0')
    .slice(1)
    .map((patch) => {
      const [seconds, ...lines] = patch.split(/\r?\n/);
      const select = (sign: string): string[] =>
        lines.filter((line) => line.startsWith(sign) && line.includes(text)).map((line) => line.slice(1));
      return { timeMs: 1_000 * Number(seconds), addedLines: select('+'), removedLines: select('-') };
    });
}
