/**
 * The entry index behind the web UI's timeline, search and project views. Users never see entries that they aren't
 * allowed to read, even in counts or as related entries. Each node builds the index file from its log, using the same
 * full-text index as clients. The index runs in a worker thread (see hub/worker).
 */

import { HubError } from '../../core/base/errors';
import type { ProjectPages } from '../../core/documents/guides/guide';
import type { RequestedGuide } from '../../core/integrations/agent/guide-results';
import {
  formatFullEntries,
  formatNothingFound,
  formatSearchAnswer,
  NO_SUCH_ENTRY,
  TELL_USER_HINT,
} from '../../core/integrations/agent/tool-results';
import { selectSyncProgress, EntryCache } from '../../core/machine/cache-db/entry-cache';
import { EntryReader } from '../../core/machine/cache-db/entry-reader';
import { addFoundCandidates } from '../../core/machine/cache-db/found-candidates';
import { describeEntryText, type LinkingEntry } from '../../core/machine/cache-db/path-targets';
import { selectSearchCandidates } from '../../core/machine/cache-db/queries';
import { selectReferencedRecords } from '../../core/machine/cache-db/record-queries';
import { ReplySearch } from '../../core/machine/cache-db/reply-search';
import type { Sqlite, SqlValue } from '../../core/machine/database/sqlite';
import { findShortIds } from '../../core/machine/lookup/agent-ids';
import type { AgentSearch } from '../../core/machine/lookup/agent-search';
import type { EntrySource } from '../../core/machine/lookup/entry-source';
import { getRequestedVersion, lookUpEntries } from '../../core/machine/lookup/find-entry';
import { findIdentifiedEntry } from '../../core/machine/lookup/identified-entry';
import type { PageDocument } from '../../core/model/context-files/linked-paths';
import { ENTRY_TYPES, entryKey, type StoredEntry, getTitle } from '../../core/model/entry/entry';
import { getEntryKind, getPreviewText } from '../../core/model/entry/entry-kind';
import { getUtcTimestamp } from '../../core/model/entry/entry-time';
import type { HeldFiles } from '../../core/model/entry/held-files';
import { listCorrections } from '../../core/model/entry/search-corrections';
import { getStage } from '../../core/model/entry/stage';
import { getNewsLabel } from '../../core/model/entry/stage-notes';
import { toSingleLine, toTitleLine, escapeInvisible } from '../../core/model/entry/untrusted-text';
import { skipWithheldVersions, type WithheldVersion } from '../../core/model/entry/version-chains';
import { addAwaited, type UserList } from '../../core/model/lifecycle/asked-users';
import type { Recipient } from '../../core/model/lifecycle/audience';
import { listLinkIds } from '../../core/model/protocol/entry-link';
import { describeUnsearched, type GuideCoverage, HELD_GUIDE_NOTICE } from '../../core/model/protocol/guide-search';
import type { Cursor } from '../../core/model/protocol/log-line';
import { canRead, type ReadFilter } from '../../core/model/protocol/read-access';
import {
  type ForYouList,
  MAX_SEARCH_RESULTS,
  type EntryLink,
  type EntryList,
  type WebQuery,
  type EntryRow,
  type IndexRows,
  type Overview,
  type ProjectRow,
  type EntryDetail,
  type TextTargets,
} from '../../core/model/protocol/web-api';
import { classifyIncoming } from '../../core/model/sync/validate-incoming';
import { parseSectionReference } from '../../core/reading/page/section-reference';
import {
  answerSearch,
  countWantedCandidates,
  NO_ENTRIES,
  type SearchAnswer,
  type SearchCandidates,
  type SearchRequest,
} from '../../core/reading/search/answer';
import { findExcerpts, toBriefLines } from '../../core/reading/search/entry-passage';
import { extractSummary, parseEntryFields } from '../../core/reading/search/excerpts';
import {
  addExcludingFilters,
  describeExcludingFilters,
  widenIfEmpty,
} from '../../core/reading/search/excluding-filters';
import { describeExpiredDrafts } from '../../core/reading/search/expired-drafts';
import type { GuideCandidates } from '../../core/reading/search/guide-candidates';
import { listEntryHits } from '../../core/reading/search/guide-hits';
import type { Meaning } from '../../core/reading/search/meaning';
import { type Hit, highlightTerms, parseQuery, type Query } from '../../core/reading/search/search';
import { toSearchFilter } from '../../core/reading/search/search-filter';
import { describeUnknownProject } from '../../core/reading/search/unknown-project';
import { describeWeakMatch } from '../../core/reading/search/weak-match';
import { pickLifecycleFields, toReleasedText } from '../../core/reading/view/entry-json';
import { createEntryTest, type EntryQuery, type MixedQuery } from '../../core/reading/view/entry-query';
import type { ReceivedView, EntryView } from '../../core/reading/view/entry-view';
import { findRetirementReason } from '../../core/reading/view/retirement-reason';
import { type ChatNews, type LogRange, selectChatNews } from './chat-news';
import { withCurrentWording } from './chat-wording';
import { toLinkedParts, toPageHistory, toPageNotes, toWarningRows } from './entry-reports';
import { listForYouRows } from './for-you-rows';
import { countGuides, toGuideRows } from './guide-rows';
import {
  sumByKind,
  sumByType,
  countChangedEntries,
  countEntries,
  type EntryCount,
  CURRENT_CONDITION,
  selectEntriesWhere,
  INDEX_STATEMENTS,
  toLimitParams,
  toEntryLink,
  selectRecentEntries,
  selectNewestVersion,
  getOrigin,
  buildOverview,
  buildProjectRows,
  READABLE_CONDITION,
  OVERVIEW_ROWS,
  computeStateKey,
  sumEntryCounts,
  sumByKey,
  addReferenceTitles,
  selectNamedVersions,
} from './index-queries';
import { listChainRows, ProjectIndex } from './project-index';
import { readSharedRule } from './rule-details';
import { buildGuideTargets, buildTextDetails, listLinks } from './text-details';
import { TimelinePlaceFinder } from './timeline-places';
import { type ProjectSubscription, selectUnsubscribed, type UnsubscribedEntries } from './unsubscribed-entries';
import { toEntryQuery, withAnyKind, withAnyProject } from './web-query';

