/**
 * Keeps a project in sync with its hub: connects, receives new entries, sends queued ones, and reconnects when the
 * session ends. Both the CLI and the editor use this client. The client runs until it is closed, and detects when
 * another process changes the outbox or the connection. It has these states:
 *
 * - `connecting`, `replaying`, `live`: the client opens a session, catches up on missed entries, then streams new ones.
 * - `waiting`: the hub is unreachable or the session was lost. The client retries after a backoff, or sooner if it is
 *   asked to send entries.
 * - `stopped`: the client was permanently rejected at every address, or its local files are unusable.
 */

import fs from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { HubError } from '../../base/errors';
import { SerialQueue } from '../../base/serial-queue';
import { asHubError } from '../../machine/files/file-errors';
import { watchFiles } from '../../machine/files/file-watch';
import { type Env, PRIVATE_FILE_MODE } from '../../machine/files/platform';
import { pickBackoffMs, HEALTHY_AFTER_MS } from '../../sync/reconnect-backoff';
import { isUpToDate, type SyncSnapshot } from '../../sync/sync-state';
import { MAX_TIMER_MS } from '../outbox/background-sender';
import { sendWorktreeOutboxes } from '../outbox/worktree-outboxes';
import { assertNotTracked } from '../project/hub-directory';
import type { Connection } from '../state/connection-file';
import { joinedHubsPath } from '../state/joined-hubs';
import { findMainFolder } from '../state/worktree-link';
import { getLiveMarkerPath, LIVE_MARKER_INTERVAL_MS } from './project-cache';
import { type SessionFailure, SyncConnector, type SyncOptions } from './sync-connector';

/**
 * How long to wait for a new token. When a project registers again, the hub revokes the old token just before the new
 * one is saved.
 */
const REPLACED_TOKEN_GRACE_MS = 2_000;

type AttemptResult = 'reconnect now' | SessionFailure | { readonly kind: 'file error'; readonly error: HubError };

/** Updates the heartbeat file that tells other processes that a sync client is keeping the cache up to date. */
function updateLiveMarker(env: Env, connection: Connection, isLive: boolean): void {
  const file = getLiveMarkerPath(env, connection);
  try {
    if (isLive) fs.writeFileSync(file, `${process.pid}`, { mode: PRIVATE_FILE_MODE });
    else fs.rmSync(file, { force: true });
  } catch {
    // Without the heartbeat file, other processes just query the hub themselves.
  }
}

export class SyncClient {
  private readonly connector: SyncConnector;
  private hasCheckedGit = false;
  /** Aborted when the client is closed or its connection is replaced. */
  private attemptController = new AbortController();
  /**
   * Aborted when the client is asked to send entries, which ends the backoff early. A request that arrives during a
   * failing attempt skips the backoff after it, because the hub may have started since that attempt began.
   */
  private backoffController = new AbortController();
  private readonly fileChangeQueue = new SerialQueue();
  private readonly worktreeQueue = new SerialQueue();
  private stopWatching: (() => void) | undefined;
  private liveMarkerTimer: NodeJS.Timeout | undefined;
  private runTask: Promise<void> | undefined;
  private closeTask: Promise<void> | undefined;

  constructor(private readonly options: SyncOptions) {
    this.connector = new SyncConnector(options, {
      onLive: () => {
        this.refreshLiveMarker();
        this.sendFromWorktrees();
      },
      onSessionEnd: () => {
        // The session has served the requests so far, so they must not skip the backoff.
        this.backoffController = new AbortController();
        this.refreshLiveMarker();
      },
      onTokenRejected: async (signal) => {
        // Wait briefly, in case the connection is being replaced.
        await delay(REPLACED_TOKEN_GRACE_MS, undefined, { signal }).catch(() => undefined);
        await this.handleFileChange();
      },
    });
  }

