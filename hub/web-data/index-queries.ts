/**
 * Index queries for the web UI. Results exclude superseded versions and any entries that aren't visible to the reader.
 */

import { DAY_MS } from '../../core/base/units';
import type { EntryReader } from '../../core/machine/cache-db/entry-reader';
import { BACKLOG_CONDITION, RECEIVED_TIME, REPEAT_CONDITION } from '../../core/machine/cache-db/feed-conditions';
import { HEIRS_QUERY } from '../../core/machine/cache-db/partial-indexes';
import { buildKindCondition, RULE_SEQUENCES } from '../../core/machine/cache-db/queries';
import { parseStoredEntry } from '../../core/machine/cache-db/stored-line';
import type { Sqlite, SqlValue } from '../../core/machine/database/sqlite';
import { ENTRY_TYPES, type EntryType, type StoredEntry, getTitle } from '../../core/model/entry/entry';
import { ENTRY_KINDS, type EntryKind, getEntryKind, toEntryType } from '../../core/model/entry/entry-kind';
import { getUtcTimestamp } from '../../core/model/entry/entry-time';
import { isRuleEntryId } from '../../core/model/entry/rule-id';
import { getStateLabel, type LifecycleFields } from '../../core/model/entry/stage';
import { describeProposalBranch } from '../../core/model/entry/stage-notes';
import { findFinishedState } from '../../core/model/entry/status';
import { toTitleLine, toPlainTitle } from '../../core/model/entry/untrusted-text';
import { STATUS_MARKER } from '../../core/model/fields/markers';
import { getField } from '../../core/model/fields/parse';
import { parseRecordContent } from '../../core/model/fields/record-content';
import { insertReferenceTitles } from '../../core/model/lifecycle/references';
import { NOT_A_RECORD_STATUS } from '../../core/model/lifecycle/verdicts';
import type { ReadFilter } from '../../core/model/protocol/read-access';
import {
  type EntryLink,
  type Overview,
  OVERVIEW_WEEKS,
  type OverviewRow,
  PROJECT_WEEKS,
  type ProjectRow,
} from '../../core/model/protocol/web-api';
import { computeFindings } from '../../core/reading/review/findings';
import type { EntryQuery } from '../../core/reading/view/entry-query';
import type { ReceivedView } from '../../core/reading/view/entry-view';
import { isQuietProposal, listOpenProposals } from '../../core/reading/view/open-proposals';

/** Matches the entries that were shared as records by mistake. They aren't listed. */
const MISTAKEN_CONDITION = `instr(line, '\\n${STATUS_MARKER}${NOT_A_RECORD_STATUS}')`;

/** Matches every entry that may be an open proposal. Only its other versions tell whether it is one. */
const PROPOSAL_CONDITION = `(standing = 'proposed' or (type = 'decision' and instr(line, '"draft":')))`;

export const DRAFT_CONDITION = `newest is null and instr(line, '"draft":')`;
const KIND = `iif(type = 'convention' and sequence in (${RULE_SEQUENCES}), 'rule', type)`;
const NOT_OMITTED_CONDITION = 'sequence not in (select value from json_each(?))';

/**
 * The time at which the timeline lists a version: when it arrived, or, for an old entry that was only shared late, when
 * it was written. If this expression changes, rename the indexes that store it.
 */
const LISTED_TIME = `iif(${BACKLOG_CONDITION}, written, ${RECEIVED_TIME})`;

/** Matches the versions that changed an entry since a time. An import doesn't count. */
const CHANGED_SINCE_CONDITION = `(${LISTED_TIME} >= ? and supersedes is not null)`;

/** Returns the time for that condition. With `until`, a query asks only when an entry was written, so nothing matches. */
const getChangeStart = ({ since, until }: EntryQuery): string =>
  (until === undefined ? since?.toISOString() : undefined) ?? '~';

/** The timeline's exceptions. Each entry is identified by the sequence number of its newest version. */
export interface TimelinePlaces {
  /** The entries that are left out, because their drafts have expired or were withdrawn. */
  readonly ended: readonly number[];
  /** Maps an entry to the version at whose time it is listed instead. That may be a version of its successor. */
  readonly moved: ReadonlyMap<number, number>;
}

