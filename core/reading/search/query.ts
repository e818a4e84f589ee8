/** Parses queries, and finds their terms in text. */

import { findQueryNumbers, type RecordNumber } from '../../documents/records/number';
import { removeLabels } from './field-labels';
import { createGermanMatcher, findGermanLines, looksGerman } from './german';
import { toSearchedText } from './searched-text';
import { createStopWordTest, isEnglishStopWord } from './stop-words';
import {
  findOtherSpellings,
  splitQueryWords,
  splitTokens,
  toQueryTerms,
  toSearchTerms,
  toTokenTerms,
  toWordTerm,
  VERSION_DOT,
} from './terms';
import { COMMON_PUNCTUATION, ASCII_ONLY, foldWord, isUnspaced, memoizeByWord, splitWords } from './words';

/** Returns the similarity of two texts, from 0 to 1, measured as the fraction of words they have in common. */
export function computeSimilarity(textA: string, textB: string): number {
  const wordsA = new Set(splitWords(textA.toLowerCase()));
  const wordsB = new Set(splitWords(textB.toLowerCase()));
  const sharedCount = [...wordsA].filter((word) => wordsB.has(word)).length;
  return sharedCount === 0 ? 0 : sharedCount / (wordsA.size + wordsB.size - sharedCount);
}

/** Returns every occurrence of the search terms in a text, other than in field labels below its first line. */
export type TermFinder = (text: string) => readonly string[];

/**
 * Returns what all words with a term start with. A stem is a prefix of its word, except possibly for its last letter.
 */
export const toStemPrefix = (term: string, maxLength = 8): string =>
  term.slice(0, Math.min(maxLength, term.length - 1 || 1));

/**
 * Builds a pattern that captures each run of tokens that could contain one of the terms. It finds a term's prefix, runs
 * on to the end of the token, and then looks back to capture the whole token: `retr` finds `max_retries`.
 */
function buildCandidatePattern(terms: readonly string[]): RegExp {
  // Use shorter prefixes for long queries to keep the pattern small.
  const stemPrefixes = new Set(terms.map((term) => toStemPrefix(term, terms.length > 100 ? 1 : undefined)));
  const prefixes = [...stemPrefixes]
    .map((prefix) => prefix.replaceAll(VERSION_DOT, '.'))
    .filter((prefix) => ASCII_ONLY.test(prefix))
    .map((prefix) => Array.from(prefix).join('[-_]?').replaceAll('.', '[.]'));
  // These tokens have terms that are spelled differently: C#, C++, .NET and words with non-ASCII letters.
  const respelledTokenPattern = String.raw`[a-z][#+]|\.net|[^\0-\x7F${COMMON_PUNCTUATION}]`;
  // Anything but spaces and punctuation, apart from the `#+-._` that technical names contain.
  const tokenCharacter = String.raw`[^\0-"$-*,/:-@[-\x5E\x60{-\x7F${COMMON_PUNCTUATION}]`;
  return new RegExp(
    `(?:${[...prefixes, respelledTokenPattern].join('|')})${tokenCharacter}*(?<=(${tokenCharacter}+))`,
    'gi',
  );
}

/** Creates a {@link TermFinder} that stems only the words that could match. */
export function createTermFinder(terms: readonly string[]): TermFinder {
  const candidatePattern = buildCandidatePattern(terms);
  const queryTerms = new Set(terms);
  const findTermsInRun = memoizeByWord((run) =>
    splitTokens(run)
      .flatMap(toTokenTerms)
      .filter((term) => queryTerms.has(term)),
  );
  const findGermanMatches = createGermanMatcher(terms);

  return (labeledText) => {
    const text = toSearchedText(removeLabels(labeledText));
    const matchedTerms: string[] = [];
    for (let match = candidatePattern.exec(text); match !== null; match = candidatePattern.exec(text)) {
      for (const term of findTermsInRun(match[1] ?? '')) matchedTerms.push(term);
    }
    for (const line of findGermanLines(text))
      for (const word of splitWords(line)) matchedTerms.push(...findGermanMatches(word));
    return matchedTerms;
  };
}

