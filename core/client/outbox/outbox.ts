/**
 * The outbox is a durable queue of entries to send to the hub. Entries are fsynced to `outbox.jsonl` before the first
 * attempt to send them. An entry moves to the ledger once the hub accepts it. A permanently rejected entry moves to the
 * rejected list, along with the reason for the rejection. Every change is made under one short-lived lock, so any
 * number of processes can share and send concurrently.
 *
 * The "ledger" lists this project's versions that are known to be on the hub, with one `SharedRecord` for each. A
 * "tombstone" is an outbox line that cancels an earlier one, so that the file needn't be rewritten for each batch. All
 * three files are signed line by line, and a line without a valid signature is "unverified" and is never sent.
 */

import fs from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import { ERROR_CODE_INFO, type ErrorCode, HubError } from '../../base/errors';
import { MAX_OUTBOX_BYTES, MAX_OUTBOX_ENTRIES } from '../../base/limits';
import { shellQuote } from '../../base/shell-quote';
import { pluralize } from '../../base/units';
import { appendLines } from '../../machine/files/append-file';
import { withLock } from '../../machine/files/file-lock';
import { getFileStamp } from '../../machine/files/file-watch';
import { sha256Hex } from '../../machine/files/sha256';
import { addResentMark } from '../../model/entry/backlog';
import type { Mark, PublishedEntry } from '../../model/entry/entry';
import { isMergeTool } from '../../model/entry/stage';
import { getDeclaredStage } from '../../model/entry/status';
import { buildVersionChains } from '../../model/entry/version-chains';
import type { Wording } from '../../model/entry/wording';
import { removeField } from '../../model/fields/edit';
import { isDraft } from '../../model/lifecycle/lifecycle';
import type { RejectedResult, SharedResult } from '../../model/sync/outbox-batches';
import { assertNotTracked } from '../project/hub-directory';
import { readSalts } from '../state/connection-file';
import { type HubFolder, backUpFolderFiles, createHubFolder } from '../state/hub-folder';
import type { SignedFile, SignedLines } from '../state/signed-file';
import { omitSource } from './queued-source';
import { type ReplacedVersion, takePlaceOf } from './replace-queued';
import { isResending, startResend } from './resend-marker';
import {
  type Ledger,
  buildLedger,
  getErasure,
  isRetracted,
  readLedger,
  createSeenRecord,
  type SharedRecord,
  createWithheldRecord,
} from './share-ledger';

/**
 * Returns the entry to keep in the ledger. If the hub stored it as a draft, it is marked as one, so that it is still a
 * draft if it is ever sent again.
 */
export const toStoredCopy = ({ entry, draft }: SharedResult): PublishedEntry =>
  draft === undefined ? entry : { ...entry, meta: { ...entry.meta, draft } };

/**
 * A line in the outbox file: an entry, a tombstone for one, or a tombstone that also names the edit that replaced it.
 */
type OutboxLine = PublishedEntry | Tombstone | ReplacedVersion;

interface Tombstone {
  /**
   * The ID of an entry that is no longer queued. This field name is on disk, and has nothing to do with the share state
   * "settled".
   */
  readonly settled: string;
}

const isTombstone = (line: OutboxLine): line is Tombstone => 'settled' in line;
const isReplacedVersion = (line: OutboxLine): line is ReplacedVersion => 'replacement' in line;

/** A line in the rejected list. */
interface Rejection {
  readonly entry: PublishedEntry;
  readonly code: string;
  readonly message: string;
  readonly at: string;
}

interface RejectedEntry extends RejectedResult {
  readonly at: string;
}

interface OutboxContents {
  readonly pendingById: ReadonlyMap<string, PublishedEntry>;
  readonly replacedVersions: readonly ReplacedVersion[];
  readonly lineCount: number;
  readonly unverifiedLines: readonly string[];
}

function replayOutboxLines({ values, unverifiedLines }: SignedLines): OutboxContents {
  const pendingById = new Map<string, PublishedEntry>();
  const lines = values as readonly OutboxLine[];
  for (const line of lines) {
    if (isTombstone(line)) pendingById.delete(line.settled);
    else pendingById.set(line.id, line);
  }
  const replacedVersions = lines.filter(isReplacedVersion).filter(({ replacement }) => pendingById.has(replacement));
  return { pendingById, replacedVersions, lineCount: values.length, unverifiedLines };
}

