/**
 * Separates the commits that were just made in this working tree from those that were pulled or checked out.
 *
 * It reads Git's "reflog", the list of the moves of HEAD, in which each move has a message such as `commit: …` or
 * `pull: …`.
 */

import { findRepositoryRoot } from './repository';
import { resolveRevision } from './revisions';
import { tryGit } from './stream';

const MAX_REFLOG_ENTRIES = 500;
const MAX_STASHES = 20;
const CHERRY_PICK_MESSAGE = /^(?:cherry-pick|commit \(cherry-pick\)|am):/;
/** Matches the reflog messages of operations that create a commit. Git doesn't translate these messages. */
const NEW_COMMIT_MESSAGE =
  /^(?:commit|cherry-pick|revert|am)\b|^[^:]*\((?:pick|reword|edit|squash|fixup|continue)\):|: Merge made by /;

/** @returns undefined outside a Git repository and before the first commit */
export async function readHeadCommit(root: string): Promise<string | undefined> {
  const repository = findRepositoryRoot(root);
  return repository && resolveRevision(repository, 'HEAD^{commit}');
}

/** Reads the moves of this working tree's HEAD, newest first. */
async function readReflog(repository: string, sinceMs: number) {
  const formatArgs = ['--date=unix', '--format=%H%x00%P%x00%gd%x00%gs'];
  const reflog = await tryGit(repository, [
    'log',
    '--walk-reflogs',
    `-${MAX_REFLOG_ENTRIES}`,
    ...formatArgs,
    'HEAD',
    '--',
  ]);

  return (reflog?.split('\n') ?? [])
    .filter((line) => line !== '')
    .map((line) => {
      const [commit = '', parents = '', selector = '', message = ''] = line.split('\0');
      // The selector has the time of the move: `HEAD@{<seconds>}`.
      const isRecent = Number(/\{(\d+)\}/.exec(selector)?.[1]) >= Math.floor(sinceMs / 1000);
      return {
        commit,
        parents: parents === '' ? [] : parents.split(' '),
        isRecent,
        isNewCommit: NEW_COMMIT_MESSAGE.test(message),
        isCherryPick: CHERRY_PICK_MESSAGE.test(message),
      };
    });
}

/** Lists the IDs of the newest stashes. */
export async function listStashes(root: string): Promise<string[]> {
  const repository = findRepositoryRoot(root);
  const args = ['rev-list', '--walk-reflogs', `--max-count=${MAX_STASHES}`, 'refs/stash', '--'];
  return (repository && (await tryGit(repository, args)))?.match(/^\w+$/gm) ?? [];
}

/** Lists the commits that were cherry-picked since `sinceMs`, and were written before then or by someone else. */
export async function listPickedCommits(repository: string, sinceMs: number): Promise<string[]> {
  const [reflog, unfinishedPick] = await Promise.all([
    readReflog(repository, sinceMs),
    resolveRevision(repository, 'CHERRY_PICK_HEAD'),
  ]);
  const pickedCommits = reflog
    .filter(({ isRecent, isCherryPick }) => isRecent && isCherryPick)
    .map(({ commit }) => commit);
  if (unfinishedPick !== undefined) pickedCommits.push(unfinishedPick);
  if (pickedCommits.length === 0) return [];

  const formatArgs = ['--no-walk', '--format=%H%x00%at%x00%ae%x00%ce'];
  const log = await tryGit(repository, ['log', ...formatArgs, ...pickedCommits, '--']);
  const commits: string[] = [];
  for (const line of log?.split('\n') ?? []) {
    const [commit = '', authorTimeSeconds, authorEmail, committerEmail] = line.split('\0');
    const isOlder = Number(authorTimeSeconds) < Math.floor(sinceMs / 1000);
    if (isOlder || authorEmail !== committerEmail) commits.push(commit);
  }
  return commits;
}

/** Returns the commit that was checked out at the given time, or the first commit of a worktree that is newer. */
export async function findCommitAt(root: string, timeMs: number): Promise<string | undefined> {
  const repository = findRepositoryRoot(root);
  const reflog = repository === undefined ? [] : await readReflog(repository, timeMs);
  const entry = reflog.find(({ isRecent }) => !isRecent) ?? reflog.at(-1);
  // If even the oldest move is a commit made since then, nothing was checked out at that time.
  return entry?.isRecent === true && entry.isNewCommit ? undefined : entry?.commit;
}

/**
 * Finds the commits to compare the working tree with, so that only work done here since `sinceMs` shows as a change.
 * @param startCommit the commit that was checked out at that time
 * @returns undefined if HEAD hasn't moved
 */
export async function findBaselinesSince(
  root: string,
  startCommit: string | undefined,
  sinceMs: number,
): Promise<string[] | undefined> {
  const repository = findRepositoryRoot(root);
  const head = await readHeadCommit(root);
  if (repository === undefined || head === undefined || head === startCommit) return undefined;

  const recentEntries = (await readReflog(repository, sinceMs)).filter(
    ({ isRecent, isNewCommit }) => isRecent && isNewCommit,
  );
  const parentsByNewCommit = new Map(recentEntries.map(({ commit, parents }) => [commit, parents]));

  // The start commit is always a baseline, because an amend or a rebase recreates commits that are older than it.
  const baselines = new Set(startCommit === undefined ? [] : [startCommit]);
  // Walk back from HEAD through the new commits. Each older commit that this reaches is a baseline too.
  const reachedCommits = new Set([head]);
  for (const commit of reachedCommits) {
    const parents = commit === startCommit ? undefined : parentsByNewCommit.get(commit);
    if (parents === undefined) baselines.add(commit);
    for (const parent of parents ?? []) reachedCommits.add(parent);
  }
  return [...baselines];
}
