/** Finds the projects whose rules apply in a monorepo. A file follows the rules of every project around it. */

import path from 'node:path';
import { toRelativePath } from '../../machine/files/relative-path';
import { findRepositoryRoot } from '../../machine/git/repository';
import { listPathspecFiles } from '../../machine/git/working-files';
import { RULES_CONFIG_FILE, RULES_DIR } from '../../rules/formats/model';
import { findProject, requireProject } from '../project/project-directory';
import { hasRuleFiles } from './has-rule-files';
import { collectParentFolders } from './parent-folders';

/** Whether a relative path with forward slashes stays inside the folder that it is relative to. */
export const isInsideFolder = (file: string): boolean => file.split('/')[0] !== '..' && !path.isAbsolute(file);

/**
 * Returns the roots of the projects that contain a folder, nearest first. The folder doesn't need to exist.
 * @throws HubError if a folder can't be read
 */
export function listEnclosingProjects(folder: string, home: string): string[] {
  const root = findProject(folder, home)?.root;
  if (root === undefined) return [];
  const isOutermost = [findRepositoryRoot(root), path.resolve(home), path.dirname(root)].includes(root);
  return isOutermost ? [root] : [root, ...listEnclosingProjects(path.dirname(root), home)];
}

/**
 * Returns the projects with rules that contain any of the files, which are relative to `topFolder`. Omits `topFolder`
 * itself.
 */
export function findProjectsOfFiles(topFolder: string, files: Iterable<string>): string[] {
  const folders = collectParentFolders(files);
  folders.delete('.');
  return [...folders].map((folder) => path.join(topFolder, folder)).filter(hasRuleFiles);
}

/** Asks Git for the projects with rules below a folder. Returns none outside a repository. */
export async function listNestedProjects(folder: string): Promise<string[]> {
  if (findRepositoryRoot(folder) === undefined) return [];
  const pathspecs = [`${RULES_DIR}/**`, RULES_CONFIG_FILE].map((name) => `:(glob)*/**/${name}`);
  return findProjectsOfFiles(folder, await listPathspecFiles(folder, pathspecs)).sort();
}

/**
 * Returns the folder that `ctx check` and `ctx rules` work in: the nearest project, or else the root of a repository
 * that has projects only in subfolders.
 * @throws HubError `config` if there is neither
 */
export async function requireRuleRoot(cwd: string, home: string): Promise<string> {
  const repository = findProject(cwd, home) === undefined ? findRepositoryRoot(cwd) : undefined;
  if (repository === undefined || repository === path.resolve(home)) return requireProject(cwd, home).root;
  return (await listNestedProjects(repository)).length > 0 ? repository : requireProject(cwd, home).root;
}

/**
 * Returns the outermost folder whose files the projects around `folder` share: the repository's root, or else the
 * outermost project. A repository that contains the whole home folder is ignored, because it is too large.
 */
export function findWorkspaceRoot(folder: string, home: string): string | undefined {
  const repository = findRepositoryRoot(folder);
  const containsHome = repository !== undefined && isInsideFolder(toRelativePath(repository, home));
  const outermostProject = listEnclosingProjects(folder, home).at(-1);
  if (repository === undefined) return outermostProject;
  return containsHome ? outermostProject : repository;
}
