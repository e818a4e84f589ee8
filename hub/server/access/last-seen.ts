/** Records the day that each client and machine last connected, across all nodes. */

import { onHubError } from '../../../core/base/errors';
import type { LogEngine } from '../../engine/log-engine';

/** Clients that connect within this interval are recorded in one command. */
const BATCH_INTERVAL_MS = 1_000;

const getToday = (): string => new Date().toISOString().slice(0, 10);

export class LastSeen {
  private readonly pendingIds = new Set<string>();
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly engine: LogEngine) {}

  record(id: string): void {
    const { clients } = this.engine;
    const clientOrMachine = clients.find(id) ?? clients.machine(id);
    if (clientOrMachine === undefined || clientOrMachine.last_seen === getToday()) return;
    this.pendingIds.add(id);
    this.timer ??= setTimeout(() => void this.write(), BATCH_INTERVAL_MS).unref();
  }

  close(): void {
    clearTimeout(this.timer);
  }

  private async write(): Promise<void> {
    this.timer = undefined;
    const ids = [...this.pendingIds];
    this.pendingIds.clear();
    // If the command fails, these clients are recorded again on the next session heartbeat.
    await this.engine.propose({ kind: 'seen', ids, day: getToday() }).catch(onHubError(() => undefined));
  }
}
