/** Tests a rule's examples. An example is a snippet, or else a commit message or a path, depending on the checks. */
import { toSingleLine } from '../entry/untrusted-text';
import { getLanguageName } from '../syntax/lexer';
import type { PathChange } from './change-check';
import { type CheckedText, checkText } from './check';
import type { Check } from './check-kind';
import { normalizeNewlines } from './decode';
import { expandBraces } from './globs';
import { hasPatterns, type Rule, type RuleProblem } from './model';
import { createRuleSet } from './rule-set';

/** One file for each common style of comment, for globs that don't reveal a language. */
const DEFAULT_PATHS = ['example.ts', 'example.py', 'example.rs', 'example.sql', 'example.html'];
const CHANGE_TYPES: readonly PathChange['type'][] = ['add', 'edit', 'delete'];

/** Returns a file name for each language that the globs select, because `skip` and `unless` depend on the language. */
function listExamplePaths(globs: readonly string[]): string[] {
  const includedGlobs = expandBraces(globs).filter((glob) => !glob.startsWith('!'));
  const paths = (includedGlobs.length === 0 ? ['*'] : includedGlobs).flatMap((glob) => {
    const name = glob.slice(glob.lastIndexOf('/') + 1);
    const extension = /\.\w+$/.exec(name)?.[0];
    if (extension !== undefined) return [`example${extension}`];
    return getLanguageName(name) === undefined ? DEFAULT_PATHS : [name];
  });
  return [...new Map(paths.map((path) => [getLanguageName(path), path])).values()];
}

/** Reads the example as a commit message, or as changed paths such as `src/a.ts, add changes/a.md`. */
function violatesCheck(rule: Rule, check: Check, example: string): boolean {
  const text = normalizeNewlines(example).trimEnd();
  if (check.subject === 'commit')
    return check.findViolations({ message: text, authorName: '', authorEmail: '', isMerge: false }).length > 0;
  if (check.subject !== 'change') return false;
  const listedChanges = text.split(/[\n,]/).map((item) => {
    const type = CHANGE_TYPES.find((changeType) => item.trim().toLowerCase().startsWith(`${changeType} `));
    return { path: item.trim().slice(type?.length).trim().normalize('NFC'), type };
  });
  // A path without a type stands for any change that the rule is about.
  return CHANGE_TYPES.filter((type) => type !== 'delete' || check.canBeMetLater !== true).some((defaultType) => {
    const allChanges = listedChanges.map(({ path, type = defaultType }) => ({ path, type }));
    const branch = new Map(allChanges.map(({ path, type }) => [path, type]));
    const files = allChanges.filter(({ path }) => rule.matchesPath(path));
    return check.findViolations({ files, contentChanges: allChanges, branch }).length > 0;
  });
}

/** Returns a function that tests whether an example can give a result. A snippet may be in any of the rule's languages. */
function createExampleTest(rule: Rule): (example: string, expectsViolation: boolean) => boolean {
  if (!hasPatterns(rule)) {
    const commitChecks = rule.checks.filter(({ subject }) => subject === 'commit');
    const checks = commitChecks.length > 0 ? commitChecks : rule.checks;
    return (example, expectsViolation) =>
      checks.some((check) => violatesCheck(rule, check, example)) === expectsViolation;
  }
  const ruleSet = createRuleSet([rule], [], '');
  const paths = listExamplePaths(rule.globs);
  // A PHP snippet is usually code without its opening tag, but can also be the text of a template.
  const listFiles = (text: string): CheckedText[] =>
    paths.flatMap((path) => [{ path, text }, ...(path.endsWith('.php') ? [{ path, text: `<?php\n${text}` }] : [])]);
  return (text, expectsViolation) =>
    listFiles(text).some((file) => {
      const { violations, ignores } = checkText(ruleSet, file, [rule]);
      // An ignore comment hides a violation, but the example still has it.
      return (violations.length > 0 || ignores.some(({ state }) => state === 'used')) === expectsViolation;
    });
}

/** Reports each example for which the rule's checks give the wrong result. */
export function checkRuleExamples(rule: Rule): RuleProblem[] {
  const { pass, fail, line } = rule.examples;
  if (pass.length + fail.length === 0) return [];
  const matchesExpectation = createExampleTest(rule);
  return [
    ...pass
      .filter((text) => !matchesExpectation(text, false))
      .map((text) => `The pass example "${toSingleLine(text, 60)}" breaks the rule.`),
    ...fail
      .filter((text) => !matchesExpectation(text, true))
      .map((text) => `The fail example "${toSingleLine(text, 60)}" doesn't break the rule.`),
  ].map((message) => ({ file: rule.file, line, severity: 'error', message }));
}
