/**
 * The entry index behind the web UI's timeline, search and project views. Users never see entries that they aren't
 * allowed to read, even in counts or as related entries. Each node builds the index file from its log, using the same
 * full-text index as clients. The index runs in a worker thread (see hub/worker).
 */
import type * as z from 'zod';
import { canRead, type ReadFilter } from '../../core/protocol/read-access';
import type { SEARCH_INPUT } from '../../core/agent/tool-definitions';
import {
  formatFullEntries,
  formatHitList,
  formatNothingFound,
  NO_SUCH_ENTRY,
  TELL_USER_HINT,
} from '../../core/agent/tool-results';
import { ENTRY_TYPES, entryKey, type StoredEntry, getTitle } from '../../core/entry/entry';
import { getEntryKind, getPreviewText, toEntryType } from '../../core/entry/entry-kind';
import { HubError } from '../../core/base/errors';
import { toSingleLine, toTitleLine, escapeInvisible } from '../../core/entry/untrusted-text';
import type { Cursor } from '../../core/protocol/log-line';
import type { Sqlite, SqlValue } from '../../core/machine/database/sqlite';
import {
  selectSearchCandidates,
  selectEntriesByReference,
  type CachedEntry,
} from '../../core/machine/cache-db/queries';
import { selectSyncProgress, EntryCache } from '../../core/machine/cache-db/entry-cache';
import { removeAdoptionEntries } from '../../core/machine/cache-db/remove-adoption';
import {
  MAX_SEARCH_RESULTS,
  type EntryLink,
  type EntryList,
  type WebQuery,
  type EntryRow,
  type IndexRows,
  type Overview,
  type ProjectRow,
  type EntryDetail,
} from '../../core/protocol/web-api';
import { listCorrections } from '../../core/entry/search-corrections';
import { type Hit, highlightTerms, parseQuery, type Query } from '../../core/search/search';
import type { Meaning } from '../../core/search/meaning';
import { addSimilarCandidates } from '../../core/machine/cache-db/similar-candidates';
import { describeUnknownProject } from '../../core/search/unknown-project';
import { skipWithheldVersions, type WithheldVersion } from '../../core/entry/version-chains';
import { classifyIncoming } from '../../core/sync/validate-incoming';
import { toLinkedParts, toPageHistory, toPathLinks, toWarningRows } from './entry-reports';
import { extractSummary, parseEntryFields } from '../../core/search/excerpts';
import {
  sumByKind,
  sumByType,
  countEntries,
  type EntryCount,
  CURRENT_CONDITION,
  selectEntriesWhere,
  INDEX_STATEMENTS,
  toLimitParams,
  toEntryLink,
  selectRecentEntries,
  selectNewestVersion,
  selectNumberedEntry,
  getOrigin,
  buildOverview,
  buildProjectRows,
  READABLE_CONDITION,
  OVERVIEW_ROWS,
  computeStateKey,
  sumEntryCounts,
  sumByKey,
  addReferenceTitles,
} from './index-queries';
import { selectNewsTime } from './news-time';
import { listChainRows, ProjectIndex } from './project-index';
import { readSharedRule } from './rule-details';
import { buildTextDetails } from './text-details';
import { countGuides, rankGuides, toGuideRows } from './guide-rows';
import type { RequestedGuide } from '../../core/agent/guide-results';
import { describeUnsearched, type GuideCoverage } from '../../core/protocol/guide-search';
import type { GuideCandidates } from '../../core/search/guide-candidates';
import { isGuideHit, listEntryHits, type MixedHit } from '../../core/search/guide-hits';
import { getStage } from '../../core/entry/stage';
import { getUtcTimestamp } from '../../core/entry/entry-time';
import { EntryReader } from '../../core/machine/cache-db/entry-reader';
import { pickLifecycleFields, toReleasedText } from '../../core/view/entry-json';
import type { ReceivedView } from '../../core/view/entry-view';
import { describeHit } from '../../core/search/passage';
import { describeWeakMatch } from '../../core/search/weak-match';
import { toNamedHit } from '../../core/search/rank';
import { parseRecordReferences, keepMeant } from '../../core/view/record-reference';
import { selectReferencedRecords } from '../../core/machine/cache-db/record-queries';
import { rankWithGuides } from '../../core/search/rank-with-guides';

