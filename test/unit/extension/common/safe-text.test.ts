/** Entry text in quick picks and tab names. */

import assert from 'node:assert/strict';
import { toExcerpt, toTabName } from '../../../../extension/common/safe-text';

describe('an excerpt', () => {
  it('has no Markdown markup', () => {
    const cases = [
      ['**Context**: See [the ADR](https://example.org/a_(b)) and [this][ref]', 'Context: See the ADR and this'],
      ['> - [x] **Use `pg`** for _all_ of ~~it~~ __right now__', 'Use pg for all of ~~it~~ right now'],
      ['### Options <!-- hidden -->', 'Options'],
      ['| Name | Size |\n| --- | --: |\n| ![logo](a.png) | 2 |', 'Name · Size logo · 2'],
      ['````ts\nretry()\n````', 'retry()'],
      ['**Decision**: Use UTC', ''],
    ];
    for (const [markdown = '', text] of cases) assert.equal(toExcerpt(markdown, 'Use UTC'), text);
  });

  it('keeps code and globs as they are', () => {
    for (const text of ['**/*.sql and src/**/*.ts', '__init__ and snake_case_name', 'rows[0][1] * 2 * 3', '-1 or #12'])
      assert.equal(toExcerpt(text, ''), text);
    assert.equal(toExcerpt('`[a](b) *c* _d_` and ``a`b``', ''), '[a](b) *c* _d_ and a`b');
  });
});

describe('a tab name', () => {
  it('keeps punctuation and is a single path segment', () => {
    assert.equal(toTabName("Don't use C++ (yet): why? #1, 100%"), "Don't use C++ (yet): why? #1, 100%");
    assert.equal(toTabName('Run `CI/CD` in C:\\'), 'Run CI\u2215CD in C:\u29F5');
  });
});