const MAX_OTHER_ENTRIES = 3;

function filterCounts(counts: readonly EntryCount[], query: EntryQuery): EntryCount[] {
  const isMatch = createEntryTest(query);
  return counts.filter(({ type, kind, origin, day }) => isMatch({ type, kind, origin, createdAt: day }));
}

const toEntryCount = (entry: StoredEntry): EntryCount => ({
  origin: entry.origin,
  type: entry.type,
  kind: getEntryKind(entry),
  day: getUtcTimestamp(entry).slice(0, 10),
  count: 1,
});

/** What an ID such as `shop/docs/jobs.md:41` refers to, unless an entry has that name. */
export interface GuideLookup extends GuideCoverage {
  readonly guide: RequestedGuide | undefined;
  readonly isHeld: boolean;
}

export interface AgentResult {
  readonly text: string;
  /** The sequence numbers of the entries included in the text. */
  readonly sequences: readonly number[];
}

/** What a reader may see, and what the hub knows about projects besides its log. */
export interface IndexReader extends ReadFilter {
  readonly heldFiles?: HeldFiles | undefined;
  readonly archivedProjects?: readonly string[];
  readonly users?: UserList | undefined;
  /** The readable projects that publish guides. */
  readonly guideProjects?: readonly string[];
}

/** One reader's view of the index during a query. */
interface ReaderView {
  readonly sql: Sqlite;
  readonly reader: IndexReader;
  readonly entries: EntryReader;
  readonly meaning: Meaning | undefined;
}

function createReaderView(sql: Sqlite, reader: IndexReader, meaning?: Meaning): ReaderView {
  const { archivedProjects, heldFiles } = reader;
  return {
    sql,
    meaning,
    reader,
    entries: new EntryReader(sql, { canRead: (entry) => canRead(reader, entry), archivedProjects, heldFiles }),
  };
}

