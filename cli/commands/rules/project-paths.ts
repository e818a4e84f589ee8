/** Converts between the paths that the user sees and the project-relative paths that rules use. */

import path from 'node:path';
import { HubError } from '../../../core/base/errors';
import { resolveExistingPart } from '../../../core/client/rules/checked-files';
import { hasRuleFiles } from '../../../core/client/rules/has-rule-files';
import { listProjectFiles } from '../../../core/client/rules/project-changes';
import {
  findProjectsOfFiles,
  findWorkspaceRoot,
  isInsideFolder,
  listEnclosingProjects,
} from '../../../core/client/rules/rule-projects';
import { isReachableDirectory } from '../../../core/machine/files/folders';
import { toRelativePath } from '../../../core/machine/files/relative-path';

/**
 * Converts an argument to a project-relative path. The path doesn't need to exist. Returns '' for the project root.
 * @throws HubError `usage` if the path is outside the project
 */
function toProjectPath(root: string, cwd: string, argument: string): string {
  const absolutePath = path.resolve(cwd, argument);
  const directPath = toRelativePath(root, absolutePath);
  // An absolute path may reach the project through a symbolic link, such as /tmp on macOS.
  const relativePath = isInsideFolder(directPath)
    ? directPath
    : toRelativePath(resolveExistingPart(root), resolveExistingPart(absolutePath));
  if (isInsideFolder(relativePath)) return relativePath;
  throw new HubError('usage', `${argument} is outside the project directory (${root}).`);
}

/**
 * Like {@link toProjectPath}, but also accepts a path elsewhere in the monorepo. Such a path starts with `../`.
 * @throws HubError `usage` if the path is outside the repository
 */
export function toWorkspacePath(root: string, cwd: string, argument: string, home: string): string {
  const workspaceRoot = findWorkspaceRoot(root, home) ?? root;
  return toRelativePath(root, path.join(workspaceRoot, toProjectPath(workspaceRoot, cwd, argument)));
}

/**
 * Expands each folder into its existing files plus `<folder>/*`, which represents any new file in it. A trailing slash
 * in `args` marks a folder that doesn't exist yet.
 */
export async function expandFolders(
  root: string,
  paths: readonly string[],
  args: readonly string[],
  home: string,
): Promise<string[]> {
  const isFolder = (file: string, index: number): boolean => {
    const hasTrailingSlash = ['/', path.sep].includes(args[index]?.at(-1) ?? '');
    return hasTrailingSlash || isReachableDirectory(path.join(root, file));
  };
  const folders = paths.filter(isFolder);

  // If a folder is outside this project, list the files from the monorepo's root, and then convert their paths back.
  const workspaceRoot = folders.every(isInsideFolder) ? root : (findWorkspaceRoot(root, home) ?? root);
  const existingFiles =
    folders.length === 0
      ? []
      : await listProjectFiles(workspaceRoot, folders.map(createPathRebaser(root, workspaceRoot)));
  return [
    ...paths.map((file) => (folders.includes(file) ? path.posix.join(file, '*') : file)),
    ...existingFiles.map(createPathRebaser(workspaceRoot, root)),
  ];
}

/**
 * Finds the projects with rules, other than `root`, that contain any of the files. Each one gets its own files,
 * relative to itself. Without files, finds the projects around `root`.
 */
export function findOtherProjects(
  root: string,
  files: readonly string[] | undefined,
  home: string,
): { readonly root: string; readonly files: readonly string[] | undefined }[] {
  const workspaceRoot = findWorkspaceRoot(root, home) ?? root;
  const nestedProjects = findProjectsOfFiles(workspaceRoot, (files ?? []).map(createPathRebaser(root, workspaceRoot)));
  return [...new Set([...listEnclosingProjects(root, home).filter(hasRuleFiles), ...nestedProjects])]
    .filter((project) => project !== root)
    .map((project) => ({ root: project, files: files?.map(createPathRebaser(root, project)).filter(isInsideFolder) }));
}

/** Returns a function that makes a project path relative to a folder. */
export const createPathRebaser =
  (root: string, folder: string) =>
  (file: string): string =>
    root === folder ? file : toRelativePath(folder, path.join(root, file));
