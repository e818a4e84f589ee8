/**
 * Serves web UI queries from an index that is kept in sync with the log. On most hubs the web UI is rarely open, so the
 * worker thread starts on the first query and stops when idle. The index is a cache: missing entries are loaded from
 * the log, newest first.
 */
import fs from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { canRead, type ReadFilter } from '../../core/protocol/read-access';
import type { StoredEntry } from '../../core/entry/entry';
import { HubError, onHubError } from '../../core/base/errors';
import type { Cursor } from '../../core/protocol/log-line';
import type { EntryList, EntryQuery, Overview, ProjectRow, EntryDetail } from '../../core/protocol/web-api';
import { isValidEntry } from '../../core/sync/validate-incoming';
import type { AlertCause } from '../monitoring/alerts';
import { readFreeBytes } from '../data-dir/disk';
import { concatLines, type LogLine, type LogReader } from '../store/log-reader';
import type { AgentSearch } from './entry-index';
import { IndexWorker } from './worker-client';

/** The number of log bytes indexed per step. An incoming query waits for at most one step. */
const PAGE_BYTES = 256 * 1024;
const SLICE = 200;
/** The number of new entries to batch per worker message. One message per entry would slow down publishing. */
const MAX_FRESH = 256;
/**
 * How long a query waits for indexing. If indexing takes longer, the response omits the newest entries and is marked
 * incomplete.
 */
const MAX_WAIT_MS = 2_000;
const FREE_BYTES = 128 * 1024 * 1024;
const IDLE_MS = 10 * 60_000;
/** How often indexing is retried after a failure, so that the alert clears even if no user has the web UI open. */
const RETRY_MS = 30_000;
const STILL_READING = 'The hub is still indexing, so some entries are missing. Try again in a minute.';

export interface WebReader extends ReadFilter {
  /** Whether the reader is an operator. Operators can open hidden entries by number in order to unhide them. */
  readonly isOperator: boolean;
}

interface IndexParts {
  /** The index file's path. Files with the same name plus a suffix also belong to the index. */
  readonly file: string;
  readonly log: LogReader;
  readonly hidden: ReadonlySet<number>;
  /** Reports a non-fatal error that leaves the web UI's results incomplete. */
  readonly warn: (error: unknown) => void;
  /** Raises the health alert for an unusable index, or clears it. */
  readonly report: (cause: AlertCause | undefined) => void;
}

export class IndexService {
  private readonly thread: IndexWorker;
  /** How far the index has read the log, or undefined if not known yet. */
  private cursor: Cursor | undefined;
  /** Entries before this sequence number are not in the index yet. */
  private first = 1;
  /** The number of older entries to backfill in the next step. */
  private slice = SLICE;
  private reading: Promise<void> | undefined;
  private filling: Promise<void> | undefined;
  /** Whether the web UI is in use. */
  private isAsked = false;
  private isClosed = false;
  private readonly unsubscribe: () => void;
  private readonly idle: NodeJS.Timeout;
  private retry: NodeJS.Timeout | undefined;

  constructor(private readonly parts: IndexParts) {
    const { file, log, warn } = parts;
    this.thread = new IndexWorker(file, (error) => {
      this.cursor = undefined;
      warn(error);
    });
    this.idle = setInterval(() => void this.rest(), IDLE_MS).unref();
    this.unsubscribe = log.onCommit((lines) => {
      const behind = log.head().sequence - (this.cursor?.sequence ?? 0);
      const isDue = this.thread.isRunning && behind >= MAX_FRESH;
      // Redacted text must not remain in the index file.
      if (isDue || (lines.some(({ type }) => type === 'mark') && fs.existsSync(file))) void this.read();
    });
    // The hub may have been killed after a redaction but before the index was updated.
    if (fs.existsSync(file)) void this.read();
  }

  async list(question: EntryQuery, reader: ReadFilter): Promise<EntryList> {
    const found = await this.answer(() => this.thread.call('list', question, reader));
    const { log, hidden } = this.parts;
    const incomplete = this.first > 1 || (this.cursor?.sequence ?? 0) < log.head().sequence;
    const rows = found.rows.filter(({ sequence }) => !hidden.has(sequence));
    const first = rows[0]?.sequence === found.first?.sequence ? found.first : undefined;
    return { ...found, rows, first, incomplete, partial: incomplete };
  }

  /** Returns an entry's details, or `undefined` if it doesn't exist or the reader can't read it. */
  async entry(sequence: number, reader: WebReader): Promise<EntryDetail | undefined> {
    const { log, hidden } = this.parts;
    const isHidden = hidden.has(sequence);
    if (sequence < 1 || sequence > log.head().sequence || (isHidden && !reader.isOperator)) return undefined;
    const [stored] = await log.readAfter(sequence - 1, 1);
    if (stored?.sequence !== sequence) return undefined;
    const entry = JSON.parse(Buffer.from(stored.bytes).toString('utf8')) as StoredEntry;
    if (!isValidEntry(entry) || !canRead(reader, entry)) return undefined;
    return this.answer(() => this.thread.call('entry', entry, isHidden, reader));
  }

  projects(reader: ReadFilter): Promise<readonly Omit<ProjectRow, 'people'>[]> {
    return this.answer(() => this.thread.call('projects', Date.now(), reader));
  }

  overview(reader: ReadFilter): Promise<Overview> {
    return this.answer(() => this.thread.call('overview', Date.now(), reader));
  }

