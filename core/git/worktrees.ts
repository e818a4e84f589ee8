/** Lists a repository's worktrees. */
import fs from 'node:fs';
import path from 'node:path';
import { findGitCommonDir } from './repository';
import { tryGit } from './stream';

/** Returns the real paths of the other worktrees that still exist. */
export async function listOtherWorktrees(repository: string): Promise<string[]> {
  if (!fs.existsSync(path.join(findGitCommonDir(repository), 'worktrees'))) return [];
  const worktreeList = (await tryGit(repository, ['worktree', 'list', '--porcelain'])) ?? '';
  return [...worktreeList.matchAll(/^worktree (.*)$/gm)]
    .flatMap(([, folder = '']) => (fs.existsSync(path.join(folder, '.git')) ? [fs.realpathSync.native(folder)] : []))
    .filter((folder) => folder !== fs.realpathSync.native(repository));
}
