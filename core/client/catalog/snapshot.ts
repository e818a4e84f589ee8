/**
 * Gives one query its two sources of entries: the checkout's files, and the cache of what was received from the hub. A
 * shared entry is in both, so the snapshot decides which one it is read from, and the query sees it only once.
 * `CatalogSource.read` creates one for each query.
 *
 * To "describe" an entry is to build its `EntryView`, which has its text, stage and share state. A "twin" is the hub's
 * entry for one of the checkout's decision records. See `checkout-records.ts`.
 */

import { lazy } from '../../base/lazy';
import type { EntryReader } from '../../machine/cache-db/entry-reader';
import { type CacheView, type CachedEntry, selectAmbiguousIds } from '../../machine/cache-db/queries';
import type { CachedChain } from '../../machine/cache-db/record-queries';
import type { Sqlite } from '../../machine/database/sqlite';
import { ENTRY_TYPES } from '../../model/entry/entry-types';
import { isRemoval } from '../../model/lifecycle/verdicts';
import type { Postings } from '../../reading/search/rank';
import { findPostings, type TermClassifier } from '../../reading/search/term-table';
import type { EntryQuery } from '../../reading/view/entry-query';
import type { ShareFacts, EntryView, ReceivedView } from '../../reading/view/entry-view';
import { type IndexedEntry, toFileEntry } from '../local-index/indexed-entry';
import type { LocalIndex } from '../local-index/local-index';
import { type ComparedStates, getFileShareFacts } from './checkout-entries';
import { type CheckoutFiles, describeTwin } from './checkout-records';

/** What one query works with, during one transaction. */
export interface Snapshot {
  /** Undefined if nothing was received, or the cache is unusable. */
  readonly sql: Sqlite | undefined;
  /** Selects the cached entries that aren't read from the project's files. */
  readonly view: CacheView;
  readonly files: CheckoutFiles;
  /** Searches the terms of `localEntries`. Each posting has an entry's position in that list, and the term's count. */
  readonly findPostings: (groupCount: number, classify: TermClassifier) => Postings[];
  /** The local entries that the query may return. */
  readonly localEntries: readonly IndexedEntry[];
  readonly entryReader: EntryReader;
  readonly getShare: (entry: IndexedEntry) => ShareFacts;
  /** Whether an entry's view may have other text than its file, so that the file's words can't rule it out. */
  readonly hasOtherText: (entry: IndexedEntry) => boolean;
  readonly describeLocal: (entries: readonly IndexedEntry[]) => EntryView[];
  readonly describeReceived: (rows: readonly CachedEntry[]) => ReceivedView[];
}

/**
 * Drops duplicate entries that come from a fork. Compares both ID and text, because IDs are unique only within a
 * project. Rules are kept, because their IDs come from their names, and each project's rule has its own followers.
 */
function dropForkCopies(entries: readonly ReceivedView[]): ReceivedView[] {
  const currentEntries = entries.filter(({ superseded_by }) => superseded_by === undefined);
  const entriesById = Map.groupBy(currentEntries, ({ id }) => id);
  const findFirstCopy = ({ id, content }: EntryView) =>
    entriesById.get(id)?.find((candidate) => candidate.content === content);
  return entries.filter(
    (entry) => entry.superseded_by !== undefined || entry.kind === 'rule' || findFirstCopy(entry) === entry,
  );
}

export interface SnapshotQuery extends Pick<
  EntryQuery,
  'source' | 'types' | 'project' | 'includesEarlierVersions' | 'includesRecords'
> {
  /** Keeps the hub's versions of the checkout's records, so that their numbers and IDs can be looked up. */
  readonly includesTwins?: boolean;
}

interface SnapshotParts {
  readonly project: string;
  readonly files: CheckoutFiles;
  readonly indexes: readonly Pick<LocalIndex, 'entries' | 'getTerms'>[];
  readonly states: ComparedStates | undefined;
  readonly sql: Sqlite | undefined;
  readonly cacheView: CacheView;
  readonly entryReader: EntryReader;
}

export const listSequences = (chains: Iterable<Pick<CachedChain, 'versions'>> = []): number[] =>
  [...chains].flatMap(({ versions }) => versions.map(({ sequence }) => sequence));

/** Lists the cached versions to leave out, because a record from the checkout is shown in their place. */
function listDuplicates(query: SnapshotQuery, { files, project }: SnapshotParts): number[] {
  const { duplicates = [], twins } = files;
  if (query.project !== undefined && query.project !== project) return [];

  if (query.includesTwins === true || query.source === 'hub') {
    // The query wants the twins themselves, so leave out only this project's other copies of the records.
    const twinChains = new Set(twins?.values());
    const otherCopies = duplicates.filter((chain) => !twinChains.has(chain) && chain.newest.entry.origin === project);
    return listSequences(otherCopies);
  }
  if (query.includesEarlierVersions === true) return duplicates.map(({ newest }) => newest.entry.sequence);
  return listSequences(duplicates);
}

/** Pairs each index that has some of the entries with their row numbers in it. */
function locateEntries(indexes: SnapshotParts['indexes'], entries: readonly IndexedEntry[]) {
  const wanted = new Set(entries);
  const tables = indexes.map((index) => {
    const rows: number[] = [];
    for (const [row, entry] of index.entries.entries()) {
      if (wanted.has(entry)) rows.push(row);
    }
    return { index, rows };
  });
  return tables.filter(({ rows }) => rows.length > 0);
}

