/**
 * Fills a data directory with entries, using the hub's storage engine. Data is synced to disk only once, at the end, so
 * writing a million entries takes only seconds. No hub may be using the data directory.
 */

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import type { StampedEntry } from '../../core/model/entry/entry';
import { type Disk, type DiskFile, nodeDisk } from '../../hub/data-dir/disk';
import { openFileEngine } from '../../hub/engine/file-engine';
import { publish } from './entries';

const PER_COMMAND = 64;
const COMMANDS_UNDER_WAY = 16;

const unsynced = (file: DiskFile): DiskFile => ({
  read: (into, position) => file.read(into, position),
  write: (bytes, position) => file.write(bytes, position),
  truncate: (length) => file.truncate(length),
  size: () => file.size(),
  sizeAt: (path) => file.sizeAt(path),
  close: () => file.close(),
  sync: () => Promise.resolve(),
});

const unsyncedDisk: Disk = {
  ...nodeDisk,
  open: async (path, mode) => unsynced(await nodeDisk.open(path, mode)),
};

/** Writes entries numbered `first` through `last`, calling `entry` to create each one. */
export async function fillLog(
  folder: string,
  first: number,
  last: number,
  entry: (number: number) => StampedEntry,
): Promise<void> {
  fs.chmodSync(folder, 0o700);
  const warn = (message: string): never => {
    throw new Error(message);
  };
  const engine = await openFileEngine({ folder, warn, disk: unsyncedDisk });
  let next = first;
  const lane = async (): Promise<void> => {
    while (next <= last) {
      const from = next;
      next = Math.min(from + PER_COMMAND, last + 1);
      const entries = Array.from({ length: next - from }, (_, i) => entry(from + i));
      await engine.propose(publish(...entries));
    }
  };
  await Promise.all(Array.from({ length: COMMANDS_UNDER_WAY }, lane));
  await engine.close();
  if (process.platform !== 'win32') execFileSync('sync');
}
