/** Checks past commits against today's rules, to show how often a rule would have interrupted the team. */

import fs from 'node:fs';
import { onHubError } from '../../base/errors';
import { toRelativePath } from '../../machine/files/relative-path';
import { isShallowRepository } from '../../machine/git/baselines';
import { type LoggedCommit, readCommitLog, readListedCommits } from '../../machine/git/commit-log';
import { findRepositoryRoot } from '../../machine/git/repository';
import { findHead, listFolderCommits } from '../../machine/git/revisions';
import type { CommitViolation, FileViolation } from '../../rules/evaluate-change';
import { checkProject } from './check-project';
import type { CheckedRules } from './match-rules';
import { findPrematureViolations, type PrematureViolations } from './premature-violations';

export interface ReplayedCommit {
  readonly commit: LoggedCommit;
  readonly violations: readonly FileViolation[];
  readonly commitViolations: readonly CommitViolation[];
}

export interface HistoryReplay {
  /** Newest first. */
  readonly commits: readonly ReplayedCommit[];
  /** Why the replay is missing commits or files. */
  readonly gaps: readonly string[];
  readonly premature?: PrematureViolations;
}

export interface ReplayOptions {
  /** How many commits to replay. */
  readonly commitCount?: number | undefined;
  readonly onProgress?: ((completedCount: number, totalCount: number) => void) | undefined;
}

const DEFAULT_COMMIT_COUNT = 100;
/** The IDs are passed as arguments, and Windows limits a command line to 32 KB. */
const COMMITS_PER_LOG = 500;
/** Most of the time is spent waiting for Git. */
const CONCURRENT_COMMITS = 4;

/**
 * Checks one commit. A merge is checked as one change, together with the commits that it brings in, as the pull request
 * job would have seen it.
 */
async function replayCommit(root: string, repository: string, rules: CheckedRules, commit: LoggedCommit) {
  const baselines = commit.parents.slice(0, 1);
  const readCommits = async (): Promise<readonly LoggedCommit[]> =>
    commit.isMerge ? readCommitLog(repository, [commit.id, ...baselines.map((id) => `^${id}`)]) : [commit];
  const history = { readCommits, readBranch: () => Promise.resolve(undefined) };
  return { commit, ...(await checkProject(root, rules, { commit: commit.id, baselines, history })) };
}

/** Replays the latest commits that changed the project, following only the first parent of each merge. */
export async function replayHistory(
  projectRoot: string,
  rules: CheckedRules,
  { commitCount = DEFAULT_COMMIT_COUNT, onProgress }: ReplayOptions,
): Promise<HistoryReplay> {
  const root = fs.realpathSync.native(projectRoot);
  const repository = findRepositoryRoot(root);
  if (repository === undefined) return { commits: [], gaps: ["The project isn't in a Git repository."] };
  if ((await findHead(repository)) === undefined) return { commits: [], gaps: [] };

  const folder = toRelativePath(repository, root);
  const orderedIds = await listFolderCommits(repository, folder, commitCount);
  const commitsById = new Map<string, LoggedCommit>();
  for (let start = 0; start < orderedIds.length; start += COMMITS_PER_LOG) {
    const ids = orderedIds.slice(start, start + COMMITS_PER_LOG);
    for (const commit of await readListedCommits(repository, ids)) commitsById.set(commit.id, commit);
  }

  const loggedCommits = orderedIds.map((id) => commitsById.get(id)).filter((commit) => commit !== undefined);
  const isShallow = await isShallowRepository(repository);
  // The oldest commit of a shallow clone appears to add every file.
  const pendingCommits = loggedCommits.filter(({ parents }) => !isShallow || parents.length > 0);

  const gaps = new Set<string>();
  if (pendingCommits.length < loggedCommits.length)
    gaps.add('This is a shallow clone. For more history, run "git fetch --unshallow".');
  const commits: ReplayedCommit[] = [];
  for (let start = 0; start < pendingCommits.length; start += CONCURRENT_COMMITS) {
    onProgress?.(start, pendingCommits.length);
    const batch = pendingCommits.slice(start, start + CONCURRENT_COMMITS);
    const results = await Promise.all(batch.map((commit) => replayCommit(root, repository, rules, commit))).catch(
      onHubError(({ message }) => void gaps.add(`Older commits couldn't be read. ${message}`)),
    );
    if (results === undefined) break;
    for (const { commit, violations, commitViolations, problems } of results) {
      commits.push({ commit, violations, commitViolations });
      for (const { file, message } of problems) gaps.add(`${file}: ${message}`);
    }
  }
  return { commits, gaps: [...gaps], premature: await findPrematureViolations(repository, folder, commits) };
}
