/** A past commit can't be blamed for leaving out a file that didn't exist yet. */
import path from 'node:path';
import { groupBy } from '../../base/group-by';
import { pluralize } from '../../base/units';
import { listTreeEntries } from '../../git/committed-tree';
import type { FileViolation } from '../../rules/evaluate-change';
import type { LoggedCommit } from './branch-evidence';

interface FlaggedCommit {
  readonly commit: LoggedCommit;
  readonly violations: readonly FileViolation[];
}

/**
 * Finds the violations that are older than all the files that their check requires.
 * @param folder the project's folder in the repository
 * @param commits newest first
 * @returns those violations, and a message for each check that has any
 */
export async function findPrematureViolations(
  repository: string,
  folder: string,
  commits: readonly FlaggedCommit[],
): Promise<{ readonly violations: ReadonlySet<FileViolation>; readonly messages: readonly string[] }> {
  const violations = new Set<FileViolation>();
  const messages: string[] = [];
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
    const skipped = pluralize(commits.length - firstChangeAge - 1, 'commit');
    messages.push(`${older[0].rule.id}: Skipped ${skipped} from before ${check.pattern} existed.`);
  }
  return { violations, messages };
}
