/** Finds the rule violations that an agent added during its turn, whether or not it has committed them. */
import fs from 'node:fs';
import path from 'node:path';
import type { ProjectCheck } from '../../core/client/rules/check-project';
import { checkProjectChange, type WeakenedRule } from '../../core/client/rules/check-rule-changes';
import { loadProjectRules } from '../../core/client/rules/load-rules';
import { findBaselinesSince, readHeadCommit } from '../../core/client/rules/recent-commits';
import { sha256Hex } from '../../core/machine/files/sha256';
import type { AgentTurn } from './hook-state';

type Violation = ProjectCheck['violations'][number];

/** Some file systems round timestamps to two seconds. */
const TIMESTAMP_TOLERANCE_MS = 2_000;

/** Identifies a violation even after its line has moved or was indented. */
const toFingerprint = ({ file, rule, detail, pattern, lineText }: Violation): string =>
  sha256Hex([file, rule.id, detail === undefined ? lineText.trim() : pattern].join('\n')).slice(0, 12);

const toWeakeningFingerprint = ({ id, message }: WeakenedRule): string => sha256Hex(`${id}\n${message}`).slice(0, 12);

export async function recordBaseline(root: string): Promise<Pick<AgentTurn, 'head' | 'known'>> {
  const rules = loadProjectRules(root);
  const [head, check] = await Promise.all([readHeadCommit(root), checkProjectChange(root, rules)]);
  return { head, known: [...check.violations.map(toFingerprint), ...check.weakenedRules.map(toWeakeningFingerprint)] };
}

/** @returns the agent's unreported violations, and the fingerprints of all violations in the changed files */
export async function findTurnViolations(
  root: string,
  { startedAt, head, known }: AgentTurn,
): Promise<{
  readonly violations: readonly Violation[];
  readonly weakenedRules: readonly WeakenedRule[];
  readonly fingerprints: string[];
}> {
  const rules = loadProjectRules(root);
  const baselines = startedAt === 0 ? undefined : await findBaselinesSince(root, head, startedAt);
  const { violations: all, weakenedRules: weakened } = await checkProjectChange(root, rules, { baselines });
  // Count the fingerprints, because a copy of a known violation is new.
  const remaining = new Map<string, number>();
  for (const fingerprint of known) remaining.set(fingerprint, (remaining.get(fingerprint) ?? 0) + 1);
  const isKnown = (violation: Violation): boolean => {
    const fingerprint = toFingerprint(violation);
    const count = remaining.get(fingerprint) ?? 0;
    remaining.set(fingerprint, count - 1);
    return count > 0;
  };
  // The baseline doesn't cover a rule that was added during the turn, so also skip files that the turn didn't touch.
  const isTouched = ({ file }: Violation): boolean =>
    (fs.statSync(path.join(root, file), { throwIfNoEntry: false })?.ctimeMs ?? 0) >= startedAt - TIMESTAMP_TOLERANCE_MS;
  const violations = all.filter((violation) => !isKnown(violation) && isTouched(violation));
  const weakenedRules = weakened.filter((item) => !known.includes(toWeakeningFingerprint(item)));
  return {
    violations,
    weakenedRules,
    fingerprints: [...all.map(toFingerprint), ...weakened.map(toWeakeningFingerprint)],
  };
}
