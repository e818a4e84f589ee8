/** Finds the checkouts that the stop hook watches. A checkout is a whole working tree, with all of its projects. */
import fs from 'node:fs';
import path from 'node:path';
import { tryGit } from '../../core/git/stream';
import { findGitCommonDir, findGitDir, findRepositoryRoot } from '../../core/git/repository';
import { isFolderIgnored } from '../../core/git/changes';
import { hasRuleFiles } from '../../core/client/rules/has-rule-files';
import { findWorkspaceRoot, listEnclosingProjects, listNestedProjects } from '../../core/client/rules/rule-projects';
import { toRelativePath } from '../../core/machine/files/relative-path';

/** Each worktree's baseline delays the prompt. In the others, the stop hook goes by the files' modification times. */
const MAX_OTHER_WORKTREES = 4;

/** Returns the real path of the checkout around a project, if there is one. */
export async function findCheckout(projectRoot: string, home: string): Promise<string | undefined> {
  const workspaceRoot = findWorkspaceRoot(projectRoot, home);
  if (workspaceRoot === undefined) return undefined;
  const isIgnored =
    workspaceRoot === findRepositoryRoot(projectRoot) &&
    (await isFolderIgnored(workspaceRoot, toRelativePath(workspaceRoot, projectRoot)));
  return fs.realpathSync.native(isIgnored ? projectRoot : workspaceRoot);
}

/** Like {@link findCheckout}, but only if a project in it has rules. This avoids loading the rule engine. */
export async function findCheckoutWithRules(projectRoot: string, home: string): Promise<string | undefined> {
  const root = await findCheckout(projectRoot, home);
  if (root === undefined || listEnclosingProjects(projectRoot, home).some(hasRuleFiles) || hasRuleFiles(root))
    return root;
  return (await listNestedProjects(root)).length > 0 ? root : undefined;
}

/** Lists the repository's other worktrees, which the agent could enter. Prefers the most recently used ones. */
export async function listOtherWorktrees(root: string): Promise<string[]> {
  if (findRepositoryRoot(root) !== root || !fs.existsSync(path.join(findGitCommonDir(root), 'worktrees'))) return [];
  const worktreeList = (await tryGit(root, ['worktree', 'list', '--porcelain'])) ?? '';
  const readLastUseMs = (folder: string): number =>
    fs.statSync(path.join(findGitDir(folder), 'index'), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  return [...worktreeList.matchAll(/^worktree (.*)$/gm)]
    .flatMap(([, folder = '']) => (fs.existsSync(path.join(folder, '.git')) ? [fs.realpathSync.native(folder)] : []))
    .filter((folder) => folder !== root)
    .sort((a, b) => readLastUseMs(b) - readLastUseMs(a))
    .slice(0, MAX_OTHER_WORKTREES);
}
