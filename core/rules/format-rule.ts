/** Formats a rule in ctx's own file format. `parseRuleFile` parses the result back into the same rule. */
import { escapeLine } from '../entry/untrusted-text';
import type { Rule, RuleExamples, RuleScope, RuleSeverity } from './model';

/** A rule as plain data. */
export interface RuleDefinition {
  readonly title: string;
  readonly body: string;
  readonly scope: RuleScope;
  readonly globs: readonly string[];
  readonly forbid: readonly string[];
  readonly require: readonly string[];
  readonly severity: RuleSeverity;
  readonly examples: RuleExamples;
}

export function toRuleDefinition(rule: Rule): RuleDefinition {
  const { title, body, scope, globs, severity, examples } = rule;
  const forbid = rule.forbid.map(({ source }) => source);
  const require = rule.require.map(({ source }) => source);
  return {
    title,
    body,
    scope,
    globs,
    forbid,
    require,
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

const formatList = (items: readonly string[]): string => `[${items.map(quote).join(', ')}]`;

function formatPatterns(key: string, patterns: readonly string[]): string[] {
  if (patterns.length <= 1) return patterns.map((pattern) => `${key}: ${quote(pattern)}`);
  return [`${key}:`, ...patterns.map((pattern) => `  - ${quote(pattern)}`)];
}

/** Returns the lines of the front matter. */
export function formatRuleSettings(rule: RuleDefinition): string[] {
  const examples = (['pass', 'fail'] as const)
    .filter((kind) => rule.examples[kind].length > 0)
    .map((kind) => `  ${kind}: ${formatList(rule.examples[kind])}`);
  return [
    ...(rule.scope === 'on-demand' ? ['alwaysApply: false'] : []),
    ...(rule.globs.length > 0 ? [`globs: ${formatList(rule.globs)}`] : []),
    ...formatPatterns('forbid', rule.forbid),
    ...formatPatterns('require', rule.require),
    ...(rule.severity === 'error' ? ['severity: error'] : []),
    ...(examples.length > 0 ? ['examples:', ...examples] : []),
  ];
}

export function formatRuleFile(rule: RuleDefinition): string {
  const settings = formatRuleSettings(rule);
  const frontMatter = settings.length > 0 ? [['---', ...settings, '---'].join('\n')] : [];
  return `${[...frontMatter, `# ${rule.title}`, ...(rule.body === '' ? [] : [rule.body])].join('\n\n')}\n`;
}
