/** Sends a project's queued entries to the hub. {@link sendBatches} is the only code that empties the outbox. */

import { setTimeout as delay } from 'node:timers/promises';
import { HubError, onHubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import type { PublishedEntry } from '../../entry/entry';
import { NO_DRAFTS_NOTICE } from '../../entry/stage-notes';
import { isDraft } from '../../lifecycle/lifecycle';
import { raceAbort, withTimeout } from '../../machine/deadline';
import { withLock } from '../../machine/files/file-lock';
import { type BatchOutcome, classifyFailure, classifyResults, selectNextBatch } from '../../sync/outbox-batches';
import { requireConnection } from '../state/connection-file';
import { listAddresses, openProjectSession } from '../transport/address-failover';
import { type HubSession, withSession } from '../transport/hub-session';
import { endBackfill, isBackfilling } from './backfill-marker';
import type { Outbox } from './outbox';
import { OutdatedVersions } from './outdated-versions';
import { rebaseVersion } from './replace-queued';

const LOCK_TIMEOUT_MS = 6_000;
/** Several nodes may go down in a row while entries are being sent. */
export const MAX_CONNECTION_ATTEMPTS = 3;
const DEADLINE_MARGIN_MS = 100;
/** Applies even if the hub would allow an earlier retry. */
const MIN_PAUSE_MS = 250;
/** If the hub asks for a longer pause, the command fails instead of blocking the terminal. */
const MAX_PAUSE_MS = 60_000;

export const isShortPause = ({ code, retryAfterMs = 0 }: HubError): boolean =>
  code === 'rate_limited' && retryAfterMs <= MAX_PAUSE_MS;

/** Whether another node of the same hub may do better. A node that hangs causes a timeout. */
export const isNodeFailure = ({ code }: HubError): boolean =>
  code === 'going_away' || code === 'unreachable' || code === 'no_leader' || code === 'timeout';

interface BatchOptions {
  readonly signal: AbortSignal;
  readonly onBatch: (outcome: BatchOutcome) => void;
  /** If set, sending waits out a short rate limit, and calls this before each pause. Otherwise, sending stops. */
  readonly onRateLimit?: (() => void) | undefined;
}

interface SendOptions extends BatchOptions {
  /** The time until `signal` is aborted, if there is a limit. */
  readonly timeoutMs?: number | undefined;
  readonly onNotice?: ((message: string) => void) | undefined;
}

/**
 * Connects to the project's hub, sends the outbox and disconnects. Continues on another node if its node goes down or
 * is cut off from the leader.
 * @returns the error that prevented the remaining entries from being sent, if any
 * @throws HubError if no session can be opened
 */
export async function sendOutbox(outbox: Outbox, options: SendOptions): Promise<HubError | undefined> {
  const { timeoutMs } = options;
  const { project: paths, env } = outbox.folder;
  const hasTimeout = timeoutMs !== undefined;
  const startMs = performance.now();
  const getRemainingMs = (): number => (hasTimeout ? startMs + timeoutMs - performance.now() : REQUEST_TIMEOUT_MS);
  let failedAddress: string | undefined;
  /** Behind a load balancer, only the instance tells the nodes apart. */
  let failedNode: string | undefined;
  let failureCount = 0;
  let hasShared = false as boolean;
  /** A node's response after it has waited for an election in vain. Cleared once another node accepts entries. */
  let noLeaderError: HubError | undefined;
  const onBatch = (outcome: BatchOutcome): void => {
    if (outcome.sharedResults.length > 0) {
      failureCount = 0;
      hasShared = true;
      noLeaderError = undefined;
    }
    options.onBatch(outcome);
  };
  const sendToNode = async (signal: AbortSignal) => {
    // Read it each time, because the first session may have added the other nodes' addresses.
    const connection = await requireConnection(paths, env);
    // Give up just before the deadline, because the connection's error says which step hung, and what to do.
    const connectTimeoutMs = getRemainingMs() - DEADLINE_MARGIN_MS;
    const toTimeout = (error: HubError): never => {
      const { problem, advice = '' } = error;
      throw getRemainingMs() > 2 * DEADLINE_MARGIN_MS
        ? error
        : new HubError('timeout', problem, { cause: error, advice });
    };
    return withSession(
      openProjectSession(
        { paths, env, warn: options.onNotice },
        connection,
        hasTimeout ? connectTimeoutMs : REQUEST_TIMEOUT_MS,
        signal,
        failedAddress,
      ).catch(onHubError(toTimeout, 'unreachable')),
      async (session) => {
        const node = `${session.address} ${session.hello.instance}`;
        // Don't wait for an election twice.
        if (noLeaderError !== undefined && (session.isLeaderless || node === failedNode))
          return { error: noLeaderError, hasOtherNode: false };
        if (hasTimeout) signal.addEventListener('abort', () => session.terminate(), { once: true });
        failedAddress = session.address;
        failedNode = node;
        const hasOtherNode = listAddresses(connection).length > 1 || session.hello.cluster.length > 1;
        return { error: await sendBatches(session, outbox, { ...options, signal, onBatch }), hasOtherNode };
      },
    );
  };
  /** Ends just before the deadline, so that a timeout doesn't replace the error that explains the failure. */
  const tryOtherNode = (firstError: HubError): ReturnType<typeof sendToNode> =>
    (hasTimeout
      ? withTimeout(
          getRemainingMs() - DEADLINE_MARGIN_MS,
          () => firstError,
          options.signal,
          (signal) => raceAbort(signal, sendToNode(signal)),
        )
      : sendToNode(options.signal)
    ).catch(onHubError((error) => ({ error: isNodeFailure(error) ? firstError : error, hasOtherNode: false })));
  for (;;) {
    const { error, hasOtherNode } = await (noLeaderError === undefined
      ? sendToNode(options.signal)
      : tryOtherNode(noLeaderError));
    if (error === undefined || !isNodeFailure(error)) return error;
    if (error.code === 'no_leader' && !hasShared) noLeaderError ??= error;
    if (!hasOtherNode || options.signal.aborted || ++failureCount === MAX_CONNECTION_ATTEMPTS)
      return noLeaderError ?? error;
  }
}

/**
 * Sends batches over an open session until the outbox is empty or the hub stops accepting entries.
 * @returns the error that prevented the remaining entries from being sent, if any
 */
export async function sendBatches(
  session: HubSession,
  outbox: Outbox,
  { signal, onBatch, onRateLimit }: BatchOptions,
): Promise<HubError | undefined> {
  const { limits } = session.hello;
  const lockOptions = { timeoutMs: LOCK_TIMEOUT_MS, signal, resourceName: 'sending the outbox' };
  let outdatedVersions = new OutdatedVersions(session, outbox);
  // If one entry makes a whole batch fail, that many entries are sent singly to find it.
  let remainingSingleSends = 0;
  for (;;) {
    signal.throwIfAborted();
    const outcome = await withLock(outbox.folder.sendLock, lockOptions, async () => {
      const readError = await outdatedVersions.rebaseEdits().catch(onHubError((error) => error));
      if (readError instanceof HubError) return { sharedResults: [], rejectedResults: [], nextStep: readError };
      // Older hubs reject drafts. Only the session can tell, because the hub may have been upgraded since the last sync.
      if (session.hello.drafts === undefined && (await outbox.listPending()).some(isDraft)) {
        await outbox.unmarkDrafts();
        outbox.options.onNotice?.(NO_DRAFTS_NOTICE);
      }
      const pendingEntries = await outbox.listPending();
      if (pendingEntries.length === 0) return undefined;
      const batch = remainingSingleSends > 0 ? pendingEntries.slice(0, 1) : selectNextBatch(pendingEntries, limits);
      const wasBackfilling = isBackfilling(outbox.folder);
      const rejections = await outdatedVersions.check(pendingEntries).catch(onHubError((error) => error));
      if (rejections instanceof HubError) return { sharedResults: [], rejectedResults: [], nextStep: rejections };
      // A sync receives while it sends, so it may just have dropped an edit of retracted text.
      const queuedIds = new Set((await outbox.listPending()).map(({ id }) => id));
      const batchOutcome: BatchOutcome =
        rejections.length > 0 || batch.some(({ id }) => !queuedIds.has(id))
          ? { sharedResults: [], rejectedResults: rejections, nextStep: 'continue' }
          : await publishBatch(session, batch, outdatedVersions);
      const finalOutcome = session.hello.mirrored === true ? await requeueRivals(outbox, batchOutcome) : batchOutcome;
      await outbox.settle(finalOutcome);
      if (wasBackfilling && (await outbox.count()) === 0) endBackfill(outbox.folder);
      return finalOutcome;
    });
    if (outcome === undefined) return undefined;
    onBatch(outcome);
    const { nextStep } = outcome;
    if (!(nextStep instanceof HubError)) {
      remainingSingleSends = nextStep === 'one by one' ? limits.batch_entries : Math.max(0, remainingSingleSends - 1);
      continue;
    }
    if (onRateLimit === undefined || !isShortPause(nextStep)) return nextStep;
    onRateLimit();
    await delay(Math.max(nextStep.retryAfterMs ?? 0, MIN_PAUSE_MS), undefined, { signal });
    // The rate limit may have interrupted the check halfway, so start afresh.
    outdatedVersions = new OutdatedVersions(session, outbox);
    remainingSingleSends = 0;
  }
}

/** Drafts never conflict, so a first version whose ID the hub has with other text becomes a later version. */
async function requeueRivals(outbox: Outbox, outcome: BatchOutcome): Promise<BatchOutcome> {
  const rivals = outcome.rejectedResults
    .filter(({ entry, error }) => error.code === 'id_conflict' && entry.supersedes === undefined)
    .map(({ entry }) => entry);
  if (rivals.length === 0) return outcome;
  await outbox.unqueue(
    rivals,
    rivals.map((entry) => rebaseVersion(entry, entry.id)),
  );
  return { ...outcome, rejectedResults: outcome.rejectedResults.filter(({ entry }) => !rivals.includes(entry)) };
}

const publishBatch = (
  session: HubSession,
  batch: readonly PublishedEntry[],
  versions: OutdatedVersions,
): Promise<BatchOutcome> =>
  session.publish(batch.map((entry) => versions.postdate(entry))).then(
    (results) => classifyResults(batch, results),
    onHubError((error) => classifyFailure(batch, error)),
  );
