/**
 * Distinguishes news from "backlog": old entries that are shared in bulk, as in a project's first import. Readers
 * normally go by an entry's age. Where that would mislead, the sender adds a mark to the version, because only the
 * sender knows whether its project has had its first import.
 */

import { DAY_MS } from '../../base/units';
import type { EntryMeta, PublishedEntry } from './entry';

// Each mark follows the name in `meta.tool`.
export const BACKLOG_TOOL_SUFFIX = '-backlog';
export const NEWS_TOOL_SUFFIX = '-news';
/** Marks a mirror's copy of the text that readers have. Released clients read it as a backlog. */
export const REPEAT_TOOL_SUFFIX = `-repeat${BACKLOG_TOOL_SUFFIX}`;

/** More old or imported entries than this are one import. Fewer are more likely new records or a slow review. */
export const MAX_LISTED_BACKLOG = 5;

/** Without a mark, an entry that is already this old when it is first shared is part of an import. */
export const BACKLOG_AGE_MS = 30 * DAY_MS;

interface SentVersion {
  readonly timestamp: string;
  readonly received_at?: string | undefined;
  readonly supersedes?: string | undefined;
  readonly meta?: EntryMeta | undefined;
}

const hasMark = ({ meta }: Pick<SentVersion, 'meta'>, suffix: string): boolean => meta?.tool?.endsWith(suffix) === true;

const addMark = (version: PublishedEntry, suffix: string): PublishedEntry => ({
  ...version,
  meta: { ...version.meta, tool: (version.meta?.tool ?? '') + suffix },
});

export const hasBacklogMark = (version: Pick<SentVersion, 'meta'>): boolean => hasMark(version, BACKLOG_TOOL_SUFFIX);
export const isRepeat = (version: Pick<SentVersion, 'meta'>): boolean => hasMark(version, REPEAT_TOOL_SUFFIX);

export const addBacklogMark = (version: PublishedEntry): PublishedEntry =>
  hasBacklogMark(version) ? version : addMark(version, BACKLOG_TOOL_SUFFIX);
export const addRepeatMark = (version: PublishedEntry): PublishedEntry => addMark(version, REPEAT_TOOL_SUFFIX);
export const addNewsMark = (version: PublishedEntry): PublishedEntry => addMark(version, NEWS_TOOL_SUFFIX);

/** Whether a version has no mark, and is so old that readers take it for part of an import. */
export function looksImported(version: SentVersion, arrivalMs: number): boolean {
  if (version.supersedes !== undefined || hasBacklogMark(version) || hasMark(version, NEWS_TOOL_SUFFIX)) return false;
  return arrivalMs - Date.parse(version.timestamp) > BACKLOG_AGE_MS;
}

/** Whether the arrival of a version isn't news. `BACKLOG_CONDITION` is the same test in SQL. */
export const isBacklog = (version: SentVersion): boolean =>
  hasBacklogMark(version) || looksImported(version, Date.parse(version.received_at ?? ''));
