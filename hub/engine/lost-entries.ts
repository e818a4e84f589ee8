/**
 * Keeps erased and hidden entries from returning after a restore has lost them. A hub can refuse only what it has, so a
 * placeholder takes each erased ID. A hidden entry is "awaited" instead: the hub accepts it, and withholds it on arrival.
 */

import { randomUUID } from 'node:crypto';
import { onHubError } from '../../core/base/errors';
import { sha256Hex } from '../../core/machine/files/sha256';
import { entryKey, type EntryName, isEntryType } from '../../core/model/entry/entry';
import type { MarkReport } from '../../core/model/protocol/responses';
import { parseStoredEntry } from '../store/log-reader';
import { REAPPLIED_REASON } from '../store/mark-record';
import { eraseNotesOf } from './erase-notes';
import type { HiddenEntries } from './hidden-entries';
import { executeCommand, type LogEngine } from './log-engine';
import type { LogSummary } from './log-summary';
import { type MarkAuthor, OPERATOR } from './mark-entries';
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

export async function hideOnArrival(
  engine: LogEngine,
  { origin, type, id }: EntryName,
  countsFrom: string,
): Promise<void> {
  const stamp = { id: randomUUID(), origin, client: OPERATOR.client, timestamp: countsFrom, content: REAPPLIED_REASON };
  const mark = { ...stamp, mark: { kind: 'hidden', origin, type, ids: [], awaited: [id] } } as const;
  await executeCommand(engine, { kind: 'mark', mark }, 'marked');
}

/**
 * Gives each awaited entry that has arrived an ordinary `hidden` mark, which mirrors understand.
 * `HiddenEntries` withholds the entry until then, so a failure can wait for the next commit.
 */
export async function markArrivedEntries(engine: LogEngine, hiddenEntries: HiddenEntries): Promise<void> {
  for (const { origin, type, id } of hiddenEntries.listArrived()) {
    if (!isEntryType(type)) continue;
    // Every node does this. With the same ID, the mark is stored once.
    const markId = `hidden-${sha256Hex(entryKey({ origin, id })).slice(0, 32)}`;
    const stamp = { id: markId, origin, client: OPERATOR.client, timestamp: new Date().toISOString() };
    const mark = { ...stamp, content: REAPPLIED_REASON, mark: { kind: 'hidden', origin, type, ids: [id] } } as const;
    await executeCommand(engine, { kind: 'mark', mark }, 'marked').catch(onHubError(() => undefined));
  }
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
