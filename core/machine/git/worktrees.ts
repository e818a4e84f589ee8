/** Lists a repository's worktrees without running Git. */

import fs from 'node:fs';
import path from 'node:path';
import { isDirectory } from '../files/folders';
import { listDirectory } from '../files/regular-file';
import { findGitCommonDir, findGitDir, findMainWorktree, findRepositoryRoot } from './repository';

const toRealPath = (...parts: string[]): string => fs.realpathSync.native(path.resolve(...parts));

/**
 * Returns the worktree of an entry in `.git/worktrees`, if the two point to each other. Any folder can have a `.git`
 * file that points there, such as a copy of a worktree or an unpacked archive.
 */
function readLinkedWorktree(gitDir: string): string | undefined {
  try {
    const folder = toRealPath(gitDir, fs.readFileSync(path.join(gitDir, 'gitdir'), 'utf8').trim(), '..');
    return toRealPath(findGitDir(folder)) === toRealPath(gitDir) ? folder : undefined;
  } catch {
    return undefined; // The worktree was removed.
  }
}

/** Lists the linked worktrees, oldest first. Git writes the file `commondir` only once, so its time is their age. */
function listLinkedWorktrees(commonDir: string): readonly string[] {
  const worktrees: { folder: string; createdMs: number }[] = [];
  for (const name of listDirectory(path.join(commonDir, 'worktrees'))) {
    const gitDir = path.join(commonDir, 'worktrees', name);
    const folder = readLinkedWorktree(gitDir);
    if (folder === undefined) continue;
    const stats = fs.statSync(path.join(gitDir, 'commondir'), { throwIfNoEntry: false });
    worktrees.push({ folder, createdMs: stats?.mtimeMs ?? 0 });
  }
  return worktrees.sort((a, b) => a.createdMs - b.createdMs).map(({ folder }) => folder);
}

/** Returns the real path of the same folder in every other worktree that still exists. */
export function listOtherWorktrees(folder: string): string[] {
  const repository = findRepositoryRoot(folder);
  if (repository === undefined) return [];
  const commonDir = findGitCommonDir(repository);
  const linked = listLinkedWorktrees(commonDir);
  if (linked.length === 0) return [];

  const main = findMainWorktree(commonDir);
  const worktrees = main !== undefined && isDirectory(main) ? [toRealPath(main), ...linked] : linked;
  return worktrees
    .filter((worktree) => worktree !== toRealPath(repository))
    .map((worktree) => path.join(worktree, path.relative(repository, folder)));
}

/** Returns undefined unless the folder is in a linked worktree. `mainRoot` is undefined in a bare repository. */
export function findWorktreeLayout(root: string): { readonly mainRoot: string | undefined } | undefined {
  const repository = findRepositoryRoot(root);
  if (repository === undefined || isDirectory(path.join(repository, '.git'))) return undefined;
  try {
    const gitDir = toRealPath(findGitDir(repository));
    const commonDir = findGitCommonDir(repository);
    const isListed =
      path.dirname(gitDir) === toRealPath(commonDir, 'worktrees') &&
      readLinkedWorktree(gitDir) === toRealPath(repository);
    if (!isListed) return undefined;

    const main = findMainWorktree(commonDir);
    return { mainRoot: main && path.join(main, path.relative(repository, root)) };
  } catch {
    return undefined;
  }
}