/** Covering indexes, so that lists and counts never read entry text. */
export const INDEX_STATEMENTS = `
  create index if not exists timeline on entries (${LISTED_TIME}, sequence, written, type, origin, newest);
  create index if not exists open_proposals on entries (${LISTED_TIME}, sequence) where ${PROPOSAL_CONDITION};
  create index if not exists by_kind on entries (origin, type, written, newest);
  create index if not exists drafts on entries (sequence) where ${DRAFT_CONDITION};
  create index if not exists repeats on entries (sequence) where ${REPEAT_CONDITION};
  create index if not exists mistaken on entries (sequence) where ${MISTAKEN_CONDITION};`;

/**
 * The prefix for every query. It defines a one-row table `reader` with the entry types and the projects (`origins`)
 * that the reader may see. Each is a JSON list, or null for no limit. The parameters come from {@link toLimitParams}.
 */
export const READER_CTE = 'with recursive reader (types, origins) as (values (?, ?))';
const buildLimitCondition = (column: string, limit: 'types' | 'origins'): string =>
  `((select ${limit} from reader) is null or ${column} in (select value from json_each((select ${limit} from reader))))`;
/** Matches the versions whose type and project the reader may see. */
export const READABLE_CONDITION = `${buildLimitCondition('type', 'types')} and ${buildLimitCondition('origin', 'origins')}`;
/** Matches each entry's newest version among those visible to the reader. */
export const CURRENT_CONDITION = `${READABLE_CONDITION} and (newest is null or ((select types from reader) is not null and not exists (
  select 1 from entries later where later.origin = entries.origin and later.supersedes = entries.id
  and later.sequence > entries.sequence and ${buildLimitCondition('later.type', 'types')})))
  and sequence not in (select sequence from entries indexed by mistaken where ${MISTAKEN_CONDITION})`;

const toJsonList = (names: ReadonlySet<string> | undefined): SqlValue =>
  names === undefined ? null : JSON.stringify([...names]);
export const toLimitParams = ({ types, origins }: ReadFilter): readonly [types: SqlValue, origins: SqlValue] => [
  toJsonList(types),
  toJsonList(origins),
];

/**
 * Selects entries for a reader.
 * @param condition the SQL that follows `where`
 */
export const selectEntriesWhere = (
  sql: Sqlite,
  reader: ReadFilter,
  condition: string,
  ...values: readonly SqlValue[]
): StoredEntry[] =>
  sql
    .all(`${READER_CTE} select line from entries where ${condition}`, ...toLimitParams(reader), ...values)
    .map(({ line }) => parseStoredEntry(line));

export function toEntryLink(entry: (StoredEntry & LifecycleFields) | ReceivedView): EntryLink {
  const { sequence, type, content, received_at, supersedes, stage, rejection, archived, edited } = entry;
  const record = parseRecordContent(content);
  return {
    sequence,
    stage,
    state:
      stage === undefined || stage === 'current' ? undefined : getStateLabel({ ...entry, superseded_by: undefined }),
    tally: 'tally' in entry ? entry.tally : undefined,
    rejection,
    replaced: entry.successor && true,
    finished: type === 'task' ? findFinishedState(content) : undefined,
    archived,
    type,
    kind: getEntryKind(entry),
    updated: stage === undefined ? supersedes !== undefined : edited !== undefined,
    received_at,
    written_at: 'timestamp' in entry ? getUtcTimestamp(entry) : entry.createdAt,
    title: toPlainTitle(getTitle(content)),
    label: 'label' in entry ? entry.label : record?.label,
    date: record?.date,
  };
}

/** The number of entries for one project, kind and day. */
export interface EntryCount {
  readonly origin: string;
  readonly type: EntryType;
  readonly kind: EntryKind;
  /** `YYYY-MM-DD` */
  readonly day: string;
  readonly count: number;
}

/**
 * Counts entries by project, kind and day.
 * @param afterSequence count only entries after this sequence number
 */
export function countEntries(
  sql: Sqlite,
  reader: ReadFilter,
  afterSequence: number,
  omittedSequences: readonly number[],
): readonly EntryCount[] {
  const query = `${READER_CTE} select origin, type, substr(written, 1, 10) day, count(*) count, ${KIND} kind
    from entries ${afterSequence === 0 ? 'indexed by by_kind' : 'not indexed'}
    where ${CURRENT_CONDITION} and sequence > ? and ${NOT_OMITTED_CONDITION} group by origin, type, day, kind`;
  return sql.all(
    query,
    ...toLimitParams(reader),
    afterSequence,
    JSON.stringify(omittedSequences),
  ) as unknown as readonly EntryCount[];
}

