/** The rule model, shared by the parsers, the checker and all other code that uses rules. */

import { MAX_RULE_NAME_LENGTH } from '../base/limits';
import type { CheckDefinition } from '../checks/check-base';
import type { Check, FileCheck } from '../checks/check-kind';
import type { PathMatcher } from '../patterns/globs';

/** Paths relative to the project root. */
export const RULES_DIR = '.context/rules';
export const RULES_CONFIG_FILE = '.context/rules.yml';
export const FOLLOWED_RULES_DIR = '.context/followed';

export type RuleSeverity = 'warning' | 'error';

/** An `on-demand` rule isn't tied to any file. An agent loads it when the rule's description seems relevant. */
export type RuleScope = 'always' | 'globs' | 'on-demand';

export interface RuleExamples {
  readonly pass: readonly string[];
  readonly fail: readonly string[];
}

export interface Rule {
  /** `name` for a local rule, `source/name` for a followed one. */
  readonly id: string;
  readonly name: string;
  /** The name of the source in `rules.yml`, or undefined for a local rule. */
  readonly source: string | undefined;
  /** The title, as a single line with no invisible characters. */
  readonly title: string;
  /** The Markdown below the title. Untrusted. */
  readonly body: string;
  readonly scope: RuleScope;
  /** The rule's globs, relative to the project root. Empty unless the scope is `globs`. */
  readonly globs: readonly string[];
  /** Whether the rule's scope includes a path. Ignores the project's exceptions. */
  readonly matchesPath: PathMatcher;
  readonly checks: readonly Check[];
  /** The settings that this version doesn't know. They are shared and pinned, so that a later version can use them. */
  readonly otherSettings: readonly CheckDefinition[];
  readonly severity: RuleSeverity;
  readonly examples: RuleExamples & { readonly line: number };
  /** Where the rule is defined, relative to the project. */
  readonly file: string;
  readonly line: number;
}

/**
 * An error in a rule file or in `rules.yml`, or a report that a file couldn't be checked. The message may quote
 * untrusted text.
 */
export interface RuleProblem {
  readonly file: string;
  readonly line: number;
  readonly severity: RuleSeverity;
  readonly message: string;
  /** Set unless the problem is in the rules themselves, or `misread` if it would be an error for the rule's author. */
  readonly kind?: 'unchecked-file' | 'misread' | 'index';
  /** The list that the example is in, if the problem is an example with the wrong result. */
  readonly exampleList?: 'pass' | 'fail';
}

export const hasChecks = (rule: Rule): boolean => rule.checks.length > 0;

/** Returns the checks that look at a file's text. */
export const getFileChecks = (rule: Rule): FileCheck[] => rule.checks.filter((check) => check.subject === 'file');

/** Whether the rule has a check that looks at a file's text. */
export const hasPatterns = (rule: Rule): boolean => rule.checks.some(({ subject }) => subject === 'file');

/**
 * Converts text to a name made of lowercase letters, digits and single `.`, `_` or `-` separators. The result may be
 * empty.
 */
export function toRuleName(text: string): string {
  const joinedWords = text
    .normalize('NFC')
    .toLowerCase()
    .replaceAll(/\p{Default_Ignorable_Code_Point}/gu, '')
    .replaceAll(/[^\p{L}\p{M}\p{N}]+/gu, (separator) => (separator === '.' || separator === '_' ? separator : '-'));
  return joinedWords.replace(/^[._-]/, '').replace(/[._-]$/, '');
}

/** Whether a rule or source name is valid. Valid names are safe to use in file names, Markdown and terminal output. */
export const isRuleName = (name: string): boolean =>
  name !== '' && name.length <= MAX_RULE_NAME_LENGTH && toRuleName(name) === name;

/** Exceptions and ignore comments refer to a rule by its ID, or by its name without the source. */
export const refersToRule = (reference: string, rule: Rule): boolean =>
  reference === rule.id || reference === rule.name;

/** @param names IDs or names, in lowercase. Undefined selects every rule. */
export const isNamedRule = (rule: Rule, names: readonly string[] | undefined): boolean =>
  names === undefined || names.some((name) => refersToRule(name, rule));

/** Tells a follower about the rules that may let violations pass, which only their source can correct. */
export const describeMisreadRule = (name: string, problems: readonly RuleProblem[]): string[] =>
  problems
    .filter(({ kind }) => kind === 'misread')
    .map(({ message }) => `"${name}" may not work as intended. Tell its authors: ${message}`);
