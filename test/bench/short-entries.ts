/** Derives what users typically have from the benchmark's long entries: short entries, typos and longer prompts. */

import { createHash } from 'node:crypto';

const SHORT_ENTRY_COUNT = 300;
const MIN_SENTENCE_LENGTH = 20;
const MIN_MISTYPED_LENGTH = 5;

interface Entry {
  readonly id: string;
  readonly content: string;
}

/** Returns a number that looks random, but is the same in every run. */
const hash = (text: string): number => createHash('sha256').update(text).digest().readUInt32BE();

export const getTitleOf = ({ content }: Entry): string => content.split('\n', 1)[0] ?? '';

/** Cuts an entry to its title and first sentence, as `ctx add -m` would write it. */
function shorten<E extends Entry>(entry: E): E {
  const title = getTitleOf(entry);
  const sentence = entry.content
    .slice(title.length)
    .replaceAll(/^\*\*Status\*\*:.*$/gm, '')
    .replaceAll(/^\*\*[^*\n]+\*\*:/gm, '')
    .split(/(?<=[.!?])\s+|\n\s*\n/)
    .map((text) => text.replaceAll(/\s+/g, ' ').trim())
    .find(({ length }) => length >= MIN_SENTENCE_LENGTH);
  return { ...entry, content: sentence === undefined ? title : `${title}\n\n${sentence}` };
}

/** Selects the entries that answer a question and enough others to make 300, and shortens them. */
export function selectShortEntries<E extends Entry>(entries: readonly E[], answerIds: ReadonlySet<string>): E[] {
  const shuffledEntries = entries.toSorted((a, b) => hash(a.id) - hash(b.id));
  const otherEntries = shuffledEntries.filter(({ id }) => !answerIds.has(id));
  const excludedEntries = new Set(otherEntries.slice(Math.max(0, SHORT_ENTRY_COUNT - answerIds.size)));
  return shuffledEntries.filter((entry) => !excludedEntries.has(entry)).map(shorten);
}

/** Returns the plain words of an entry's title that are long enough to mistype, longest first. */
export const listTitleWords = (entry: Entry): string[] =>
  getTitleOf(entry)
    .split(/\s+/)
    .filter((word) => word.length >= MIN_MISTYPED_LENGTH && /^[A-Za-z][a-z]+$/.test(word))
    .map((word) => word.toLowerCase())
    .sort((a, b) => b.length - a.length);

/**
 * Swaps, drops, adds or replaces one letter, at any position.
 * @param seed determines the typo
 */
export function mistype(word: string, seed: string): string {
  const index = hash(`position ${seed}`) % (word.length - 1);
  const letter = String.fromCharCode(97 + (hash(`letter ${seed}`) % 26));
  const head = word.slice(0, index);
  const tail = word.slice(index);
  const typos = [
    head + tail.charAt(1) + tail.charAt(0) + tail.slice(2),
    head + tail.slice(1),
    head + letter + tail,
    head + letter + tail.slice(1),
  ].filter((typo) => typo !== word);
  return typos[hash(`kind ${seed}`) % typos.length] ?? word;
}

/**
 * Surrounds a prompt with two other sentences, or appends both.
 * @param index determines the sentences and their place
 */
export function lengthenPrompt(prompt: string, index: number, sentences: readonly string[]): string {
  const [first, second] = [1, 2].map((offset) =>
    (sentences[(7 * index + 13 * offset) % sentences.length] ?? '').replace(/(?<![.!?])$/, '.'),
  );
  return index % 2 === 0 ? `${prompt} ${first} ${second}` : `${first} ${prompt} ${second}`;
}
