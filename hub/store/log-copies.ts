/**
 * The old logs that a hub leaves in its data directory: those that a restore has replaced, and the one that stays after
 * a move to PostgreSQL. An erasure reaches them too. They can be large, so each is read once, in chunks.
 */

import path from 'node:path';
import { entryKey, type Mark } from '../../core/model/entry/entry';
import { findStringEnd, LF, SPACE } from '../../core/model/protocol/log-line';
import type { Disk } from '../data-dir/disk';
import { closeAfter, removeIfExists } from '../data-dir/durable-file';
import { CONTENT_PREFIX } from './integrity/interrupted-writes';
import { readFileChunks } from './integrity/read-chunks';
import { blankTexts } from './redaction';

export const REPLACED_FOLDER_PREFIX = 'before-restore-';
/** What `ctx hub recover` has replaced includes the Raft log, but no `entries.jsonl`. */
export const RECOVERED_FOLDER_PREFIX = 'before-recover-';

export interface ErasedLine {
  readonly origin: string;
  readonly id: string;
  /** Finds a copy whose ID is corrupt. */
  readonly content_sha256?: string;
}

export function listErasedNames(marks: readonly Mark[]): ErasedLine[] {
  const erasures = marks.filter(({ kind }) => kind === 'redacted');
  return erasures.flatMap(({ origin, ids, notes }) => notes ?? ids.map((id) => ({ origin, id })));
}

/** Lists the logs that restores have replaced, oldest first. An interrupted restore leaves one too. */
export async function listReplacedLogs(disk: Disk, dataDir: string): Promise<string[]> {
  const logs: string[] = [];
  for (const name of (await disk.list(dataDir)).toSorted()) {
    const file = path.join(dataDir, name, 'entries.jsonl');
    if (name.startsWith(REPLACED_FOLDER_PREFIX) && (await disk.stat(file)) !== undefined) logs.push(file);
  }
  return logs;
}

/** Yields each line's text, and the fields before and after it. A line may be torn, or have lost its newline. */
function* splitTexts(bytes: Buffer) {
  for (let field = bytes.indexOf(CONTENT_PREFIX); field !== -1;) {
    const start = field + CONTENT_PREFIX.length;
    const newline = bytes.indexOf(LF, start);
    const lineEnd = newline === -1 ? bytes.length : newline;
    const closingQuote = findStringEnd(bytes.subarray(0, lineEnd), start);
    const end = closingQuote === -1 ? lineEnd : closingQuote;

    const head = bytes.toString('latin1', Math.max(0, bytes.lastIndexOf('{"id":"', field)), field);
    yield { start, end, head, tail: bytes.toString('latin1', end, lineEnd) };
    field = bytes.indexOf(CONTENT_PREFIX, start);
  }
}

/** Blanks the erased lines in files of log lines. */
export async function blankInLogs(disk: Disk, files: readonly string[], erased: readonly ErasedLine[]): Promise<void> {
  if (files.length === 0 || erased.length === 0) return;
  const keys = new Set(erased.map(entryKey));
  const ids = new Set(erased.map(({ id }) => id));
  const hashes = new Set(erased.flatMap(({ content_sha256 }) => content_sha256 ?? []));
  const isErased = (head: string, tail: string): boolean => {
    const [, id = ''] = /^\{"id":"([^"]*)"/.exec(head) ?? [];
    const [, origin] = /"origin":"([^"]*)"/.exec(tail) ?? [];
    const [, hash = ''] = /"content_sha256":"([^"]*)"/.exec(tail) ?? [];
    return hashes.has(hash) || (origin === undefined ? ids.has(id) : keys.has(entryKey({ origin, id })));
  };

  for (const file of files) {
    const ranges: { offset: number; length: number }[] = [];
    for await (const { bytes, offset } of readFileChunks(disk, file)) {
      for (const { start, end, head, tail } of splitTexts(bytes)) {
        const hasErasedText = isErased(head, tail) && bytes.subarray(start, end).some((byte) => byte !== SPACE);
        if (hasErasedText) ranges.push({ offset: offset + start, length: end - start });
      }
    }
    if (ranges.length > 0) await closeAfter(await disk.open(file, 'update'), (log) => blankTexts(log, ranges));
  }
}

/** A replaced node's Raft log has checksums, and no hub can use it again, so it is deleted instead of blanked. */
async function removeRaftTexts(disk: Disk, raftFolder: string): Promise<void> {
  await removeIfExists(disk, path.join(raftFolder, 'discarded.jsonl'));
  const logFolder = path.join(raftFolder, 'log');
  if ((await disk.stat(logFolder)) === undefined) return;
  for (const name of await disk.list(logFolder)) await removeIfExists(disk, path.join(logFolder, name));
}

export async function eraseInReplacedLogs(disk: Disk, dataDir: string, erased: readonly ErasedLine[]): Promise<void> {
  if (erased.length === 0) return;
  const logs = await listReplacedLogs(disk, dataDir);
  await blankInLogs(disk, logs, erased);
  for (const log of logs) await removeRaftTexts(disk, path.join(path.dirname(log), 'raft'));
  for (const name of await disk.list(dataDir)) {
    if (name.startsWith(RECOVERED_FOLDER_PREFIX)) await removeRaftTexts(disk, path.join(dataDir, name, 'raft'));
  }
}
