/** Parses a task's `#name` and `#name:value` tags. Tags stay in the local file and aren't shared. */

import { findCodeSpans } from '../fields/code-spans';
import { isInside } from './outline';

export interface TextWithTags {
  readonly text: string;
  /** The tags without `#`, in order of appearance. */
  readonly tags: readonly string[];
}

/**
 * Matches a tag. `#12` is an issue number, not a tag. A tag that ends in a colon has had its value wrapped onto the
 * next line by an editor.
 */
const TAG = /^#[A-Za-z][A-Za-z0-9_-]*(?::\S*)?$/;

/** Masks every `#` inside code spans, preserving offsets and lines. */
function maskCode(text: string): string {
  const codeSpans = findCodeSpans(text);
  return text.replaceAll('#', (hashSign, offset: number) => (isInside(offset, codeSpans) ? 'x' : hashSign));
}

interface Word {
  readonly previousEnd: number;
  readonly start: number;
  readonly end: number;
  /** The tag including `#`, if the word is a tag. */
  readonly tag: string | undefined;
}

function splitWords(line: string): Word[] {
  let previousEnd = 0;
  return [...line.matchAll(/\S+/g)].map(({ index: start, 0: text }) => {
    const word = { previousEnd, start, end: start + text.length, tag: TAG.test(text) ? text : undefined };
    previousEnd = word.end;
    return word;
  });
}

/**
 * Selects the words that are tags. A `#name` without a value is a tag only at the start or end of a line, and is
 * treated as prose anywhere else.
 */
function selectTagWords(words: readonly Word[]): ReadonlySet<Word> {
  const firstProseIndex = words.findIndex(({ tag }) => tag === undefined);
  const lastProseIndex = words.findLastIndex(({ tag }) => tag === undefined);
  const isTag = ({ tag }: Word, index: number): boolean =>
    tag !== undefined && (tag.includes(':') || index < firstProseIndex || index > lastProseIndex);
  return new Set(words.filter(isTag));
}

/**
 * Separates a task's tags from its text.
 * @param text one task, with LF line endings
 */
export function separateTags(text: string): TextWithTags {
  if (!text.includes('#')) return { text, tags: [] };

  const tags: string[] = [];
  const outputLines: string[] = [];
  const maskedLines = maskCode(text).split('\n');
  /** Whether the previous tag's value has wrapped onto this line. */
  let hasWrappedValue = false;
  for (const [lineIndex, line] of text.split('\n').entries()) {
    const maskedLine = maskedLines[lineIndex] ?? '';
    const words: Word[] = hasWrappedValue || maskedLine.includes('#') ? splitWords(maskedLine) : [];
    const [firstWord] = words;
    if (firstWord === undefined) {
      outputLines.push(line);
      hasWrappedValue = false;
      continue;
    }

    if (hasWrappedValue && firstWord.tag === undefined) {
      tags.push(`${tags.pop() ?? ''}${line.slice(firstWord.start, firstWord.end)}`);
      words.shift();
    }
    const tagWords = selectTagWords(words);
    for (const { start, end } of tagWords) tags.push(line.slice(start + 1, end));

    // Put the other words back together, with the line's indentation and the spaces that each had before it.
    const proseWords = words.filter((word) => !tagWords.has(word));
    const parts = proseWords.map(({ previousEnd, start, end }, index) =>
      line.slice(index === 0 ? start : previousEnd, end),
    );
    if (proseWords.length > 0) outputLines.push(line.slice(0, firstWord.start) + parts.join(''));
    hasWrappedValue = words.at(-1)?.tag?.endsWith(':') === true;
  }
  return { text: outputLines.join('\n'), tags: tags.map((tag) => tag.replace(/:$/, '')) };
}
