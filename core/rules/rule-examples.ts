/** Tests a rule's examples. An example is a snippet, or else a commit message or a path, depending on the checks. */

import { normalizeNewlines } from '../base/decode';
import { toSingleLine } from '../model/entry/untrusted-text';
import { type CheckedText, checkText } from './check';
import type { PathChange } from './checks/change-check';
import {
  compareMatchingLines,
  type ComparedText,
  findTriggeringLines,
  type LineCondition,
} from './checks/changed-lines';
import type { Check } from './checks/check-kind';
import { CHANGE_TYPES } from './checks/forbid-change-check';
import { hasPatterns, type Rule, type RuleProblem } from './formats/model';
import { expandBraces } from './patterns/globs';
import { createRuleSet } from './rule-set';
import { getLanguageName } from './syntax/lexer';

/** One file for each common style of comment, for globs that don't reveal a language. */
const DEFAULT_PATHS = ['example.ts', 'example.py', 'example.rs', 'example.sql', 'example.html'];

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

interface ExampleFile {
  readonly path: string;
  readonly type: PathChange['type'] | undefined;
  /** The lines below the path that start with `+` or `-`, as in a diff. */
  readonly diffLines: string[];
}

/** Reads changed paths such as `src/a.ts, add changes/a.md`. */
function readExampleFiles(text: string): ExampleFile[] {
  const files: ExampleFile[] = [];
  for (const line of text.split('\n')) {
    const lastFile = files.at(-1);
    if (lastFile !== undefined && /^[+-]/.test(line)) lastFile.diffLines.push(line);
    else {
      for (const item of line.split(',').map((part) => part.trim())) {
        const type = CHANGE_TYPES.find((changeType) => item.toLowerCase().startsWith(`${changeType} `));
        files.push({ path: item.slice(type?.length).trim().normalize('NFC'), type, diffLines: [] });
      }
    }
  }
  return files;
}

/**
 * Returns the line that meets the condition in each of an example's files. An example that shows no lines is only about
 * paths, so each of its files meets the condition.
 */
function findExampleLines(condition: LineCondition, files: readonly ExampleFile[]): Map<string, string> {
  if (files.every(({ diffLines }) => diffLines.length === 0)) return new Map(files.map(({ path }) => [path, '']));
  const balances = files.map(({ path, diffLines }) => {
    const toVersion = (sign: string): ComparedText => ({
      path,
      text: diffLines
        .filter((line) => line.startsWith(sign))
        .map((line) => line.slice(1))
        .join('\n'),
    });
    return [path, compareMatchingLines(condition, toVersion('+'), [toVersion('-')])] as const;
  });
  return findTriggeringLines(condition, new Map(balances));
}

/** Reads the example as a commit message, or as changed paths. */
function violatesCheck(rule: Rule, check: Check, example: string): boolean {
  const text = normalizeNewlines(example).trimEnd();
  if (check.subject === 'commit')
    return check.findViolations({ message: text, authorName: '', authorEmail: '', isMerge: false }).length > 0;
  if (check.subject !== 'change') return false;
  const exampleFiles = readExampleFiles(text);
  const triggeringLines = new Map(
    check.lineConditions?.map((condition) => [condition, findExampleLines(condition, exampleFiles)]),
  );
  // A path without a type means any change that the rule is about.
  const defaultTypes = CHANGE_TYPES.filter((type) => type !== 'delete' || check.canBeMetLater !== true);
  return defaultTypes.some((defaultType) => {
    const allChanges = exampleFiles.map(({ path, type = defaultType }) => ({ path, type }));
    const branch = new Map(allChanges.map(({ path, type }) => [path, type]));
    const files = allChanges.filter(({ path }) => rule.matchesPath(path));
    return check.findViolations({ files, contentChanges: allChanges, branch, triggeringLines }).length > 0;
  });
}

/**
 * Returns a function that tests whether an example can give a result. A snippet may be in any of the rule's languages.
 */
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
  const listFiles = (text: string): CheckedText[] => {
    const files: CheckedText[] = [];
    for (const path of paths) {
      files.push({ path, text });
      if (path.endsWith('.php')) files.push({ path, text: `<?php\n${text}` });
    }
    return files;
  };

  return (text, expectsViolation) =>
    listFiles(text).some((file) => {
      const { violations, ignores } = checkText(ruleSet, file, [rule]);
      // An ignore comment hides a violation, but the example still has it.
      return (violations.length > 0 || ignores.some(({ state }) => state === 'used')) === expectsViolation;
    });
}

/** Reports each example for which the rule's checks give the wrong result. */
export function findWrongExamples(rule: Rule): RuleProblem[] {
  const { pass, fail, line } = rule.examples;
  if (pass.length + fail.length === 0) return [];
  const matchesExpectation = createExampleTest(rule);
  const toProblem = (exampleList: 'pass' | 'fail', text: string, result: string): RuleProblem => {
    const message = `The ${exampleList} example "${toSingleLine(text, 60)}" ${result}.`;
    return { file: rule.file, line, severity: 'error', message, exampleList };
  };
  return [
    ...pass
      .filter((text) => !matchesExpectation(text, false))
      .map((text) => toProblem('pass', text, 'breaks the rule')),
    ...fail
      .filter((text) => !matchesExpectation(text, true))
      .map((text) => toProblem('fail', text, "doesn't break the rule")),
  ];
}