/** Counts the entries that meet a query's `since` only by a change. Their `day` is that of the change. */
export function countChangedEntries(
  sql: Sqlite,
  query: EntryQuery,
  reader: ReadFilter,
  omittedSequences: readonly number[],
): readonly EntryCount[] {
  if (query.since === undefined) return [];
  const statement = `${READER_CTE} select origin, type, substr(${LISTED_TIME}, 1, 10) day, count(*) count, ${KIND} kind
    from entries indexed by changes where ${CURRENT_CONDITION} and written < ? and ${CHANGED_SINCE_CONDITION}
    and ${NOT_OMITTED_CONDITION} group by origin, type, day, kind`;
  const times = [query.since.toISOString(), getChangeStart(query)];
  return sql.all(
    statement,
    ...toLimitParams(reader),
    ...times,
    JSON.stringify(omittedSequences),
  ) as unknown as readonly EntryCount[];
}

/**
 * Returns a cache key that changes when any entry up to `sequence` changes, but not when later entries are appended.
 */
export function computeStateKey(sql: Sqlite, sequence: number): string {
  const query = `select (select value ->> 'epoch' from state) epoch, (select min(sequence) from entries) first,
    (select entries from totals) - (select count(*) from entries where sequence > ?) entries,
    (select count(*) from entries indexed by replaced where newest is not null) replaced`;
  return JSON.stringify(sql.all(query, sequence));
}

export const getOrigin = ({ origin }: EntryCount): string => origin;
export const sumEntryCounts = (counts: readonly EntryCount[]): number =>
  counts.reduce((sum, { count }) => sum + count, 0);

/** Sums counts by key, largest first. */
export function sumByKey<K extends string>(
  counts: readonly EntryCount[],
  getKey: (entryCount: EntryCount) => K,
): (readonly [K, number])[] {
  const sums = new Map<K, number>();
  for (const entryCount of counts) {
    const key = getKey(entryCount);
    sums.set(key, (sums.get(key) ?? 0) + entryCount.count);
  }
  return [...sums].sort(([a, countA], [b, countB]) => countB - countA || (a < b ? -1 : 1));
}

export const sumByType = (counts: readonly EntryCount[]): (readonly [EntryType, number])[] =>
  sumByKey(counts, ({ type }) => type).sort(([a], [b]) => ENTRY_TYPES.indexOf(a) - ENTRY_TYPES.indexOf(b));

export const sumByKind = (counts: readonly EntryCount[]): (readonly [EntryKind, number])[] =>
  sumByKey(counts, ({ kind }) => kind).sort(([a], [b]) => ENTRY_KINDS.indexOf(a) - ENTRY_KINDS.indexOf(b));

export const OVERVIEW_ROWS = 24;

/** Selects the {@link OVERVIEW_ROWS} entries at the top of the timeline. */
export function selectRecentEntries(
  sql: Sqlite,
  query: EntryQuery,
  reader: ReadFilter,
  { ended, moved }: TimelinePlaces,
  offset = 0,
): StoredEntry[] {
  const { types = ENTRY_TYPES, kind, project = null, since, until } = query;
  const condition = `${CURRENT_CONDITION} and (written between ? and ? or ${CHANGED_SINCE_CONDITION})
    and type in (select value from json_each(?))
    and type = coalesce(?, type) and ${buildKindCondition(kind)} and origin = coalesce(?, origin)`;
  // `~` sorts after every timestamp.
  const times = [since?.toISOString() ?? '', until?.toISOString() ?? '~', getChangeStart(query)];
  const values = [...times, JSON.stringify(types), kind === undefined ? null : toEntryType(kind), project];

  // The page merges two lists: the entries at their own time, and the moved ones at the time of another version.
  const order = 'order by time desc, position desc';
  const ordinary = `select sequence, ${LISTED_TIME} time, sequence position from entries indexed by timeline
    where ${condition} and ${NOT_OMITTED_CONDITION} ${order} limit ?`;
  const withMoved = `select sequence, (select ${LISTED_TIME} from entries where sequence = position) time, position
    from (select value ->> 0 listed, value ->> 1 position from json_each(?)) cross join entries on sequence = listed
    where ${condition}`;
  const page = `select * from (${ordinary}) union all ${withMoved} ${order} limit ${OVERVIEW_ROWS} offset ?`;

  return sql
    .all(
      `${READER_CTE} select line from (${page}) cross join entries using (sequence) ${order}`,
      ...toLimitParams(reader),
      ...values,
      JSON.stringify([...ended, ...moved.keys()]),
      offset + OVERVIEW_ROWS,
      JSON.stringify([...moved]),
      ...values,
      offset,
    )
    .map(({ line }) => parseStoredEntry(line));
}

