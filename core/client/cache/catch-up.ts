/** Syncs once: sends the queued entries and receives the missed ones. `sync-client.ts` keeps on syncing instead. */
import { HubError } from '../../base/errors';
import { asHubError } from '../../machine/files/file-errors';
import type { SyncSnapshot } from '../../sync/sync-state';
import { isNodeFailure, isShortPause, MAX_CONNECTION_ATTEMPTS } from '../outbox/send-outbox';
import { SyncConnector, type SyncOptions } from './sync-connector';

interface CatchUpOptions extends Pick<SyncOptions, 'env' | 'log' | 'isReader' | 'onShared'> {
  readonly signal: AbortSignal;
  readonly onProgress?: ((snapshot: SyncSnapshot) => void) | undefined;
  /** How long to wait for the closing handshake. */
  readonly closeGraceMs?: number | undefined;
}

export interface CatchUpResult {
  readonly received: number;
  readonly shared: number;
  readonly snapshot: SyncSnapshot;
}

/**
 * Whether there is nothing more to send for now. Also true if the hub is rejecting writes, because it may continue to
 * do so for a long time.
 */
const isSendingFinished = ({ outbox, outboxError }: SyncSnapshot): boolean =>
  outbox === 0 || (outboxError !== undefined && !isShortPause(outboxError));

/** Connects until the signal is aborted, and moves to another node if its node goes down. @throws HubError */
async function stayConnected(connector: SyncConnector, signal: AbortSignal): Promise<void> {
  for (let failureCount = 0; !signal.aborted;) {
    const result = await connector.connect(signal);
    if (result === 'reconnect now') continue;
    const { error, hasOtherNode } = result;
    if (!hasOtherNode || !isNodeFailure(error) || ++failureCount === MAX_CONNECTION_ATTEMPTS) throw error;
  }
}

/** @throws HubError if the hub is unreachable or rejects the client, or the signal's reason if that is one */
export async function catchUp(projectDir: string, options: CatchUpOptions): Promise<CatchUpResult> {
  const { signal, onProgress, closeGraceMs, ...syncOptions } = options;
  const totals = { received: 0, shared: 0 };
  let finish: (snapshot: SyncSnapshot) => void;
  const connector = new SyncConnector({
    ...syncOptions,
    projectDir,
    onEntries: (entries) => (totals.received += entries.length),
    onShared: (outcome) => {
      totals.shared += outcome.sharedResults.length;
      options.onShared?.(outcome);
    },
    onChange: (snapshot) => {
      onProgress?.(snapshot);
      if (snapshot.phase === 'live' && (options.isReader === true || isSendingFinished(snapshot))) finish(snapshot);
    },
  });
  const sessionController = new AbortController();
  let connectTask: Promise<unknown> = Promise.resolve();
  try {
    const snapshot = await new Promise<SyncSnapshot>((resolve, reject) => {
      finish = resolve;
      const interrupt = (): void =>
        reject(signal.reason instanceof HubError ? signal.reason : new HubError('going_away', 'Interrupted.'));
      signal.addEventListener('abort', interrupt, { once: true, signal: sessionController.signal });
      connectTask = stayConnected(connector, sessionController.signal).catch((error: unknown) =>
        reject(asHubError(error)),
      );
    });
    return { ...totals, snapshot };
  } finally {
    await connector.close(sessionController, connectTask, closeGraceMs);
  }
}