/** An entry with the fields of its line in the log, such as the digest. */
type ShownEntry = StoredEntry & Omit<ReceivedView, 'supersedes'>;

const toShownEntry = ({ entries }: ReaderView, entry: StoredEntry): ShownEntry =>
  ({ ...entry, ...entries.describeVersion(entry) }) as ShownEntry;

/** Gathers the entries that may match, of those that the reader may see. */
function findCandidates(
  view: ReaderView,
  { query: searchQuery, filters: query }: SearchRequest,
  identified: ShownEntry | undefined,
): SearchCandidates<ShownEntry> {
  const { sql, reader, meaning } = view;
  const types = (query.types ?? ENTRY_TYPES).filter((type) => reader.types === undefined || reader.types.has(type));
  if (types.length === 0 || reader.origins?.size === 0 || query.isGuidesOnly === true) return NO_ENTRIES;

  const filter = { ...toSearchFilter(query), types, origins: reader.origins, limit: countWantedCandidates(query) };
  const cacheView = { localSequences: [], types, archivedProjects: view.entries.getArchivedProjects() };
  const { candidates, corpusStats } = selectSearchCandidates(sql, searchQuery, filter, cacheView);

  // Add the entries that semantic search or a reply has found, and the candidates' draft edits and successors.
  const replySearch = ReplySearch.run(sql, view.entries.shared, searchQuery, filter);
  const found = [...(meaning?.similar.entries ?? []), ...(replySearch?.listMatchedVersions() ?? [])];
  const entries = view.entries.shared
    .addRelated(addFoundCandidates(sql, candidates, found, cacheView))
    .filter(({ entry }) => canRead(reader, entry))
    .map(({ entry }) => toShownEntry(view, entry));
  return { entries, corpusStats, replies: replySearch?.describe([...entries, identified]) };
}

/**
 * Runs a search over entries and guides.
 *
 * @param identified the entry whose ID the query is. It is read again, in case it was redacted since its lookup.
 */
function search(
  view: ReaderView,
  request: SearchRequest,
  guides: GuideCandidates | undefined,
  identified: EntryView | undefined,
): SearchAnswer<ShownEntry> {
  const [identifiedEntry] = selectStoredEntry(view, identified).map((entry) => toShownEntry(view, entry));
  return answerSearch(request, {
    ...findCandidates(view, request, identifiedEntry),
    meaning: view.meaning,
    guides: guides !== undefined && guides.entries > 0 ? [guides] : [],
    identified: identifiedEntry,
  });
}

/** Like {@link search}, but an empty answer also names the filters that have emptied it. */
function searchAndExplain(
  view: ReaderView,
  request: SearchRequest,
  guides: GuideCandidates | undefined,
  identified: EntryView | undefined,
): SearchAnswer<ShownEntry> {
  const answer = search(view, request, guides, identified);
  const filters = widenIfEmpty(answer, request.filters);
  if (filters === undefined) return answer;
  return addExcludingFilters(answer, search(view, { ...request, filters }, guides, identified), request);
}

function parseLogLines(lines: Uint8Array): ReturnType<typeof classifyIncoming> {
  const text = Buffer.from(lines).toString('utf8');
  const entries = text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as StoredEntry);
  return classifyIncoming(entries, { origin: '', types: ENTRY_TYPES });
}

/** Reads an entry's version again, if the index still has it. This doesn't check that the reader may see it. */
const selectStoredEntry = ({ sql, reader }: ReaderView, entry: EntryView | undefined): StoredEntry[] =>
  entry?.sequence === undefined ? [] : selectEntriesWhere(sql, reader, 'sequence = ?', entry.sequence);

/** Adds the project to an ID that would also fit another entry. */
function toAgentEntry({ sql, reader }: ReaderView, entry: ShownEntry): ShownEntry {
  const isAmbiguous = selectNamedVersions(sql, entry.id, reader).length > 1;
  return { ...entry, name: isAmbiguous ? entryKey(entry) : entry.id };
}

