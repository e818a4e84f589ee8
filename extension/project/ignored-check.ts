/** Checks whether Git ignores the files that a command has written. Does not import `vscode`. */

import { findIgnoredFiles } from '../../core/client/project/ignored-files';
import type { ProjectPaths } from '../../core/client/project/project-directory';

/** Runs Git, so call it only in a trusted workspace. */
export type IgnoredCheck = (paths: ProjectPaths, files: readonly string[]) => Promise<void>;

/** @param warn called once per project and ignore pattern, because the user may ignore the files on purpose */
export function createIgnoredCheck(warn: (message: string) => unknown): IgnoredCheck {
  const reportedKeys = new Set<string>();
  return async (paths, files) => {
    const ignored = await findIgnoredFiles(paths, files);
    if (ignored === undefined) return;
    const key = `${paths.root}\n${ignored.advice}`;
    if (reportedKeys.has(key)) return;
    reportedKeys.add(key);
    warn(`${ignored.problem}. ${ignored.advice}`);
  };
}