/** Splits text into alternating plain and matching parts. */
export function highlightTerms(text: string, terms: ReadonlySet<string>): readonly string[] {
  const normalizedText = text.normalize('NFC');
  const findGermanMatches = createGermanMatcher([...terms]);
  const isQueryTerm = (term: string): boolean => terms.has(term);

  const parts: string[] = [];
  let highlightEnd = 0;
  let searchOffset = 0;
  for (const line of normalizedText.split('\n')) {
    const isGerman = looksGerman(line);
    for (const token of splitTokens(line)) {
      const isMatch = toTokenTerms(token).some(isQueryTerm);
      const words = splitWords(token).filter(
        (word) =>
          (isMatch && toSearchTerms(word).some(isQueryTerm)) || (isGerman && findGermanMatches(word).length > 0),
      );

      const start = normalizedText.indexOf(token, searchOffset);
      searchOffset = start + token.length;
      // Mark the whole token only if it matches as a whole, as `C#` and `2.4.1` do.
      for (const highlight of isMatch && words.length === 0 ? [token] : words) {
        const index = normalizedText.indexOf(highlight, Math.max(start, highlightEnd));
        parts.push(normalizedText.slice(highlightEnd, index), highlight);
        highlightEnd = index + highlight.length;
      }
    }
  }
  return [...parts, normalizedText.slice(highlightEnd)];
}

const splitQuery = (text: string): readonly string[] => splitTokens(text).flatMap(splitQueryWords);

/** A word of a query that may be unfinished or mistyped. */
export interface QueryWord {
  readonly typed: string;
  /** The word in lowercase and without accents. */
  readonly text: string;
  readonly term: string;
  readonly mayHaveTypo: boolean;
  readonly isLast: boolean;
}

/** A word that says something about a query's topic, with the terms of all its spellings. */
export interface Keyword {
  readonly typed: string;
  readonly terms: readonly string[];
  /** Set for a name such as `has_more`, whose parts say little. It may also occur inside a longer name. */
  readonly isIdentifier?: boolean;
}

/** A parsed query: search terms, and phrases that must match exactly. */
export interface Query {
  /** The unique search terms. An entry needs to match only one of the terms. */
  readonly terms: readonly string[];
  /** Phrases that must all match. */
  readonly phrases: readonly RegExp[];
  /**
   * Set if the query was typed as a search. Such a query also finds weak matches and other spellings of these words.
   */
  readonly words?: readonly QueryWord[];
  /** Whether all terms come from one name, such as `utf8`. Its weak matches would share only a common part of it. */
  readonly isOneName?: boolean;
  /** What may be the numbers of records, as in `ADR 12`. Those records come first. */
  readonly numbers?: readonly RecordNumber[];
  /** The whole query, which may be an identifier or a path. */
  readonly text?: string;
  /** The whole query, as {@link toTitleKey} gives it. An entry with this title comes first. */
  readonly titleKey?: string;
  readonly keywords?: readonly Keyword[];
  /** Words whose term matches only in a text that has the whole word. */
  readonly acronyms?: readonly string[];
  /** Whether the query is a list of synonyms, as agents send it, of which no entry is expected to have most. */
  readonly isSynonymList?: boolean;
}

/** Matches a line break between characters that have no space between them. */
export const OPTIONAL_BREAK = String.raw`\s*`;
/** A longer part gets no optional breaks, because a pattern with many thousands of them is too large to compile. */
const MAX_WRAPPED_LENGTH = 500;

/** The cache reads a phrase back from its pattern, so this can't be `RegExp.escape`, which writes character codes. */
const escapeRegex = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|/]/g, String.raw`\$&`);

/** Escapes a word of a phrase. In a writing system without spaces, it allows a line break beside any character. */
function toPartPattern(part: string): string {
  if (part.length > MAX_WRAPPED_LENGTH || !isUnspaced(part)) return escapeRegex(part);
  const [first = '', ...others] = Array.from(part);
  let pattern = escapeRegex(first);
  let previous = first;
  for (const character of others) {
    if (isUnspaced(previous + character)) pattern += OPTIONAL_BREAK;
    pattern += escapeRegex(character);
    previous = character;
  }
  return pattern;
}

