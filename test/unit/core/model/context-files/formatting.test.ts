import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { format } from 'prettier';
import { hashUnformatted } from '../../../../../core/client/project/import-history';
import { removeFormatting } from '../../../../../core/model/context-files/formatting';

const BLOCKS = [
  'Some *emphasis*, __strong text__, a snake_case name and 2 * 3 in a sentence that is long enough to be wrapped.',
  '* one\n* two\n    + nested',
  '1) first\n1) second',
  '|a|b|\n|:-|-:|\n|long text|1|',
  '> A quotation that is long enough to be wrapped by the formatter.',
  '~~~text\nkeep   this\n  indented\n~~~',
  '***',
  "```ts\nconst a = {'b':1, c: x => 'a text that is too long for one line'}\n```",
  '```json\n{"a":[1,2],\n    "b":{}}\n```',
  "```yaml\na:   'b'\nc: {d: 1}\n```",
  "See [the docs](https://example.org 'Title').",
  'See `a_b` and <https://example.org>.',
  'Plan | Limit\n--- | ---\nFree | 10\nPaid |',
  '### A closed heading ###',
  'Underlined\n===',
  'A ```long fence``` and [a link]( https://example.org ).',
  '```yaml\n  steps:\n  -   name: a # why\n      run: |\n           one\n             two\n```',
  '- item\n\n    ```diff\n    - a\n    +  b\n    ```',
  '> ```yaml\n> a:\n>     - b\n> ```',
  '```markdown\n# Example\n* one\n```',
];

describe('removeFormatting', () => {
  it('gives the same result before and after Prettier', async () => {
    const document = fc.shuffledSubarray(BLOCKS, { minLength: 1 }).map((blocks) => blocks.join('\n\n'));
    await fc.assert(
      fc.property(document, fc.constantFrom('always', 'never'), async (text, proseWrap) => {
        const formatted = await format(text, { parser: 'markdown', proseWrap, printWidth: 30 });
        assert.equal(removeFormatting(formatted), removeFormatting(text));
      }),
      { numRuns: 30, seed: 161 },
    );
  });

  it("ignores Prettier's changes to an ADR's front matter and text", async () => {
    const document = `---\nauthors:\n- '@ada'\n---\n# Limits\n\n${BLOCKS.join('\n\n')}`;
    const toEntry = (text: string): string =>
      `Limits\n\n**Document**:\n${text.trim().replaceAll(/^/gm, '> ')}\n\n**Source**: docs/adr/1.md`;
    const formatted = await format(document, { parser: 'markdown' });
    assert.equal(removeFormatting(toEntry(formatted)), removeFormatting(toEntry(document)));
  });

  it("ignores markdownlint's fixes", () => {
    for (const [before, after] of [
      ['Use UTC.\n\n### Pros:\nFew', 'Use UTC\n\n### Pros\n\nFew'],
      ['Ask ada@example.org about `code ` or [ this ](x)', 'Ask <ada@example.org> about `code` or [this](x)'],
      ['See [below](#Appendix)', 'See [below](#appendix)'],
      ['It is * very * old', 'It is *very* old'],
      ['See [a]\n\n[a]: https://a.example\n[unused]: https://b.example', 'See [a]\n\n[a]: https://a.example'],
    ] as const)
      assert.equal(removeFormatting(before), removeFormatting(after));
  });

  it('leaves the hashes that 0.12.0 has stored as they are', () => {
    assert.equal(hashUnformatted(BLOCKS.join('\n\n')), '393f6c1b6c80677c14869b61b3c4374b');
  });

  it('still distinguishes real edits', () => {
    for (const [before, after] of [
      ['Use `a_b`', 'Use `a*b`'],
      ['Wait 10 s', 'Wait 1 s'],
      ['log in', 'login'],
      ['Use UTC', 'Use utc'],
      ['```js\nretry(3)\n```', '```js\nretry(5)\n```'],
      ['```yaml\na:\n  b: 1\n```', '```yaml\na:\nb: 1\n```'],
      ['```yaml\na:\n- b: 1\n  c: 2\n```', '```yaml\na:\n- b: 1\nc: 2\n```'],
      ['```yaml\na: |\n  x\n   y\n```', '```yaml\na: |\n  x\n  y\n```'],
      ['```yaml\na: 1 # on\n```', '```yaml\na: 1 # off\n```'],
      ['```yaml\na: 0.50\n```', '```yaml\na: 0.5\n```'],
      ['```css\na { opacity: 0.50 }\n```', '```css\na { opacity: 0.5 }\n```'],
      ['a | b\n-|-\n| | 1', 'a | b\n-|-\n| 1 |'],
      ['See [a]\n\n[a]: https://a.example', 'See [a]\n\n[a]: https://b.example'],
      ['Run\n\n    if a:\n      b', 'Run\n\n    if a:\n    b'],
      ['```\nif a:\n  b\n```', '```\nif a:\nb\n```'],
    ] as const)
      assert.notEqual(removeFormatting(before), removeFormatting(after));
  });

  it('accepts any text', async () => {
    const text = fc.array(fc.constantFrom(...Array.from('`*_\\|->~ \n\r\t1.a<:'), '```'), { maxLength: 60 });
    await fc.assert(fc.property(text, (parts) => !removeFormatting(parts.join('')).includes('\r')));
  });
});
