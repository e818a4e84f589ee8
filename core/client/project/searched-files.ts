/** Lists the files in which ctx looks for a project's decision records and guidelines. */

import fsp from 'node:fs/promises';
import path from 'node:path';
import type { AskGit } from '../../base/ask-git';
import { getErrno, toFileError } from '../../machine/files/file-errors';
import { askAfresh } from '../../machine/git/answers';
import { listGitFiles } from '../../machine/git/file-history';
import { compareStrings } from '../../model/context-files/fields';

/** The maximum search depth in projects that don't use Git. */
const MAX_DEPTH = 6;
const SKIPPED_FOLDER = /^(?:node_modules|\.git|\.context|\.?venv|target|dist|build|vendor)$/;

/** Lists a folder's files recursively, with `/` separators. */
export async function listFilesRecursively(
  root: string,
  skippedFolderPattern: RegExp,
  maxDepth = Infinity,
  folder = '',
): Promise<string[]> {
  const dirents = await fsp.readdir(path.join(root, folder), { withFileTypes: true }).catch((error: unknown) => {
    if (folder !== '' && ['EACCES', 'ENOENT', 'EPERM'].includes(getErrno(error) ?? '')) return [];
    throw toFileError(error, 'read', path.join(root, folder));
  });

  const files: string[] = [];
  for (const dirent of dirents.sort((a, b) => compareStrings(a.name, b.name))) {
    const relativePath = folder === '' ? dirent.name : `${folder}/${dirent.name}`;
    if (!dirent.isDirectory()) files.push(relativePath);
    else if (maxDepth > 0 && !skippedFolderPattern.test(dirent.name))
      files.push(...(await listFilesRecursively(root, skippedFolderPattern, maxDepth - 1, relativePath)));
  }
  return files;
}

/** Lists a folder's files without Git, and leaves out dependencies and build output. */
export const searchFolder = (folder: string): Promise<string[]> =>
  listFilesRecursively(folder, SKIPPED_FOLDER, MAX_DEPTH);

/** Lists the project's files, except for the ones that Git ignores. */
export const listSearchedFiles = async (root: string, askGit: AskGit = askAfresh): Promise<readonly string[]> =>
  (await askGit(listGitFiles, root)) ?? (await searchFolder(root));
