/** Parses and formats durations such as `30s`, `12h` and `3 days`. */

import { HubError } from './errors';
import { DAY_MS, HOUR_MS, MINUTE_MS } from './units';

const UNITS: readonly (readonly [pattern: RegExp, ms: number])[] = [
  [/^(?:s|secs?|seconds?)$/, 1_000],
  [/^(?:m|mins?|minutes?)$/, MINUTE_MS],
  [/^(?:h|hrs?|hours?)$/, HOUR_MS],
  [/^(?:d|days?)$/, DAY_MS],
  [/^(?:w|wks?|weeks?)$/, 7 * DAY_MS],
  [/^(?:mo|months?)$/, 30 * DAY_MS],
  [/^(?:y|yrs?|years?)$/, 365 * DAY_MS],
];

/** Captures the count and the unit. */
const DURATION = /^(\d{1,6})[ .]?([a-z]+)$/;
/** Far beyond any use, and small enough that adding it to today gives a valid date. */
const MAX_DURATION_MS = 1_000_000 * DAY_MS;

function toMilliseconds(text: string): number | undefined {
  const [, count, unit = ''] = DURATION.exec(text) ?? [];
  for (const [pattern, unitMs] of UNITS) {
    if (pattern.test(unit)) return Number(count) * unitMs;
  }
  return undefined;
}

/**
 * Parses the value of an option that takes only a duration.
 * @throws HubError `usage`
 */
export function parseDuration(text: string, flag: string): number {
  const ms = toMilliseconds(text);
  if (ms !== undefined && ms > 0 && ms < MAX_DURATION_MS) return ms;
  throw new HubError('usage', `${flag} must be a duration such as 30s, 10m, 1h or 7d, not "${text}".`);
}

/**
 * Returns the time at which a period that ends now began, or undefined if the text isn't a period. A bare `m` isn't
 * one, because where a date is also accepted, it could mean minutes or months.
 */
export function parsePeriodStart(text: string, now: Date): Date | undefined {
  const ms = /[\d .]m$/.test(text) ? undefined : toMilliseconds(text);
  return ms === undefined ? undefined : new Date(Math.max(0, now.getTime() - ms));
}

export function formatDuration(ms: number): string {
  if (ms % HOUR_MS === 0) return `${ms / HOUR_MS}h`;
  return ms % MINUTE_MS === 0 ? `${ms / MINUTE_MS}m` : `${ms / 1_000}s`;
}
