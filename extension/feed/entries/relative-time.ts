/** Relative time formatting for the feed. */
const UNITS: readonly (readonly [Intl.RelativeTimeFormatUnit, number])[] = [
  ['year', 31_557_600],
  ['month', 2_629_800],
  ['week', 604_800],
  ['day', 86_400],
  ['hour', 3_600],
  ['minute', 60],
];

/** Each redraw formats every row's age. Creating a format is slow, and its memory is outside the heap. */
const relativeFormats = new Map<string, Intl.RelativeTimeFormat>();
const unitFormats = new Map<string, Intl.NumberFormat>();

/**
 * Formats a timestamp as a relative time. A future timestamp (caused by clock skew) is treated as the current time, and
 * an invalid timestamp is returned unchanged.
 */
export function formatRelativeTime(timestamp: string, nowMs: number, language: string): string {
  const timeMs = Date.parse(timestamp);
  if (Number.isNaN(timeMs)) return timestamp;
  const seconds = Math.max(0, (nowMs - timeMs) / 1000);
  const format = relativeFormats.get(language) ?? new Intl.RelativeTimeFormat(language, { numeric: 'auto' });
  relativeFormats.set(language, format);
  for (const [unit, size] of UNITS) if (seconds >= size) return format.format(-Math.floor(seconds / size), unit);
  return format.format(0, 'second');
}

/** Formats a compact age such as `3h`. Never uses months, because `m` means minutes. */
export function formatShortAge(timestamp: string, nowMs: number, language: string): string {
  const seconds = Math.max(0, (nowMs - Date.parse(timestamp)) / 1000);
  const largestUnit = UNITS.find(([unit, size]) => unit !== 'month' && seconds >= size);
  if (largestUnit === undefined) return formatRelativeTime(timestamp, nowMs, language);
  const [unit, size] = largestUnit;
  const key = `${language} ${unit}`;
  const format =
    unitFormats.get(key) ?? new Intl.NumberFormat(language, { style: 'unit', unit, unitDisplay: 'narrow' });
  unitFormats.set(key, format);
  return format.format(Math.floor(seconds / size));
}

export type Period = 'Today' | 'Last 7 days' | 'Earlier';

/** Returns a function that names the feed's heading for a timestamp, in local time. */
export function createPeriodFinder(now: Date): (timestamp: string) => Period {
  const getMidnight = (daysAgo: number): number =>
    new Date(now.getFullYear(), now.getMonth(), now.getDate() - daysAgo).getTime();
  const todayMs = getMidnight(0);
  const weekMs = getMidnight(7);
  return (timestamp) => {
    const timeMs = Date.parse(timestamp);
    if (timeMs >= todayMs) return 'Today';
    return timeMs >= weekMs ? 'Last 7 days' : 'Earlier';
  };
}
