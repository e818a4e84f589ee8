/** Formats a rule in ctx's own file format. `parseRuleFile` parses the result back into the same rule. */

import { groupBy } from '../../base/group-by';
import { escapeLine } from '../../entry/untrusted-text';
import { formatFrontMatter } from '../../markdown/front-matter';
import type { CheckDefinition, SettingValue } from '../checks/check-base';
import type { Rule, RuleExamples, RuleScope, RuleSeverity } from './model';

/** A rule as plain data. */
export interface RuleDefinition {
  readonly title: string;
  readonly body: string;
  readonly scope: RuleScope;
  readonly globs: readonly string[];
  readonly checks: readonly CheckDefinition[];
  readonly severity: RuleSeverity;
  readonly examples: RuleExamples;
}

export function toRuleDefinition(rule: Rule): RuleDefinition {
  const { title, body, scope, globs, severity, examples } = rule;
  return {
    title,
    body,
    scope,
    globs,
    checks: rule.checks.map(({ kind, value }) => ({ kind, value })),
    severity,
    examples: { pass: examples.pass, fail: examples.fail },
  };
}

const escapeCodeUnit = (char: string): string => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`;

/**
 * Quotes a value for YAML. Prefers single quotes, because backslashes inside them need no escaping. Invisible
 * characters are written as escape sequences.
 */
const quoteYamlString = (text: string): string =>
  escapeLine(text) === text && text.isWellFormed()
    ? `'${text.replaceAll("'", "''")}'`
    : JSON.stringify(text).replaceAll(/[^ -~]/g, escapeCodeUnit);

const isList = (value: SettingValue): value is readonly SettingValue[] => Array.isArray(value);

const isMapping = (value: SettingValue): value is Readonly<Record<string, SettingValue>> =>
  typeof value !== 'string' && !isList(value);

const hasMapping = (checks: readonly CheckDefinition[]): boolean => checks.some(({ value }) => isMapping(value));

/** Formats a value on one line. */
function formatValue(value: SettingValue): string {
  if (typeof value === 'string') return quoteYamlString(value);
  if (isList(value)) return `[${value.map(formatValue).join(', ')}]`;
  const fields = Object.entries(value).map(([key, field]) => `${quoteYamlString(key)}: ${formatValue(field)}`);
  return `{ ${fields.join(', ')} }`;
}

/**
 * Formats the checks of one kind. A mapping gets a line for each field, because ctx 0.2.0 rejects that form but would
 * mistake a mapping on one line for a pattern.
 */
function formatChecks(kind: string, checks: readonly CheckDefinition[]): string[] {
  const linesPerCheck = checks.map(({ value }) =>
    isMapping(value)
      ? Object.entries(value).map(([key, field]) => `${key}: ${formatValue(field)}`)
      : [formatValue(value)],
  );
  const [firstLines = []] = linesPerCheck;
  if (linesPerCheck.length > 1) {
    return [
      `${kind}:`,
      ...linesPerCheck.flatMap((lines) => lines.map((line, index) => (index === 0 ? '  - ' : '    ') + line)),
    ];
  }
  return !hasMapping(checks)
    ? [`${kind}: ${firstLines.join()}`]
    : [`${kind}:`, ...firstLines.map((line) => `  ${line}`)];
}

/**
 * The setting that hides checks from ctx 0.2.0, which rejects a rule if `forbid` or `require` has a mapping. Later
 * versions read its fields as if they were at the top level.
 */
export const CHECKS_KEY = 'checks';

/** Selects the checks that ctx 0.2.0 reads in a rule file that this version wrote. */
export const selectLegacyChecks = (checks: readonly CheckDefinition[]): CheckDefinition[] =>
  hasMapping(checks) ? [] : checks.filter(({ kind }) => kind === 'forbid' || kind === 'require');

export interface RuleFormatOptions {
  readonly otherSettings?: Rule['otherSettings'];
  /** Whether to put the checks under {@link CHECKS_KEY} if ctx 0.2.0 would reject one of them. */
  readonly hideMappings?: boolean;
}

/** Returns the lines of the front matter. */
export function formatRuleSettings(
  rule: RuleDefinition,
  { otherSettings = [], hideMappings = false }: RuleFormatOptions = {},
): string[] {
  const exampleLines = (['pass', 'fail'] as const)
    .filter((kind) => rule.examples[kind].length > 0)
    .map((kind) => `  ${kind}: ${formatValue(rule.examples[kind])}`);
  const checkLines = [...groupBy(rule.checks, ({ kind }) => kind)].flatMap(([kind, checksOfKind]) =>
    formatChecks(kind, checksOfKind),
  );
  return [
    ...(rule.scope === 'on-demand' ? ['alwaysApply: false'] : []),
    ...(rule.globs.length > 0 ? [`globs: ${formatValue(rule.globs)}`] : []),
    ...(hideMappings && hasMapping(rule.checks)
      ? [`${CHECKS_KEY}:`, ...checkLines.map((line) => `  ${line}`)]
      : checkLines),
    ...(rule.severity === 'error' ? ['severity: error'] : []),
    ...(exampleLines.length > 0 ? ['examples:', ...exampleLines] : []),
    ...otherSettings.map(({ kind, value }) => `${kind}: ${formatValue(value)}`),
  ];
}

export function formatRuleFile(rule: RuleDefinition, options?: RuleFormatOptions): string {
  const settingLines = formatRuleSettings(rule, options);
  const frontMatter = settingLines.length > 0 ? [formatFrontMatter(settingLines).trimEnd()] : [];
  return `${[...frontMatter, `# ${rule.title}`, ...(rule.body === '' ? [] : [rule.body])].join('\n\n')}\n`;
}