const MAX_OTHER_ENTRIES = 3;

type EntryFilter = Omit<WebQuery, 'q'>;

const matchesFilter = ({ type, kind, origin, day }: EntryCount, entryFilter: EntryFilter): boolean =>
  (entryFilter.type ?? type) === type &&
  (entryFilter.kind ?? kind) === kind &&
  (entryFilter.project ?? origin) === origin &&
  isWithinDays(day, entryFilter);
const isWithinDays = (day: string, { from = '', to = '9' }: EntryFilter): boolean => day >= from && day <= to;

const toEntryCount = (entry: StoredEntry): EntryCount => ({
  origin: entry.origin,
  type: entry.type,
  kind: getEntryKind(entry),
  day: getUtcTimestamp(entry).slice(0, 10),
  count: 1,
});

/** The parameters of an agent's search. */
export type AgentSearch = Readonly<z.infer<z.ZodObject<typeof SEARCH_INPUT>>>;

/** What an ID such as `shop/docs/jobs.md:41` stands for, unless an entry has that name. */
export interface GuideLookup extends GuideCoverage {
  readonly guide: RequestedGuide | undefined;
}

export interface AgentResult {
  readonly text: string;
  /** The sequence numbers of the entries included in the text. */
  readonly sequences: readonly number[];
}

/** What a reader may see, and what the hub knows about projects besides its log. */
export interface IndexReader extends ReadFilter {
  readonly archivedProjects?: readonly string[];
  /** The readable projects that publish guides. */
  readonly guideProjects?: readonly string[];
}

/** One reader's view of the index during a query. */
interface ReaderView {
  readonly sql: Sqlite;
  readonly reader: ReadFilter;
  readonly entries: EntryReader;
  readonly meaning: Meaning | undefined;
}

function createReaderView(sql: Sqlite, reader: IndexReader, meaning?: Meaning): ReaderView {
  const { archivedProjects } = reader;
  return {
    sql,
    meaning,
    reader,
    entries: new EntryReader(sql, { canRead: (entry) => canRead(reader, entry), archivedProjects }),
  };
}

/** An entry with the fields of its line in the log, such as the digest. */
type ShownEntry = StoredEntry & Omit<ReceivedView, 'supersedes'>;

const toShownEntry = ({ entries }: ReaderView, entry: StoredEntry): ShownEntry =>
  ({ ...entry, ...entries.describeVersion(entry) }) as ShownEntry;

/** Searches the index and returns the most relevant entries first. */
function search(
  view: ReaderView,
  searchQuery: Query,
  entryFilter: EntryFilter,
  guides: GuideCandidates | undefined,
  limit = entryFilter.after + MAX_SEARCH_RESULTS,
): MixedHit<ShownEntry>[] {
  const { sql, reader, meaning } = view;
  const { kind, type = kind && toEntryType(kind), project, from: since, to } = entryFilter;
  // Append `~`, which sorts after any time of day, so that the range includes the entire end date.
  const until = to && `${to}~`;
  const types = ENTRY_TYPES.filter(
    (entryType) => (type ?? entryType) === entryType && reader.types?.has(entryType) !== false,
  );
  if (types.length === 0 || reader.origins?.size === 0) return [];
  const filter = { types, kind, project, origins: reader.origins, since, until, limit };
  const cacheView = { localSequences: [], types, archivedProjects: view.entries.getArchivedProjects() };
  const { candidates, corpusStats } = selectSearchCandidates(sql, searchQuery, filter, cacheView);
  const entries = view.entries.shared
    .addRelated(addSimilarCandidates(sql, candidates, meaning?.similar, cacheView))
    .filter(({ entry }) => canRead(reader, entry) && isWithinDays(getUtcTimestamp(entry).slice(0, 10), entryFilter))
    .map(({ entry }) => toShownEntry(view, entry))
    .filter(({ dormant }) => dormant !== true);
  const hasGuides = type === undefined && guides !== undefined && guides.entries > 0;
  return rankWithGuides(searchQuery, { entries, corpusStats, meaning }, hasGuides ? [guides] : [], {
    ...filter,
    // Guides are searched only if all types are.
    ...(hasGuides && { types: undefined }),
    since: undefined,
  });
}

