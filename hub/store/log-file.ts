/**
 * The open `entries.jsonl` file. Appends each batch atomically. After a failed fsync the on-disk state is unknown, so
 * all further appends fail until a restart rereads the file.
 */

import { HubError, getErrorMessage } from '../../core/base/errors';
import { isDiskFull, type DiskFile } from '../data-dir/disk';
import { readFully, writeFully } from '../data-dir/durable-file';
import { type AlertCause, toAlertCause, ALERTS } from '../monitoring/alerts';

const PROBE_BYTES = 64 * 1024;

export function createDiskFullError(cause: unknown): HubError {
  const message = `The hub's disk is full (${getErrorMessage(cause)}). Nothing was stored.`;
  return new HubError('disk_full', message, { cause, advice: ALERTS.disk_full });
}

export class LogFile {
  private fatalError: HubError | undefined;
  /** Set if the last write failed because the disk was full. */
  private diskFullError: HubError | undefined;
  /** Whether bytes were appended lazily since the last sync. */
  private hasUnsyncedBytes = false;

  /** @param length the file's length. The file must contain only complete, acknowledged batches. */
  constructor(
    private readonly file: DiskFile,
    readonly path: string,
    public length: number,
  ) {}

  get failure(): string | undefined {
    return this.fatalError?.message;
  }

  get alerts(): readonly AlertCause[] {
    if (this.fatalError !== undefined) return [toAlertCause('write_failed', this.fatalError)];
    return this.diskFullError === undefined ? [] : [toAlertCause('disk_full', this.diskFullError)];
  }

  /**
   * Appends a batch and resolves once it is durable. With `lazily`, skips the fsync until the next {@link flush}.
   * @throws HubError `disk_full` or `store_failed`. With outcome `refused`, the append was durably rolled back. With
   *   outcome `unknown`, the store has failed.
   */
  async append(batch: Uint8Array, sync?: 'lazily'): Promise<void> {
    // The outcome is `unknown`, not `refused`: this may be a retry of a batch that the failed write left on disk.
    if (this.fatalError !== undefined) throw this.fatalError;
    const size = await this.checkPath();
    if (size > this.length) {
      // Another hub is writing to the file. Don't overwrite its lines.
      const sizeMismatch = `expected ${this.length} bytes but found ${size}`;
      throw this.fail('another process is writing to this file', sizeMismatch);
    }

    try {
      await writeFully(this.file, batch, this.length);
    } catch (error) {
      await this.rollBack(error);
      if (isDiskFull(error)) {
        this.diskFullError = createDiskFullError(error);
        throw this.diskFullError;
      }
      const message = `The hub could not write ${this.path} (${getErrorMessage(error)}). Nothing was stored.`;
      throw new HubError('store_failed', message, { cause: error });
    }

    this.diskFullError = undefined;
    this.hasUnsyncedBytes = true;
    if (sync !== 'lazily') await this.flush();
    this.length += batch.length;
  }

  async rewrite(work: (file: DiskFile) => Promise<void>): Promise<void> {
    await this.checkPath();
    await work(this.file);
  }

  /**
   * Makes everything appended so far durable.
   * @throws HubError `store_failed` with outcome `unknown`
   */
  async flush(): Promise<void> {
    if (this.fatalError !== undefined) throw this.fatalError;
    if (!this.hasUnsyncedBytes) return;
    try {
      await this.file.sync();
    } catch (error) {
      throw this.fail('fdatasync failed', error);
    }
    this.hasUnsyncedBytes = false;
  }

  /**
   * Checks that the file hasn't been moved or deleted, because further writes to such a file would be lost.
   * @returns the file's size
   * @throws HubError `store_failed`, outcome `unknown`
   */
  async checkPath(): Promise<number> {
    const size = await this.file.sizeAt(this.path).catch((error: unknown) => {
      throw this.fail('cannot check whether the file is still in place', error);
    });
    if (size !== undefined && size >= this.length) return size;

    const problem =
      size === undefined ? 'was removed, moved or replaced' : `was truncated from ${this.length} to ${size} bytes`;
    const advice =
      'Before you stop the hub, put the file back, or save the entries it can still serve: ctx connection listen --journal ' +
      '<file>. You can import them later with ctx hub import <file>.';
    const message = `${this.path} ${problem} while the hub had it open. Writing has stopped.`;
    this.fatalError = new HubError('store_failed', message, { advice, outcome: 'unknown' });
    throw this.fatalError;
  }

  /** Probes whether a full disk has space again. Must not run concurrently with an append. */
  async probeFreeSpace(): Promise<void> {
    if (this.diskFullError === undefined || this.fatalError !== undefined) return;
    try {
      await writeFully(this.file, Buffer.alloc(PROBE_BYTES), this.length);
      this.diskFullError = undefined;
    } catch (error) {
      if (!isDiskFull(error)) throw this.fail('cannot write to the file', error);
    } finally {
      await this.rollBack('free space probe');
    }
  }

  /**
   * Durably removes the bytes of a failed append. The hub guarantees that a rejected batch never appears in the log.
   */
  private async rollBack(reason: unknown): Promise<void> {
    try {
      await this.file.truncate(this.length);
      await this.file.sync();
    } catch (error) {
      throw this.fail(`could not roll back a failed write (${getErrorMessage(reason)})`, error);
    }
  }

  /** Marks the store as failed. The file's contents remain unknown until the hub restarts and rereads the file. */
  fail(problem: string, cause: unknown): HubError {
    const message = `${this.path}: ${problem} (${getErrorMessage(cause)}). Writing has stopped.`;
    const options = { cause, outcome: 'unknown', advice: ALERTS.write_failed } as const;
    this.fatalError = new HubError('store_failed', message, options);
    return this.fatalError;
  }

  async read(start: number, end: number): Promise<Uint8Array> {
    const bytes = await readFully(this.file, start, end - start).catch((cause: unknown) => {
      throw new HubError('store_failed', `Cannot read ${this.path} at byte ${start}: ${getErrorMessage(cause)}`, {
        cause,
      });
    });
    if (bytes.length === end - start) return bytes;
    throw new HubError('store_failed', `${this.path} ends at byte ${start + bytes.length}, before byte ${end}.`);
  }

  close(): Promise<void> {
    return this.file.close();
  }
}
