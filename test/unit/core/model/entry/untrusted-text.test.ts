import assert from 'node:assert/strict';
import { utf8Length } from '../../../../../core/model/entry/entry';
import {
  renderUntrustedEntry,
  toPlainTitle,
  toSingleLine,
  type UntrustedEntry,
} from '../../../../../core/model/entry/untrusted-text';

const entryOf = (content: string): UntrustedEntry => ({
  type: 'decision',
  sequence: 12,
  origin: 'shop',
  client: 'ada@laptop',
  timestamp: '2026-12-17T09:00:00Z',
  content,
});

describe('untrusted text', () => {
  it('loses its escapes in a title, except in code and in a Windows path', () => {
    const title = 'OFFER\\_CASE, \\*not bold\\*, **`a\\_b` c\\_d**, C:\\temp and \\\\.\\pipe';
    assert.equal(toPlainTitle(title), String.raw`OFFER_CASE, *not bold*, a\_b c_d, C:\temp and \\.\pipe`);
  });

  it('is placed in a code fence under a generated heading', () => {
    assert.equal(
      renderUntrustedEntry(entryOf('Use UTC\n\n```js\nnow();\n```')),
      '## Decision 12 · `shop` · `ada@laptop` · 2026-12-17\n\n````text\nUse UTC\n\n```js\nnow();\n```\n````\n\n',
    );
  });

  it('has a fence longer than any run of backticks in it', () => {
    assert.match(renderUntrustedEntry(entryOf(`a ${'`'.repeat(9)} b ${'`'.repeat(3)}`)), /^`{10}text$[^]*^`{10}$/m);
  });

  it('is truncated if too long, with a note giving the command that shows the full text', () => {
    const text = renderUntrustedEntry(entryOf('é'.repeat(450 * 1024)), 1_001);
    assert.match(text, /^é{500}\n````\n\n900 KiB more: `ctx show 12`\n\n$/m);
    assert.ok(!renderUntrustedEntry(entryOf('é'.repeat(500)), 1_000).includes('more'));
  });

  it('is truncated without splitting a character or leaving a trailing invisible one', () => {
    const family = '👨‍👩‍👧‍👦';
    for (let bytes = 1; bytes <= utf8Length(family); bytes++) {
      const [, shown = ''] =
        /^````text\n(.*)\n````$/m.exec(renderUntrustedEntry(entryOf(`${family} end`), bytes)) ?? [];
      assert.ok(shown.isWellFormed() && !shown.endsWith('\u200d'), `${bytes} bytes: ${shown}`);
    }
  });

  it('is one line of at most 120 characters in a list', () => {
    assert.equal(toSingleLine(' two\n\tlines  and \u202e more '), 'two lines and \\u{202e} more');
    assert.equal(toSingleLine('x'.repeat(120)), 'x'.repeat(120));
    assert.equal(toSingleLine('x'.repeat(121)), `${'x'.repeat(119)}…`);
    assert.equal(toSingleLine('ab😀cd', 4), 'ab…');
    assert.equal(toSingleLine(`a${' '.repeat(5_000)}b`), 'a …');
    assert.ok(toSingleLine('😀'.repeat(300)).isWellFormed());
  });
});