function parseLogLines(lines: Uint8Array): ReturnType<typeof classifyIncoming> {
  const text = Buffer.from(lines).toString('utf8');
  const entries = text.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line) as StoredEntry]));
  return classifyIncoming(entries, { origin: '', types: ENTRY_TYPES });
}

/** Resolves an entry's number or ID, or else a record's label or path, optionally prefixed with a project. */
function resolveReference({ sql, reader, entries }: ReaderView, reference: string): readonly CachedEntry[] {
  const isReadable = ({ entry }: CachedEntry): boolean => canRead(reader, entry);
  const matches = selectEntriesByReference(sql, { localSequences: [], types: ENTRY_TYPES }, reference)
    .filter(({ entry }) => [entry.id, entryKey(entry), String(entry.sequence)].includes(reference))
    .filter(isReadable);
  if (matches.length > 0) return matches;
  const records = parseRecordReferences(reference).flatMap((name) => {
    const rows = selectReferencedRecords(sql, name).filter(isReadable);
    const candidates = rows.map((row) => ({ ...entries.describeVersion(row.entry), row }));
    return keepMeant(candidates, name).map(({ row }) => row);
  });
  if (records.length <= 1) return records;
  throw new HubError(
    'usage',
    `"${toSingleLine(reference)}" fits ${records.length} records. Put a project before it, as in shop/ADR-41, or use its path.`,
  );
}

function toAgentEntry(view: ReaderView, entry: ShownEntry): ShownEntry {
  return { ...entry, name: resolveReference(view, entry.id).length > 1 ? entryKey(entry) : entry.id };
}

function createRowBuilder(
  view: ReaderView,
  searchQuery: Query | undefined,
  hits: readonly Hit<StoredEntry>[],
): (entry: StoredEntry) => EntryRow {
  const alternatives = new Set(hits.flatMap(({ corrections = [] }) => corrections));
  const terms = new Set([
    ...(searchQuery?.terms ?? []),
    ...[...alternatives].flatMap((alternative) => alternative.terms),
  ]);
  const highlight = (text: string): readonly string[] => highlightTerms(text, terms);
  return (version) => {
    const entry = toShownEntry(view, version);
    const { origin } = entry;
    const link = toEntryLink(entry);
    const content = getPreviewText(link.kind, entry.content);
    const hit = hits.find((candidate) => candidate.entry === version);
    const isRelated = hit?.via === 'meaning';
    const [first = '', second] = hit ? describeHit(hit, hits.indexOf(hit)) : [extractSummary(content)];
    const status = toReleasedText(entry).standing;
    const warnings = toWarningRows(view.sql, entry, view.reader);
    const corrections = listCorrections(hit === undefined ? [] : [hit]);
    return {
      ...link,
      origin,
      news_at: selectNewsTime(view.sql, version),
      standing: status,
      stage: getStage(entry),
      warnings,
      title: highlight(link.title),
      passage: highlight(second ?? first),
      ...(second !== undefined && { summary: highlight(first) }),
      ...(corrections.length === 0 ? {} : { corrections }),
      ...(isRelated ? { via: 'meaning' } : {}),
    };
  };
}

export class EntryIndex {
  private readonly cache: EntryCache;
  private readonly projectIndex = new ProjectIndex();
  /** Cached counts per reader. Recounting after every new entry would take longer than any search. */
  private readonly countsByReader = new Map<
    string,
    { lastSequence: number; stateKey: string; counts: readonly EntryCount[] }
  >();

  constructor(file: string) {
    this.cache = new EntryCache(file, undefined, { storesTermCounts: false });
  }

  /** Opens the index. @returns the index's log cursor and the first indexed sequence number */
  async open(): Promise<{ readonly cursor: Cursor | undefined; readonly firstSequence: number }> {
    const { cursor } = await this.cache.beginSync(undefined, false);
    await removeAdoptionEntries(this.cache);
    const firstSequence = await this.cache.read((sql) => {
      sql.exec(INDEX_STATEMENTS);
      return sql.all('select min(sequence) first from entries')[0]?.['first'];
    });
    return { cursor, firstSequence: Number(firstSequence ?? (cursor?.sequence ?? 0) + 1) };
  }

