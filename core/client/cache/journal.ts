/**
 * A journal is a copy of a hub's entries that `ctx hub import` can read. Each entry is appended as one JSON line and
 * fsynced when it arrives. A journal resumes where it left off after an interruption, and has only one writer at a
 * time.
 */

import fs from 'node:fs';
import fsp from 'node:fs/promises';
import readline from 'node:readline';
import * as z from 'zod';
import { HubError } from '../../base/errors';
import { MAX_FRAME_BYTES } from '../../base/limits';
import { tryParseJson } from '../../base/try-parse-json';
import { appendValues } from '../../machine/files/append-file';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { toFileError } from '../../machine/files/file-errors';
import { acquireLock, type FileLock } from '../../machine/files/file-lock';
import { PRIVATE_FILE_MODE } from '../../machine/files/platform';
import { openRegularFile } from '../../machine/files/regular-file';
import { entryKey, type StoredEntry } from '../../model/entry/entry';
import { type Cursor, LF } from '../../model/protocol/log-line';
import { accessKey, type ClientAccess } from '../../model/protocol/read-access';
import { cursorSchema, reportedAccessSchema } from '../../model/protocol/schemas';

/**
 * A checkpoint stored next to the journal. The checkpoint is needed when the journal's last line doesn't reflect the
 * sync position, which happens in two cases: some entry types were filtered out, or the hub resent entries that the
 * journal already has (`byId`) after a restore or an access change.
 */
const checkpointSchema = z.object({
  bytes: z.int().min(0),
  cursor: cursorSchema,
  byId: z.boolean(),
  access: reportedAccessSchema.optional(),
});
type Checkpoint = z.infer<typeof checkpointSchema>;

/** Returns the last complete line and its end offset. The next append discards any data after that offset. */
async function readLastLine(file: string): Promise<{ readonly line: string; readonly bytes: number } | undefined> {
  if (!fs.existsSync(file)) return undefined;
  const { handle, stats } = await openRegularFile(file, fs.constants.O_RDONLY);
  try {
    // A line is never longer than a hub message.
    const tailBytes = Math.min(stats.size, 2 * MAX_FRAME_BYTES);
    const { buffer } = await handle.read(Buffer.alloc(tailBytes), 0, tailBytes, stats.size - tailBytes);
    const end = buffer.lastIndexOf(LF);
    if (end === -1) return undefined;
    const start = end === 0 ? 0 : buffer.lastIndexOf(LF, end - 1) + 1;
    return { line: buffer.toString('utf8', start, end), bytes: stats.size - tailBytes + end + 1 };
  } finally {
    await handle.close();
  }
}

function parseCursor(line: string, file: string): Cursor {
  const cursorFields = cursorSchema.extend({ id: z.string() }).safeParse(tryParseJson(line)).data;
  if (cursorFields !== undefined) return { sequence: cursorFields.sequence, digest: cursorFields.digest };
  throw new HubError('bad_data', `${file} is not a journal: its last line is not an entry. Choose a different file.`);
}

/** Reads the checkpoint. If it's missing or corrupt, the journal resumes from its last line and skips duplicates. */
async function readCheckpoint(file: string): Promise<Checkpoint | undefined> {
  return checkpointSchema.safeParse(tryParseJson(await fsp.readFile(file, 'utf8').catch(() => ''))).data;
}

export class Journal {
  /**
   * The entries already in the journal. They are loaded only after a full resync, because sequence numbers are normally
   * enough to detect duplicates.
   */
  private entryKeys: Set<string> | undefined;
  /** The client's read limits when the journal was written. Absent if the client had no limits. */
  access: ClientAccess | undefined;
  cursor: Cursor | undefined;

  private constructor(
    private readonly file: string,
    private readonly lock: FileLock,
  ) {}

  /** @throws HubError `locked` if another process is writing the journal, `bad_data` if the file is not a journal */
  static async open(file: string): Promise<Journal> {
    let journal: Journal | undefined;
    try {
      journal = new Journal(
        file,
        await acquireLock(`${file}.lock`, { timeoutMs: 0, resourceName: `the journal ${file}` }),
      );
      const lastLine = await readLastLine(file);
      const checkpoint = await readCheckpoint(journal.checkpointFile);
      const lastLineCursor = lastLine && parseCursor(lastLine.line, file);
      // If the process crashed after writing the journal but before writing the checkpoint, the checkpoint is stale.
      journal.cursor = checkpoint?.bytes === (lastLine?.bytes ?? 0) ? checkpoint.cursor : lastLineCursor;
      journal.access = checkpoint?.access;
      if (checkpoint?.byId === true) journal.entryKeys = await journal.readEntryKeys();
      return journal;
    } catch (error) {
      await journal?.close();
      throw toFileError(error, 'open', file);
    }
  }

  private get checkpointFile(): string {
    return `${this.file}.place`;
  }

  /** Appends entries, which are safely on disk by the time the promise resolves. */
  async append(entries: readonly StoredEntry[], cursor: Cursor): Promise<void> {
    const startSequence = this.cursor?.sequence ?? 0;
    const newEntries = entries.filter(
      (entry) => entry.sequence > startSequence && this.entryKeys?.has(entryKey(entry)) !== true,
    );
    await appendValues(this.file, newEntries);
    for (const entry of newEntries) this.entryKeys?.add(entryKey(entry));

    if (cursor.sequence <= startSequence) return;
    this.cursor = cursor;
    const lastEntry = newEntries.at(-1);
    const isCursorInLastLine = lastEntry?.sequence === cursor.sequence && lastEntry.digest === cursor.digest;
    if (isCursorInLastLine && this.entryKeys === undefined && accessKey(this.access) === '') return;

    const fileBytes = fs.statSync(this.file, { throwIfNoEntry: false })?.size ?? 0;
    const checkpoint: Checkpoint = {
      bytes: fileBytes,
      cursor,
      byId: this.entryKeys !== undefined,
      access: this.access,
    };
    await writeFileAtomic(this.checkpointFile, JSON.stringify(checkpoint), { mode: PRIVATE_FILE_MODE, lockHeld: true });
  }

  /** Starts a full resync after the hub's log diverged or the read limits changed. Duplicates are skipped. */
  async reset(access: ClientAccess | undefined): Promise<void> {
    this.access = access;
    this.entryKeys = await this.readEntryKeys();
    this.cursor = undefined;
  }

  async close(): Promise<void> {
    await this.lock.release();
  }

  private async readEntryKeys(): Promise<Set<string>> {
    const keys = new Set<string>();
    if (!fs.existsSync(this.file)) return keys;
    let id: string | undefined;
    // Node also splits lines at U+2028, which an entry may contain, so an entry's ID and origin can end up in different
    // fragments.
    for await (const fragment of readline.createInterface({
      input: fs.createReadStream(this.file),
      crlfDelay: Infinity,
    })) {
      // Every line that ctx writes starts with the ID, so there is no need to parse the content.
      id = /^\{"id":"([A-Za-z0-9._:-]{1,128})"/.exec(fragment)?.[1] ?? id;
      const origin = /"origin":"([^"\\]+)"/.exec(fragment)?.[1];
      if (id === undefined || origin === undefined) continue;
      keys.add(entryKey({ origin, id }));
      id = undefined;
    }
    return keys;
  }
}
