/** Filters and groups feed rows. This module has no side effects. */
import type { EntryKind } from '../../core/entry/entry-kind';
import { groupBy } from '../../core/base/group-by';
import { isBacklog } from '../../core/entry/read-mark';
import type { FeedEntry, FeedRow } from './feed-model';

export interface Arrangement {
  readonly by: 'project' | 'date';
  readonly unreadOnly: boolean;
  /** The kinds of entries to show. An empty list matches everything, as it does in the project filter. */
  readonly kinds: readonly EntryKind[];
  readonly projects: readonly string[];
  /** Projects that the user does not want to see. */
  readonly hidden: readonly string[];
}

export const SHOW_ALL: Omit<Arrangement, 'by'> = { unreadOnly: false, kinds: [], projects: [], hidden: [] };

export const isFiltering = ({ unreadOnly, kinds, projects, hidden }: Arrangement): boolean =>
  unreadOnly || [kinds, projects, hidden].some(({ length }) => length > 0);

export interface FeedGroup {
  /** The project's name. When rows are grouped by date, a period comes first, as in "Today · payments-api". */
  readonly name: string;
  /** Absent for {@link FLAGGED_GROUP}. */
  readonly project?: string | undefined;
  readonly period?: string | undefined;
  /** The group's rows, newest first, except that entries flagged as outdated or wrong come last. */
  readonly rows: readonly FeedRow[];
  readonly unread: number;
}

function isShown(row: FeedRow, { unreadOnly, kinds, projects, hidden }: Arrangement): boolean {
  const { kind, origin } = row.entry;
  if (hidden.includes(origin) || (unreadOnly && !row.unread)) return false;
  return (kinds.length === 0 || kinds.includes(kind)) && (projects.length === 0 || projects.includes(origin));
}

/** The group of the user's own entries that have a flag to answer. No project or period has this name. */
export const FLAGGED_GROUP = 'Flagged by readers';

/** The periods of the date view, each with the number of days before today on which it starts. */
const PERIODS = [
  ['Today', 0],
  ['Yesterday', 1],
  ['Last 7 days', 7],
  ['Last 30 days', 30],
] as const;

/** Creates a function that names the period of a timestamp, in local time. */
function createPeriodLookup(now: Date): (timestamp: string) => string {
  const periodStarts = PERIODS.map(([name, days]) => ({
    name,
    startMs: new Date(now.getFullYear(), now.getMonth(), now.getDate() - days).getTime(),
  }));
  return (timestamp) => {
    const time = Date.parse(timestamp);
    return periodStarts.find(({ startMs }) => time >= startMs)?.name ?? 'Older';
  };
}

/**
 * Sorts new arrivals by receive time, so that an entry that was shared late isn't buried. An imported backlog would
 * crowd out every other project, so in the date view it stays at its own dates.
 */
const getSortTime = ({ entry, isRecentArrival }: FeedRow, by: Arrangement['by']): string =>
  isRecentArrival === true && !(by === 'date' && isBacklog(entry)) ? entry.receivedAt : entry.writtenAt;

/** Whether a new arrival is listed under a later period than the one in which it was written. */
export function isListedByArrival(row: FeedRow, by: Arrangement['by'], now: Date): boolean {
  const getPeriod = createPeriodLookup(now);
  return by === 'date' && getPeriod(getSortTime(row, by)) !== getPeriod(row.entry.writtenAt);
}

const toGroup = (name: string, rows: readonly FeedRow[]): FeedGroup => ({
  name,
  rows: [...rows.filter(({ flag }) => flag === undefined), ...rows.filter(({ flag }) => flag !== undefined)],
  unread: rows.filter(({ unread }) => unread).length,
});

/**
 * Filters, sorts and groups rows.
 * @param openEntry the entry being read, which is exempt from filters
 * @param heldGroups groups that keep their place as if they had unread entries, because the user is reading them
 * @returns the groups, newest first, after any flagged entries. Within a period, those with unread entries come first.
 */
export function arrangeRows(
  rows: readonly FeedRow[],
  arrangement: Arrangement,
  now: Date,
  openEntry?: FeedEntry,
  heldGroups: ReadonlySet<string> = new Set(),
): readonly FeedGroup[] {
  const isByDate = arrangement.by === 'date';
  const sortTime = (row: FeedRow): string => getSortTime(row, arrangement.by);
  const visibleRows = rows.filter((row) => isShown(row, arrangement) || row.entry === openEntry);
  visibleRows.sort((a, b) => Number(sortTime(a) < sortTime(b)) - Number(sortTime(a) > sortTime(b)));
  const getPeriod = createPeriodLookup(now);
  const flaggedRows = visibleRows.filter(({ needsAnswer }) => needsAnswer === true);
  const otherRows = visibleRows.filter(({ needsAnswer }) => needsAnswer !== true);
  const rowsByPeriod = groupBy(otherRows, (row) => (isByDate ? getPeriod(sortTime(row)) : undefined));
  const comesFirst = ({ name, unread }: FeedGroup): boolean => isByDate && (unread > 0 || heldGroups.has(name));
  const groups = [...rowsByPeriod].flatMap(([period, periodRows]) =>
    [...groupBy(periodRows, ({ entry }) => entry.origin)]
      .map(([project, groupRows]) => {
        const name = period === undefined ? project : `${period} · ${project}`;
        return { ...toGroup(name, groupRows), project, period };
      })
      .sort((a, b) => Number(comesFirst(b)) - Number(comesFirst(a))),
  );
  return flaggedRows.length === 0 ? groups : [toGroup(FLAGGED_GROUP, flaggedRows), ...groups];
}

const MAX_EXPANDED_GROUPS = 3;
/** A longer list would push the other projects of its period out of view. */
const MAX_EXPANDED_ROWS = 10;

/** With many projects, a group starts out collapsed if it is long, or when grouped by project, if it is read. */
export function startsExpanded({ project, period, rows, unread }: FeedGroup, groups: readonly FeedGroup[]): boolean {
  if (project === undefined || groups.filter((other) => other.period === period).length <= MAX_EXPANDED_GROUPS)
    return true;
  return period === undefined ? unread > 0 : rows.length <= MAX_EXPANDED_ROWS;
}
