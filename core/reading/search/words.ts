/**
 * Splits text into words and their basic terms. A word is a run of letters and digits, or a part of a camelCase name.
 * Words are compared without accents and after English stemming.
 *
 * The cache computes an entry's terms again to erase it from its index. So after a change to a word's basic terms,
 * every stored index has to be rebuilt. New kinds of terms belong in terms.ts.
 */

import { stemmer } from 'stemmer';
import { lazy } from '../../base/lazy';

const UNICODE_LETTER_OR_DIGIT = String.raw`[\p{L}\p{M}\p{N}]`;
/**
 * Common punctuation such as dashes, quotes and arrows. Tokenizing is twice as fast when the text contains only these
 * characters and Latin letters.
 */
export const COMMON_PUNCTUATION = String.raw`\xA0-\xA9\xAB-\xB1\xB6-\xB8\xBB\xD7\u2010-\u2027\u20AC\u2190-\u245F\u2500-\u2775`;
const NON_LATIN_CHARACTER = new RegExp(String.raw`[^\0-\x7F\xC0-\u024F${COMMON_PUNCTUATION}]`);
const LATIN_LETTER_OR_DIGIT = String.raw`[A-Za-z\d\xC0-\xD6\xD8-\xF6\xF8-\u024F]`;
/** A fast path. Unicode property patterns take 20 ms to compile, so they are used only when needed. */
export const ASCII_ONLY = /^[\0-\x7F]*$/;
/** Builds patterns that split `userName`, `HTTPServer` and `S3Bucket` into parts, but not `Server` or `API`. */
const buildCamelCasePatterns = (uppercaseClass: string, lowercaseClass: string) => ({
  boundary: new RegExp(`[^${uppercaseClass}][${uppercaseClass}]|[${uppercaseClass}]{2}[${lowercaseClass}]`, 'u'),
  part: new RegExp(`(?:[${uppercaseClass}](?![${lowercaseClass}]))+|[${uppercaseClass}]?[^${uppercaseClass}]+`, 'gu'),
});
const ASCII_CAMEL_CASE = buildCamelCasePatterns('A-Z', 'a-z');
const getUnicodeCamelCase = lazy(() => buildCamelCasePatterns(String.raw`\p{Lu}`, String.raw`\p{Ll}`));
/**
 * Writing systems that don't separate words with spaces, or that attach suffixes to words (Hangul). Text in these
 * writing systems is indexed as character bigrams.
 */
const UNSPACED_SCRIPTS = String.raw`\p{scx=Han}\p{scx=Hiragana}\p{scx=Katakana}\p{scx=Hangul}\p{scx=Thai}\p{scx=Lao}\p{scx=Khmer}\p{scx=Myanmar}`;
const getUnspacedPattern = lazy(() => new RegExp(`[${UNSPACED_SCRIPTS}]`, 'u'));
/** Rules out Latin text and its punctuation before that slow pattern is compiled. */
const MAY_BE_UNSPACED = /[^\0-\u00B6\u00B8-\u024F\u2000-\u2BFF]/;
export const isUnspaced = (text: string): boolean => MAY_BE_UNSPACED.test(text) && getUnspacedPattern().test(text);
const getScriptRunPattern = lazy(() => new RegExp(`[${UNSPACED_SCRIPTS}]+|[^${UNSPACED_SCRIPTS}]+`, 'gu'));
/** Matches the words to stem. Words longer than 30 letters are assumed to be hashes or other data. */
const ENGLISH_WORD = /^[a-z]{3,30}$/;

/**
 * Matches non-ASCII Latin letters. Accents are stripped only from Latin letters, because in other writing systems a
 * diacritic creates a distinct letter.
 */
const ACCENTED_LATIN_LETTER = /[\u00C0-\u024F]/g;

/** ASCII spellings of letters that don't decompose into a base letter and an accent. */
const ASCII_SPELLINGS: Readonly<Record<string, string>> = {
  ß: 'ss',
  æ: 'ae',
  œ: 'oe',
  ø: 'o',
  đ: 'd',
  ð: 'd',
  þ: 'th',
  ł: 'l',
  ı: 'i',
};

