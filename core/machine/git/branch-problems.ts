/** Explains why ctx may be waiting for a merge into the wrong branch. Only the remote could tell for sure. */

import type { AskGit } from '../../base/ask-git';
import { shellCommand } from '../../base/shell-quote';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { rememberAnswers } from './answers';
import { type DefaultBranch, findDefaultBranch, listFetchedBranches, readCurrentBranch } from './default-branch';
import { findGitFailure } from './git-failure';
import { PROJECT_FILE, readBranchSetting, readSavedBranchSetting } from './project-settings';
import { readSnapshot } from './snapshot';

export interface BranchProblem {
  readonly problem: string;
  readonly advice: string;
}

const DEFAULT_NAMES = ['main', 'master', 'trunk'];

/**
 * Detects that the default branch was renamed on the remote, such as from `master` to `main`. A clone doesn't notice,
 * because a fetch neither moves the remote's `HEAD` nor, by default, deletes the old branch.
 */
async function findRenamedBranch(
  root: string,
  branch: DefaultBranch,
  askGit: AskGit,
): Promise<BranchProblem | undefined> {
  const { ref, name, remoteUrl } = branch;
  if (remoteUrl === undefined) return undefined;
  const remote = ref.slice('refs/remotes/'.length, -name.length - 1);
  const { branches: refs } = await askGit(readSnapshot, root);
  const fetched = listFetchedBranches(root, remoteUrl).flatMap(({ names }) => names);
  const current = await readCurrentBranch(root, askGit);

  const isSuccessor = (other: string): boolean => {
    if (other === name || !refs.has(`refs/remotes/${remote}/${other}`)) return false;
    const wasFetchedInstead = fetched.includes(other) && !fetched.includes(name);
    const isUsedInstead = other === current && !refs.has(`refs/heads/${name}`);
    return wasFetchedInstead || isUsedInstead;
  };
  const successor = DEFAULT_NAMES.find(isSuccessor);
  if (successor === undefined) return undefined;

  const command = shellCommand`git fetch --prune ${remote}`;
  return {
    problem: `this clone takes ${toSingleLine(name)} for the default branch, so drafts wait for a merge there`,
    advice: `If it was renamed to ${successor}, run ${command}, and then ${shellCommand`git remote set-head ${remote} --auto`}`,
  };
}

/** @param failure the result of {@link findGitFailure} */
export const toGitProblem = (failure: string): BranchProblem => ({
  problem: `${failure}, so ctx goes by the files in .git, and can't tell when a draft is merged`,
  advice: 'Make sure that "git status" works here, or set CTX_GIT to the path of Git.',
});

/** Finds the first reason, if any, why ctx may not know the default branch. */
export async function findBranchProblem(
  root: string,
  askGit: AskGit = rememberAnswers(),
): Promise<BranchProblem | undefined> {
  const [setting, savedSetting, branch] = await Promise.all([
    readBranchSetting(root, askGit),
    readSavedBranchSetting(root),
    findDefaultBranch(root, askGit),
  ]);
  const failure = branch === undefined ? await findGitFailure(root, askGit) : undefined;
  if (failure !== undefined) return toGitProblem(failure);

  if (setting !== savedSetting) {
    const problem = `the change to defaultBranch in ${PROJECT_FILE} isn't committed`;
    return { problem, advice: 'Commit it. Until then, ctx ignores it.' };
  }
  if (setting === undefined) return branch && findRenamedBranch(root, branch, askGit);
  if (branch !== undefined) return undefined;
  return {
    problem: `${PROJECT_FILE} names the default branch ${toSingleLine(setting)}, which this clone doesn't have`,
    advice: "Fetch it, or correct defaultBranch. Until then, ctx can't tell what is merged.",
  };
}

export const formatBranchProblem = ({ problem, advice }: BranchProblem): string =>
  `${problem.charAt(0).toUpperCase()}${problem.slice(1)}. ${advice}`;