const isSameEntry = (a: PublishedEntry | undefined, b: PublishedEntry): boolean =>
  JSON.stringify(a) === JSON.stringify(b);

/**
 * Returns `ids` plus the IDs of any newer versions.
 * @param entries the entries to search, oldest first
 */
export function collectVersionIds(ids: readonly string[], entries: readonly PublishedEntry[]): Set<string> {
  const versionIds = new Set(ids);
  for (const { id, supersedes = '' } of entries) {
    if (versionIds.has(supersedes)) versionIds.add(id);
  }
  return versionIds;
}

const isSharedRecord = (version: SharedRecord | PublishedEntry): boolean => 'sequence' in version;

/**
 * Drops the versions that were rejected as outdated, once the ledger contains the newer version. From then on, `ctx
 * status` compares the file with the newer version, and stops reporting the entry when the user has merged or discarded
 * the edit.
 */
function dropOutdatedRejections(rejections: readonly Rejection[], ledger: Ledger): readonly Rejection[] {
  const conflicts = rejections.filter(({ code, entry }) => code === 'id_conflict' && entry.supersedes !== undefined);
  if (conflicts.length === 0) return rejections;

  const sharedRecords = [...ledger.values()].sort((a, b) => a.sequence - b.sequence);
  const rejectedEntries = conflicts.map(({ entry }) => entry);
  const chains = buildVersionChains<SharedRecord | PublishedEntry>([...sharedRecords, ...rejectedEntries]);

  const isOutdated = ({ entry }: Rejection): boolean => {
    const chain = chains.get(entry.id) ?? [];
    const newestShared = chain.findLast(isSharedRecord);
    if (newestShared === undefined) return false;
    const isBasedOnNewest = chain.some(({ supersedes }) => supersedes === newestShared.id);
    return !isBasedOnNewest;
  };
  return rejections.filter((rejection) => !conflicts.includes(rejection) || !isOutdated(rejection));
}

interface OutboxOptions {
  /** Decides how advice names an entry. The default is its ID. */
  readonly wording?: Wording | undefined;
  readonly onNotice?: ((message: string) => void) | undefined;
  readonly maxEntries?: number;
  readonly maxBytes?: number;
}

const LOCK_TIMEOUT_MS = 4_000;
/** The ledger is rewritten only if it has at least this many unneeded lines. */
const LEDGER_SLACK_LINES = 256;

const onlyRetiresProposal = (entry: PublishedEntry, old: PublishedEntry): boolean =>
  getDeclaredStage(old) === 'proposed' &&
  getDeclaredStage(entry) === 'obsolete' &&
  removeField(entry.content, 'status') === removeField(old.content, 'status');

/** Whether an edit may take the place of the unsent version that it supersedes. */
function mayTakePlaceOf(old: PublishedEntry, edit: PublishedEntry): boolean {
  // A draft may never be merged, so readers still need the queued text that isn't a draft.
  if (isDraft(edit) && !isDraft(old)) return false;
  // If the retirement is unqueued, only the old version shows that the entry was never accepted.
  return !onlyRetiresProposal(edit, old);
}

/** Returns a ledger record without its text, and marks it as retracted. */
function eraseRecord({ entry, received_at, ...rest }: SharedRecord): SharedRecord {
  const record = { ...rest, redacted: true, retracted: true };
  // A record without text is taken for this folder's own version if it has no `received_at`. So only a version that
  // this folder wrote may lose that field.
  if (entry === undefined) return { ...record, received_at };
  if (!isMergeTool(entry.meta?.tool)) return record;
  // A version that only promotes a draft may have a teammate's text, so it gets a time of receipt.
  return { ...record, received_at: received_at ?? entry.timestamp };
}

export class Outbox {
  private cache: { readonly stamp: string; readonly contents: OutboxContents } | undefined;

  constructor(
    readonly folder: HubFolder,
    readonly options: OutboxOptions = {},
  ) {}

