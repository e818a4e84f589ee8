/** Wraps a disk to inject faults: a full disk, one failed sync, or total failure. */

import type { Disk, DiskFile } from '../../../../hub/data-dir/disk';
import { errno } from '../../../support/simulated-disk';
import type { LabFaults } from './engine-lab';

export interface FaultyDisk extends LabFaults {
  readonly disk: Disk;
  /** Makes all subsequent writes fail. */
  readonly die: () => void;
  readonly revive: () => void;
  /** Closes the files that are still open, as the exit of a process does. Windows can't delete their folders. */
  readonly closeFiles: () => Promise<void>;
}

interface Switches {
  full: boolean;
  failSync: boolean;
  dead: boolean;
}

function faultyFile(file: DiskFile, on: Switches): DiskFile {
  const alive = (): void => {
    if (on.dead) throw errno('EIO');
  };
  return {
    ...file,
    write: async (bytes, position) => {
      alive();
      if (!on.full) return file.write(bytes, position);
      // On a full disk, part of the data is written before the error occurs.
      const half = bytes.subarray(0, Math.floor(bytes.length / 2));
      if (half.length < 100) throw errno('ENOSPC');
      return file.write(half, position);
    },
    sync: async () => {
      alive();
      if (!on.failSync) return file.sync();
      on.failSync = false;
      throw errno('EIO');
    },
    truncate: async (length) => {
      alive();
      return file.truncate(length);
    },
  };
}

export function faultyDisk(disk: Disk): FaultyDisk {
  const on: Switches = { full: false, failSync: false, dead: false };
  const openFiles = new Set<DiskFile>();
  const close = async (file: DiskFile): Promise<void> => {
    if (openFiles.delete(file)) await file.close();
  };
  return {
    disk: {
      ...disk,
      open: async (path, mode) => {
        if (on.dead && mode !== 'read') throw errno('EIO');
        if (on.full && mode === 'create') throw errno('ENOSPC');
        const file = await disk.open(path, mode);
        openFiles.add(file);
        return { ...faultyFile(file, on), close: () => close(file) };
      },
      stat: (path) => disk.stat(path),
      list: (folder) => disk.list(folder),
      makeFolder: (path) => disk.makeFolder(path),
      rename: async (from, to) => {
        if (on.dead) throw errno('EIO');
        return disk.rename(from, to);
      },
    },
    fillDisk: () => (on.full = true),
    freeSpace: () => (on.full = false),
    failNextSync: () => (on.failSync = true),
    die: () => (on.dead = true),
    revive: () => (on.dead = false),
    closeFiles: async () => {
      await Promise.all([...openFiles].map(close));
    },
  };
}
