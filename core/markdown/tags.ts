/** Parses a task's `#name` and `#name:value` tags. Tags stay in the local file and aren't shared. */
import { findCodeSpans } from './code-spans';
import { isInside } from './outline';

export interface Untagged {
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
  const code = findCodeSpans(text);
  return text.replaceAll('#', (mark, at: number) => (isInside(at, code) ? 'x' : mark));
}

interface Word {
  /** The end of the previous word. */
  readonly from: number;
  readonly start: number;
  readonly end: number;
  /** The tag including `#`, if the word is a tag. */
  readonly tag: string | undefined;
}

function wordsOf(line: string): Word[] {
  let from = 0;
  return [...line.matchAll(/\S+/g)].map(({ index: start, 0: text }) => {
    const word = { from, start, end: start + text.length, tag: TAG.test(text) ? text : undefined };
    from = word.end;
    return word;
  });
}

/**
 * Selects the words that are tags. A `#name` without a value counts as a tag only at the start or end of a line, and is
 * treated as prose anywhere else.
 */
function tagsAmong(words: readonly Word[]): ReadonlySet<Word> {
  const first = words.findIndex(({ tag }) => tag === undefined);
  const last = words.findLastIndex(({ tag }) => tag === undefined);
  const isTag = ({ tag }: Word, index: number): boolean =>
    tag !== undefined && (tag.includes(':') || index < first || index > last);
  return new Set(words.filter(isTag));
}

/** Separates a task's tags from its text. @param text one task, with LF line endings */
export function separateTags(text: string): Untagged {
  if (!text.includes('#')) return { text, tags: [] };
  const tags: string[] = [];
  const kept: string[] = [];
  const masked = maskCode(text).split('\n');
  /** Whether the previous tag's value has wrapped onto this line. */
  let wraps = false;
  for (const [number, line] of text.split('\n').entries()) {
    const words: Word[] = wraps || masked[number]?.includes('#') === true ? wordsOf(masked[number] ?? '') : [];
    const [first] = words;
    if (first === undefined) {
      kept.push(line);
      wraps = false;
      continue;
    }
    if (wraps && first.tag === undefined) {
      tags.push(`${tags.pop() ?? ''}${line.slice(first.start, first.end)}`);
      words.shift();
    }
    const found = tagsAmong(words);
    for (const { start, end } of found) tags.push(line.slice(start + 1, end));
    const left = words.filter((word) => !found.has(word));
    const parts = left.map(({ from, start, end }, index) => line.slice(index === 0 ? start : from, end));
    if (left.length > 0) kept.push(line.slice(0, first.start) + parts.join(''));
    wraps = words.at(-1)?.tag?.endsWith(':') === true;
  }
  return { text: kept.join('\n'), tags: tags.map((tag) => tag.replace(/:$/, '')) };
}
