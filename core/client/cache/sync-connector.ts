/**
 * Connects a project to its hub for one session at a time, and keeps the state that outlasts a session. `catch-up.ts`
 * uses it until the project is up to date, and `sync-client.ts` until it is closed.
 */

import fs from 'node:fs';
import type { AskGit } from '../../base/ask-git';
import { type ErrorCode, HubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import type { Random } from '../../base/program-io';
import { asHubError } from '../../machine/files/file-errors';
import { askAfresh } from '../../machine/git/answers';
import { getWaitMs } from '../../machine/wait-setting';
import type { Wording } from '../../model/entry/wording';
import type { BatchOutcome } from '../../model/sync/outbox-batches';
import type { SyncSnapshot } from '../../model/sync/sync-state';
import { BackgroundSender } from '../outbox/background-sender';
import { Outbox } from '../outbox/outbox';
import { type Ledger, readLedger } from '../outbox/share-ledger';
import { projectPaths } from '../project/project-directory';
import type { Connection } from '../state/connection-file';
import { ensureHubFolder, type HubFolder } from '../state/hub-folder';
import { describeLostNotes, type KeptNote } from '../state/kept-notes';
import { listAddresses, openFirstReachable, filterUsableAddresses } from '../transport/address-failover';
import type { HubSession } from '../transport/hub-session';
import { openWithRenewal } from '../transport/sign-in-renewal';
import { ActiveConnection, getConnectionKey } from './active-connection';
import { CacheWriter, type CacheListener } from './cache-writer';
import { getBackoffPath } from './project-cache';
import { SyncFailover } from './sync-failover';
import { SyncSession } from './sync-session';
import { SyncStatus } from './sync-status';

export interface SyncOptions extends CacheListener {
  readonly projectDir: string;
  readonly onChange: (snapshot: SyncSnapshot) => void;
  /** Receives a message when another user starts sharing under this project's name. Defaults to `log`. */
  readonly onSharing?: ((message: string) => void) | undefined;
  /** Receives the notes that a restore has lost, and that only the user can send again. Defaults to `log`. */
  readonly onLostNotes?: ((notes: readonly KeptNote[]) => void) | undefined;
  /** Called if the sign-in could not be renewed, but still works. Defaults to `log`. */
  readonly onRenewalFailed?: ((failure: HubError) => void) | undefined;
  readonly onShared?: ((outcome: BatchOutcome) => void) | undefined;
  /** If true, the client only receives entries and never sends queued ones. */
  readonly isReceiveOnly?: boolean | undefined;
  readonly random?: Random | undefined;
  /** Set by a command that syncs once. A client that keeps on syncing must not remember Git's answers. */
  readonly askGit?: AskGit | undefined;
  /** How the advice about a rejected entry names it. */
  readonly wording?: Wording | undefined;
}

interface SessionHooks {
  /** Called when the client has caught up, and when its node loses or finds its leader. */
  readonly onLive?: () => void;
  readonly onSessionEnd?: () => void;
  /** Runs before the project loses access to the shared cache, and can prevent that by aborting the attempt. */
  readonly onTokenRejected?: (signal: AbortSignal) => Promise<void>;
}

export interface SessionFailure {
  readonly kind: 'session lost' | 'rejected';
  readonly error: HubError;
  /** Whether a session was open, and the hub has another address to try. */
  readonly hasOtherNode: boolean;
}

/** Errors that can't be fixed by retrying the same address. */
const PERMANENT_ERROR_CODES: ReadonlySet<ErrorCode> = new Set([
  'unauthenticated',
  'forbidden',
  'unsupported_version',
  'config',
  'usage',
]);

const isPermanentError = ({ code }: HubError): boolean => PERMANENT_ERROR_CODES.has(code);

export class SyncConnector {
  readonly folder: HubFolder;
  readonly sender: BackgroundSender;
  readonly connection: ActiveConnection;
  readonly status = new SyncStatus(
    () => this.notifyChange(),
    () => this.handleLive(),
  );
  private readonly outbox: Outbox;
  private readonly failover: SyncFailover;
  private writer: CacheWriter | undefined;
  private session: HubSession | undefined;
  private syncSession: SyncSession | undefined;
  private preferredAddresses: readonly string[] = [];
  private isClosed = false;

  constructor(
    private readonly options: SyncOptions,
    private readonly hooks: SessionHooks = {},
  ) {
    const { env, log, onShared, projectDir, random = Math.random, askGit = askAfresh } = options;
    this.folder = { ...ensureHubFolder(projectPaths(projectDir), env), askGit };
    this.connection = new ActiveConnection(this.folder);
    this.outbox = new Outbox(this.folder, { onNotice: log, wording: options.wording });
    this.failover = new SyncFailover(random);
    this.sender = new BackgroundSender({
      outbox: this.outbox,
      random,
      log,
      onShared: (outcome) => onShared?.(outcome),
      leaveNode: () => this.failover.leaveAfterFailedWrite(),
      onChange: () => this.notifyChange(),
    });
  }

  snapshot(): SyncSnapshot {
    return { ...this.status.state, outbox: this.sender.pendingCount, outboxError: this.sender.lastError };
  }

  /** Resends the notes whose entries this session has brought back. */
  async resendNotes(): Promise<void> {
    await this.syncSession?.resendNotes();
  }

  /**
   * Ends the session, and finishes any writes in progress.
   * @param controller aborts the current call to {@link connect}
   * @param connectTask the caller's work, which must end before the cache is closed
   */
  async close(controller: AbortController, connectTask: Promise<unknown> | undefined, graceMs?: number): Promise<void> {
    this.isClosed = true;
    const sessionCloseTask = this.session?.close(graceMs);
    controller.abort(new HubError('going_away', 'The client was closed.'));
    await Promise.all([sessionCloseTask, this.sender.sendTask, connectTask]);
    await this.writer?.close();
  }

  /**
   * Opens a session and uses it until it ends.
   * @throws HubError if the project's files are unusable
   */
  async connect(signal: AbortSignal): Promise<SessionFailure | 'reconnect now'> {
    const { writer, connection } = await this.openWriter();
    await this.sender.recount();
    await this.sender.sendTask;
    // Read the ledger before opening the session. This guarantees that the hub acknowledged every ledger entry before
    // sending its `hello`.
    const ledger = await readLedger(this.folder);

    const addresses = [...new Set([...this.preferredAddresses, ...listAddresses(connection)])];
    this.status.update({ phase: 'connecting', address: addresses[0], cursor: writer.cursor });

    const failures: HubError[] = [];
    const onFailure = (failure: HubError): void => {
      failures.push(failure);
      // The hub has responded, so a command that limits each wait must not time out during the search for a leader.
      if (failure.code === 'no_leader') this.notifyChange();
    };
    const openHubSession = (): Promise<HubSession> =>
      openFirstReachable(addresses, connection, getWaitMs(this.options.env, REQUEST_TIMEOUT_MS), signal, onFailure);
    const { env, log, onRenewalFailed = ({ message }) => log(message) } = this.options;
    const session = await openWithRenewal({ env, signal, onRenewalFailed }, connection, openHubSession).catch(
      asHubError,
    );
    const result = session instanceof HubError ? session : await this.useSession(session, writer, ledger, signal);
    if (result === 'reconnect now') return result;

    // Searches go to the hub without a session, so they stop until one reports the hub's offers again.
    if (result.subcode === 'hub_too_old' && (connection.semantic_machine ?? connection.guides_machine) !== undefined)
      await this.connection.save({ semantic_machine: undefined, guides_machine: undefined });

    // Another node may still accept this client.
    const isPermanent =
      session instanceof HubError
        ? failures.every(isPermanentError)
        : isPermanentError(result) && addresses.length === 1;
    const isTokenRejected = result.code === 'unauthenticated';
    if (isPermanent && isTokenRejected) await this.hooks.onTokenRejected?.(signal);
    if ((isTokenRejected || result.code === 'sign_in_expired') && !signal.aborted) await writer.freeze();

    const hasOtherNode = !(session instanceof HubError) && this.preferredAddresses.length > 0;
    return { kind: isPermanent ? 'rejected' : 'session lost', error: result, hasOtherNode };
  }

  /** Opens the cache writer. The last session's is reused unless the connection has changed. */
  private async openWriter(): Promise<{ readonly writer: CacheWriter; readonly connection: Connection }> {
    const connection = await this.connection.readForAttempt();
    let { writer } = this;
    if (writer === undefined || getConnectionKey(connection) !== getConnectionKey(writer.connection)) {
      await writer?.close();
      this.preferredAddresses = [];
      const { folder, outbox } = this;
      writer = await CacheWriter.open({ ...this.options, folder, connection, outbox });
      this.writer = writer;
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
    const { log, onSharing = log, isReceiveOnly } = this.options;
    const logLostNotes = (notes: readonly KeptNote[]): void => {
      for (const line of describeLostNotes(notes)) log(line);
    };
    const shouldSend = isReceiveOnly !== true;
    const syncSession = new SyncSession(session, {
      connection,
      status,
      writer,
      outbox,
      sender,
      shouldSend,
      log,
      onSharing,
      onHideNotices: this.options.onCacheReplaced,
      onLostNotes: this.options.onLostNotes ?? logLostNotes,
    });
    this.syncSession = syncSession;
    this.session = session;
    status.updateSilently({ isLeaderless: session.isLeaderless });

    this.failover.watch(session, connection.value ?? writer.connection, () => {
      status.update({ isLeaderless: session.isLeaderless });
      this.hooks.onLive?.();
    });
    const failure = await syncSession.run(ledger, signal);
    const { error, addresses } = await session.closed;

    this.session = undefined;
    status.updateSilently({ phase: 'connecting' });
    this.hooks.onSessionEnd?.();
    this.notifyChange();
    await syncSession.applyTask.catch(() => undefined);

    const { nextAddress } = this.failover;
    if (nextAddress !== undefined) this.preferredAddresses = [nextAddress];
    if (syncSession.wasCacheReset || nextAddress !== undefined) return 'reconnect now';

    const savedAddresses = connection.value === undefined ? [] : listAddresses(connection.value);
    const otherAddresses = savedAddresses.filter((address) => address !== session.address);
    this.preferredAddresses = [...filterUsableAddresses(addresses), ...otherAddresses];
    return failure ?? error;
  }

  private handleLive(): void {
    const { value: connection } = this.connection;
    // The hub is responding again, so commands can stop skipping the sync.
    try {
      if (connection !== undefined) fs.rmSync(getBackoffPath(this.options.env, connection), { force: true });
    } catch {
      // The file expires on its own.
    }
    this.hooks.onLive?.();
  }

  private notifyChange(): void {
    if (!this.isClosed) this.options.onChange(this.snapshot());
  }
}