/** Creates a search over several term indexes, which reports positions in `entries` as if they were one index. */
function createPostingsFinder({ indexes }: SnapshotParts, entries: readonly IndexedEntry[]): Snapshot['findPostings'] {
  const listTables = lazy(() => locateEntries(indexes, entries));

  return (groupCount, classify) => {
    let merged: Postings[] = [];
    let start = 0;
    for (const { index, rows } of listTables()) {
      const postings = findPostings(index.getTerms(), rows, groupCount, classify);
      // Each index numbers its entries from 0, so add the number of entries in the indexes before it. Postings
      // alternate between a position and a count, and the counts stay as they are.
      const shift = (value: number, offset: number): number => (offset % 2 === 0 ? start + value : value);
      if (start === 0) merged = postings;
      else merged = merged.map((values, group) => values.concat(postings[group]?.map(shift) ?? []));
      start += rows.length;
    }
    return merged;
  };
}

/**
 * Creates a function that builds the views of local entries. A record is shown as its twin on the hub, if it has one.
 */
function createLocalDescriber(query: SnapshotQuery, parts: SnapshotParts): Snapshot['describeLocal'] {
  const { files, states, sql, cacheView, entryReader } = parts;
  const localSequences = [...cacheView.localSequences, ...listSequences(files.duplicates)];
  const viewWithoutDuplicates = { ...cacheView, localSequences };
  return (entries) => {
    const twinVersions = entries
      .map((entry) => files.twins?.get(entry)?.newest.entry)
      .filter((version) => version !== undefined);
    const ambiguousIds = sql && selectAmbiguousIds(sql, viewWithoutDuplicates, entries, twinVersions);

    // First describe the entries that are shown as their twins. The others leave gaps in this list.
    const twins = entries.map((entry) => {
      const twin = describeTwin(entry, files, entryReader, ambiguousIds);
      // An unconnected clone may have another name than its twin's project.
      return query.project === undefined || twin?.origin === query.project ? twin : undefined;
    });

    // Then describe the others from their files, all in one call, and fill the gaps in order.
    const facts = entries
      .filter((_, index) => twins[index] === undefined)
      .map((entry) => ({
        file: { ...toFileEntry(entry), isMissingFromMirror: entry.isRecord && files.hasAllTwins },
        share: getFileShareFacts(entry, files, states),
      }));
    const fileViews = entryReader.describeFiles(facts, ambiguousIds).values();
    return twins.map((twin) => twin ?? fileViews.next().value).filter((entryView) => entryView !== undefined);
  };
}

export function createSnapshot(query: SnapshotQuery, parts: SnapshotParts): Snapshot {
  const { source, types = ENTRY_TYPES } = query;
  const { files, states, sql, cacheView, entryReader } = parts;

  // A project's own entry is normally read from its file. One that no file has, and a record's twin, are read from the
  // cache instead, like another project's entries.
  const unfiledSequences = new Set(source === undefined ? cacheView.unfiledSequences : []);
  const missingVersions = [...(states?.missing.values() ?? [])].flatMap(({ versions }) => versions);
  const twinChains = files.twins && files.entries.map((entry) => files.twins?.get(entry));
  const twinSequences = listSequences(twinChains?.filter((chain) => chain !== undefined));
  const missingSequences = new Set([...missingVersions.map(({ sequence }) => sequence), ...twinSequences]);
  const isInFiles = (sequence: number): boolean => !unfiledSequences.has(sequence) && !missingSequences.has(sequence);

  const duplicates = new Set(listDuplicates(query, parts));
  // An entry that was deleted before it was ever committed has no file either.
  const isOmitted = ({ entry }: CachedEntry): boolean =>
    duplicates.has(entry.sequence) || (unfiledSequences.has(entry.sequence) && isRemoval(entry.content));

  const localEntries = source === 'hub' ? [] : files.entries.filter(({ type }) => types.includes(type));
  return {
    sql,
    files,
    entryReader,
    localEntries,
    view: {
      localSequences: [...cacheView.localSequences.filter(isInFiles), ...duplicates],
      localRuleSequences: cacheView.localRuleSequences ?? [],
      types: cacheView.types.filter((type) => types.includes(type)),
    },
    getShare: (entry) => getFileShareFacts(entry, files, states),
    hasOtherText(entry) {
      const twin = files.isMirrored === true ? files.twins?.get(entry) : undefined;
      if (twin !== undefined) return twin.newest.entry.content !== entry.readText();
      return getFileShareFacts(entry, files, states).newerVersion !== undefined;
    },
    findPostings: createPostingsFinder(parts, localEntries),
    describeLocal: createLocalDescriber(query, parts),
    describeReceived(allRows) {
      const rows = allRows.filter((row) => !isOmitted(row));
      const versions = rows.map(({ entry }) => entry);
      const ambiguousIds = sql && selectAmbiguousIds(sql, cacheView, [], versions);
      return dropForkCopies(rows.map((row) => entryReader.describe(row, ambiguousIds)));
    },
  };
}
