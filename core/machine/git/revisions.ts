/** Resolves names to commits, and lists branches and commits by their IDs. */

import type { AskGit } from '../../base/ask-git';
import { onHubError } from '../../base/errors';
import { askAfresh } from './answers';
import { PLAIN_LOG, queryGit } from './query';
import { findSnapshot } from './snapshot';
import { readGit, readGitLines, tryGit } from './stream';

/** The most stashes to read. It keeps the cost of reading a reflog from growing with the project's age. */
const MAX_REFLOG_COMMITS = 100;

/** @returns undefined if Git doesn't know the revision */
export const resolveRevision = (cwd: string, revision: string): Promise<string | undefined> =>
  tryGit(cwd, ['rev-parse', '--quiet', '--verify', revision]);

/** @returns undefined before the first commit, or if Git fails */
export const findHead = async (cwd: string, askGit: AskGit = askAfresh): Promise<string | undefined> =>
  (await findSnapshot(cwd, askGit))?.head;

/** @throws HubError `config` before the first commit, or if Git fails */
export const requireHead = async (cwd: string): Promise<string> => (await readGit(cwd, ['rev-parse', 'HEAD'])).trim();

/** @returns undefined if the commits have no common ancestor, or if Git fails */
export const findMergeBase = (cwd: string, commits: readonly string[]): Promise<string | undefined> =>
  tryGit(cwd, ['merge-base', ...commits]);

/** Finds the commit at which HEAD branched off a ref. The ref may be user input. */
export const findBranchPoint = (cwd: string, ref: string): Promise<string | undefined> =>
  tryGit(cwd, ['merge-base', '--end-of-options', ref, 'HEAD']);

/** Returns false if Git fails, as it does for a commit that the clone lacks. */
export const isAncestorOfHead = (cwd: string, commit: string): Promise<boolean> =>
  queryGit(cwd, ['merge-base', '--is-ancestor', commit, 'HEAD']).then(
    () => true,
    onHubError(() => false),
  );

/** Finds the current branch's last commit before a time, following only the first parent of each merge. */
export const findCommitBefore = async (cwd: string, time: string): Promise<string | undefined> =>
  (await readGitLines(cwd, ['rev-list', '-1', '--first-parent', `--before=${time}`, 'HEAD']))[0];

/**
 * Lists the latest commits that changed a folder, newest first, following only the first parent of each merge.
 * @param folder relative to the repository, or empty for all of it
 */
export async function listFolderCommits(repository: string, folder: string, maxCount: number): Promise<string[]> {
  const rangeArgs = ['--first-parent', `--max-count=${maxCount}`, 'HEAD', '--'];
  const pathspecs = folder === '' ? [] : [`:(literal)${folder}`];
  const output = await readGit(repository, ['rev-list', ...rangeArgs, ...pathspecs]);
  return output.split('\n').filter((id) => id !== '');
}

export interface Branch {
  readonly ref: string;
  /** Without the name of a remote. */
  readonly name: string;
  /** Whether it tracks a remote branch that has been deleted. */
  readonly isUpstreamGone: boolean;
}

/**
 * Lists the local branches, and then the remote ones.
 * @param commits keeps the branches that contain any of these
 */
export async function listBranches(root: string, commits: readonly string[] = []): Promise<readonly Branch[]> {
  const filters = commits.map((commit) => `--contains=${commit}`);
  const format = '--format=%(refname) %(upstream:track)';
  const lines = await readGitLines(root, ['for-each-ref', format, ...filters, 'refs/heads', 'refs/remotes']);

  const branches: Branch[] = [];
  for (const line of lines) {
    const [ref, name = ''] = /^refs\/(?:heads|remotes\/[^/]+)\/([^ ]+)/.exec(line) ?? [];
    if (ref !== undefined && name !== 'HEAD') branches.push({ ref, name, isUpstreamGone: line.endsWith(' [gone]') });
  }
  return branches;
}

/** Lists the full names of the local and remote branches whose tip is checked out. */
export const listRefsAtHead = (cwd: string): Promise<string[]> =>
  readGitLines(cwd, ['for-each-ref', '--points-at=HEAD', '--format=%(refname)', 'refs/heads', 'refs/remotes']);

/** Lists all stash commits, because `git log --all` includes only the latest stash. */
export async function listStashCommits(root: string, askGit: AskGit): Promise<readonly string[]> {
  if ((await findSnapshot(root, askGit))?.hasStash !== true) return [];
  const options = ['--walk-reflogs', `--max-count=${MAX_REFLOG_COMMITS}`, '--format=%H'];
  return askGit(readGitLines, root, [...PLAIN_LOG, ...options, 'refs/stash', '--']);
}
