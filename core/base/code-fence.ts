/** Helpers for fenced code in Markdown. Only the scanner in `blocks.ts` decides where a code block starts and ends. */

import { type OpaqueBlock, scanBlocks } from './blocks';

/** The shortest fence of backticks. */
export const BACKTICK_FENCE = '```';

const LEADING_FENCE = /^(?:`{3,}|~{3,})/;

/** Splits a text that starts with a fence into the fence and the rest, such as the language. */
export function splitFence(text: string): { readonly fence: string; readonly info: string } | undefined {
  const fence = LEADING_FENCE.exec(text)?.[0];
  return fence === undefined ? undefined : { fence, info: text.slice(fence.length) };
}

export const startsWithFence = (text: string): boolean => LEADING_FENCE.test(text);

/** Each block starts at its opening fence, and includes its closing fence. */
export const findFencedCode = (text: string): readonly OpaqueBlock[] =>
  text.includes(BACKTICK_FENCE) || text.includes('~~~')
    ? scanBlocks(text).filter((block): block is OpaqueBlock => block.kind === 'code' && block.isFenced)
    : [];

function replaceFencedCode(text: string, replace: (code: string) => string): string {
  let result = '';
  let offset = 0;
  for (const block of findFencedCode(text)) {
    result += text.slice(offset, block.start) + replace(text.slice(block.start, block.end));
    offset = block.end;
  }
  return result + text.slice(offset);
}

/** Overwrites fenced code with spaces, so that a pattern matches only outside it. Offsets and lines don't change. */
export const blankFencedCode = (text: string): string =>
  replaceFencedCode(text, (code) => code.replaceAll(/[^\r\n]+/g, (line) => ' '.repeat(line.length)));

/** Overwrites a fence that is never closed with spaces, because it would hide the sections after it. */
export function blankLooseFence(text: string): string {
  const fence = findFencedCode(text).at(-1);
  if (fence?.isClosed !== false) return text;
  return text.slice(0, fence.start) + text.slice(fence.start).replace(/.*/, (line) => ' '.repeat(line.length));
}

export const getTextBeforeFence = (text: string): string => text.slice(0, findFencedCode(text)[0]?.start);
