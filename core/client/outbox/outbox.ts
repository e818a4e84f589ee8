/**
 * The outbox is a durable queue of entries to send to the hub. Entries are fsynced to `outbox.jsonl` before the first
 * attempt to send them. An entry moves to the ledger once the hub accepts it. A permanently rejected entry moves to the
 * rejected list, along with the reason for the rejection. Every change is made under one short-lived lock, so any
 * number of processes can share and send concurrently.
 */

import fs from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import { ERROR_CODE_INFO, type ErrorCode, HubError } from '../../base/errors';
import { groupBy } from '../../base/group-by';
import { MAX_OUTBOX_BYTES, MAX_OUTBOX_ENTRIES } from '../../base/limits';
import { shellQuote } from '../../base/shell-quote';
import { pluralize } from '../../base/units';
import type { Mark, PublishedEntry } from '../../entry/entry';
import { isMergeTool } from '../../entry/stage';
import { getDeclaredStage } from '../../entry/status';
import { buildVersionChains } from '../../entry/version-chains';
import { isDraft } from '../../lifecycle/lifecycle';
import { appendLines } from '../../machine/files/append-file';
import { withLock } from '../../machine/files/file-lock';
import { getFileStamp } from '../../machine/files/file-watch';
import { sha256Hex } from '../../machine/files/sha256';
import type { RejectedResult, SharedResult } from '../../sync/outbox-batches';
import { removeField } from '../../text/edit';
import { assertNotTracked } from '../project/hub-directory';
import { type HubFolder, backUpFolderFiles, createHubFolder } from '../state/hub-folder';
import type { SignedFile, SignedLines } from '../state/signed-file';
import { isBackfilling, startBackfill } from './backfill-marker';
import { type ReplacedVersion, takePlaceOf } from './replace-queued';
import {
  type Ledger,
  buildLedger,
  readLedger,
  createSeenRecord,
  type SharedRecord,
  createWithheldRecord,
} from './share-ledger';

/** Returns the entry with the hub's mark, so that it is still a draft if it is ever sent again. */
export const toStoredCopy = ({ entry, draft }: SharedResult): PublishedEntry =>
  draft === undefined ? entry : { ...entry, meta: { ...entry.meta, draft } };

/** A line in the outbox file: either an entry or a tombstone for an earlier entry. */
type OutboxLine = PublishedEntry | { readonly settled: string } | ReplacedVersion;

interface Rejection {
  readonly entry: PublishedEntry;
  readonly code: string;
  readonly message: string;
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
  for (const line of values as readonly OutboxLine[]) {
    if ('settled' in line) pendingById.delete(line.settled);
    else pendingById.set(line.id, line);
  }
  const tombstones = (values as readonly OutboxLine[]).filter((line) => 'replacement' in line);
  const replacedVersions = tombstones.filter(({ replacement }) => pendingById.has(replacement));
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
  for (const { id, supersedes = '' } of entries) if (versionIds.has(supersedes)) versionIds.add(id);
  return versionIds;
}

/**
 * Drops the versions that were rejected as outdated, once the ledger contains the newer version. From then on, `ctx
 * status` compares the file with the newer version, and stops reporting the entry when the user has merged or discarded
 * the edit.
 */
function dropOutdatedRejections(rejections: readonly Rejection[], ledger: Ledger): readonly Rejection[] {
  const conflicts = rejections.filter(({ code, entry }) => code === 'id_conflict' && entry.supersedes !== undefined);
  if (conflicts.length === 0) return rejections;
  const sharedRecords = [...ledger.values()].sort((a, b) => a.sequence - b.sequence);
  const chains = buildVersionChains<SharedRecord | PublishedEntry>([
    ...sharedRecords,
    ...conflicts.map(({ entry }) => entry),
  ]);
  const isOutdated = ({ entry }: Rejection): boolean => {
    const chain = chains.get(entry.id) ?? [];
    const newestVersion = chain.findLast((version) => 'sequence' in version);
    return newestVersion !== undefined && !chain.some(({ supersedes }) => supersedes === newestVersion.id);
  };
  return rejections.filter((rejection) => !conflicts.includes(rejection) || !isOutdated(rejection));
}

