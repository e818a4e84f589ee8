/** A rule's page is readable, and other people's text stays text on it. */

import assert from 'node:assert/strict';
import { describePattern } from '../../../../core/rules/patterns/pattern-summary';
import type { RulePageData } from '../../../../extension/rules/rule-info';
import { layOutRule } from '../../../../extension/rules/rule-layout';
import { printArticle } from '../../../support/print-html';

const createRule = (text: string): RulePageData => ({
  id: text,
  name: text,
  title: text,
  body: text,
  source: text,
  scope: 'globs',
  globs: [text, `!${text}`],
  severity: 'error',
  exceptions: [text],
  checks: [
    {
      description: text,
      pattern: text,
      summary: { text: ['Forbids ', ...describePattern(text)], notes: [[{ code: text }], [`Message: ${text}`]] },
    },
  ],
  examples: { pass: [text], fail: [text] },
});

describe("a rule's page", () => {
  it('shows a plain pattern as the text that it finds', () => {
    const render = (pattern: string): string =>
      printArticle(layOutRule({ root: '/', rule: createRule(pattern), warnings: [], matches: undefined }));
    assert.match(render(String.raw`\bconsole\.log\(`), /Forbids <code>console\.log\(<\/code>/);
    assert.match(render(String.raw`(?i)\bFLOAT\b`), /Forbids <code>FLOAT<\/code> in any letter case/);
    assert.match(render(String.raw`\bTODO\d+`), /Forbids the pattern <code>\\bTODO\\d\+<\/code>/);
  });

  it("shows a check's message, and each line of an example", () => {
    const rule = { ...createRule('Ask first'), examples: { pass: [], fail: ['a\r\nb\n'] } };
    const html = printArticle(layOutRule({ root: '/', rule, warnings: [], matches: undefined }));
    assert.match(html, /Message: Ask first/);
    assert.match(html, /Not allowed<\/h2>.*<code>a\nb<\/code>/);
  });

  it('offers the changes that apply to the rule', () => {
    const listActions = (source: string | undefined, off: string | undefined): unknown => {
      const details = { source, off, hasException: off !== undefined };
      const html = printArticle(
        layOutRule({ root: '/', rule: createRule('a'), details, warnings: [], matches: undefined }),
      );
      return [...html.matchAll(/href="command:[^>]*>([^<]*)/g)].map(([, label]) => label);
    };
    assert.deepEqual(listActions(undefined, undefined), ['Edit', 'Turn Off…', 'Delete…']);
    assert.deepEqual(listActions(undefined, 'Off: Frozen'), ['Edit', 'Turn On', 'Delete…']);
    assert.deepEqual(listActions('platform', undefined), ['Turn Off…']);
  });

  it('has no element or link that the rule supplied', () => {
    const texts = [
      '<img src=x onerror=alert(1)>',
      '"><script>alert(1)</script>',
      '![x](https://example.org/x.png)',
      '[x](command:ctxHub.openRuleMatch?1)',
      '<command:ctxHub.openRuleMatch>',
      '[x][y]\n\n[y]: command:ctxHub.openRuleMatch',
      '```"><img>\n</code><img>\n```',
    ];
    for (const text of texts) {
      const listed = [{ file: text, line: 1, column: 1, endColumn: 1, text }];
      const matches = { count: 1, isComplete: true, listed };
      const html = printArticle(layOutRule({ root: '/', rule: createRule(text), warnings: [text], matches }));
      assert.doesNotMatch(html, /<(?:img|script)/, text);
      assert.equal(html.match(/href="command:/g)?.length, 1, text);
    }
  });
});
