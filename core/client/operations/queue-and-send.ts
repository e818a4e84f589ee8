/**
 * Shares entries: checks them for secrets, adds them to the outbox, and sends the outbox. An entry is on disk before it
 * is sent, so if the hub is unreachable, the next share or sync sends it.
 */

import path from 'node:path';
import type { AskGit } from '../../base/ask-git';
import { getLineNumberAt } from '../../base/blocks';
import { HubError, onHubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { formatSeconds } from '../../base/program-io';
import { raceAbort, withTimeout } from '../../machine/deadline';
import { asHubError } from '../../machine/files/file-errors';
import type { Env } from '../../machine/files/platform';
import { toRelativePath } from '../../machine/files/relative-path';
import { askAfresh } from '../../machine/git/answers';
import { localAddress } from '../../machine/local-hub/control-client';
import { defaultDataDir } from '../../machine/local-hub/default-data-dir';
import { readHubFile } from '../../machine/local-hub/hub-file';
import { isPrivateHub } from '../../machine/local-hub/private-hub';
import { getWaitMs } from '../../machine/wait-setting';
import { FOOTER_NOTICE } from '../../model/context-files/entry-bounds';
import { hasHeadingEntries } from '../../model/context-files/parse';
import type { PublishedEntry } from '../../model/entry/entry';
import { addLinkFolder } from '../../model/entry/file-via';
import type { Wording } from '../../model/entry/wording';
import { markImport, markLateArrivals } from '../../model/lifecycle/imports';
import { checkForSecrets, type TextPlace } from '../../model/protocol/secret-scanner';
import type { BatchOutcome, RejectedResult, SharedResult } from '../../model/sync/outbox-batches';
import { describeFileProvenance } from '../history/provenance';
import { Outbox, toStoredCopy } from '../outbox/outbox';
import { sendOutbox } from '../outbox/send-outbox';
import { readLedger } from '../outbox/share-ledger';
import { readContextFile, readFileAround } from '../project/context-file';
import { findMainFile } from '../project/entry-files';
import { type ProjectPaths, projectPaths } from '../project/project-directory';
import { readFolderConnection } from '../state/connection-file';
import { ensureHubFolder, type HubFolder } from '../state/hub-folder';

/** `id` is that of the version. `name` is what a message calls its entry, if the two differ. */
export type ShareOutcome =
  | {
      readonly kind: 'shared';
      readonly id: string;
      readonly sequence: number;
      readonly duplicate: boolean;
      /** The number of the entry's first version, which is the one that people read. */
      readonly number?: number | undefined;
      /** What a record's team calls it, such as `ADR-41`. People read that instead of the number. */
      readonly label?: string;
      /** The branch, if the version is a draft. */
      readonly draft?: string | undefined;
      /** Set if no other machine can reach the hub. */
      readonly isPrivate?: true;
      /** Set if the hub keeps the version from readers. */
      readonly withheld?: SharedResult['withheld'];
    }
  /**
   * The entry is queued in the outbox, and will be sent later by `ctx connection listen`, the editor or `ctx share`.
   */
  | { readonly kind: 'pending'; readonly id: string; readonly reason: HubError; readonly name?: string }
  /**
   * Either the entry wasn't sent because it contains a secret, or it was permanently rejected by the hub and moved to
   * the rejected list.
   */
  | { readonly kind: 'refused'; readonly id: string; readonly error: HubError; readonly name?: string };

interface ShareOptions {
  readonly env: Env;
  readonly askGit?: AskGit | undefined;
  /** The program that wrote the entries, which is recorded with them. */
  readonly tool?: 'ctx' | 'mcp' | 'vscode' | undefined;
  /** The total timeout for locking, connecting and waiting for the hub's response. Defaults to 5 seconds. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onNotice?: ((message: string) => void) | undefined;
  readonly wording?: Wording | undefined;
  readonly bulk?: BulkOptions | undefined;
  /** The folder that each entry's relative links start from, by entry ID. See `findLinkFolder`. */
  readonly linkFolders?: ReadonlyMap<string, string>;
  /** Where each entry is in the files, by entry ID, for a message about a secret. */
  readonly places?: ReadonlyMap<string | undefined, TextPlace | undefined>;
  /** Whether a version brings its entry to readers, instead of editing it. See `markImport`. */
  readonly isArrival?: (version: PublishedEntry) => boolean;
  /** Whether the project has shared nothing yet. */
  readonly isFirstShare?: boolean;
  /** Whether an entry with an old date counts as news. See `markLateArrivals`. */
  readonly isAfterFirstImport?: boolean;
  /** Runs under the outbox's lock, and throws if the entries must no longer be queued. */
  readonly assertCurrent?: () => Promise<void>;
}

/** Options for sharing any number of entries. Sharing then has no overall timeout, and waits out rate limits. */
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

interface QueueResult {
  /** One entry for each of the given ones. An edit that took a queued version's place may have another ID. */
  readonly queuedEntries: readonly PublishedEntry[];
  /** The entries that contain a secret. */
  readonly rejections: readonly RejectedResult[];
}

/** The hub's responses so far, and the entries that were rejected before sending. */
interface Results {
  readonly sharedResults: SharedResult[];
  readonly rejectedResults: RejectedResult[];
}

/** Shares these entries along with any that are already queued. Errors that occur after queueing are returned. */
export async function queueAndSend(
  projectDir: string,
  entries: readonly PublishedEntry[],
  options: ShareOptions,
): Promise<ShareResult> {
  const { env, onNotice, askGit = askAfresh } = options;
  const folder = { ...ensureHubFolder(projectPaths(projectDir), env), askGit };
  const outbox = new Outbox(folder, { onNotice, wording: options.wording });

  let versions = await addProvenance(folder, entries, options);
  if (options.isAfterFirstImport === true) versions = markLateArrivals(versions, new Date());
  const { queuedEntries, rejections } = await queueEntries(outbox, versions, options);
  if (onNotice !== undefined) {
    const notices = await describeOmittedFooters(folder.project, entries);
    for (const notice of notices) onNotice(notice);
  }

  const results: Results = { sharedResults: [], rejectedResults: [...rejections] };
  const sendError = await sendQueued(outbox, results, options);

  const sentEntries = findSentEntries(queuedEntries, results.sharedResults);
  const outcomes = await listOutcomes(outbox, sentEntries, results, sendError);
  const hasShared = outcomes.some(({ kind }) => kind === 'shared');
  const isPrivate = hasShared && (await usesPrivateHub(folder, env));
  const pendingCount = await outbox.count();
  return {
    outcomes: isPrivate ? outcomes.map(markPrivate) : outcomes,
    sharedCount: results.sharedResults.length,
    pendingCount,
    rejections: results.rejectedResults,
    sendError,
  };
}

/** Records in each entry's `meta` which program wrote it, where it comes from, and whether it is part of an import. */
async function addProvenance(
  folder: HubFolder,
  entries: readonly PublishedEntry[],
  options: ShareOptions,
): Promise<readonly PublishedEntry[]> {
  const { tool, linkFolders } = options;
  if (tool === undefined || entries.length === 0) return entries;
  const provenance = await describeFileProvenance(folder);
  const stampedEntries = entries.map((entry) => {
    const via = addLinkFolder(provenance, linkFolders?.get(entry.id));
    return { ...entry, meta: { tool, via, ...entry.meta } };
  });
  const isArrival = options.isArrival ?? (() => false);
  return markImport(stampedEntries, isArrival, options.isFirstShare);
}

/**
 * Queues entries after checking them for secrets. All new entries must go through this function. An entry with a secret
 * isn't queued, since it would stay on disk and be sent later.
 */
async function queueEntries(
  outbox: Outbox,
  entries: readonly PublishedEntry[],
  { assertCurrent, places }: ShareOptions,
): Promise<QueueResult> {
  const safeEntries: PublishedEntry[] = [];
  const rejections: RejectedResult[] = [];
  for (const entry of entries) {
    try {
      const place = places?.get(entry.id);
      checkForSecrets(entry, place && { ...place, file: toRelativePath(outbox.folder.project.root, place.file) });
      safeEntries.push(entry);
    } catch (error) {
      rejections.push({ entry, error: asHubError(error) });
    }
  }
  if (safeEntries.length === 0) return { queuedEntries: entries, rejections };
  const addedEntries = await outbox.add(safeEntries, assertCurrent);
  const addedByEntry = new Map(safeEntries.map((entry, index) => [entry, addedEntries[index]]));
  const queuedEntries = entries.map((entry) => addedByEntry.get(entry) ?? entry);
  return { queuedEntries, rejections };
}

/**
 * Sends the whole outbox, and adds the hub's responses to `results` as they arrive.
 * @returns the error that prevented the remaining entries from being sent, if any
 */
async function sendQueued(outbox: Outbox, results: Results, options: ShareOptions): Promise<HubError | undefined> {
  const { bulk, onNotice } = options;
  const { sharedResults, rejectedResults } = results;
  const secretCount = rejectedResults.length;
  const totalCount = await outbox.count();
  if (totalCount === 0) return undefined;

  const onBatch = (outcome: BatchOutcome): void => {
    sharedResults.push(...outcome.sharedResults);
    rejectedResults.push(...outcome.rejectedResults);
    const sentCount = sharedResults.length + rejectedResults.length - secretCount;
    bulk?.onProgress(sentCount, totalCount);
  };
  if (bulk !== undefined) {
    const signal = options.signal ?? new AbortController().signal;
    const onRateLimit = (): void => bulk.onRateLimit(sharedResults.length);
    const sending = sendOutbox(outbox, { signal, onBatch, onRateLimit, onNotice });
    return sending.catch(onHubError((error) => error));
  }

  const timeoutMs = getWaitMs(outbox.folder.env, options.timeoutMs ?? REQUEST_TIMEOUT_MS);
  const createTimeoutError = (): HubError =>
    new HubError('timeout', `Sharing timed out after ${formatSeconds(timeoutMs)}.`, { outcome: 'unknown' });
  const send = (signal: AbortSignal): Promise<HubError | undefined> => {
    const sending = sendOutbox(outbox, { timeoutMs, signal, onBatch, onNotice });
    return raceAbort(signal, sending);
  };
  return withTimeout(timeoutMs, createTimeoutError, options.signal, send).catch(asHubError);
}

/**
 * Returns each queued entry as it was sent. An edit gets another ID if the hub turns out to have the text that the edit
 * replaced in the outbox.
 */
function findSentEntries(
  queuedEntries: readonly PublishedEntry[],
  sharedResults: readonly SharedResult[],
): PublishedEntry[] {
  const sentIds = new Set(sharedResults.map(({ entry }) => entry.id));
  const sentByText = new Map(sharedResults.map(({ entry }) => [entry.content, entry]));
  return queuedEntries.map((entry) => {
    if (sentIds.has(entry.id)) return entry;
    const sentEntry = sentByText.get(entry.content);
    return sentEntry?.supersedes === undefined ? entry : sentEntry;
  });
}

/** Returns one outcome for each entry. An entry that was neither accepted nor rejected is pending. */
async function listOutcomes(
  outbox: Outbox,
  entries: readonly PublishedEntry[],
  { sharedResults, rejectedResults }: Results,
  sendError: HubError | undefined,
): Promise<readonly ShareOutcome[]> {
  const outcomes = new Map<string, ShareOutcome>();
  for (const { entry, error } of rejectedResults) outcomes.set(entry.id, toRefused(entry.id, error));
  for (const result of sharedResults) {
    const { entry, sequence, duplicate, withheld } = result;
    const outcome = toShared(entry.id, sequence, duplicate, toStoredCopy(result));
    outcomes.set(entry.id, withheld === undefined ? outcome : { ...outcome, withheld });
  }
  const lacksOutcome = entries.some(({ id }) => !outcomes.has(id));
  if (lacksOutcome) await addOutcomesFromDisk(outbox, entries, outcomes);
  const reason =
    sendError ?? new HubError('unreachable', "The hub hasn't acknowledged the entry yet.", { outcome: 'unknown' });
  return entries.map(({ id }) => outcomes.get(id) ?? { kind: 'pending', id, reason });
}

/** Adds the outcomes of the entries that another process has sent or dropped in the meantime. */
async function addOutcomesFromDisk(
  outbox: Outbox,
  entries: readonly PublishedEntry[],
  outcomes: Map<string, ShareOutcome>,
): Promise<void> {
  const pendingEntries = await outbox.listPending();
  const pendingIds = new Set(pendingEntries.map(({ id }) => id));
  const isUnexplained = (id: string): boolean => !pendingIds.has(id) && !outcomes.has(id);

  const ledger = await readLedger(outbox.folder);
  for (const { id, sequence, entry } of ledger.values()) {
    if (isUnexplained(id)) outcomes.set(id, toShared(id, sequence, false, entry));
  }
  const rejections = await outbox.listRejected();
  for (const { entry, error } of rejections) {
    if (isUnexplained(entry.id)) outcomes.set(entry.id, toRefused(entry.id, error));
  }
  // Another process has dropped the remaining entries, after a retraction or for a later edit.
  const problem = "The entry was retracted or changed in the meantime, so this text wasn't shared.";
  const droppedError = new HubError('invalid', problem);
  for (const { id } of entries) {
    if (isUnexplained(id)) outcomes.set(id, toRefused(id, droppedError));
  }
}

const toRefused = (id: string, error: HubError): ShareOutcome => ({ kind: 'refused', id, error });

function toShared(
  id: string,
  sequence: number,
  duplicate: boolean,
  storedCopy: PublishedEntry | undefined,
): Extract<ShareOutcome, { kind: 'shared' }> {
  const outcome = { kind: 'shared', id, sequence, duplicate } as const;
  const draft = storedCopy?.meta?.draft;
  return draft === undefined ? outcome : { ...outcome, draft };
}

const markPrivate = (outcome: ShareOutcome): ShareOutcome =>
  outcome.kind === 'shared' ? { ...outcome, isPrivate: true } : outcome;

/**
 * Returns a notice if a file's last entry is shared without the text below its `---`, which may have been meant as part
 * of it.
 */
async function describeOmittedFooters(paths: ProjectPaths, entries: readonly PublishedEntry[]): Promise<string[]> {
  const notices: string[] = [];
  const types = entries.map((entry) => entry.type).filter(hasHeadingEntries);
  for (const type of new Set(types)) {
    const file = findMainFile(paths, type);
    // For one new entry, the top of the file is usually enough to show that it has no footer.
    const [firstEntry, secondEntry] = entries;
    const isSingle = firstEntry !== undefined && secondEntry === undefined;
    const reading = isSingle ? readFileAround(file, type, firstEntry.id) : readContextFile(file, type);
    const contextFile = await reading.catch(onHubError(() => undefined));
    if (contextFile === undefined) continue;
    const lastEntry = contextFile.document.entries.at(-1);
    if (lastEntry?.footer === undefined) continue;
    const isBeingShared = entries.some(({ content }) => content === lastEntry.content);
    if (!isBeingShared) continue;
    const line = getLineNumberAt(contextFile.text, lastEntry.footer.start);
    notices.push(`${file}:${line}: ${FOOTER_NOTICE}`);
  }
  return notices;
}

/**
 * Whether no other machine can reach the hub. The check reads the hub's own files, because a loopback address may also
 * be a tunnel to a team's hub.
 */
async function usesPrivateHub(folder: HubFolder, env: Env): Promise<boolean> {
  try {
    const connection = await readFolderConnection(folder);
    if (connection === undefined) return false;
    const tokenFile = connection.admin_token_file;
    const dataDir = tokenFile === undefined ? defaultDataDir(env) : path.dirname(tokenFile);
    const hub = readHubFile(dataDir);
    const isSameHub = hub?.trust === connection.trust && localAddress(hub) === connection.hub_addr;
    return isSameHub && isPrivateHub(hub);
  } catch (error) {
    if (error instanceof HubError) return false; // The entries are shared either way.
    throw error;
  }
}
