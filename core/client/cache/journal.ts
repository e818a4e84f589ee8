/**
 * A journal stores every entry of a hub as a whole line of JSON, appended and fsynced on arrival. `ctx hub import`
 * reads it. After any interruption, a journal continues where it ended. Only one process at a time writes it.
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
 * Stored beside the journal when its last line does not show how far it has read. Either some types were held back, or
 * entries arrive again that the file already has (`byId`), because the hub was restored or now grants other access.
 */
const placeSchema = z.object({
  bytes: z.int().min(0),
  cursor: cursorSchema,
  byId: z.boolean(),
  access: reportedAccessSchema.optional(),
});
type Place = z.infer<typeof placeSchema>;

/** The last complete line, and the length up to its end. The next append removes what follows. */
async function lastLine(file: string): Promise<{ readonly line: string; readonly bytes: number } | undefined> {
  if (!fs.existsSync(file)) return undefined;
  const { handle, stats } = await openRegularFile(file, fs.constants.O_RDONLY);
  try {
    // No line is longer than a message of the hub.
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
  throw new HubError('bad_data', `${file} is not a journal: its last line is not an entry. Name another file.`);
}

/** If there is none, or it is damaged, the last line counts, and entries that arrive again are recognized. */
async function readPlace(file: string): Promise<Place | undefined> {
  return placeSchema.safeParse(tryParseJson(await fsp.readFile(file, 'utf8').catch(() => ''))).data;
}

export class Journal {
  /** Set after a restart from the beginning: the entries in the file. Otherwise the sequences are enough. */
  private known: Set<string> | undefined;
  /** What the hub let this client read when the journal was written; absent = everything. */
  access: ClientAccess | undefined;
  cursor: Cursor | undefined;

  private constructor(
    private readonly file: string,
    private readonly lock: FileLock,
  ) {}

  /** @throws HubError `locked` while another process writes the journal, `bad_data` when the file is not a journal */
  static async open(file: string): Promise<Journal> {
    let journal: Journal | undefined;
    try {
      journal = new Journal(file, await acquireLock(`${file}.lock`, { deadlineMs: 0, what: `the journal ${file}` }));
      const last = await lastLine(file);
      const place = await readPlace(journal.placeFile);
      const byLine = last && cursorIn(last.line, file);
      // After a kill between the two writes, the last line is ahead of the stored place.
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

  /** Durable when it resolves. */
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

  /** For a hub with a new history, or with wider access. Entries that arrive again are recognized. */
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
    // Node also ends a line at U+2028, which a text may have. So the project can be in a later part than the id.
    for await (const part of readline.createInterface({ input: fs.createReadStream(this.file), crlfDelay: Infinity })) {
      // Every line that ctx writes begins with the id, so there is no need to parse the content.
      id = /^\{"id":"([A-Za-z0-9._:-]{1,128})"/.exec(part)?.[1] ?? id;
      const origin = /"origin":"([^"\\]+)"/.exec(part)?.[1];
      if (id === undefined || origin === undefined) continue;
      keys.add(entryKey({ origin, id }));
      id = undefined;
    }
    return keys;
  }
}
