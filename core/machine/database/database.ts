/**
 * A SQLite file that any number of processes can read and write, even on a network drive. Each call reopens the file
 * and runs one short transaction under our own lock, so a killed process or a deleted or replaced file doesn't affect
 * other processes.
 *
 *     const schema = { version: 1, statements: 'create table notes (text)' };
 *     const notes = new Database({ file, resourceName: 'the notes', schema });
 *     await notes.write((sql) => sql.run('insert into notes values (?)', 'hello'));
 *     await notes.read((sql) => sql.all('select text from notes'));
 */

import fs from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { HubError } from '../../base/errors';
import { SerialQueue } from '../../base/serial-queue';
import { rethrowFileError, getErrno, toFileError, withFileErrors } from '../files/file-errors';
import { withLock } from '../files/file-lock';
import { loadSqlite } from '../files/node-features';
import { createPrivateDir, nowMs, PRIVATE_FILE_MODE } from '../files/platform';
import { isReadOnlyError, openSqlite, type Sqlite } from './sqlite';

export interface Schema {
  /** Stored in the file. A file with a higher version is refused. */
  readonly version: number;
  /** Creates the tables in a new file. */
  readonly statements: string;
  /** Converts a file with a lower version, in the transaction that first opens it. */
  readonly upgrade?: (sql: Sqlite, version: number) => void;
}

export interface DatabaseOptions {
  readonly file: string;
  /** The database's name in messages, such as `the local cache`. */
  readonly resourceName: string;
  readonly schema: Schema;
  /** Called after a corrupt file was deleted and replaced with an empty one. */
  readonly onCorrupt?: (() => void) | undefined;
}

const isSqliteError = (error: unknown): error is Error => getErrno(error) === 'ERR_SQLITE_ERROR';

const isCorruptionError = (error: unknown): boolean =>
  isSqliteError(error) && /malformed|not a database|unsupported file format/.test(error.message);

/**
 * The disk is considered full if it has less than this much free space. SQLite itself may report only a generic I/O
 * error, and by then it has rolled back the transaction, which frees the space that the transaction took.
 */
const MIN_FREE_BYTES = 32 * 1024 * 1024;

function isDiskFull(file: string): boolean {
  const { bavail, bsize, files, ffree } = fs.statfsSync(path.dirname(file));
  return bavail * bsize < MIN_FREE_BYTES || (files > 0 && ffree === 0);
}

function toDatabaseError(error: Error, verb: string, file: string): HubError {
  const isIoError = error.message.includes('disk I/O');
  if (error.message.includes('is full') || (isIoError && isDiskFull(file)))
    return toFileError(Object.assign(new Error(error.message), { code: 'ENOSPC' }), verb, file);
  if (!isIoError) return toFileError(error, verb, file);
  // SQLite hides the system's error code, so name the limits that the free space doesn't show.
  const advice =
    'The disk may be full or failing. Check its free space, your quota and the file size limit (ulimit -f).';
  return new HubError('io_failed', `Cannot ${verb} ${file}: a read or write failed.`, { cause: error, advice });
}

/** Loads SQLite before its first use. If loading fails, the first use reports the error. */
export function preloadDatabase(): void {
  try {
    loadSqlite();
  } catch {
    // Local entries don't need a database.
  }
}

/** How often to poll the lock. The interval is short because transactions finish quickly. */
const LOCK_POLL_MS = 8;
/** How long to wait for the lock. The timeout is generous because many processes may be waiting on a busy machine. */
const LOCK_TIMEOUT_MS = 30_000;
/** After using the file continuously for this long, a process yields to other processes. */
const BURST_MS = 100;

interface TransactionQueue {
  /** This process's pending transactions. Waiting in this queue is faster than polling the file lock. */
  readonly queue: SerialQueue;
  /** When the current burst of transactions began, according to this process's clock. */
  burstStartMs: number;
}

/** This process's transaction queue for each file. */
const queuesByFile = new Map<string, TransactionQueue>();

export class Database {
  private readonly options: DatabaseOptions;

  constructor(options: DatabaseOptions) {
    this.options = options;
  }

  /**
   * Runs `work` in one atomic transaction, which is durable when the promise resolves.
   * @throws HubError `disk_full`, `cannot_create`, `io_failed` or `locked`, or any error from `work`
   */
  async write<T>(work: (sql: Sqlite) => T): Promise<T> {
    const { file } = this.options;
    await createPrivateDir(path.dirname(file)).catch(rethrowFileError('create', path.dirname(file)));
    return this.enqueue(() => this.withLock(() => this.runTransaction(work)));
  }

  /**
   * Runs a query.
   * @returns `undefined` if the file doesn't exist yet
   * @throws HubError, like {@link write}
   */
  async read<T>(work: (sql: Sqlite) => T): Promise<T | undefined> {
    const { file } = this.options;
    if (!fs.existsSync(file)) return undefined;
    return this.enqueue(async () => {
      let hasLock = false as boolean;
      try {
        return await this.withLock(() => {
          hasLock = true;
          return fs.existsSync(file) ? this.runTransaction(work) : undefined;
        });
      } catch (error) {
        // On a full or read-only disk, no process can lock or change the file, so read the file without the lock unless
        // an earlier write was interrupted.
        const isReadOnlyDisk =
          error instanceof HubError &&
          (error.code === 'cannot_create' || (!hasLock && getErrno(error.cause) !== undefined));
        if (!isReadOnlyDisk || fs.existsSync(`${file}-journal`)) throw error;
        return this.readWithoutLock(work, error);
      }
    });
  }

