/** The Git commands behind the `merge=ctx` driver: its settings, and Git's own line merge. */

import { buildGitEnvironment } from './environment';
import { runGitSync } from './process';
import { queryGit } from './query';

export const hasMergeDriver = async (repository: string): Promise<boolean> =>
  (await queryGit(repository, ['config', '--local', '--get', 'merge.ctx.driver']).catch(() => '')) !== '';

/** @throws the error of `execFileSync` */
export function saveMergeDriver(
  gitProgram: string,
  repository: string,
  settings: { readonly name: string; readonly driver: string },
): void {
  const options = { cwd: repository, env: buildGitEnvironment(repository), stdio: 'pipe' } as const;
  for (const [name, value] of Object.entries(settings))
    runGitSync(gitProgram, ['config', '--local', `merge.ctx.${name}`, value], options);
}

/** @throws HubError `config` */
export const removeMergeDriver = (repository: string): Promise<string> =>
  queryGit(repository, ['config', '--local', '--remove-section', 'merge.ctx']);

/**
 * Merges line by line with `git merge-file`.
 * @returns the merged text, and whether it is free of conflicts
 */
export function mergeByLines(
  gitProgram: string,
  oursFile: string,
  baseFile: string,
  theirsFile: string,
): { text: string; isClean: boolean } {
  const labelArgs = ['-L', 'ours', '-L', 'base', '-L', 'theirs'];
  try {
    return {
      text: runGitSync(gitProgram, ['merge-file', '-p', ...labelArgs, oursFile, baseFile, theirsFile]),
      isClean: true,
    };
  } catch (error) {
    const { status, stdout } = error as { readonly status?: number | null; readonly stdout?: Buffer };
    // The exit code is the number of conflicts, up to 127. Higher codes are errors.
    const isConflict = typeof status === 'number' && status < 128;
    if (isConflict && stdout !== undefined) return { text: stdout.toString(), isClean: false };
    throw error;
  }
}
