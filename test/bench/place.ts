/**
 * The benchmarks' scratch directory. By default, it is on a real disk, because fdatasync takes no time on an in-memory
 * file system.
 */

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';

const TMPFS_MAGIC = 0x01021994;
const SHARED_MEMORY = '/dev/shm';

const isInMemory = (dir: string): boolean => fs.statfsSync(dir).type === TMPFS_MAGIC;

export class Place {
  readonly root: string;
  private readonly memory: string | undefined;

  constructor({ inMemory = false } = {}) {
    const hasMemory = fs.existsSync(SHARED_MEMORY) && isInMemory(SHARED_MEMORY);
    if (inMemory && !hasMemory) throw new Error(`${SHARED_MEMORY} is not an in-memory file system`);

    const diskParent = isInMemory(os.tmpdir()) ? path.resolve('test-output') : os.tmpdir();
    const parent = inMemory ? SHARED_MEMORY : diskParent;
    fs.mkdirSync(parent, { recursive: true });
    this.root = fs.realpathSync(fs.mkdtempSync(path.join(parent, 'ctx-bench-')));
    this.memory = hasMemory ? fs.mkdtempSync(path.join(SHARED_MEMORY, 'ctx-bench-')) : undefined;
  }

  /** Creates a directory on disk. */
  dir(name: string): string {
    return fs.mkdtempSync(path.join(this.root, `${name}-`));
  }

  /** Creates a directory on an in-memory file system. Returns `undefined` if the system has none. */
  memoryDir(name: string): string | undefined {
    return this.memory === undefined ? undefined : fs.mkdtempSync(path.join(this.memory, `${name}-`));
  }

  remove(): void {
    for (const dir of [this.root, this.memory]) {
      if (dir !== undefined) fs.rmSync(dir, { recursive: true, force: true, maxRetries: 5, retryDelay: 100 });
    }
  }
}
