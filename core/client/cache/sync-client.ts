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
import { pickBackoffMs, HEALTHY_AFTER_MS } from '../../model/sync/reconnect-backoff';
import { isUpToDate, type SyncSnapshot } from '../../model/sync/sync-state';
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

type AttemptFailure = SessionFailure | { readonly kind: 'file error'; readonly error: HubError };
type AttemptResult = 'reconnect now' | AttemptFailure;

const toFileError = (error: unknown): AttemptFailure => ({ kind: 'file error', error: asHubError(error) });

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
    if (this.stopWatching === undefined) {
      this.stopWatching = watchFiles(this.listWatchedFiles(), () => this.queueFileChange());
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

  /** Connects, and reconnects whenever the session ends, until the client is closed. */
  private async run(): Promise<void> {
    let failureCount = 0;
    while (this.closeTask === undefined) {
      this.attemptController = new AbortController();
      this.backoffController = new AbortController();
      const { signal } = this.attemptController;
      const startMs = performance.now();
      const result = await this.connect(signal).catch(toFileError);
      if (result === 'reconnect now' || signal.aborted) continue;
      const wasHealthy = performance.now() - startMs >= HEALTHY_AFTER_MS;
      if (wasHealthy) failureCount = 0;
      const backoffMs = this.getBackoffMs(failureCount, result.error);
      failureCount++;
      this.reportFailure(result, backoffMs);
      // The wait rejects if it is ended early, which isn't an error.
      await this.waitToRetry(result, backoffMs, signal).catch(() => undefined);
      this.connector.status.updateSilently({ retryInMs: undefined });
    }
  }

  /** @throws HubError if the project's files are unusable */
  private async connect(signal: AbortSignal): Promise<AttemptResult> {
    // Report files that Git tracks by mistake at the start, instead of when the first entry arrives.
    const { project, askGit } = this.connector.folder;
    if (!this.hasCheckedGit) await assertNotTracked(project, askGit);
    this.hasCheckedGit = true;
    return this.connector.connect(signal);
  }

  private getBackoffMs(failureCount: number, error: HubError): number {
    const random = this.options.random ?? Math.random;
    const backoffMs = pickBackoffMs(failureCount, random);
    const requestedMs = error.retryAfterMs ?? 0;
    return Math.max(backoffMs, requestedMs);
  }

  private reportFailure({ kind, error }: AttemptFailure, backoffMs: number): void {
    const { status } = this.connector;
    switch (kind) {
      case 'session lost':
        return status.update({ phase: 'waiting', lastError: error, retryInMs: backoffMs });
      case 'rejected':
        return status.update({ phase: 'stopped', lastError: error });
      case 'file error':
        return status.update({ phase: 'stopped', lastError: error, address: undefined });
    }
  }

  /**
   * After a rejection, waits until the project's connection is replaced. Otherwise, waits for the backoff, even after a
   * file error, because disk space may be freed or a lock released.
   */
  private waitToRetry({ kind, error }: AttemptFailure, backoffMs: number, attemptSignal: AbortSignal): Promise<void> {
    // No file changes when the hub is upgraded.
    if (kind === 'rejected' && error.subcode !== 'hub_too_old')
      return delay(MAX_TIMER_MS, undefined, { signal: attemptSignal });
    const signal = AbortSignal.any([attemptSignal, this.backoffController.signal]);
    return delay(backoffMs, undefined, { signal });
  }

  private listWatchedFiles(): string[] {
    const { folder } = this.connector;
    const files = [folder.outbox.file, folder.connection.file];
    const mainFolder = findMainFolder(folder);
    if (mainFolder !== undefined) files.push(mainFolder.connection.file);
    // The list of joined hubs is updated when the hub moves to a new address.
    files.push(joinedHubsPath(this.options.env));
    return files;
  }

  private queueFileChange(): void {
    const { log } = this.options;
    this.fileChangeQueue.run(() => this.handleFileChange()).catch((error: unknown) => log(asHubError(error).message));
  }

  /** Handles a change to the outbox, the connection, its subscription or the hub's address. */
  private async handleFileChange(): Promise<void> {
    const isSameConnection = await this.connector.connection.matchesFile();
    if (!isSameConnection) this.attemptController.abort(new HubError('going_away', 'The connection was replaced.'));
    await this.connector.sender.recount();
    if (isSameConnection) this.flush();
  }

  private sendFromWorktrees(): void {
    const { log, isReceiveOnly } = this.options;
    const { signal } = this.attemptController;
    if (isReceiveOnly === true) return;
    this.worktreeQueue
      .run(() => sendWorktreeOutboxes(this.connector.folder, { signal, log }))
      .catch((error: unknown) => {
        if (!signal.aborted) log(asHubError(error).message);
      });
  }

  private refreshLiveMarker(): void {
    const connection = this.connector.connection.value;
    if (connection === undefined || this.liveMarkerTimer === undefined) return;
    const isLive = isUpToDate(this.connector.status.state);
    updateLiveMarker(this.options.env, connection, isLive);
  }
}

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
