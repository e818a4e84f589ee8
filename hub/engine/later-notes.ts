/** Keeps the replies, flags and answers that a replaced log has and the backup lacks, so that nobody has to resend them. */

import * as z from 'zod';
import { tryParseJson } from '../../core/base/try-parse-json';
import { sha256 } from '../../core/machine/files/sha256';
import { entryKey, isNoteKind, type StampedEntry } from '../../core/model/entry/entry';
import { decodeMark } from '../../core/model/entry/mark-form';
import { encodeJsonString, hashContent } from '../../core/model/protocol/log-line';
import { stampedFields, stampedMarkSchema } from '../../core/model/protocol/requests';
import { nodeDisk } from '../data-dir/disk';
import type { StampedMark } from '../state/commands';
import { readFileChunks } from '../store/integrity/read-chunks';
import { importEntries } from './import-entries';
import type { LogEngine } from './log-engine';
import { type GuardedLog, openMarkedLog } from './marked-log';
import { getLastReceivedAt } from './replay-marks';
import { storeReturningNote } from './returning-notes';

const lineSchema = z.object({ content: z.string(), content_sha256: z.string(), received_at: z.string() });
const versionSchema = z.object(stampedFields);

/** What the replaced logs received after the backup, without what is erased or corrupt. Both are by entry key. */
export interface LaterLines {
  readonly versions: Map<string, StampedEntry>;
  /** Oldest first, each with the time at which a hub first received it. */
  readonly notes: Map<string, { readonly note: StampedMark; readonly at: string }>;
}

function addLine({ versions, notes }: LaterLines, value: unknown, backupEnd: { time: string; sequence: number }): void {
  const line = lineSchema.safeParse(value).data;
  if (line === undefined || line.received_at < backupEnd.time) return;
  if (hashContent(sha256, encodeJsonString(line.content)) !== line.content_sha256) return;

  const version = versionSchema.safeParse(value).data;
  if (version !== undefined) versions.set(entryKey(version), version as StampedEntry);

  const note = stampedMarkSchema.safeParse(value).data;
  if (note === undefined || !isNoteKind(decodeMark(note.mark).kind)) return;
  // A restatement stands for an erased flag or answer. If the backup has that note, erasing it again restates it.
  const { restates, resent } = note.mark;
  if (restates !== undefined && restates.sequence <= backupEnd.sequence) return;
  notes.set(entryKey(note), { note, at: (restates ?? resent)?.at ?? line.received_at });
}

/**
 * Call this before anything is added to the restored log.
 * @param replacedLogs oldest first
 */
export async function readLaterLines(engine: LogEngine, replacedLogs: readonly string[]): Promise<LaterLines> {
  const backupEnd = { time: await getLastReceivedAt(engine), sequence: engine.head().sequence };
  const later: LaterLines = { versions: new Map(), notes: new Map() };
  for (const file of replacedLogs) {
    for await (const { bytes } of readFileChunks(nodeDisk, file))
      for (const text of bytes.toString('utf8').split('\n')) addLine(later, tryParseJson(text), backupEnd);
  }
  return later;
}

/** A note can't be stored before its version, so this stores the version, and those before it, ahead of their authors. */
async function storeMissingVersions(log: GuardedLog, { versions }: LaterLines, key: string): Promise<void> {
  const missing = new Set<StampedEntry>();
  let version = versions.get(key);
  while (version !== undefined && !missing.has(version) && (await log.engine.find(version)) === undefined) {
    missing.add(version);
    version = versions.get(entryKey({ origin: version.origin, id: version.supersedes ?? '' }));
  }
  for (const entry of [...missing].reverse()) await importEntries(log, [entry]);
}

/**
 * Call this after repeating the erasures and hides, so that the versions are checked against them.
 * @returns the number of notes that were stored
 */
export async function storeLaterNotes(engine: LogEngine, later: LaterLines): Promise<number> {
  const log = await openMarkedLog(engine);
  let count = 0;
  for (const { note, at } of later.notes.values()) {
    if ((await engine.find(note)) !== undefined) continue;
    const { origin, ids } = decodeMark(note.mark);
    await storeMissingVersions(log, later, entryKey({ origin, id: ids[0] ?? '' }));
    if ((await storeReturningNote(log, note, at)) === 'stored') count++;
  }
  return count;
}
