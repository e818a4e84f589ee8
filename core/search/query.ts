/**
 * Tokenizes entries and queries. A word is a run of letters and digits, or a part of a camelCase name. Words are
 * compared without accents and after English stemming.
 */
import { stemmer } from 'stemmer';

const WORD = /[\p{L}\p{M}\p{N}]+/gu;
/**
 * Common punctuation such as dashes, quotes and arrows. Tokenizing is twice as fast when the text contains only these
 * characters and Latin letters.
 */
const SIGNS = String.raw`\xA0-\xA9\xAB-\xB1\xB6-\xB8\xBB\xD7\u2010-\u2027\u20AC\u2190-\u245F\u2500-\u2775`;
const HAS_OTHERS = new RegExp(String.raw`[^\0-\x7F\xC0-\u024F${SIGNS}]`);
const PLAIN_WORD = /[A-Za-z\d\xC0-\xD6\xD8-\xF6\xF8-\u024F]+/g;
/** A fast path. Unicode property patterns take 20 ms to compile, so they are used only when needed. */
const IS_ASCII = /^[\0-\x7F]*$/;
/** Builds patterns that split `userName`, `HTTPServer` and `S3Bucket` into parts, but not `Server` or `API`. */
const partsBy = (upper: string, lower: string) => ({
  has: new RegExp(`[^${upper}][${upper}]|[${upper}]{2}[${lower}]`, 'u'),
  each: new RegExp(`(?:[${upper}](?![${lower}]))+|[${upper}]?[^${upper}]+`, 'gu'),
});
const ASCII_PARTS = partsBy('A-Z', 'a-z');
const ANY_PARTS = partsBy(String.raw`\p{Lu}`, String.raw`\p{Ll}`);
/**
 * Writing systems that don't separate words with spaces, or that attach suffixes to words (Hangul). Text in these
 * writing systems is indexed as character bigrams.
 */
const UNSPACED = String.raw`\p{scx=Han}\p{scx=Hiragana}\p{scx=Katakana}\p{scx=Hangul}\p{scx=Thai}\p{scx=Lao}\p{scx=Khmer}\p{scx=Myanmar}`;
const HAS_UNSPACED = new RegExp(`[${UNSPACED}]`, 'u');
const isUnspaced = (text: string): boolean => !IS_ASCII.test(text) && HAS_UNSPACED.test(text);
const SCRIPT_RUN = new RegExp(`[${UNSPACED}]+|[^${UNSPACED}]+`, 'gu');
/** Matches the words to stem. Words longer than 30 letters are assumed to be hashes or other data. */
const ENGLISH = /^[a-z]{3,30}$/;

/**
 * Matches non-ASCII Latin letters. Accents are stripped only from Latin letters, because in other writing systems a
 * diacritic creates a distinct letter.
 */
const LATIN = /[\u00C0-\u024F]/g;