  /** Searches or fetches entries for an agent. @throws HubError see {@link EntryIndex.whole} */
  async queryForAgent(asked: AgentSearch | readonly string[], reader: ReadFilter): Promise<string> {
    const { text, sequences } = await this.answer(() =>
      'query' in asked ? this.thread.call('find', asked, reader) : this.thread.call('whole', asked, reader),
    );
    // An entry may have been hidden while the query was running.
    if (sequences.some((sequence) => this.parts.hidden.has(sequence))) throw new HubError('going_away', STILL_READING);
    return this.first > 1 ? `${text}\n\n${STILL_READING}` : text;
  }

  async close(): Promise<void> {
    this.isClosed = true;
    clearInterval(this.idle);
    clearTimeout(this.retry);
    this.unsubscribe();
    // Let pending writes finish, because an interrupted transaction would need a rollback on the next start.
    await Promise.all([this.reading, this.filling]);
    await this.thread.close();
  }

  /** Runs a query, rebuilding the index if it is corrupt or was deleted. */
  private answer<T>(ask: () => Promise<T>): Promise<T> {
    const again = (): Promise<T> => {
      this.cursor = undefined;
      return this.follow().then(ask);
    };
    return this.follow().then(ask).catch(onHubError(again, 'io_failed'));
  }

  private async follow(): Promise<void> {
    const isFirst = !this.isAsked;
    this.isAsked = true;
    this.idle.refresh();
    const read = this.read();
    const enough = isFirst ? read.then(() => this.filling) : read;
    await Promise.race([enough, delay(MAX_WAIT_MS, undefined, { ref: false })]);
    if (this.cursor === undefined) await read;
  }

  /** Stops the worker thread if it is idle. */
  private async rest(): Promise<void> {
    this.isAsked = false;
    if (this.reading !== undefined || this.filling !== undefined) return;
    this.cursor = undefined;
    await this.thread.rest();
  }

  /** Indexes new entries. Older entries are backfilled in the background. */
  private read(): Promise<void> {
    this.reading ??= this.quietly(this.takeNew().then(() => this.parts.report(undefined))).finally(() => {
      this.reading = undefined;
      this.filling ??= this.quietly(this.fillOlder()).finally(() => {
        this.filling = undefined;
        if (!this.isAsked) void this.rest();
      });
    });
    return this.reading;
  }

  /**
   * Ignores errors that the hub already reports, such as an unreadable log or a full disk. The web UI continues to show
   * the entries that are already indexed.
   */
  private quietly(work: Promise<void>): Promise<void> {
    return work.catch(onHubError(() => undefined)).catch(this.parts.warn);
  }

  /**
   * Waits for an index update. A failed update raises an alert, because searches would otherwise silently miss entries.
   */
  private async monitor<T>(change: Promise<T>): Promise<T> {
    try {
      return await change;
    } catch (error) {
      // A full disk has its own alert.
      if (error instanceof HubError && error.code !== 'going_away' && error.code !== 'disk_full') {
        const { file, report } = this.parts;
        report({ name: 'search_index', what: `The search index ${file} is unusable. ${error.fact}` });
        clearTimeout(this.retry);
        this.retry = setTimeout(() => void this.read(), RETRY_MS).unref();
      }
      throw error;
    }
  }

  private async takeNew(): Promise<void> {
    const { log } = this.parts;
    let cursor = (this.cursor ??= await this.open());
    while (cursor.sequence < log.head().sequence && !this.isClosed) {
      const lines = await log.readAfter(cursor.sequence, PAGE_BYTES);
      const last = lines.at(-1);
      if (last === undefined) return;
      const next = { sequence: last.sequence, digest: last.digest };
      const taken = await this.monitor(this.thread.call('take', cursor.sequence, next, this.visible(lines)));
      this.cursor = taken === 'taken' ? next : undefined;
      cursor = this.cursor ??= await this.open();
    }
  }

  private async open(): Promise<Cursor> {
    const { log } = this.parts;
    // Pause backfilling while the index is reset.
    this.first = 1;
    await this.filling;
    const { cursor, first } = await this.monitor(this.thread.call('open'));
    this.first = first;
    if (cursor !== undefined && (await log.knows(cursor))) return cursor;
    const head = log.head();
    const marks = (await log.marks()).filter(({ sequence }) => sequence <= head.sequence);
    await this.monitor(this.thread.call('begin', head, concatLines(marks)));
    this.first = head.sequence + 1;
    // Index the newest entries now, so that the first response includes them.
    await this.fillSome();
    return head;
  }

  private async fillOlder(): Promise<void> {
    while (this.first > 1 && !this.isClosed) {
      // Leave the remaining disk space for the log.
      if ((await readFreeBytes(path.dirname(this.parts.file))) < FREE_BYTES) return;
      await this.fillSome();
    }
  }

  private async fillSome(): Promise<void> {
    const { first, slice } = this;
    const after = Math.max(0, first - 1 - slice);
    const lines = await this.parts.log.readAfter(after, PAGE_BYTES);
    if (slice > 1 && (lines.at(-1)?.sequence ?? 0) < first - 1) {
      // These entries are too large to read in one step.
      this.slice = Math.ceil(slice / 2);
      return this.fillSome();
    }
    await this.monitor(this.thread.call('fill', this.visible(lines.filter(({ sequence }) => sequence < first))));
    if (this.first === first) this.first = after + 1;
    this.slice = Math.min(SLICE, 2 * slice);
  }

  private visible(lines: readonly LogLine[]): Uint8Array {
    return concatLines(lines.filter(({ sequence }) => !this.parts.hidden.has(sequence)));
  }
}