/**
 * Selects the newest version that is visible to the reader. It may not descend from the given one, because its author may
 * have edited an earlier version, such as a draft that a mirror has since published.
 * @returns `undefined` if there is no newer visible version
 */
export function selectNewestVersion(
  sql: Sqlite,
  { id, origin, sequence }: StoredEntry,
  reader: ReadFilter,
): StoredEntry | undefined {
  const [newestRow] = sql.all(
    `${READER_CTE}, version (id, sequence) as (values (?, ?) union
       select id, sequence from entries
       where +origin = ? and id = (select newest from entries where sequence = ?) and ${READABLE_CONDITION} union
       select entries.id, entries.sequence from version join entries on origin = ? and supersedes = version.id
       where entries.sequence > version.sequence and ${READABLE_CONDITION})
     select line from version join entries using (sequence) where sequence > ? order by sequence desc limit 1`,
    ...toLimitParams(reader),
    id,
    sequence,
    origin,
    sequence,
    origin,
    sequence,
  );
  return newestRow && parseStoredEntry(newestRow['line']);
}

/**
 * Selects the versions with a sequence number or a complete ID, in any project. A rule's ID followed by a colon is a
 * prefix, which selects that rule's later versions.
 */
export function selectNamedVersions(sql: Sqlite, id: string, reader: ReadFilter): StoredEntry[] {
  const isRulePrefix = id.endsWith(':') && isRuleEntryId(id.slice(0, -1));
  // The query selects a range of IDs. `~` sorts after the rest of a rule version's ID.
  const lastId = isRulePrefix ? `${id}~` : id;
  const sequences = `select ? union ${HEIRS_QUERY} union select sequence from entries indexed by by_id where id between ? and ?`;
  const number = /^\d{1,15}$/.test(id) ? Number(id) : 0;
  return selectEntriesWhere(
    sql,
    reader,
    `sequence in (${sequences}) and ${READABLE_CONDITION}`,
    number,
    number,
    id,
    lastId,
  );
}

/* Totals by project and by week. */

const MAX_RECENT_DECISIONS = 5;
/**
 * The maximum number of rows to scan. The limit applies separately to proposals, to flagged entries and to old tasks.
 */
const MAX_SCANNED_ROWS = 200;

const WEEK_MS = 7 * DAY_MS;
/** The offset that makes weeks begin on Monday. The Unix epoch was a Thursday. */
const WEEK_START_MS = 3 * DAY_MS;
const toWeekNumber = (ms: number): number => Math.floor((ms + WEEK_START_MS) / WEEK_MS);
const toDay = (ms: number): string => new Date(ms).toISOString().slice(0, 10);

/** Sums counts for each of the last {@link PROJECT_WEEKS} weeks, oldest first. */
function sumByWeek(counts: readonly EntryCount[], nowMs: number): number[] {
  const sums = new Array<number>(PROJECT_WEEKS).fill(0);
  const firstWeek = toWeekNumber(nowMs) - PROJECT_WEEKS + 1;
  for (const { day, count } of counts) {
    const index = toWeekNumber(Date.parse(day)) - firstWeek;
    if (index >= 0) sums[index] = (sums[index] ?? 0) + count;
  }
  return sums;
}

