/** Loads the part of one project's feed that is on the screen, and what is unread. Does not import `vscode`. */
import type { ProjectCache } from '../../core/client/cache/project-cache';
import { toArrivedEntry } from '../../core/client/feed/load-feed';
import { selectOpenFlags } from '../../core/client/query/open-flags';
import { ENTRY_TYPES, entryKey } from '../../core/entry/entry';
import { toEntryType } from '../../core/entry/entry-kind';
import { type ArrivedEntry, BACKLOG_AGE_MS, createUnreadTest } from '../../core/entry/read-mark';
import type { FeedReader, ReadMark } from '../../core/entry/read-mark';
import {
  type Backlog,
  type FeedRange,
  MAX_LISTED_BACKLOG,
  scanNewestFirst,
  selectBacklogs,
  selectEntryAfter,
  selectEntryUpTo,
} from '../../core/machine/cache-db/feed-queries';
import { selectEntryCounts } from '../../core/machine/cache-db/project-totals';
import type { Sqlite } from '../../core/machine/database/sqlite';
import { MAX_UNREAD_COUNT } from '../project/connection-status';
import { type FeedEntry, loadFeedEntries } from './feed-entry';
import type { FeedFilter } from './feed-filter';
import { readStep } from '../project/read-cache';

/** Many old entries that one project shared on one day. The sequence number and the time are those of the last one. */
export interface FeedImport extends Pick<ArrivedEntry, 'origin' | 'client' | 'sequence' | 'receivedAt'> {
  readonly count: number;
}

export interface FeedPageQuery {
  readonly mark: ReadMark;
  readonly reader: FeedReader;
  readonly filter: FeedFilter;
  /** The entries that the user has opened since setting the filter. They stay in a list of unread entries. */
  readonly openedKeys: ReadonlySet<string>;
  readonly limit: number;
  /** Later arrivals are loaded in addition to the limit, so that they can't push out the rows that the user is reading. */
  readonly heldAfter?: number | undefined;
}

export interface FeedPage {
  readonly hubId: string;
  readonly items: readonly (FeedEntry | FeedImport)[];
  readonly hasMore: boolean;
  /** Not limited to the page, and filtered only by the hidden projects. */
  readonly unread: readonly ArrivedEntry[];
  /** The project's own entries that have a flag to answer. */
  readonly flagged: readonly FeedEntry[];
  /** The number of entries of each project. */
  readonly counts: ReadonlyMap<string, number>;
  readonly lastSequence: number;
}

export const EMPTY_PAGE: FeedPage = {
  hubId: '',
  items: [],
  hasMore: false,
  unread: [],
  flagged: [],
  counts: new Map(),
  lastSequence: 0,
};

type BoundedRange = FeedRange & { readonly upToSequence: number };

const SEQUENCES_PER_STEP = 500;

/** Splits a range into steps, newest first. */
function* splitRange(range: BoundedRange): Generator<BoundedRange> {
  for (let end = range.upToSequence; end > range.afterSequence; end -= SEQUENCES_PER_STEP)
    yield { ...range, afterSequence: Math.max(range.afterSequence, end - SEQUENCES_PER_STEP), upToSequence: end };
}

/** Selects up to `limit` matching entries. Most of an import is skipped without being parsed. */
function selectArrivals(sql: Sqlite, range: FeedRange, limit: number, isMatch: (entry: ArrivedEntry) => boolean) {
  const startMs = Date.parse(selectEntryAfter(sql, range.afterSequence)?.received_at ?? '');
  const writtenSince = startMs > BACKLOG_AGE_MS ? new Date(startMs - BACKLOG_AGE_MS).toISOString() : undefined;
  const arrivals: ArrivedEntry[] = [];
  for (const { entry } of limit > 0 ? scanNewestFirst(sql, { ...range, writtenSince }) : []) {
    const arrival = toArrivedEntry(entry);
    if (isMatch(arrival) && arrivals.push(arrival) === limit) break;
  }
  return arrivals;
}

async function loadUnread(cache: ProjectCache, { mark, reader, filter }: FeedPageQuery, upToSequence: number) {
  const range = { afterSequence: mark.upTo, upToSequence, types: ENTRY_TYPES, excludedOrigins: filter.hidden };
  const [isUnread, unread] = [createUnreadTest(mark, reader), [] as ArrivedEntry[]];
  for (const step of splitRange(range)) {
    const room = MAX_UNREAD_COUNT - unread.length;
    if (room === 0) break;
    unread.push(...((await readStep(cache, (sql) => selectArrivals(sql, step, room, isUnread))) ?? []));
  }
  return unread;
}

const toDay = (timestamp: string): string => timestamp.slice(0, 'YYYY-MM-DD'.length);

export const getImportKey = ({ origin, receivedAt }: Pick<FeedImport, 'origin' | 'receivedAt'>): string =>
  `${origin} ${toDay(receivedAt)}`;

