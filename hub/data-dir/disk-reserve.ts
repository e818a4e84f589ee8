/** Reserves disk space so that revoking a client and starting the hub still work when the disk is full. */

import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { getErrno } from '../../core/machine/files/file-errors';
import { PRIVATE_FILE_MODE } from '../../core/machine/files/platform';

const RESERVE_BYTES = 256 * 1024;

export class DiskReserve {
  private readonly file: string;
  private isLent = false;

  constructor(dataDir: string) {
    this.file = path.join(dataDir, 'reserve');
  }

  release(): void {
    try {
      fs.rmSync(this.file, { force: true });
    } catch (error) {
      // ENOTDIR means that the data directory's path doesn't point to a directory. The startup check reports that
      // error.
      if (getErrno(error) !== 'ENOTDIR') throw error;
    }
  }

  /**
   * Frees the reserved space while `work` runs, and prevents periodic calls to {@link replenish} from reserving it
   * again too early.
   */
  async lend(work: () => Promise<void>): Promise<void> {
    this.release();
    this.isLent = true;
    await work().finally(() => {
      this.isLent = false;
      this.replenish();
    });
  }

  /** Reserves the space, or as much of it as is available. */
  replenish(): void {
    if (this.isLent) return;
    try {
      const missingBytes = RESERVE_BYTES - (fs.statSync(this.file, { throwIfNoEntry: false })?.size ?? 0);
      // Write random bytes, because some file systems don't allocate space for zeros. Flush the file, because some file
      // systems don't allocate space until the data is flushed.
      if (missingBytes > 0)
        fs.appendFileSync(this.file, randomBytes(missingBytes), { mode: PRIVATE_FILE_MODE, flush: true });
    } catch (error) {
      // The disk is full or unresponsive. Other health checks report both conditions.
      if (getErrno(error) === undefined) throw error;
    }
  }
}
