/** Tells the user that `ctx sync` and `ctx status` don't cover the projects in a monorepo's subfolders. */

import type { ProgramIo } from '../../../core/base/program-io';
import { findProject } from '../../../core/client/project/project-directory';
import { findWorkspaceRoot } from '../../../core/client/rules/rule-projects';
import { userHome } from '../../../core/machine/files/platform';
import { toRelativePath } from '../../../core/machine/files/relative-path';
import { listNestedProjectRoots } from '../../../core/machine/git/project-settings';
import { findRepositoryRoot } from '../../../core/machine/git/repository';
import { createNoticePrinter, pluralize } from '../../common/output';

const MAX_NAMED_PROJECTS = 5;

export async function warnAboutNestedProjects(command: 'sync' | 'status', io: ProgramIo): Promise<void> {
  const home = userHome(io.env);
  const folder = findProject(io.cwd, home)?.root ?? io.cwd;
  if (findRepositoryRoot(folder) === undefined || findWorkspaceRoot(folder, home) === undefined) return;
  const names = (await listNestedProjectRoots(folder)).map((root) => toRelativePath(io.cwd, root));
  if (names.length === 0) return;
  const list = names.slice(0, MAX_NAMED_PROJECTS).join(', ') + (names.length > MAX_NAMED_PROJECTS ? ', …' : '');
  createNoticePrinter(io)(
    `This leaves out ${pluralize(names.length, 'nested project')}: ${list}. Run "ctx ${command}" in ${names.length === 1 ? 'that folder' : 'each of them'}.`,
  );
}
