/**
 * The text of a rule on the hub: an ordinary convention that ends with a block of settings
 * (docs/reference/protocol/entries.md#shared-rules).
 */

import { tryParseJson } from '../../base/try-parse-json';
import { removeEntryComments } from '../../model/context-files/comments';
import { formatFrontMatter } from '../../model/context-files/front-matter';
import { normalizeContent } from '../../model/entry/entry';
import { RULE_SETTINGS_START } from '../../model/entry/entry-kind';
import { getRuleKey } from '../../model/entry/rule-id';
import { STATUS_MARKER } from '../../model/fields/markers';
import { formatRuleSettings, toRuleDefinition } from './format-rule';
import type { Rule } from './model';

const SETTINGS_END = '\n```';

/** @param readProse makes the shared text of the title and body. By default, their comments stay behind. */
export function formatRuleEntry(rule: Rule, readProse: (prose: string) => string = removeEntryComments): string {
  const prose = normalizeContent(`${rule.title}\n\n${rule.body}`.toWellFormed().replaceAll('\0', ''));
  // The title may be nothing but a comment.
  const text = readProse(prose) || rule.name;
  const settingLines = [
    rule.name,
    `file: ${JSON.stringify(rule.file)}`,
    ...formatRuleSettings(toRuleDefinition(rule), rule.otherSettings),
  ];
  return text + RULE_SETTINGS_START + settingLines.join('\n') + SETTINGS_END;
}

export interface RuleEntry {
  /** The rule's name, which hasn't been validated. */
  readonly name: string;
  /** Where the rule is defined in its own project. */
  readonly file: string;
  /** The rule in ctx's own file format. */
  readonly text: string;
}

/** @returns undefined if the content has no settings block */
export function parseRuleEntry(content: string): RuleEntry | undefined {
  const start = content.lastIndexOf(RULE_SETTINGS_START);
  const end = content.lastIndexOf(SETTINGS_END);
  if (start === -1 || end < start + RULE_SETTINGS_START.length) return undefined;
  const [name = '', fileLine = '', ...settingLines] = content
    .slice(start + RULE_SETTINGS_START.length, end)
    .split('\n');
  const file = tryParseJson(fileLine.replace(/^file: /, ''));
  if (typeof file !== 'string') return undefined;
  return { name, file, text: `${formatFrontMatter(settingLines)}# ${content.slice(0, start)}` };
}

/** Formats the entry that notifies followers of a rule's deletion. The entry contains none of the rule's text. */
export const formatDeletedRuleEntry = (ruleId: string): string =>
  `Rule ${getRuleKey(ruleId)}\n\n${STATUS_MARKER}Retired, because its project has removed it`;
