/** Lets tests skip timeouts and intervals, in their own process or in a child process, instead of waiting for them. */

import fs from 'node:fs';
import path from 'node:path';
import { ManualClock } from './manual-clock.cjs';
import { preloading, tempDir, until } from './processes';

/**
 * Call this in a `describe` block.
 * @returns a function that stops this process's clock until the test ends or the function is called again
 */
export function useManualClock(): () => ManualClock {
  let clock: ManualClock | undefined;
  let hasSuiteEnded = false;
  const uninstall = (): void => {
    clock?.uninstall();
    clock = undefined;
  };
  afterEach(uninstall);
  after(() => {
    hasSuiteEnded = true;
    uninstall();
  });
  return () => {
    // A test that timed out keeps running, and would leave the clock stopped for later suites.
    if (hasSuiteEnded) throw new Error('Cannot stop the clock after the suite has ended.');
    uninstall();
    clock = new ManualClock();
    clock.stop();
    return clock;
  };
}

/** Controls the clock of the child process that is started with `env`. */
export class RemoteClock {
  private readonly file = path.join(tempDir('ctx-clock'), 'command');
  readonly env = {
    ...preloading('faults/remote-clock.cjs'),
    CTX_TEST_REMOTE_CLOCK: this.file,
  };

  /** Stops the clock, moves it forward and runs the timers that come due. */
  advance(ms: number): Promise<void> {
    return this.send('advance', ms);
  }

  /** Moves the clock forward in one step, runs the timers that are due, and lets it run on. */
  jump(ms: number): Promise<void> {
    return this.send('jump', ms);
  }

  resume(): Promise<void> {
    return this.send('resume');
  }

  private async send(...command: readonly [method: keyof ManualClock, ms?: number]): Promise<void> {
    fs.writeFileSync(`${this.file}.new`, JSON.stringify(command));
    fs.renameSync(`${this.file}.new`, this.file);
    await until(`the clock has carried out "${command.join(' ')}"`, () => !fs.existsSync(this.file));
  }
}
