/** Detects a wrong clock from an entry's timestamp. */

import { DAY_MS, HOUR_MS, pluralize } from '../../base/units';
import type { StoredEntry } from './entry';

const MINUTE_MS = 60_000;
const MAX_CLOCK_SKEW_MS = 5 * MINUTE_MS;

export const isClockSkewed = (differenceMs: number): boolean => Math.abs(differenceMs) > MAX_CLOCK_SKEW_MS;

type Times = Pick<StoredEntry, 'timestamp' | 'received_at'>;

/** Returns how far the entry's timestamp is ahead of the hub's clock, or 0 if the difference is within tolerance. */
export function getClockSkewMs({ timestamp, received_at }: Times): number {
  const skewMs = Date.parse(timestamp) - Date.parse(received_at);
  return isClockSkewed(skewMs) ? skewMs : 0;
}

/** Only a future timestamp is certainly wrong. An earlier one may belong to an entry that was shared late. */
export function findFutureSkew(entry: Times): { readonly clock_skew_ms?: number } {
  const skewMs = getClockSkewMs(entry);
  return skewMs > 0 ? { clock_skew_ms: skewMs } : {};
}

export const CLOCK_SKEW_LABEL = 'clock skew';

function formatSkew(skewMs: number): string {
  if (skewMs >= 2 * DAY_MS) return pluralize(Math.round(skewMs / DAY_MS), 'day');
  if (skewMs >= 2 * HOUR_MS) return pluralize(Math.round(skewMs / HOUR_MS), 'hour');
  return pluralize(Math.round(skewMs / MINUTE_MS), 'minute');
}

export function describeFutureSkew(skewMs: number): string {
  return `Its timestamp is ${formatSkew(skewMs)} ahead of the hub's clock`;
}