  /**
   * Queues entries, replacing any with the same ID. An edit of unsent text takes that text's place. The entries are
   * safely on disk by the time the promise resolves.
   * @param assertCurrent runs while no other process can change the outbox or the ledger, and throws to queue nothing
   * @returns the entries as they were queued
   */
  add(entries: readonly PublishedEntry[], assertCurrent?: () => Promise<void>): Promise<readonly PublishedEntry[]> {
    return this.withOutboxLock(async (contents) => {
      await assertCurrent?.();
      const { pendingById } = contents;
      const newEntries = entries.filter((entry) => !isSameEntry(pendingById.get(entry.id), entry));
      this.assertRoomFor(newEntries, pendingById.size);

      const editsQueuedText = newEntries.some(({ supersedes = '' }) => pendingById.has(supersedes));
      if (editsQueuedText) return this.replaceUnsent(entries, contents);
      await this.folder.outbox.append(newEntries);
      return entries;
    });
  }

  private assertRoomFor(newEntries: readonly PublishedEntry[], pendingCount: number): void {
    const { maxEntries = MAX_OUTBOX_ENTRIES, maxBytes = MAX_OUTBOX_BYTES } = this.options;
    const { file } = this.folder.outbox;
    let totalBytes = fs.statSync(file, { throwIfNoEntry: false })?.size ?? 0;
    for (const entry of newEntries) totalBytes += Buffer.byteLength(JSON.stringify(entry));
    const totalCount = pendingCount + newEntries.length;
    const isFull = totalCount > maxEntries || totalBytes > maxBytes;
    if (newEntries.length === 0 || !isFull) return;

    const problem = `The outbox ${file} is full (${pendingCount} queued)`;
    throw new HubError('cannot_create', `${problem}. Run "ctx sync" to send the queued entries first.`);
  }

  /**
   * Queues edits in the place of the unsent versions that they supersede. The file is rewritten instead of appended to,
   * so that the old text doesn't stay on disk.
   */
  private async replaceUnsent(entries: readonly PublishedEntry[], contents: OutboxContents): Promise<PublishedEntry[]> {
    const unsentEntries = await this.listUnsent();
    const unsentById = new Map(unsentEntries.map((entry) => [entry.id, entry]));
    const pendingById = new Map(contents.pendingById);
    const tombstonesByReplacement = Map.groupBy(contents.replacedVersions, ({ replacement }) => replacement);

    const salts = await readSalts(this.folder);
    const queuedEntries: PublishedEntry[] = [];
    for (const edit of entries) {
      let entry = edit;
      const tombstones: Omit<ReplacedVersion, 'replacement'>[] = [];
      // An edit may replace several versions, because earlier releases queued every version of an entry.
      for (;;) {
        const old = unsentById.get(entry.supersedes ?? '');
        if (old === undefined || !mayTakePlaceOf(old, entry)) break;
        const inheritedTombstones = tombstonesByReplacement.get(old.id) ?? [];
        tombstones.push(...inheritedTombstones, { settled: old.id, sha256: sha256Hex(old.content) });
        unsentById.delete(old.id);
        pendingById.delete(old.id);
        tombstonesByReplacement.delete(old.id);
        entry = takePlaceOf(old, entry, salts);
      }
      if (tombstones.length > 0) {
        const replacedVersions = tombstones.map((tombstone) => ({ ...tombstone, replacement: entry.id }));
        tombstonesByReplacement.set(entry.id, replacedVersions);
      }
      pendingById.set(entry.id, entry);
      queuedEntries.push(entry);
    }

    const allTombstones = [...tombstonesByReplacement.values()].flat();
    await this.folder.outbox.replace([...allTombstones, ...pendingById.values()]);
    return queuedEntries;
  }

  /** Lists the queued entries that the hub isn't known to have, or to have had before it was restored. */
  async listUnsent(): Promise<readonly PublishedEntry[]> {
    const pendingEntries = await this.listPending();
    if (pendingEntries.length === 0 || isResending(this.folder)) return [];
    const ledger = await readLedger(this.folder);
    return pendingEntries.filter(({ id, content }) => ledger.get(id)?.sha256 !== sha256Hex(content));
  }

  async listReplaced(): Promise<readonly ReplacedVersion[]> {
    const { replacedVersions } = await this.read();
    return replacedVersions;
  }

