/** Sorts the feed into groups such as "Today in shop", for both the loader and the model. This module has no side effects. */

import { groupBy } from '../../core/base/group-by';
import { getPersonName } from '../../core/model/entry/entry';
import { type ArrivedEntry, createUnreadTest, type FeedReader, type ReadMark } from '../../core/model/entry/read-mark';
import { createPeriodFinder, type Period, PERIODS } from './relative-time';

/** When and from where an entry arrived, which determines the position of its row in the feed. */
export interface Arrival extends Pick<ArrivedEntry, 'origin' | 'client' | 'sequence'> {
  readonly isNews: boolean;
  /** The time of the news, or else when the entry was written. */
  readonly time: string;
}

export interface GroupLayout {
  /** How many rows to show. The last group is never cut short to meet it. */
  readonly limit: number;
  /** How many rows "Load more" adds. */
  readonly pageSize: number;
  /** The number of rows in each group in which the user has loaded more, by name. */
  readonly groupLimits: ReadonlyMap<string, number>;
  /** The arrival by which each group is sorted while the user browses, by name. A later arrival doesn't move it. */
  readonly groupPlaces: ReadonlyMap<string, Arrival>;
  /** Whether an entry belongs in the one row for other projects' tasks, instead of in a group. */
  readonly isFolded: (entry: Pick<ArrivedEntry, 'kind' | 'origin'>) => boolean;
}

export interface ArrivalGroup<Item> {
  readonly name: string;
  readonly period: Period;
  /** The arrival by which the group is sorted, which is normally its newest. */
  readonly place: Arrival;
  readonly items: readonly Item[];
}

/** The group name of the one row into which other projects' tasks are folded. */
export const FOLDED_TASKS = 'tasks';

/** The name of the group above the others, which has the unread entries of all projects. */
export const UNREAD_GROUP = 'Unread';

/** How many rows a project's group starts with. They were read, and must not bury the next project's. */
const FIRST_READ_ROWS = 5;

/** A page has room for this many groups, so that a busy project can't crowd out the others. */
const MIN_GROUPS_PER_PAGE = 5;

/** Whether the user shared this, from any project or machine. */
export const isSharedByUser = (entry: Pick<ArrivedEntry, 'client' | 'news'>, reader: FeedReader): boolean =>
  getPersonName((entry.news ?? entry).client) === getPersonName(reader.client);

/** Unlike `ctx feed`, the editor also lists what was read, so the user finds their own shares without a count. */
export function createEditorUnreadTest(mark: ReadMark, reader: FeedReader): (entry: ArrivedEntry) => boolean {
  const isUnread = createUnreadTest(mark, reader);
  return (entry) => isUnread(entry) && !isSharedByUser(entry, reader);
}

export function toArrival(entry: ArrivedEntry & { readonly createdAt?: string }): Arrival {
  const { origin, client, sequence, news, createdAt = entry.received_at } = entry;
  if (news === undefined) return { origin, client, sequence, isNews: false, time: createdAt };
  return { origin, client: news.client, sequence: news.sequence, isNews: true, time: news.at };
}

export const compareArrivals = (a: Arrival, b: Arrival): number =>
  Number(b.isNews) - Number(a.isNews) || Date.parse(b.time) - Date.parse(a.time) || b.sequence - a.sequence;

/**
 * Returns a function that finds an arrival's period, such as "Today". Imported entries aren't news, so they are always
 * under "Earlier", whenever they were written.
 */
export function createArrivalPeriodFinder(now: Date): (arrival: Arrival) => Period {
  const findPeriod = createPeriodFinder(now);
  return ({ isNews, time }) => (isNews ? findPeriod(time) : 'Earlier');
}

export const getGroupLimit = ({ groupLimits, pageSize }: GroupLayout, name: string): number =>
  groupLimits.get(name) ?? pageSize;

export const getProjectGroupLimit = ({ groupLimits }: GroupLayout, name: string): number =>
  groupLimits.get(name) ?? FIRST_READ_ROWS;

/** @returns the groups from top to bottom, each with its items in the given order */
export function groupArrivals<Item>(
  items: readonly Item[],
  getArrival: (item: Item) => Arrival,
  { groupPlaces }: GroupLayout,
  now: Date,
): ArrivalGroup<Item>[] {
  const findPeriod = createArrivalPeriodFinder(now);
  const placedItems = items.map((item) => ({ item, arrival: getArrival(item) }));
  const groups = groupBy(placedItems, ({ arrival }) => `${findPeriod(arrival)} in ${arrival.origin}`);
  return [...groups]
    .map(([name, members]): ArrivalGroup<Item> => {
      const newest = members.map(({ arrival }) => arrival).reduce((a, b) => (compareArrivals(a, b) > 0 ? b : a));
      const place = groupPlaces.get(name) ?? newest;
      return { name, period: findPeriod(newest), place, items: members.map(({ item }) => item) };
    })
    .sort((a, b) => PERIODS.indexOf(a.period) - PERIODS.indexOf(b.period) || compareArrivals(a.place, b.place));
}

/** @returns how many of the groups it takes to fill the limit, or `undefined` if they don't fill it */
export function countFillingGroups(groups: readonly ArrivalGroup<unknown>[], layout: GroupLayout): number | undefined {
  let room = layout.limit;
  for (const [index, { items }] of groups.entries()) {
    room -= Math.min(items.length, Math.ceil(layout.pageSize / MIN_GROUPS_PER_PAGE));
    if (room <= 0) return index + 1;
  }
  return undefined;
}