  /** Starts the client. Errors are reported in the client's snapshot instead of being thrown. */
  start(): void {
    const { env, log } = this.options;
    const { outbox, connection } = this.connector.folder;
    if (this.stopWatching === undefined) {
      // Also watch the list of joined hubs, which is updated when the hub moves to a new address.
      const mainFile = findMainFolder(this.connector.folder)?.connection.file ?? [];
      this.stopWatching = watchFiles([outbox.file, connection.file, mainFile, joinedHubsPath(env)].flat(), () => {
        this.fileChangeQueue
          .run(() => this.handleFileChange())
          .catch((error: unknown) => log(asHubError(error).message));
      });
      this.liveMarkerTimer = setInterval(() => this.refreshLiveMarker(), LIVE_MARKER_INTERVAL_MS).unref();
    }
    this.runTask ??= this.run();
  }

  /**
   * Sends the queued entries. If the client is waiting to reconnect or has failed to start, it connects immediately.
   */
  flush(): void {
    this.connector.sender.wake();
    this.backoffController.abort();
  }

  snapshot(): SyncSnapshot {
    return this.connector.snapshot();
  }

  /**
   * Stops the client after finishing any writes in progress.
   * @param graceMs how long to wait for an unresponsive hub
   */
  close(graceMs?: number): Promise<void> {
    this.closeTask ??= this.shutDown(graceMs);
    return this.closeTask;
  }

  private async shutDown(graceMs: number | undefined): Promise<void> {
    this.stopWatching?.();
    clearInterval(this.liveMarkerTimer);
    const remainingWork = this.runTask?.then(() =>
      Promise.all([this.fileChangeQueue.settled(), this.worktreeQueue.settled()]),
    );
    await this.connector.close(this.attemptController, remainingWork, graceMs);
  }

  private async run(): Promise<void> {
    for (let failureCount = 0; this.closeTask === undefined;) {
      this.attemptController = new AbortController();
      this.backoffController = new AbortController();
      const { signal } = this.attemptController;
      const startMs = performance.now();
      const result = await this.connect(signal).catch((error: unknown): AttemptResult => {
        return { kind: 'file error', error: asHubError(error) };
      });
      if (result === 'reconnect now' || signal.aborted) continue;
      if (performance.now() - startMs >= HEALTHY_AFTER_MS) failureCount = 0;
      const { kind, error } = result;
      const backoffMs = Math.max(
        pickBackoffMs(failureCount++, this.options.random ?? Math.random),
        error.retryAfterMs ?? 0,
      );
      if (kind === 'session lost')
        this.connector.status.update({ phase: 'waiting', lastError: error, retryInMs: backoffMs });
      else
        this.connector.status.update({
          phase: 'stopped',
          lastError: error,
          ...(kind === 'file error' && { address: undefined }),
        });
      // Retry after a file error, because disk space may be freed or a lock released. After a rejection, wait until the
      // project's connection is replaced.
      const [delayMs, wakeSignals] =
        kind === 'rejected' ? [MAX_TIMER_MS, [signal]] : [backoffMs, [signal, this.backoffController.signal]];
      await delay(delayMs, undefined, { signal: AbortSignal.any(wakeSignals) }).catch(() => undefined);
      this.connector.status.updateSilently({ retryInMs: undefined });
    }
  }

  /** @throws HubError if the project's files are unusable */
  private async connect(signal: AbortSignal): Promise<AttemptResult> {
    // Report this at the start, instead of when the first entry arrives.
    if (!this.hasCheckedGit) await assertNotTracked(this.connector.folder.project);
    this.hasCheckedGit = true;
    return this.connector.connect(signal);
  }

  /** Handles a change to the outbox, the connection, its subscription or the hub's address. */
  private async handleFileChange(): Promise<void> {
    const isSameConnection = await this.connector.connection.matchesFile();
    if (!isSameConnection) this.attemptController.abort(new HubError('going_away', 'The connection was replaced.'));
    await this.connector.sender.recount();
    if (isSameConnection) this.flush();
  }

  private sendFromWorktrees(): void {
    const { log, isReader } = this.options;
    const { signal } = this.attemptController;
    if (isReader === true) return;
    this.worktreeQueue
      .run(() => sendWorktreeOutboxes(this.connector.folder, { signal, log }))
      .catch((error: unknown) => signal.aborted || log(asHubError(error).message));
  }

  private refreshLiveMarker(): void {
    const { value: connection } = this.connector.connection;
    if (connection === undefined || this.liveMarkerTimer === undefined) return;
    updateLiveMarker(this.options.env, connection, isUpToDate(this.connector.status.state));
  }
}
