/** Collects what a rule's page shows. Does not import `vscode`. */

import { shortenCommit } from '../../core/base/units';
import { readFollowedFile } from '../../core/client/rules/followed-rules';
import type { ProjectRules } from '../../core/client/rules/load-rules';
import { describeRuleException } from '../../core/rules/following/describe';
import type { Rule } from '../../core/rules/formats/model';
import { parseRuleEntry } from '../../core/rules/formats/rule-entry';
import { parseRuleFolders } from '../../core/rules/formats/rule-folder';
import { toSummarizedRule } from '../../core/rules/formats/rule-summary';
import type { RulePageData } from './rule-info';

/** @param source where the rule comes from, and its version */
export function toRulePageData(rule: Rule, source: string): RulePageData {
  const { id, name, title, body } = rule;
  return { ...toSummarizedRule(rule), id, name, title, body, source, exceptions: [] };
}

function describeSource(root: string, { config }: ProjectRules, { source: name, file }: Rule): string {
  const source = config.sources.find((candidate) => candidate.name === name);
  if (source === undefined) return `This project, in ${file}`;
  const version = readFollowedFile(root, source.name).pinned?.version ?? '';
  return source.git === undefined
    ? `Hub project ${source.project ?? source.name}, pinned at version ${version.replace('#', '')}`
    : `Git repository ${source.git}, pinned at commit ${shortenCommit(version)}`;
}

export const listAllRules = ({ set }: ProjectRules): Rule[] => [...set.rules, ...set.shadowed.map(({ rule }) => rule)];

export function describeProjectRule(root: string, rules: ProjectRules, rule: Rule): RulePageData {
  const replacement = rules.set.shadowed.find((shadowed) => shadowed.rule === rule)?.localRule;
  const exceptions = (rules.set.exceptions.get(rule.id) ?? []).map(describeRuleException);
  if (replacement !== undefined) exceptions.unshift(`Off: replaced by ${replacement.file}`);
  return { ...toRulePageData(rule, describeSource(root, rules, rule)), exceptions };
}

/** @returns undefined if the entry isn't a valid rule, as when it only announces that a rule was deleted */
export function parseSharedRule(content: string, origin: string): Rule | undefined {
  const entry = parseRuleEntry(content);
  if (entry === undefined) return undefined;
  const file = { file: `${entry.name}.md`, pathInFolder: `${entry.name}.md`, read: () => Buffer.from(entry.text) };
  return parseRuleFolders([file], origin).rules[0];
}
