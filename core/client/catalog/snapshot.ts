/** Presents a checkout's files and the cache to one query, so that no entry is in both. */

import { groupBy } from '../../base/group-by';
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
import { type ComparedStates, getFileShare } from './checkout-entries';
import { type CheckoutFiles, describeTwin } from './checkout-records';

/** What one query works with, during one transaction. */
export interface Snapshot {
  /** Undefined if nothing was received, or the cache is unusable. */
  readonly sql: Sqlite | undefined;
  /** Selects the cached entries that aren't read from the project's files. */
  readonly view: CacheView;
  readonly files: CheckoutFiles;
  /** Searches the terms of `localEntries`. A posting has the position in that list. */
  readonly findPostings: (groupCount: number, classify: TermClassifier) => Postings[];
  /** The local entries that the query may return. */
  readonly localEntries: readonly IndexedEntry[];
  readonly reader: EntryReader;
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
  const entriesById = groupBy(currentEntries, ({ id }) => id);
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
  readonly reader: EntryReader;
}

export const listSequences = (chains: Iterable<Pick<CachedChain, 'versions'>> = []): number[] =>
  [...chains].flatMap(({ versions }) => versions.map(({ sequence }) => sequence));

/** Lists the cached versions to leave out, because a record from the checkout is shown in their place. */
function listDuplicates(query: SnapshotQuery, { files, project }: SnapshotParts): number[] {
  const { duplicates = [], twins } = files;
  if (query.project !== undefined && query.project !== project) return [];

  const twinChains = new Set(twins?.values());
  if (query.includesTwins === true || query.source === 'hub')
    return listSequences(duplicates.filter((chain) => !twinChains.has(chain) && chain.newest.entry.origin === project));
  if (query.includesEarlierVersions === true) return duplicates.map(({ newest }) => newest.entry.sequence);
  return listSequences(duplicates);
}

/** Creates a search over several term indexes, which reports positions in `entries` as if they were one index. */
function createPostingsFinder({ indexes }: SnapshotParts, entries: readonly IndexedEntry[]): Snapshot['findPostings'] {
  const listTables = lazy(() => {
    const wanted = new Set(entries);
    return indexes
      .map((index) => {
        const rows: number[] = [];
        for (const [row, entry] of index.entries.entries()) {
          if (wanted.has(entry)) rows.push(row);
        }
        return { index, rows };
      })
      .filter(({ rows }) => rows.length > 0);
  });

  return (groupCount, classify) => {
    let merged: Postings[] = [];
    let start = 0;
    for (const { index, rows } of listTables()) {
      const postings = findPostings(index.getTerms(), rows, groupCount, classify);
      // Postings alternate between a position and a count, and only the positions move.
      const shift = (value: number, offset: number): number => (offset % 2 === 0 ? start + value : value);
      merged = start === 0 ? postings : merged.map((values, group) => values.concat(postings[group]?.map(shift) ?? []));
      start += rows.length;
    }
    return merged;
  };
}

/**
 * Creates a function that builds the views of local entries. A record is shown as its twin on the hub, if it has one.
 */
function createLocalDescriber(query: SnapshotQuery, parts: SnapshotParts): Snapshot['describeLocal'] {
  const { files, states, sql, cacheView, reader } = parts;
  const view = { ...cacheView, localSequences: [...cacheView.localSequences, ...listSequences(files.duplicates)] };
  return (entries) => {
    const twinVersions = entries
      .map((entry) => files.twins?.get(entry)?.newest.entry)
      .filter((version) => version !== undefined);
    const ambiguousIds = sql && selectAmbiguousIds(sql, view, entries, twinVersions);
    const twins = entries.map((entry) => {
      const twin = describeTwin(entry, files, reader, ambiguousIds);
      // An unconnected clone may have another name than its twin's project.
      return query.project === undefined || twin?.origin === query.project ? twin : undefined;
    });

    const facts = entries
      .filter((_, index) => twins[index] === undefined)
      .map((entry) => ({
        file: { ...toFileEntry(entry), isDraft: entry.isRecord && files.hasAllTwins },
        share: getFileShare(entry, files, states),
      }));
    const fileViews = reader.describeFiles(facts, ambiguousIds).values();
    return twins.map((twin) => twin ?? fileViews.next().value).filter((entryView) => entryView !== undefined);
  };
}

export function createSnapshot(query: SnapshotQuery, parts: SnapshotParts): Snapshot {
  const { source, types = ENTRY_TYPES } = query;
  const { files, states, sql, cacheView, reader } = parts;

  // An entry that no file has is read from the cache, like another project's.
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
    reader,
    localEntries,
    view: {
      localSequences: [...cacheView.localSequences.filter(isInFiles), ...duplicates],
      localRuleSequences: cacheView.localRuleSequences ?? [],
      types: cacheView.types.filter((type) => types.includes(type)),
    },
    getShare: (entry) => getFileShare(entry, files, states),
    hasOtherText(entry) {
      const twin = files.isMirrored === true ? files.twins?.get(entry) : undefined;
      if (twin !== undefined) return twin.newest.entry.content !== entry.readText();
      return getFileShare(entry, files, states).newerVersion !== undefined;
    },
    findPostings: createPostingsFinder(parts, localEntries),
    describeLocal: createLocalDescriber(query, parts),
    describeReceived(allRows) {
      const rows = allRows.filter((row) => !isOmitted(row));
      const versions = rows.map(({ entry }) => entry);
      const ambiguousIds = sql && selectAmbiguousIds(sql, cacheView, [], versions);
      return dropForkCopies(rows.map((row) => reader.describe(row, ambiguousIds)));
    },
  };
}