/** Builds a phrase pattern that ignores case and line breaks. */
function buildPhraseRegex(phrase: string): RegExp {
  const parts = phrase.split(/\s+/).map(toPartPattern);
  return new RegExp(parts.join(String.raw`\s+`), 'iu');
}

/** The maximum number of terms extracted from a text. Using more terms doesn't improve the results. */
const MAX_TOPIC_TERMS = 30;
/** The weight of a word in a name, relative to a word in the text. */
const NAME_WEIGHT = 10;

/**
 * Returns a query's terms without their alternative spellings. Use it to measure how much of a text matches, where each
 * word must count once.
 */
export function extractQueryTerms(text: string): readonly string[] {
  const words = splitQuery(text);
  const isStopWord = createStopWordTest(words);
  const keywords = words.filter((word) => !isStopWord(word));
  // Keep stop words if the query has nothing else, as in "to be or not to be".
  return [...new Set((keywords.length === 0 ? words : keywords).flatMap(toQueryTerms))];
}

function buildQuery(text: string, phrases: readonly string[]): Query {
  const spellings = splitTokens(text).flatMap(findOtherSpellings);
  const alternativeTerms = spellings.filter((word) => !isEnglishStopWord(word)).flatMap(toQueryTerms);
  return {
    terms: [...new Set([...extractQueryTerms(text), ...alternativeTerms])],
    phrases: phrases
      .map((phrase) => phrase.trim())
      .filter((phrase) => phrase !== '')
      .map(buildPhraseRegex),
  };
}

export const QUOTED_PHRASE = /"[^"]*"|[“„][^“”„]*[“”]|«[^«»]*»|»[^«»]*«/g;

/** Parses a text that describes a task. It finds only strong matches, and only for the words as they are. */
export function parseStrictQuery(text: string): Query {
  const phrases = (text.match(QUOTED_PHRASE) ?? []).map((quotedPhrase) => quotedPhrase.slice(1, -1));
  return buildQuery(text, phrases);
}

type WordTest = (word: string) => boolean;

