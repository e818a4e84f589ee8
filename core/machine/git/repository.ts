/** Finds a repository's folders without running Git. */

import fs from 'node:fs';
import path from 'node:path';
import { isDirectory, walkUp } from '../files/folders';

export const isRepositoryRoot = (dir: string): boolean => fs.existsSync(path.join(dir, '.git'));

/** The root of the repository that contains `dir`. */
export const findRepositoryRoot = (dir: string): string | undefined =>
  [...walkUp(path.resolve(dir))].find(isRepositoryRoot);

/** Whether it is worth asking Git. It follows links, and also accepts a bare repository or one that a variable names. */
export function mayBeInRepository(dir: string): boolean {
  if (findRepositoryRoot(dir) !== undefined || process.env['GIT_DIR'] !== undefined) return true;
  if (!fs.existsSync(dir)) return false;
  return fs.existsSync(path.join(dir, 'HEAD')) || findRepositoryRoot(fs.realpathSync.native(dir)) !== undefined;
}

/** Returns the Git directory that contains a worktree's own `HEAD` and index. */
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

/** Returns the main worktree. A bare repository has none, and one from `--separate-git-dir` doesn't record it. */
export function findMainWorktree(commonDir: string): string | undefined {
  // A sparse checkout moves both settings to `config.worktree`.
  const files = ['config.worktree', 'config'].map((name) => path.join(commonDir, name));
  const config = files.map((file) => (fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : '')).join('\n');
  if (/^[ \t]*bare[ \t]*=[ \t]*true/im.test(config)) return undefined;
  if (path.basename(commonDir) === '.git') return path.dirname(commonDir);
  // A submodule's Git directory is inside that of its superproject.
  const folder = /^[ \t]*worktree[ \t]*=(.*)/im.exec(config)?.[1]?.trim();
  return folder === undefined ? undefined : path.resolve(commonDir, folder.replaceAll(/\\(.)|"/g, '$1'));
}

/** The names of bare repositories that say nothing about the project, as in `shop/.bare`. */
const GENERIC_FOLDER = /^\.?(?:bare|git|repo|repository)(?:\.git)?$/i;

/** Returns the folder that a bare repository is named after. It need not exist. */
function findBareHome(commonDir: string): string {
  const parent = path.dirname(commonDir);
  const isLinkedFromParent = isRepositoryRoot(parent) && findGitDir(parent) === commonDir;
  return isLinkedFromParent || GENERIC_FOLDER.test(path.basename(commonDir)) ? parent : commonDir.replace(/\.git$/, '');
}

/**
 * Returns the path that a project is named after: its root in the main worktree, or in the folder of a bare repository.
 * A linked worktree's own folder is usually named after a branch.
 */
export function findNamingRoot(root: string): string {
  const repository = findRepositoryRoot(root);
  if (repository === undefined || isDirectory(path.join(repository, '.git'))) return root;
  try {
    const commonDir = findGitCommonDir(repository);
    if (commonDir === findGitDir(repository)) return root;
    return path.join(findMainWorktree(commonDir) ?? findBareHome(commonDir), path.relative(repository, root));
  } catch {
    return root;
  }
}
