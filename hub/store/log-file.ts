/**
 * `entries.jsonl` while the hub runs: appends each batch completely or not at all. After a failed fsync nobody knows what
 * is on disk, so nothing is appended until the next start has read the file.
 */
import { HubError, getErrorMessage } from '../../core/base/errors';
import { type AlertCause, toAlertCause, ALERTS } from '../monitoring/alerts';
import { isDiskFull, type DiskFile } from '../data-dir/disk';
import { readFully, writeFully } from '../data-dir/durable-file';

const TRIAL_BYTES = 64 * 1024;

export function createDiskFullError(cause: unknown): HubError {
  const what = `The hub's disk is full (${getErrorMessage(cause)}): nothing was stored.`;
  return new HubError('disk_full', what, { cause, advice: ALERTS.disk_full });
}

export class LogFile {
  private fault: HubError | undefined;
  /** Set while the last write found no space. */
  private full: HubError | undefined;
  /** Whether bytes were appended lazily since the last sync. */
  private unsynced = false;

  /** @param length of the file, which contains only whole acknowledged batches */
  constructor(
    private readonly file: DiskFile,
    readonly path: string,
    public length: number,
  ) {}

  get failure(): string | undefined {
    return this.fault?.message;
  }

  get alerts(): readonly AlertCause[] {
    if (this.fault !== undefined) return [toAlertCause('write_failed', this.fault)];
    return this.full === undefined ? [] : [toAlertCause('disk_full', this.full)];
  }

  /**
   * Resolves when the batch is durable. With `lazily`, resolves when the system has the bytes, and {@link flush} makes
   * them durable.
   * @throws HubError `disk_full` or `store_failed` with outcome `refused`: the file is durably as before;
   *   `store_failed` with outcome `unknown`: the store has failed
   */
  async append(batch: Uint8Array, sync?: 'lazily'): Promise<void> {
    // Unknown, not refused: the batch may be a retry, and the failed write may have left it on disk.
    if (this.fault !== undefined) throw this.fault;
    await this.checkPath();
    const size = await this.file.size();
    if (size > this.length) {
      // Another hub writes to it, and its lines must not be overwritten.
      const found = `it has ${size} bytes where ${this.length} were written`;
      throw this.fail('another process writes to it, and only one may', found);
    }
    try {
      await writeFully(this.file, batch, this.length);
    } catch (error) {
      await this.rollBack(error);
      if (isDiskFull(error)) throw (this.full = createDiskFullError(error));
      const what = `The hub could not write ${this.path} (${getErrorMessage(error)}): nothing was stored.`;
      throw new HubError('store_failed', what, { cause: error });
    }
    this.full = undefined;
    this.unsynced = true;
    if (sync !== 'lazily') await this.flush();
    this.length += batch.length;
  }

  async rewrite(work: (file: DiskFile) => Promise<void>): Promise<void> {
    await this.checkPath();
    await work(this.file);
  }

  /** Makes everything appended so far durable. @throws HubError `store_failed` with outcome `unknown` */
  async flush(): Promise<void> {
    if (this.fault !== undefined) throw this.fault;
    if (!this.unsynced) return;
    try {
      await this.file.sync();
    } catch (error) {
      throw this.fail('fdatasync failed', error);
    }
    this.unsynced = false;
  }

  /** What is written to a file that was moved or removed is lost. @throws HubError `store_failed`, outcome `unknown` */
  async checkPath(): Promise<void> {
    const what = await this.displaced().catch((error: unknown) => {
      throw this.fail('the hub cannot check whether it is still in its place', error);
    });
    if (what === undefined) return;
    const advice =
      'Before the hub is stopped, put the file back, or keep what it still serves: ctx connection listen --journal ' +
      '<file>, and later ctx hub import <file>.';
    const fact = `${this.path} ${what} while the hub has it open. Writing has stopped.`;
    throw (this.fault = new HubError('store_failed', fact, { advice, outcome: 'unknown' }));
  }

  private async displaced(): Promise<string | undefined> {
    if (!(await this.file.isAt(this.path))) return 'was removed, moved or replaced';
    const size = await this.file.size();
    return size < this.length ? `was cut to ${size} bytes where ${this.length} were written` : undefined;
  }

  /** Between two appends: whether there is space again, after one has found none. */
  async trySpace(): Promise<void> {
    if (this.full === undefined || this.fault !== undefined) return;
    try {
      await writeFully(this.file, Buffer.alloc(TRIAL_BYTES), this.length);
      this.full = undefined;
    } catch (error) {
      if (!isDiskFull(error)) throw this.fail('it cannot be written', error);
    } finally {
      await this.rollBack('a trial');
    }
  }

  /** Cuts off a failed append. A refusal promises that the batch never appears, so the cut must be durable first. */
  private async rollBack(reason: unknown): Promise<void> {
    try {
      await this.file.truncate(this.length);
      await this.file.sync();
    } catch (error) {
      throw this.fail(`a failed write (${getErrorMessage(reason)}) could not be undone`, error);
    }
  }

  /** Marks the store as failed. Only a restart, which reads the file, can find out what is on disk. */
  fail(what: string, cause: unknown): HubError {
    const fact = `${this.path}: ${what} (${getErrorMessage(cause)}). Writing has stopped.`;
    const options = { cause, outcome: 'unknown', advice: ALERTS.write_failed } as const;
    return (this.fault = new HubError('store_failed', fact, options));
  }

  async read(from: number, to: number): Promise<Uint8Array> {
    const bytes = await readFully(this.file, from, to - from).catch((cause: unknown) => {
      throw new HubError('store_failed', `${this.path} cannot be read at byte ${from}: ${getErrorMessage(cause)}`, {
        cause,
      });
    });
    if (bytes.length === to - from) return bytes;
    throw new HubError('store_failed', `${this.path} ends at byte ${from + bytes.length}, before byte ${to}.`);
  }

  close(): Promise<void> {
    return this.file.close();
  }
}