const MIN_PREFIX_LENGTH = 3;
const MIN_TYPO_LENGTH = 4;
/** Longer words are assumed to be hashes or other data. */
export const MAX_WORD_LENGTH = 40;
/** Matches names such as `utf8`, `max_age`, `Node.js` and `C++`. A similar name means something else. */
const TECHNICAL_TOKEN = /[\d_.#+]/;
/** Matches camelCase names such as `getUser`, and short names with capitals such as `JSONB`. */
const TECHNICAL_WORD = /^[a-z]+[A-Z]|^(?=.{1,6}$).+[A-Z]/;

/** `SLA` is neither a typo nor the start of `slack`. */
const ACRONYM = /^[A-Z]{2,5}$/;
/**
 * Stemming takes the last letter of `TLS` or `iOS` for a plural, and leaves a term that `TL;DR` or `github.io` has too.
 */
const STEMMED_ACRONYM = /^[A-Za-z][A-Z]S$/;

/** Lists the words that may be completed or corrected. Technical names become '', so that they still count as last. */
function listQueryWords(text: string, isStopWord: WordTest): readonly QueryWord[] {
  const words = splitTokens(text)
    .flatMap((token) => (TECHNICAL_TOKEN.test(token) ? [''] : splitWords(token)))
    .map((word) => (ACRONYM.test(word) ? '' : word));
  const queryWords = words.flatMap((typed, index): QueryWord[] => {
    const { length } = typed;
    if (length < MIN_PREFIX_LENGTH || length > MAX_WORD_LENGTH || isStopWord(typed) || isUnspaced(typed)) return [];
    const mayHaveTypo = length >= MIN_TYPO_LENGTH && !TECHNICAL_WORD.test(typed);
    return [{ typed, text: foldWord(typed), term: toWordTerm(typed), mayHaveTypo, isLast: index === words.length - 1 }];
  });
  return [...new Map(queryWords.map((word) => [word.term, word])).values()];
}

/** Makes titles comparable, whatever their case, markup and punctuation. `C#`, `max-age` and `max_age` stay apart. */
export const toTitleKey = (text: string): string =>
  text
    .normalize('NFC')
    .toLowerCase()
    .replaceAll(/[\s!"'()*,./:;?[\]`‘’“”–—]+|(?<!\w)-|-(?!\w)/g, ' ')
    .replaceAll(/ +/g, ' ')
    .trim();

/** Matches snake_case and camelCase names. A hyphen also joins ordinary words, and `macOS` or `iPhone` is a product. */
const IDENTIFIER = /^(?:[A-Za-z][A-Za-z\d]*(?:_[A-Za-z\d]+)+|[a-z]{2,}[A-Z][a-z][A-Za-z\d]*)$/;

function listKeywords(text: string, isStopWord: WordTest): Keyword[] {
  const keywords: Keyword[] = [];
  for (const token of new Set(splitTokens(text))) {
    if (IDENTIFIER.test(token)) {
      keywords.push({ typed: token, terms: toQueryTerms(token.replaceAll('_', '')), isIdentifier: true });
      continue;
    }
    for (const typed of splitQueryWords(token))
      if (!isStopWord(typed))
        keywords.push({ typed, terms: [typed, ...findOtherSpellings(token)].flatMap(toQueryTerms) });
  }
  return keywords;
}

const MIN_SYNONYMS = 6;

/** Whether a query is a list of synonyms. Unlike a sentence, it has hardly any stop words. */
function isSynonymList(text: string, isStopWord: WordTest): boolean {
  const words = text.trim().split(/\s+/);
  return (
    words.length >= MIN_SYNONYMS && !text.includes('?') && words.filter(isStopWord).length < words.length / MIN_SYNONYMS
  );
}

/** Parses a search such as `how do we store dates "in UTC"`. Quoted text must match exactly. */
export function parseQuery(text: string): Query {
  const query = { ...parseStrictQuery(text), text: text.trim(), titleKey: toTitleKey(text) };
  if (query.phrases.length > 0) return query;
  // Symbols such as `@>` have no terms. A wildcard or an unfinished quotation asks for nothing in particular.
  if (query.terms.length === 0 && !/^\*?[\s"“”„«»]*$/.test(text.trim())) return parseAllWordsQuery(text);
  const isStopWord = createStopWordTest(splitQuery(text));
  return {
    ...query,
    words: listQueryWords(text, isStopWord),
    keywords: listKeywords(text, isStopWord),
    acronyms: splitWords(text).filter((word) => STEMMED_ACRONYM.test(word)),
    isSynonymList: isSynonymList(text, isStopWord),
    isOneName: !/\s/.test(text.trim()),
    numbers: findQueryNumbers(text),
  };
}

/** Parses a query in which every word must occur, possibly as a substring. */
export const parseAllWordsQuery = (text: string): Query => buildQuery(text, text.split(/\s+/));

/**
 * Builds a query from the most frequent terms in a text, such as a diff.
 * @param names names to weight heavily, such as the names of changed files
 */
export function extractTopic(names: readonly string[], text: string): Query {
  const termCounts = new Map<string, number>();
  const countTerms = (words: readonly string[], weight: number): void => {
    for (const word of words) {
      if (isEnglishStopWord(word)) continue;
      for (const term of new Set(toSearchTerms(word))) {
        if (/\p{L}{2}/u.test(term)) termCounts.set(term, (termCounts.get(term) ?? 0) + weight);
      }
    }
  };
  for (const name of names) countTerms(splitWords(name), NAME_WEIGHT);
  countTerms(splitWords(removeLabels(text)), 1);
  const topTerms = [...termCounts].toSorted(([, a], [, b]) => b - a).slice(0, MAX_TOPIC_TERMS);
  return { terms: topTerms.map(([term]) => term), phrases: [] };
}