/** ASCII spellings of letters that don't decompose into a base letter and an accent. */
const PLAIN: Readonly<Record<string, string>> = {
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

const withoutAccents = (text: string): string =>
  text.replaceAll(LATIN, (letter) => PLAIN[letter] ?? letter.normalize('NFD').charAt(0));

/** Normalizes and stems a word for comparison. */
function stem(word: string): string {
  // Lowercasing the Turkish İ produces two characters.
  const lower = withoutAccents(word.toLowerCase().replaceAll('i\u0307', 'i'));
  return ENGLISH.test(lower) ? stemmer(lower) : lower;
}

/** Splits text into words without normalizing them. */
export function splitWords(text: string): readonly string[] {
  return (HAS_OTHERS.test(text) ? text.normalize('NFC').match(WORD) : text.match(PLAIN_WORD)) ?? [];
}

/** Returns the similarity of two texts, from 0 to 1, measured as the fraction of words they have in common. */
export function computeSimilarity(one: string, two: string): number {
  const a = new Set(splitWords(one.toLowerCase()));
  const b = new Set(splitWords(two.toLowerCase()));
  const shared = [...a].filter((word) => b.has(word)).length;
  return shared === 0 ? 0 : shared / (a.size + b.size - shared);
}

/** `日本語` becomes `日本` and `本語`. */
function pairsOf(run: string): string[] {
  const characters = Array.from(run);
  return characters.slice(1).map((character, at) => `${characters[at] ?? ''}${character}`);
}

/** Returns the search terms for a word in a query. */
function askedTerms(word: string): readonly string[] {
  if (!isUnspaced(word)) return [stem(word)];
  return (word.match(SCRIPT_RUN) ?? []).flatMap((run) => {
    const pairs = isUnspaced(run) ? pairsOf(run) : [];
    return pairs.length === 0 ? [stem(run)] : pairs;
  });
}

/** German umlauts are also written with an e: `Müller`, `Mueller`. */
const UMLAUT = /[äöü]/gi;

/** Returns the terms for a word: the word itself, alternative spellings, and any camelCase parts. */
function findTerms(word: string): readonly string[] {
  if (isUnspaced(word)) {
    const runs = word.match(SCRIPT_RUN) ?? [];
    return runs.flatMap((run) => (isUnspaced(run) ? [...Array.from(run), ...pairsOf(run)] : findTerms(run)));
  }
  const { has, each } = IS_ASCII.test(word) ? ASCII_PARTS : ANY_PARTS;
  const spelled = word.replaceAll(UMLAUT, '$&e');
  return [word, ...(spelled === word ? [] : [spelled]), ...(has.test(word) ? (word.match(each) ?? []) : [])].map(stem);
}

/** The maximum size of the term cache. A limit is needed because a hub can index any number of entries. */
const MAX_WORDS = 20_000;
const known = new Map<string, readonly string[]>();

/** Returns the index terms for a word. Results are cached, because most words recur. */
export function toSearchTerms(word: string): readonly string[] {
  let terms = known.get(word);
  if (terms !== undefined) return terms;
  if (known.size >= MAX_WORDS) known.clear();
  known.set(word, (terms = findTerms(word)));
  return terms;
}

/** Returns every occurrence of the search terms in a text. */
export type TermFinder = (text: string) => readonly string[];

/** Creates a {@link TermFinder} that stems only the words that could match. */
export function createTermFinder(terms: readonly string[]): TermFinder {
  // A stem is a prefix of its word, except possibly for its last letter. Use shorter prefixes for long queries to keep
  // the pattern small.
  const limit = terms.length > 100 ? 1 : 8;
  const starts = new Set(terms.map((term) => term.slice(0, Math.min(limit, term.length - 1 || 1))));
  const letter = String.raw`[^\0-/:-@[-\x60{-\x7F${SIGNS}]`;
  const signs = [...starts].filter((start) => IS_ASCII.test(start)).concat(String.raw`[^\0-\x7F${SIGNS}]`);
  const around = new RegExp(`(?:${signs.join('|')})${letter}*(?<=(${letter}+))`, 'gi');
  const wanted = new Set(terms);
  const termsOfRun = new Map<string, readonly string[]>();
  return (text) => {
    const found: string[] = [];
    for (let match = around.exec(text); match !== null; match = around.exec(text)) {
      const run = match[1] ?? '';
      let own = termsOfRun.get(run);
      if (own === undefined) termsOfRun.set(run, (own = splitWords(run).flatMap(toSearchTerms)));
      for (const term of own) if (wanted.has(term)) found.push(term);
    }
    return found;
  };
}

/** Splits text into alternating plain and matching parts. */
export function highlightTerms(text: string, terms: ReadonlySet<string>): readonly string[] {
  const normal = text.normalize('NFC');
  const parts: string[] = [];
  let end = 0;
  for (const { 0: word, index } of normal.matchAll(WORD)) {
    if (!toSearchTerms(word).some((term) => terms.has(term))) continue;
    parts.push(normal.slice(end, index), word);
    end = index + word.length;
  }
  return [...parts, normal.slice(end)];
}

/** Common words that say nothing about a query's topic. */
const STOP_WORDS: ReadonlySet<string> = new Set(
  `a about after again all also always an and another any anybody anyone anything are aren as at be because been before
  being between both but by can cannot could couldn did didn do does doesn doing don done during each either else ever every
  everybody everyone everything for from further get gets getting give go goes going got had has hasn have haven having he
  her here hers him his how however i if in instead into is isn it its itself just let ll made make makes many may me might
  mine more most much must my need needs neither never no nobody none nor not nothing now of off often on once one only onto
  or other others otherwise our ours out over own per please put rather really s same say says shall she should shouldn
  since so some somebody someone something still such t take than that the their theirs them themselves then there these
  they thing things this those though through thus to too under until up upon us use used uses using ve very via want wants
  was wasn way we were weren what when where whether which while who whom whose why will with within without won would
  wouldn yes yet you your yours`.split(/\s+/),
);

const isStopWord = (word: string): boolean => STOP_WORDS.has(word.toLowerCase());

/** A parsed query: search terms, and phrases that must match exactly. */
export interface Query {
  /** The unique search terms. An entry needs to match only one of the terms. */
  readonly terms: readonly string[];
  /** Phrases that must all match. */
  readonly phrases: readonly RegExp[];
}

/** Builds a phrase pattern that ignores case and line breaks. */
function phrasePattern(phrase: string): RegExp {
  const parts = phrase.split(/\s+/).map((part) => part.replaceAll(/[\\^$.*+?()[\]{}|/]/g, String.raw`\$&`));
  return new RegExp(parts.join(String.raw`\s+`), 'iu');
}

/** The maximum number of terms extracted from a text. Using more terms doesn't improve the results. */
const TOPIC_TERMS = 30;
/** The weight of a word in a name, relative to a word in the text. */
const NAME_FACTOR = 10;

function ask(text: string, phrases: readonly string[]): Query {
  const words = splitWords(text);
  const telling = words.filter((word) => !isStopWord(word));
  return {
    // Keep stop words if the query has nothing else, as in "to be or not to be".
    terms: [...new Set((telling.length === 0 ? words : telling).flatMap(askedTerms))],
    phrases: phrases
      .map((phrase) => phrase.trim())
      .filter((phrase) => phrase !== '')
      .map(phrasePattern),
  };
}

const QUOTED = /"[^"]*"|[“„][^“”„]*[“”]|«[^«»]*»|»[^«»]*«/g;

/** Parses a query such as `how do we store dates "in UTC"`. Quoted text must match exactly. */
export function parseQuery(text: string): Query {
  const phrases = (text.match(QUOTED) ?? []).map((quoted) => quoted.slice(1, -1));
  return ask(text, phrases);
}

/** Parses a query in which every word must occur, possibly as a substring. */
export const parseAllWordsQuery = (text: string): Query => ask(text, text.split(/\s+/));

/**
 * Builds a query from the most frequent terms in a text, such as a diff.
 * @param names names to weight heavily, such as the names of changed files
 */
export function extractTopic(names: readonly string[], text: string): Query {
  const counts = new Map<string, number>();
  const count = (words: readonly string[], times: number): void => {
    for (const word of words) {
      if (isStopWord(word)) continue;
      for (const term of new Set(toSearchTerms(word))) {
        if (/\p{L}{2}/u.test(term)) counts.set(term, (counts.get(term) ?? 0) + times);
      }
    }
  };
  for (const name of names) count(splitWords(name), NAME_FACTOR);
  count(splitWords(text), 1);
  const limit = [...counts].toSorted(([, a], [, b]) => b - a).slice(0, TOPIC_TERMS);
  return { terms: limit.map(([term]) => term), phrases: [] };
}
