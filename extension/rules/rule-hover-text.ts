/** The formatted part of a violation's hover. All of a rule's text is untrusted. Does not import `vscode`. */

import { escapeInvisible, toPlainTitle } from '../../core/model/entry/untrusted-text';
import { buildPage } from '../../core/reading/page/build-page';
import { MAX_RULE_TITLE_LENGTH } from '../../core/rules/base/limits';
import { printMarkdown } from '../feed/pages/hover-markdown';
import type { RuleDetails } from './rule-info';

/**
 * Removes the line that has the title. That needn't be a heading, because a rule without one takes its title from a
 * line of its text.
 */
function removeTitle(text: string, title: string): string {
  const toComparable = (line: string): string =>
    toPlainTitle(line.trim().replace(/^(?:#{1,6}|[-*>])\s/, ''), MAX_RULE_TITLE_LENGTH);
  const lines = text.split('\n');
  const titleIndex = lines.map(toComparable).indexOf(toComparable(title));
  return lines
    .filter((_, index) => index !== titleIndex)
    .join('\n')
    .trim();
}

/**
 * Formats the rule's text without its title, which the diagnostic above it already shows.
 * @param isNew false if the violation is already in `HEAD`
 */
export function formatRuleHover(
  { title, excerpt, source }: Pick<RuleDetails, 'title' | 'excerpt' | 'source'>,
  isNew: boolean,
): string {
  const sentences: string[] = [];
  if (source !== undefined) sentences.push(`Rule from ${source}.`);
  if (!isNew) sentences.push("This violation isn't new.");

  return [removeTitle(excerpt, title), sentences.join(' ')]
    .map((text) => printMarkdown(buildPage({ form: 'rule', text: escapeInvisible(text) }, {}).body))
    .filter((text) => text !== '')
    .join('\n\n');
}
