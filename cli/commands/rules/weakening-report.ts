/**
 * The parts of a check's report that say how a change weakens the rules, for example by deleting one. A "hidden"
 * violation is one that the rule would have reported without that change. None of this affects the exit code.
 */

import { pluralize } from '../../../core/base/units';
import { countHiddenViolations, type WeakenedRule } from '../../../core/client/rules/check-rule-changes';

type Violation = WeakenedRule['hiddenViolations'][number];

interface Notice {
  readonly file: string;
  readonly line: number;
  readonly level: 'notice';
  readonly message: string;
  readonly violation?: Violation;
}

/**
 * Lists a notice for each weakened rule, and then one for each violation that this hides. In that order, a long list of
 * hidden violations can't push a weakened rule out of a pull request's comment.
 */
export function listWeakeningNotices(weakenedRules: readonly WeakenedRule[]): Notice[] {
  const hiddenViolations = weakenedRules.flatMap((weakenedRule) => weakenedRule.hiddenViolations);
  return [
    ...weakenedRules.map(({ file, line, message }): Notice => ({ file, line, level: 'notice', message })),
    ...hiddenViolations.map((violation): Notice => {
      const message = `Hidden ${violation.rule.severity}: ${violation.message}`;
      return { file: violation.file, line: violation.line, level: 'notice', message, violation };
    }),
  ];
}

/** Returns a sentence to append to a summary, starting with a space, or nothing if no rule was weakened. */
export function summarizeWeakenings(weakenedRules: readonly WeakenedRule[]): string {
  if (weakenedRules.length === 0) return '';
  const ruleCount = new Set(weakenedRules.filter(({ kind }) => kind !== 'edited').map(({ id }) => id)).size;
  const hiddenCount = weakenedRules.reduce((count, weakenedRule) => count + countHiddenViolations(weakenedRule), 0);
  const effect = ruleCount === 0 ? 'edits followed rules' : `affects ${pluralize(ruleCount, 'rule')}`;
  return hiddenCount === 0
    ? ` This change ${effect}, and hides no violations.`
    : ` This change ${effect}, and hides ${pluralize(hiddenCount, 'violation')}.`;
}

export const listHiddenCommitNotices = (weakenedRules: readonly WeakenedRule[]) =>
  weakenedRules
    .flatMap(({ hiddenCommits }) => hiddenCommits)
    .map(({ commit, rule, detail }) => ({
      commit,
      level: 'notice' as const,
      message: `Hidden ${rule.severity}: ${rule.title}`,
      violation: { rule, detail },
    }));
