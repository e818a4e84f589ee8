/** Finds the words that a user may have meant by an unfinished or mistyped word. */

import { lazy } from '../../base/lazy';
import type { Correction } from '../../model/entry/search-corrections';
import type * as EnglishWords from './english-words';
import { MAX_WORD_LENGTH, type QueryWord } from './query';
import { toSearchedText } from './searched-text';
import { isEnglishStopWord } from './stop-words';
import { toWordTerm } from './terms';
import { foldWord, splitCamelCase, splitWords } from './words';

/** How many of a query's words are corrected at most. Each takes hundreds of lookups. */
export const MAX_CORRECTED_WORDS = 4;
/** In a shorter word, an extra or a wrong letter can't be told from a different word. */
const MIN_REPLACEABLE_LENGTH = 5;
/** With more unknown words than this, the topic is probably unknown, so only long words are respelled. */
const MAX_LIKELY_TYPOS = 2;
const MAX_SHORT_LENGTH = 5;
/** A word of this length is rarely one letter away from an unrelated one. */
const MIN_DISTINCTIVE_LENGTH = 7;
const MIN_STEM_LENGTH = 3;
/** The most letters that stemming removes from an unfinished word: `organizatio` has the stem `organ`. */
const MAX_ENDING_LENGTH = 6;
const LATIN_LETTERS = 'abcdefghijklmnopqrstuvwxyz';
const CYRILLIC_LETTERS = 'абвгдежзийклмнопрстуфхцчшщъыьэюяіїєґ';

/** Lists the words that differ by one swapped, missing, extra or wrong letter. */
export function listRespellings(word: string): ReadonlySet<string> {
  const alphabet = new Set(word + (/[а-я]/.test(word) ? CYRILLIC_LETTERS : LATIN_LETTERS));
  const isReplaceable = word.length >= MIN_REPLACEABLE_LENGTH;
  const respellings = new Set<string>();
  for (let index = 0; index <= word.length; index++) {
    const head = word.slice(0, index);
    const tail = word.slice(index);
    respellings.add(head + tail.charAt(1) + tail.charAt(0) + tail.slice(2));
    if (isReplaceable) respellings.add(head + tail.slice(1));
    for (const letter of alphabet) {
      respellings.add(head + letter + tail);
      if (isReplaceable) respellings.add(head + letter + tail.slice(1));
    }
  }
  respellings.delete(word);
  // A short word keeps its first letter, which is all that tells `rust` from `trust`.
  const start = word.length > MAX_SHORT_LENGTH ? '' : word.charAt(0);
  return new Set([...respellings].filter((text) => text.startsWith(start)));
}

/** Lists the terms of the respellings. They are computed once, for both the index and the entries in memory. */
const respelledTermsByWord = new WeakMap<QueryWord, ReadonlySet<string>>();
export function listRespelledTerms(word: QueryWord): ReadonlySet<string> {
  const terms =
    respelledTermsByWord.get(word) ??
    new Set(word.mayHaveTypo ? Array.from(listRespellings(word.text), toWordTerm) : []);
  respelledTermsByWord.set(word, terms);
  return terms;
}

/** Lists the terms that a word's completions may have, other than the terms that start with the word. */
export function listShorterTerms({ text }: QueryWord): readonly string[] {
  const terms: string[] = [];
  for (let length = Math.max(MIN_STEM_LENGTH, text.length - MAX_ENDING_LENGTH); length <= text.length; length++)
    terms.push(text.slice(0, length), toWordTerm(text.slice(0, length)));
  return terms;
}

/** Groups the terms that an unfinished or mistyped word may mean. The ranking decides which do. */
export function classifyAlternatives(
  word: QueryWord,
  mayBeMistyped: boolean,
): (term: string) => readonly number[] | undefined {
  // Respelling is slow, and the table may be empty.
  const getTerms = lazy(() => {
    const terms = new Set(listShorterTerms(word));
    if (mayBeMistyped) for (const term of listRespelledTerms(word)) terms.add(term);
    return terms;
  });
  return (term) => (term !== word.term && (getTerms().has(term) || term.startsWith(word.text)) ? [0] : undefined);
}

