/** Runs a step of an upgrade that needs the whole log, and writes to it. */

import { onHubError } from '../../core/base/errors';
import type { LogEngine } from '../engine/log-engine';

const RETRY_MS = 2_000;

export class UpgradeJob {
  private timer: NodeJS.Timeout | undefined;
  private isClosed = false;

  /** @param step returns whether it has finished */
  constructor(
    private readonly engine: LogEngine,
    private readonly step: () => Promise<boolean>,
    private readonly crash: (error: unknown) => void,
  ) {}

  /**
   * Call this before the hub takes requests. A single hub runs the step at once. A node has to wait for a leader, so it
   * keeps trying in the background.
   */
  async start(): Promise<void> {
    const isFinished = this.engine.nodeId === undefined && (await this.run());
    if (!isFinished) this.retryLater();
  }

  close(): void {
    this.isClosed = true;
    clearTimeout(this.timer);
  }

  private retryLater(): void {
    if (this.isClosed) return;
    const retry = async (): Promise<void> => {
      if (!(await this.run())) this.retryLater();
    };
    this.timer = setTimeout(() => void retry().catch(this.crash), RETRY_MS).unref();
  }

  private run(): Promise<boolean> {
    return this.engine
      .catchUp()
      .then(this.step)
      .catch(onHubError(() => false));
  }
}
