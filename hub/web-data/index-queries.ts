/**
 * Index queries for the web UI. Results exclude superseded versions and any entries that aren't visible to the reader.
 */
import type { ReadFilter } from '../../core/protocol/read-access';
import { getMetadataField } from '../../core/markdown/metadata-fields';
import { ENTRY_TYPES, entryKey, type EntryType, type Flag, type StoredEntry, getTitle } from '../../core/entry/entry';
import { ENTRY_KINDS, type EntryKind, getEntryKind, toEntryType } from '../../core/entry/entry-kind';
import { toSingleLine, toPlainTitle } from '../../core/entry/untrusted-text';
import type { Sqlite, SqlValue } from '../../core/machine/database/sqlite';
import { parseStoredEntry, getUtcTimestamp } from '../../core/machine/cache-db/entry-cache';
import { buildKindCondition, RULE_SEQUENCES } from '../../core/machine/cache-db/queries';
import { selectFlags } from '../../core/machine/cache-db/flag-queries';
import {
  type EntryLink,
  type EntryQuery,
  type Overview,
  OVERVIEW_WEEKS,
  type OverviewRow,
  PROJECT_WEEKS,
  type ProjectRow,
} from '../../core/protocol/web-api';
import { DAY_MS } from '../../core/base/units';
import { computeFindings } from '../../core/review/findings';
import { withTitles } from '../../core/review/references';
import { getEntryStatus } from '../../core/entry/status';
import { groupBy } from '../../core/base/group-by';

/** Covering indexes, so that lists and counts never read entry text. */
export const INDEX_STATEMENTS = `
  create index if not exists by_time on entries (written, sequence, type, origin, newest);
  create index if not exists by_kind on entries (origin, type, written, newest);`;

/** The prefix for every query. Its parameters come from {@link toLimitParams}. */
const FOR_READER = 'with recursive reader (types, origins) as (values (?, ?))';
const among = (column: string, limit: 'types' | 'origins'): string =>
  `((select ${limit} from reader) is null or ${column} in (select value from json_each((select ${limit} from reader))))`;
export const READABLE_CONDITION = `${among('type', 'types')} and ${among('origin', 'origins')}`;
/** Matches each entry's newest version among those visible to the reader. */
export const CURRENT_CONDITION = `${READABLE_CONDITION} and (newest is null or ((select types from reader) is not null and not exists (
  select 1 from entries later where later.origin = entries.origin and later.supersedes = entries.id
  and later.sequence > entries.sequence and ${among('later.type', 'types')})))`;

const jsonOf = (names: ReadonlySet<string> | undefined): SqlValue =>
  names === undefined ? null : JSON.stringify([...names]);
export const toLimitParams = ({ types, origins }: ReadFilter): readonly [types: SqlValue, origins: SqlValue] => [
  jsonOf(types),
  jsonOf(origins),
];

/** Selects entries for a reader. @param rest the SQL that follows `where` */
export const selectEntriesWhere = (
  sql: Sqlite,
  reader: ReadFilter,
  rest: string,
  ...values: readonly SqlValue[]
): StoredEntry[] =>
  sql
    .all(`${FOR_READER} select line from entries where ${rest}`, ...toLimitParams(reader), ...values)
    .map(({ line }) => parseStoredEntry(line));

