/** Parses the value of `--since`. */

import { parsePeriodStart } from '../../core/base/duration';
import { HubError } from '../../core/base/errors';
import { isCalendarDay, isTimestamp } from '../../core/model/entry/entry';
import { escapeLine } from '../../core/model/entry/untrusted-text';

export const WEEKDAYS = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday'] as const;

/** Matches a date such as `2026-01-31` or `2026/1/31 09:30`, and captures the year, month, day and time. */
const DATE_WITH_OPTIONAL_TIME = /^(\d{4})[-/.](\d\d?)[-/.](\d\d?)(?:[ T]((?:[01]\d|2[0-3]):[0-5]\d(?::[0-5]\d)?))?$/;

/** Turns `3 days ago` into `3 days`, and `last week` into `1 week`. */
const toPeriod = (words: string): string => words.replace(/^(?:last|a) (?=[a-z])/, '1 ').replace(/[ .]ago$/, '');

/** Returns how many days ago `today`, `yesterday` or a weekday such as `mon` or `last monday` was. */
function countDaysAgo(words: string, now: Date): number | undefined {
  if (words === 'today') return 0;
  if (words === 'yesterday') return 1;

  const name = words.replace(/^last /, '');
  const weekday = WEEKDAYS.findIndex((day) => [day, day.slice(0, 3)].some((form) => form.toLowerCase() === name));
  if (weekday === -1) return undefined;

  // On a Monday, "monday" means a week ago.
  const daysAgo = (now.getDay() - weekday + 7) % 7;
  return daysAgo === 0 ? 7 : daysAgo;
}

function parseDayName(words: string, now: Date): number | undefined {
  const daysAgo = countDaysAgo(words, now);
  if (daysAgo === undefined) return undefined;
  return new Date(now.getFullYear(), now.getMonth(), now.getDate() - daysAgo).getTime();
}

function parseDate(text: string): number | undefined {
  if (isTimestamp(text)) return Date.parse(text.toUpperCase());
  const [, year, month = '', day = '', time = '00:00'] = DATE_WITH_OPTIONAL_TIME.exec(text) ?? [];
  const date = `${year ?? ''}-${month.padStart(2, '0')}-${day.padStart(2, '0')}`;
  return year !== undefined && isCalendarDay(date) ? Date.parse(`${date}T${time}`) : undefined;
}

/**
 * Converts a period, a day's name or a date to the time that it starts at. Days start at local midnight.
 * @throws HubError `usage`
 */
export function parseSinceTime(text: string, now: Date): Date {
  const words = text.trim().toLowerCase().replaceAll(/\s+/g, ' ');
  const periodStart = parsePeriodStart(toPeriod(words), now);
  if (periodStart !== undefined) return periodStart;
  const timeMs = parseDayName(words, now) ?? parseDate(text.trim());
  if (timeMs !== undefined) return new Date(timeMs);
  const expectedFormat = 'a date such as 2026-01-31, a weekday, or a period such as 12h, 30d, 2w or 3mo';
  throw new HubError('usage', `--since must be ${expectedFormat}, not "${escapeLine(text)}".`);
}
