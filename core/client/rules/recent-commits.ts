/** Separates the commits that were just made in this working tree from those that were pulled or checked out. */
import { findRepositoryRoot } from '../project/project-directory';
import { tryGit } from '../project/git-stream';

const MAX_REFLOG_ENTRIES = 500;
/** Matches the reflog messages of operations that create a commit. Git doesn't translate these messages. */
const CREATES_COMMIT =
  /^(?:commit|cherry-pick|revert|am)\b|^[^:]*\((?:pick|reword|edit|squash|fixup|continue)\):|: Merge made by /;

/** @returns undefined outside a Git repository and before the first commit */
export async function readHeadCommit(root: string): Promise<string | undefined> {
  const repository = findRepositoryRoot(root);
  return repository && tryGit(repository, ['rev-parse', '--quiet', '--verify', 'HEAD^{commit}']);
}

/** Returns the parents of each commit that this working tree has created since the given time. */
async function readCreatedCommits(repository: string, sinceMs: number): Promise<Map<string, string[]>> {
  const format = ['--no-show-signature', '--date=unix', '--format=%H%x00%P%x00%gd%x00%gs'];
  const reflog = await tryGit(repository, ['log', '--walk-reflogs', `-${MAX_REFLOG_ENTRIES}`, ...format, 'HEAD', '--']);
  const created = new Map<string, string[]>();
  for (const line of reflog?.split('\n') ?? []) {
    const [commit = '', parents = '', selector = '', message = ''] = line.split('\0');
    const isRecent = Number(/\{(\d+)\}/.exec(selector)?.[1]) >= Math.floor(sinceMs / 1000);
    if (isRecent && CREATES_COMMIT.test(message)) created.set(commit, parents === '' ? [] : parents.split(' '));
  }
  return created;
}

/**
 * Finds the commits to compare the working tree with, so that only work done here since `sinceMs` counts as a change.
 * @param start the commit that was checked out at that time
 * @returns undefined if HEAD hasn't moved
 */
export async function findBaselinesSince(
  root: string,
  start: string | undefined,
  sinceMs: number,
): Promise<string[] | undefined> {
  const repository = findRepositoryRoot(root);
  const head = await readHeadCommit(root);
  if (repository === undefined || head === undefined || head === start) return undefined;
  const created = await readCreatedCommits(repository, sinceMs);
  // The start commit is always a baseline, because an amend or a rebase recreates commits that are older than it.
  const baselines = new Set(start === undefined ? [] : [start]);
  const reached = new Set([head]);
  for (const commit of reached) {
    const parents = commit === start ? undefined : created.get(commit);
    if (parents === undefined) baselines.add(commit);
    for (const parent of parents ?? []) reached.add(parent);
  }
  return [...baselines];
}
