/** Finds the rule violations that an agent added during its turn, whether or not it has committed them. */
import fs from 'node:fs';
import path from 'node:path';
import { groupBy } from '../../core/base/group-by';
import { type LoggedCommit, readCommitLog } from '../../core/client/rules/branch-history';
import { isUncheckedFile } from '../../core/client/rules/check-project';
import { checkRepository, type RepositoryCheck } from '../../core/client/rules/check-repository';
import type { WeakenedRule } from '../../core/client/rules/check-rule-changes';
import { rebaseCheck, rebaseWeakenedRule } from '../../core/client/rules/merge-checks';
import { findBaselinesSince, findCommitAt, readHeadCommit } from '../../core/client/rules/recent-commits';
import { toRelativePath } from '../../core/machine/files/relative-path';
import { sha256Hex } from '../../core/machine/files/sha256';
import type { CommitViolation, FileViolation } from '../../core/rules/evaluate-change';
import type { RuleProblem } from '../../core/rules/model';
import type { AgentTurn, CheckoutBaseline } from './hook-state';
import { type FileFinding, selectUnknown, toFileFindings, toKnownFindings } from './known-findings';

/** File times come from a coarser clock than `Date.now`, and some file systems round them to two seconds. */
const CLOCK_TOLERANCE_MS = 20;
const ROUNDING_TOLERANCE_MS = 2_000;
/** Bounds the history that is read after the agent has switched to an old branch. */
const MAX_REPLACED_COMMITS = 500;

const toWeakeningId = ({ file, id, message }: WeakenedRule): string =>
  sha256Hex([file, id, message].join('\n')).slice(0, 12);

const listIds = ({ commitViolations, weakenedRules }: RepositoryCheck): string[] => [
  ...commitViolations.map(({ commit }) => commit.id),
  ...weakenedRules.map(toWeakeningId),
];

/** Records the violations in a checkout's uncommitted work. */
export async function recordBaseline(root: string, home: string): Promise<CheckoutBaseline> {
  const [head, check] = await Promise.all([readHeadCommit(root), checkRepository(root, { home, isComplete: true })]);
  return { root, head, known: toKnownFindings(toFileFindings(root, check.violations)), knownIds: listIds(check) };
}

/** Whether a file changed after the given time. For a deleted file, its folder shows that. */
function isChangedSince(file: string, timeMs: number): boolean {
  if (!fs.existsSync(path.dirname(file))) return isChangedSince(path.dirname(file), timeMs);
  const { ctimeMs } = fs.lstatSync(file, { throwIfNoEntry: false }) ?? fs.statSync(path.dirname(file));
  return ctimeMs >= timeMs - (ctimeMs % 1000 === 0 ? ROUNDING_TOLERANCE_MS : CLOCK_TOLERANCE_MS);
}

/** Turns findings back into violations. One that several files trigger is reported at the agent's first file. */
const toViolations = (findings: readonly FileFinding[]): FileViolation[] =>
  [...groupBy(findings, ({ violation }) => violation)].map(([violation, [first]]) => ({
    ...violation,
    file: first?.file ?? violation.file,
  }));

/** Keeps the violations in messages that the agent wrote and can still change, because they aren't pushed. */
async function selectAgentCommits(
  root: string,
  violations: readonly CommitViolation[],
  baselines: readonly string[],
  startedAt: number,
): Promise<CommitViolation[]> {
  if (violations.length === 0) return [];
  const [unpushed, replaced] = await Promise.all([
    readCommitLog(root, ['HEAD', '--not', ...baselines, '--remotes']),
    baselines.length === 0
      ? []
      : readCommitLog(root, [`--max-count=${MAX_REPLACED_COMMITS}`, ...baselines, '--not', 'HEAD']),
  ]);
  // Amending, rebasing and cherry-picking recreate the user's commits, but keep their author time.
  const isAgents = ({ authorTime, message }: LoggedCommit): boolean => {
    const originals = replaced.filter((commit) => commit.authorTime === authorTime);
    if (originals.length === 0) return authorTime >= Math.floor(startedAt / 1000);
    return originals.every((commit) => commit.message !== message);
  };
  const ids = new Set(unpushed.filter(isAgents).map(({ id }) => id));
  return violations.filter(({ commit, check }) => ids.has(commit.id) && check.needsPerson !== true);
}

/** What the agent did in one checkout and hasn't been told about. */
export interface TurnFindings {
  readonly violations: readonly (FileViolation | CommitViolation)[];
  readonly weakenedRules: readonly WeakenedRule[];
  /** Errors such as invalid rules, and the agent's files that couldn't be checked. */
  readonly problems: readonly RuleProblem[];
  /** The checkout's baseline, with these findings added. */
  readonly baseline: CheckoutBaseline;
}

/**
 * Checks one of the checkouts that the agent worked in. It has no recorded baseline if the agent created it.
 * @param folder the folder that the result's paths are relative to
 */
export async function checkTurn(
  root: string,
  { startedAt, baselines: recorded }: AgentTurn,
  { folder, home }: { readonly folder: string; readonly home: string },
): Promise<TurnFindings> {
  const start = recorded.find((baseline) => baseline.root === root);
  const head = start === undefined ? await findCommitAt(root, startedAt) : start.head;
  const baselines = startedAt === 0 ? undefined : await findBaselinesSince(root, head, startedAt);
  const all = await checkRepository(root, { home, baselines, isComplete: true });
  const findings = toFileFindings(root, all.violations);
  // The agent may have brought the user's uncommitted files along to a new worktree.
  const files = new Set(findings.map(({ file }) => file));
  const known = start?.known ?? recorded[0]?.known.filter(({ file }) => files.has(file)) ?? [];
  const knownIds = new Set((start ?? recorded[0])?.knownIds);
  // The baseline doesn't cover a rule that was added during the turn, so also skip files that the turn didn't touch.
  const isTouched = ({ file }: { readonly file: string }): boolean => isChangedSince(path.join(root, file), startedAt);
  const unreported = all.commitViolations.filter(({ commit }) => !knownIds.has(commit.id));
  const rebase = (file: string): string => toRelativePath(folder, path.join(root, file));
  const { violations, commitViolations, problems } = rebaseCheck(
    {
      ...all,
      problems: all.problems.filter((item) => item.severity === 'error' || (isUncheckedFile(item) && isTouched(item))),
      violations: toViolations(selectUnknown(root, findings, known).filter(isTouched)),
      commitViolations: await selectAgentCommits(root, unreported, baselines ?? [], startedAt),
    },
    rebase,
  );
  return {
    violations: [...violations, ...commitViolations],
    problems,
    weakenedRules: all.weakenedRules
      .filter((weakened) => !knownIds.has(toWeakeningId(weakened)) && (start !== undefined || isTouched(weakened)))
      .map((weakened) => rebaseWeakenedRule(weakened, rebase)),
    baseline: { root, head, known: toKnownFindings(findings), knownIds: listIds(all) },
  };
}