/** Returns a function that turns an entry into a row of the list, with the search's terms highlighted. */
function createRowBuilder(
  view: ReaderView,
  searchQuery: Query | undefined,
  hits: readonly Hit<StoredEntry>[],
): (entry: StoredEntry) => EntryRow {
  // Highlight the query's terms, and the corrected spellings that the hits have matched.
  const alternatives = new Set(hits.flatMap(({ corrections = [] }) => corrections));
  const correctedTerms = [...alternatives].flatMap((alternative) => alternative.terms);
  const terms = new Set([...(searchQuery?.terms ?? []), ...correctedTerms]);
  const highlight = (text: string): readonly string[] => highlightTerms(text, terms);
  return (version) => {
    const entry = toShownEntry(view, version);
    const { origin } = entry;
    const link = toEntryLink(entry);
    const content = getPreviewText(link.kind, entry.content);

    const hit = hits.find((candidate) => candidate.entry === version);
    const isRelated = hit?.via === 'meaning';
    const excerpts = hit && findExcerpts(hit, hits.indexOf(hit));
    const [first = '', second] = excerpts === undefined ? [extractSummary(content)] : toBriefLines(excerpts);
    const warnings = toWarningRows(view.sql, entry, view.reader);
    const corrections = listCorrections(hit === undefined ? [] : [hit]);

    return {
      ...link,
      origin,
      news_at: entry.news?.at,
      news_sequence: entry.news?.sequence,
      reason: findRetirementReason(entry),
      reply_count: entry.reply_count,
      news_label: getNewsLabel(entry),
      standing: toReleasedText(entry).standing,
      stage: getStage(entry),
      warnings,
      title: highlight(link.title),
      passage: highlight(second ?? first),
      // Leave out the line number if the match is in another version's text, which the page doesn't show.
      line: hit?.match.content === entry.content ? excerpts?.line : undefined,
      note: hit?.match.reply?.sequence,
      ...(second !== undefined && { summary: highlight(first) }),
      ...(corrections.length === 0 ? {} : { corrections }),
      ...(isRelated ? { via: 'meaning' } : {}),
    };
  };
}

export class EntryIndex {
  private readonly cache: EntryCache;
  private readonly projectIndex = new ProjectIndex();
  private readonly places = new TimelinePlaceFinder();
  /** Cached counts per reader. Recounting after every new entry would take longer than any search. */
  private readonly countsByReader = new Map<
    string,
    { lastSequence: number; stateKey: string; counts: readonly EntryCount[] }
  >();

  constructor(file: string) {
    this.cache = new EntryCache(file, undefined, { storesTermCounts: false });
  }

  /**
   * Opens the index.
   * @returns the first indexed sequence number, and the index's log cursor unless it must be reset
   */
  async open(): Promise<{ readonly cursor: Cursor | undefined; readonly firstSequence: number }> {
    const progress = await this.cache.beginSync(undefined, false);
    const cursor = progress.lacksNotes === true ? undefined : progress.cursor;
    const firstSequence = await this.cache.read((sql) => {
      sql.exec(INDEX_STATEMENTS);
      return sql.all('select min(sequence) first from entries')[0]?.['first'];
    });
    return { cursor, firstSequence: Number(firstSequence ?? (cursor?.sequence ?? 0) + 1) };
  }

  /**
   * Clears all entries from the index.
   * @param lines the log's marks (lines that redact, hide or flag entries) up to the cursor, as readers get them
   */
  async reset(cursor: Cursor, lines: Uint8Array): Promise<void> {
    this.projectIndex.clear();
    await this.cache.remove();
    await this.open();
    const marks = parseLogLines(lines).marks.filter(({ kind }) => kind !== 'shown' && kind !== 'hidden');
    await this.cache.applyBatch({ afterSequence: 0, entries: [], marks, cursor });
  }

