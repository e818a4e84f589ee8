/** Reads a text that is being typed, and completes a mention in it. */

import { findFencedCode } from '../../base/code-fence';
import { findTypedMention } from './mentions';

export interface TypedText {
  readonly text: string;
  readonly cursor: number;
}

/** A part of a text, and what to put in its place. */
export interface Replacement {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** Whether a fence above the cursor is still open there. */
export function isInCodeBlock({ text, cursor }: TypedText): boolean {
  const block = findFencedCode(text.slice(0, cursor)).at(-1);
  return block?.isClosed === false && text.slice(block.end, cursor).trim() === '';
}

/** Like `findTypedMention`, for a text that may have several lines and code blocks. */
export function findMentionAtCursor({ text, cursor }: TypedText): string | undefined {
  const before = text.slice(0, cursor);
  const line = before.slice(before.lastIndexOf('\n') + 1);
  const typed = findTypedMention(line);
  return typed === undefined || isInCodeBlock({ text, cursor }) ? undefined : typed;
}

/** Replaces the whole mention around the cursor, and adds the space that ends it. */
export function replaceMention({ text, cursor }: TypedText, name: string): Replacement {
  const before = text.slice(0, cursor);
  const start = Math.max(before.lastIndexOf('@'), before.lastIndexOf('＠'));
  const [rest = ''] = /^(?:[._-]?[\p{L}\p{N}])* ?/u.exec(text.slice(cursor)) ?? [];
  const end = cursor + rest.length;
  const isBeforePunctuation = !rest.endsWith(' ') && /^\S/.test(text.slice(end));
  return { start, end, text: isBeforePunctuation ? `@${name}` : `@${name} ` };
}
