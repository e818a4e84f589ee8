/** Formats a rule in ctx's own file format. `parseRuleFile` parses the result back into the same rule. */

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

/** Formats the checks of one kind. Shared rules are compared as text, so another layout would make them look edited. */
function formatChecks(kind: string, checks: readonly CheckDefinition[]): string[] {
  const linesPerCheck = checks.map(({ value }) => formatCheckLines(value));
  if (linesPerCheck.length > 1) return [`${kind}:`, ...linesPerCheck.flatMap(toListItem)];

  const [lines = []] = linesPerCheck;
  if (checks.some(({ value }) => isMapping(value))) return [`${kind}:`, ...indent(lines)];
  return [`${kind}: ${lines.join()}`];
}

/** Returns the lines of the front matter. */
export function formatRuleSettings(rule: RuleDefinition, otherSettings: Rule['otherSettings'] = []): string[] {
  const exampleLines = (['pass', 'fail'] as const)
    .filter((kind) => rule.examples[kind].length > 0)
    .map((kind) => `  ${kind}: ${formatValue(rule.examples[kind])}`);
  const checkLines = [...Map.groupBy(rule.checks, ({ kind }) => kind)].flatMap(([kind, checksOfKind]) =>
    formatChecks(kind, checksOfKind),
  );

  const lines: string[] = [];
  if (rule.scope === 'on-demand') lines.push('alwaysApply: false');
  if (rule.globs.length > 0) lines.push(`globs: ${formatValue(rule.globs)}`);
  lines.push(...checkLines);
  if (rule.severity === 'error') lines.push('severity: error');
  if (exampleLines.length > 0) lines.push('examples:', ...exampleLines);
  for (const { kind, value } of otherSettings) lines.push(`${kind}: ${formatValue(value)}`);
  return lines;
}

export function formatRuleFile(rule: RuleDefinition, otherSettings: Rule['otherSettings'] = []): string {
  const settingLines = formatRuleSettings(rule, otherSettings);
  const blocks: string[] = [];
  if (settingLines.length > 0) blocks.push(formatFrontMatter(settingLines).trimEnd());
  blocks.push(`# ${rule.title}`);
  if (rule.body !== '') blocks.push(rule.body);
  return `${blocks.join('\n\n')}\n`;
}
