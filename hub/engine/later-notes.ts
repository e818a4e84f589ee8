/**
 * Keeps the replies, flags and answers that a replaced log has and the backup lacks. Clients resend their entries after a
 * restore, but not their notes, because they can't know which of those were erased. The replaced log does know.
 */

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
import { parseStoredEntry } from '../store/log-reader';
import { importEntries } from './import-entries';
import type { LogEngine } from './log-engine';
import { type GuardedLog, openMarkedLog } from './marked-log';
import { getLastReceivedAt } from './replay-marks';

const lineSchema = z.object({ content: z.string(), content_sha256: z.string(), received_at: z.string() });
const versionSchema = z.object(stampedFields);

/** What the replaced logs received after the backup, without what is erased or corrupt. Both are by entry key. */
export interface LaterLines {
  readonly versions: Map<string, StampedEntry>;
  /** Oldest first. */
  readonly notes: Map<string, StampedMark>;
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
  const { restates, ...mark } = note.mark;
  if (restates === undefined || restates.sequence > backupEnd.sequence) notes.set(entryKey(note), { ...note, mark });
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
  for (const note of later.notes.values()) {
    if ((await engine.find(note)) !== undefined) continue;
    const { origin, ids } = decodeMark(note.mark);
    const name = { origin, id: ids[0] ?? '' };
    await storeMissingVersions(log, later, entryKey(name));

    const line = await engine.find(name);
    if (line === undefined || parseStoredEntry(line).content.trim() === '') continue;
    const result = await engine.propose({ kind: 'mark', mark: note });
    if (result.kind === 'marked') count++;
  }
  return count;
}
