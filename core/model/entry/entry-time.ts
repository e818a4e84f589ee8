/**
 * Determines when an entry was written. The date in a heading is the writer's local time and names no time zone, but a
 * generated ID (a UUIDv7) contains the exact time. Comparing the two reveals the writer's UTC offset.
 */

import { DAY_MS } from '../../base/units';
import type { StoredEntry } from './entry';

export interface DatedEntry {
  readonly id?: string | undefined;
  /** `YYYY-MM-DD` or `YYYY-MM-DD-HHMMSS`. */
  readonly date?: string | undefined;
}

const MINUTE_MS = 60_000;
/** Every UTC offset is a multiple of 15 minutes, and at most 14 hours. */
const OFFSET_STEP_MS = 15 * MINUTE_MS;
const MAX_OFFSET_MS = 14 * 60 * MINUTE_MS;

/** Matches what `toISOString` returns. */
const UTC_TIME = /^\d{4}-\d\d-\d\dT(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d\.\d{3}Z$/;

/** Captures the first two groups of a UUIDv7, which together are its creation time. */
const UUID_V7 = /^([\da-f]{8})-([\da-f]{4})-7[\da-f]{3}-[\da-f]{4}-[\da-f]{12}$/i;

/** Returns the creation time in a UUIDv7, in epoch milliseconds, or `undefined` for any other ID. */
export function getIdTime(id = ''): number | undefined {
  const [, highBits, lowBits] = UUID_V7.exec(id) ?? [];
  return highBits === undefined ? undefined : Number.parseInt(`${highBits}${lowBits ?? ''}`, 16);
}

/**
 * Returns an entry's date in epoch milliseconds. If the ID wasn't created together with the date, as when someone
 * typed or edited the date, the date is read in this machine's time zone.
 */
export function getEntryTime({ id, date = '' }: DatedEntry): number | undefined {
  const [, day, hour, minute = '00', second = '00'] = /^(\d{4}-\d\d-\d\d)(?:-(\d\d)(\d\d)(\d\d))?$/.exec(date) ?? [];
  if (day === undefined) return undefined;
  const localTime = `${day}T${hour ?? '00'}:${minute}:${second}`;
  const utcMs = Date.parse(`${localTime}Z`);
  if (Number.isNaN(utcMs)) return undefined;
  // If the date and the ID were created together, they differ by the writer's UTC offset, to within a minute.
  const differenceMs = utcMs - (getIdTime(id) ?? NaN);
  const offsetMs = Math.round(differenceMs / OFFSET_STEP_MS) * OFFSET_STEP_MS;
  const isValidOffset = Math.abs(offsetMs) <= MAX_OFFSET_MS && Math.abs(differenceMs - offsetMs) < MINUTE_MS;
  return hour !== undefined && isValidOffset ? utcMs - offsetMs : Date.parse(localTime);
}

/**
 * Returns the timestamp to share an entry with. Readers show the day that the timestamp starts with, so a date without
 * a time becomes noon UTC, which is also the same day in nearly every time zone.
 */
export function toEntryTimestamp(entry: DatedEntry, now: Date): string {
  const timeMs = getEntryTime(entry) ?? now.getTime();
  const midnightMs = Date.parse(`${entry.date ?? ''}T00:00:00Z`);
  if (Number.isNaN(midnightMs)) return new Date(timeMs).toISOString();
  // A timestamp in the future would be reported as a wrong clock.
  const cappedMs = Math.max(timeMs, Math.min(midnightMs + DAY_MS / 2, now.getTime()));
  if (cappedMs >= midnightMs) return new Date(cappedMs).toISOString();
  // East of UTC, the author's day starts before the UTC day does.
  const utcOffset = new Date(midnightMs - timeMs).toISOString().slice(11, 16);
  return new Date(midnightMs).toISOString().replace('Z', `+${utcOffset}`);
}

type ReceivedTimes = Pick<StoredEntry, 'timestamp' | 'received_at'>;

/**
 * Returns a UTC timestamp that sorts correctly as text. The timestamp is capped at the time when the hub received the
 * entry, so that an incorrect clock can't keep an entry above newer ones.
 */
export function getUtcTimestamp({ timestamp, received_at }: ReceivedTimes): string {
  // Nearly all times have this form already, and converting them is a large part of loading an entry's versions.
  if (UTC_TIME.test(timestamp) && UTC_TIME.test(received_at)) return timestamp < received_at ? timestamp : received_at;
  return new Date(Math.min(Date.parse(timestamp), Date.parse(received_at))).toISOString();
}

/** The most by which {@link getCreationTime} is later than {@link getUtcTimestamp}. */
export const MAX_CREATION_DELAY_MS = DAY_MS / 2;

/**
 * Returns when a shared entry was written. A date without a time is shared as noon UTC. If such an entry arrived on
 * that same day, its arrival is the better estimate.
 */
export function getCreationTime(entry: ReceivedTimes): string {
  const written = getUtcTimestamp(entry);
  const received = new Date(entry.received_at).toISOString();
  return written === `${received.slice(0, 'YYYY-MM-DD'.length)}T12:00:00.000Z` ? received : written;
}

/** Sorts entries newest first. Dates in other formats are compared as text, so undated entries come last. */
export function compareNewestFirst(a: DatedEntry, b: DatedEntry): number {
  const timeA = getEntryTime(a);
  const timeB = getEntryTime(b);
  if (timeA !== undefined && timeB !== undefined) return timeB - timeA;
  const dateA = a.date ?? '';
  const dateB = b.date ?? '';
  return Number(dateB > dateA) - Number(dateB < dateA);
}
