/** `ctx check --fix`: chooses the violations to fix, and describes what was and can be fixed. */
import { pluralize } from '../../../core/base/units';
import { isNamedRule } from '../../../core/client/rules/named-rules';
import { isFixable } from '../../../core/rules/apply-fixes';
import type { FileViolation } from '../../../core/rules/evaluate-change';
import type { Rule } from '../../../core/rules/formats/model';

const MAX_LISTED_RULES = 3;

/**
 * A followed rule's fix writes another project's text into this project's code, so the user has to name that rule.
 * @param ruleNames the values of `--rule`
 */
export const appliesFixOf = (rule: Rule, ruleNames: readonly string[] | undefined): boolean =>
  ruleNames === undefined ? rule.source === undefined : isNamedRule(rule, normalizeRuleNames(ruleNames));

export const normalizeRuleNames = (names: readonly string[]): string[] =>
  names.map((name) => name.normalize('NFC').toLowerCase());

export function formatFixSummary(fixedViolations: readonly FileViolation[]): string {
  if (fixedViolations.length === 0) return '';
  const fileCount = new Set(fixedViolations.map(({ file }) => file)).size;
  return `Fixed ${pluralize(fixedViolations.length, 'violation')} in ${pluralize(fileCount, 'file')}.\n`;
}

/** Says how to fix the violations that are left. */
export function formatFixHint(
  violations: readonly FileViolation[],
  {
    fix: isFixing,
    staged: isStaged,
    rule: ruleNames,
  }: { readonly fix?: boolean; readonly staged?: boolean; readonly rule?: readonly string[] },
): string {
  const fixableViolations = violations.filter(isFixable);
  const autoFixableViolations = fixableViolations.filter(({ rule }) => appliesFixOf(rule, ruleNames));
  const followedRuleViolations =
    ruleNames === undefined ? fixableViolations.filter((violation) => violation.rule.source !== undefined) : [];
  const followedRuleIds = [...new Set(followedRuleViolations.map((violation) => violation.rule.id))].slice(
    0,
    MAX_LISTED_RULES,
  );
  const describeCommand = (options: string): string =>
    isStaged === true ? `run "ctx check ${options}"` : `add ${options}`;
  return [
    ...(autoFixableViolations.length === 0 || isFixing === true
      ? []
      : [`To fix ${pluralize(autoFixableViolations.length, 'violation')}, ${describeCommand('--fix')}.\n`]),
    ...followedRuleIds.map(
      (id) => `To apply the fix of the followed rule ${id}, ${describeCommand(`--fix --rule ${id}`)}.\n`,
    ),
  ].join('');
}