const stripAccents = (text: string): string =>
  text.replaceAll(ACCENTED_LATIN_LETTER, (letter) => ASCII_SPELLINGS[letter] ?? letter.normalize('NFD').charAt(0));

/** Lowercases a word and strips its accents. Lowercasing the Turkish İ produces two characters. */
export function foldWord(word: string): string {
  return stripAccents(word.toLowerCase().replaceAll('i\u0307', 'i'));
}

/** Normalizes and stems a word for comparison. */
export function stemWord(word: string): string {
  const foldedWord = foldWord(word);
  return ENGLISH_WORD.test(foldedWord) ? stemmer(foldedWord) : foldedWord;
}

/**
 * Creates a function that lists a pattern's matches.
 * @param buildPattern builds the pattern from a letter or digit's class
 */
export function createSplitter(buildPattern: (letterClass: string) => string): (text: string) => readonly string[] {
  const latinPattern = new RegExp(buildPattern(LATIN_LETTER_OR_DIGIT), 'g');
  const getUnicodePattern = lazy(() => new RegExp(buildPattern(UNICODE_LETTER_OR_DIGIT), 'gu'));
  return (text) => {
    const words = NON_LATIN_CHARACTER.test(text)
      ? text.normalize('NFC').match(getUnicodePattern())
      : text.match(latinPattern);
    return words ?? [];
  };
}

/** Splits text into words without normalizing them. */
export const splitWords = createSplitter((letter) => `${letter}+`);

/** Splits a camelCase name into its parts. Any other word has one part. */
export function splitCamelCase(word: string): readonly string[] {
  const { boundary, part } = ASCII_ONLY.test(word) ? ASCII_CAMEL_CASE : getUnicodeCamelCase();
  return boundary.test(word) ? (word.match(part) ?? []) : [word];
}

/** `日本語` becomes `日本` and `本語`. */
function toBigrams(run: string): string[] {
  const characters = Array.from(run);
  return characters.slice(1).map((character, index) => `${characters[index] ?? ''}${character}`);
}

/** Returns the search terms for a word in a query. */
export function toBasicQueryTerms(word: string): readonly string[] {
  if (!isUnspaced(word)) return [stemWord(word)];
  return (word.match(getScriptRunPattern()) ?? []).flatMap((run) => {
    const bigrams = isUnspaced(run) ? toBigrams(run) : [];
    return bigrams.length === 0 ? [stemWord(run)] : bigrams;
  });
}

/** German umlauts are also written with an e: `Müller`, `Mueller`. */
const UMLAUT = /[äöü]/gi;

/** Returns the terms for a word: the word itself, alternative spellings, and any camelCase parts. */
function findTerms(word: string): readonly string[] {
  if (isUnspaced(word)) {
    const runs = word.match(getScriptRunPattern()) ?? [];
    return runs.flatMap((run) => (isUnspaced(run) ? [...Array.from(run), ...toBigrams(run)] : findTerms(run)));
  }

  const { boundary, part } = ASCII_ONLY.test(word) ? ASCII_CAMEL_CASE : getUnicodeCamelCase();
  const expandedWord = word.replaceAll(UMLAUT, '$&e');
  const spellings = expandedWord === word ? [word] : [word, expandedWord];
  const parts = boundary.test(word) ? word.match(part) : undefined;
  return [...spellings, ...(parts ?? [])].map(stemWord);
}

/** The maximum size of a word cache. A limit is needed because a hub can index any number of entries. */
const MAX_CACHED_WORDS = 20_000;

/** Caches a function's results, because most words recur. */
export function memoizeByWord<T>(compute: (word: string) => T): (word: string) => T {
  const cache = new Map<string, T>();
  return (word) => {
    let result = cache.get(word);
    if (result !== undefined) return result;
    if (cache.size >= MAX_CACHED_WORDS) cache.clear();
    result = compute(word);
    cache.set(word, result);
    return result;
  };
}

export const toBasicTerms = memoizeByWord(findTerms);
