/**
 * A journal is a copy of a hub's entries that `ctx hub import` can read. Each entry is appended as one JSON line and
 * fsynced when it arrives. A journal resumes where it left off after an interruption, and has only one writer at a
 * time.
 */
import fs from 'node:fs';
import fsp from 'node:fs/promises';
import readline from 'node:readline';
import * as z from 'zod';
import { accessKey, type ClientAccess } from '../../protocol/read-access';
import { cursorSchema, reportedAccessSchema } from '../../protocol/schemas';
import { type Cursor, LF } from '../../protocol/log-line';
import { entryKey, type StoredEntry } from '../../entry/entry';
import { HubError } from '../../base/errors';
import { MAX_FRAME_BYTES } from '../../base/limits';
import { appendValues } from '../../machine/files/append-file';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { toFileError } from '../../machine/files/file-errors';
import { acquireLock, type FileLock } from '../../machine/files/file-lock';
import { openRegularFile } from '../../machine/files/regular-file';
import { PRIVATE_FILE_MODE } from '../../machine/files/platform';
import { tryParseJson } from '../../base/try-parse-json';

/**
 * A checkpoint stored next to the journal. The checkpoint is needed when the journal's last line doesn't reflect the
 * sync position, which happens in two cases: some entry types were filtered out, or the hub resent entries that the
 * journal already has (`byId`) after a restore or an access change.
 */
const placeSchema = z.object({
  bytes: z.int().min(0),
  cursor: cursorSchema,
  byId: z.boolean(),
  access: reportedAccessSchema.optional(),
});
type Place = z.infer<typeof placeSchema>;

/** Returns the last complete line and its end offset. The next append discards any data after that offset. */
async function lastLine(file: string): Promise<{ readonly line: string; readonly bytes: number } | undefined> {
  if (!fs.existsSync(file)) return undefined;
  const { handle, stats } = await openRegularFile(file, fs.constants.O_RDONLY);
  try {
    // A line is never longer than a hub message.
    const length = Math.min(stats.size, 2 * MAX_FRAME_BYTES);
    const { buffer } = await handle.read(Buffer.alloc(length), 0, length, stats.size - length);
    const end = buffer.lastIndexOf(LF);
    if (end === -1) return undefined;
    const start = end === 0 ? 0 : buffer.lastIndexOf(LF, end - 1) + 1;
    return { line: buffer.toString('utf8', start, end), bytes: stats.size - length + end + 1 };
  } finally {
    await handle.close();
  }
}

function cursorIn(line: string, file: string): Cursor {
  const entry = cursorSchema.extend({ id: z.string() }).safeParse(tryParseJson(line)).data;
  if (entry !== undefined) return { sequence: entry.sequence, digest: entry.digest };
  throw new HubError('bad_data', `${file} is not a journal: its last line is not an entry. Choose a different file.`);
}

/** Reads the checkpoint. If it's missing or corrupt, the journal resumes from its last line and skips duplicates. */
async function readPlace(file: string): Promise<Place | undefined> {
  return placeSchema.safeParse(tryParseJson(await fsp.readFile(file, 'utf8').catch(() => ''))).data;
}

export class Journal {
  /**
   * The entries already in the journal. They are loaded only after a full resync, because sequence numbers are normally
   * enough to detect duplicates.
   */
  private known: Set<string> | undefined;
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
      journal = new Journal(file, await acquireLock(`${file}.lock`, { deadlineMs: 0, what: `the journal ${file}` }));
      const last = await lastLine(file);
      const place = await readPlace(journal.placeFile);
      const byLine = last && cursorIn(last.line, file);
      // If the process crashed after writing the journal but before writing the checkpoint, the checkpoint is stale.
      journal.cursor = place?.bytes === (last?.bytes ?? 0) ? place.cursor : byLine;
      journal.access = place?.access;
      if (place?.byId === true) journal.known = await journal.keys();
      return journal;
    } catch (error) {
      await journal?.close();
      throw toFileError(error, 'open', file);
    }
  }

  private get placeFile(): string {
    return `${this.file}.place`;
  }

  /** Appends entries, which are safely on disk by the time the promise resolves. */
  async append(entries: readonly StoredEntry[], cursor: Cursor): Promise<void> {
    const after = this.cursor?.sequence ?? 0;
    const fresh = entries.filter((each) => each.sequence > after && this.known?.has(entryKey(each)) !== true);
    await appendValues(this.file, fresh);
    for (const each of fresh) this.known?.add(entryKey(each));
    if (cursor.sequence <= after) return;
    this.cursor = cursor;
    const last = fresh.at(-1);
    const saysItself = last?.sequence === cursor.sequence && last.digest === cursor.digest;
    if (saysItself && this.known === undefined && accessKey(this.access) === '') return;
    const bytes = fs.statSync(this.file, { throwIfNoEntry: false })?.size ?? 0;
    const place: Place = { bytes, cursor, byId: this.known !== undefined, access: this.access };
    await writeFileAtomic(this.placeFile, JSON.stringify(place), { mode: PRIVATE_FILE_MODE, lockHeld: true });
  }

  /** Starts a full resync after the hub's log diverged or the read limits changed. Duplicates are skipped. */
  async reset(access: ClientAccess | undefined): Promise<void> {
    this.access = access;
    this.known = await this.keys();
    this.cursor = undefined;
  }

  async close(): Promise<void> {
    await this.lock.release();
  }

  private async keys(): Promise<Set<string>> {
    const keys = new Set<string>();
    if (!fs.existsSync(this.file)) return keys;
    let id: string | undefined;
    // Node also splits lines at U+2028, which an entry may contain, so an entry's ID and origin can end up in different
    // fragments.
    for await (const part of readline.createInterface({ input: fs.createReadStream(this.file), crlfDelay: Infinity })) {
      // Every line that ctx writes starts with the ID, so there is no need to parse the content.
      id = /^\{"id":"([A-Za-z0-9._:-]{1,128})"/.exec(part)?.[1] ?? id;
      const origin = /"origin":"([^"\\]+)"/.exec(part)?.[1];
      if (id === undefined || origin === undefined) continue;
      keys.add(entryKey({ origin, id }));
      id = undefined;
    }
    return keys;
  }
}
