/** Uses one session with the hub: starts sending the outbox, catches up on missed entries, then receives new ones. */

import { type HubError, onHubError } from '../../base/errors';
import { SerialQueue } from '../../base/serial-queue';
import { asHubError } from '../../machine/files/file-errors';
import { isNoteKind } from '../../model/entry/entry';
import { withSalt } from '../../model/entry/salts';
import type { Cursor } from '../../model/protocol/log-line';
import { accessKey, formatPendingApproval } from '../../model/protocol/read-access';
import type { EntriesPush, MentionState } from '../../model/protocol/responses';
import type { BackgroundSender } from '../outbox/background-sender';
import type { Outbox } from '../outbox/outbox';
import { type Ledger, readLedger } from '../outbox/share-ledger';
import { getClientId } from '../state/connection-file';
import type { KeptNote } from '../state/kept-notes';
import type { HubSession } from '../transport/hub-session';
import type { ActiveConnection } from './active-connection';
import type { CacheWriter } from './cache-writer';
import { updateHideNotices } from './hide-notices';
import { assertNoLostEntries } from './lost-entries';
import { NoteHandBack } from './lost-notes';
import { handBackRetractions } from './lost-retractions';
import { exchangePositions, receiveMentionState, updateKnownUsers } from './position-exchange';
import type { SyncStatus } from './sync-status';

interface SyncSessionOptions {
  readonly connection: ActiveConnection;
  readonly status: SyncStatus;
  readonly writer: CacheWriter;
  readonly outbox: Outbox;
  readonly sender: BackgroundSender;
  readonly shouldSend: boolean;
  readonly log: (message: string) => void;
  readonly onSharing: (message: string) => void;
  readonly onHideNotices: (() => void) | undefined;
  readonly onLostNotes: (notes: readonly KeptNote[]) => void;
}

export class SyncSession {
  /** Whether the cache was cleared, by another process or for an unhidden entry, so that listening must start again. */
  wasCacheReset = false;
  /** Settles when the last batch from the hub has been applied. */
  applyTask: Promise<void> = Promise.resolve();
  private hasEnded = false;
  /** Whether a batch has shown that the project has hidden entries. */
  private hasHides = false;
  /** The requests that a batch or a message from the hub has caused. */
  private readonly noticeQueue = new SerialQueue();
  private readonly notes: NoteHandBack;
  /** Tells the sender that the session is closed on purpose, so that it doesn't report that as a failure. */
  private readonly resetController = new AbortController();

  constructor(
    private readonly session: HubSession,
    private readonly options: SyncSessionOptions,
  ) {
    const { outbox, writer, log, onLostNotes } = options;
    this.notes = new NoteHandBack(session, { env: outbox.folder.env, user: writer.connection, log, onLostNotes });
  }

  /** Resends the notes whose entries have come back. A failure can wait for the next session. */
  resendNotes(): Promise<void> {
    return this.noticeQueue.run(() => this.notes.retry().catch(onHubError(() => undefined)));
  }

  /**
   * Runs until the session has closed.
   * @param ledger the ledger as it was before the session was opened
   * @returns the error that made this client close the session, if any
   */
  async run(ledger: Ledger, signal: AbortSignal): Promise<HubError | undefined> {
    const { session } = this;
    const { status, sender, shouldSend } = this.options;
    signal.addEventListener('abort', () => void session.close(), { once: true });
    if (signal.aborted) void session.close();

    let failure: HubError | undefined;
    try {
      const { etag, identity } = session.hello;
      status.update({
        address: session.address,
        head: session.hello.head,
        etag,
        isReader: 'role' in identity && identity.role === 'reader',
      });
      // Start sending without waiting for missed entries to be replayed.
      if (shouldSend) sender.start(session, AbortSignal.any([signal, this.resetController.signal]));
      const head = await this.listen(ledger).catch(onHubError(() => this.resync(), 'diverged'));
      status.updateSilently({ phase: 'replaying' });
      status.advance(undefined, head);
      await session.closed;
    } catch (error) {
      failure = asHubError(error);
    }

    await session.close();
    await session.closed;
    await this.noticeQueue.run(() => Promise.resolve());
    this.hasEnded = true;
    return failure;
  }

  /**
   * Starts listening for entries.
   * @returns the head of the hub's log when listening began
   * @throws HubError `diverged`
   */
  private async listen(ledger: Ledger, { isResync = false } = {}): Promise<Cursor> {
    const { session } = this;
    const { connection, status, writer, outbox } = this.options;
    const { access, head } = session.hello;
    const isAwaitingApproval = access?.pending === true;
    if (!isResync) await assertNoLostEntries(session, outbox, ledger, writer);
    if (!isAwaitingApproval) {
      const { shouldSend, log } = this.options;
      const options = {
        project: writer.connection.project,
        confirmedSequence: writer.confirmedSequence,
        shouldSend,
        log,
      };
      await handBackRetractions(session, outbox, ledger, options);
      await this.handBackNotes();
    }

    await this.saveHubInfo();
    this.reportApproval(isAwaitingApproval);
    const sharingNotice = await connection.saveSharingUsers(session);
    if (sharingNotice !== undefined) this.options.onSharing(sharingNotice);

    if (isAwaitingApproval) await writer.freeze();
    else await this.prepareCache();
    await this.updateHideNotices(session.hello.hides ?? '');
    const { cursor, filter } = writer;
    const isSendOnly = isAwaitingApproval || filter.types?.length === 0;
    status.update({ cursor: isSendOnly ? head : cursor });

    await this.shareMentionState();
    session.onMirrorLabels = (changes) => this.trackTask(writer.applyMirrorLabels(changes));
    session.onGuides = (machine) => this.trackTask(connection.save({ guides_machine: machine }));
    if (isSendOnly) return head;
    return session.listen(cursor, filter, (batch) => this.trackTask(this.applyBatch(batch)));
  }

