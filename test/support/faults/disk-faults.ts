/** Injects disk faults into real processes with a small preloaded library, built with the system C compiler. */

import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';

const SOURCE = path.resolve('test/support/faults/disk-faults.c');

export interface DiskFaults {
  /** The environment variables that enable disk faults in a process. */
  readonly env: Record<string, string>;
  /** Sets the active fault. The commands are listed in disk-faults.c. */
  readonly command: (command: string) => void;
  /** Whether a one-time fault has occurred. */
  readonly happened: () => boolean;
  readonly clear: () => void;
}

/** Returns the reason disk fault injection is unavailable on this machine, or undefined. */
export function diskFaultsImpossible(): string | undefined {
  if (process.platform !== 'linux') return 'needs Linux (LD_PRELOAD)';
  return spawnSync('cc', ['--version']).error === undefined ? undefined : 'needs a C compiler (cc)';
}

export function diskFaults(folder: string): DiskFaults {
  const library = path.join(folder, 'disk-faults.so');
  const commandFile = path.join(folder, 'disk-faults.command');
  execFileSync('cc', ['-shared', '-fPIC', '-O1', '-o', library, SOURCE, '-ldl']);
  return {
    env: { LD_PRELOAD: library, CTX_DISK_FAULTS: commandFile },
    command: (command) => {
      // Write atomically, so that the library never reads a partial command.
      fs.writeFileSync(`${commandFile}.new`, `${command}\n`);
      fs.renameSync(`${commandFile}.new`, commandFile);
    },
    happened: () => !fs.existsSync(commandFile),
    clear: () => fs.rmSync(commandFile, { force: true }),
  };
}