/** Lists the lowercase words of some texts, including the parts of camelCase names, most frequent first. */
export function listVocabulary(texts: readonly string[]): readonly string[] {
  const counts = new Map<string, number>();
  for (const text of texts)
    for (const word of splitWords(toSearchedText(text))) counts.set(word, (counts.get(word) ?? 0) + 1);
  const words = [...counts].sort(([, a], [, b]) => b - a).flatMap(([word]) => [word, ...splitCamelCase(word)]);
  return [...new Set(words.map((word) => word.toLowerCase()))].filter(
    (word) => word.length <= MAX_WORD_LENGTH && !isEnglishStopWord(word),
  );
}

/**
 * Lists the part of the vocabulary that may complete a word. Most lines have no such word, and splitting them is slow.
 */
export function listVocabularyFor({ text: start }: QueryWord, texts: readonly string[]): readonly string[] {
  const mayComplete = (text: string): boolean => foldWord(toSearchedText(text).normalize('NFC')).includes(start);
  return listVocabulary(texts.flatMap((text) => text.split('\n').filter(mayComplete)));
}

export interface Alternative extends Correction {
  readonly terms: readonly string[];
}

const MAX_SHOWN_SPELLINGS = 3;

function toAlternative(
  word: QueryWord,
  kind: Correction['kind'],
  spellings: readonly string[],
): Alternative | undefined {
  const spellingsByTerm = new Map<string, string>();
  for (const spelling of spellings) {
    const term = toWordTerm(spelling);
    if (term !== word.term && !spellingsByTerm.has(term)) spellingsByTerm.set(term, spelling);
  }
  if (spellingsByTerm.size === 0) return undefined;
  const shownSpellings = [...spellingsByTerm.values()].slice(0, MAX_SHOWN_SPELLINGS);
  return { word: word.typed, kind, spellings: shownSpellings, terms: [...spellingsByTerm.keys()] };
}

export const findCompletions = (word: QueryWord, vocabulary: readonly string[]): Alternative | undefined =>
  toAlternative(
    word,
    'prefix',
    vocabulary.filter((spelling) => foldWord(spelling).startsWith(word.text)),
  );

/** Finds the words that are one typo away. Stems aren't compared, because `write` would then be next to `waits`. */
function findRespellings(word: QueryWord, vocabulary: readonly string[]): Alternative | undefined {
  if (!word.mayHaveTypo) return undefined;
  const respellings = listRespellings(word.text);
  const spellings = vocabulary.filter((spelling) => respellings.has(foldWord(spelling)));
  if (spellings.length > 0 || word.text.length < MIN_DISTINCTIVE_LENGTH)
    return toAlternative(word, 'spelling', spellings);

  // For a long word, also try the singular or plural of each respelling.
  const isOtherNumber = (text: string): boolean =>
    respellings.has(`${text}s`) || respellings.has(text.replace(/s$/, ''));
  return toAlternative(
    word,
    'spelling',
    vocabulary.filter((spelling) => isOtherNumber(foldWord(spelling))),
  );
}

/** Respells a word unless it is proper English: `starter` is no typo for `smarter`, even if no page has it. */
function respell(word: QueryWord, vocabulary: readonly string[]): Alternative | undefined {
  const respellings = findRespellings(word, vocabulary);
  if (respellings === undefined) return undefined;
  // oxlint-disable-next-line typescript/no-require-imports -- Search is synchronous, so it can't use import().
  const { isEnglishWord } = require('./english-words') as typeof EnglishWords;
  return isEnglishWord(word.text) ? undefined : respellings;
}

/** Completes the words that match nothing or, failing that, respells them. */
export function correctWords(unknownWords: readonly QueryWord[], vocabulary: readonly string[]): Alternative[] {
  const alternatives: Alternative[] = [];
  for (const word of unknownWords.slice(-MAX_CORRECTED_WORDS)) {
    const isLikelyTypo = unknownWords.length <= MAX_LIKELY_TYPOS || word.text.length >= MIN_DISTINCTIVE_LENGTH;
    let alternative = findCompletions(word, vocabulary);
    if (isLikelyTypo) alternative ??= respell(word, vocabulary);
    if (alternative !== undefined) alternatives.push(alternative);
  }
  return alternatives;
}
