/** Determines which rules are in effect in a project and which of them apply to a given path. */

import { MAX_RULES } from './base/limits';
import { listLinePatterns } from './checks/pattern-search';
import type { RuleException } from './formats/config';
import { getFileChecks, refersToRule, type Rule, type RuleProblem, RULES_CONFIG_FILE } from './formats/model';
import { measureGlobs } from './patterns/globs';
import { createPatternFilter, type PatternFilter } from './patterns/patterns';

export interface RuleSet {
  /**
   * The local rules, followed by the rules from other sources. Includes rules that are turned off by an exception, but
   * excludes shadowed rules.
   */
  readonly rules: readonly Rule[];
  /** Followed rules that are replaced by a local rule with the same name. */
  readonly shadowed: readonly { readonly rule: Rule; readonly localRule: Rule }[];
  /** The exceptions that haven't expired, by rule ID. */
  readonly exceptions: ReadonlyMap<string, readonly RuleException[]>;
  readonly filterPatterns: PatternFilter;
  /** Problems with the set: expired exceptions, unused exceptions, or too many rules. */
  readonly problems: readonly RuleProblem[];
}

/** Returns the combined size of all patterns and globs, which counts toward `MAX_TOTAL_RULE_SIZE`. */
export const measureRules = (rules: readonly Rule[]): number =>
  rules
    .flatMap(({ globs, checks }) => [measureGlobs(globs), ...checks.map(({ size }) => size)])
    .reduce((sum, size) => sum + size, 0);

/** @param today the local date as `YYYY-MM-DD` */
export function createRuleSet(
  allRules: readonly Rule[],
  allExceptions: readonly RuleException[],
  today: string,
): RuleSet {
  const problems: RuleProblem[] = [];
  const localRulesByName = new Map(
    allRules.filter((rule) => rule.source === undefined).map((rule) => [rule.name, rule]),
  );
  const rules = [...localRulesByName.values()];
  const shadowedRules: { rule: Rule; localRule: Rule }[] = [];
  for (const rule of allRules.filter(({ source }) => source !== undefined)) {
    const localRule = localRulesByName.get(rule.name);
    if (localRule === undefined) rules.push(rule);
    else shadowedRules.push({ rule, localRule });
  }
  const [excessRule] = rules.splice(MAX_RULES);
  if (excessRule !== undefined) {
    const message = `Too many rules: the limit is ${MAX_RULES}. This rule and all later ones are not applied.`;
    problems.push({ file: excessRule.file, line: excessRule.line, severity: 'error', message });
  }

  const exceptions = new Map<string, RuleException[]>();
  for (const exception of allExceptions) {
    const warn = (message: string): void =>
      void problems.push({ file: RULES_CONFIG_FILE, line: exception.line, severity: 'warning', message });
    const targetRules = allRules.filter((rule) => refersToRule(exception.rule, rule));
    if (targetRules.length === 0) warn(`Unused exception: there is no rule "${exception.rule}".`);
    else if (exception.until !== undefined && exception.until < today) {
      warn(`The exception for "${exception.rule}" expired on ${exception.until}. Remove or extend it.`);
    } else for (const { id } of targetRules) exceptions.set(id, [...(exceptions.get(id) ?? []), exception]);
  }
  const filterPatterns = createPatternFilter(listLinePatterns(rules.flatMap(getFileChecks)));
  return { rules, shadowed: shadowedRules, exceptions, filterPatterns, problems };
}

/**
 * Finds the exception that turns a rule off for a path. If no path is given, finds an exception that covers the whole
 * project.
 */
export function findRuleException(ruleSet: RuleSet, rule: Rule, path?: string): RuleException | undefined {
  const coversPath = ({ paths, matchesPath }: RuleException): boolean =>
    path === undefined ? paths.length === 0 : matchesPath(path.normalize('NFC'));
  return ruleSet.exceptions.get(rule.id)?.find(coversPath);
}

/** @param path relative to the project, with forward slashes; the file doesn't need to exist */
export function getRulesForPath(ruleSet: RuleSet, path: string): Rule[] {
  // macOS may report accented names in decomposed form.
  const normalizedPath = path.normalize('NFC');
  return ruleSet.rules.filter(
    (rule) => rule.matchesPath(normalizedPath) && findRuleException(ruleSet, rule, path) === undefined,
  );
}
