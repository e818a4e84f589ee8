/** Builds rules and rule sets from text, for unit tests. */

import assert from 'node:assert/strict';
import { parseRulesConfig } from '../../core/rules/formats/config';
import type { Rule } from '../../core/rules/formats/model';
import { parseRuleFile } from '../../core/rules/formats/rule-file';
import { createRuleSet, type RuleSet } from '../../core/rules/rule-set';

/**
 * Builds a rule.
 * @param id `name` or `source/name`
 */
export function makeRule(id: string, frontMatter = ''): Rule {
  const [name = '', source] = id.split('/').reverse();
  const { rule, problems } = parseRuleFile(`---\n${frontMatter}\n---\n# Title`, { file: `${name}.md`, name, source });
  assert.deepEqual(problems, []);
  assert.ok(rule);
  return rule;
}

export function makeRuleSet(rules: readonly Rule[], configText = '', today = '2030-06-15'): RuleSet {
  const { config, problems } = parseRulesConfig(configText);
  assert.deepEqual(problems, []);
  return createRuleSet(rules, config.exceptions, today);
}

/**
 * Fails if the function exceeds a CPU time limit. A quadratic or exponential algorithm would take far longer than the
 * limit.
 */
export function assertFast(work: () => void, limitMs = 5000): void {
  const start = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(start);
  assert.ok(user + system < limitMs * 1000, `took ${Math.round((user + system) / 1000)} ms`);
}