  /** Clears all entries from the index. @param lines all marks up to the cursor */
  async reset(cursor: Cursor, lines: Uint8Array): Promise<void> {
    this.projectIndex.clear();
    await this.cache.remove();
    await this.open();
    const marks = parseLogLines(lines).marks.filter(({ kind }) => kind !== 'shown');
    await this.cache.applyBatch({ afterSequence: 0, entries: [], marks, cursor });
  }

  /** Indexes the next log lines. @returns `behind` if the index must be rebuilt */
  indexLines(
    afterSequence: number,
    cursor: Cursor,
    lines: Uint8Array,
    withheld: readonly WithheldVersion[] = [],
  ): Promise<'taken' | 'behind'> {
    const { receivedEntries, marks } = parseLogLines(lines);
    const entries = skipWithheldVersions(receivedEntries, withheld);
    const applying = this.cache.applyBatch({ afterSequence, entries, marks, cursor });
    return marks.length === 0 ? applying : applying.finally(() => this.projectIndex.clear());
  }

  backfill(lines: Uint8Array, withheld: readonly WithheldVersion[] = []): Promise<void> {
    return this.cache.backfill(skipWithheldVersions(parseLogLines(lines).receivedEntries, withheld));
  }

  list(
    query: WebQuery,
    reader: IndexReader,
    meaning?: Meaning,
    guides?: GuideCandidates,
  ): Promise<Omit<EntryList, 'incomplete' | 'partial'>> {
    const { q, type, kind, project, after } = query;
    const searchQuery = parseQuery(q);
    const isSearch = searchQuery.terms.length > 0 || searchQuery.phrases.length > 0;
    return this.read((sql) => {
      const view = createReaderView(sql, reader, meaning);
      const allCounts = this.getEntryCounts(sql, reader);
      const numberedEntry = selectNumberedEntry(sql, q, reader);
      const findHits = (entryFilter: EntryFilter): readonly MixedHit<StoredEntry>[] => {
        const textHits = search(view, searchQuery, entryFilter, guides);
        if (numberedEntry === undefined || !matchesFilter(toEntryCount(numberedEntry), entryFilter)) return textHits;
        const otherHits = textHits.filter((hit) => isGuideHit(hit) || hit.entry.sequence !== numberedEntry.sequence);
        return [toNamedHit(numberedEntry), ...otherHits];
      };
      const getCounts = (entryFilter: EntryFilter): readonly EntryCount[] =>
        isSearch
          ? listEntryHits(findHits(entryFilter)).map(({ entry }) => toEntryCount(entry))
          : allCounts.filter((entryCount) => matchesFilter(entryCount, entryFilter));
      const isGuidesOnly = query.guides === 'only';
      const mixedHits = isGuidesOnly
        ? rankGuides(searchQuery, guides, MAX_SEARCH_RESULTS)
        : isSearch
          ? findHits(query)
          : undefined;
      const hits = mixedHits && listEntryHits<StoredEntry>(mixedHits);
      const matchingEntries = hits?.map(({ entry }) => entry);
      const counts = matchingEntries?.map(toEntryCount) ?? getCounts(query);
      const rows = matchingEntries?.slice(after, after + OVERVIEW_ROWS) ?? selectRecentEntries(sql, query, reader);
      const anyKindCounts =
        (type ?? kind ?? query.guides) === undefined
          ? counts
          : getCounts({ ...query, type: undefined, kind: undefined });
      const firstEntry = after === 0 ? rows[0] : undefined;
      return {
        total: sumEntryCounts(counts),
        all: sumEntryCounts(allCounts),
        types: sumByType(anyKindCounts),
        kinds: sumByKind(anyKindCounts),
        projects: sumByKey(project === undefined ? counts : getCounts({ ...query, project: undefined }), getOrigin),
        rows: rows.map(createRowBuilder(view, isSearch ? searchQuery : undefined, hits ?? [])),
        ...(guides !== undefined &&
          guides.entries > 0 && {
            guides: isGuidesOnly || after === 0 ? toGuideRows(mixedHits ?? [], after, OVERVIEW_ROWS) : [],
            guide_total: isGuidesOnly ? mixedHits?.length : countGuides(guides, mixedHits ?? []),
          }),
        weak_notice: mixedHits && describeWeakMatch(mixedHits),
        first: firstEntry === undefined ? undefined : this.buildEntryDetail(view, firstEntry),
      };
    });
  }

