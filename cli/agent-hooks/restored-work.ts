/** Finds the work that an agent brought into a checkout but didn't write: the user's stashes and cherry-picked commits. */

import { checkRepository, type RepositoryCheck } from '../../core/client/rules/check-repository';
import { readWorkingTreeFile } from '../../core/client/rules/working-tree';
import { listCommitFiles } from '../../core/machine/git/commit-log';
import { readTrimmedFile } from '../../core/machine/git/committed-files';
import { listPickedCommits, listStashes } from '../../core/machine/git/recent-commits';
import { findRepositoryRoot } from '../../core/machine/git/repository';
import { resolveRevision } from '../../core/machine/git/revisions';
import { MAX_CHECKED_FILE_BYTES } from '../../core/rules/base/limits';

export interface RestoredWork {
  /** The check of the stash or commit alone. */
  readonly check: RepositoryCheck;
  /** The files whose changes are now in the checkout. */
  readonly files: ReadonlySet<string>;
}

interface Candidate {
  readonly commit: string;
  /** Undefined for the commit that has a stash's untracked files. */
  readonly parent: string | undefined;
  /** Whether this is a stash that is still listed. Git doesn't show whether such a stash was applied. */
  readonly isStillStashed: boolean;
}

const toLines = (text = ''): Set<string> => new Set(text.split('\n').map((line) => line.trim()));

/** Whether a file has most of a commit's changes to it. The agent may have edited the rest since. */
async function isApplied(root: string, { commit, parent }: Candidate, file: string): Promise<boolean> {
  const readLinesAt = async (revision: string | undefined): Promise<Set<string>> =>
    toLines(revision && (await readTrimmedFile(root, revision, file)));
  const [parentLines, commitLines] = await Promise.all([readLinesAt(parent), readLinesAt(commit)]);
  const currentLines = toLines(readWorkingTreeFile(root, file, MAX_CHECKED_FILE_BYTES)?.bytes.toString());

  // Judge by the added lines, or by the removed ones if the commit added none.
  const addedLines = [...commitLines].filter((line) => line !== '' && !parentLines.has(line));
  const changedLines =
    addedLines.length > 0 ? addedLines : [...parentLines].filter((line) => line !== '' && !commitLines.has(line));
  const appliedLines = changedLines.filter((line) => currentLines.has(line) === commitLines.has(line));
  return appliedLines.length >= changedLines.length / 2;
}

async function listCandidates(root: string, stashes: readonly string[], startedAt: number): Promise<Candidate[]> {
  const [pickedCommits, remainingStashes] = await Promise.all([listPickedCommits(root, startedAt), listStashes(root)]);
  const candidates: Candidate[] = [];
  // Git keeps the commits of a popped stash until it collects garbage.
  for (const commit of [...pickedCommits, ...stashes]) {
    const isStillStashed = remainingStashes.includes(commit);
    candidates.push({ commit, parent: await resolveRevision(root, `${commit}^`), isStillStashed });
    // A stash keeps its untracked files in its third parent.
    const untrackedCommit = stashes.includes(commit) ? await resolveRevision(root, `${commit}^3`) : undefined;
    if (untrackedCommit !== undefined) candidates.push({ commit: untrackedCommit, parent: undefined, isStillStashed });
  }
  return candidates;
}

/**
 * @param stashes the stashes from the start of the turn
 * @param suspectFiles the files that the agent is about to be blamed for
 */
export async function findRestoredWork(
  root: string,
  suspectFiles: ReadonlySet<string>,
  {
    stashes,
    startedAt,
    home,
  }: { readonly stashes: readonly string[]; readonly startedAt: number; readonly home: string },
): Promise<RestoredWork[]> {
  if (suspectFiles.size === 0 || findRepositoryRoot(root) !== root) return [];
  const restoredWork: RestoredWork[] = [];
  for (const candidate of await listCandidates(root, stashes, startedAt)) {
    const { commit, parent, isStillStashed } = candidate;
    const baselines = parent === undefined ? [] : [parent];
    const files = new Set<string>();
    for (const file of await listCommitFiles(root, commit, parent)) {
      if (!isStillStashed || (suspectFiles.has(file) && (await isApplied(root, candidate, file)))) files.add(file);
    }
    if (files.size === 0) continue;
    restoredWork.push({ files, check: await checkRepository(root, { home, commit, baselines }) });
  }
  return restoredWork;
}
