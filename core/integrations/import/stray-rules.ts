/** Recognizes a rule outside the rule folders. This loads the rule parser, so import it only when it is needed. */

import { normalizeNewlines } from '../../base/decode';
import { splitRuleFrontMatter } from '../../rules/checks/rule-settings';
import { parseRulesConfig } from '../../rules/formats/config';
import { RULE_KEYS } from '../../rules/formats/unknown-settings';

export function hasRuleSettings(text: string): boolean {
  const { settings } = splitRuleFrontMatter(normalizeNewlines(text).split('\n'), RULE_KEYS);
  return settings.some(({ key }) => RULE_KEYS.includes(key));
}

/** Lists the rule folders that the text of `rules.yml` adds. */
export const listExtraRuleFolders = (configText: string): readonly string[] =>
  parseRulesConfig(configText).config.folders.map(({ path }) => path);