  /** Drops queued entries, and optionally queues others in the same step. */
  unqueue(entries: readonly PublishedEntry[], successors: readonly PublishedEntry[] = []): Promise<void> {
    return this.withOutboxLock(async ({ pendingById, replacedVersions }) => {
      const currentEntries = entries.filter((entry) => isSameEntry(pendingById.get(entry.id), entry));
      const ids = new Set(currentEntries.map(({ id }) => id));
      if (ids.size === 0) return;

      const remainingTombstones = replacedVersions.filter(({ replacement }) => !ids.has(replacement));
      const remainingEntries = [...pendingById.values()].filter(({ id }) => !ids.has(id));
      await this.folder.outbox.replace([...remainingTombstones, ...remainingEntries, ...successors]);
    });
  }

  /** Imports the ledger, rejected list and outbox from another of this user's folders. See `migrateMovedProject`. */
  importFrom(
    sourceFolder: HubFolder,
    names: readonly ('ledger' | 'rejected' | 'outbox')[] = ['ledger', 'rejected', 'outbox'],
  ): Promise<void> {
    return this.withOutboxLock(async () => {
      for (const name of names) {
        const { values } = await sourceFolder[name].read();
        await this.folder[name].append(values);
      }
    });
  }

  /** Quarantines unverified lines, and compacts the ledger if most of its lines are obsolete. Runs at startup. */
  compact(): Promise<Ledger> {
    return this.withOutboxLock(async () => {
      let ledger: Ledger = new Map();
      await this.rewriteFile(this.folder.ledger, (values) => {
        ledger = buildLedger(values);
        const isCompact = values.length < ledger.size * 2 + LEDGER_SLACK_LINES;
        return isCompact ? undefined : [...ledger.values()];
      });
      await this.rewriteFile<Rejection>(this.folder.rejected, (rejections) => {
        const remainingRejections = dropOutdatedRejections(rejections, ledger);
        return remainingRejections.length === rejections.length ? undefined : remainingRejections;
      });
      return ledger;
    });
  }

  async listPending(): Promise<readonly PublishedEntry[]> {
    const { pendingById } = await this.read();
    return [...pendingById.values()];
  }

  async count(): Promise<number> {
    const { pendingById } = await this.read();
    return pendingById.size;
  }

  /** Returns the outbox lines that lack a valid signature for this user and location. */
  async listUnverifiedLines(): Promise<readonly string[]> {
    const { unverifiedLines } = await this.read();
    return unverifiedLines;
  }

  /**
   * Removes the entries that the hub has accepted or rejected. The ledger and rejected list are written first, so a
   * crash in between only causes a resend, which the hub deduplicates.
   */
  async applyBatchOutcome(batchOutcome: {
    readonly sharedResults: readonly SharedResult[];
    readonly rejectedResults: readonly RejectedResult[];
  }): Promise<void> {
    const { sharedResults, rejectedResults } = batchOutcome;
    if (sharedResults.length + rejectedResults.length === 0) return;

    await this.withOutboxLock(async (contents) => {
      await this.appendToLedger(sharedResults);
      await this.appendRejections(rejectedResults, contents);
      const sentEntries = [...sharedResults, ...rejectedResults].map(({ entry }) => entry);
      await this.removeSent(sentEntries, contents);

      // An edit is rejected under the first version's ID if the folder didn't know yet that the hub has the entry.
      const acceptedIds = sharedResults.flatMap(({ entry }) => [entry.id, entry.supersedes ?? entry.id]);
      await this.dropRejections(new Set(acceptedIds));
      await this.eraseRedactedDuplicates(sharedResults);
    });
  }

  private async appendToLedger(sharedResults: readonly SharedResult[]): Promise<void> {
    const records = sharedResults.map((result) => {
      const record = createSeenRecord({ ...result.entry, sequence: result.sequence });
      return { ...record, entry: omitSource(toStoredCopy(result)) };
    });
    await this.folder.ledger.append(records);
  }

