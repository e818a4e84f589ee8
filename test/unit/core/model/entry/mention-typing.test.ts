import assert from 'node:assert/strict';
import { findMentionAtCursor, isInCodeBlock, replaceMention } from '../../../../../core/model/entry/mention-typing';

/** @param marked has `|` at the cursor */
function complete(marked: string): string | undefined {
  const typed = { text: marked.replace('|', ''), cursor: marked.indexOf('|') };
  if (findMentionAtCursor(typed) === undefined) return undefined;
  const { start, end, text } = replaceMention(typed, 'ada-king');
  return `${typed.text.slice(0, start)}${text}|${typed.text.slice(end)}`;
}

describe('a cursor in a reply', () => {
  for (const [text, isInCode] of [
    ['```go\n|', true],
    ['```go\nif ok {\n\n\n  |\n}\n```', true],
    ['~~~\n```\n|', true],
    ['- Run:\n\n  ```sh\n  |', true],
    ['> ```\n> |', true],
    ['```\na\n```|', false],
    ['```\na\n```\n\n|', false],
    ['|\n```\na', false],
    ['Use ```a``` here |', false],
    ['> ```\n> a\n\nThanks|', false],
  ] as const)
    it(`is ${isInCode ? 'in' : 'outside'} code in ${JSON.stringify(text)}`, () => {
      assert.equal(isInCodeBlock({ text: text.replace('|', ''), cursor: text.indexOf('|') }), isInCode);
    });
});

describe('completing a mention', () => {
  for (const [marked, expected] of [
    ['Ask @|', 'Ask @ada-king |'],
    ['@bob and\n- @Ki|\n- more', '@bob and\n- @ada-king |\n- more'],
    ['Ask @a|da-k first', 'Ask @ada-king |first'],
    ['Ask @a|. Then go', 'Ask @ada-king|. Then go'],
    ['```\ncode\n```\n@a|', '```\ncode\n```\n@ada-king |'],
    ['```java\n@Over|', undefined],
    ['Use `@ty|', undefined],
    ['bob@exa|', undefined],
    ['@ada |', undefined],
  ] as const)
    it(JSON.stringify(marked), () => assert.equal(complete(marked), expected));
});
