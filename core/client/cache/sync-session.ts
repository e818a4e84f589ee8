/** Uses one session with the hub: starts sending the outbox, catches up on missed entries, then receives new ones. */

import { HubError, onHubError } from '../../base/errors';
import { asHubError } from '../../machine/files/file-errors';
import type { Cursor } from '../../protocol/log-line';
import { accessKey, formatPendingApproval } from '../../protocol/read-access';
import type { EntriesPush } from '../../protocol/responses';
import type { BackgroundSender } from '../outbox/background-sender';
import type { Outbox } from '../outbox/outbox';
import { OutdatedVersions } from '../outbox/outdated-versions';
import type { Ledger } from '../outbox/share-ledger';
import { getClientId } from '../state/connection-file';
import type { HubSession } from '../transport/hub-session';
import type { ActiveConnection } from './active-connection';
import type { CacheWriter } from './cache-writer';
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
}

const createLostEntryError = (sequence: number): HubError =>
  new HubError('diverged', `The hub has lost entry #${sequence}, which it had acknowledged.`);

/**
 * Verifies that the hub still has the entries in the ledger. Checking the cursor isn't enough, because a lost entry may
 * come after the cursor. A hub loses entries when it is restored from a backup.
 * @throws HubError `diverged`
 */
async function assertNoLostEntries(
  session: HubSession,
  outbox: Outbox,
  ledger: Ledger,
  { cursor, confirmedSequence }: CacheWriter,
): Promise<void> {
  const { head, cluster, gaps = [] } = session.hello;
  const isInGap = (position: number): boolean => gaps.some(({ first, last }) => first <= position && position <= last);
  // An entry that a repair dropped isn't lost by accident: an operator may have removed it on purpose.
  if (
    [...ledger.values()].some(
      (record) => record.entry !== undefined && (record.dropped === true) !== isInGap(record.sequence),
    )
  )
    await outbox.recordDropped(isInGap);
  const records = [...ledger.values()]
    .filter((record) => !isInGap(record.sequence))
    .sort((a, b) => a.sequence - b.sequence);
  const { sequence = 0 } = records.at(-1) ?? {};
  // In a cluster, the entry may be missing only because this node is lagging behind.
  if (sequence > head.sequence && cluster.length === 0) throw createLostEntryError(sequence);
  const { entry, sequence: sentSequence = 0 } = records.findLast((record) => record.entry !== undefined) ?? {};
  // The cursor isn't enough, because another project may have refilled the shared cache from a restored hub.
  if (entry === undefined || sentSequence <= confirmedSequence) return;
  // Check for a newer version first, because resending the lost entry would put it after the newer version in the log.
  const isLostAndOutdated = await new OutdatedVersions(session, outbox)
    .isLostAndOutdated(entry, ledger, sentSequence > (cursor?.sequence ?? 0) ? cursor : undefined)
    .catch(onHubError((error) => error.code === 'diverged'));
  if (isLostAndOutdated) throw createLostEntryError(sentSequence);
  // The log may have lost entries and then grown again, so resend the entry. Resending is idempotent, and the response
  // includes the entry's position. Ignore a failed resend, because a hub that rejects writes may still be readable.
  const [result] = await session.publish([entry]).catch(onHubError(() => []));
  if (result !== undefined && 'sequence' in result && (result.sequence !== sentSequence || !result.duplicate))
    throw createLostEntryError(sentSequence);
}

export class SyncSession {
  /** Whether another process reset the cache, so that listening must start again from the cache's position. */
  wasCacheReset = false;
  /** Settles when the last batch from the hub has been applied. */
  applyTask: Promise<void> = Promise.resolve();
  private hasEnded = false;

  constructor(
    private readonly session: HubSession,
    private readonly options: SyncSessionOptions,
  ) {}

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
      status.update({ address: session.address, head: session.hello.head, etag: session.hello.etag });
      // Start sending without waiting for missed entries to be replayed.
      if (shouldSend) sender.start(session, signal);
      const head = await this.listen(ledger).catch(onHubError(() => this.resync(), 'diverged'));
      status.updateSilently({ phase: 'replaying' });
      status.advance(undefined, head);
      await session.closed;
    } catch (error) {
      failure = asHubError(error);
    }
    await session.close();
    await session.closed;
    this.hasEnded = true;
    return failure;
  }

  /**
   * Starts listening for entries.
   * @returns the head of the hub's log when listening began
   * @throws HubError `diverged`
   */
  private async listen(ledger: Ledger): Promise<Cursor> {
    const { session } = this;
    const { connection, status, writer, outbox, log, onSharing } = this.options;
    const { access, head } = session.hello;
    await assertNoLostEntries(session, outbox, ledger, writer);
    await connection.saveAddresses(session);
    await connection.saveDraftSupport(session);
    const semantic_machine = session.hello.semantic_search?.machine;
    if (connection.value?.semantic_machine !== semantic_machine) await connection.save({ semantic_machine });
    const guides_machine = session.hello.guide_search?.machine;
    if (connection.value?.guides_machine !== guides_machine) await connection.save({ guides_machine });
    const isAwaitingApproval = access?.pending === true;
    if (isAwaitingApproval && status.state.isAwaitingApproval !== true)
      log(formatPendingApproval(getClientId(writer.connection)));
    status.updateSilently({ isAwaitingApproval });
    const sharingNotice = await connection.saveSharingUsers(session);
    if (sharingNotice !== undefined) onSharing(sharingNotice);
    if (isAwaitingApproval) await writer.freeze();
    else {
      await writer.applyAccess(session.hello);
      // Save the read limits, which determine the entries that this project may show while offline.
      if (accessKey(connection.value?.access) !== accessKey(access)) await connection.save({ access });
      await writer.backfill(session);
    }
    const { cursor, filter } = writer;
    const isSendOnly = isAwaitingApproval || filter.types?.length === 0;
    status.update({ cursor: isSendOnly ? head : cursor });
    session.onMirrorLabels = (changes) => (this.applyTask = writer.applyMirrorLabels(changes));
    session.onGuides = (machine) => (this.applyTask = connection.save({ guides_machine: machine }));
    return isSendOnly ? head : session.listen(cursor, filter, (batch) => (this.applyTask = this.applyBatch(batch)));
  }

  /** Listens from the start of the log, after the hub's log has diverged. */
  private async resync(): Promise<Cursor> {
    const { writer, sender, status } = this.options;
    await writer.rewind();
    // Count the requeued entries before a caller checks whether everything was sent.
    await sender.recount();
    sender.wake();
    status.updateSilently({ head: undefined });
    return this.listen(new Map());
  }

  private async applyBatch(batch: EntriesPush): Promise<void> {
    if (this.hasEnded || this.wasCacheReset) return;
    this.wasCacheReset = (await this.options.writer.apply(batch)) === 'rebased';
    if (this.wasCacheReset) void this.session.close();
    else this.options.status.advance(batch.cursor, batch.cursor);
  }
}
