/**
 * Finds the rule violations that an agent added during its turn, whether or not it has committed them. When the turn
 * starts, a "baseline" lists the violations that are already there, so that the agent isn't blamed for them.
 */

import path from 'node:path';
import { LOOKS_BINARY_MESSAGE } from '../../core/client/rules/changed-texts';
import { checkRepository, type RepositoryCheck } from '../../core/client/rules/check-repository';
import type { WeakenedRule } from '../../core/client/rules/check-rule-changes';
import { rebaseCheck, rebaseWeakenedRule } from '../../core/client/rules/merge-checks';
import type { AddedIgnore } from '../../core/integrations/agent/notice-message';
import { toRelativePath } from '../../core/machine/files/relative-path';
import { sha256Hex } from '../../core/machine/files/sha256';
import { type LoggedCommit, readCommitLog } from '../../core/machine/git/commit-log';
import { findBaselinesSince, findCommitAt, listStashes, readHeadCommit } from '../../core/machine/git/recent-commits';
import type { CommitViolation, FileViolation } from '../../core/rules/evaluate-change';
import type { RuleProblem } from '../../core/rules/formats/model';
import { isChangedSince } from './changed-since';
import { type AgentTurn, type CheckoutBaseline, UNKNOWN_START } from './hook-state';
import { type FileFinding, listFindings, selectNewFindings, toKnownFindings } from './known-findings';
import { findRestoredWork } from './restored-work';

/** Bounds the history that is read after the agent has switched to an old branch. */
const MAX_REPLACED_COMMITS = 500;

const toWeakeningId = ({ file, id, message }: WeakenedRule): string =>
  sha256Hex([file, id, message].join('\n')).slice(0, 12);

const listFindingIds = ({ commitViolations, commitIgnores, weakenedRules }: RepositoryCheck): string[] => [
  ...[...commitViolations, ...commitIgnores].map(({ commit }) => commit.id),
  ...weakenedRules.map(toWeakeningId),
];

/** Lists the violations in a checkout's uncommitted work. */
export async function readBaseline(root: string, home: string): Promise<CheckoutBaseline> {
  const [head, stashes, check] = await Promise.all([
    readHeadCommit(root),
    listStashes(root),
    checkRepository(root, { home, isComplete: true }),
  ]);
  return { root, head, stashes, known: toKnownFindings(listFindings(root, check)), knownIds: listFindingIds(check) };
}

/**
 * Turns findings back into violations. A violation that several files trigger has one finding for each of them. It is
 * reported once, at the first of those files that the agent changed.
 */
function toViolations(findings: readonly FileFinding[]): FileViolation[] {
  const findingsByViolation = Map.groupBy(findings, ({ violation }) => violation);
  return [...findingsByViolation].map(([violation, [firstFinding]]) => ({
    ...violation,
    file: firstFinding?.file ?? violation.file,
  }));
}

/** Keeps the findings in messages that the agent wrote and can still change, because they aren't pushed. */
async function selectAgentCommits<T extends Pick<CommitViolation, 'commit'>>(
  root: string,
  findings: readonly T[],
  baselines: readonly string[],
  startedAt: number,
): Promise<T[]> {
  if (findings.length === 0) return [];

  const [unpushedCommits, replacedCommits] = await Promise.all([
    readCommitLog(root, ['HEAD', '--not', ...baselines, '--remotes']),
    baselines.length === 0
      ? []
      : readCommitLog(root, [`--max-count=${MAX_REPLACED_COMMITS}`, ...baselines, '--not', 'HEAD']),
  ]);

  // Amending, rebasing and cherry-picking give the user's commits new IDs, but keep their author time. So a commit with
  // the author time of a replaced commit is the agent's only if its message has changed.
  const isAgentCommit = ({ authorTimeSeconds, message }: LoggedCommit): boolean => {
    const originalCommits = replacedCommits.filter((commit) => commit.authorTimeSeconds === authorTimeSeconds);
    if (originalCommits.length === 0) return authorTimeSeconds >= Math.floor(startedAt / 1000);
    return originalCommits.every((commit) => commit.message !== message);
  };
  const agentCommitIds = new Set(unpushedCommits.filter(isAgentCommit).map(({ id }) => id));
  return findings.filter(({ commit }) => agentCommitIds.has(commit.id));
}

/** What the agent did in one checkout and hasn't been told about. */
export interface TurnFindings {
  readonly violations: readonly (FileViolation | CommitViolation)[];
  readonly weakenedRules: readonly WeakenedRule[];
  readonly ignores: readonly AddedIgnore[];
  /** Files that a rule covers and that should be text. */
  readonly binaryFiles: readonly RuleProblem[];
  /** Errors such as invalid rules, and the agent's other files that couldn't be checked. */
  readonly problems: readonly RuleProblem[];
  /** The checkout's baseline, with these findings added. */
  readonly baseline: CheckoutBaseline;
}

