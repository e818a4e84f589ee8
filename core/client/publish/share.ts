/**
 * Shares entries: checks them for secrets, adds them to the outbox, and sends the outbox. An entry is on disk before it
 * is sent, so if the hub is unreachable, the next share or sync sends it.
 */
import type { PublishedEntry } from '../../entry/entry';
import { HubError, onHubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { formatSeconds } from '../../base/program-io';
import { checkForSecrets } from '../../protocol/secret-scanner';
import type { BatchOutcome, RejectedResult } from '../../sync/outbox-batches';
import { raceAbort, withTimeout } from '../../machine/deadline';
import { asHubError } from '../../machine/files/file-errors';
import type { Env } from '../../machine/files/platform';
import { requireConnection } from '../state/connection-file';
import { ensureHubFolder } from '../state/hub-folder';
import { Outbox } from '../outbox/outbox';
import { sendOutbox } from '../outbox/send-outbox';
import { readLedger } from '../outbox/share-ledger';
import { type ProjectPaths, projectPaths } from '../project/project-directory';
import { planEntryShare, type VersionOptions } from './plan-share';

export type ShareOutcome =
  | { readonly kind: 'shared'; readonly id: string; readonly sequence: number; readonly duplicate: boolean }
  /**
   * The entry is queued in the outbox, and will be sent later by `ctx connection listen`, the editor or `ctx share`.
   */
  | { readonly kind: 'pending'; readonly id: string; readonly reason: HubError }
  /**
   * Either the entry wasn't sent because it contains a secret, or it was permanently rejected by the hub and moved to
   * the rejected list.
   */
  | { readonly kind: 'refused'; readonly id: string; readonly error: HubError };

export interface ShareOptions {
  readonly env: Env;
  /** The program that wrote the entries, which is recorded with them. */
  readonly tool?: 'ctx' | 'mcp' | 'vscode' | undefined;
  /** The total timeout for locking, connecting and waiting for the hub's response. Defaults to 5 seconds. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onNotice?: ((message: string) => void) | undefined;
}

/**
 * Shares these entries along with any that are already queued, within one timeout. Errors that occur after queueing are
 * returned as outcomes, not thrown.
 */
export async function shareEntries(
  projectDir: string,
  entries: readonly PublishedEntry[],
  { env, tool, timeoutMs = REQUEST_TIMEOUT_MS, signal, onNotice }: ShareOptions,
): Promise<readonly ShareOutcome[]> {
  const outbox = new Outbox(ensureHubFolder(projectPaths(projectDir), env), { onNotice });
  const outcomes = new Map<string, ShareOutcome>();
  const recordOutcomes = ({
    sharedResults,
    rejectedResults,
  }: Pick<BatchOutcome, 'sharedResults' | 'rejectedResults'>): void => {
    for (const { entry, sequence, duplicate } of sharedResults)
      outcomes.set(entry.id, { kind: 'shared', id: entry.id, sequence, duplicate });
    for (const { entry, error } of rejectedResults) outcomes.set(entry.id, { kind: 'refused', id: entry.id, error });
  };
  const stampedEntries = tool === undefined ? entries : entries.map((entry) => ({ meta: { tool }, ...entry }));
  recordOutcomes({ sharedResults: [], rejectedResults: await queueEntries(outbox, stampedEntries) });
  if (entries.length > 0 && outcomes.size === entries.length) return [...outcomes.values()];

  const createTimeoutError = (): HubError =>
    new HubError('timeout', `Sharing timed out after ${formatSeconds(timeoutMs)}.`, { outcome: 'unknown' });
  const sendError = await withTimeout(timeoutMs, createTimeoutError, signal, (timeoutSignal) =>
    raceAbort(timeoutSignal, sendOutbox(outbox, { timeoutMs, signal: timeoutSignal, onBatch: recordOutcomes })),
  ).catch(asHubError);

  if (entries.some(({ id }) => !outcomes.has(id))) {
    // Another process may have sent these entries in the meantime.
    const pendingIds = new Set((await outbox.listPending()).map(({ id }) => id));
    const wasSettledEarlier = ({ id }: { readonly id: string }): boolean => !pendingIds.has(id) && !outcomes.has(id);
    for (const { id, sequence } of [...(await readLedger(outbox.folder)).values()].filter(wasSettledEarlier))
      outcomes.set(id, { kind: 'shared', id, sequence, duplicate: false });
    const rejections = (await outbox.listRejected()).filter(({ entry }) => wasSettledEarlier(entry));
    recordOutcomes({ sharedResults: [], rejectedResults: rejections });
  }
  const reason =
    sendError ?? new HubError('unreachable', "The hub hasn't acknowledged the entry yet.", { outcome: 'unknown' });
  return entries.map(({ id }) => outcomes.get(id) ?? { kind: 'pending', id, reason });
}

export async function shareEntry(projectDir: string, entry: PublishedEntry, options: ShareOptions) {
  const [outcome] = await shareEntries(projectDir, [entry], options);
  if (outcome === undefined) throw new Error('expected one outcome per entry');
  return outcome;
}

/** Shares an entry that is in its file. If it was edited after it was shared, shares a new version of it. */
export async function shareLocalEntry(
  paths: ProjectPaths,
  entry: PublishedEntry,
  options: ShareOptions & VersionOptions,
): Promise<ShareOutcome> {
  return shareEntry(paths.root, await planEntryShare(ensureHubFolder(paths, options.env), entry, options), options);
}

interface BulkShareOptions extends Pick<ShareOptions, 'env' | 'onNotice'> {
  readonly signal: AbortSignal;
  readonly onProgress: (sentCount: number, totalCount: number) => void;
  /** Called before each pause that the hub asks for. */
  readonly onRateLimit: (sharedCount: number) => void;
}

export interface BulkShareResult {
  /** Whether there was nothing to send, in which case no session was opened. */
  readonly wasOutboxEmpty: boolean;
  readonly sharedCount: number;
  readonly pendingCount: number;
  readonly rejections: readonly RejectedResult[];
  /** The error that prevented the pending entries from being sent. */
  readonly sendError: HubError | undefined;
}

/** Like {@link shareEntries}, but for any number of entries: it has no timeout, waits out rate limits and returns totals. */
export async function shareInBulk(
  projectDir: string,
  entries: readonly PublishedEntry[],
  { env, signal, onNotice, onProgress, onRateLimit }: BulkShareOptions,
): Promise<BulkShareResult> {
  const paths = projectPaths(projectDir);
  const outbox = new Outbox(ensureHubFolder(paths, env), { onNotice });
  const rejections = await queueEntries(outbox, entries);
  const totalCount = await outbox.count();
  const wasOutboxEmpty = totalCount === 0;
  if (wasOutboxEmpty) await requireConnection(paths, env);

  let sharedCount = 0;
  let sentCount = 0;
  const onBatch = ({ sharedResults, rejectedResults }: BatchOutcome): void => {
    sharedCount += sharedResults.length;
    sentCount += sharedResults.length + rejectedResults.length;
    rejections.push(...rejectedResults);
    onProgress(sentCount, totalCount);
  };
  const sendOptions = { signal, onBatch, onRateLimit: () => onRateLimit(sharedCount) };
  const sendError = wasOutboxEmpty
    ? undefined
    : await sendOutbox(outbox, sendOptions).catch(onHubError((error) => error));
  return { wasOutboxEmpty, sharedCount, pendingCount: await outbox.count(), rejections, sendError };
}

/**
 * Queues entries after checking them for secrets. All new entries must go through this function.
 * @returns the entries that contain a secret. These aren't queued, since they would stay on disk and be sent later.
 */
async function queueEntries(outbox: Outbox, entries: readonly PublishedEntry[]): Promise<RejectedResult[]> {
  const safeEntries: PublishedEntry[] = [];
  const rejections: RejectedResult[] = [];
  for (const entry of entries) {
    try {
      checkForSecrets(entry);
      safeEntries.push(entry);
    } catch (error) {
      rejections.push({ entry, error: asHubError(error) });
    }
  }
  if (safeEntries.length > 0) await outbox.add(safeEntries);
  return rejections;
}
