/** A violation's hover keeps the code formatting of its rule. */
import assert from 'node:assert/strict';
import { formatRuleHover } from '../../../../extension/rules/rule-hover-text';

describe("a violation's hover", () => {
  it('formats the code in a rule that has only a title', () => {
    assert.equal(formatRuleHover({ title: 'Never use `var`', excerpt: '' }), 'Never use `var`');
  });

  it('puts the reason below a title with code', () => {
    assert.equal(formatRuleHover({ title: 'No `var`', excerpt: 'Use `let`.' }), 'No `var`\n\nUse `let`.');
  });

  it("doesn't repeat a title without code", () => {
    assert.equal(formatRuleHover({ title: 'No globals', excerpt: '' }), '');
    assert.equal(formatRuleHover({ title: 'No globals', excerpt: 'Use `let`.' }), 'Use `let`.');
  });

  it("shows a title's images and command links as text", () => {
    const title = '`a` ![b](https://example.org/b.png) [c](command:ctxHub.newRule)';
    assert.doesNotMatch(formatRuleHover({ title, excerpt: '' }), /\]\(/);
  });
});