  /**
   * Indexes the next log lines.
   * @returns `behind` if the index must be rebuilt
   */
  indexLines(
    afterSequence: number,
    cursor: Cursor,
    lines: Uint8Array,
    withheld: readonly WithheldVersion[] = [],
  ): Promise<'taken' | 'behind'> {
    const { receivedEntries, marks } = parseLogLines(lines);
    const entries = skipWithheldVersions(receivedEntries, withheld);
    const applying = this.cache.applyBatch({ afterSequence, entries, marks, cursor });
    // A reply changes nothing that a project's index shows.
    const hasOnlyReplies = marks.every(({ kind }) => kind === 'reply');
    return hasOnlyReplies ? applying : applying.finally(() => this.projectIndex.clear());
  }

  backfill(lines: Uint8Array, withheld: readonly WithheldVersion[] = []): Promise<void> {
    return this.cache.backfill(skipWithheldVersions(parseLogLines(lines).receivedEntries, withheld));
  }

  /** Returns one page of the timeline or of a search's results, with the counts for the filters beside it. */
  async list(
    query: WebQuery,
    reader: IndexReader,
    meaning?: Meaning,
    guides?: GuideCandidates,
  ): Promise<Omit<EntryList, 'incomplete'>> {
    const { q, after } = query;
    const filters = { ...toEntryQuery(query), limit: after + MAX_SEARCH_RESULTS };
    const identified = await findIdentifiedEntry(this.createSource(reader), q);
    const searchQuery = parseQuery(q);
    const isSearch = searchQuery.terms.length > 0 || searchQuery.phrases.length > 0;

    return this.read((sql) => {
      const view = createReaderView(sql, reader, meaning);
      const allCounts = this.getEntryCounts(sql, reader);
      const changedCounts = isSearch ? [] : countChangedEntries(sql, filters, reader, this.places.find(sql).ended);
      const findAnswer = (entryQuery: MixedQuery): SearchAnswer<ShownEntry> =>
        search(view, { query: searchQuery, filters: entryQuery }, guides, identified);
      const getCounts = (entryQuery: EntryQuery): readonly EntryCount[] =>
        isSearch
          ? findAnswer(entryQuery).entries.map(({ entry }) => toEntryCount(entry))
          : filterCounts([...allCounts, ...changedCounts], entryQuery);

      // Search. The plain timeline needs no search, and has no `answer`.
      const isGuidesOnly = query.guides === 'only';
      const guideFilters = { isGuidesOnly, limit: MAX_SEARCH_RESULTS };
      const answerFilters = isGuidesOnly ? guideFilters : filters;
      const answer =
        isGuidesOnly || isSearch
          ? searchAndExplain(view, { query: searchQuery, filters: answerFilters }, guides, identified)
          : undefined;
      const { results = [], entries: hits, notices } = answer ?? {};

      // Take the page's rows and the counts from the answer, or else from the timeline.
      const matchingEntries = hits?.map(({ entry }) => entry);
      const counts = matchingEntries?.map(toEntryCount) ?? getCounts(filters);
      const rows =
        matchingEntries?.slice(after, after + OVERVIEW_ROWS) ??
        selectRecentEntries(sql, filters, reader, this.places.find(sql), after);

      // Each filter shows what choosing another value would find, so its own selection is left out of its counts.
      const hasKindFilter = filters.types !== undefined || query.guides !== undefined;
      const anyKindCounts = hasKindFilter ? getCounts(withAnyKind(filters)) : counts;
      const anyProjectCounts = query.project === undefined ? counts : getCounts(withAnyProject(filters));

      const firstEntry = after === 0 ? rows[0] : undefined;
      const hasGuides = guides !== undefined && guides.entries > 0;
      // In a list with entries, guides appear only on the first page.
      const showsGuideRows = isGuidesOnly || after === 0;
      return {
        total: sumEntryCounts(counts),
        all: sumEntryCounts(allCounts),
        types: sumByType(anyKindCounts),
        kinds: sumByKind(anyKindCounts),
        projects: sumByKey(anyProjectCounts, getOrigin),
        rows: rows.map(createRowBuilder(view, isSearch ? searchQuery : undefined, hits ?? [])),
        ...(hasGuides && {
          guides: showsGuideRows ? toGuideRows(results, after, OVERVIEW_ROWS) : [],
          ...countGuides(isGuidesOnly ? undefined : guides, results),
        }),
        weak_notice: describeWeakMatch(notices?.missingWords),
        expired_notice: describeExpiredDrafts(notices?.expiredDrafts ?? 0),
        filter_notice: describeExcludingFilters(notices?.excludingFilters),
        first: firstEntry === undefined ? undefined : this.buildEntryDetail(view, firstEntry),
      };
    });
  }

