/** Reads a shared rule's settings, so that the web UI can describe the rule in plain words. */

import { escapeInvisible } from '../../core/model/entry/untrusted-text';
import type { SharedRule } from '../../core/model/protocol/web-api';
import { parseRuleEntry } from '../../core/rules/formats/rule-entry';
import { parseRuleFile } from '../../core/rules/formats/rule-file';
import { toSummarizedRule } from '../../core/rules/formats/rule-summary';

/** @returns undefined if the rule was deleted, or if this version of ctx can't read all of its settings */
export function readSharedRule(content: string): SharedRule | undefined {
  const entry = parseRuleEntry(content);
  if (entry === undefined) return undefined;
  const { rule, problems } = parseRuleFile(entry.text, { file: entry.file, name: entry.name, isLenient: true });
  if (rule === undefined || problems.some(({ severity }) => severity === 'error')) return undefined;
  return {
    ...toSummarizedRule(rule),
    name: rule.name,
    file: escapeInvisible(entry.file),
    reason: escapeInvisible(rule.body),
    text: escapeInvisible(content),
  };
}
