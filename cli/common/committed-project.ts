/** Finds a project whose `.context` folder is in Git but not on disk: it was deleted, or isn't checked out. */

import fs from 'node:fs';
import path from 'node:path';
import { type ProjectPaths, projectPaths } from '../../core/client/project/project-directory';
import { toRelativePath } from '../../core/machine/files/relative-path';
import { keepLiteralPaths } from '../../core/machine/git/committed-files';
import { findRepositoryRoot } from '../../core/machine/git/repository';
import { findBranchPoint } from '../../core/machine/git/revisions';
import { RULES_CONFIG_FILE, RULES_DIR } from '../../core/rules/formats/model';

/**
 * Returns the nearest project around `cwd` that has rules in the commit that a change is compared with.
 * @param base the ref that HEAD branched off, if the change includes commits
 */
export async function findCommittedProject(cwd: string, base?: string): Promise<ProjectPaths | undefined> {
  const realCwd = fs.realpathSync.native(cwd);
  const repository = findRepositoryRoot(realCwd);
  if (repository === undefined) return undefined;
  const commit = base === undefined ? 'HEAD' : await findBranchPoint(repository, base);
  const parts = toRelativePath(repository, realCwd).split('/').filter(Boolean);
  const folders = [...parts.map((_, index) => parts.slice(0, parts.length - index).join('/')), ''];
  const listRulePaths = (folder: string): string[] =>
    [RULES_DIR, RULES_CONFIG_FILE].map((name) => path.posix.join(folder, name));
  const committedPaths = await keepLiteralPaths(repository, commit ?? 'HEAD', folders.flatMap(listRulePaths));
  const projectFolder = folders.find((folder) => listRulePaths(folder).some((name) => committedPaths.includes(name)));
  return projectFolder === undefined ? undefined : projectPaths(path.join(repository, projectFolder));
}