/** Builds the project rows, ordered by their newest entries. */
export function buildProjectRows(
  sql: Sqlite,
  counts: readonly EntryCount[],
  nowMs: number,
  reader: ReadFilter,
): readonly Omit<ProjectRow, 'people'>[] {
  const rows = [...Map.groupBy(counts, getOrigin)].map(([project, projectCounts]) => {
    const last_at = projectCounts.reduce((lastDay, { day }) => (day > lastDay ? day : lastDay), '');
    const lastCondition = `origin = ? and ${READABLE_CONDITION} order by sequence desc limit 1`;
    const [lastReceived] = selectEntriesWhere(sql, reader, lastCondition, project);
    return {
      project,
      weeks: sumByWeek(projectCounts, nowMs),
      total: sumEntryCounts(projectCounts),
      last_at,
      last_received_at: lastReceived?.received_at ?? last_at,
      types: sumByType(projectCounts),
      kinds: sumByKind(projectCounts),
    };
  });
  return rows.sort((a, b) => (a.last_at < b.last_at ? 1 : -1));
}

export const toOverviewRow = (entry: ReceivedView): OverviewRow => ({
  ...toEntryLink(entry),
  origin: entry.origin,
  news_at: entry.news?.at,
});

/** Whether a decision is in the timeline only for a draft edit or retirement, which doesn't make it a recent one. */
const isListedForDraft = ({ news, sequence, proposed }: ReceivedView): boolean =>
  proposed !== undefined && news?.sequence === sequence;

function findOpenProposals(
  sql: Sqlite,
  nowMs: number,
  reader: ReadFilter,
  entries: EntryReader,
): Pick<Overview, 'proposals' | 'more_proposals'> {
  const subquery = `select sequence from entries indexed by open_proposals where ${PROPOSAL_CONDITION} and ${CURRENT_CONDITION}
    and origin not in (select value from json_each(?)) order by ${LISTED_TIME} desc, sequence desc limit ${MAX_SCANNED_ROWS + 1}`;
  const condition = `sequence in (${subquery}) order by ${LISTED_TIME} desc, sequence desc`;
  const candidates = selectEntriesWhere(sql, reader, condition, JSON.stringify([...entries.getArchivedProjects()]));
  const described = candidates.slice(0, MAX_SCANNED_ROWS).map((entry) => entries.describeVersion(entry));
  const proposals = listOpenProposals(described).map((entry) => ({
    ...toOverviewRow(entry),
    note: describeProposalBranch(entry),
    ...(isQuietProposal(entry, nowMs) && { quiet: true as const }),
  }));
  return { proposals, more_proposals: candidates.length > MAX_SCANNED_ROWS };
}

/** Builds the first screen's data: weekly activity, open proposals, recent decisions, and entries that need review. */
export function buildOverview(
  sql: Sqlite,
  allCounts: readonly EntryCount[],
  nowMs: number,
  reader: ReadFilter,
  entries: EntryReader,
  places: TimelinePlaces,
): Overview {
  // Count each week's entries, by type and by kind.
  const firstWeek = toWeekNumber(nowMs) - OVERVIEW_WEEKS + 1;
  const weeks = Array.from({ length: OVERVIEW_WEEKS }, (_, index) => ({
    day: toDay((firstWeek + index) * WEEK_MS - WEEK_START_MS),
    counts: ENTRY_TYPES.map(() => 0),
    kinds: ENTRY_KINDS.map(() => 0),
  }));
  const counts = allCounts.filter(({ day }) => day >= (weeks[0]?.day ?? ''));
  for (const { day, type, kind, count } of counts) {
    const week = weeks[toWeekNumber(Date.parse(day)) - firstWeek];
    if (week === undefined) continue;
    const typeIndex = ENTRY_TYPES.indexOf(type);
    const kindIndex = ENTRY_KINDS.indexOf(kind);
    week.counts[typeIndex] = (week.counts[typeIndex] ?? 0) + count;
    week.kinds[kindIndex] = (week.kinds[kindIndex] ?? 0) + count;
  }

  // A decision that is listed for review isn't also listed as recent.
  const reviewRows = findEntriesToReview(sql, nowMs, reader, entries);
  const recentDecisions = selectRecentEntries(sql, { kind: 'decision' }, reader, places)
    .map((entry) => entries.describeVersion(entry))
    .filter(({ stage, archived }) => stage === 'current' && archived !== true)
    .filter((entry) => !isListedForDraft(entry) && !reviewRows.some(({ sequence }) => sequence === entry.sequence))
    .slice(0, MAX_RECENT_DECISIONS)
    .map((entry) => ({ ...toOverviewRow(entry), note: describeReplacedEntry(sql, entry, reader) }));

  return {
    projects: new Set(counts.map(getOrigin)).size,
    weeks,
    ...findOpenProposals(sql, nowMs, reader, entries),
    decided: recentDecisions,
    look: reviewRows,
  };
}

