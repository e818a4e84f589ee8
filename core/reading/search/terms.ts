/**
 * Turns tokens into search terms. A token is one or more words with the punctuation that belongs to technical names, as
 * in `C++`, `.NET`, `2.4.1` and `max_retries`. After changing these terms, increase `CACHE_VERSION` in schema.ts.
 */

import { runRussianStemmer } from './snowball';
import {
  createSplitter,
  ASCII_ONLY,
  isUnspaced,
  memoizeByWord,
  splitCamelCase,
  splitWords,
  stemWord,
  toBasicQueryTerms,
  toBasicTerms,
} from './words';

export const splitTokens = createSplitter(
  (letter) => String.raw`\.?${letter}+(?:[-_.#+]{1,3}${letter}+){0,15}(?:#|\+\+)?`,
);

const RUSSIAN_WORD = /^[а-яёєії]{2,40}$/;

/**
 * Stems a lowercase Russian term. Most Ukrainian nouns have similar endings, so it works for them too. Terms in other
 * alphabets are returned unchanged.
 */
function stemRussian(term: string): string {
  if (!RUSSIAN_WORD.test(term)) return term;
  let stem = term
    .replace(/(?<=...)[ії]в$/, 'и')
    .replaceAll(/[ёє]/g, 'е')
    .replaceAll(/[ії]/g, 'и');
  // Snowball can take the end of a bare stem for an ending: `система` gives `систем`, but `систем` gives `сист`.
  for (let previousStem = ''; stem !== previousStem;) {
    previousStem = stem;
    stem = runRussianStemmer(stem);
  }
  // Snowball doesn't handle the vowel that only some forms have: `копеек` and `копейка`, `список` and `списка`.
  return stem.replace(/(?<=..[аео])ек$/, 'йк').replace(/(?<=...)[оеь]к$/, 'к');
}

/** Returns the terms for a single word. */
export const toSearchTerms = memoizeByWord((word): readonly string[] => toBasicTerms(word).map(stemRussian));

/** Matches `C#` and `F#`. */
const SHARP = /(?<![a-z\d\xC0-\u024F])([cfjq])#(?![a-z])/gi;
/** Matches `C++` and `g++`. */
const PLUS_PLUS = /(?<![a-z\d\xC0-\u024F])([cg])\+\+/gi;
/** Matches `.NET`, `.net` and `asp.net`, but not `example.net` or `.netrc`. */
const DOT_NET = /(?:\.NET|(?<=^|[Aa]sp|ASP)\.[Nn]et)(?![A-Za-z])/g;

/**
 * Spells out names that depend on punctuation, so `C#` is the same as `csharp` and differs from `C`. Also replaces
 * ligatures, and the full-width and half-width letters that Japanese keyboards produce.
 */
const spellOutSymbols = (token: string): string =>
  (ASCII_ONLY.test(token) ? token : token.replaceAll(/[\uFB00-\uFB06\uFF10-\uFF9F]+/g, (run) => run.normalize('NFKC')))
    .replaceAll(SHARP, (_, letter: string) => `${letter.toLowerCase()}sharp`)
    .replaceAll(PLUS_PLUS, (_, letter: string) => `${letter.toLowerCase()}pp`)
    .replaceAll(DOT_NET, '.dotnet');

const VERSION = /(?:\bv)?(?<!\d)(\d{1,9}(?:\.\d{1,9}){1,5})/gi;
/** Replaces the dots in a version's term, because the full-text index splits terms at ASCII punctuation. */
export const VERSION_DOT = '\u00B7';

/** `v2.4.1` becomes `2.4` and `2.4.1`. */
const findVersionTerms = (token: string): readonly string[] =>
  Array.from(token.matchAll(VERSION)).flatMap(([, version = '']) => {
    const versionParts = version.split('.');
    return versionParts.slice(1).map((_, index) => versionParts.slice(0, index + 2).join(VERSION_DOT));
  });

/** Longer names are assumed to be hashes or other data. */
const MAX_NAME_LENGTH = 80;

/** Returns the parts of each camelCase, snake_case or kebab-case name in a token. */
const splitIdentifiers = (token: string): readonly (readonly string[])[] =>
  token
    .split(/[.#+]|[-_]{2}/)
    .filter((name) => name.length <= MAX_NAME_LENGTH && !/^\d/.test(name) && !isUnspaced(name))
    .map((name) => splitWords(name).flatMap(splitCamelCase))
    .filter((parts) => parts.length > 1);

/** `oauth2` becomes `oauth` and `2`, and `log4j2` becomes `log4j` and `2`. Other words give nothing. */
const splitOffNumber = (word: string): readonly string[] =>
  /^([a-z]{3,30}(?:\d[a-z])?)(\d{1,4})$/i.exec(word)?.slice(1) ?? [];

/** `nodejs` becomes `node` and `js`, the words of `Node.js`. Other words give nothing. */
const splitOffJs = (word: string): readonly string[] => /^([a-z]{3,30})(js)$/i.exec(word)?.slice(1) ?? [];

/** Returns the term for a word as a whole. */
export const toWordTerm = (word: string): string => stemRussian(stemWord(word));

/** Matches the tokens that have only basic terms, as most do. */
export const SIMPLE_WORD = /^[A-Za-z][a-z]*(?<!js)$/;

/** Returns the terms for a token in an entry. */
export const toTokenTerms = memoizeByWord((token): readonly string[] => {
  if (SIMPLE_WORD.test(token)) return toSearchTerms(token);

  const spelledToken = spellOutSymbols(token);
  const words = splitWords(spelledToken);
  const wordTerms = words.flatMap(toSearchTerms);
  // Joining the parts gives `max_retry_count` and `maxRetryCount` the same term. Pairs let `RetryCount` find both.
  const joinedTerms = splitIdentifiers(spelledToken)
    .flatMap((parts) => [parts.join(''), ...parts.slice(1).map((part, index) => `${parts[index] ?? ''}${part}`)])
    .map(toWordTerm);

  const extraTerms = new Set([
    ...joinedTerms,
    ...[...wordTerms, ...joinedTerms].flatMap(splitOffNumber).map(toWordTerm),
    ...words.flatMap(splitOffJs).map(toWordTerm),
    ...findVersionTerms(spelledToken),
  ]);
  if (token.search(DOT_NET) !== -1) extraTerms.add('net');
  for (const term of wordTerms) extraTerms.delete(term);
  return [...wordTerms, ...extraTerms];
});

/** Splits a token in a query into words. A version counts as one word. */
export const splitQueryWords = (token: string): readonly string[] =>
  spellOutSymbols(token)
    .split(VERSION)
    .flatMap((piece, index) => (index % 2 === 0 ? splitWords(piece) : [piece.replaceAll('.', VERSION_DOT)]));

/** Returns the search terms for a word in a query. */
export const toQueryTerms = (word: string): readonly string[] =>
  word.includes(VERSION_DOT) ? [word] : toBasicQueryTerms(word).map(stemRussian);

/** Returns other words that an entry may use for a token in a query. */
export function findOtherSpellings(token: string): readonly string[] {
  const words = splitQueryWords(token);
  return [
    ...splitIdentifiers(spellOutSymbols(token)).map((parts) => parts.join('')),
    // Split `retryCount`, but not product names such as `GitHub` and `macOS`, whose parts mean something else.
    ...words
      .filter((word) => word.length <= MAX_NAME_LENGTH && /^[a-z]{2,}[A-Z][a-z]/.test(word))
      .flatMap(splitCamelCase),
    ...words.flatMap((word) => splitOffNumber(word).slice(0, 1)),
    ...words.flatMap(splitOffJs),
  ];
}
