/**
 * Stores how often a long entry has each term, so that a search can score it without splitting it into words again. An
 * entry without counts gets the same score from its text.
 */

import { lazy } from '../../base/lazy';
import type { StoredEntry } from '../../model/entry/entry';
import { countEntryTerms, createCountReader, formatTermCounts } from '../../reading/search/term-table';
import type { Sqlite } from '../database/sqlite';

/** A shorter entry is quick to read, so its counts wouldn't be worth their space. */
const MIN_CONTENT_LENGTH = 1_100;

export function insertTermCounts(sql: Sqlite, { sequence, content, origin }: StoredEntry): void {
  if (content.length < MIN_CONTENT_LENGTH) return;
  sql.run('insert into term_counts values (?, ?)', sequence, formatTermCounts(countEntryTerms({ content, origin })));
}

/** Selects the count of each term, by sequence number, for those of the entries that have counts. */
export function selectTermCounts(
  sql: Sqlite,
  sequences: readonly number[],
  terms: readonly string[],
): ReadonlyMap<number, readonly number[]> {
  const getParser = lazy(() => createCountReader(terms));
  const query = 'select sequence, counts from json_each(?) cross join term_counts on sequence = value';
  const rows = sql.all(query, JSON.stringify(sequences));
  return new Map(rows.map(({ sequence, counts }) => [Number(sequence), getParser()(String(counts))]));
}