/** A row of the feed, before its entry is loaded. */
type Slot = FeedImport | { readonly sequence: number };

function toSlots({ sequences, ...backlog }: Backlog): Slot[] {
  if (sequences.length <= MAX_LISTED_BACKLOG) return sequences.map((sequence) => ({ sequence }));
  return [{ ...backlog, sequence: sequences.reduce((a, b) => Math.max(a, b)), count: sequences.length }];
}

/** Lists the newest rows in a range, with one more than the limit if there are more. */
async function listSlots(cache: ProjectCache, query: FeedPageQuery, range: BoundedRange): Promise<Slot[]> {
  const { filter, mark, reader, openedKeys, limit } = query;
  const isUnread = createUnreadTest(mark, reader);
  const isMatch = (entry: ArrivedEntry): boolean =>
    (filter.kinds.length === 0 || filter.kinds.includes(entry.kind)) &&
    (!filter.unreadOnly || isUnread(entry) || openedKeys.has(entryKey(entry)));
  // Rules travel as conventions, but they are never imported.
  const oldTypes = range.types.filter((type) => filter.kinds.length === 0 || filter.kinds.includes(type));
  const [arrivals, backlogs] = [[] as Slot[], new Map<string, Backlog>()];
  const listFound = (): Slot[] =>
    [...arrivals, ...[...backlogs.values()].flatMap(toSlots)]
      .sort((a, b) => b.sequence - a.sequence)
      .slice(0, limit + 1);
  for (const step of splitRange(range)) {
    const nextDay = await readStep(cache, (sql) => {
      const found = (filter.unreadOnly ? [] : selectBacklogs(sql, { ...step, types: oldTypes }, '')).filter(
        ({ origin }) => range.excludedOrigins?.includes(origin) !== true,
      );
      for (const backlog of found) {
        const later = backlogs.get(getImportKey(backlog)) ?? { ...backlog, sequences: [] };
        backlogs.set(getImportKey(backlog), { ...later, sequences: later.sequences.concat(backlog.sequences) });
      }
      const oldSequences = new Set(found.flatMap(({ sequences }) => sequences));
      const room = limit + 1 - arrivals.length;
      arrivals.push(...selectArrivals(sql, step, room, (entry) => isMatch(entry) && !oldSequences.has(entry.sequence)));
      return toDay(selectEntryUpTo(sql, step.afterSequence)?.received_at ?? '');
    });
    // An import may go on in the next step.
    const slots = listFound();
    const lastShown = slots.at(-1)?.sequence ?? 0;
    const isIncomplete = ({ receivedAt, sequences }: Backlog): boolean =>
      toDay(receivedAt) === nextDay && sequences.some((sequence) => sequence >= lastShown);
    if (slots.length > limit && ![...backlogs.values()].some(isIncomplete)) break;
  }
  return listFound();
}

/** @throws HubError if the cache is unusable */
export async function loadFeedPage(cache: ProjectCache, query: FeedPageQuery): Promise<FeedPage> {
  const totals = await cache.entries.read((sql) => ({
    counts: selectEntryCounts(sql),
    lastSequence: selectEntryUpTo(sql, Number.MAX_SAFE_INTEGER)?.sequence ?? 0,
    flaggedSequences: selectOpenFlags(sql, cache.connection).map(({ entry }) => entry.sequence),
  }));
  if (totals === undefined) return EMPTY_PAGE;
  const { counts, lastSequence, flaggedSequences } = totals;
  const { filter, limit, mark } = query;
  const { kinds, projects, hidden, unreadOnly } = filter;
  const otherProjects = projects.length === 0 ? [] : [...counts.keys()].filter((name) => !projects.includes(name));
  const types = kinds.length === 0 ? ENTRY_TYPES : kinds.map(toEntryType);
  const listBetween = (after: number, upToSequence: number): Promise<Slot[]> =>
    listSlots(cache, query, {
      afterSequence: Math.max(after, unreadOnly ? mark.upTo : 0),
      upToSequence,
      types,
      excludedOrigins: [...hidden, ...otherProjects],
    });
  const heldAfter = Math.min(query.heldAfter ?? lastSequence, lastSequence);
  const [laterSlots, shownSlots] = [await listBetween(heldAfter, lastSequence), await listBetween(0, heldAfter)];
  const slots = [...laterSlots.slice(0, limit), ...shownSlots.slice(0, limit)];
  const sequences = slots.flatMap((slot) => ('count' in slot ? [] : slot.sequence));
  return {
    hubId: cache.connection.hub_id,
    items: [...(await loadFeedEntries(cache, sequences)), ...slots.filter((slot) => 'count' in slot)],
    hasMore: shownSlots.length > limit,
    unread: await loadUnread(cache, query, lastSequence),
    flagged: await loadFeedEntries(cache, flaggedSequences),
    counts,
    lastSequence,
  };
}
