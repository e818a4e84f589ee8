/**
 * Erases the replies on entries that were redacted without them. Version 0.12.0 didn't know which entry a reply is on,
 * so a hub that was rolled back to it left such replies behind. `HiddenEntries` withholds them from the start.
 */

import { onHubError } from '../../core/base/errors';
import { eraseNotesOf } from '../engine/erase-notes';
import type { HiddenEntries } from '../engine/hidden-entries';
import type { LogEngine } from '../engine/log-engine';
import type { LogSummary } from '../engine/log-summary';
import { FOLLOW_UP_ERASURE } from '../engine/write-notes';

const RETRY_MS = 2_000;

export class LeftoverReplies {
  private timer: NodeJS.Timeout | undefined;
  private isClosed = false;

  constructor(
    private readonly engine: LogEngine,
    private readonly summary: LogSummary,
    private readonly hiddenEntries: HiddenEntries,
    private readonly crash: (error: unknown) => void,
  ) {}

  /**
   * Call this before the hub takes requests. A single hub erases them at once. A node has to wait for a leader, so it
   * keeps trying in the background.
   */
  async start(): Promise<void> {
    const isErased = this.engine.nodeId === undefined && (await this.erase());
    if (!isErased) this.retryLater();
  }

  close(): void {
    this.isClosed = true;
    clearTimeout(this.timer);
  }

  private retryLater(): void {
    if (this.isClosed) return;
    const retry = async (): Promise<void> => {
      if (!(await this.erase())) this.retryLater();
    };
    this.timer = setTimeout(() => void retry().catch(this.crash), RETRY_MS).unref();
  }

  /** @returns whether none are left */
  private async erase(): Promise<boolean> {
    const { engine, summary, hiddenEntries } = this;
    const isCurrent = await engine.catchUp().then(
      () => true,
      onHubError(() => false),
    );
    if (!isCurrent) return false;

    const versions = hiddenEntries.listRedactedWithReplies();
    if (versions.length === 0) return true;
    const { warning } = await eraseNotesOf({ engine, summary, ...FOLLOW_UP_ERASURE }, versions);
    return warning === undefined;
  }
}
