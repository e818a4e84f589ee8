/** Arranges a rule's summary as the fields of its page. The web UI loads this module, so it imports little. */

import { joinTexts, type SummaryItem, type SummaryText, toSummaryItem } from '../patterns/pattern-summary';
import type { SummarizedRule } from './rule-summary';

export interface SummaryField {
  readonly name: string;
  readonly items: readonly SummaryItem[];
}

function describeFiles({ scope, globs }: SummarizedRule): SummaryText {
  if (scope !== 'globs')
    return [scope === 'always' ? 'All files' : 'None. Agents read the rule when it seems relevant.'];

  const includedGlobs = globs.filter((glob) => !glob.startsWith('!')).map((code) => [{ code }]);
  const excludedGlobs = globs.filter((glob) => glob.startsWith('!')).map((glob) => [{ code: glob.slice(1) }]);
  const included = includedGlobs.length === 0 ? ['All files'] : joinTexts(includedGlobs, ', ');
  if (excludedGlobs.length === 0) return included;
  return [...included, ', except ', ...joinTexts(excludedGlobs, ', ')];
}

const SEVERITY_DESCRIPTIONS = {
  warning: 'Warning: doesn’t fail the check',
  error: 'Error: a new violation fails the check',
};

/** Lists the fields that have something to show, in order. */
export function summarizeRule(rule: SummarizedRule): SummaryField[] {
  const { checks, severity, examples } = rule;
  const toExample = (example: string): SummaryItem => toSummaryItem({ code: example.trimEnd() });
  const noChecksItem = toSummaryItem('None. This rule is guidance for people and agents.');
  return [
    { name: 'Checks', items: checks.length === 0 ? [noChecksItem] : checks.map(({ summary }) => summary) },
    { name: 'Files', items: [toSummaryItem(...describeFiles(rule))] },
    { name: 'Severity', items: checks.length === 0 ? [] : [toSummaryItem(SEVERITY_DESCRIPTIONS[severity])] },
    { name: 'Not allowed', items: examples.fail.map(toExample) },
    { name: 'Allowed', items: examples.pass.map(toExample) },
  ].filter(({ items }) => items.length > 0);
}
