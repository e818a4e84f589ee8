/** Recognizes the fences of Markdown code blocks. To find the blocks of a whole document, use `markdown/blocks.ts`. */

/** The shortest fence of backticks. */
export const BACKTICK_FENCE = '```';

const FENCE = '(?:`{3,}|~{3,})';
const LEADING_FENCE = new RegExp(`^${FENCE}`);
const UNINDENTED_FENCES = new RegExp(`^${FENCE}`, 'gm');
const FENCE_LINES = new RegExp(`^[ \\t]*${FENCE}.*`, 'gm');

/** CommonMark's definitions, for a line without its indentation. */
export const OPENING_FENCE = /^(?:`{3,}(?=[^`]*$)|~{3,})/;
export const CLOSING_FENCE = new RegExp(`^${FENCE}[ \\t]*$`);

/** Splits a text that starts with a fence into the fence and the rest, such as the language. */
export function splitFence(text: string): { readonly fence: string; readonly info: string } | undefined {
  const fence = LEADING_FENCE.exec(text)?.[0];
  return fence === undefined ? undefined : { fence, info: text.slice(fence.length) };
}

export const startsWithFence = (text: string): boolean => LEADING_FENCE.test(text);

export function getTextBeforeFence(text: string): string {
  const start = text.search(FENCE_LINES);
  return start === -1 ? text : text.slice(0, start);
}

/** Empties the lines that open and close code blocks, and keeps the code. */
export const removeFenceLines = (text: string): string => text.replaceAll(FENCE_LINES, '');

/** Whether a code block is still open at the end of the text. Indented fences don't count. */
export function endsInCodeBlock(text: string): boolean {
  let openFence = '';
  for (const [fence] of text.matchAll(UNINDENTED_FENCES)) {
    if (openFence === '') openFence = fence;
    else if (fence.startsWith(openFence)) openFence = '';
  }
  return openFence !== '';
}
