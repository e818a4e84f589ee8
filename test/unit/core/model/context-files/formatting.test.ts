import assert from 'node:assert/strict';
import fc from 'fast-check';
import { format } from 'prettier';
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
];

describe('removeFormatting', () => {
  it('gives the same result before and after Prettier', async () => {
    const document = fc.shuffledSubarray(BLOCKS, { minLength: 1 }).map((blocks) => blocks.join('\n\n'));
    await fc.assert(
      fc.asyncProperty(document, fc.constantFrom('always', 'never'), async (text, proseWrap) => {
        const formatted = await format(text, { parser: 'markdown', proseWrap, printWidth: 30 });
        assert.equal(removeFormatting(formatted), removeFormatting(text));
      }),
      { numRuns: 30 },
    );
  });

  it('still distinguishes real edits', () => {
    for (const [before, after] of [
      ['Use `a_b`', 'Use `a*b`'],
      ['Wait 10 s', 'Wait 1 s'],
      ['log in', 'login'],
      ['Use UTC', 'Use utc'],
      ['```js\nretry(3)\n```', '```js\nretry(5)\n```'],
      ['```yaml\na:\n  b: 1\n```', '```yaml\na:\nb: 1\n```'],
      ['```\nif a:\n  b\n```', '```\nif a:\nb\n```'],
    ] as const)
      assert.notEqual(removeFormatting(before), removeFormatting(after));
  });

  it('accepts any text', () => {
    const text = fc.array(fc.constantFrom(...Array.from('`*_\\|->~ \n\r\t1.a<:'), '```'), { maxLength: 60 });
    fc.assert(fc.property(text, (parts) => !removeFormatting(parts.join('')).includes('\r')));
  });
});
