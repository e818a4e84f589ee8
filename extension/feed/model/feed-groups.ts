/**
 * Divides what the user has read into batches, for both the loader and the model. A "batch" is what one project has
 * shared on one day. A long one is a "burst", and is folded after its first rows. This module has no side effects.
 */

import { formatLocalDay } from '../../../core/model/context-files/entry-input';
import { getPersonName } from '../../../core/model/entry/entry';
import {
  type ArrivedEntry,
  createUnreadTest,
  type FeedReader,
  type ReadMark,
} from '../../../core/model/entry/read-mark';
import { createPeriodFinder, type Period } from '../entries/relative-time';

/** When and from where an entry arrived, which determines the position of its row in the feed. */
export interface Arrival extends Pick<ArrivedEntry, 'origin' | 'client' | 'sequence'> {
  readonly isNews: boolean;
  /** The time of the news, or else when the entry was written. */
  readonly time: string;
}

export interface GroupLayout {
  /** How many rows to show. The last batch is never cut short to meet it. */
  readonly limit: number;
  /** How many rows "Load more" adds. */
  readonly pageSize: number;
  /** The number of rows in each group or batch in which the user has loaded more, by name. */
  readonly groupLimits: ReadonlyMap<string, number>;
  /** Whether an entry belongs in the one row for other projects' tasks, instead of in a batch. */
  readonly isFolded: (entry: Pick<ArrivedEntry, 'kind' | 'origin'>) => boolean;
}

export interface Batch<Item> {
  readonly name: string;
  readonly newest: Arrival;
  readonly items: readonly Item[];
}

/** The group name of the one row into which other projects' tasks are folded. */
export const FOLDED_TASKS = 'tasks';

/** The name of the group above the others, which has the unread entries of all projects. */
export const UNREAD_GROUP = 'Unread';

/** How many rows a burst starts with. They were read, and must not bury the other projects' rows. */
const FIRST_BURST_ROWS = 5;
/** The row that folds a burst takes as much room as one more entry. */
const MAX_UNFOLDED_ROWS = FIRST_BURST_ROWS + 1;

/** Whether a person shared this, from any project or machine. The first test is much faster than the second. */
function isSharedBy(entry: Pick<ArrivedEntry, 'client' | 'news'>, person: string): boolean {
  const { client } = entry.news ?? entry;
  return client.startsWith(person) && getPersonName(client) === person;
}

/** Unlike `ctx feed`, the editor also lists what was read, so the user finds their own shares without a count. */
export function createEditorUnreadTest(mark: ReadMark, reader: FeedReader): (entry: ArrivedEntry) => boolean {
  const isUnread = createUnreadTest(mark, reader);
  const user = getPersonName(reader.client);
  return (entry) => isUnread(entry) && !isSharedBy(entry, user);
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

/** Returns the local day of an arrival. Imported entries aren't news, so they all count as one day. */
export const getArrivalDay = ({ isNews, time }: Arrival): string =>
  isNews ? formatLocalDay(new Date(time)) : 'imported';

/** Returns how many of a batch's entries get a row. */
export function getBatchLimit({ groupLimits }: GroupLayout, { name, items }: Batch<unknown>): number {
  return groupLimits.get(name) ?? (items.length > MAX_UNFOLDED_ROWS ? FIRST_BURST_ROWS : MAX_UNFOLDED_ROWS);
}

/** @returns the batches, newest first, each with its items in the given order */
export function listBatches<Item>(items: readonly Item[], getArrival: (item: Item) => Arrival): Batch<Item>[] {
  const placedItems = items.map((item) => ({ item, arrival: getArrival(item) }));
  const batches = Map.groupBy(placedItems, ({ arrival }) => `${getArrivalDay(arrival)} in ${arrival.origin}`);
  return [...batches]
    .map(([name, members]): Batch<Item> => {
      const newest = members.map(({ arrival }) => arrival).reduce((a, b) => (compareArrivals(a, b) > 0 ? b : a));
      return { name, newest, items: members.map(({ item }) => item) };
    })
    .sort((a, b) => compareArrivals(a.newest, b.newest));
}

/**
 * Unfolding a burst doesn't count, so that it can't push other rows off the page.
 * @returns how many of the batches it takes to fill the limit, or `undefined` if they don't fill it
 */
export function countFillingBatches(batches: readonly Batch<unknown>[], layout: GroupLayout): number | undefined {
  let room = layout.limit;
  for (const [index, { items }] of batches.entries()) {
    room -= Math.min(items.length, MAX_UNFOLDED_ROWS);
    if (room <= 0) return index + 1;
  }
  return undefined;
}
