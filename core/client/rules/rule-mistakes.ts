/**
 * Finds the mistakes in a project's rules that make it unsafe to fix a file. For example, a typo can turn off the
 * exception that covers the file, or the rule that forbids editing it.
 */

import path from 'node:path';
import { decodeTextFile, normalizeNewlines } from '../../base/decode';
import { HubError } from '../../base/errors';
import { readSmallFileBytes } from '../../machine/files/regular-file';
import { findTypoOf, normalizeSettingKey } from '../../rules/base/misspellings';
import { refersToRule, type Rule, type RuleProblem, RULES_CONFIG_FILE } from '../../rules/formats/model';
import { getRuleNameFromPath, parseRuleFile } from '../../rules/formats/rule-file';
import { GLOB_KEYS } from '../../rules/formats/unknown-settings';
import { resolveExistingPart } from './checked-files';
import type { ProjectRules } from './load-rules';

interface Mistake {
  readonly problem: RuleProblem;
  /** Whether the problem may be the only reason that `fixingRules` would edit the file. */
  readonly affects: (file: string, fixingRules: readonly Rule[]) => boolean;
}

/** The checks that can forbid editing a file. */
const PROTECTING_KEYS = ['forbidChange', 'onlyChangedBy'];
/** These change how a violation is reported, but not what is fixed. */
const REPORTING_KEYS = ['severity', 'level', 'message'];

/** Whether a rule would report an edit to a file that it applies to. */
export const forbidsEdits = ({ checks }: Rule): boolean =>
  checks.some((check) => check.subject === 'change' && check.forbidsEdits === true);

const resembles = (word: string, keys: readonly string[]): boolean =>
  keys.some((key) => key.toLowerCase() === normalizeSettingKey(word)) || findTypoOf(word, keys) !== undefined;

const getRuleName = (file: string): string | undefined => getRuleNameFromPath(path.posix.basename(file));

/** @returns undefined unless the problem is in the text of one rule, as opposed to `rules.yml` or an exceeded limit */
function readFaultyRuleText(root: string, { file, message }: RuleProblem): string | undefined {
  const name = getRuleName(file);
  if (name === undefined) return undefined;
  try {
    const text = decodeTextFile(readSmallFileBytes(resolveExistingPart(path.join(root, file)))) ?? '';
    const isInRuleText = parseRuleFile(text, { file, name }).problems.some((problem) => problem.message === message);
    return isInRuleText ? normalizeNewlines(text) : undefined;
  } catch (error) {
    if (error instanceof HubError) return undefined;
    throw error;
  }
}

/** Creates the test for the fixes that must wait until the problem has been corrected. */
function judgeProblem(root: string, rules: readonly Rule[], problem: RuleProblem): Mistake['affects'] {
  const text = readFaultyRuleText(root, problem);
  const words = text?.match(/[\w-]+/g) ?? [];
  const mayProtect = words.some((word) => resembles(word, PROTECTING_KEYS));

  // An invalid rule doesn't run, so it neither protects a file nor replaces the followed rule of the same name.
  if (problem.severity === 'error') {
    if (text === undefined || mayProtect) return () => true;
    return (_file, fixingRules) => fixingRules.some(({ name }) => name === getRuleName(problem.file));
  }

  const faultyLine = text?.split('\n')[problem.line - 1] ?? '';
  const settingName = /^[\w-]+/.exec(faultyLine)?.[0] ?? '';
  if (resembles(settingName, REPORTING_KEYS)) return () => false;

  // A glob that matches nothing makes a fix reach fewer files, unless it was meant to exclude some.
  const isNegatedGlob = problem.message.includes('!');
  const onlyNarrows = GLOB_KEYS.includes(settingName) && !isNegatedGlob;
  const faultyRules = rules.filter(({ file }) => file === problem.file);
  return (file, fixingRules) =>
    faultyRules.some((rule) => {
      if (forbidsEdits(rule)) return true;
      if (!rule.matchesPath(file)) return false;
      if (mayProtect) return true;
      return !onlyNarrows && fixingRules.some(({ id }) => id === rule.id);
    });
}

const mistakesByRules = new WeakMap<ProjectRules, readonly Mistake[]>();

/**
 * @param file relative to the project, in NFC
 * @returns the reason to leave the file as it is
 */
export function findRuleMistake(
  root: string,
  rules: ProjectRules,
  file: string,
  fixingRules: readonly Rule[],
): string | undefined {
  const { config, set, problems } = rules;
  const mistakes =
    mistakesByRules.get(rules) ??
    problems.map((problem) => ({ problem, affects: judgeProblem(root, set.rules, problem) }));
  mistakesByRules.set(rules, mistakes);

  const problem = mistakes.find(({ affects }) => affects(file, fixingRules))?.problem;
  if (problem !== undefined)
    return `First correct the ${problem.severity} in ${problem.file}:${problem.line}, which may affect what is fixed.`;

  const isExistingRule = (name: string): boolean =>
    set.rules.some((rule) => refersToRule(name, rule)) ||
    set.shadowed.some(({ rule }) => refersToRule(name, rule)) ||
    problems.some((other) => getRuleName(other.file) === name);
  const strayException = config.exceptions.find(({ rule, matchesPath }) => matchesPath(file) && !isExistingRule(rule));
  if (strayException === undefined) return undefined;
  return `The exception in ${RULES_CONFIG_FILE}:${strayException.line} covers it, but names no existing rule. Correct or remove it.`;
}
