/**
 * Shares entries: checks them for secrets, adds them to the outbox, and sends the outbox. An entry is on disk before it
 * is sent, so if the hub is unreachable, the next share or sync sends it.
 */

import path from 'node:path';
import { getLineNumberAt } from '../../base/blocks';
import { HubError, onHubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { formatSeconds } from '../../base/program-io';
import type { EntryMeta, PublishedEntry } from '../../entry/entry';
import { addLinkFolder } from '../../entry/file-via';
import { markImport, markLateArrivals } from '../../lifecycle/imports';
import { raceAbort, withTimeout } from '../../machine/deadline';
import { asHubError } from '../../machine/files/file-errors';
import type { Env } from '../../machine/files/platform';
import { localAddress } from '../../machine/local-hub/control-client';
import { defaultDataDir } from '../../machine/local-hub/default-data-dir';
import { readHubFile } from '../../machine/local-hub/hub-file';
import { isPrivateHub } from '../../machine/local-hub/private-hub';
import { FOOTER_NOTICE } from '../../markdown/entry-bounds';
import { hasHeadingEntries } from '../../markdown/parse';
import { checkForSecrets } from '../../protocol/secret-scanner';
import type { BatchOutcome, RejectedResult } from '../../sync/outbox-batches';
import { describeFileProvenance } from '../history/provenance';
import { Outbox, toStoredCopy } from '../outbox/outbox';
import { sendOutbox } from '../outbox/send-outbox';
import { readLedger } from '../outbox/share-ledger';
import { readContextFile } from '../project/context-file';
import { type ProjectPaths, projectPaths } from '../project/project-directory';
import { readFolderConnection } from '../state/connection-file';
import { ensureHubFolder, type HubFolder } from '../state/hub-folder';

export type ShareOutcome =
  | {
      readonly kind: 'shared';
      readonly id: string;
      readonly sequence: number;
      readonly duplicate: boolean;
      /** The number of the entry's first version, which is the one that people read. */
      readonly number?: number | undefined;
      /** The branch, if the version is a draft. */
      readonly draft?: string | undefined;
      /** Set if no other machine can reach the hub. */
      readonly isPrivate?: true;
    }
  /**
   * The entry is queued in the outbox, and will be sent later by `ctx connection listen`, the editor or `ctx share`.
   */
  | { readonly kind: 'pending'; readonly id: string; readonly reason: HubError }
  /**
   * Either the entry wasn't sent because it contains a secret, or it was permanently rejected by the hub and moved to
   * the rejected list.
   */
  | { readonly kind: 'refused'; readonly id: string; readonly error: HubError };

interface ShareOptions {
  readonly env: Env;
  /** The program that wrote the entries, which is recorded with them. */
  readonly tool?: 'ctx' | 'mcp' | 'vscode' | undefined;
  /** The total timeout for locking, connecting and waiting for the hub's response. Defaults to 5 seconds. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onNotice?: ((message: string) => void) | undefined;
  readonly bulk?: BulkOptions | undefined;
  /** See `findLinkFolder`. The keys are the IDs of the entries. */
  readonly linkFolders?: ReadonlyMap<string, string>;
  /** See `markImport`. */
  readonly isArrival?: (version: PublishedEntry) => boolean;
  /** See `markImport`. */
  readonly isFirstShare?: boolean;
  /** See `markLateArrivals`. */
  readonly isAfterFirstImport?: boolean;
  /** See `Outbox.add`. */
  readonly assertCurrent?: () => Promise<void>;
}

/** For any number of entries: sharing has no overall timeout, and waits out rate limits. */
export interface BulkOptions {
  readonly onProgress: (sentCount: number, totalCount: number) => void;
  /** Called before each pause that the hub asks for. */
  readonly onRateLimit: (sharedCount: number) => void;
}

export interface ShareResult {
  /** One outcome for each of the given entries. */
  readonly outcomes: readonly ShareOutcome[];
  /** This and the following fields include entries that were queued earlier. */
  readonly sharedCount: number;
  readonly pendingCount: number;
  readonly rejections: readonly RejectedResult[];
  /** The error that prevented the pending entries from being sent. */
  readonly sendError: HubError | undefined;
}

/** Shares these entries along with any that are already queued. Errors that occur after queueing are returned. */
export async function share(
  projectDir: string,
  entries: readonly PublishedEntry[],
  {
    env,
    tool,
    timeoutMs = REQUEST_TIMEOUT_MS,
    signal,
    onNotice,
    bulk,
    linkFolders,
    isArrival = () => false,
    isFirstShare = false,
    isAfterFirstImport = false,
    assertCurrent,
  }: ShareOptions,
): Promise<ShareResult> {
  const outbox = new Outbox(ensureHubFolder(projectPaths(projectDir), env), { onNotice });
  const meta = tool !== undefined && entries.length > 0 && { tool, via: await describeFileProvenance(outbox.folder) };
  const stampedEntries = meta
    ? markImport(
        entries.map((entry) => ({
          ...entry,
          meta: { tool: meta.tool, via: addLinkFolder(meta.via, linkFolders?.get(entry.id)), ...entry.meta },
        })),
        isArrival,
        isFirstShare,
      )
    : entries;
  const markedEntries = isAfterFirstImport ? markLateArrivals(stampedEntries, new Date()) : stampedEntries;
  const { queuedEntries, rejections } = await queueEntries(outbox, markedEntries, assertCurrent);
  if (onNotice !== undefined)
    (await describeOmittedFooters(outbox.folder.project, entries)).forEach((text) => onNotice(text));
  const secretCount = rejections.length;
  const totalCount = await outbox.count();
  const sharedResults: BatchOutcome['sharedResults'][number][] = [];
  const onBatch = (outcome: BatchOutcome): void => {
    sharedResults.push(...outcome.sharedResults);
    rejections.push(...outcome.rejectedResults);
    bulk?.onProgress(sharedResults.length + rejections.length - secretCount, totalCount);
  };
  const send = (): Promise<HubError | undefined> => {
    if (bulk !== undefined) {
      const onRateLimit = (): void => bulk.onRateLimit(sharedResults.length);
      return sendOutbox(outbox, {
        signal: signal ?? new AbortController().signal,
        onBatch,
        onRateLimit,
        onNotice,
      }).catch(onHubError((error) => error));
    }
    const createTimeoutError = (): HubError =>
      new HubError('timeout', `Sharing timed out after ${formatSeconds(timeoutMs)}.`, { outcome: 'unknown' });
    return withTimeout(timeoutMs, createTimeoutError, signal, (timeoutSignal) =>
      raceAbort(timeoutSignal, sendOutbox(outbox, { timeoutMs, signal: timeoutSignal, onBatch, onNotice })),
    ).catch(asHubError);
  };
  const sendError = totalCount === 0 ? undefined : await send();
  // An edit gets another ID if the hub turns out to have the text that it replaced in the outbox.
  const sentIds = new Set(sharedResults.map(({ entry }) => entry.id));
  const sentByText = new Map(sharedResults.map(({ entry }) => [entry.content, entry]));
  const sentEntries = queuedEntries.map((entry) => {
    const sentEntry = sentIds.has(entry.id) ? undefined : sentByText.get(entry.content);
    return sentEntry?.supersedes === undefined ? entry : sentEntry;
  });
  const outcomes = await listOutcomes(outbox, sentEntries, { sharedResults, rejectedResults: rejections }, sendError);
  const isPrivate = outcomes.some(({ kind }) => kind === 'shared') && (await usesPrivateHub(outbox.folder, env));
  return {
    outcomes: outcomes.map((outcome) => (isPrivate && outcome.kind === 'shared' ? { ...outcome, isPrivate } : outcome)),
    sharedCount: sharedResults.length,
    pendingCount: await outbox.count(),
    rejections,
    sendError,
  };
}

/** Text below a `---` in a file's last entry may have been meant as part of that entry. */
async function describeOmittedFooters(paths: ProjectPaths, entries: readonly PublishedEntry[]): Promise<string[]> {
  const notices: string[] = [];
  for (const type of new Set(entries.map((entry) => entry.type).filter(hasHeadingEntries))) {
    const { text = '', document } =
      (await readContextFile(paths.files[type], type).catch(onHubError(() => undefined))) ?? {};
    const { content, footer } = document?.entries.at(-1) ?? {};
    if (footer !== undefined && entries.some((entry) => entry.content === content))
      notices.push(`${paths.files[type]}:${getLineNumberAt(text, footer.start)}: ${FOOTER_NOTICE}`);
  }
  return notices;
}

/** Looks at the hub's own files, because a loopback address may also be a tunnel to a team's hub. */
async function usesPrivateHub(folder: HubFolder, env: Env): Promise<boolean> {
  try {
    const connection = await readFolderConnection(folder);
    if (connection === undefined) return false;
    const { admin_token_file: tokenFile, hub_addr: address, trust } = connection;
    const hub = readHubFile(tokenFile === undefined ? defaultDataDir(env) : path.dirname(tokenFile));
    return hub?.trust === trust && localAddress(hub) === address && isPrivateHub(hub);
  } catch (error) {
    return onHubError(() => false)(error); // The entries are shared either way.
  }
}

async function listOutcomes(
  outbox: Outbox,
  entries: readonly PublishedEntry[],
  { sharedResults, rejectedResults }: Pick<BatchOutcome, 'sharedResults' | 'rejectedResults'>,
  sendError: HubError | undefined,
): Promise<readonly ShareOutcome[]> {
  const outcomes = new Map<string, ShareOutcome>();
  const recordRejection = ({ entry: { id }, error }: RejectedResult): void =>
    void outcomes.set(id, { kind: 'refused', id, error });
  rejectedResults.forEach(recordRejection);
  const recordShared = (id: string, sequence: number, duplicate: boolean, { draft }: EntryMeta = {}): void =>
    void outcomes.set(id, { kind: 'shared', id, sequence, duplicate, ...(draft !== undefined && { draft }) });
  for (const result of sharedResults)
    recordShared(result.entry.id, result.sequence, result.duplicate, toStoredCopy(result).meta);
  if (entries.some(({ id }) => !outcomes.has(id))) {
    // Another process may have sent these entries in the meantime.
    const pendingIds = new Set((await outbox.listPending()).map(({ id }) => id));
    const wasSettledEarlier = ({ id }: { readonly id: string }): boolean => !pendingIds.has(id) && !outcomes.has(id);
    for (const { id, sequence, entry } of [...(await readLedger(outbox.folder)).values()].filter(wasSettledEarlier))
      recordShared(id, sequence, false, entry?.meta);
    (await outbox.listRejected()).filter(({ entry }) => wasSettledEarlier(entry)).forEach(recordRejection);
    // Another process has dropped these, after a retraction or for a later edit.
    const error = new HubError(
      'invalid',
      "The entry was retracted or changed in the meantime, so this text wasn't shared.",
    );
    for (const entry of entries.filter(wasSettledEarlier)) recordRejection({ entry, error });
  }
  const reason =
    sendError ?? new HubError('unreachable', "The hub hasn't acknowledged the entry yet.", { outcome: 'unknown' });
  return entries.map(({ id }) => outcomes.get(id) ?? { kind: 'pending', id, reason });
}

/**
 * Queues entries after checking them for secrets. All new entries must go through this function.
 * @returns each entry as it was queued, and the entries that contain a secret. These aren't queued, since they would
 * stay on disk and be sent later.
 */
async function queueEntries(
  outbox: Outbox,
  entries: readonly PublishedEntry[],
  assertCurrent: ShareOptions['assertCurrent'],
) {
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
  const addedEntries = safeEntries.length === 0 ? [] : await outbox.add(safeEntries, assertCurrent);
  const queuedByEntry = new Map(safeEntries.map((entry, index) => [entry, addedEntries[index]]));
  return { queuedEntries: entries.map((entry) => queuedByEntry.get(entry) ?? entry), rejections };
}
