/** Formats a rule in ctx's own file format. `parseRuleFile` parses the result back into the same rule. */
import { groupBy } from '../base/group-by';
import { escapeLine } from '../entry/untrusted-text';
import type { CheckDefinition, SettingValue } from './check-base';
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
const quote = (text: string): string =>
  escapeLine(text) === text && text.isWellFormed()
    ? `'${text.replaceAll("'", "''")}'`
    : JSON.stringify(text).replaceAll(/[^ -~]/g, escapeCodeUnit);

const isList = (value: SettingValue): value is readonly SettingValue[] => Array.isArray(value);

/** Formats a value on one line. */
function formatValue(value: SettingValue): string {
  if (typeof value === 'string') return quote(value);
  if (isList(value)) return `[${value.map(formatValue).join(', ')}]`;
  const fields = Object.entries(value).map(([key, field]) => `${quote(key)}: ${formatValue(field)}`);
  return `{ ${fields.join(', ')} }`;
}

/**
 * Formats the checks of one kind. A mapping gets a line for each field, because ctx 0.2.0 rejects that form but would
 * mistake a mapping on one line for a pattern.
 */
function formatChecks(kind: string, checks: readonly CheckDefinition[]): string[] {
  const items = checks.map(({ value }) =>
    typeof value === 'string' || isList(value)
      ? [formatValue(value)]
      : Object.entries(value).map(([key, field]) => `${key}: ${formatValue(field)}`),
  );
  const [first = []] = items;
  if (items.length > 1) {
    return [
      `${kind}:`,
      ...items.flatMap((lines) => lines.map((line, index) => (index === 0 ? '  - ' : '    ') + line)),
    ];
  }
  return first.length === 1 ? [`${kind}: ${first.join()}`] : [`${kind}:`, ...first.map((line) => `  ${line}`)];
}

/** Returns the lines of the front matter. */
export function formatRuleSettings(rule: RuleDefinition): string[] {
  const examples = (['pass', 'fail'] as const)
    .filter((kind) => rule.examples[kind].length > 0)
    .map((kind) => `  ${kind}: ${formatValue(rule.examples[kind])}`);
  return [
    ...(rule.scope === 'on-demand' ? ['alwaysApply: false'] : []),
    ...(rule.globs.length > 0 ? [`globs: ${formatValue(rule.globs)}`] : []),
    ...[...groupBy(rule.checks, ({ kind }) => kind)].flatMap(([kind, checks]) => formatChecks(kind, checks)),
    ...(rule.severity === 'error' ? ['severity: error'] : []),
    ...(examples.length > 0 ? ['examples:', ...examples] : []),
  ];
}

export function formatRuleFile(rule: RuleDefinition): string {
  const settings = formatRuleSettings(rule);
  const frontMatter = settings.length > 0 ? [['---', ...settings, '---'].join('\n')] : [];
  return `${[...frontMatter, `# ${rule.title}`, ...(rule.body === '' ? [] : [rule.body])].join('\n\n')}\n`;
}
