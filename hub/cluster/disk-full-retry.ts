/** Retries essential writes that fail because the disk is full, until space is available or the node stops. */

import { setTimeout as delay } from 'node:timers/promises';
import { HubError } from '../../core/base/errors';

const RETRY_MS = 200;

export class DiskFullRetry {
  error: HubError | undefined;
  private readonly stopController = new AbortController();

  /** @param onChange called when the disk fills up or has space again */
  constructor(
    private readonly warn: (message: string) => void,
    private readonly onChange: () => void,
  ) {}

  /** @throws any error from `work`. A `disk_full` error is thrown only if the node is stopping. */
  async run<T>(work: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        const result = await work();
        if (this.error !== undefined) {
          this.error = undefined;
          this.onChange();
        }
        return result;
      } catch (error) {
        if (!(error instanceof HubError) || error.code !== 'disk_full') throw error;
        if (this.error === undefined) this.warn(error.message);
        this.error = error;
        this.onChange();
        const { signal } = this.stopController;
        if (signal.aborted) throw error;
        await delay(RETRY_MS, undefined, { signal }).catch(() => undefined);
      }
    }
  }

  /** Stops retrying. Each task gets one last attempt. */
  stop(): void {
    this.stopController.abort();
  }
}