  private async appendRejections(results: readonly RejectedResult[], { pendingById }: OutboxContents): Promise<void> {
    const at = new Date().toISOString();
    // Don't write entries back to disk if they were retracted in the meantime.
    const pendingResults = results.filter(({ entry }) => pendingById.has(entry.id));
    const rejections = pendingResults.map(({ entry, error }): Rejection => ({
      entry,
      code: error.code,
      message: error.message,
      at,
    }));
    await this.folder.rejected.append(rejections);
  }

  private async removeSent(sentEntries: readonly PublishedEntry[], contents: OutboxContents): Promise<void> {
    const { outbox } = this.folder;
    // If an entry was replaced while its old version was in flight, the new version stays queued.
    const finishedEntries = sentEntries.filter((entry) => isSameEntry(contents.pendingById.get(entry.id), entry));
    const pendingById = new Map(contents.pendingById);
    for (const { id } of finishedEntries) pendingById.delete(id);
    const replacedVersions = contents.replacedVersions.filter(({ replacement }) => pendingById.has(replacement));

    // Append tombstones while most lines are live, and rewrite the file otherwise. This keeps the total work linear.
    let lineCount = contents.lineCount + finishedEntries.length;
    const shouldRewrite = pendingById.size * 2 < lineCount;
    if (shouldRewrite) {
      await outbox.replace([...replacedVersions, ...pendingById.values()]);
      lineCount = pendingById.size;
    } else {
      const tombstones = finishedEntries.map(({ id }) => ({ settled: id }));
      await outbox.append(tombstones);
    }
    // Update the cache, to avoid rereading the whole file after each batch.
    const stamp = getFileStamp(outbox.file);
    this.cache = { stamp, contents: { pendingById, replacedVersions, lineCount, unverifiedLines: [] } };
  }

  /** Erases the text of resent entries that the hub already had, if they have been redacted in the meantime. */
  private async eraseRedactedDuplicates(sharedResults: readonly SharedResult[]): Promise<void> {
    const duplicateIds = sharedResults.filter(({ duplicate }) => duplicate).map(({ entry }) => entry.id);
    if (duplicateIds.length === 0) return;

    const ledger = await readLedger(this.folder);
    const redactedIds = duplicateIds.filter((id) => isRetracted(ledger.get(id)));
    await this.eraseIds(new Set(redactedIds));
  }

  /** Adds this project's versions that the hub has to the ledger, without their text. */
  async recordSeen(entries: readonly Parameters<typeof createSeenRecord>[0][]): Promise<void> {
    const records = entries.map((entry) => ({ ...createSeenRecord(entry), redacted: false }));
    if (entries.length > 0) await this.withOutboxLock(() => this.folder.ledger.append(records));
  }

  /**
   * Records which of this project's entries the hub is withholding. This machine may never have received those entries.
   */
  async recordWithheld(marks: readonly Pick<Mark, 'kind' | 'ids'>[]): Promise<void> {
    if (marks.length === 0) return;
    await this.withOutboxLock(async () => {
      const ledger = await readLedger(this.folder);
      const records = marks.flatMap(({ kind, ids }) => {
        const placeholders = ids.filter((id) => !ledger.has(id)).map(createWithheldRecord);
        return kind === 'redacted' ? placeholders.map(eraseRecord) : placeholders;
      });
      await this.folder.ledger.append(records);
    });
  }

  /** Records withheld versions that this folder never received, such as those under the project's previous name. */
  async recordRetracted(records: readonly SharedRecord[]): Promise<void> {
    if (records.length > 0) await this.withOutboxLock(() => this.folder.ledger.append(records));
  }

  /**
   * Erases retracted text, and the newer, unshared versions that may repeat it.
   * @param keepsCorrections keeps the versions that were queued after the ledger had recorded their base as retracted
   * @returns the newer versions that were queued
   */
  eraseText(ids: readonly string[], { keepsCorrections = false } = {}): Promise<readonly PublishedEntry[]> {
    return this.withOutboxLock(async ({ pendingById }) => {
      const ledger = await readLedger(this.folder);
      const baseIds = ids.filter((id) => !keepsCorrections || ledger.get(id)?.redacted !== true);
      const rejections = await this.readRejections();
      const rejectedEntries = rejections.map(({ entry }) => entry);
      const versionIds = collectVersionIds(baseIds, [...rejectedEntries, ...pendingById.values()]);

      await this.eraseIds(new Set(ids), versionIds);
      return [...pendingById.values()].filter(({ id }) => versionIds.has(id) && !ids.includes(id));
    });
  }

