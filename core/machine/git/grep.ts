/** Searches the working tree with `git grep`, which skips ignored and binary files, and exits with 1 if nothing matches. */

import { HubError } from '../../base/errors';
import { hasGitSucceeded } from './process';
import { queryGit, runGit } from './query';
import { splitNul } from './stream';

export interface MatchingLine {
  readonly file: string;
  readonly line: number;
  readonly text: string;
}

/**
 * Lists the files below `cwd` that match any of the extended regular expressions, ignoring case.
 * @throws HubError `config`
 */
export async function listMatchingFiles(
  cwd: string,
  patterns: readonly string[],
  excludedPathspecs: readonly string[],
): Promise<string[]> {
  const format = ['--no-color', '--no-full-name', '--no-recurse-submodules', '--untracked', '-IilzE'];
  const patternArgs = patterns.flatMap((pattern) => ['-e', pattern]);
  const result = await runGit(cwd, ['grep', ...format, ...patternArgs, '--', '.', ...excludedPathspecs]);
  if ((result?.exitCode ?? 0) > 1) throw new HubError('config', '"git grep" failed.');
  return splitNul(result?.stdout.toString() ?? '');
}

/**
 * Finds the lines below `cwd` that match an extended regular expression, ignoring case. A failed search may find some.
 * @throws HubError `config` if Git reaches a limit
 */
export async function findMatchingLines(
  cwd: string,
  pattern: string,
  excludedPathspecs: readonly string[] = [],
): Promise<{ readonly lines: readonly MatchingLine[]; readonly hasFailed: boolean }> {
  const format = ['--no-color', '--no-column', '--no-full-name', '--no-recurse-submodules', '--untracked', '-IinzE'];
  const result = await runGit(cwd, ['grep', ...format, '-e', pattern, '--', '.', ...excludedPathspecs]);
  const matches = (result?.stdout.toString() ?? '').matchAll(/([^\0]+)\0(\d+)\0([^\n]*)\n/gy);
  return {
    lines: Array.from(matches, ([, file = '', line, text = '']) => ({ file, line: Number(line), text })),
    hasFailed: (result?.exitCode ?? 0) > 1,
  };
}

/**
 * Lists the repository's files that contain a whole word.
 * @throws HubError `config`, also if there are none
 */
export async function listFilesWithWord(cwd: string, word: string): Promise<string[] | undefined> {
  const args = ['grep', '--untracked', '--no-recurse-submodules', '-IlwF', '-e', word, '--', ':/'];
  return (await queryGit(cwd, args)).match(/.+/g) ?? undefined;
}

/**
 * Finds the repository's files that contain any of the texts.
 * @returns paths relative to `cwd`, or Git's error message as `failure`
 * @throws HubError `config` if Git reaches a limit
 */
export async function findFilesWithText(
  cwd: string,
  texts: readonly string[],
  excludedPathspecs: readonly string[],
): Promise<{ readonly files: readonly string[]; readonly failure?: string }> {
  const args = ['grep', '--untracked', '-lzIF', '-f', '-', '--', ':/', ...excludedPathspecs];
  const result = await runGit(cwd, ['-c', 'submodule.recurse=false', ...args], { input: texts.join('\n') });
  if (result === undefined || (!hasGitSucceeded(result) && result.exitCode !== 1))
    return { files: [], failure: result?.stderr.trim() ?? '' };
  return {
    files: result.stdout
      .toString()
      .split('\0')
      .filter((file) => file !== ''),
  };
}
