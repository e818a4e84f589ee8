/**
 * Finds the project that a reading command or an agent works in. That is normally a folder with `.context`, but a
 * repository that has decision records (ADRs) can be read without any setup.
 */

import path from 'node:path';
import { type Env, userHome } from '../../machine/files/platform';
import { toRelativePath } from '../../machine/files/relative-path';
import { findRepositoryRoot } from '../../machine/git/repository';
import { findProject, projectPaths, type ProjectPaths } from '../project/project-directory';
import { isInsideFolder } from '../rules/rule-projects';
import { checkRecords, type RecordSet } from './load-records';

const recordsByProject = new WeakMap<ProjectPaths, RecordSet>();

/** Returns the records as they were when the project was found, so that a command needn't check them twice. */
export const getFoundRecords = (paths: ProjectPaths): RecordSet | undefined => recordsByProject.get(paths);

/**
 * Finds the repository around `cwd`. One that contains the whole home folder, such as a dotfiles repository, is
 * ignored, because it isn't a project.
 */
export function findRepository(cwd: string, home: string): ProjectPaths | undefined {
  const root = findRepositoryRoot(cwd);
  const containsHome = root !== undefined && isInsideFolder(toRelativePath(root, path.resolve(home)));
  const isInHome = isInsideFolder(toRelativePath(path.resolve(home), path.resolve(cwd)));
  return root === undefined || (containsHome && isInHome) ? undefined : projectPaths(root);
}

/**
 * Finds the nearest folder with `.context`, or else the repository's root if that has records.
 * @param onWarning called if no project is found because every record was unreadable or skipped
 */
export async function findReadableProject(
  cwd: string,
  env: Env,
  onWarning?: (message: string) => void,
): Promise<ProjectPaths | undefined> {
  const project = findProject(cwd, userHome(env));
  const repository = project === undefined ? findRepository(cwd, userHome(env)) : undefined;
  if (repository === undefined) return project;

  const records = await checkRecords(repository, env);
  recordsByProject.set(repository, records);
  if (records.count > 0) return repository;
  for (const warning of [...records.warnings, ...records.doubts]) onWarning?.(warning);
  return undefined;
}

/** Like {@link findReadableProject}, for the folders that an agent has open. One with `.context` comes first. */
export async function findFirstProject(folders: readonly string[], env: Env): Promise<ProjectPaths | undefined> {
  let project = folders.map((folder) => findProject(folder, userHome(env))).find((found) => found !== undefined);
  for (const folder of folders) project ??= await findReadableProject(folder, env);
  return project;
}
