/**
 * Sends a project's queued entries over an open session. This is the only code that empties the outbox.
 *
 * `send-outbox.ts` calls it for a single command, and `background-sender.ts` for a sync.
 */

import { setTimeout as delay } from 'node:timers/promises';
import { HubError, onHubError } from '../../base/errors';
import { withLock } from '../../machine/files/file-lock';
import type { PublishedEntry } from '../../model/entry/entry';
import { isRepositoryClient } from '../../model/protocol/roles';
import {
  type BatchOutcome,
  classifyFailure,
  classifyResults,
  type RejectedResult,
  selectNextBatch,
} from '../../model/sync/outbox-batches';
import { readSalts } from '../state/connection-file';
import type { HubSession } from '../transport/hub-session';
import { endBeforeRetirement, rejectOrphanedRetirements } from './orphaned-retirements';
import type { Outbox } from './outbox';
import { OutdatedVersions } from './outdated-versions';
import { omitSource } from './queued-source';
import { rebaseVersion } from './replace-queued';
import { endResend, isResending } from './resend-marker';

const LOCK_TIMEOUT_MS = 6_000;
/** Applies even if the hub would allow an earlier retry. */
const MIN_PAUSE_MS = 250;
/** If the hub asks for a longer pause, the command fails instead of blocking the terminal. */
const MAX_PAUSE_MS = 60_000;

export const isShortPause = ({ code, retryAfterMs = 0 }: HubError): boolean =>
  code === 'rate_limited' && retryAfterMs <= MAX_PAUSE_MS;

export interface BatchOptions {
  readonly signal: AbortSignal;
  readonly onBatch: (outcome: BatchOutcome) => void;
  /** If set, sending waits out a short rate limit, and calls this before each pause. Otherwise, sending stops. */
  readonly onRateLimit?: (() => void) | undefined;
}

/** @returns the error with which a CI job must stop, if it has another project's token and something to send */
async function findTokenError(session: HubSession, outbox: Outbox): Promise<HubError | undefined> {
  const { identity } = session.hello;
  if (identity.kind !== 'client' || !isRepositoryClient(identity)) return undefined;
  if ((await outbox.count()) === 0) return undefined;
  const { findForeignCheckout } = await import('./job-checkout');
  return findForeignCheckout(session, outbox.folder, { project: identity.project, isDryRun: false });
}

/**
 * Sends batches until the outbox is empty or the hub stops accepting entries.
 * @returns the error that prevented the remaining entries from being sent, if any
 */
export async function sendBatches(
  session: HubSession,
  outbox: Outbox,
  { signal, onBatch, onRateLimit }: BatchOptions,
): Promise<HubError | undefined> {
  const tokenError = await findTokenError(session, outbox).catch(onHubError((error) => error));
  if (tokenError !== undefined) return tokenError;

  const lockOptions = { timeoutMs: LOCK_TIMEOUT_MS, signal, resourceName: 'sending the outbox' };
  let outdatedVersions = new OutdatedVersions(session, outbox);
  // If one entry makes a whole batch fail, a batch's worth of entries is sent one by one to find it.
  let remainingSingleSends = 0;
  const sendNext = () => sendNextBatch(session, outbox, outdatedVersions, remainingSingleSends > 0);

  for (;;) {
    signal.throwIfAborted();
    const outcome = await withLock(outbox.folder.sendLock, lockOptions, sendNext);
    if (outcome === undefined) return undefined;
    onBatch(outcome);

    const { nextStep } = outcome;
    if (nextStep === 'continue') {
      remainingSingleSends = Math.max(0, remainingSingleSends - 1);
    } else if (nextStep === 'one by one') {
      remainingSingleSends = session.hello.limits.batch_entries;
    } else if (onRateLimit !== undefined && isShortPause(nextStep)) {
      onRateLimit();
      const pauseMs = Math.max(nextStep.retryAfterMs ?? 0, MIN_PAUSE_MS);
      await delay(pauseMs, undefined, { signal });
      // The rate limit may have interrupted the check for outdated versions halfway, so start afresh.
      outdatedVersions = new OutdatedVersions(session, outbox);
      remainingSingleSends = 0;
    } else {
      return nextStep;
    }
  }
}

const toStop = (error: HubError): BatchOutcome => ({ sharedResults: [], rejectedResults: [], nextStep: error });