  /**
   * Returns an entry's details.
   * @param entry the entry as stored in the log; the reader must be allowed to read it
   * @param noteLimit how many of the newest notes to list, if not the usual number
   */
  entry(entry: StoredEntry, isHidden: boolean, reader: IndexReader, noteLimit?: number): Promise<EntryDetail> {
    return this.read((sql) => this.buildEntryDetail(createReaderView(sql, reader), entry, isHidden, noteLimit));
  }

  /** Finds the newest version of the entry whose hidden first version has this number. */
  findHeir(number: number, reader: IndexReader): Promise<{ sequence: number; linkIds: string[] } | undefined> {
    return this.read((sql) => {
      const [heir] = selectNamedVersions(sql, String(number), reader).filter(({ first }) => first?.sequence === number);
      return (
        heir && { sequence: (selectNewestVersion(sql, heir, reader) ?? heir).sequence, linkIds: listLinkIds(heir) }
      );
    });
  }

  /** Resolves an entry's links again, now that its project's guides are known. */
  entryLinks(entry: LinkingEntry, pages: ProjectPages, reader: IndexReader): Promise<Omit<TextTargets, 'citations'>> {
    return this.read((sql) => listLinks(createReaderView(sql, reader), describeEntryText(entry), pages));
  }

  guideLinks(project: string, guide: PageDocument, pages: ProjectPages, reader: IndexReader): Promise<TextTargets> {
    return this.read((sql) => buildGuideTargets(createReaderView(sql, reader), project, guide, pages));
  }

  mentions(entry: StoredEntry, reader: IndexReader): Promise<IndexRows> {
    return this.read((sql) => this.projectIndex.listMentioning(createReaderView(sql, reader), entry));
  }

  forYou(recipient: Recipient, nowMs: number, reader: IndexReader): Promise<Omit<ForYouList, 'incomplete'>> {
    return this.read((sql) => listForYouRows(sql, createReaderView(sql, reader).entries, recipient, nowMs));
  }

  listUnsubscribed(
    recipient: Recipient,
    subscription: ProjectSubscription,
    nowMs: number,
    reader: IndexReader,
  ): Promise<UnsubscribedEntries> {
    return this.read((sql) =>
      selectUnsubscribed(sql, createReaderView(sql, reader).entries, recipient, subscription, nowMs),
    );
  }