/** Selects the newest version of a referenced entry, if the entry is visible to the reader. */
export function selectReferencedEntry(
  sql: Sqlite,
  { origin, id }: Pick<StoredEntry, 'origin' | 'id'>,
  reader: ReadFilter,
): StoredEntry | undefined {
  const [referencedEntry] = selectEntriesWhere(
    sql,
    reader,
    // The `+` stops SQLite from using an index on `origin`, which is far less selective than the ID.
    `+origin = ? and id = ? and ${READABLE_CONDITION}`,
    origin,
    id,
  );
  return referencedEntry && (selectNewestVersion(sql, referencedEntry, reader) ?? referencedEntry);
}

/**
 * Returns the content for display, adding the title of each referenced entry that is visible to the reader.
 * @param namesRecords whether to show a decision record as `shop/ADR-3` instead of by its ID. JSON output keeps the ID.
 */
export const addReferenceTitles = (
  sql: Sqlite,
  entry: Pick<StoredEntry, 'origin' | 'content'>,
  reader: ReadFilter,
  namesRecords = false,
): string =>
  insertReferenceTitles(entry.content, ({ origin = entry.origin, id }) => {
    const referencedEntry = selectReferencedEntry(sql, { origin, id }, reader);
    if (referencedEntry === undefined) return undefined;
    const { content } = referencedEntry;
    const label = namesRecords ? parseRecordContent(content)?.label : undefined;
    return { title: getTitle(content), name: label && `${origin}/${label}` };
  });

/** Describes the older entry that the given entry replaces. Returns undefined if both have the same title. */
function describeReplacedEntry(sql: Sqlite, entry: ReceivedView, reader: ReadFilter): string | undefined {
  const { origin, supersedes, content } = entry;
  // The field ends with the ID in parentheses, which is dropped.
  const replacesField = getField(addReferenceTitles(sql, entry, reader), 'replaces');
  const replacedTitle = replacesField?.replace(/(?:^| )\([^()]*\)$/, '');

  // Without that field, use the title of the version that this one supersedes.
  const condition = `origin = ? and id = ? and ${READABLE_CONDITION}`;
  const [previousVersion] =
    supersedes === undefined ? [] : selectEntriesWhere(sql, reader, condition, origin, supersedes);

  const title = replacedTitle ?? (previousVersion === undefined ? '' : getTitle(previousVersion.content));
  return title === '' || title === getTitle(content) ? undefined : `replaces “${toTitleLine(title)}”`;
}

/** Returns the end of the day when an entry was written, or when it was last confirmed if that is later. */
function getConfirmedMs(entry: { readonly createdAt: string; readonly content: string }): number {
  const [day = ''] = [entry.createdAt, getField(entry.content, 'confirmed') ?? ''].toSorted().toReversed();
  return Date.parse(`${day.slice(0, 10)}T23:59:59`);
}

/** Finds entries that need review, using the `ctx review` rules that don't depend on project files. */
function findEntriesToReview(
  sql: Sqlite,
  nowMs: number,
  reader: ReadFilter,
  entries: EntryReader,
): readonly OverviewRow[] {
  const taskCondition = `type = 'task' and ${CURRENT_CONDITION} order by written limit ${MAX_SCANNED_ROWS}`;
  const tasks = selectEntriesWhere(sql, reader, taskCondition).map((task) => entries.describeVersion(task));
  const flagged = entries
    .listFlagged()
    .sort((a, b) => a.sequence - b.sequence)
    .slice(0, MAX_SCANNED_ROWS);
  const candidates = new Map([...tasks, ...flagged].map((entry) => [entry.sequence, entry]));

  const liveCandidates = [...candidates.values()].filter(
    ({ stage, archived }) => stage !== 'obsolete' && archived !== true,
  );
  const findings = computeFindings(liveCandidates, {
    history: undefined,
    getConfirmedMs,
    getReplacements: () => [],
    includesShareStates: false,
    now: new Date(nowMs),
  });

  return findings.map(({ entry, why: reasons }) => ({
    ...toEntryLink(entry),
    origin: entry.origin,
    note: reasons[0]?.replace(/\.$/, ''),
  }));
}
