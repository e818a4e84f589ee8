/** Shifts the wall clocks of individual processes with a small preloaded library, built with the system C compiler. */

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';

const SOURCE = path.resolve('test/support/faults/clock.c');

export class WrongClocks {
  private readonly library: string;

  constructor(private readonly folder: string) {
    this.library = path.join(folder, 'clock.so');
    execFileSync('cc', ['-shared', '-fPIC', '-O1', '-o', this.library, SOURCE]);
  }

  private file(name: string): string {
    return path.join(this.folder, `clock-${name}`);
  }

  /** Returns the environment variables that make a process use the named clock. */
  env(name: string): Record<string, string> {
    return { LD_PRELOAD: this.library, CTX_CLOCK: this.file(name) };
  }

  /** Sets the named clock's offset in seconds. */
  set(name: string, seconds: number): void {
    // Write atomically, so that the library never reads a partial number.
    fs.writeFileSync(`${this.file(name)}.new`, `${seconds}\n`);
    fs.renameSync(`${this.file(name)}.new`, this.file(name));
  }
}
