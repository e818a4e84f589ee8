/** Fits rows to a terminal and colors them. Piped output is left as it is. */

import { styleText } from 'node:util';
import { eastAsianWidth } from 'get-east-asian-width';
import type { ProgramIo } from '../../core/base/program-io';

/** Matches text with one column per character, which needs none of the slow Unicode property patterns. */
const NARROW_TEXT = /^[ -\u024F\u2010-\u203A]*$/;

/** Returns the width of escaped text in terminal columns. */
export function measureWidth(text: string): number {
  if (NARROW_TEXT.test(text)) return text.length;

  // Combining marks take no column, and East Asian characters take two.
  const characters = text.match(/\P{M}/gu) ?? [];
  return characters.reduce((width, character) => width + eastAsianWidth(character.codePointAt(0) ?? 0), 0);
}

/** Shortens escaped text to a number of terminal columns. */
export function fitToWidth(text: string, width: number): string {
  if (width === Infinity || measureWidth(text) <= width) return text;
  let fittedText = '';
  let usedWidth = 0;
  for (const character of text) {
    usedWidth += measureWidth(character);
    if (usedWidth >= width) break;
    fittedText += character;
  }
  return `${fittedText.trimEnd()}…`;
}

export type Color = 'bold' | 'dim' | 'italic' | 'red' | 'yellow' | 'cyan';
const DEFAULT_WIDTH = 80;

/** The number of rows after which a list in a terminal stops: a screenful or two. */
export const TERMINAL_ROWS = 40;

export type RowPart = readonly [text: string, color?: Color | undefined];

export interface TerminalStyle {
  readonly width: number;
  readonly useColor: boolean;
}

const PIPED_STYLE: TerminalStyle = { width: Infinity, useColor: false };

export function getTerminalStyle(io: Pick<ProgramIo, 'env' | 'stdoutIsTty' | 'stdoutColumns'>): TerminalStyle {
  if (!io.stdoutIsTty) return PIPED_STYLE;
  const { NO_COLOR = '', TERM, COLUMNS } = io.env;
  const width = [Number(COLUMNS), io.stdoutColumns ?? 0].find((columns) => columns > 0) ?? DEFAULT_WIDTH;
  return { width, useColor: NO_COLOR === '' && TERM !== 'dumb' };
}

export function paint(text: string, color: Color | undefined, { useColor }: Pick<TerminalStyle, 'useColor'>): string {
  if (!useColor || color === undefined || text === '') return text;
  // The caller has decided, from its own streams and environment.
  return styleText(color, text, { validateStream: false });
}

/** Joins escaped parts into a line, and cuts off what doesn't fit. */
export function formatRow(parts: readonly RowPart[], style: TerminalStyle): string {
  let rest = fitToWidth(parts.map(([text]) => text).join(''), style.width);
  const coloredParts = parts.map(([{ length }, color]) => {
    const text = rest.slice(0, length);
    rest = rest.slice(length);
    return paint(text, color, style);
  });
  return `${coloredParts.join('')}\n`;
}

/** Fills lines with escaped text, breaking at spaces. A long word, such as a URL, stays whole so that it can be copied. */
export function wrapParts(parts: readonly RowPart[], style: TerminalStyle): string[] {
  const lines: string[] = [];
  let line = { text: '', width: 0 };
  let word = { text: '', width: 0 };
  /** The spaces before the word, which matter in a command. */
  let gap = '';

  const endLine = (): void => {
    lines.push(line.text);
    line = { text: '', width: 0 };
  };
  const endWord = (): void => {
    if (word.text === '') return;
    if (line.text !== '' && line.width + gap.length + word.width > style.width) endLine();
    line = line.text === '' ? word : { text: line.text + gap + word.text, width: line.width + gap.length + word.width };
    word = { text: '', width: 0 };
    gap = '';
  };

  for (const [text, color] of parts) {
    // A piece is a whitespace character, one Chinese or Japanese character, or a run of other characters. Those
    // languages have no spaces to break at, so a line may end before any of their letters.
    for (const [piece] of text.matchAll(/[ \t\n]|[\u3000-\u9FFF]|[^ \t\n\u3000-\u9FFF]+/g)) {
      const isSpace = ' \t\n'.includes(piece);
      const isFull = /^[\u3041-\u9FFF]/.test(piece) && line.width + word.width + 3 > style.width;
      if (isSpace || isFull) endWord();
      if (piece === '\n' || isFull) endLine();
      if (isSpace) gap += piece;
      else word = { text: word.text + paint(piece, color, style), width: word.width + measureWidth(piece) };
    }
  }

  endWord();
  return line.text === '' ? lines : [...lines, line.text];
}

/** Wraps escaped text below a row. Later lines are indented further, so that they can't imitate the start of another text. */
export function wrapBelowRow(text: string, style: TerminalStyle): string[] {
  const firstIndent = '    ';
  const indent = '      ';
  const lines = wrapParts([[text]], { ...style, width: style.width - indent.length });
  return lines.map((line, index) => (index === 0 ? firstIndent : indent) + line);
}
