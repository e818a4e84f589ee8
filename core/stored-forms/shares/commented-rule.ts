/** Version 0.13.0 and earlier shared a rule with its comments. A rule that was shared in that form is unchanged. */

import type { Rule } from '../../rules/formats/model';
import { formatRuleEntry } from '../../rules/formats/rule-entry';
import type { TextForms } from './legacy-text';

export function getRuleForms(rule: Rule): TextForms {
  const content = formatRuleEntry(rule);
  const contentWithComments = formatRuleEntry(rule, (prose) => prose);
  return { content, legacyContents: contentWithComments === content ? undefined : [contentWithComments] };
}
