/** Finds a repository's folders without running Git. */
import fs from 'node:fs';
import path from 'node:path';
import { isDirectory, walkUp } from '../machine/files/folders';

export const isRepositoryRoot = (dir: string): boolean => fs.existsSync(path.join(dir, '.git'));

/** The root of the repository that contains `dir`. */
export const findRepositoryRoot = (dir: string): string | undefined =>
  [...walkUp(path.resolve(dir))].find(isRepositoryRoot);

/** Returns the Git directory that holds a worktree's own `HEAD` and index. */
export function findGitDir(repository: string): string {
  const dotGitPath = path.join(repository, '.git');
  if (isDirectory(dotGitPath)) return dotGitPath;
  return path.resolve(repository, /^gitdir: (.*)/.exec(fs.readFileSync(dotGitPath, 'utf8'))?.[1] ?? '');
}

/** Returns the Git directory that all worktrees of a repository share. */
export function findGitCommonDir(repository: string): string {
  const gitDir = findGitDir(repository);
  const commonDirFile = path.join(gitDir, 'commondir');
  return fs.existsSync(commonDirFile) ? path.resolve(gitDir, fs.readFileSync(commonDirFile, 'utf8').trim()) : gitDir;
}

/** Returns the project's root in the main worktree. A linked worktree counts as the same project. */
export function findMainWorktreeRoot(root: string): string {
  const repository = findRepositoryRoot(root);
  if (repository === undefined || isDirectory(path.join(repository, '.git'))) return root;
  try {
    const commonDir = findGitCommonDir(repository);
    // A submodule is a separate repository, stored inside its superproject's Git directory.
    if (path.basename(commonDir) !== '.git') return root;
    return path.join(path.dirname(commonDir), path.relative(repository, root));
  } catch {
    return root;
  }
}

/**
 * Like {@link findMainWorktreeRoot}, but only if the main checkout's Git directory lists this worktree. Any folder can
 * have a `.git` file that points there, such as a copy of a worktree or an unpacked archive.
 */
export function findLinkedMainRoot(root: string): string | undefined {
  const [repository, mainRoot] = [findRepositoryRoot(root), findMainWorktreeRoot(root)];
  if (repository === undefined || mainRoot === root) return undefined;
  const resolve = (...parts: string[]): string => fs.realpathSync.native(path.resolve(...parts));
  try {
    const gitDir = resolve(findGitDir(repository));
    const listedFile = fs.readFileSync(path.join(gitDir, 'gitdir'), 'utf8').trim();
    const isListed =
      path.dirname(gitDir) === resolve(findGitCommonDir(repository), 'worktrees') &&
      resolve(gitDir, listedFile, '..') === resolve(repository);
    return isListed ? mainRoot : undefined;
  } catch {
    return undefined;
  }
}
