/**
 * The old logs that a hub leaves in its data directory: those that a restore has replaced, and the one that stays after
 * a move to PostgreSQL. An erasure reaches them too. They can be large, so each is read once, in chunks.
 */

import path from 'node:path';
import { getErrorMessage } from '../../core/base/errors';
import { entryKey, type Mark } from '../../core/model/entry/entry';
import { SPACE } from '../../core/model/protocol/log-line';
import type { Disk } from '../data-dir/disk';
import { closeAfter, removeIfExists } from '../data-dir/durable-file';
import { readFileChunks } from './integrity/read-chunks';
import { blankTexts } from './redaction';
import { splitTexts } from './split-texts';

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

/** Leaves out a file such as `before-restore-1.tgz`. An operator's archive is a backup like any other. */
async function listFolders(disk: Disk, dataDir: string, prefix: string): Promise<string[]> {
  const folders: string[] = [];
  for (const name of (await disk.list(dataDir)).toSorted()) {
    const folder = path.join(dataDir, name);
    if (name.startsWith(prefix) && (await disk.stat(folder))?.kind !== 'file') folders.push(folder);
  }
  return folders;
}

/** Lists the logs that restores have replaced, oldest first. An interrupted restore leaves one too. */
export async function listReplacedLogs(disk: Disk, dataDir: string): Promise<string[]> {
  const logs: string[] = [];
  for (const folder of await listFolders(disk, dataDir, REPLACED_FOLDER_PREFIX)) {
    const file = path.join(folder, 'entries.jsonl');
    if ((await disk.stat(file)) !== undefined) logs.push(file);
  }
  return logs;
}

/**
 * Blanks the erased lines in a file of log lines. If the file still has an erased version's text, it is older than the
 * erasure, and so are the edits of that version in it. They may have the text too, and the hub's log may lack them.
 */
async function blankInLog(disk: Disk, file: string, erased: readonly ErasedLine[]): Promise<void> {
  if ((await disk.stat(file)) === undefined) return;
  const keys = new Set(erased.map(entryKey));
  const ids = new Set(erased.map(({ id }) => id));
  const hashes = new Set(erased.flatMap(({ content_sha256 }) => content_sha256 ?? []));
  const blankedKeys = new Set<string>();
  const isErased = (head: string, tail: string): boolean => {
    const [, id = ''] = /^\{"id":"([^"]*)"/.exec(head) ?? [];
    const [, origin] = /"origin":"([^"]*)"/.exec(tail) ?? [];
    const [, hash = ''] = /"content_sha256":"([^"]*)"/.exec(tail) ?? [];
    if (origin === undefined) return hashes.has(hash) || ids.has(id);

    const [, supersedes = ''] = /"supersedes":"([^"]*)"/.exec(tail) ?? [];
    const key = entryKey({ origin, id });
    if (keys.has(key) || blankedKeys.has(entryKey({ origin, id: supersedes }))) blankedKeys.add(key);
    return hashes.has(hash) || blankedKeys.has(key);
  };

  const ranges: { offset: number; length: number }[] = [];
  for await (const { bytes, offset } of readFileChunks(disk, file)) {
    for (const { start, end, head, tail } of splitTexts(bytes)) {
      const hasText = bytes.subarray(start, end).some((byte) => byte !== SPACE);
      if (hasText && isErased(head, tail)) ranges.push({ offset: offset + start, length: end - start });
    }
  }
  // Blank the edits first, so that the next start still finds them after a kill.
  if (ranges.length > 0) await closeAfter(await disk.open(file, 'update'), (log) => blankTexts(log, ranges.reverse()));
}

/** A replaced node's Raft log has checksums, and no hub can use it again, so it is deleted instead of blanked. */
async function removeRaftTexts(disk: Disk, raftFolder: string): Promise<void> {
  await removeIfExists(disk, path.join(raftFolder, 'discarded.jsonl'));
  const logFolder = path.join(raftFolder, 'log');
  if ((await disk.stat(logFolder)) === undefined) return;
  for (const name of await disk.list(logFolder)) await removeIfExists(disk, path.join(logFolder, name));
}

export interface OldLogs {
  readonly disk: Disk;
  readonly dataDir: string;
  /** Further files of log lines. */
  readonly otherFiles?: readonly string[];
  readonly warn: (message: string) => void;
}

/** The hub doesn't need its old logs, so one that can't be changed stops neither an erasure nor a start. */
export async function eraseInOldLogs(oldLogs: OldLogs, erased: readonly ErasedLine[]): Promise<void> {
  if (erased.length === 0) return;
  const { disk, dataDir, otherFiles = [], warn } = oldLogs;
  const warnAbout = (place: string) => (error: unknown) =>
    warn(`${place} may still have erased text. Delete it, or fix this and restart the hub: ${getErrorMessage(error)}`);

  const replacedFolders = await listFolders(disk, dataDir, REPLACED_FOLDER_PREFIX);
  const recoveredFolders = await listFolders(disk, dataDir, RECOVERED_FOLDER_PREFIX);
  for (const file of [...replacedFolders.map((folder) => path.join(folder, 'entries.jsonl')), ...otherFiles])
    await blankInLog(disk, file, erased).catch(warnAbout(file));
  for (const folder of [...replacedFolders, ...recoveredFolders]) {
    const raftFolder = path.join(folder, 'raft');
    await removeRaftTexts(disk, raftFolder).catch(warnAbout(raftFolder));
  }
}
