/** A violation's hover adds the rule's reason to the diagnostic, which has the title. */

import assert from 'node:assert/strict';
import { formatRuleHover } from '../../../../extension/rules/rule-hover-text';

const format = (title: string, excerpt: string): string => formatRuleHover({ title, excerpt, source: undefined }, true);

describe("a violation's hover", () => {
  it('has the reason, and never the title', () => {
    assert.equal(format('Never use `var`', ''), '');
    for (const start of ['', 'No `var`\n', '- No `var`\n\n', '**No `var`**\n\n'])
      assert.equal(format('No `var`', `${start}Use \`let\`.`), 'Use `let`.', start);
  });

  it("names a followed rule's source, and says that a violation is old", () => {
    const rule = { title: 'No globals', excerpt: '', source: 'platform' };
    assert.equal(formatRuleHover(rule, false), "Rule from platform. This violation isn't new.");
  });

  it('loads no image, and shows a command link as text', () => {
    const hover = format('a', '![b](https://example.org/b.png) [c](command:ctxHub.newRule)');
    assert.doesNotMatch(hover, /!\[|\]\((?!<https:)/);
    assert.match(hover, /c \(command:ctxHub\.newRule\)/);
  });
});
