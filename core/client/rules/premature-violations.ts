/**
 * Finds the violations in a history replay that aren't reported, because the commit is older than the file that the
 * rule requires it to change. For example, a commit can't update a changelog that didn't exist yet.
 */

import { onHubError } from '../../base/errors';
import { type LoggedCommit, readDeletingCommits } from '../../machine/git/commit-log';
import { listTreeEntries } from '../../machine/git/committed-tree';
import type { FileViolation } from '../../rules/evaluate-change';

interface CommitResult {
  readonly commit: LoggedCommit;
  readonly violations: readonly FileViolation[];
}

/** The oldest commits of a replay, which one of a rule's checks skips. */
export interface SkippedCommits {
  readonly ruleId: string;
  readonly count: number;
  readonly requiredFiles: string;
}

export interface PrematureViolations {
  readonly violations: ReadonlySet<FileViolation>;
  readonly skippedCommits: readonly SkippedCommits[];
}

/** Limits the search of a long history. */
const MAX_DELETING_COMMITS = 500;

/** Whether a commit has such a file, or had one earlier. A release may have emptied a folder of release notes. */
async function hasEverHadFile(
  repository: string,
  commit: string,
  isWanted: (file: string) => boolean,
): Promise<boolean> {
  if ((await listTreeEntries(repository, commit)).some(({ path }) => isWanted(path))) return true;
  return (await readDeletingCommits(repository, commit, MAX_DELETING_COMMITS)).some(({ files }) =>
    files.some(isWanted),
  );
}

/**
 * Finds the violations that are older than all the files that their check requires.
 * @param folder the project's folder in the repository
 * @param commits newest first
 */
export async function findPrematureViolations(
  repository: string,
  folder: string,
  commits: readonly CommitResult[],
): Promise<PrematureViolations> {
  const violations = new Set<FileViolation>();
  const skippedCommits: SkippedCommits[] = [];
  const prefix = folder === '' ? '' : `${folder}/`;
  // A commit's age is its index, so older commits have a higher one.
  const agedViolations = commits.flatMap((commit, age) => commit.violations.map((violation) => ({ violation, age })));

  for (const [check, checkViolations] of Map.groupBy(agedViolations, ({ violation }) => violation.check)) {
    if (check.subject !== 'change' || check.isRequiredFile === undefined) continue;
    const { isRequiredFile } = check;
    const isRequired = (file: string): boolean => file.startsWith(prefix) && isRequiredFile(file.slice(prefix.length));

    const firstChangeAge = commits.findLastIndex(({ commit }) => commit.files.some(isRequired));
    const parent = commits[firstChangeAge]?.commit.parents[0];
    const older = checkViolations.filter(({ age }) => age > firstChangeAge).map(({ violation }) => violation);
    if (parent === undefined || older[0] === undefined) continue;
    // If a partial clone lacks the older history, the violations are kept.
    if (await hasEverHadFile(repository, parent, isRequired).catch(onHubError(() => true))) continue;

    for (const violation of older) violations.add(violation);
    const count = commits.length - firstChangeAge - 1;
    skippedCommits.push({ ruleId: older[0].rule.id, count, requiredFiles: check.pattern });
  }
  return { violations, skippedCommits };
}
