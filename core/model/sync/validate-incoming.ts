/**
 * Validates entries received from a hub, so that a malicious entry can't inject a file path, forge a header or claim a
 * false log position.
 */

import { MAX_META_VALUE_BYTES } from '../../base/limits';
import { isAdoptionEntry } from '../entry/adoption-id';
import {
  isClientName,
  isEntryId,
  isEntryType,
  isMark,
  isProjectName,
  isTimestamp,
  checkContent,
  checkMeta,
  type EntryType,
  type Mark,
  type StoredEntry,
} from '../entry/entry';
import { decodeMark } from '../entry/mark-form';
import { DIGEST_PATTERN } from '../protocol/log-line';

/**
 * Whether an entry follows every rule in docs/reference/protocol/entries.md#entry. False for marks, unknown types and
 * retracted entries.
 */
export function isValidEntry(entry: StoredEntry): boolean {
  const { content } = entry;
  if (!isEntryType(entry.type)) return false;
  const hasValidNames = isEntryId(entry.id) && isProjectName(entry.origin) && isClientName(entry.client);
  const hasValidTimes = isTimestamp(entry.timestamp) && isTimestamp(entry.received_at);
  if (!hasValidNames || !hasValidTimes || !DIGEST_PATTERN.test(entry.digest)) return false;
  if (entry.supersedes !== undefined && !isEntryId(entry.supersedes)) return false;
  try {
    checkContent(content);
    if (entry.meta !== undefined) checkMeta(entry.meta);
    return Object.keys(entry.meta ?? {}).join('').length <= MAX_META_VALUE_BYTES;
  } catch {
    return false; // The reason does not matter: the entry is counted and skipped.
  }
}

const isRetracted = ({ content }: StoredEntry): boolean => content.trim() === '';

/** A mark with its sequence number, author and reason. */
export interface SequencedMark extends Mark {
  /** The ID of its own line. */
  readonly id: string;
  readonly sequence: number;
  readonly client: string;
  readonly reason: string;
  /** When a hub first received it. */
  readonly at: string;
}

export interface IncomingBatch {
  readonly receivedEntries: readonly StoredEntry[];
  readonly localEntries: readonly StoredEntry[];
  /** Adoption entries, including the project's own. They are kept apart, so that they are never cached or listed. */
  readonly adoptions: readonly StoredEntry[];
  readonly marks: readonly SequencedMark[];
  /** The number of entries that are invalid or have an unknown type. */
  readonly skippedCount: number;
}

export interface IncomingFilter {
  readonly origin: string;
  readonly types: readonly EntryType[];
  readonly origins?: readonly string[] | undefined;
  /**
   * Skips entries received before this time. The time is in UTC with milliseconds, the same format as `received_at`.
   */
  readonly since?: string | undefined;
}

/**
 * Applies the subscription filter locally. The hub normally applies it too, but a process that keeps a journal receives
 * all entries.
 */
const isSubscribed = ({ type, origin, received_at }: StoredEntry, { types, origins, since }: IncomingFilter): boolean =>
  types.includes(type) &&
  (origins === undefined || origins.includes(origin)) &&
  (since === undefined || received_at >= since);

/** Classifies the entries in a batch. The batch may include entries that the client has already received. */
export function classifyIncoming(entries: readonly StoredEntry[], filter: IncomingFilter): IncomingBatch {
  const receivedEntries: StoredEntry[] = [];
  const localEntries: StoredEntry[] = [];
  const adoptions: StoredEntry[] = [];
  const marks: SequencedMark[] = [];
  let skippedCount = 0;
  for (const entry of entries) {
    if (isMark(entry.mark)) {
      const { id, sequence, client, content: reason, received_at: receivedAt } = entry;
      const at = entry.mark.resent?.at ?? receivedAt;
      marks.push({ ...decodeMark(entry.mark), id, sequence, client, reason, at });
    } else if (!isValidEntry(entry)) {
      if (!isRetracted(entry)) skippedCount++;
    } else if (entry.origin === filter.origin) {
      if (isAdoptionEntry(entry)) adoptions.push(entry);
      else localEntries.push(entry);
    } else if (isSubscribed(entry, filter)) {
      if (isAdoptionEntry(entry)) adoptions.push(entry);
      else receivedEntries.push(entry);
    }
  }
  return { receivedEntries, localEntries, adoptions, marks, skippedCount };
}