  /** A failure can wait for the next session, and must not keep entries from arriving. */
  private async handBackNotes(): Promise<void> {
    const { writer, shouldSend } = this.options;
    const canSend = shouldSend && !this.session.isLeaderless;
    await this.notes.start(writer.confirmedSequence, canSend).catch(onHubError(() => undefined));
  }

  /** A failure can wait for the next session, and must not keep entries from arriving. */
  private async shareMentionState(): Promise<void> {
    const { session } = this;
    const { env } = this.options.outbox.folder;
    const { connection } = this.options.writer;
    const ignoreFailure = onHubError(() => undefined);
    const differs = (state: MentionState) => receiveMentionState(env, connection, state).catch(ignoreFailure);
    const exchange = (): Promise<void> => exchangePositions(session, env, connection).catch(ignoreFailure);
    const updateUsers = (state: MentionState) => updateKnownUsers(session, env, connection, state).catch(ignoreFailure);
    session.onMentionState = async (state) => {
      // Don't wait, because the response comes after this message.
      void this.noticeQueue.run(() => updateUsers(state));
      if (await differs(state)) void this.noticeQueue.run(exchange);
    };
    const state = session.hello.mention_state;
    if (state === undefined) return;
    if (await differs(state)) await exchange();
    await updateUsers(state);
  }

  /** Saves the hub's addresses and features, which its `hello` lists, in the connection file. */
  private async saveHubInfo(): Promise<void> {
    const { session } = this;
    const { connection } = this.options;
    await connection.saveAddresses(session);
    await connection.saveMirrored(session);
    const salts = withSalt(connection.value?.salts, session.hello.salt);
    if (connection.value?.salts !== salts) await connection.save({ salts });
    const semantic_machine = session.hello.semantic_search?.machine;
    if (connection.value?.semantic_machine !== semantic_machine) await connection.save({ semantic_machine });
    const guides_machine = session.hello.guide_search?.machine;
    if (connection.value?.guides_machine !== guides_machine) await connection.save({ guides_machine });
  }

  /** Records whether the client is waiting for an operator's approval, and tells the user when the wait begins. */
  private reportApproval(isAwaitingApproval: boolean): void {
    const { status, writer, log } = this.options;
    const wasAwaitingApproval = status.state.isAwaitingApproval === true;
    if (isAwaitingApproval && !wasAwaitingApproval) {
      const clientId = getClientId(writer.connection);
      log(formatPendingApproval(clientId));
    }
    status.updateSilently({ isAwaitingApproval });
  }

  /** Prepares the cache for new entries, once the hub has granted read access. */
  private async prepareCache(): Promise<void> {
    const { session } = this;
    const { connection, writer } = this.options;
    const { access } = session.hello;
    await writer.applyAccess(session.hello);
    // Save the read limits, which determine the entries that this project may show while offline.
    if (accessKey(connection.value?.access) !== accessKey(access)) await connection.save({ access });
    await writer.completeNotes(session);
  }

  /** Listens from the start of the log, after the hub's log has diverged. */
  private async resync(): Promise<Cursor> {
    const { writer, sender, status, outbox } = this.options;
    await writer.rewind(this.session);
    // Count the requeued entries before a caller checks whether everything was sent.
    await sender.recount();
    sender.wake();
    status.updateSilently({ head: undefined });
    return this.listen(await readLedger(outbox.folder), { isResync: true });
  }

  /** A failure can wait for the next session. */
  private updateHideNotices(revision: string | undefined): Promise<void> {
    const { outbox, onHideNotices } = this.options;
    return this.noticeQueue.run(async () => {
      const isUpdated = await updateHideNotices(this.session, outbox.folder, revision).catch(onHubError(() => false));
      if (isUpdated) onHideNotices?.();
    });
  }

  /** Fetches the notices again if a batch hides or unhides some of the project's entries. */
  private watchHides({ entries }: EntriesPush): void {
    const { project } = this.options.writer.connection;
    const { head, hides } = this.session.hello;
    for (const { sequence, mark } of entries) {
      if (mark?.origin !== project || mark.ids.length === 0 || sequence <= head.sequence) continue;
      this.hasHides ||= hides !== undefined || mark.kind === 'hidden';
      // Don't wait, because the response comes after the batches that this one holds up.
      if (this.hasHides && !isNoteKind(mark.kind)) return void this.updateHideNotices(undefined);
    }
  }

  private async applyBatch(batch: EntriesPush): Promise<void> {
    if (this.hasEnded || this.wasCacheReset) return;
    const { writer, status } = this.options;
    this.watchHides(batch);
    const outcome = await writer.apply(batch);
    this.wasCacheReset = outcome === 'cache reset';
    if (this.wasCacheReset) {
      this.resetController.abort();
      void this.session.close();
    } else {
      // Don't wait, because the response comes after the batches that this one holds up.
      if (this.notes.isWaiting && this.noticeQueue.size <= 1) void this.resendNotes();
      status.advance(batch.cursor, batch.cursor);
    }
  }

  /** Records the task as {@link applyTask}, so that the caller can wait for it after the session has closed. */
  private trackTask(task: Promise<void>): Promise<void> {
    this.applyTask = task;
    return task;
  }
}
