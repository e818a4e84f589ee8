/**
 * Builds documents and queries for the full-text index, using space-separated terms from `core/reading/search`.
 *
 * Erasing an entry recomputes its terms, so any change to them needs a higher `CACHE_VERSION` in `schema.ts`.
 */

import { ENTRY_TYPES, type EntryType, type StoredEntry } from '../../model/entry/entry';
import { findGermanLines, toCompoundNeedle, toCompoundSuffixes, toGermanStem } from '../../reading/search/german';
import { type SearchFilter, splitSearchFields } from '../../reading/search/search';
import { toSearchedText } from '../../reading/search/searched-text';
import { SIMPLE_WORD, splitTokens, toTokenTerms } from '../../reading/search/terms';
import { memoizeByWord, splitWords, stemWord, toBasicTerms } from '../../reading/search/words';
import type { Sqlite } from '../database/sqlite';

/**
 * The columns of the index: the title and search questions, the body, and the terms for the entry's project and type.
 */
export type IndexText = readonly [telling: string, rest: string, labels: string];

// Unicode private use characters never occur in search terms, so they can safely prefix other kinds of terms.
const toTypeTerm = (type: EntryType): string => `\uE000${type}`;
const toOriginTerm = (origin: string): string => `\uE001${Buffer.from(origin).toString('hex')}`;
const GERMAN_STEM_PREFIX = '\uE002';
/** Prefixes the suffixes of German nouns, so that a prefix query finds any part of a compound. */
const COMPOUND_SUFFIX_PREFIX = '\uE003';
/** Suffixes are truncated to keep the index small. */
const SUFFIX_LENGTH = 12;
const toSuffixTerm = (suffix: string): string => `${COMPOUND_SUFFIX_PREFIX}${suffix.slice(0, SUFFIX_LENGTH)}`;

function extractBasicTerms(text: string): string {
  let terms = '';
  for (const word of splitWords(text)) for (const term of toBasicTerms(word)) terms += `${term} `;
  return terms;
}

const joinTerms = (terms: readonly string[]): string => terms.map((term) => ` ${term}`).join('');

const getExtraTokenTerms = memoizeByWord((token) => {
  const basicTerms = new Set(splitWords(token).flatMap(toBasicTerms));
  return joinTerms(toTokenTerms(token).filter((term) => !basicTerms.has(term)));
});

const getExtraGermanTerms = memoizeByWord((word) => {
  const stem = toGermanStem(stemWord(word));
  const terms = toCompoundSuffixes(word).map(toSuffixTerm);
  if (stem !== undefined) terms.unshift(GERMAN_STEM_PREFIX + stem);
  return joinTerms(terms);
});

/** Returns the terms of words that appear only once character references such as `&auml;` are decoded. */
function extractDecodedTerms(source: string, text: string): string {
  const writtenWords = new Set(splitWords(source));
  const decodedWords = splitWords(text).filter((word) => !writtenWords.has(word));
  return joinTerms(decodedWords.flatMap((word) => toBasicTerms(word)));
}

export function extractTerms(source: string): string {
  const text = toSearchedText(source);
  let terms = extractBasicTerms(source);
  if (text !== source) terms += extractDecodedTerms(source, text);
  for (const token of splitTokens(text)) if (!SIMPLE_WORD.test(token)) terms += getExtraTokenTerms(token);
  for (const line of findGermanLines(text)) for (const word of splitWords(line)) terms += getExtraGermanTerms(word);
  return terms;
}

export function buildIndexText({ type, origin, content }: StoredEntry): IndexText {
  const [primaryText, bodyText] = splitSearchFields(content);
  const labels = `${extractTerms(origin)} ${toTypeTerm(type)} ${toOriginTerm(origin)}`;
  return [extractTerms(primaryText), extractTerms(bodyText), labels];
}

export const quoteTerm = (term: string): string => `"${term}"`;
export const joinWithOr = (expressions: readonly string[]): string => `(${expressions.join(' OR ')})`;
const matchAnyLabel = (terms: readonly string[]): string => joinWithOr(terms.map(quoteTerm));

/** Builds an FTS5 expression that matches any of the terms, or their German forms, without looking them up first. */
export const matchAnyForm = (terms: readonly string[]): string =>
  joinWithOr(terms.flatMap((term) => [quoteTerm(term), ...listGermanForms(term)]));

/** Lists the expressions for a term as a German stem and as a part of a compound, if the tests accept their terms. */
function listGermanForms(
  term: string,
  hasStem = (_stemTerm: string): boolean => true,
  hasSuffix = (_suffixTerm: string): boolean => true,
): string[] {
  const stem = toGermanStem(term);
  const needle = toCompoundNeedle(term);
  const forms: string[] = [];
  if (stem !== undefined && hasStem(GERMAN_STEM_PREFIX + stem)) forms.push(quoteTerm(GERMAN_STEM_PREFIX + stem));
  if (needle !== undefined && hasSuffix(toSuffixTerm(needle))) forms.push(`${quoteTerm(toSuffixTerm(needle))} *`);
  return forms;
}

/**
 * Builds an FTS5 match expression.
 * @param excludedProjects the projects to exclude
 */
export function buildMatchExpression(
  termExpression: string,
  { types, project, origins }: SearchFilter,
  excludedProjects: readonly string[],
): string {
  const includedProjects = project === undefined ? origins && [...origins] : [project];
  const conditions = [termExpression];
  // Omit the type filter if it includes every type, because SQLite would needlessly scan the index for all entries.
  if (types && types.length < ENTRY_TYPES.length) conditions.push(matchAnyLabel(types.map(toTypeTerm)));
  if (includedProjects) conditions.push(matchAnyLabel(includedProjects.map(toOriginTerm)));

  const expression = conditions.join(' AND ');
  if (excludedProjects.length === 0) return expression;
  return `(${expression}) NOT ${matchAnyLabel(excludedProjects.map(toOriginTerm))}`;
}

export interface TermLookup {
  /** An FTS5 expression that matches the term in any of its forms. */
  readonly match: string;
  /** The number of entries that match. */
  readonly count: number;
}

/** Looks up search terms in the index. */
export function lookUpTerms(sql: Sqlite, terms: readonly string[]): readonly TermLookup[] {
  sql.exec('create virtual table if not exists temp.terms using fts5vocab (main, words, row)');
  const countEntries = (term: string): number =>
    Number(sql.all('select doc from terms where term = ?', term)[0]?.['doc'] ?? 0);
  const hasPrefix = (prefix: string): boolean =>
    sql.all('select 1 from terms where term >= ? and term < ? limit 1', prefix, `${prefix}~`).length > 0;

  const hasGerman = hasPrefix(GERMAN_STEM_PREFIX);
  return terms.map((term) => {
    const exactLookup = { match: quoteTerm(term), count: countEntries(term) };
    const germanForms = hasGerman ? listGermanForms(term, (stem) => countEntries(stem) > 0, hasPrefix) : [];
    if (germanForms.length === 0) return exactLookup;

    const otherFormsExpression = `${joinWithOr(germanForms)} NOT ${exactLookup.match}`;
    const count = Number(sql.all('select count(*) n from words where words match ?', otherFormsExpression)[0]?.['n']);
    // BM25 adds up the weights of an expression's terms, so leave out forms that would find nothing new.
    if (count === 0) return exactLookup;
    return { match: joinWithOr([exactLookup.match, ...germanForms]), count: exactLookup.count + count };
  });
}
