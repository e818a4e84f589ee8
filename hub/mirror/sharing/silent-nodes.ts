/**
 * Measures for how long each other node has been silent, on this node's monotonic clock. Nothing about it is logged.
 */

import type { LogEngine } from '../../engine/log-engine';

/** Long enough for a restart or an upgrade. */
export const TAKEOVER_AFTER_MS = 3 * 60_000;

/** Another node that runs a mirror or follows an organization. */
export interface RunnerNode {
  /** Unknown once it has left. */
  readonly address: string | undefined;
  readonly silent: boolean;
}

/** Completes "Run this command on …". */
export const nameRunner = (node: RunnerNode | undefined): string =>
  node?.address === undefined ? 'the node that runs the mirror' : `node ${node.address}`;

export class SilentNodes {
  private readonly silentSince = new Map<string, number>();

  constructor(private readonly engine: Pick<LogEngine, 'listRunningNodes' | 'status'>) {}

  /** Call this every few seconds. */
  observe(runners: Iterable<string>): void {
    const nodes = this.engine.listRunningNodes?.() ?? [];
    const live = new Set(nodes.filter(({ isLive }) => isLive).map(({ id }) => id));
    // If this node is cut off from the cluster, every other node seems silent, so none is treated as such.
    const silent = new Set(this.engine.status().mayBeBehind === true ? [] : [...runners].filter((id) => !live.has(id)));
    for (const id of this.silentSince.keys()) if (!silent.has(id)) this.silentSince.delete(id);
    for (const id of silent) if (!this.silentSince.has(id)) this.silentSince.set(id, performance.now());
  }

  /** Whether a node has been removed, or silent for so long that its mirrors should be taken over. */
  isGone(id = ''): boolean {
    const sinceMs = this.silentSince.get(id);
    if (sinceMs === undefined) return false;
    // A cluster lists its stopped members too. PostgreSQL doesn't.
    const isRemoved = this.engine.status().engine === 'raft' && this.findAddress(id) === undefined;
    return isRemoved || performance.now() - sinceMs >= TAKEOVER_AFTER_MS;
  }

  describe(id = ''): RunnerNode {
    return { address: this.findAddress(id), silent: this.silentSince.has(id) };
  }

  private findAddress(id: string | undefined): string | undefined {
    return this.engine.listRunningNodes?.().find((node) => node.id === id)?.address;
  }
}