interface OutboxOptions {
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
    const { maxEntries = MAX_OUTBOX_ENTRIES, maxBytes = MAX_OUTBOX_BYTES } = this.options;
    const { outbox } = this.folder;
    return this.withOutboxLock(async (contents) => {
      await assertCurrent?.();
      const { pendingById } = contents;
      const newEntries = entries.filter((entry) => !isSameEntry(pendingById.get(entry.id), entry));
      const fileBytes = fs.statSync(outbox.file, { throwIfNoEntry: false })?.size ?? 0;
      const totalBytes = newEntries.reduce((sum, entry) => sum + Buffer.byteLength(JSON.stringify(entry)), fileBytes);
      if (newEntries.length > 0 && (pendingById.size + newEntries.length > maxEntries || totalBytes > maxBytes)) {
        const problem = `The outbox ${outbox.file} is full (${pendingById.size} queued)`;
        throw new HubError('cannot_create', `${problem}. Run "ctx share" to send the queued entries first.`);
      }
      const editsQueuedText = newEntries.some(({ supersedes = '' }) => pendingById.has(supersedes));
      if (editsQueuedText) return this.replaceUnsent(entries, contents);
      await outbox.append(newEntries);
      return entries;
    });
  }

  /** Rewrites the file instead of appending to it, so that the old text doesn't stay on disk. */
  private async replaceUnsent(entries: readonly PublishedEntry[], contents: OutboxContents) {
    const unsentById = new Map((await this.listUnsent()).map((entry) => [entry.id, entry]));
    const pendingById = new Map(contents.pendingById);
    const tombstonesById = new Map(groupBy(contents.replacedVersions, ({ replacement }) => replacement));
    const queuedEntries = entries.map((edit) => {
      let entry = edit;
      const tombstones: Omit<ReplacedVersion, 'replacement'>[] = [];
      // Earlier releases queued every version of an entry.
      for (;;) {
        const old = unsentById.get(entry.supersedes ?? '');
        if (old === undefined) break;
        // A draft may never be merged, so readers still need the text that counts.
        if (isDraft(entry) && !isDraft(old)) break;
        // If the retirement is unqueued, only this version shows that the entry was never accepted.
        if (onlyRetiresProposal(entry, old)) break;
        tombstones.push(...(tombstonesById.get(old.id) ?? []), { settled: old.id, sha256: sha256Hex(old.content) });
        for (const map of [unsentById, pendingById, tombstonesById]) map.delete(old.id);
        entry = takePlaceOf(old, entry);
      }
      const { id: replacement } = entry;
      if (tombstones.length > 0)
        tombstonesById.set(
          replacement,
          tombstones.map((old) => ({ ...old, replacement })),
        );
      pendingById.set(replacement, entry);
      return entry;
    });
    await this.folder.outbox.replace([...[...tombstonesById.values()].flat(), ...pendingById.values()]);
    return queuedEntries;
  }

  /** Lists the queued entries that the hub isn't known to have, or to have had before it was restored. */
  async listUnsent(): Promise<readonly PublishedEntry[]> {
    const pendingEntries = await this.listPending();
    if (pendingEntries.length === 0 || isBackfilling(this.folder)) return [];
    const ledger = await readLedger(this.folder);
    return pendingEntries.filter(({ id, content }) => ledger.get(id)?.sha256 !== sha256Hex(content));
  }

  async listReplaced(): Promise<readonly ReplacedVersion[]> {
    return (await this.read()).replacedVersions;
  }

  /** Drops queued entries, and optionally queues others in the same step. */
  unqueue(entries: readonly PublishedEntry[], successors: readonly PublishedEntry[] = []): Promise<void> {
    return this.withOutboxLock(async ({ pendingById, replacedVersions }) => {
      const currentEntries = entries.filter((entry) => isSameEntry(pendingById.get(entry.id), entry));
      const ids = new Set(currentEntries.map(({ id }) => id));
      if (ids.size === 0) return;
      await this.folder.outbox.replace([
        ...replacedVersions.filter(({ replacement }) => !ids.has(replacement)),
        ...[...pendingById.values()].filter(({ id }) => !ids.has(id)),
        ...successors,
      ]);
    });
  }

  /** Turns the queued drafts into versions that count. */
  unmarkDrafts(): Promise<void> {
    const unmark = (entry: PublishedEntry): PublishedEntry => {
      const { draft, ...meta } = entry.meta ?? {};
      return draft === undefined ? entry : { ...entry, meta };
    };
    return this.withOutboxLock(({ pendingById, replacedVersions }) =>
      this.folder.outbox.replace([...replacedVersions, ...[...pendingById.values()].map(unmark)]),
    );
  }

  /** Imports the ledger, rejected list and outbox from another of this user's folders. See `migrateMovedProject`. */
  importFrom(
    sourceFolder: HubFolder,
    names: readonly ('ledger' | 'rejected' | 'outbox')[] = ['ledger', 'rejected', 'outbox'],
  ): Promise<void> {
    return this.withOutboxLock(async () => {
      for (const name of names) await this.folder[name].append((await sourceFolder[name].read()).values);
    });
  }

  /** Quarantines unverified lines, and compacts the ledger if most of its lines are obsolete. Runs at startup. */
  compact(): Promise<Ledger> {
    return this.withOutboxLock(async () => {
      let ledger: Ledger = new Map();
      await this.rewriteFile(this.folder.ledger, (values) => {
        ledger = buildLedger(values);
        return values.length < ledger.size * 2 + LEDGER_SLACK_LINES ? undefined : [...ledger.values()];
      });
      await this.rewriteFile<Rejection>(this.folder.rejected, (rejections) => {
        const remainingRejections = dropOutdatedRejections(rejections, ledger);
        return remainingRejections.length === rejections.length ? undefined : remainingRejections;
      });
      return ledger;
    });
  }

  async listPending(): Promise<readonly PublishedEntry[]> {
    return [...(await this.read()).pendingById.values()];
  }

  async count(): Promise<number> {
    return (await this.read()).pendingById.size;
  }

  /** Returns the outbox lines that lack a valid signature for this user and location. */
  async listUnverifiedLines(): Promise<readonly string[]> {
    return (await this.read()).unverifiedLines;
  }

  /**
   * Removes the entries that the hub has accepted or rejected. The ledger and rejected list are written first, so a
   * crash in between only causes a resend, which the hub deduplicates.
   */
  async settle(batchOutcome: {
    readonly sharedResults: readonly SharedResult[];
    readonly rejectedResults: readonly RejectedResult[];
  }): Promise<void> {
    const { sharedResults, rejectedResults } = batchOutcome;
    if (sharedResults.length + rejectedResults.length === 0) return;
    await this.withOutboxLock(async ({ pendingById, replacedVersions: oldTombstones, lineCount }) => {
      const { ledger, outbox } = this.folder;
      await ledger.append(
        sharedResults.map((result) => ({
          ...createSeenRecord({ ...result.entry, sequence: result.sequence }),
          entry: toStoredCopy(result),
        })),
      );
      const rejectedAt = new Date().toISOString();
      // Don't write entries back to disk if they were retracted in the meantime.
      const pendingRejections = rejectedResults.filter(({ entry }) => pendingById.has(entry.id));
      const rejections = pendingRejections.map(({ entry, error: { code, message } }): Rejection => ({
        entry,
        code,
        message,
        at: rejectedAt,
      }));
      await this.folder.rejected.append(rejections);
      // If an entry was replaced while its old version was in flight, the new version stays queued.
      const settledResults = [...sharedResults, ...rejectedResults].filter(({ entry }) =>
        isSameEntry(pendingById.get(entry.id), entry),
      );
      const remainingById = new Map(pendingById);
      for (const { entry } of settledResults) remainingById.delete(entry.id);
      // Append tombstones while most lines are live, and rewrite the file otherwise. This keeps the total work linear.
      const shouldRewrite = remainingById.size * 2 < lineCount + settledResults.length;
      const replacedVersions = oldTombstones.filter(({ replacement }) => remainingById.has(replacement));
      if (shouldRewrite) await outbox.replace([...replacedVersions, ...remainingById.values()]);
      else await outbox.append(settledResults.map(({ entry }) => ({ settled: entry.id })));
      // Update the cache, to avoid rereading the whole file after each batch.
      const contents = {
        pendingById: remainingById,
        replacedVersions,
        lineCount: shouldRewrite ? remainingById.size : lineCount + settledResults.length,
        unverifiedLines: [],
      };
      this.cache = { stamp: getFileStamp(outbox.file), contents };
      // An edit is rejected under the first version's ID if the folder didn't know yet that the hub has the entry.
      await this.dropRejections(
        new Set(sharedResults.flatMap(({ entry }) => [entry.id, entry.supersedes ?? entry.id])),
      );
      const duplicates = sharedResults.filter(({ duplicate }) => duplicate);
      if (duplicates.length === 0) return;
      // The hub already had these entries, and their text may have been redacted in the meantime.
      const savedLedger = await readLedger(this.folder);
      await this.eraseIds(
        new Set(duplicates.flatMap(({ entry: { id } }) => (savedLedger.get(id)?.redacted === true ? [id] : []))),
      );
    });
  }

  async recordSeen(entries: readonly Parameters<typeof createSeenRecord>[0][]): Promise<void> {
    const records = entries.map((entry) => ({ ...createSeenRecord(entry), redacted: false }));
    if (entries.length > 0) await this.withOutboxLock(() => this.folder.ledger.append(records));
  }

  /**
   * Records which of this project's entries the hub is withholding. This machine may never have received those entries.
   */
  async recordWithheld(marks: readonly Pick<Mark, 'ids'>[]): Promise<void> {
    if (marks.length === 0) return;
    await this.withOutboxLock(async () => {
      const ledger = await readLedger(this.folder);
      const unrecordedIds = marks.flatMap(({ ids }) => ids.filter((id) => !ledger.has(id)));
      await this.folder.ledger.append(unrecordedIds.map(createWithheldRecord));
    });
  }

  /** Records retracted versions that this folder never received, such as those under the project's previous name. */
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
      const rejectedEntries = (await this.readRejections()).map(({ entry }) => entry);
      const versionIds = collectVersionIds(baseIds, [...rejectedEntries, ...pendingById.values()]);
      await this.eraseIds(new Set([...ids, ...versionIds]));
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
    const queuedIds = pendingEntries.flatMap((entry) => (versionIds.has(entry.id) ? [entry.id] : []));
    if (queuedIds.length > 0) await this.eraseText(queuedIds);
    return queuedIds.length > 0;
  }

  private async eraseIds(idsToErase: ReadonlySet<string>): Promise<void> {
    if (idsToErase.size === 0) return;
    // The outbox comes first: what is queued once the ledger knows of a retraction counts as a deliberate correction.
    await this.rewriteFile<OutboxLine>(this.folder.outbox, (lines) => {
      const remainingLines = lines.filter((line) => 'settled' in line || !idsToErase.has(line.id));
      // An older ctx process may still have the entry in memory. Tombstones stop it from writing the entry back.
      return remainingLines.length === lines.length
        ? undefined
        : [...remainingLines, ...[...idsToErase].map((id) => ({ settled: id }))];
    });
    const needsErasing = ({ id, entry, redacted }: SharedRecord): boolean =>
      idsToErase.has(id) && (entry !== undefined || redacted !== true);
    // Without its text, only the missing time of receipt shows that this folder wrote a version. A version that
    // only promotes a draft may have a teammate's text, so it gets such a time.
    const erase = ({ entry, received_at, ...record }: SharedRecord): SharedRecord => ({
      ...record,
      ...(entry === undefined && { received_at }),
      ...(isMergeTool(entry?.meta?.tool) && { received_at: received_at ?? entry?.timestamp }),
      redacted: true,
    });
    await this.rewriteFile<SharedRecord>(this.folder.ledger, (lines) => {
      const records = [...buildLedger(lines).values()];
      if (!records.some(needsErasing)) return undefined;
      return records.map((record) => (needsErasing(record) ? erase(record) : record));
    });
    await this.dropRejections(idsToErase);
  }

  /**
   * Requeues every entry that this machine has sent. The hub skips duplicates.
   * @returns the number of requeued entries
   */
  refillFromLedger(): Promise<number> {
    return this.withOutboxLock(async ({ pendingById }) => {
      const records = [...(await readLedger(this.folder)).values()];
      const entriesToResend = records.flatMap(({ id, entry, dropped }) =>
        entry === undefined || dropped === true || pendingById.has(id) ? [] : [entry],
      );
      if (entriesToResend.length > 0) await startBackfill(this.folder);
      await this.folder.outbox.append(entriesToResend);
      // A correction of retracted text must still count as one when the retraction arrives again.
      const baseIds = new Set([...entriesToResend, ...pendingById.values()].map(({ supersedes }) => supersedes));
      const retractedBases = records.filter(({ id, redacted }) => redacted === true && baseIds.has(id));
      await this.rewriteFile(this.folder.ledger, (lines) =>
        lines.length === 0
          ? undefined
          : [
              ...records.filter(({ dropped }) => dropped === true),
              ...retractedBases.map(({ id }) => createWithheldRecord(id)),
            ],
      );
      return entriesToResend.length;
    });
  }

  /** Records which of the entries that this machine has sent are in the gaps of the hub's log. */
  recordDropped(isInGap: (sequence: number) => boolean): Promise<void> {
    return this.withOutboxLock(async () => {
      const changedRecords = [...(await readLedger(this.folder)).values()].filter(
        ({ entry, sequence, dropped = false }) => entry !== undefined && dropped !== isInGap(sequence),
      );
      await this.folder.ledger.append(
        changedRecords.map((record) => ({ ...record, dropped: isInGap(record.sequence) })),
      );
    });
  }

  /** Returns the latest rejection of each entry that hasn't been requeued. */
  async listRejected() {
    const { pendingById } = await this.read();
    const latestById = new Map((await this.readRejections()).map((rejection) => [rejection.entry.id, rejection]));
    return [...latestById.values()].flatMap(({ entry, code, message, at: rejectedAt }) => {
      // A newer ctx version may have written an error code that this version doesn't know.
      const errorCode = Object.hasOwn(ERROR_CODE_INFO, code) ? (code as ErrorCode) : 'internal';
      return pendingById.has(entry.id) ? [] : [{ entry, error: new HubError(errorCode, message), at: rejectedAt }];
    });
  }

  forgetRejected(ids: readonly string[]): Promise<void> {
    return this.withOutboxLock(() => this.dropRejections(new Set(ids)));
  }

  private async readRejections(): Promise<readonly Rejection[]> {
    return (await this.folder.rejected.read()).values as readonly Rejection[];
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
    if (unverifiedLines.length > 0) {
      const { project, quarantineDir } = this.folder;
      // The unverified lines most likely came from a Git checkout.
      await assertNotTracked(project);
      await fsp.mkdir(quarantineDir, { recursive: true });
      const quarantinePath = path.join(quarantineDir, path.basename(signedFile.file));
      await appendLines(quarantinePath, unverifiedLines);
      const problem = `${signedFile.file} contained ${pluralize(unverifiedLines.length, 'line')} without a valid signature for this user`;
      const advice = `To inspect the ignored content, run: ctx share --dry-run --from ${shellQuote(quarantinePath)}`;
      this.options.onNotice?.(`${problem}. ${advice}`);
    }
    if (newLines !== undefined || unverifiedLines.length > 0) await signedFile.replace(newLines ?? values);
  }

  private async read(): Promise<OutboxContents> {
    const { outbox } = this.folder;
    const stamp = getFileStamp(outbox.file);
    if (this.cache?.stamp !== stamp) this.cache = { stamp, contents: replayOutboxLines(await outbox.read()) };
    return this.cache.contents;
  }

  /** Runs `task` under the outbox lock, after quarantining any unverified lines. */
  private async withOutboxLock<T>(task: (contents: OutboxContents) => Promise<T>): Promise<T> {
    const { folder } = this;
    await createHubFolder(folder);
    return withLock(folder.outboxLock, { timeoutMs: LOCK_TIMEOUT_MS, resourceName: 'the outbox' }, async () => {
      if ((await this.read()).unverifiedLines.length > 0) await this.rewriteFile(folder.outbox, () => undefined);
      try {
        return await task(await this.read());
      } finally {
        backUpFolderFiles(folder);
      }
    });
  }
}
