/** Recognizes a project whose saved name is that of a worktree of a bare repository, such as "main". */

import path from 'node:path';
import { shellCommand } from '../../core/base/shell-quote';
import { getDefaultProjectName, type ProjectPaths } from '../../core/client/project/project-directory';
import { findRepositoryRoot } from '../../core/machine/git/repository';
import { findWorktreeLayout, listOtherWorktrees } from '../../core/machine/git/worktrees';
import { toProjectName } from '../../core/model/entry/entry';

export function explainWorktreeName({ root }: ProjectPaths, project: string) {
  const layout = findWorktreeLayout(root);
  if (layout === undefined || layout.mainRoot !== undefined || findRepositoryRoot(root) !== root) return undefined;
  const name = getDefaultProjectName(root);
  const folderNames = [root, ...listOtherWorktrees(root)].map((folder) => toProjectName(path.basename(folder)));
  if (project === name || !folderNames.includes(project)) return undefined;
  return {
    problem:
      `This project is named "${project}" after a worktree's folder, as earlier versions of ctx did in a bare clone. ` +
      'It keeps its name and entries, but unrelated repositories may share under the same name.',
    advice:
      `To give it its own name, run "${shellCommand`ctx init --share --project ${name}`}", ` +
      'and share its entries again: ctx share --type decision,learning,convention,task',
  };
}