  /** Returns an entry's details. @param entry the entry as stored in the log; the reader must be allowed to read it */
  entry(entry: StoredEntry, isHidden: boolean, reader: IndexReader): Promise<EntryDetail> {
    return this.read((sql) => this.buildEntryDetail(createReaderView(sql, reader), entry, isHidden));
  }

  mentions(entry: StoredEntry, reader: IndexReader): Promise<IndexRows> {
    return this.read((sql) => this.projectIndex.listMentioning(createReaderView(sql, reader), entry));
  }

  project(name: string, reader: IndexReader): Promise<IndexRows> {
    return this.read((sql) => this.projectIndex.list(createReaderView(sql, reader), name));
  }

  projects(nowMs: number, reader: ReadFilter): Promise<readonly Omit<ProjectRow, 'people'>[]> {
    return this.read((sql) => buildProjectRows(sql, this.getEntryCounts(sql, reader), nowMs, reader));
  }

  overview(nowMs: number, reader: IndexReader): Promise<Overview> {
    return this.read((sql) => {
      const { entries } = createReaderView(sql, reader);
      return buildOverview(sql, this.getEntryCounts(sql, reader), nowMs, reader, entries);
    });
  }

  /** Runs an agent's search and returns the same text as `ctx mcp`. */
  searchForAgent(
    { query, since: from, limit, type, project }: AgentSearch,
    reader: IndexReader,
    meaning?: Meaning,
    guides?: GuideCandidates,
  ): Promise<AgentResult> {
    return this.read((sql) => {
      const view = createReaderView(sql, reader, meaning);
      const searchHits =
        type === 'guide'
          ? rankGuides(parseQuery(query), guides, limit)
          : search(view, parseQuery(query), { type, project, from, after: 0 }, guides, limit);
      const hits = searchHits.map((hit: MixedHit<ShownEntry>) =>
        isGuideHit(hit)
          ? hit
          : {
              ...hit,
              entry: { ...toAgentEntry(view, hit.entry), isRelated: hit.via === 'meaning' },
            },
      );
      const { guideProjects = [] } = reader;
      const projectWarning =
        hits.length === 0 && project !== undefined
          ? describeUnknownProject(project, [
              ...new Set([...this.getEntryCounts(sql, reader).map(getOrigin), ...guideProjects]),
            ])
          : undefined;
      const text =
        hits.length === 0
          ? formatNothingFound(projectWarning)
          : formatHitList(hits, 'most relevant first', TELL_USER_HINT);
      return { text, sequences: listEntryHits<ShownEntry>(searchHits).map(({ entry }) => entry.sequence) };
    });
  }

  /**
   * Returns the full entries that an agent requested.
   * @param ids entry IDs or numbers
   * @param lookups what each ID stands for if it isn't an entry's
   * @throws HubError `bad_data` if none of the entries is visible to the reader
   */
  readForAgent(
    ids: readonly string[],
    reader: IndexReader,
    lookups: readonly GuideLookup[] = [],
  ): Promise<AgentResult> {
    return this.read((sql) => {
      const view = createReaderView(sql, reader);
      const matchesById = ids.map((id) => resolveReference(view, id));
      const entries = matchesById.flat().map(({ entry: version }) => {
        // An entry's number stands for the entry, and not for its first version.
        const { number } = toShownEntry(view, version);
        const isEntryNumber = number === version.sequence && ids.includes(String(number));
        const newestVersion = isEntryNumber ? selectNewestVersion(sql, version, reader) : undefined;
        const entry = toAgentEntry(view, toShownEntry(view, newestVersion ?? version));
        return { ...entry, content: addReferenceTitles(sql, entry, reader) };
      });
      const otherLookups = lookups.filter((_, index) => matchesById[index]?.length === 0);
      const results = [...entries, ...otherLookups.flatMap(({ guide }) => guide ?? [])];
      const notice = describeUnsearched([...new Set(otherLookups.flatMap(({ unsearched }) => unsearched))]);
      if (results.length === 0) throw new HubError('bad_data', [NO_SUCH_ENTRY, notice].filter(Boolean).join(' '));
      const missingIds = ids.filter((_, index) => matchesById[index]?.length === 0 && !lookups[index]?.guide);
      return {
        text: [formatFullEntries(results, missingIds, TELL_USER_HINT), notice].filter(Boolean).join('\n\n'),
        sequences: entries.map(({ sequence }) => sequence),
      };
    });
  }

