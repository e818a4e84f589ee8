/** Warns when a command has written files that Git won't commit. */

import type { ProgramIo } from '../../core/base/program-io';
import { findIgnoredFiles } from '../../core/client/project/ignored-files';
import type { ProjectPaths } from '../../core/client/project/project-directory';

export async function warnIfIgnored(
  paths: ProjectPaths,
  files: readonly string[],
  io: Pick<ProgramIo, 'stderr' | 'askGit'>,
): Promise<void> {
  const ignoreWarning = await findIgnoredFiles(paths, files, io.askGit);
  if (ignoreWarning !== undefined) io.stderr(`ctx: warning: ${ignoreWarning.problem}. ${ignoreWarning.advice}\n`);
}