  /**
   * Removes all queued versions of an entry.
   * @returns whether any version was queued
   */
  async removeQueuedVersions(id: string): Promise<boolean> {
    const pendingEntries = await this.listPending();
    const versionIds = collectVersionIds([id], pendingEntries);
    const queuedIds = pendingEntries.map((entry) => entry.id).filter((queuedId) => versionIds.has(queuedId));
    if (queuedIds.length === 0) return false;
    await this.eraseText(queuedIds);
    return true;
  }

  /** @param laterIds are only unqueued. If the ledger has one of them too, the hub still serves it. */
  private async eraseIds(retractedIds: ReadonlySet<string>, laterIds: Iterable<string> = []): Promise<void> {
    if (retractedIds.size === 0) return;
    const idsToErase = new Set([...retractedIds, ...laterIds]);
    // The outbox comes first: what is queued once the ledger knows of a retraction is taken for a deliberate
    // correction.
    await this.rewriteFile<OutboxLine>(this.folder.outbox, (lines) => {
      const remainingLines = lines.filter((line) => isTombstone(line) || !idsToErase.has(line.id));
      return remainingLines.length === lines.length ? undefined : remainingLines;
    });

    const needsErasing = (record: SharedRecord): boolean =>
      retractedIds.has(record.id) && (record.entry !== undefined || !isRetracted(record));
    await this.rewriteFile<SharedRecord>(this.folder.ledger, (lines) => {
      const records = [...buildLedger(lines).values()];
      if (!records.some(needsErasing)) return undefined;
      return records.map((record) => (needsErasing(record) ? eraseRecord(record) : record));
    });

    await this.dropRejections(idsToErase);
  }

  /**
   * Requeues every entry that this machine has sent. The hub skips duplicates.
   * @returns the number of requeued entries
   */
  refillFromLedger(): Promise<number> {
    return this.withOutboxLock(async ({ pendingById }) => {
      const ledger = await readLedger(this.folder);
      const records = [...ledger.values()];

      const entriesToResend: PublishedEntry[] = [];
      for (const { id, entry, dropped } of records) {
        if (entry !== undefined && dropped !== true && !pendingById.has(id)) entriesToResend.push(addResentMark(entry));
      }

      if (entriesToResend.length > 0) await startResend(this.folder);
      await this.folder.outbox.append(entriesToResend);

      // Keep the retractions, which the hub may have lost too. A correction of retracted text must also still be
      // recognized as one when the retraction arrives again.
      const queuedEntries = [...entriesToResend, ...pendingById.values()];
      const baseIds = new Set(queuedEntries.map(({ supersedes }) => supersedes));
      const remainingRecords = records.filter(({ dropped }) => dropped === true);
      for (const record of records) {
        const placeholder = { ...createWithheldRecord(record.id), retracted: record.retracted };
        const erased = getErasure(record);
        if (erased !== undefined) remainingRecords.push({ ...placeholder, erased, unconfirmed: erased.is_own });
        else if (record.redacted === true && baseIds.has(record.id)) remainingRecords.push(placeholder);
      }

      await this.rewriteFile(this.folder.ledger, (lines) => (lines.length === 0 ? undefined : remainingRecords));
      return entriesToResend.length;
    });
  }

  /** Records whether the hub has yet to be told again of these retractions. */
  setUnconfirmed(ids: readonly string[], unconfirmed: boolean): Promise<void> {
    return this.withOutboxLock(async () => {
      const ledger = await readLedger(this.folder);
      const records = ids.map((id) => ledger.get(id)).filter((record) => record !== undefined);
      const changedRecords = records.filter((record) => (record.unconfirmed ?? false) !== unconfirmed);
      await this.folder.ledger.append(changedRecords.map((record) => ({ ...record, unconfirmed })));
    });
  }

