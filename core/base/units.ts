/** Time constants, and formatting for times, counts and commit IDs. */

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

/** Formats a timestamp as `2026-12-17 18:02 UTC`. */
export const formatUtcTime = (timestamp: string): string => `${timestamp.slice(0, 16).replace('T', ' ')} UTC`;

/** Formats a count with its noun: `1 entry`, `2 entries`. */
export const pluralize = (count: number, singular: string, plural = `${singular}s`): string =>
  `${count} ${count === 1 ? singular : plural}`;

/**
 * Shortens a list to its first items, followed by one such as `and 3 more`.
 * @param conjunction empty for a caller that adds its own
 */
export function abbreviateList(items: readonly string[], limit: number, conjunction = 'and '): readonly string[] {
  return items.length <= limit ? items : [...items.slice(0, limit), `${conjunction}${items.length - limit} more`];
}

/** Abbreviates a commit ID to Git's default length. */
export const shortenCommit = (commit: string): string => commit.slice(0, 7);
