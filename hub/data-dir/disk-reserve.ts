/** Some space, kept for what must work although the disk is full: to revoke a client, and to start a hub. */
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
      // Something else is in the place of the data directory, which its check reports.
      if (getErrno(error) !== 'ENOTDIR') throw error;
    }
  }

  /** Gives the space to the work. The regular {@link keep} must not take it back before the work is done. */
  async lend(work: () => Promise<void>): Promise<void> {
    this.release();
    this.isLent = true;
    await work().finally(() => {
      this.isLent = false;
      this.keep();
    });
  }

  /** Takes the space, or as much of it as there is. */
  keep(): void {
    if (this.isLent) return;
    try {
      const missing = RESERVE_BYTES - (fs.statSync(this.file, { throwIfNoEntry: false })?.size ?? 0);
      // Random, because some file systems need no space for zeros. Synced, because some find out only then.
      if (missing > 0) fs.appendFileSync(this.file, randomBytes(missing), { mode: PRIVATE_FILE_MODE, flush: true });
    } catch (error) {
      // The disk is full, or does not answer, which others report.
      if (getErrno(error) === undefined) throw error;
    }
  }
}
