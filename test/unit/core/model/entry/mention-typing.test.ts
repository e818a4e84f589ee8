import assert from 'node:assert/strict';
import { findMentionAtCursor, replaceMention } from '../../../../../core/model/entry/mention-typing';

/** @param marked has `|` at the cursor */
function complete(marked: string): string | undefined {
  const typed = { text: marked.replace('|', ''), cursor: marked.indexOf('|') };
  if (findMentionAtCursor(typed) === undefined) return undefined;
  const { start, end, text } = replaceMention(typed, 'ada-king');
  return `${typed.text.slice(0, start)}${text}|${typed.text.slice(end)}`;
}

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