  async remove(): Promise<void> {
    const { file } = this.options;
    if (!fs.existsSync(file) && !fs.existsSync(`${file}-journal`)) return;
    await this.enqueue(() => this.withLock(() => this.deleteFiles()));
  }

  /**
   * Runs `work` after this process's earlier transactions on the file. A long burst pauses, so that others get the
   * lock.
   */
  private async enqueue<T>(work: () => Promise<T>): Promise<T> {
    const { file } = this.options;
    const fileQueue = queuesByFile.get(file) ?? { queue: new SerialQueue(), burstStartMs: nowMs() };
    queuesByFile.set(file, fileQueue);
    const result = fileQueue.queue.run(async () => {
      if (nowMs() - fileQueue.burstStartMs > BURST_MS) {
        await delay(2 * LOCK_POLL_MS);
        fileQueue.burstStartMs = nowMs();
      }
      return work();
    });
    // The burst ends if no other transaction is queued within `LOCK_POLL_MS` after this one finishes.
    const drainPromise = fileQueue.queue.settled();
    void drainPromise.then(() =>
      setTimeout(() => fileQueue.queue.settled() === drainPromise && queuesByFile.delete(file), LOCK_POLL_MS).unref(),
    );
    return result;
  }

  private withLock<T>(work: () => T): Promise<T> {
    const { file, resourceName } = this.options;
    // Fail before a lock or an empty file is created.
    loadSqlite();
    const options = { resourceName, pauseMs: LOCK_POLL_MS, timeoutMs: LOCK_TIMEOUT_MS };
    return withLock(`${file}-lock`, options, () => Promise.resolve(work()));
  }

  /** @param writeError why the file can't be changed */
  private readWithoutLock<T>(work: (sql: Sqlite) => T, writeError: HubError): T {
    return this.withOpenFile(true, (sql) => {
      try {
        if (this.readVersion(sql) === this.options.schema.version) return work(sql);
      } catch (error) {
        if (!isReadOnlyError(error)) throw error;
      }
      throw new HubError(writeError.code, `Cannot upgrade ${this.options.resourceName}. ${writeError.problem}`, {
        cause: writeError,
        advice: 'Run "ctx sync" once with permission to write to that file.',
      });
    });
  }

  private runTransaction<T>(work: (sql: Sqlite) => T): T {
    try {
      return this.withOpenFile(false, (sql) => this.runInTransaction(sql, work));
    } catch (error) {
      if (!isCorruptionError(error)) throw error;
      this.discardCorruptFile();
      return this.withOpenFile(false, (sql) => this.runInTransaction(sql, work));
    }
  }

  private withOpenFile<T>(isReadOnly: boolean, work: (sql: Sqlite) => T): T {
    const { file } = this.options;
    let sql: Sqlite | undefined;
    try {
      // Create the file ourselves, because SQLite would make it readable by other users.
      if (!isReadOnly) fs.closeSync(fs.openSync(file, 'a', PRIVATE_FILE_MODE));
      sql = openSqlite(file, isReadOnly);
      return work(sql);
    } catch (error) {
      // `runTransaction` recovers from corruption by replacing the file.
      if (isCorruptionError(error) && !isReadOnly) throw error;
      const isStorageError = isSqliteError(error) || getErrno(error) !== undefined;
      if (!isStorageError) throw error;
      throw toDatabaseError(error as Error, isReadOnly ? 'read' : 'use', file);
    } finally {
      sql?.close();
    }
  }

  private runInTransaction<T>(sql: Sqlite, work: (sql: Sqlite) => T): T {
    // Overwrite deleted text, so that it doesn't remain in the database file.
    sql.exec('pragma secure_delete = on; begin immediate');
    this.migrate(sql);
    const result = work(sql);
    sql.exec('commit');
    return result;
  }

  /** @returns 0 for a new file */
  private readVersion(sql: Sqlite): number {
    const { schema, file } = this.options;
    const version = Number(sql.all('pragma user_version')[0]?.['user_version']);
    if (version > schema.version) {
      throw new HubError('config', `${file} was written by a newer version of ctx.`, { advice: 'Upgrade ctx.' });
    }
    return version;
  }

  private migrate(sql: Sqlite): void {
    const { schema } = this.options;
    const version = this.readVersion(sql);
    if (version === schema.version) return;
    if (version === 0) sql.exec(schema.statements);
    else schema.upgrade?.(sql, version);
    sql.exec(`pragma user_version = ${schema.version}`);
  }

  /** Deletes a corrupt file. No backup is kept, because later retractions couldn't erase text from a backup. */
  private discardCorruptFile(): void {
    this.deleteFiles();
    this.options.onCorrupt?.();
  }

  /**
   * Deletes the database and its rollback journal, because a journal left by a killed process also contains entry text.
   */
  private deleteFiles(): void {
    const { file } = this.options;
    for (const name of [file, `${file}-journal`])
      withFileErrors('delete', file, () => fs.rmSync(name, { force: true }));
  }
}