  private async read<T>(work: (sql: Sqlite) => T): Promise<T> {
    const outcome = await this.cache.read((sql) => selectSyncProgress(sql) && { result: work(sql) });
    if (outcome === undefined) throw new HubError('io_failed', 'The hub cannot write to its search index.');
    return outcome.result;
  }

  private getEntryCounts(sql: Sqlite, reader: ReadFilter): readonly EntryCount[] {
    const key = toLimitParams(reader).join(' ');
    const cachedCounts = this.countsByReader.get(key);
    const validCounts =
      cachedCounts?.stateKey === computeStateKey(sql, cachedCounts?.lastSequence ?? 0) ? cachedCounts : undefined;
    const counts = (validCounts?.counts ?? []).concat(countEntries(sql, reader, validCounts?.lastSequence ?? 0));
    const lastSequence = selectSyncProgress(sql)?.cursor?.sequence ?? 0;
    this.countsByReader.set(key, { lastSequence, stateKey: computeStateKey(sql, lastSequence), counts });
    return counts;
  }

  private buildEntryDetail(view: ReaderView, version: StoredEntry, isHidden = false): EntryDetail {
    const { sql, reader } = view;
    const entry = toShownEntry(view, version);
    const { id, origin, client, timestamp, digest, sequence, supersedes, content } = entry;
    const selectLinks = (condition: string, value: SqlValue): readonly EntryLink[] =>
      selectEntriesWhere(sql, reader, `origin = ? and ${condition}`, origin, value).map((other) =>
        toEntryLink(toShownEntry(view, other)),
      );
    const newestVersion = selectNewestVersion(sql, entry, reader);
    const flags = entry.flag === undefined ? [] : [entry.flag.kind];
    const originalFields = parseEntryFields(escapeInvisible(content)).fields;
    const { status, fields } = parseEntryFields(escapeInvisible(addReferenceTitles(sql, entry, reader)));
    const link = toEntryLink(entry);
    return {
      ...link,
      rule: link.kind === 'rule' ? readSharedRule(content) : undefined,
      title: toTitleLine(getTitle(content)),
      id,
      origin,
      client,
      timestamp,
      digest,
      status,
      // Links are built from the original text, because an inserted title could look like a reference.
      fields: fields.map((field, index) => {
        const originalField = originalFields[index];
        return originalField?.name === field.name
          ? { ...field, parts: toLinkedParts(sql, originalField, origin, reader) }
          : field;
      }),
      paths: toPathLinks(sql, entry, reader),
      ...buildTextDetails(view, entry),
      warnings: toWarningRows(sql, entry, reader),
      last: selectSyncProgress(sql)?.cursor?.sequence ?? sequence,
      standing: toReleasedText(entry).standing,
      ...pickLifecycleFields(entry),
      authors: entry.authors?.map((name) => toSingleLine(name)),
      proposed_text: entry.draft && entry.proposed && escapeInvisible(entry.proposed.content),
      history: toPageHistory(view.entries.listChanges(version)),
      chain: listChainRows(view.entries, version),
      flags: [...(isHidden ? (['hidden'] as const) : []), ...flags],
      replaces: supersedes === undefined ? undefined : selectLinks(`id = ? and ${READABLE_CONDITION}`, supersedes)[0],
      replaced_by: newestVersion && toEntryLink(newestVersion),
      others: selectLinks(
        `sequence < ? and ${CURRENT_CONDITION} order by sequence desc limit ${MAX_OTHER_ENTRIES}`,
        sequence,
      ),
    };
  }
}
