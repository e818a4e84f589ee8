/**
 * Dates the redactions that a restore reapplies. The hub rejects a version that was written before the
 * previous version was redacted (`hidden-entries.ts`). If a reapplied mark had the time of the restore, the hub would
 * also reject the correction that followed the original mark, when its author resends it.
 */

import fs from 'node:fs/promises';
import * as z from 'zod';
import { tryParseJson } from '../../core/base/try-parse-json';
import { entryKey, type EntryType, isMark } from '../../core/model/entry/entry';
import { decodeMark } from '../../core/model/entry/mark-form';
import { nodeDisk } from '../data-dir/disk';
import { readFileChunks } from '../store/integrity/read-chunks';
import { type MarkRecord, summarizeMark } from '../store/mark-record';

const lineSchema = z.object({
  id: z.string(),
  sequence: z.int(),
  content: z.string(),
  timestamp: z.string(),
  received_at: z.string(),
  mark: z.unknown(),
});

/** What the marks say about a redacted entry. */
export interface MarkedBefore {
  readonly type: EntryType | undefined;
  /** When it was first redacted. An earlier restore may have repeated the mark since. */
  readonly redactedAt: string;
}

/** A replaced log may be corrupt, so unreadable lines are skipped. */
export async function readReplacedMarks(files: readonly string[]): Promise<MarkRecord[]> {
  const marks: MarkRecord[] = [];
  for (const file of files) {
    for await (const { bytes } of readFileChunks(nodeDisk, await fs.realpath(file))) {
      for (const text of bytes.toString('utf8').split('\n')) {
        const line = lineSchema.safeParse(tryParseJson(text)).data;
        if (line === undefined || !isMark(line.mark)) continue;
        const mark = summarizeMark(decodeMark(line.mark), line);
        if (mark !== undefined) marks.push(mark);
      }
    }
  }
  return marks;
}

/** @returns by entry key */
export function describeRedactedEntries(marks: readonly MarkRecord[]): ReadonlyMap<string, MarkedBefore> {
  const entries = new Map<string, MarkedBefore>();
  for (const mark of marks) {
    if (mark.kind !== 'redacted') continue;
    const time = mark.counts_from ?? mark.received_at;
    for (const key of mark.ids.map((id) => entryKey({ origin: mark.origin, id }))) {
      const { type = mark.type, redactedAt = time } = entries.get(key) ?? {};
      entries.set(key, { type, redactedAt: time < redactedAt ? time : redactedAt });
    }
  }
  return entries;
}
