/** Decides whether a checkout has only what the default branch has, so that all of it may be shared as merged. */

import type { AskGit } from '../../base/ask-git';
import { isPage } from '../../documents/guides/page-names';
import type { Env } from '../files/platform';
import { listChangedFiles } from './changes';
import { type CiBuild, readCiBuild } from './ci-build';
import { type DefaultBranch, findDefaultBranch, isOnDefaultBranch, readCurrentBranch } from './default-branch';
import { readBranchSetting } from './project-settings';
import { findRepositoryRoot } from './repository';
import { findSnapshot, type GitSnapshot } from './snapshot';
import { tryGit } from './stream';

export type MergeVerdict =
  | { readonly kind: 'merged' }
  /** Neither Git nor the CI system tells. */
  | { readonly kind: 'unknown' }
  | { readonly kind: 'unmerged'; readonly defaultBranch: string | undefined };

interface CheckoutFacts {
  readonly root: string;
  readonly snapshot: GitSnapshot | undefined;
  /** Undefined for a detached commit. */
  readonly currentBranch: string | undefined;
  readonly build: CiBuild;
}

const toVerdict = (isMerged: boolean, defaultBranch: string | undefined): MergeVerdict =>
  isMerged ? { kind: 'merged' } : { kind: 'unmerged', defaultBranch };

const containsHead = async (root: string, ref: string): Promise<boolean> =>
  (await tryGit(root, ['merge-base', '--is-ancestor', 'HEAD', ref])) !== undefined;

/** Entries, ADRs, rules and imported sources are all documents. A build's other output doesn't matter. */
async function hasUncommittedDocuments(root: string, prefix: string): Promise<boolean> {
  const { files } = await listChangedFiles(findRepositoryRoot(root) ?? root, prefix.replace(/\/$/, ''), {});
  return files.some(({ path }) => path.startsWith(prefix) && isPage(path));
}

/** Judges a clone that has the default branch. */
async function isOnBranch({ root, snapshot, currentBranch, build }: CheckoutFacts, branch: DefaultBranch) {
  // Some CI systems build a pull request by merging it into their own copy of the default branch.
  if (build.isPullRequest) return branch.remoteUrl !== undefined && containsHead(root, branch.ref);
  if (currentBranch === branch.name) return true;

  // A job may fetch only its commit, and leave the branch as an earlier job fetched it.
  const isBranchBuild = build.branch === branch.name;
  if (isBranchBuild && build.commit !== undefined && build.commit === snapshot?.head) return true;

  const isCommitMerged =
    (await containsHead(root, branch.ref)) || (await containsHead(root, `refs/heads/${branch.name}`));
  // A new branch starts at a merged commit, but what was written there since isn't merged.
  return isCommitMerged && (isBranchBuild || !(await hasUncommittedDocuments(root, snapshot?.prefix ?? '')));
}

/** Judges a clone that lacks the default branch, or doesn't show which one it is. */
function judgeByNames({ snapshot, currentBranch, build }: CheckoutFacts, name: string | undefined): MergeVerdict {
  if (build.isPullRequest) return toVerdict(false, name);
  if (name === undefined) return { kind: 'unknown' };
  if (currentBranch === name) return toVerdict(true, name);

  // A step may have checked out another commit than the one that the job was started for.
  const isBuiltCommit =
    build.commit === undefined || snapshot === undefined ? currentBranch === undefined : build.commit === snapshot.head;
  const isInCi = build.branch !== undefined || build.defaultBranch !== undefined;
  if (!isInCi && currentBranch === undefined) return { kind: 'unknown' };
  return toVerdict(isBuiltCommit && build.branch === name, name);
}

/** The default branch's commits that aren't pushed yet count as merged, except in the build of a pull request. */
export async function judgeCheckout(root: string, env: Env, askGit: AskGit): Promise<MergeVerdict> {
  if (findRepositoryRoot(root) === undefined) return { kind: 'merged' };
  const [snapshot, currentBranch, branch, setting, build] = await Promise.all([
    findSnapshot(root, askGit),
    readCurrentBranch(root, askGit),
    findDefaultBranch(root, askGit),
    readBranchSetting(root, askGit),
    readCiBuild(env),
  ]);
  const facts = { root, snapshot, currentBranch, build };
  const name = setting ?? build.defaultBranch;

  if (snapshot === undefined) {
    // Git can't run, so only the files in `.git` and the CI system can tell.
    if (!build.isPullRequest && (await isOnDefaultBranch(root, askGit))) return { kind: 'merged' };
    return name === undefined && currentBranch !== undefined ? toVerdict(false, name) : judgeByNames(facts, name);
  }
  // Before the first commit, there is no other branch to merge into.
  if (snapshot.head === undefined && snapshot.branches.size === 0) return { kind: 'merged' };
  if (branch === undefined) return judgeByNames(facts, name);

  // A job that fetches only `develop` would take it for the default branch, because of its name.
  const isStated = setting !== undefined || branch.isRemoteHead === true;
  if (!isStated && name !== undefined && name !== branch.name) return judgeByNames(facts, name);
  return toVerdict(await isOnBranch(facts, branch), branch.name);
}
