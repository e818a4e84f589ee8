/** Reads a change as text, to find out what it is about. Checks compare whole files instead: see `changes.ts`. */

import { HubError } from '../../base/errors';
import { buildNoProgramArgs, PLAIN_DIFF_OPTIONS, queryGit } from './query';
import { splitNul, streamGitLines } from './stream';

/** Limits for the sample of changed lines, in characters. One data file must not crowd out the other files. */
const MAX_SAMPLE_PER_FILE = 256 * 1024;
const MAX_SAMPLE = 16 * 1024 * 1024;

/** Builds `git diff` arguments that compare the working tree against the merge base of `HEAD` and `ref`. */
export async function buildDiffArgs(cwd: string, ref: string): Promise<readonly string[]> {
  if (ref.startsWith('-')) throw new HubError('usage', `"${ref}" is not a commit or branch.`);
  return buildCommitDiffArgs(cwd, (await queryGit(cwd, ['merge-base', ref, 'HEAD'])).trim());
}

/** Like {@link buildDiffArgs}, but compares against the commit with this ID itself. */
export async function buildCommitDiffArgs(cwd: string, base: string): Promise<readonly string[]> {
  // Checking a submodule for changes would run Git with the submodule's own configuration.
  return [...(await buildNoProgramArgs(cwd)), 'diff', ...PLAIN_DIFF_OPTIONS, '--ignore-submodules=dirty', base];
}

const toPathspecs = (excludedPatterns: readonly string[]): string[] => [
  ':/',
  ...excludedPatterns.map((pattern) => `:/!${pattern}`),
];

/**
 * Lists the changed and untracked files.
 * @param diffArgs see {@link buildDiffArgs}
 * @param excludedPatterns patterns of tracked files to leave out
 */
export async function listDiffFiles(
  cwd: string,
  diffArgs: readonly string[],
  excludedPatterns: readonly string[] = [],
): Promise<string[]> {
  const changedOutput = await queryGit(cwd, [...diffArgs, '--name-only', '-z', '--', ...toPathspecs(excludedPatterns)]);
  const untrackedOutput = await queryGit(cwd, ['ls-files', '--others', '--exclude-standard', '--full-name', '-z']);
  return splitNul(changedOutput + untrackedOutput);
}

/**
 * Reads a whole diff, of any size.
 * @param onRemovedLine called for every removed line
 * @returns the added and removed lines, or the first ones of each file if there are very many
 */
export async function sampleDiffLines(
  cwd: string,
  diffArgs: readonly string[],
  excludedPatterns: readonly string[] = [],
  onRemovedLine?: (line: string) => void,
): Promise<string[]> {
  const sample: string[] = [];
  let fileLength = 0;
  let totalLength = 0;
  let isInHeader = true;
  for await (const line of streamGitLines(cwd, [...diffArgs, '--unified=0', '--', ...toPathspecs(excludedPatterns)])) {
    if (line.startsWith('diff ')) {
      fileLength = 0;
      isInHeader = true;
    } else if (line.startsWith('@@')) isInHeader = false;

    if (isInHeader || !/^[+-]/.test(line)) continue;
    if (line.startsWith('-')) onRemovedLine?.(line.slice(1));

    if (fileLength + line.length > MAX_SAMPLE_PER_FILE || totalLength > MAX_SAMPLE) continue;
    sample.push(line.slice(1));
    fileLength += line.length;
    totalLength += line.length;
  }
  return sample;
}
