/** Moves a sync client off a node that responds, but is cut off from its cluster's leader. */

import { setTimeout as delay } from 'node:timers/promises';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import type { Random } from '../../base/program-io';
import { pickBackoffMs } from '../../model/sync/reconnect-backoff';
import type { Connection } from '../state/connection-file';
import { listAddresses, listOtherNodes, openNodeWithLeader } from '../transport/address-failover';
import type { HubSession } from '../transport/hub-session';

/** Caps the backoff between searches at 8 seconds. */
const MAX_BACKOFF_STEPS = 4;
/** The node has already waited about 3 seconds for an election, and `ctx sync` waits for this search too. */
const SEARCH_AFTER_WRITE_MS = 2_000;

export class SyncFailover {
  /** The node to connect to next, if the last session was closed in order to switch to it. */
  nextAddress: string | undefined;
  /**
   * The nodes that have rejected entries with `no_leader` in this round. Without this list, a client would circle
   * among nodes that don't report a missing leader in their `hello`, and never report the error.
   */
  private readonly failedAddresses = new Set<string>();
  private current: { session: HubSession; connection: Connection; signal: AbortSignal } | undefined;

  constructor(private readonly random: Random) {}

  /** Searches for a better node whenever the session's node has no leader, until the session closes. */
  watch(session: HubSession, connection: Connection, onChange: () => void): void {
    const endController = new AbortController();
    void session.closed.then(() => endController.abort());
    const { signal } = endController;
    this.current = { session, connection, signal };
    this.nextAddress = undefined;

    let isSearching = false;
    const search = async (): Promise<void> => {
      if (isSearching) return;
      isSearching = true;
      for (let attempt = 0; session.isLeaderless && !signal.aborted; attempt++) {
        const backoffMs = pickBackoffMs(Math.min(attempt, MAX_BACKOFF_STEPS), this.random);
        await delay(backoffMs, undefined, { signal }).catch(() => undefined);
        if (await this.leave(REQUEST_TIMEOUT_MS, () => session.isLeaderless)) break;
      }
      isSearching = false;
    };

    session.onLeaderChange = () => {
      onChange();
      void search();
    };
    void search();
  }

  /**
   * Call this after a `no_leader` error.
   * @returns whether another node was found, and the session is closing
   */
  async leaveAfterFailedWrite(): Promise<boolean> {
    const { failedAddresses, current } = this;
    if (current !== undefined) failedAddresses.add(current.session.address);
    const isLeaving = await this.leave(SEARCH_AFTER_WRITE_MS, (address) => !failedAddresses.has(address));
    if (!isLeaving) failedAddresses.clear();
    return isLeaving;
  }

  /** Looks for another node that has a leader, and closes the session if there is one. */
  private async leave(openTimeoutMs: number, isCandidate: (address: string) => boolean): Promise<boolean> {
    if (this.current === undefined) return false;
    const { session, connection, signal } = this.current;
    const addresses = listOtherNodes(session, listAddresses(connection)).filter(isCandidate);
    const probe = await openNodeWithLeader(addresses, connection, { timeoutMs: openTimeoutMs, openTimeoutMs, signal });
    probe?.terminate();
    if (probe !== undefined && !signal.aborted) {
      this.nextAddress = probe.address;
      void session.close();
    }
    return this.nextAddress !== undefined;
  }
}
