/**
 * Finds the body of a block, for the dialects: the text between its opening and closing delimiters, such as `<Tabs>`
 * and `</Tabs>`, or `:::note` and `:::`.
 */

import type { DialectLexer } from './dialect';

export interface Body {
  /** Includes the start and the end. */
  readonly raw: string;
  readonly text: string;
  readonly isClosed: boolean;
}

/** Removes the indentation that all lines share. */
export function dedent(text: string): string {
  const indents = text.match(/^[ \t]*(?=\S)/gm) ?? [];
  const margin = indents.reduce((least, { length }) => Math.min(least, length), text.length);
  return margin === 0 ? text : text.replaceAll(/^[ \t]+/gm, (indent) => indent.slice(margin));
}

/** Extends a pattern of delimiters to match fences and code spans too, so that {@link readBody} can skip code. */
export const outsideCode = (delimiters: RegExp): RegExp =>
  new RegExp(
    String.raw`^[ \t]*(?<fence>\x60{3,}(?!.*\x60)|~{3,})(?<info>.*)|\x60[^\x60\n]+\x60|${delimiters.source}`,
    'gm',
  );

/**
 * Reads from a block's start to its matching end. A body without an end takes the rest of the text.
 * @param delimiters a global pattern for the tags or fences that open and close blocks
 * @param getDepthChange returns 1 if a delimiter opens a block of the same kind, -1 if it closes one, and otherwise 0
 */
export function readBody(
  { 0: start, input }: RegExpExecArray,
  lexer: DialectLexer,
  delimiters: RegExp,
  getDepthChange: (delimiter: RegExpExecArray) => number = () => -1,
): Body {
  const rest = input.slice(start.length);

  let depth = 1;
  let openFence: string | undefined;
  for (const delimiter of rest.matchAll(delimiters)) {
    const { fence, info = '' } = delimiter.groups ?? {};
    if (openFence === undefined && fence === undefined) depth += getDepthChange(delimiter);
    else if (openFence === undefined) openFence = fence;
    else if (fence?.startsWith(openFence) === true && info.trim() === '') openFence = undefined;
    if (depth > 0) continue;

    const raw = input.slice(0, start.length + delimiter.index + delimiter[0].length);
    lexer.countLookahead(raw.length);
    return { raw, text: dedent(rest.slice(0, delimiter.index)), isClosed: true };
  }

  lexer.countLookahead(input.length);
  return {
    raw: input,
    get text() {
      return dedent(rest);
    },
    isClosed: false,
  };
}

const FENCE_LINE = outsideCode(/^[ \t]*(?<symbols>:{3,9}|\/{3,9})(?<rest>.*)/);

/** Reads a block that is fenced with colons or slashes. One inside it may have a fence of the same length. */
export const readFencedBody = (match: RegExpExecArray, fence: string, lexer: DialectLexer): Body =>
  readBody(match, lexer, FENCE_LINE, ({ groups }) => {
    const { symbols = '', rest = '' } = groups ?? {};
    if (rest.trim() === '') return symbols.startsWith(fence) ? -1 : 0;
    return symbols === fence && !rest.trimEnd().endsWith(fence) ? 1 : 0;
  });
