/** The formatted part of a violation's hover. All of a rule's text is untrusted. Does not import `vscode`. */
import { escapeInvisible } from '../../core/entry/untrusted-text';
import { findCodeSpans } from '../../core/markdown/code-spans';
import { sanitizeMarkdown } from '../feed/entry-markdown';
import type { RuleDetails } from './rule-info';

/** The diagnostic above already has the title as plain text, so the title is repeated only if it has code to format. */
export function formatRuleHover({ title, excerpt }: Pick<RuleDetails, 'title' | 'excerpt'>): string {
  const paragraphs = findCodeSpans(title).length === 0 ? [excerpt] : [title, excerpt];
  return paragraphs
    .map((text) => sanitizeMarkdown(escapeInvisible(text)))
    .filter((text) => text !== '')
    .join('\n\n');
}