/**
 * Sends one batch, and records the hub's response in the outbox. The caller holds the lock for sending.
 *
 * The order matters. Rebasing edits rewrites the queue, so it comes before the batch is selected.
 * The check for outdated versions can change the queue again, so the batch is sent only if it is still queued after it.
 * @returns undefined if the outbox is empty
 */
async function sendNextBatch(
  session: HubSession,
  outbox: Outbox,
  outdatedVersions: OutdatedVersions,
  isSingle: boolean,
): Promise<BatchOutcome | undefined> {
  const rebasing = outdatedVersions.rebaseEdits().then(() => outdatedVersions.saltEdits());
  const readError = await rebasing.catch(onHubError((error) => error));
  if (readError instanceof HubError) return toStop(readError);

  const pendingEntries = await outbox.listPending();
  if (pendingEntries.length === 0) return undefined;
  const candidates = isSingle ? pendingEntries.slice(0, 1) : selectNextBatch(pendingEntries, session.hello.limits);
  const batch = await endBeforeRetirement(outbox, candidates);
  // A resend publishes again what the project has shared before, as after the hub was restored from a backup.
  const wasResending = isResending(outbox.folder);

  const rejections = await findUnsendable(outdatedVersions, pendingEntries, batch).catch(onHubError((error) => error));
  if (rejections instanceof HubError) return toStop(rejections);
  // A sync receives while it sends, so it may just have dropped an edit of retracted text.
  const isStillQueued = await isQueued(outbox, batch);

  // If the check has changed the queue, send nothing. The next round selects a new batch.
  let outcome: BatchOutcome = { sharedResults: [], rejectedResults: rejections, nextStep: 'continue' };
  if (rejections.length === 0 && isStillQueued) outcome = await publishBatch(session, batch, outdatedVersions);
  if (session.hello.mirrored === true) outcome = await requeueIdConflicts(outbox, outcome);
  const retirements = await rejectOrphanedRetirements(outbox, outcome);
  outcome = { ...outcome, rejectedResults: [...outcome.rejectedResults, ...retirements] };
  await outbox.applyBatchOutcome(outcome);
  if (wasResending && (await outbox.count()) === 0) endResend(outbox.folder);
  return outcome;
}

/** An outdated version is reported as that, even if its file has changed too, because sharing it again would fail. */
async function findUnsendable(
  versions: OutdatedVersions,
  pendingEntries: readonly PublishedEntry[],
  batch: readonly PublishedEntry[],
): Promise<readonly RejectedResult[]> {
  const outdated = await versions.check(pendingEntries);
  return outdated.length > 0 ? outdated : versions.holdChanged(batch);
}

async function isQueued(outbox: Outbox, batch: readonly PublishedEntry[]): Promise<boolean> {
  const pendingEntries = await outbox.listPending();
  const queuedIds = new Set(pendingEntries.map(({ id }) => id));
  return batch.every(({ id }) => queuedIds.has(id));
}

/**
 * In a mirrored project, the hub publishes from Git, so what a person sends is only a draft. Drafts never conflict, so
 * a first version whose ID the hub has with other text becomes a later version.
 */
async function requeueIdConflicts(outbox: Outbox, outcome: BatchOutcome): Promise<BatchOutcome> {
  const conflicts = outcome.rejectedResults.filter(
    ({ entry, error }) => error.code === 'id_conflict' && entry.supersedes === undefined,
  );
  if (conflicts.length === 0) return outcome;

  const firstVersions = conflicts.map(({ entry }) => entry);
  const salts = await readSalts(outbox.folder);
  const laterVersions = firstVersions.map((entry) => rebaseVersion(entry, entry.id, salts));
  await outbox.unqueue(firstVersions, laterVersions);
  const rejectedResults = outcome.rejectedResults.filter(({ entry }) => !firstVersions.includes(entry));
  return { ...outcome, rejectedResults };
}

const publishBatch = (
  session: HubSession,
  batch: readonly PublishedEntry[],
  versions: OutdatedVersions,
): Promise<BatchOutcome> =>
  session.publish(batch.map((entry) => omitSource(versions.postdate(entry)))).then(
    (results) => classifyResults(batch, results),
    onHubError((error) => classifyFailure(batch, error)),
  );
