/** Describes a rule's settings in plain words, for its page in the editor and in the web UI. */

import { escapeInvisible } from '../../model/entry/untrusted-text';
import type { CheckBase } from '../checks/check-base';
import { joinTexts, type SummaryItem, type SummaryText } from '../patterns/pattern-summary';
import type { Rule } from './model';

interface SummarizedCheck extends Pick<CheckBase, 'description' | 'pattern' | 'message'> {
  readonly summary: SummaryItem;
}

/** A rule's settings as plain data, which can be sent to another process. Invisible characters are escaped. */
export interface SummarizedRule extends Pick<Rule, 'scope' | 'globs' | 'severity'> {
  readonly checks: readonly SummarizedCheck[];
  readonly examples: { readonly pass: readonly string[]; readonly fail: readonly string[] };
}

function summarizeCheck({ summarize, message }: CheckBase): SummaryItem {
  const { text, notes } = summarize();
  // Agents read a check's message, so the user must be able to read it before following the rule.
  return { text, notes: message === undefined ? notes : [...notes, [`Message: ${message}`]] };
}

/** Describes a check in one line, for a place that can't format code. */
export function formatCheckSummary(check: CheckBase): string {
  const { text, notes } = summarizeCheck(check);
  return joinTexts([text, ...notes], '. ')
    .map((part) => (typeof part === 'string' ? part : `"${part.code}"`))
    .join('');
}

const escapeAll = (texts: readonly string[]): string[] => texts.map((text) => escapeInvisible(text));

const escapeSummaryText = (text: SummaryText): SummaryText =>
  text.map((part) => (typeof part === 'string' ? escapeInvisible(part) : { code: escapeInvisible(part.code) }));

export const toSummarizedRule = ({ scope, globs, checks, severity, examples }: Rule): SummarizedRule => ({
  scope,
  globs: escapeAll(globs),
  checks: checks.map((check) => {
    const { text, notes } = summarizeCheck(check);
    return {
      description: escapeInvisible(check.description),
      pattern: escapeInvisible(check.pattern),
      message: check.message && escapeInvisible(check.message),
      summary: { text: escapeSummaryText(text), notes: notes.map(escapeSummaryText) },
    };
  }),
  severity,
  examples: { pass: escapeAll(examples.pass), fail: escapeAll(examples.fail) },
});
