/**
 * Keeps erased entries from returning after a restore has lost them. A hub can refuse only what it has, so a
 * placeholder takes each erased ID.
 */

import { randomUUID } from 'node:crypto';
import { type EntryName, isEntryType } from '../../core/model/entry/entry';
import type { MarkReport } from '../../core/model/protocol/responses';
import { REAPPLIED_REASON } from '../store/hide-details';
import { parseStoredEntry } from '../store/log-reader';
import { eraseNotesOf } from './erase-notes';
import { executeCommand, type LogEngine } from './log-engine';
import type { LogSummary } from './log-summary';
import type { MarkAuthor } from './mark-entries';
import { rememberLines } from './remember-lines';

interface RepeatedRedaction {
  readonly version: EntryName;
  readonly client: string;
  /** The hub rejects the edits of this version that were written before this time. */
  readonly countsFrom: string;
  readonly isLost: boolean;
}

export async function redactAgain(engine: LogEngine, redaction: RepeatedRedaction): Promise<void> {
  const { version, client, countsFrom, isLost } = redaction;
  const { origin, type, id } = version;
  const stamp = { id: randomUUID(), origin, client, timestamp: countsFrom, content: REAPPLIED_REASON };
  const mark = { ...stamp, mark: { kind: 'redacted', origin, type, ids: [id] } } as const;
  await executeCommand(engine, { kind: 'mark', mark, ...(isLost && { takesIds: true }) }, 'marked');
}

/** A client doesn't know when the hub took its retraction. An early time rejects no correction. */
const UNKNOWN_TIME = new Date(0).toISOString();

/**
 * Repeats a user's retraction of exactly one version, which leaves its corrections alone. Like any retraction, it never
 * erases another user's version, and reports that in `others`.
 * @throws HubError
 */
export async function retractAgain(
  context: { readonly engine: LogEngine; readonly summary: LogSummary; readonly author: MarkAuthor },
  version: EntryName,
  isOwnClient: (client: string) => boolean,
): Promise<MarkReport> {
  const { engine, summary, author } = context;
  const redaction = { version, client: author.client, countsFrom: UNKNOWN_TIME };
  await engine.catchUp();
  const line = await engine.find(version);
  if (line === undefined) {
    author.beforeRedact?.(1);
    await redactAgain(engine, { ...redaction, isLost: true });
    return { count: 1, entries: [], others: [] };
  }

  const { id, type, origin, client, sequence, content } = parseStoredEntry(line);
  const entry = { id, type, origin, client, sequence };
  if (content.trim() === '' || !isEntryType(line.type)) return { count: 0, entries: [], others: [] };
  if (!isOwnClient(client)) return { count: 0, entries: [], others: [entry] };

  author.beforeRedact?.(1);
  const hashWarning = await rememberLines(engine, [entry], 'writer');
  await redactAgain(engine, { ...redaction, version: entry, isLost: false });
  const eraser = { engine, summary, client: author.client, content: REAPPLIED_REASON };
  const { warning = hashWarning, ...noteReport } = await eraseNotesOf(eraser, [entry]);
  return { count: 1, entries: [entry], others: [], ...noteReport, ...(warning !== undefined && { warning }) };
}
