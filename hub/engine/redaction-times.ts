/**
 * Dates the redactions that a restore reapplies. The hub rejects a version that was written before the previous version
 * was redacted (`hidden-entries.ts`). If a reapplied redaction had the time of the restore, the hub would also reject
 * the correction that followed the original redaction, when its author resends it.
 */

import fs from 'node:fs/promises';
import * as z from 'zod';
import { tryParseJson } from '../../core/base/try-parse-json';
import { entryKey, isMark } from '../../core/model/entry/entry';
import { nodeDisk } from '../data-dir/disk';
import type { WithheldEntries } from '../store/import';
import { readFileChunks } from '../store/integrity/read-chunks';
import type { MarkRecord } from '../store/mark-record';

const lineSchema = z.object({
  origin: z.string(),
  id: z.string(),
  timestamp: z.string(),
  received_at: z.string(),
  supersedes: z.string().optional(),
  mark: z.unknown().optional(),
});
type ReplacedLine = z.infer<typeof lineSchema>;
type DatedMark = Pick<MarkRecord, 'origin' | 'ids' | 'received_at'> & { readonly kind: string };

/** Reads the marks and the withheld versions. A replaced log may be corrupt, so unreadable lines are skipped. */
async function readReplacedLogs(files: readonly string[], withheld: WithheldEntries) {
  const marks: DatedMark[] = [];
  const versions = new Map<string, ReplacedLine>();
  for (const file of files) {
    for await (const { bytes } of readFileChunks(nodeDisk, await fs.realpath(file))) {
      for (const text of bytes.toString('utf8').split('\n')) {
        const line = lineSchema.safeParse(tryParseJson(text)).data;
        if (line === undefined) continue;
        if (isMark(line.mark)) marks.push({ ...line.mark, received_at: line.received_at });
        else if (withheld.has(entryKey(line))) versions.set(entryKey(line), line);
      }
    }
  }
  return { marks, versions };
}

/** Finds when each entry was first redacted or hidden. An earlier restore may have repeated the mark since. */
function findFirstMarkTimes(marks: readonly DatedMark[], withheld: WithheldEntries): ReadonlyMap<string, number> {
  const timesMs = new Map<string, number>();
  for (const { kind, origin, ids, received_at } of marks) {
    for (const id of ids) {
      const key = entryKey({ origin, id });
      if (withheld.get(key) !== kind) continue;
      timesMs.set(key, Math.min(timesMs.get(key) ?? Infinity, Date.parse(received_at)));
    }
  }
  return timesMs;
}

const getOrigin = (key: string): string => key.slice(0, key.indexOf('/'));

/**
 * Finds the time from which each redaction should count.
 *
 * That is its original time, with one exception. A withheld edit that the backup lacks can't be marked, so only its age
 * keeps a stale clone from resending it. No redaction in that project may therefore be dated before that edit.
 * @param missingKeys the withheld versions that the backup lacks
 * @returns RFC 3339 times by entry key. An entry is left out if no time before the restore is known to be safe.
 */
export async function findRedactionTimes(
  withheld: WithheldEntries,
  missingKeys: readonly string[],
  auditMarks: readonly MarkRecord[],
  replacedLogs: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const { marks, versions } = await readReplacedLogs(replacedLogs, withheld);
  const markTimesMs = findFirstMarkTimes([...auditMarks, ...marks], withheld);

  const earliestMsByProject = new Map<string, number>();
  const undatableProjects = new Set<string>();
  for (const key of missingKeys) {
    const origin = getOrigin(key);
    const version = versions.get(key);
    const isFirstVersion = version !== undefined && version.supersedes === undefined;
    if (isFirstVersion) continue;

    // The mark's time isn't enough, because the author's clock may be ahead. The audit log lacks the author's time.
    const markedAtMs = markTimesMs.get(key);
    if (version === undefined || markedAtMs === undefined) {
      undatableProjects.add(origin);
      continue;
    }
    const earliestMs = Math.max(earliestMsByProject.get(origin) ?? 0, Date.parse(version.timestamp), markedAtMs);
    earliestMsByProject.set(origin, earliestMs);
  }

  const times = new Map<string, string>();
  for (const [key, markedAtMs] of markTimesMs) {
    const origin = getOrigin(key);
    if (withheld.get(key) !== 'redacted' || undatableProjects.has(origin)) continue;
    const timeMs = Math.max(markedAtMs, earliestMsByProject.get(origin) ?? 0);
    if (timeMs < Date.now()) times.set(key, new Date(timeMs).toISOString());
  }
  return times;
}
