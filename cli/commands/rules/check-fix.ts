/** `ctx check --fix`: chooses the violations to fix, and describes what was and can be fixed. */
import { pluralize } from '../../../core/base/units';
import { isFixable } from '../../../core/rules/apply-fixes';
import type { FileViolation } from '../../../core/rules/evaluate-change';

const MAX_NAMED_RULES = 3;

/**
 * A followed rule's fix writes another project's text into this project's code, so the user has to name that rule.
 * @param isNamed whether the violations are from rules that the user named
 */
export const selectFixable = (violations: readonly FileViolation[], isNamed: boolean): FileViolation[] =>
  violations.filter((violation) => (isNamed || violation.rule.source === undefined) && isFixable(violation));

export function formatFixed(fixed: readonly FileViolation[]): string {
  if (fixed.length === 0) return '';
  const files = new Set(fixed.map(({ file }) => file)).size;
  return `Fixed ${pluralize(fixed.length, 'violation')} in ${pluralize(files, 'file')}.\n`;
}

/** Says how to fix the violations that are left. */
export function formatFixHint(
  violations: readonly FileViolation[],
  { fix, staged, rule }: { readonly fix?: boolean; readonly staged?: boolean; readonly rule?: readonly string[] },
): string {
  const fixable = selectFixable(violations, true);
  const automatic = selectFixable(fixable, rule !== undefined);
  const followed = rule === undefined ? fixable.filter((violation) => violation.rule.source !== undefined) : [];
  const ids = [...new Set(followed.map((violation) => violation.rule.id))].slice(0, MAX_NAMED_RULES);
  const run = (options: string): string => (staged === true ? `run "ctx check ${options}"` : `add ${options}`);
  return [
    ...(automatic.length === 0 || fix === true
      ? []
      : [`To fix ${pluralize(automatic.length, 'violation')}, ${run('--fix')}.\n`]),
    ...ids.map((id) => `To apply the fix of the followed rule ${id}, ${run(`--fix --rule ${id}`)}.\n`),
  ].join('');
}