  listChatNews(range: LogRange, nowMs: number, reader: ReadFilter, withText: boolean): Promise<ChatNews[]> {
    return this.read((sql) =>
      withCurrentWording(sql, selectChatNews(sql, reader, range, nowMs), reader, withText, nowMs),
    );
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
      return buildOverview(sql, this.getEntryCounts(sql, reader), nowMs, reader, entries, this.places.find(sql));
    });
  }

  /** Runs an agent's search and returns the same text as `ctx mcp`. */
  async searchForAgent(
    { query, ...filters }: AgentSearch,
    reader: IndexReader,
    meaning?: Meaning,
    guides?: GuideCandidates,
  ): Promise<AgentResult> {
    const source = this.createSource(reader);
    const identified = await findIdentifiedEntry(source, query);
    const request = { query: parseQuery(query), filters, order: 'precedence' } as const;
    const answer = await this.read((sql) =>
      searchAndExplain(createReaderView(sql, reader, meaning), request, guides, identified),
    );
    const entries = listEntryHits<ShownEntry>(answer.results).map(({ entry }) => entry);
    const text =
      answer.results.length === 0
        ? formatNothingFound(
            (await this.checkProjectName(filters.project, reader)) ??
              describeExcludingFilters(answer.notices.excludingFilters),
          )
        : formatSearchAnswer(answer, { shortIds: await findShortIds(source, entries), reportHint: TELL_USER_HINT });
    return {
      text: [text, describeExpiredDrafts(answer.notices.expiredDrafts)].filter(Boolean).join('\n\n'),
      sequences: entries.map(({ sequence }) => sequence),
    };
  }

  private async checkProjectName(project: string | undefined, reader: IndexReader): Promise<string | undefined> {
    if (project === undefined) return undefined;
    const origins = await this.read((sql) => this.getEntryCounts(sql, reader).map(getOrigin));
    return describeUnknownProject(project, [...new Set([...origins, ...(reader.guideProjects ?? [])])]);
  }

  /**
   * Returns the full entries that an agent requested.
   * @param lookups what each ID refers to if it isn't an entry's
   * @throws HubError `bad_data` if none of the entries is visible to the reader
   */
  async readForAgent(
    ids: readonly string[],
    reader: IndexReader,
    lookups: readonly GuideLookup[] = [],
  ): Promise<AgentResult> {
    const references = ids.map((id) => parseSectionReference(id) ?? { page: id, heading: undefined });
    const requestedEntries = await Promise.all(references.map(({ page }) => this.findRequested(page, reader)));
    return this.read((sql) => {
      const view = createReaderView(sql, reader);
      // An entry may have been redacted since the lookup, so its text is read again.
      const matchesById = requestedEntries.map((matches) => matches.flatMap((match) => selectStoredEntry(view, match)));
      const entries = matchesById.flatMap((versions, index) =>
        versions.map((version) => {
          const entry = toAgentEntry(view, this.describeInFull(view, version));
          return {
            ...entry,
            content: addReferenceTitles(sql, entry, reader, true),
            heading: references[index]?.heading,
            replies: view.entries.loadConversation(version).replies,
          };
        }),
      );

      // An ID that matches no entry may name a guide: one that is published, held back, or on another node.
      const hasNoEntry = (index: number): boolean => matchesById[index]?.length === 0;
      const otherLookups = lookups.filter((_, index) => hasNoEntry(index));
      const guides = otherLookups.map(({ guide }) => guide).filter((guide) => guide !== undefined);
      const results = [...entries, ...guides];

      // Explain what couldn't be returned, and fail if that is everything.
      const heldIds = ids.filter((_, index) => hasNoEntry(index) && lookups[index]?.isHeld === true);
      const notices = [
        ...heldIds.map((id) => `${toSingleLine(id, 200)}: ${HELD_GUIDE_NOTICE}`),
        describeUnsearched([...new Set(otherLookups.flatMap(({ unsearched }) => unsearched))]),
      ];
      const notice = notices.filter(Boolean).join(' ');
      if (heldIds.length === ids.length) throw new HubError('bad_data', notice);
      if (results.length === 0) throw new HubError('bad_data', [NO_SUCH_ENTRY, notice].filter(Boolean).join(' '));

      const missingIds = ids.filter(
        (id, index) => hasNoEntry(index) && !lookups[index]?.guide && !heldIds.includes(id),
      );
      return {
        text: [formatFullEntries(results, missingIds, TELL_USER_HINT), notice].filter(Boolean).join('\n\n'),
        sequences: entries.map(({ sequence }) => sequence),
      };
    });
  }

  /** Finds the entries with an ID. If several projects have that ID, all are returned, as `/mcp` has always done. */
  private async findRequested(id: string, reader: IndexReader): Promise<EntryView[]> {
    const versions = await this.read((sql) => selectNamedVersions(sql, id, reader));
    const isSharedId = versions.length > 1 && versions.every((version) => version.id === id);
    const names = isSharedId ? versions.map(entryKey) : [id];
    const matches = await lookUpEntries(this.createSource(reader), names, { requiresFullId: true });
    return matches.filter((match) => match !== undefined).map((match) => getRequestedVersion(id, match));
  }

  /** Lets the lookup functions that the hub shares with clients read this index, as one reader. */
  private createSource(reader: IndexReader): EntrySource {
    const load = (select: (sql: Sqlite) => StoredEntry[]): Promise<EntryView[]> =>
      this.read((sql) => {
        const { entries } = createReaderView(sql, reader);
        return select(sql).map((entry) => ({ ...entries.describeVersion(entry), name: entryKey(entry) }));
      });
    // `shop/abc` becomes `abc`.
    const withoutProject = (name: string): string => name.replace(/^.*\//, '');
    return {
      loadEntries: (references) =>
        load((sql) => references.flatMap((name) => selectNamedVersions(sql, withoutProject(name), reader))),
      loadRecords: (reference) =>
        load((sql) =>
          selectReferencedRecords(sql, reference)
            .map(({ entry }) => entry)
            .filter((entry) => canRead(reader, entry)),
        ),
    };
  }

  /** Runs a query. An index without sync progress was never written, so it fails instead of looking empty. */
  private async read<T>(work: (sql: Sqlite) => T): Promise<T> {
    const outcome = await this.cache.read((sql) => selectSyncProgress(sql) && { result: work(sql) });
    if (outcome === undefined) throw new HubError('io_failed', 'The hub cannot write to its search index.');
    return outcome.result;
  }

  /** Counts the reader's entries. If the entries counted before haven't changed, only newer ones are added. */
  private getEntryCounts(sql: Sqlite, reader: ReadFilter): readonly EntryCount[] {
    const key = toLimitParams(reader).join(' ');
    const cachedCounts = this.countsByReader.get(key);
    const omitted = this.places.find(sql).ended;
    const getStateKey = (sequence: number): string => computeStateKey(sql, sequence) + omitted.join();

    const isCacheValid = cachedCounts?.stateKey === getStateKey(cachedCounts?.lastSequence ?? 0);
    const validCounts = isCacheValid ? cachedCounts : undefined;
    const newCounts = countEntries(sql, reader, validCounts?.lastSequence ?? 0, omitted);
    const counts = (validCounts?.counts ?? []).concat(newCounts);

    const lastSequence = selectSyncProgress(sql)?.cursor?.sequence ?? 0;
    this.countsByReader.set(key, { lastSequence, stateKey: getStateKey(lastSequence), counts });
    return counts;
  }

  private describeInFull(view: ReaderView, version: StoredEntry): ShownEntry {
    const entry = this.projectIndex.markForgotten(view, toShownEntry(view, version));
    return addAwaited(entry, entry.origin, view.reader.users);
  }

  private buildEntryDetail(view: ReaderView, version: StoredEntry, isHidden = false, noteLimit?: number): EntryDetail {
    const { sql, reader } = view;
    const entry = this.describeInFull(view, version);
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
    const conversation = view.entries.loadConversation(version, noteLimit);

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
      ...buildTextDetails(view, entry, conversation.notes),
      warnings: toWarningRows(sql, entry, reader),
      last: selectSyncProgress(sql)?.cursor?.sequence ?? sequence,
      standing: toReleasedText(entry).standing,
      ...pickLifecycleFields(entry),
      reason: findRetirementReason(entry),
      reply_count: entry.reply_count,
      successor_retired: entry.isSuccessorRetired,
      authors: entry.authors?.map((name) => toSingleLine(name)),
      proposed_text: entry.draft && entry.proposed && escapeInvisible(entry.proposed.content),
      history: toPageHistory(view.entries.listChanges(version), version.type),
      ...toPageNotes(conversation),
      chain: listChainRows(view.entries, version),
      flags: isHidden ? ['hidden', ...flags] : flags,
      replaces: supersedes === undefined ? undefined : selectLinks(`id = ? and ${READABLE_CONDITION}`, supersedes)[0],
      replaced_by: newestVersion && toEntryLink(toShownEntry(view, newestVersion)),
      others: selectLinks(
        `sequence < ? and ${CURRENT_CONDITION} order by sequence desc limit ${MAX_OTHER_ENTRIES}`,
        sequence,
      ),
    };
  }
}
