/**
 * Matches German word forms and the parts of compound nouns. German shares its alphabet with English, where these
 * looser matches would be wrong, so they apply only to lines that look German. A query is too short to tell its
 * language.
 */

import { lazy } from '../../base/lazy';
import { runGermanStemmer } from './snowball';
import { toSearchTerms } from './terms';
import { foldWord, memoizeByWord, stemWord } from './words';

const COMMON_WORDS = `aber alle auch auf aus bei beim das dass dem den der des ein eine einem einen einer immer ist jede
  jeden jeder kein keine keinen mit muss nach nicht nie nur oder ohne sind und vom von vor wenn werden wir wird zu zum zur`;

const GERMAN_MARKERS = new RegExp(
  [
    // Umlauts, as one character or with a combining mark.
    String.raw`[äöüÄÖÜß]|[aouAOU]\u0308`,
    // A common word, which may be capitalized.
    String.raw`\b(?:${COMMON_WORDS.split(/\s+/)
      .map((word) => `[${word.charAt(0)}${word.charAt(0).toUpperCase()}]${word.slice(1)}`)
      .join('|')})\b`,
    // These are also English words, so they are taken for German only before a capitalized noun.
    String.raw`\b(?:[Dd]ie|[Ii]m) [A-Z]`,
    // Endings and letter sequences that English words rarely have.
    String.raw`ung(?:en|s[a-z]{3})|ung\b(?<=[a-z]{7})|(?:[hk]eit|lich|isch)(?:e[mnrs]?)?\b|(?:ionen|ieren|iert)\b|[aeiu](?:cht|tz)`,
    // Plural nouns and long compounds.
    String.raw`\b[A-Z](?:[a-z]{5,13}en\b|[a-z]{15})`,
  ].join('|'),
);

export const looksGerman = (text: string): boolean => GERMAN_MARKERS.test(text);

export const findGermanLines = (text: string): readonly string[] =>
  looksGerman(text) ? text.split('\n').filter(looksGerman) : [];

const STEMMABLE_WORD = /^[a-z]{3,64}$/;

/** Merges the spellings of umlauts. Also replaces y with i, as English stemming does to search terms. */
const foldSpelling = (text: string): string => text.replaceAll(/(?<=[aou])e/g, '').replaceAll('y', 'i');

/** Runs Snowball, and also handles the plurals `Regeln` and `Ergebnisse`, whose e English stemming has removed. */
const stripEnding = (term: string): string => runGermanStemmer(term.replace(/(?<=el)n$|(?<=nis)s$/, ''));

/**
 * Returns the stem that all forms of a German word share.
 * @param term a search term, which has its English stem
 */
export const toGermanStem = (term: string): string | undefined =>
  STEMMABLE_WORD.test(term) ? foldSpelling(stemWord(stripEnding(term))) : undefined;

/** The shortest part of a compound that is searched for. Shorter ones would match unrelated words. */
const MIN_PART_LENGTH = 4;
/** How many letters of a compound must come before a part that isn't its start. */
const MIN_OTHER_PART_LENGTH = 3;

/** Returns the text to look for inside compounds. */
export function toCompoundNeedle(term: string): string | undefined {
  if (!STEMMABLE_WORD.test(term)) return undefined;
  const stem = stripEnding(term);
  // A short stem is too vague: `Daten` gives `dat`.
  const needle = foldSpelling(stem.length > MIN_PART_LENGTH ? stem : term);
  return needle.length < MIN_PART_LENGTH ? undefined : needle;
}

/** Returns a noun and its suffixes, because without a dictionary a part of a compound may start almost anywhere. */
export function toCompoundSuffixes(word: string): readonly string[] {
  const foldedWord = foldWord(word);
  if (!/^[A-ZÄÖÜ]/.test(word) || !STEMMABLE_WORD.test(foldedWord)) return [];
  const noun = foldSpelling(foldedWord);
  if (noun.length < MIN_PART_LENGTH + MIN_OTHER_PART_LENGTH) return [];
  const suffixes = [noun];
  for (let start = MIN_OTHER_PART_LENGTH; start <= noun.length - MIN_PART_LENGTH; start++)
    suffixes.push(noun.slice(start));
  return suffixes;
}

/** What a German word can match: its stem, its spelling if it may be a compound (or ''), and its ordinary terms. */
export type GermanForms = readonly [stem: string, noun: string, ...terms: string[]];

export function toGermanForms(word: string): GermanForms | undefined {
  const stem = toGermanStem(stemWord(word));
  const [noun = ''] = toCompoundSuffixes(word);
  return stem === undefined ? undefined : [stem, noun, ...toSearchTerms(word)];
}

/** Each word is compared with each term, so the number of terms is limited. */
const MAX_TERMS = 100;

/** Creates a function that returns the terms that a word matches only as another form or as a compound. */
export function createFormMatcher(terms: readonly string[]): (forms: GermanForms) => readonly string[] {
  const analyzeTerms = lazy(() =>
    terms.slice(0, MAX_TERMS).map((term) => ({ term, stem: toGermanStem(term), needle: toCompoundNeedle(term) })),
  );
  return ([wordStem, noun, ...wordTerms]) => {
    const isCompoundPart = (needle: string | undefined): boolean =>
      needle !== undefined && (noun.startsWith(needle) || noun.includes(needle, MIN_OTHER_PART_LENGTH));
    return analyzeTerms()
      .filter(({ term, stem, needle }) => (stem === wordStem || isCompoundPart(needle)) && !wordTerms.includes(term))
      .map(({ term }) => term);
  };
}

/** Like {@link createFormMatcher}, for the words of a text. */
export function createGermanMatcher(terms: readonly string[]): (word: string) => readonly string[] {
  const matchForms = createFormMatcher(terms);
  return memoizeByWord((word) => {
    const forms = toGermanForms(word);
    return forms === undefined ? [] : matchForms(forms);
  });
}
