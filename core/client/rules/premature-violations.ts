/** A past commit can't be blamed for leaving out a file that didn't exist yet. */
import path from 'node:path';
import { groupBy } from '../../base/group-by';
import { listTreeEntries } from '../../git/committed-tree';
import type { FileViolation } from '../../rules/evaluate-change';
import type { LoggedCommit } from './branch-evidence';

interface FlaggedCommit {
  readonly commit: LoggedCommit;
  readonly violations: readonly FileViolation[];
}

/** The oldest commits of a replay, which one of a rule's checks skips. */
export interface SkippedCommits {
  readonly ruleId: string;
  readonly count: number;
  readonly requiredFiles: string;
}

/**
 * Finds the violations that are older than all the files that their check requires.
 * @param folder the project's folder in the repository
 * @param commits newest first
 */
export async function findPrematureViolations(
  repository: string,
  folder: string,
  commits: readonly FlaggedCommit[],
): Promise<{ readonly violations: ReadonlySet<FileViolation>; readonly skippedCommits: readonly SkippedCommits[] }> {
  const violations = new Set<FileViolation>();
  const skippedCommits: SkippedCommits[] = [];
  const flags = commits.flatMap((commit, age) => commit.violations.map((violation) => ({ violation, age })));
  for (const [check, checkFlags] of groupBy(flags, ({ violation }) => violation.check)) {
    if (check.subject !== 'change' || check.isRequiredFile === undefined) continue;
    const { isRequiredFile } = check;
    const isRequired = (file: string): boolean => isRequiredFile(path.posix.relative(`/${folder}`, `/${file}`));
    const firstChangeAge = commits.findLastIndex(({ commit }) => commit.files.some(isRequired));
    const parent = commits[firstChangeAge]?.commit.parents[0];
    const older = checkFlags.filter(({ age }) => age > firstChangeAge).map(({ violation }) => violation);
    if (parent === undefined || older[0] === undefined) continue;
    if ((await listTreeEntries(repository, parent)).some((entry) => isRequired(entry.path))) continue;
    for (const violation of older) violations.add(violation);
    const count = commits.length - firstChangeAge - 1;
    skippedCommits.push({ ruleId: older[0].rule.id, count, requiredFiles: check.pattern });
  }
  return { violations, skippedCommits };
}
