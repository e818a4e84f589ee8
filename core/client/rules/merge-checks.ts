/**
 * Combines the checks of several projects whose files overlap, as in a monorepo. To "rebase" a check is to make its
 * paths relative to another folder, and has nothing to do with `git rebase`.
 */

import type { RuleIgnore } from '../../rules/check';
import { compareLocations, type FileViolation } from '../../rules/evaluate-change';
import type { Rule } from '../../rules/formats/model';
import type { ProjectCheck } from './check-project';
import type { WeakenedRule } from './check-rule-changes';

/** Converts every path in a check, including those of the rule files. */
export function rebaseCheck(check: ProjectCheck, rebase: (file: string) => string): ProjectCheck {
  // Callers group findings by the identity of their rule.
  const rebasedRules = new Map<Rule, Rule>();
  const rebaseRule = (rule: Rule): Rule => {
    const rebasedRule = rebasedRules.get(rule) ?? { ...rule, file: rebase(rule.file) };
    rebasedRules.set(rule, rebasedRule);
    return rebasedRule;
  };

  const rebaseFile = <T extends { readonly file: string }>(item: T): T => ({ ...item, file: rebase(item.file) });
  const rebaseViolation = <T extends FileViolation>(violation: T): T => ({
    ...rebaseFile(violation),
    rule: rebaseRule(violation.rule),
    ...(violation.changes && { changes: violation.changes.map(({ path, type }) => ({ path: rebase(path), type })) }),
  });

  return {
    ...check,
    checkedPaths: check.checkedPaths.map(rebase),
    violations: check.violations.map(rebaseViolation),
    notices: check.notices.map(rebaseViolation),
    commitViolations: check.commitViolations.map((violation) => ({ ...violation, rule: rebaseRule(violation.rule) })),
    ignores: check.ignores.map(rebaseFile),
    problems: check.problems.map(rebaseFile),
    uncheckedRules: new Map([...check.uncheckedRules].map(([rule, files]) => [rebaseRule(rule), files.map(rebase)])),
  };
}

export const rebaseWeakenedRule = (weakenedRule: WeakenedRule, rebase: (file: string) => string): WeakenedRule => ({
  ...weakenedRule,
  file: rebase(weakenedRule.file),
  hiddenViolations: weakenedRule.hiddenViolations.map((violation) => ({ ...violation, file: rebase(violation.file) })),
});

/** Keeps the first item for each key. */
const uniqueBy = <T>(items: readonly T[], getKey: (item: T) => readonly unknown[]): T[] =>
  [...Map.groupBy(items, (item) => getKey(item).join('\0')).values()].flatMap((group) => group.slice(0, 1));

/** Keeps one ignore for each key, and prefers a used one. An ignore is unused only if no project has a use for it. */
function mergeIgnores<T extends Pick<RuleIgnore, 'state'>>(ignores: readonly T[], getKey: (item: T) => unknown[]): T[] {
  return [...Map.groupBy(ignores, (ignore) => getKey(ignore).join('\0')).values()].flatMap(
    (group) => group.find(({ state }) => state === 'used') ?? group.slice(0, 1),
  );
}

/** Merges checks whose paths are relative to the same folder. If projects have the same rule, the first reports it. */
export function mergeChecks(checks: readonly ProjectCheck[]): Omit<ProjectCheck, 'isWholeFiles' | 'selectedFileCount'> {
  const [firstCheck, ...otherChecks] = checks;
  if (firstCheck !== undefined && otherChecks.length === 0) return firstCheck;

  const collect = <T>(select: (check: ProjectCheck) => Iterable<T>): T[] =>
    checks.flatMap((check) => [...select(check)]);
  const mergeViolations = <T extends FileViolation>(violations: readonly T[]): T[] =>
    uniqueBy(violations, ({ file, line, rule, kind, pattern }) => [
      file,
      line,
      rule.id,
      rule.severity,
      kind,
      pattern,
    ]).sort(compareLocations);

  const checkedPaths = [...new Set(collect((check) => check.checkedPaths))];
  return {
    checkedPaths,
    checkedFileCount: checkedPaths.length,
    checkedCommits: [...new Set(collect((check) => check.checkedCommits))],
    violations: mergeViolations(collect((check) => check.violations)),
    notices: mergeViolations(collect((check) => check.notices)),
    commitViolations: uniqueBy(
      collect((check) => check.commitViolations),
      ({ commit, rule, check }) => [commit.id, rule.id, rule.severity, check.kind, check.pattern],
    ),
    ignores: mergeIgnores(
      collect((check) => check.ignores),
      ({ file, line, reference }) => [file, line, reference],
    ).sort(compareLocations),
    commitIgnores: mergeIgnores(
      collect((check) => check.commitIgnores),
      ({ commit, reference }) => [commit.id, reference],
    ),
    problems: uniqueBy(
      collect((check) => check.problems),
      ({ file, line, message }) => [file, line, message],
    ),
    uncheckedRules: new Map(collect((check) => check.uncheckedRules)),
  };
}
