/** Decides whether a date such as `6/9/23` starts with the day or the month. */

import { DAY_MS } from '../../base/units';
import { findDate, type FoundDate } from '../../model/context-files/dates';

export type DateOrder = FoundDate['order'];

/** The two readings of a date are at least 27 days apart, so only one can be this close to a commit. */
const MAX_COMMIT_DISTANCE_MS = 13 * DAY_MS;

/** @returns undefined unless the unambiguous dates agree */
export function findCommonOrder(dates: readonly (FoundDate | undefined)[]): DateOrder {
  const [order, otherOrder] = new Set(dates.map((date) => date?.order).filter((found) => found !== undefined));
  return otherOrder === undefined ? order : undefined;
}

/** Matches a date with the year at its end, such as `6/9/23` or `24-09-2023`. */
const NUMERIC_DATE = /(?<![\w./-])\d\d?([-/])\d\d?\1(?:\d\d){1,2}(?![\w/-])/g;

/** Finds the order that a document's unambiguous dates, such as `24/9/23`, agree on. */
export const findDateOrder = (document: string): DateOrder =>
  findCommonOrder((document.match(NUMERIC_DATE) ?? []).map(findDate));

/** @returns undefined if neither the order nor the day of the record's first commit tells which day is meant */
export function chooseDay(date: FoundDate | undefined, order: DateOrder, commitDay = ''): string | undefined {
  if (date?.alternativeDay === undefined || order === 'day') return date?.day;
  if (order === 'month') return date.alternativeDay;
  return [date.day, date.alternativeDay].find(
    (day) => Math.abs(Date.parse(day) - Date.parse(commitDay.slice(0, day.length))) <= MAX_COMMIT_DISTANCE_MS,
  );
}
