/** What the users do with Git. */

import { git } from '../../support/git';
import type { Action } from './action';
import { commitAll, pull, readBranch } from './repository';
import type { Folder, World } from './world';

/** Deletes the current branch. A clone returns to `main`, and the worktree starts a new branch. */
function leaveBranch(world: World, folder: Folder): void {
  const branch = readBranch(folder);
  if (branch === 'main') return;
  if (folder.name === 'task') git(folder, 'switch', '-q', '--no-track', '-c', world.createBranchName(), 'origin/main');
  else git(folder, 'switch', '-q', 'main');
  git(folder, 'branch', '-qD', branch);
}

/** Merges the current branch into the default branch, as a pull request does. */
function mergePullRequest(world: World, folder: Folder, how: 'merge' | 'rebase' | 'squash'): void {
  pull(world.model, folder, how === 'rebase' ? 'rebase' : 'merge');
  if (how === 'squash') {
    git(folder, 'reset', '-q', '--soft', 'origin/main');
    commitAll(folder);
  }
  git(folder, 'push', '-q', 'origin', 'HEAD:main');
  if (readBranch(folder) === 'main') return;
  leaveBranch(world, folder);
  pull(world.model, folder, 'merge');
}

export const GIT_ACTIONS = {
  commit: { weight: 3, run: (_, folder) => commitAll(folder) },
  branch: {
    weight: 5,
    canRun: (_, folder) => folder !== 'task',
    run: (world, folder) => git(folder, 'switch', '-qc', world.createBranchName()),
  },
  /** Goes from a branch to `main`, or back to the last branch. */
  switch: {
    weight: 3,
    canRun: (_, folder) => folder !== 'task',
    run: (_, folder) => {
      commitAll(folder);
      const format = '--format=%(if)%(worktreepath)%(then)%(else)%(refname:short)%(end)';
      const freeBranches = git(folder, 'branch', '--sort=version:refname', format).split('\n').filter(Boolean);
      git(folder, 'switch', '-q', freeBranches.at(-1) ?? 'main');
    },
  },
  pull: { weight: 4, run: ({ model }, folder) => pull(model, folder, 'merge') },
  'pull-rebase': { weight: 2, run: ({ model }, folder) => pull(model, folder, 'rebase') },
  fetch: { weight: 1, run: (_, folder) => git(folder, 'fetch', '-q') },
  merge: { weight: 2, run: (world, folder) => mergePullRequest(world, folder, 'merge') },
  rebase: { weight: 2, run: (world, folder) => mergePullRequest(world, folder, 'rebase') },
  squash: { weight: 3, run: (world, folder) => mergePullRequest(world, folder, 'squash') },
  abandon: {
    weight: 4,
    run: (world, folder) => {
      git(folder, 'add', '-A');
      git(folder, 'reset', '-q', '--hard', 'origin/main');
      leaveBranch(world, folder);
    },
  },
  'new-worktree': {
    weight: 4,
    canRun: (_, folder) => folder === 'task',
    run: (world) => {
      world.replaceWorktree();
      world.model.forgetFolder('task');
    },
  },
  'new-clone': {
    weight: 4,
    canRun: (model, folder) =>
      model.isShallow(folder) && !model.isOffline(folder) && model.getWishes(folder).length === 0,
    run: async (world) => {
      await world.replaceShallowClone();
      world.model.forgetFolder('dee');
    },
  },
} satisfies Record<string, Action>;
