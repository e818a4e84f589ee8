/**
 * Breaks a note's text into lines that fit a terminal. If the terminal wrapped them, it would drop their indentation,
 * and a reply could imitate the line that says who wrote another.
 */

import { stripVTControlCharacters } from 'node:util';
import { escapeInvisible } from '../../core/model/entry/untrusted-text';
import { measureWidth } from './terminal-style';

/** Matches one of our own color codes, or one character. */
const PIECE = /\u001b\[\d+m|[^]/gu;
const WORD_CHARACTER = /^[!-~]$/;
const TAB_WIDTH = 8;

/** A single word, such as a URL, can't imitate a line of several. It stays whole, so that it can be copied. */
const isSingleWord = (text: string): boolean => /^ {0,9}[!-~]*$/.test(stripVTControlCharacters(text));

const measure = (text: string): number =>
  measureWidth(stripVTControlCharacters(text).replaceAll('\t', ' '.repeat(TAB_WIDTH)));

/** @returns an empty string if the line has no earlier word, or if the last can't be moved whole */
function findLastWord(line: string): string {
  const start = line.lastIndexOf(' ') + 1;
  const word = line.slice(start);
  return line.slice(0, start).trim() !== '' && isSingleWord(word) ? word : '';
}

function breakLine(line: string, width: number): string[] {
  if (measure(line) <= width) return [line];

  const lines: string[] = [];
  let current = '';
  let usedWidth = 0;
  for (const [piece] of line.matchAll(PIECE)) {
    const pieceWidth = measure(piece);
    const isFull = pieceWidth > 0 && usedWidth + pieceWidth > width;
    // Only a single word can have passed the width already.
    const isInLongWord = isFull && WORD_CHARACTER.test(piece) && (usedWidth > width || isSingleWord(current));
    if (isFull && !isInLongWord) {
      const lastWord = piece === ' ' ? '' : findLastWord(current);
      lines.push(current.slice(0, current.length - lastWord.length).trimEnd());
      current = lastWord;
      usedWidth = measure(lastWord);
      if (piece === ' ') continue;
    }
    current += piece;
    usedWidth += pieceWidth;
  }
  return [...lines, current];
}

/** @param lines escaped text, which may have colors */
export const breakLines = (lines: readonly string[], width: number): string[] =>
  lines.flatMap((line) => breakLine(line, width));

/** Returns untrusted text as it is written. */
export const toWrittenLines = (text: string, width: number): string[] =>
  breakLines(escapeInvisible(text).split('\n'), width);
