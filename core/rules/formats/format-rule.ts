/** Formats a rule in ctx's own file format. `parseRuleFile` parses the result back into the same rule. */

import { groupBy } from '../../base/group-by';
import { formatFrontMatter } from '../../model/context-files/front-matter';
import { escapeLine } from '../../model/entry/untrusted-text';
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

const indent = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);

const toListItem = (lines: readonly string[]): string[] =>
  lines.map((line, index) => (index === 0 ? '  - ' : '    ') + line);

function formatCheckLines(value: SettingValue): string[] {
  if (!isMapping(value)) return [formatValue(value)];
  return Object.entries(value).map(([key, field]) => `${key}: ${formatValue(field)}`);
}

/**
 * Formats the checks of one kind. A mapping gets a line for each field, because ctx 0.2.0 rejects that form but would
 * mistake a mapping on one line for a pattern.
 */
function formatChecks(kind: string, checks: readonly CheckDefinition[]): string[] {
  const linesPerCheck = checks.map(({ value }) => formatCheckLines(value));
  if (linesPerCheck.length > 1) return [`${kind}:`, ...linesPerCheck.flatMap(toListItem)];

  const [lines = []] = linesPerCheck;
  if (hasMapping(checks)) return [`${kind}:`, ...indent(lines)];
  return [`${kind}: ${lines.join()}`];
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

  const lines: string[] = [];
  if (rule.scope === 'on-demand') lines.push('alwaysApply: false');
  if (rule.globs.length > 0) lines.push(`globs: ${formatValue(rule.globs)}`);
  if (hideMappings && hasMapping(rule.checks)) lines.push(`${CHECKS_KEY}:`, ...indent(checkLines));
  else lines.push(...checkLines);
  if (rule.severity === 'error') lines.push('severity: error');
  if (exampleLines.length > 0) lines.push('examples:', ...exampleLines);
  for (const { kind, value } of otherSettings) lines.push(`${kind}: ${formatValue(value)}`);
  return lines;
}

export function formatRuleFile(rule: RuleDefinition, options?: RuleFormatOptions): string {
  const settingLines = formatRuleSettings(rule, options);
  const blocks: string[] = [];
  if (settingLines.length > 0) blocks.push(formatFrontMatter(settingLines).trimEnd());
  blocks.push(`# ${rule.title}`);
  if (rule.body !== '') blocks.push(rule.body);
  return `${blocks.join('\n\n')}\n`;
}
