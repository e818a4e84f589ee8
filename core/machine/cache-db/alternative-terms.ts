/** Looks up what an unfinished or mistyped word may stand for among the terms of the full-text index. */

import type { QueryWord } from '../../reading/search/query';
import { listRespelledTerms, listShorterTerms } from '../../reading/search/spelling';
import type { Sqlite } from '../database/sqlite';
import { joinWithOr, quoteTerm } from './full-text-index';

export interface AlternativeTerms {
  /** An FTS5 expression that matches any of the terms. */
  readonly match: string;
  /** The number of entries for each term. They include entries that the reader can't see, so never show the terms. */
  readonly counts: ReadonlyMap<string, number>;
}

/**
 * Finds the indexed terms that are shorter or longer forms of a word, and other spellings unless the word itself
 * `hasMatches`. Call `lookUpTerms` first, which creates the table of terms.
 * @returns `undefined` if the index has no such terms
 */
export function lookUpAlternatives(sql: Sqlite, word: QueryWord, hasMatches: boolean): AlternativeTerms | undefined {
  const terms = new Set(listShorterTerms(word));
  if (!hasMatches) for (const term of listRespelledTerms(word)) terms.add(term);
  terms.delete(word.term);
  const otherRows = sql.all(
    'select term, doc from json_each(?) cross join terms on term = value',
    JSON.stringify([...terms]),
  );

  const longerRows = sql.all(
    'select term, doc from terms where term > ? and term < ?',
    word.text,
    `${word.text}\uFFFF`,
  );

  const expressions = otherRows.map(({ term }) => quoteTerm(String(term)));
  if (longerRows.length > 0) expressions.push(`${quoteTerm(word.text)} *`);
  if (expressions.length === 0) return undefined;

  const counts = new Map([...otherRows, ...longerRows].map(({ term, doc }) => [String(term), Number(doc)]));
  return { match: joinWithOr(expressions), counts };
}