export function toEntryLink(entry: StoredEntry): EntryLink {
  const { sequence, type, content, received_at, supersedes } = entry;
  return {
    sequence,
    type,
    kind: getEntryKind(entry),
    updated: supersedes !== undefined,
    received_at,
    written_at: getUtcTimestamp(entry),
    title: toPlainTitle(getTitle(content)),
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

/** Counts entries by project, kind and day. @param after count only entries after this sequence number */
export function countEntries(sql: Sqlite, reader: ReadFilter, after: number): readonly EntryCount[] {
  const text = `${FOR_READER} select origin, type, substr(written, 1, 10) day, count(*) count,
    iif(type = 'convention' and sequence in (${RULE_SEQUENCES}), 'rule', type) kind
    from entries ${after === 0 ? 'indexed by by_kind' : 'not indexed'}
    where ${CURRENT_CONDITION} and sequence > ? group by origin, type, day, kind`;
  return sql.all(text, ...toLimitParams(reader), after) as unknown as readonly EntryCount[];
}

/**
 * Returns a cache key that changes when any entry up to `sequence` changes, but not when later entries are appended.
 */
export function computeStateKey(sql: Sqlite, sequence: number): string {
  const text = `select (select value ->> 'epoch' from state) epoch, (select min(sequence) from entries) first,
    (select entries from totals) - (select count(*) from entries where sequence > ?) entries,
    (select count(*) from entries indexed by replaced where newest is not null) replaced`;
  return JSON.stringify(sql.all(text, sequence));
}

export const getOrigin = ({ origin }: EntryCount): string => origin;
export const sumEntryCounts = (counted: readonly EntryCount[]): number =>
  counted.reduce((sum, { count }) => sum + count, 0);

/** Sums counts by key, largest first. */
export function sumByKey<K extends string>(
  counted: readonly EntryCount[],
  keyOf: (each: EntryCount) => K,
): (readonly [K, number])[] {
  const found = new Map<K, number>();
  for (const each of counted) found.set(keyOf(each), (found.get(keyOf(each)) ?? 0) + each.count);
  return [...found].sort(([a, most], [b, more]) => more - most || (a < b ? -1 : 1));
}

export const sumByType = (counted: readonly EntryCount[]): (readonly [EntryType, number])[] =>
  sumByKey(counted, ({ type }) => type).sort(([a], [b]) => ENTRY_TYPES.indexOf(a) - ENTRY_TYPES.indexOf(b));

export const sumByKind = (counted: readonly EntryCount[]): (readonly [EntryKind, number])[] =>
  sumByKey(counted, ({ kind }) => kind).sort(([a], [b]) => ENTRY_KINDS.indexOf(a) - ENTRY_KINDS.indexOf(b));

export const OVERVIEW_ROWS = 24;

/** Selects the {@link OVERVIEW_ROWS} most recently written entries, newest first. */
export function selectRecentEntries(sql: Sqlite, limits: Omit<EntryQuery, 'q'>, reader: ReadFilter): StoredEntry[] {
  const { type = null, kind, project = null, from = '', to = '9', after } = limits;
  const order = 'order by written desc, sequence desc';
  const subquery = `select sequence from entries indexed by by_time where ${CURRENT_CONDITION} and written between ? and ? || 'U'
    and type = coalesce(?, type) and type = coalesce(?, type) and ${buildKindCondition(kind)}
    and origin = coalesce(?, origin) ${order} limit ${OVERVIEW_ROWS} offset ?`;
  const values = [from, to, type, kind === undefined ? null : toEntryType(kind), project, after];
  return selectEntriesWhere(sql, reader, `sequence in (${subquery}) ${order}`, ...values);
}

/**
 * Selects the newest version that is visible to the reader.
 * @returns `undefined` if there is no newer visible version
 */
export function selectNewestVersion(
  sql: Sqlite,
  { id, origin, sequence }: StoredEntry,
  reader: ReadFilter,
): StoredEntry | undefined {
  const [newest] = sql.all(
    `${FOR_READER}, version (id, sequence) as (values (?, ?) union
       select entries.id, entries.sequence from version join entries on origin = ? and supersedes = version.id
       where entries.sequence > version.sequence and ${READABLE_CONDITION})
     select line from version join entries using (sequence) where sequence > ? order by sequence desc limit 1`,
    ...[...toLimitParams(reader), id, sequence, origin, sequence],
  );
  return newest && parseStoredEntry(newest['line']);
}

/* Totals by project and by week. */

const DECIDED = 5;
/** The maximum number of rows to scan. The limit applies separately to flagged entries and to old tasks. */
const MAX_SCANNED = 200;

const WEEK_MS = 7 * DAY_MS;
/** The offset that makes weeks begin on Monday. The Unix epoch was a Thursday. */
const WEEK_START_MS = 3 * DAY_MS;
const weekOf = (ms: number): number => Math.floor((ms + WEEK_START_MS) / WEEK_MS);
const dayOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10);

/** Builds the project rows, most recently active first. */
export function buildProjectRows(counted: readonly EntryCount[], nowMs: number): readonly Omit<ProjectRow, 'people'>[] {
  const rows = [...groupBy(counted, getOrigin)].map(([project, entries]) => {
    const weeks = new Array<number>(PROJECT_WEEKS).fill(0);
    for (const { day, count } of entries) {
      const at = PROJECT_WEEKS - 1 - weekOf(nowMs) + weekOf(Date.parse(day));
      if (at >= 0) weeks[at] = (weeks[at] ?? 0) + count;
    }
    const last_at = entries.reduce((last, { day }) => (day > last ? day : last), '');
    return {
      project,
      weeks,
      total: sumEntryCounts(entries),
      last_at,
      types: sumByType(entries),
      kinds: sumByKind(entries),
    };
  });
  return rows.sort((a, b) => (a.last_at < b.last_at ? 1 : -1));
}

export function buildOverview(sql: Sqlite, all: readonly EntryCount[], nowMs: number, reader: ReadFilter): Overview {
  const first = weekOf(nowMs) - OVERVIEW_WEEKS + 1;
  const weeks = Array.from({ length: OVERVIEW_WEEKS }, (_, at) => ({
    day: dayOf((first + at) * WEEK_MS - WEEK_START_MS),
    counts: ENTRY_TYPES.map(() => 0),
    kinds: ENTRY_KINDS.map(() => 0),
  }));
  const counted = all.filter(({ day }) => day >= (weeks[0]?.day ?? ''));
  for (const { day, type, kind, count } of counted) {
    const week = weeks[weekOf(Date.parse(day)) - first];
    if (week === undefined) continue;
    const [typeIndex, kindIndex] = [ENTRY_TYPES.indexOf(type), ENTRY_KINDS.indexOf(kind)];
    week.counts[typeIndex] = (week.counts[typeIndex] ?? 0) + count;
    week.kinds[kindIndex] = (week.kinds[kindIndex] ?? 0) + count;
  }
  const look = toLookAt(sql, nowMs, reader);
  const decided = (['decision', 'convention'] as const)
    .flatMap((kind) => selectRecentEntries(sql, { kind, after: 0 }, reader))
    .filter((entry) => getEntryStatus(entry) === 'holds' && !look.some(({ sequence }) => sequence === entry.sequence))
    .sort((a, b) => (getUtcTimestamp(a) < getUtcTimestamp(b) ? 1 : -1))
    .slice(0, DECIDED)
    .map((entry) => ({ ...toEntryLink(entry), origin: entry.origin, note: replacedBy(sql, entry, reader) }));
  return { projects: new Set(counted.map(getOrigin)).size, weeks, decided, look };
}

/** Selects the newest version of a referenced entry, if the entry is visible to the reader. */
export function selectReferencedEntry(
  sql: Sqlite,
  { origin, id }: Pick<StoredEntry, 'origin' | 'id'>,
  reader: ReadFilter,
): StoredEntry | undefined {
  const [found] = selectEntriesWhere(sql, reader, `+origin = ? and id = ? and ${READABLE_CONDITION}`, origin, id);
  return found && (selectNewestVersion(sql, found, reader) ?? found);
}

/** Returns the content for display, adding the title of each referenced entry that is visible to the reader. */
export const addReferenceTitles = (sql: Sqlite, entry: StoredEntry, reader: ReadFilter): string =>
  withTitles(entry.content, ({ origin = entry.origin, id }) => {
    const found = selectReferencedEntry(sql, { origin, id }, reader);
    return found && getTitle(found.content);
  });

/** Describes the older entry that the given entry replaces. Returns undefined if both have the same title. */
function replacedBy(sql: Sqlite, entry: StoredEntry, reader: ReadFilter): string | undefined {
  const { origin, supersedes, content } = entry;
  const named = getMetadataField(addReferenceTitles(sql, entry, reader), 'replaces')?.replace(/(?:^| )\([^()]*\)$/, '');
  const condition = `origin = ? and id = ? and ${READABLE_CONDITION}`;
  const [older] = supersedes === undefined ? [] : selectEntriesWhere(sql, reader, condition, origin, supersedes);
  const title = named ?? (older === undefined ? '' : getTitle(older.content));
  return title === '' || title === getTitle(content) ? undefined : `replaces “${toSingleLine(title)}”`;
}

/** Finds entries that need review, using the `ctx review` rules that don't depend on project files. */
function toLookAt(sql: Sqlite, nowMs: number, reader: ReadFilter): readonly OverviewRow[] {
  const flags = selectFlags(sql);
  const names = JSON.stringify(Object.keys(flags).map((key) => key.split('/')));
  const named =
    'select sequence from json_each(?) name cross join entries e on e.id = name.value ->> 1 and +e.origin = name.value ->> 0';
  const flagged = `sequence in (${named}) and ${CURRENT_CONDITION} limit ${MAX_SCANNED}`;
  const tasks = `type = 'task' and ${CURRENT_CONDITION} order by written limit ${MAX_SCANNED}`;
  const known = new Map<number, StoredEntry & { readonly title: string; readonly flag: Flag | undefined }>();
  for (const entry of [...selectEntriesWhere(sql, reader, tasks), ...selectEntriesWhere(sql, reader, flagged, names)]) {
    known.set(entry.sequence, { ...entry, title: getTitle(entry.content), flag: flags[entryKey(entry)] });
  }
  const found = computeFindings([...known.values()], {
    history: undefined,
    since: (entry) => {
      const [day = ''] = [getUtcTimestamp(entry), getMetadataField(entry.content, 'confirmed') ?? '']
        .toSorted()
        .toReversed();
      return Date.parse(`${day.slice(0, 10)}T23:59:59`);
    },
    replacedBy: () => [],
    isUnsent: () => false,
    now: new Date(nowMs),
  });
  return found.map(({ entry, why }) => ({
    ...toEntryLink(entry),
    origin: entry.origin,
    note: why[0]?.replace(/\.$/, ''),
  }));
}
