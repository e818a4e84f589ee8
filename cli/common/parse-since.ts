/** Parses the value of `--since`. */

import { HubError } from '../../core/base/errors';
import { DAY_MS, HOUR_MS } from '../../core/base/units';
import { isCalendarDay, isTimestamp } from '../../core/model/entry/entry';
import { escapeLine } from '../../core/model/entry/untrusted-text';

/** A bare `m` is left out, because it could mean minutes or months. */
const UNITS: readonly (readonly [pattern: RegExp, ms: number])[] = [
  [/^min(?:ute)?s?$/, HOUR_MS / 60],
  [/^(?:h|hrs?|hours?)$/, HOUR_MS],
  [/^(?:d|days?)$/, DAY_MS],
  [/^(?:w|wks?|weeks?)$/, 7 * DAY_MS],
  [/^(?:mo|months?)$/, 30 * DAY_MS],
  [/^(?:y|yrs?|years?)$/, 365 * DAY_MS],
];

export const WEEKDAYS = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday'] as const;

/** Matches a period such as `12h`, `3 days ago` or `last week`, and captures the count (if any) and the unit. */
const PERIOD = /^(?:(\d{1,5})[ .]?|(?:last|a) )([a-z]+)(?:[ .]ago)?$/;
/** Matches a date such as `2026-01-31` or `2026/1/31 09:30`, and captures the year, month, day and time. */
const DATE_WITH_OPTIONAL_TIME = /^(\d{4})[-/.](\d\d?)[-/.](\d\d?)(?:[ T]((?:[01]\d|2[0-3]):[0-5]\d(?::[0-5]\d)?))?$/;

function parseDuration(words: string): number | undefined {
  const [, count = '1', unit] = PERIOD.exec(words) ?? [];
  if (unit === undefined) return undefined;

  for (const [pattern, unitMs] of UNITS) {
    if (pattern.test(unit)) return Number(count) * unitMs;
  }
  return undefined;
}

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
  const durationMs = parseDuration(words);
  const timeMs =
    durationMs === undefined
      ? (parseDayName(words, now) ?? parseDate(text.trim()))
      : Math.max(0, now.getTime() - durationMs);
  if (timeMs !== undefined) return new Date(timeMs);
  const expectedFormat = 'a date such as 2026-01-31, a weekday, or a period such as 12h, 30d, 2w or 3mo';
  throw new HubError('usage', `--since must be ${expectedFormat}, not "${escapeLine(text)}".`);
}
