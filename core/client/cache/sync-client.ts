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
import { setTimeout as delay } from 'node:timers/promises';
import { type ErrorCode, HubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import type { Random } from '../../base/program-io';
import { SerialQueue } from '../../base/serial-queue';
import { asHubError } from '../../machine/files/file-errors';
import { watchFiles } from '../../machine/files/file-watch';
import type { BatchOutcome } from '../../sync/outbox-batches';
import { pickBackoffMs, HEALTHY_AFTER_MS } from '../../sync/reconnect-backoff';
import type { SyncSnapshot } from '../../sync/sync-state';
import { BackgroundSender, MAX_TIMER_MS } from '../outbox/background-sender';
import { Outbox } from '../outbox/outbox';
import { type Ledger, readLedger } from '../outbox/share-ledger';
import { projectPaths } from '../project/project-directory';
import type { Connection } from '../state/connection-file';
import { ensureHubFolder, type HubFolder } from '../state/hub-folder';
import { joinedHubsPath } from '../state/joined-hubs';
import { listAddresses, openFirstReachable, filterUsableAddresses } from '../transport/address-failover';
import type { HubSession } from '../transport/hub-session';
import { ActiveConnection, getConnectionKey } from './active-connection';
import { CacheWriter, type CacheListener } from './cache-writer';
import { updateLiveMarker } from './live-marker';
import { LIVE_MARKER_INTERVAL_MS } from './project-cache';
import { SyncSession } from './sync-session';
import { SyncStatus } from './sync-status';
import { openWithRenewal } from '../transport/sign-in-renewal';

export interface SyncClientOptions extends CacheListener {
  readonly projectDir: string;
  readonly onChange: (snapshot: SyncSnapshot) => void;
  /** Receives a message when another user starts sharing under this project's name. Defaults to `log`. */
  readonly onSharing?: ((message: string) => void) | undefined;
  readonly onShared?: ((outcome: BatchOutcome) => void) | undefined;
  /** If true, the client only receives entries and never sends queued ones. */
  readonly isReader?: boolean | undefined;
  readonly random?: Random | undefined;
}

/**
 * How long to wait for a new token. When a project registers again, the hub revokes the old token just before the new
 * one is saved.
 */
const REPLACED_TOKEN_GRACE_MS = 2_000;

/** Errors that can't be fixed by retrying the same address. */
const PERMANENT_ERROR_CODES: ReadonlySet<ErrorCode> = new Set([
  'unauthenticated',
  'forbidden',
  'unsupported_version',
  'config',
  'usage',
]);

const isPermanentError = ({ code }: HubError): boolean => PERMANENT_ERROR_CODES.has(code);

type AttemptResult =
  | 'reconnect now'
  | { readonly kind: 'file error' | 'session lost' | 'rejected'; readonly error: HubError };

export class SyncClient {
  private readonly folder: HubFolder;
  private readonly random: Random;
  private readonly outbox: Outbox;
  private readonly sender: BackgroundSender;
  private readonly connection: ActiveConnection;
  private readonly status = new SyncStatus(
    () => this.notifyChange(),
    () => this.refreshLiveMarker(),
  );
  private writer: CacheWriter | undefined;
  private session: HubSession | undefined;
  private preferredAddresses: readonly string[] = [];
  /** Aborted when the client is closed or its connection is replaced. */
  private attemptController = new AbortController();
  /**
   * Aborted when the client is asked to send entries, which ends the backoff early. A request that arrives during a
   * failing attempt skips the backoff after it, because the hub may have started since that attempt began.
   */
  private backoffController = new AbortController();
  private readonly fileChangeQueue = new SerialQueue();
  private stopWatching: (() => void) | undefined;
  private liveMarkerTimer: NodeJS.Timeout | undefined;
  private runTask: Promise<void> | undefined;
  private closeTask: Promise<void> | undefined;

  constructor(private readonly options: SyncClientOptions) {
    const { env, log, onShared, projectDir, random = Math.random } = options;
    this.folder = ensureHubFolder(projectPaths(projectDir), env);
    this.random = random;
    this.connection = new ActiveConnection(this.folder);
    this.outbox = new Outbox(this.folder, { onNotice: log });
    this.sender = new BackgroundSender({
      outbox: this.outbox,
      random,
      log,
      onShared: (outcome) => onShared?.(outcome),
      onChange: () => this.notifyChange(),
    });
  }

  /** Starts the client. Errors are reported in the client's snapshot instead of being thrown. */
  start(): void {
    const { env, isBrief = false, log } = this.options;
    const { outbox, connection } = this.folder;
    if (!isBrief && this.stopWatching === undefined) {
      // Also watch the list of joined hubs, which is updated when the hub moves to a new address.
      this.stopWatching = watchFiles([outbox.file, connection.file, joinedHubsPath(env)], () => {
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
    this.sender.wake();
    this.backoffController.abort();
  }

  snapshot(): SyncSnapshot {
    return { ...this.status.state, outbox: this.sender.pendingCount, outboxError: this.sender.lastError };
  }

  /**
   * Stops the client after finishing any writes in progress.
   * @param graceMs how long to wait for an unresponsive hub
   */
  close(graceMs?: number): Promise<void> {
    return (this.closeTask ??= this.shutDown(graceMs));
  }

  private async shutDown(graceMs: number | undefined): Promise<void> {
    this.stopWatching?.();
    clearInterval(this.liveMarkerTimer);
    const sessionCloseTask = this.session?.close(graceMs);
    this.attemptController.abort(new HubError('going_away', 'The client was closed.'));
    await Promise.all([sessionCloseTask, this.sender.sendTask, this.runTask]);
    await this.fileChangeQueue.settled();
    await this.writer?.close();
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
      const backoffMs = Math.max(pickBackoffMs(failureCount++, this.random), error.retryAfterMs ?? 0);
      if (kind === 'session lost') this.status.update({ phase: 'waiting', lastError: error, retryInMs: backoffMs });
      else
        this.status.update({
          phase: 'stopped',
          lastError: error,
          ...(kind === 'file error' && { address: undefined }),
        });
      // Retry after a file error, because disk space may be freed or a lock released. After a rejection, wait until the
      // project's connection is replaced.
      const [delayMs, wakeSignals] =
        kind === 'rejected' ? [MAX_TIMER_MS, [signal]] : [backoffMs, [signal, this.backoffController.signal]];
      await delay(delayMs, undefined, { signal: AbortSignal.any(wakeSignals) }).catch(() => undefined);
      this.status.updateSilently({ retryInMs: undefined });
    }
  }

  /** Opens a session and uses it until it ends. @throws HubError if the project's files are unusable */
  private async connect(signal: AbortSignal): Promise<AttemptResult> {
    const { writer, connection } = await this.openWriter();
    await this.sender.recount();
    await this.sender.sendTask;
    // Read the ledger before opening the session. This guarantees that the hub acknowledged every ledger entry before
    // sending its `hello`.
    const ledger = await readLedger(this.folder);
    const addresses = [...new Set([...this.preferredAddresses, ...listAddresses(connection)])];
    this.status.update({ phase: 'connecting', address: addresses[0], cursor: writer.cursor });
    const failures: HubError[] = [];
    const openHubSession = (): Promise<HubSession> =>
      openFirstReachable(addresses, connection, REQUEST_TIMEOUT_MS, signal, (failure) => failures.push(failure));
    const session = await openWithRenewal({ env: this.options.env, signal }, connection, openHubSession).catch(
      asHubError,
    );
    const result = session instanceof HubError ? session : await this.useSession(session, writer, ledger, signal);
    if (result === 'reconnect now') return result;
    // Another node may still accept this client.
    const isPermanent =
      session instanceof HubError
        ? failures.every(isPermanentError)
        : isPermanentError(result) && addresses.length === 1;
    const isTokenRejected = result.code === 'unauthenticated';
    if (isPermanent && isTokenRejected && this.options.isBrief !== true) {
      // Wait briefly, in case the connection is being replaced.
      await delay(REPLACED_TOKEN_GRACE_MS, undefined, { signal }).catch(() => undefined);
      await this.handleFileChange();
    }
    if ((isTokenRejected || result.code === 'sign_in_expired') && !signal.aborted) await writer.freeze();
    return { kind: isPermanent ? 'rejected' : 'session lost', error: result };
  }

  /** The last session's writer is reused unless the connection has changed. */
  private async openWriter(): Promise<{ readonly writer: CacheWriter; readonly connection: Connection }> {
    const connection = await this.connection.readForAttempt();
    let { writer } = this;
    if (writer === undefined || getConnectionKey(connection) !== getConnectionKey(writer.connection)) {
      await writer?.close();
      this.preferredAddresses = [];
      const { folder, outbox } = this;
      this.writer = writer = await CacheWriter.open({ ...this.options, folder, connection, outbox });
    }
    // Use the read limits that applied when the cached entries were received.
    this.connection.value = { ...connection, access: writer.connection.access };
    return { writer, connection: this.connection.value };
  }

  private async useSession(
    session: HubSession,
    writer: CacheWriter,
    ledger: Ledger,
    signal: AbortSignal,
  ): Promise<HubError | 'reconnect now'> {
    const { connection, status, outbox, sender } = this;
    const { log, onSharing = log, isReader } = this.options;
    const shouldSend = isReader !== true;
    const syncSession = new SyncSession(session, {
      connection,
      status,
      writer,
      outbox,
      sender,
      shouldSend,
      log,
      onSharing,
    });
    this.session = session;
    const failure = await syncSession.run(ledger, signal);
    const { error, addresses } = await session.closed;
    this.session = undefined;
    // The session has served the requests so far, so they must not skip the backoff.
    this.backoffController = new AbortController();
    status.update({ phase: 'connecting' });
    this.refreshLiveMarker();
    await syncSession.applyTask.catch(() => undefined);
    if (syncSession.wasCacheReset) return 'reconnect now';
    const savedAddresses = connection.value === undefined ? [] : listAddresses(connection.value);
    const otherAddresses = savedAddresses.filter((address) => address !== session.address);
    this.preferredAddresses = [...filterUsableAddresses(addresses), ...otherAddresses];
    return failure ?? error;
  }

  /** Handles a change to the outbox, the connection, its subscription or the hub's address. */
  private async handleFileChange(): Promise<void> {
    const isSameConnection = await this.connection.matchesFile();
    if (!isSameConnection) this.attemptController.abort(new HubError('going_away', 'The connection was replaced.'));
    await this.sender.recount();
    if (isSameConnection) this.flush();
  }

  private notifyChange(): void {
    if (this.closeTask === undefined) this.options.onChange(this.snapshot());
  }

  private refreshLiveMarker(): void {
    const { value: connection } = this.connection;
    if (connection === undefined || this.liveMarkerTimer === undefined) return;
    updateLiveMarker(this.options.env, connection, this.status.state.phase === 'live');
  }
}