  /**
   * Records which of the entries that this machine has sent are in the gaps of the hub's log. A gap is a range of
   * sequence numbers that a repair has dropped.
   */
  recordDropped(isInGap: (sequence: number) => boolean): Promise<void> {
    return this.withOutboxLock(async () => {
      const ledger = await readLedger(this.folder);
      const changedRecords = [...ledger.values()].filter(
        ({ entry, sequence, dropped = false }) => entry !== undefined && dropped !== isInGap(sequence),
      );
      const newRecords = changedRecords.map((record) => ({ ...record, dropped: isInGap(record.sequence) }));
      await this.folder.ledger.append(newRecords);
    });
  }

  /** Returns the latest rejection of each entry that hasn't been requeued. */
  async listRejected(): Promise<RejectedEntry[]> {
    const { pendingById } = await this.read();
    const rejections = await this.readRejections();
    const latestById = new Map(rejections.map((rejection) => [rejection.entry.id, rejection]));
    const openRejections = [...latestById.values()].filter(({ entry }) => !pendingById.has(entry.id));
    return openRejections.map(({ entry, code, message, at }) => {
      // A newer ctx version may have written an error code that this version doesn't know.
      const errorCode = Object.hasOwn(ERROR_CODE_INFO, code) ? (code as ErrorCode) : 'internal';
      return { entry, error: new HubError(errorCode, message), at };
    });
  }

  forgetRejected(ids: readonly string[]): Promise<void> {
    return this.withOutboxLock(() => this.dropRejections(new Set(ids)));
  }

  private async readRejections(): Promise<readonly Rejection[]> {
    const { values } = await this.folder.rejected.read();
    return values as readonly Rejection[];
  }

  private dropRejections(ids: ReadonlySet<string>): Promise<void> {
    return this.rewriteFile<Rejection>(this.folder.rejected, (rejections) => {
      const remainingRejections = rejections.filter(({ entry }) => !ids.has(entry.id));
      return remainingRejections.length === rejections.length ? undefined : remainingRejections;
    });
  }

  /** Rewrites a file if `transformLines` returns new lines. Unverified lines are quarantined first. */
  private async rewriteFile<T extends object>(
    signedFile: SignedFile,
    transformLines: (lines: readonly T[]) => readonly T[] | undefined,
  ): Promise<void> {
    const { values, unverifiedLines } = await signedFile.read();
    const newLines = transformLines(values as readonly T[]);
    const hasUnverifiedLines = unverifiedLines.length > 0;
    if (hasUnverifiedLines) await this.quarantine(signedFile, unverifiedLines);
    if (newLines !== undefined || hasUnverifiedLines) await signedFile.replace(newLines ?? values);
  }

  private async quarantine({ file }: SignedFile, unverifiedLines: readonly string[]): Promise<void> {
    const { project, quarantineDir } = this.folder;
    // The unverified lines most likely came from a Git checkout.
    await assertNotTracked(project);
    await fsp.mkdir(quarantineDir, { recursive: true });
    const quarantinePath = path.join(quarantineDir, path.basename(file));
    await appendLines(quarantinePath, unverifiedLines);

    const problem = `${file} contained ${pluralize(unverifiedLines.length, 'line')} without a valid signature for this user`;
    const advice = `To inspect the ignored content, run: ctx share --dry-run --from ${shellQuote(quarantinePath)}`;
    this.options.onNotice?.(`${problem}. ${advice}`);
  }

  private async read(): Promise<OutboxContents> {
    const { outbox } = this.folder;
    const stamp = getFileStamp(outbox.file);
    if (this.cache?.stamp !== stamp) {
      const lines = await outbox.read();
      this.cache = { stamp, contents: replayOutboxLines(lines) };
    }
    return this.cache.contents;
  }

  /** Runs `task` under the outbox lock, after quarantining any unverified lines. */
  private async withOutboxLock<T>(task: (contents: OutboxContents) => Promise<T>): Promise<T> {
    const { folder } = this;
    await createHubFolder(folder);
    return withLock(folder.outboxLock, { timeoutMs: LOCK_TIMEOUT_MS, resourceName: 'the outbox' }, async () => {
      const { unverifiedLines } = await this.read();
      if (unverifiedLines.length > 0) await this.rewriteFile(folder.outbox, () => undefined);
      try {
        const contents = await this.read();
        return await task(contents);
      } finally {
        backUpFolderFiles(folder);
      }
    });
  }
}
