/** The Git commands behind the `merge=ctx` driver: its settings, and Git's own line merge. */

import { buildGitEnvironment } from './environment';
import { runGitSync } from './process';
import { queryGit } from './query';

export const hasMergeDriver = async (repository: string): Promise<boolean> =>
  (await queryGit(repository, ['config', '--local', '--get', 'merge.ctx.driver']).catch(() => '')) !== '';

/** @throws the error of `execFileSync` */
export function saveMergeDriver(gitProgram: string, repository: string, command: string): void {
  const options = { cwd: repository, env: buildGitEnvironment(repository), stdio: 'pipe' } as const;
  runGitSync(gitProgram, ['config', '--local', 'merge.ctx.driver', command], options);
}

/** @throws HubError `config` */
export const removeMergeDriver = (repository: string): Promise<string> =>
  queryGit(repository, ['config', '--local', '--remove-section', 'merge.ctx']);

export interface LineMerger {
  readonly gitProgram: string;
  /** The length of conflict markers. */
  readonly markerSize: number;
}

/**
 * Merges line by line with `git merge-file`, which writes the result to `oursFile` in whatever encoding it has.
 * @returns `failed` if Git has left the file alone, as it does with a binary file
 */
export function mergeByLines(
  { gitProgram, markerSize }: LineMerger,
  oursFile: string,
  baseFile: string,
  theirsFile: string,
): 'clean' | 'conflict' | 'failed' {
  const markerArgs = [`--marker-size=${markerSize}`, '-L', 'ours', '-L', 'base', '-L', 'theirs'];
  try {
    runGitSync(gitProgram, ['merge-file', ...markerArgs, oursFile, baseFile, theirsFile], { stdio: 'pipe' });
    return 'clean';
  } catch (error) {
    const { status } = error as { readonly status?: number | null };
    if (typeof status !== 'number') throw error;
    // The exit code is the number of conflicts, up to 127. Higher codes are errors.
    return status < 128 ? 'conflict' : 'failed';
  }
}
