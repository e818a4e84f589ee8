/**
 * Distinguishes news from "backlog": old entries that are shared in bulk, as in a project's first import. Readers
 * normally go by an entry's age. Where that would mislead, the sender marks the version with a suffix on its
 * `meta.tool`, such as `ctx-mirror-backlog`. Only the sender knows whether its project has had its first import.
 */

import { DAY_MS } from '../../base/units';
import { parseRecordContent } from '../fields/record-content';
import type { EntryMeta, PublishedEntry } from './entry';
import { isRepositoryClient } from './untrusted-text';

export const BACKLOG_TOOL_SUFFIX = '-backlog';
export const NEWS_TOOL_SUFFIX = '-news';
/** Marks a mirror's copy of the text that readers have. It counts as backlog. */
export const REPEAT_TOOL_SUFFIX = `-repeat${BACKLOG_TOOL_SUFFIX}`;

/** More old or imported entries than this are one import. Fewer are more likely new records or a slow review. */
export const MAX_LISTED_BACKLOG = 5;

/** Without a suffix, an entry that is already this old when it is first shared is part of an import. */
export const BACKLOG_AGE_MS = 30 * DAY_MS;

interface SentVersion {
  readonly timestamp: string;
  readonly received_at?: string | undefined;
  readonly supersedes?: string | undefined;
  readonly meta?: EntryMeta | undefined;
}

const hasToolSuffix = ({ meta }: Pick<SentVersion, 'meta'>, suffix: string): boolean =>
  meta?.tool?.endsWith(suffix) === true;

const addToolSuffix = (version: PublishedEntry, suffix: string): PublishedEntry => ({
  ...version,
  meta: { ...version.meta, tool: (version.meta?.tool ?? '') + suffix },
});

export const hasBacklogMark = (version: Pick<SentVersion, 'meta'>): boolean =>
  hasToolSuffix(version, BACKLOG_TOOL_SUFFIX);
export const isRepeat = (version: Pick<SentVersion, 'meta'>): boolean => hasToolSuffix(version, REPEAT_TOOL_SUFFIX);

export const addBacklogMark = (version: PublishedEntry): PublishedEntry =>
  hasBacklogMark(version) ? version : addToolSuffix(version, BACKLOG_TOOL_SUFFIX);
export const addRepeatMark = (version: PublishedEntry): PublishedEntry => addToolSuffix(version, REPEAT_TOOL_SUFFIX);
export const addNewsMark = (version: PublishedEntry): PublishedEntry => addToolSuffix(version, NEWS_TOOL_SUFFIX);

/**
 * Whether the team may have heard of a version already, as when it is sent again after a restore. A feed still lists it
 * for a reader who has missed it, but a chat has no read marks, and would get it twice.
 */
export const isResent = ({ meta }: Pick<SentVersion, 'meta'>): boolean => meta?.resent !== undefined;

export const addResentMark = <V extends PublishedEntry>(version: V): V => ({
  ...version,
  meta: { ...version.meta, resent: '' },
});

/** Whether a version has no suffix, and is so old that readers take it for part of an import. */
export function looksImported(version: SentVersion, arrivalMs: number): boolean {
  if (version.supersedes !== undefined || hasBacklogMark(version) || hasToolSuffix(version, NEWS_TOOL_SUFFIX))
    return false;
  return arrivalMs - Date.parse(version.timestamp) > BACKLOG_AGE_MS;
}

/** Whether the arrival of a version isn't news. `BACKLOG_CONDITION` is the same test in SQL. */
export const isBacklog = (version: SentVersion): boolean =>
  hasBacklogMark(version) || looksImported(version, Date.parse(version.received_at ?? ''));

/**
 * Whether the mentions in a version reach their users. An import's are old, except in a recent ADR that a user shares.
 * A mirror's first pass is nobody's question, and an imported copy without a date has the day of its import.
 */
export function asksMentionedUsers(
  version: SentVersion & { readonly content: string; readonly client?: string | undefined },
  arrivalMs: number,
): boolean {
  if (!hasBacklogMark(version)) return !looksImported(version, arrivalMs);
  if (version.supersedes !== undefined || isRepositoryClient(version.client ?? '')) return false;
  const isRecent = arrivalMs - Date.parse(version.timestamp) <= BACKLOG_AGE_MS;
  return isRecent && parseRecordContent(version.content) !== undefined;
}
