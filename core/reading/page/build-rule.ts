/** Builds the text of a rule's page: why the rule exists, and what it checks. */

import { escapeInvisible, escapeLine } from '../../model/entry/untrusted-text';
import type { SummarizedRule } from '../../rules/formats/rule-summary';
import { summarizeRule } from '../../rules/formats/summary-fields';
import type { SummaryItem, SummaryText } from '../../rules/patterns/pattern-summary';
import { buildPage } from './build-page';
import type { TextLinks } from './links';
import { buildField, type PageText } from './page-data';
import { element, type PageNode } from './tree';

const buildSummary = (text: SummaryText): PageNode =>
  text.map((part) =>
    typeof part === 'string'
      ? escapeLine(part)
      : element('code', {}, escapeInvisible(part.code.replaceAll('\r\n', '\n'))),
  );

const buildItem = ({ text, notes }: SummaryItem): PageNode =>
  element(
    'p',
    { class: 'setting' },
    element('bdi', {}, buildSummary(text)),
    notes.map((note) => element('small', {}, buildSummary(note))),
  );

/** @param otherFields what the host knows about the rule, such as its source */
export function buildRuleText(rule: SummarizedRule, reason: string, otherFields: PageNode, links: TextLinks): PageText {
  const { body } = buildPage({ form: 'rule', text: escapeInvisible(reason) }, links);
  const fields = summarizeRule(rule).map(({ name, items }) => buildField(name, items.map(buildItem)));
  return { isDocument: false, outline: [], body: [body, fields, otherFields] };
}
