/**
 * Looks up in the term indexes how often each candidate of a search has each of the query's terms, so that ranking
 * needn't scan the texts. A candidate that is shown with another text than the indexed one is left out of the result,
 * and is scored from its text.
 */

import { getAt } from '../../base/get-at';
import type { CachedEntry } from '../../machine/cache-db/queries';
import { selectTermCounts } from '../../machine/cache-db/term-counts';
import type { Sqlite } from '../../machine/database/sqlite';
import { createTermFinder } from '../../reading/search/query';
import { getSearchLabels, listPositions, type Postings } from '../../reading/search/rank';
import { MAX_COUNT } from '../../reading/search/term-table';
import type { EntryView, ReceivedView } from '../../reading/view/entry-view';
import type { IndexedEntry } from '../local-index/indexed-entry';

export type CandidateCounts = ReadonlyMap<EntryView, readonly number[]>;

export function countReceivedTerms(
  sql: Sqlite,
  rows: readonly CachedEntry[],
  views: readonly ReceivedView[],
  terms: readonly string[],
): CandidateCounts {
  const texts = new Map(rows.map(({ entry }) => [entry.sequence, entry.content]));
  const countsBySequence = selectTermCounts(sql, [...texts.keys()], terms);
  const countsByView = new Map<EntryView, readonly number[]>();
  for (const view of views) {
    const counts = countsBySequence.get(view.sequence);
    // The view of a draft edit has an earlier version's text.
    if (counts !== undefined && view.content === texts.get(view.sequence)) countsByView.set(view, counts);
  }
  return countsByView;
}

/** @param postings those of each term, with positions in `entries` */
export function countLocalTerms(
  entries: readonly IndexedEntry[],
  viewsByEntry: ReadonlyMap<IndexedEntry, EntryView>,
  terms: readonly string[],
  postings: readonly Postings[],
): CandidateCounts {
  // Postings alternate between a position and its count. Each column maps one term's positions to their counts.
  const columns = postings.map(
    (values) => new Map(listPositions(values).map((position, index) => [position, getAt(values, 2 * index + 1)])),
  );
  const findTerms = createTermFinder(terms);
  const countInLabels = (entry: IndexedEntry | EntryView): number[] => {
    const foundTerms = findTerms(getSearchLabels(entry));
    return terms.map((term) => foundTerms.filter((found) => found === term).length);
  };

  const countsByView = new Map<EntryView, readonly number[]>();
  for (const [position, entry] of entries.entries()) {
    const view = viewsByEntry.get(entry);
    if (view === undefined || view.content !== entry.readText()) continue;
    const counts = columns.map((column) => column.get(position) ?? 0);
    if (counts.some((count) => count >= MAX_COUNT)) continue;

    // The index has the file's labels, but a record that the hub has too is labeled with its project.
    const inFile = countInLabels(entry);
    const inView = countInLabels(view);
    const viewCounts = counts.map((count, index) => count - getAt(inFile, index) + getAt(inView, index));
    countsByView.set(view, viewCounts);
  }
  return countsByView;
}
