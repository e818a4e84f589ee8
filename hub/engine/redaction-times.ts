/**
 * Dates the redactions and hides that a restore reapplies. The hub rejects a version that was written before the
 * previous version was withheld (`hidden-entries.ts`). If a reapplied mark had the time of the restore, the hub would
 * also reject the correction that followed the original mark, when its author resends it.
 */

import fs from 'node:fs/promises';
import * as z from 'zod';
import { tryParseJson } from '../../core/base/try-parse-json';
import { entryKey, type EntryType, isMark } from '../../core/model/entry/entry';
import { decodeMark } from '../../core/model/entry/mark-form';
import { nodeDisk } from '../data-dir/disk';
import { readFileChunks } from '../store/integrity/read-chunks';
import { type MarkRecord, REAPPLIED_REASON } from '../store/mark-record';

const lineSchema = z.object({ content: z.string(), timestamp: z.string(), received_at: z.string(), mark: z.unknown() });
type DatedMark = Pick<MarkRecord, 'origin' | 'ids' | 'type' | 'received_at' | 'counts_from'> & {
  readonly kind: string;
};

/** What the marks say about a withheld entry. */
export interface MarkedBefore {
  readonly type: EntryType | undefined;
  /** When it was first redacted, if it was. An earlier restore may have repeated the mark since. */
  readonly redactedAt: string | undefined;
  /** When it was first hidden since it was last unhidden. */
  readonly hiddenAt: string | undefined;
}

/** A replaced log may be corrupt, so unreadable lines are skipped. */
async function readReplacedMarks(files: readonly string[]): Promise<DatedMark[]> {
  const marks: DatedMark[] = [];
  for (const file of files) {
    for await (const { bytes } of readFileChunks(nodeDisk, await fs.realpath(file))) {
      for (const text of bytes.toString('utf8').split('\n')) {
        const line = lineSchema.safeParse(tryParseJson(text)).data;
        if (line === undefined || !isMark(line.mark)) continue;
        const { content, timestamp, received_at } = line;
        const mark = decodeMark(line.mark);
        const counts_from = content === REAPPLIED_REASON ? timestamp : received_at;
        marks.push({ ...mark, ids: [...mark.ids, ...(mark.awaited ?? [])], received_at, counts_from });
      }
    }
  }
  return marks;
}

/** @returns by entry key */
export async function describeMarkedEntries(
  auditMarks: readonly MarkRecord[],
  replacedLogs: readonly string[],
): Promise<ReadonlyMap<string, MarkedBefore>> {
  const entries = new Map<string, MarkedBefore>();
  const marks = [...auditMarks, ...(await readReplacedMarks(replacedLogs))];
  marks.sort((a, b) => Date.parse(a.received_at) - Date.parse(b.received_at));
  for (const mark of marks) {
    const time = mark.counts_from ?? mark.received_at;
    for (const key of mark.ids.map((id) => entryKey({ origin: mark.origin, id }))) {
      const { type = mark.type, redactedAt, hiddenAt } = entries.get(key) ?? {};
      const keepFirst = (kind: string, known: string | undefined): string | undefined =>
        mark.kind === kind && (known === undefined || time < known) ? time : known;
      entries.set(key, {
        type,
        redactedAt: keepFirst('redacted', redactedAt),
        hiddenAt: mark.kind === 'shown' ? undefined : keepFirst('hidden', hiddenAt),
      });
    }
  }
  return entries;
}

/**
 * Returns the time from which each entry's last hide counts, by entry key.
 * @param marks in log order
 */
export function indexLastHides(marks: readonly MarkRecord[]): ReadonlyMap<string, string> {
  const times = new Map<string, string>();
  for (const { kind, origin, ids, counts_from, received_at } of marks) {
    if (kind === 'hidden') for (const id of ids) times.set(entryKey({ origin, id }), counts_from ?? received_at);
  }
  return times;
}