/**
 * Checks one of the checkouts that the agent worked in. This runs a full check, and then removes what the agent didn't
 * cause:
 * 1. findings that are in the baseline, which was saved when the turn started,
 * 2. findings that came from a restored stash or a cherry-picked commit,
 * 3. findings in files that weren't modified during the turn, and in the user's commits.
 *
 * A checkout has no baseline if the agent created it.
 * @param folder the folder that the result's paths are relative to
 */
export async function checkTurn(
  root: string,
  { startedAt, baselines: turnBaselines }: AgentTurn,
  { folder, home }: { readonly folder: string; readonly home: string },
): Promise<TurnFindings> {
  const startBaseline = turnBaselines.find((baseline) => baseline.root === root);
  const head = startBaseline === undefined ? await findCommitAt(root, startedAt) : startBaseline.head;
  const baselines = startedAt === UNKNOWN_START ? undefined : await findBaselinesSince(root, head, startedAt);
  const fullCheck = await checkRepository(root, { home, baselines, isComplete: true });
  const findings = listFindings(root, fullCheck);

  // Look up what was known before the turn. A new worktree has no baseline, but the agent may have brought the user's
  // uncommitted files along to it, so use the first checkout's baseline there.
  const nearestBaseline = startBaseline ?? turnBaselines[0];
  const files = new Set(findings.map(({ file }) => file));
  const knownFindings = startBaseline?.known ?? nearestBaseline?.known.filter(({ file }) => files.has(file)) ?? [];
  const knownIds = new Set(nearestBaseline?.knownIds);

  // The baseline doesn't cover a rule that was added during the turn, so also skip files that the turn didn't touch.
  const isTouched = ({ file }: { readonly file: string }): boolean => isChangedSince(path.join(root, file), startedAt);
  const problems = fullCheck.problems.filter(
    (problem) => problem.severity === 'error' || (problem.kind === 'unchecked-file' && isTouched(problem)),
  );
  const isBinary = ({ message }: RuleProblem): boolean => message.endsWith(LOOKS_BINARY_MESSAGE);
  const weakenedRules = fullCheck.weakenedRules.filter((weakenedRule) => {
    if (knownIds.has(toWeakeningId(weakenedRule))) return false;
    return startBaseline !== undefined || isTouched(weakenedRule);
  });

  // Find out which of the new findings came from a restored stash or a cherry-picked commit.
  const suspectFindings = [
    ...selectNewFindings(root, findings, knownFindings),
    ...weakenedRules,
    ...problems.filter(isBinary),
  ];
  // All worktrees share the stashes.
  const stashes = nearestBaseline?.stashes ?? [];
  const restoredWork = await findRestoredWork(root, new Set(suspectFindings.map(({ file }) => file)), {
    stashes,
    startedAt,
    home,
  });
  const restoredFindings = restoredWork.flatMap((work) =>
    listFindings(root, work.check).filter(({ file }) => work.files.has(file)),
  );

  // Keep only the agent's work: leave out restored work, untouched files and the user's commits.
  const isAgentFile = ({ file }: { readonly file: string }): boolean =>
    !restoredWork.some((work) => work.files.has(file));
  const addedFindings = selectNewFindings(root, findings, [...knownFindings, ...restoredFindings]).filter(isTouched);
  const selectCommits = <T extends Pick<CommitViolation, 'commit'>>(commitFindings: readonly T[]): Promise<T[]> =>
    selectAgentCommits(
      root,
      commitFindings.filter(({ commit }) => !knownIds.has(commit.id)),
      baselines ?? [],
      startedAt,
    );

  const rebasePath = (file: string): string => toRelativePath(folder, path.join(root, file));
  const agentCheck = rebaseCheck(
    {
      ...fullCheck,
      problems: problems.filter((problem) => !isBinary(problem) || isAgentFile(problem)),
      violations: toViolations(addedFindings.filter((finding) => 'violation' in finding)),
      ignores: addedFindings.filter((finding) => 'ignore' in finding).map(({ ignore }) => ignore),
      commitViolations: await selectCommits(
        fullCheck.commitViolations.filter(({ check }) => check.needsPerson !== true),
      ),
      commitIgnores: await selectCommits(fullCheck.commitIgnores.filter(({ state }) => state === 'used')),
    },
    rebasePath,
  );

  return {
    violations: [...agentCheck.violations, ...agentCheck.commitViolations],
    ignores: [...agentCheck.ignores, ...agentCheck.commitIgnores],
    binaryFiles: agentCheck.problems.filter(isBinary),
    problems: agentCheck.problems.filter((problem) => !isBinary(problem)),
    weakenedRules: weakenedRules
      .filter(isAgentFile)
      .map((weakenedRule) => rebaseWeakenedRule(weakenedRule, rebasePath)),
    baseline: { root, head, stashes, known: toKnownFindings(findings), knownIds: listFindingIds(fullCheck) },
  };
}
