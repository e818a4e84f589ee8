/**
 * Checks queued entries against the hub just before they are sent. An entry may have been queued for days, and another
 * machine may have shared a newer version since the last sync.
 *
 * The "ledger" is this folder's list of the versions that are known to be on the hub. A "resend" publishes those again
 * after the hub has lost them, for example because it was restored from a backup.
 */

import { HubError, onHubError } from '../../base/errors';
import { MAX_SYNC_IDS } from '../../base/limits';
import { DAY_MS } from '../../base/units';
import { sha256Hex } from '../../machine/files/sha256';
import { addResentMark } from '../../model/entry/backlog';
import { isEntryType, type PublishedEntry } from '../../model/entry/entry';
import { type Salts, withSalt } from '../../model/entry/salts';
import { getItemArgument } from '../../model/entry/shared-versions';
import { buildVersionChains } from '../../model/entry/version-chains';
import { isWithdrawal } from '../../model/lifecycle/draft-ends';
import { isDraft } from '../../model/lifecycle/lifecycle';
import type { Cursor } from '../../model/protocol/log-line';
import { findSecret } from '../../model/protocol/secret-scanner';
import type { RejectedResult } from '../../model/sync/outbox-batches';
import { findVersionConflicts, type HubVersion, type VersionConflicts } from '../../model/sync/version-conflicts';
import { readProjectName, readSalts } from '../state/connection-file';
import type { HubSession } from '../transport/hub-session';
import { readSyncPages } from '../transport/sync-pages';
import { applyRetraction } from './apply-retraction';
import { buildSuccessor } from './build-version';
import { formatOverwriteAdvice, readVersions } from './entry-versions';
import { rejectMergedRecords } from './merged-records';
import { rejectOrphanedEdits } from './orphaned-edits';
import type { Outbox } from './outbox';
import { lacksSource, selectTouched } from './queued-source';
import { rebaseVersion, type ReplacedVersion } from './replace-queued';
import { isResending } from './resend-marker';
import { type Ledger, readLedger } from './share-ledger';
import { isUnsalted, saltEdits } from './unsalted-edits';

function createRejection(entry: PublishedEntry, id: string): RejectedResult {
  const problem = `Another machine has shared a newer version of entry ${id}, and your text isn't based on it.`;
  const error = new HubError('id_conflict', `${problem} Your text is saved locally but wasn't shared.`, {
    advice: formatOverwriteAdvice(id),
  });
  return { entry, error };
}

/**
 * Returns a time before the hub received the earliest of these versions, or `undefined` if any version's time is
 * unknown.
 */
function findStartTime(ids: readonly string[], ledger: Ledger): string | undefined {
  const timesMs = ids.map((id) => {
    const version = ledger.get(id);
    return Date.parse(version?.received_at ?? version?.entry?.timestamp ?? '');
  });
  // An unknown time is NaN, which makes the minimum NaN too.
  const startMs = timesMs.reduce((earliestMs, timeMs) => Math.min(earliestMs, timeMs), Infinity) - DAY_MS;
  return startMs > 0 && Number.isFinite(startMs) ? new Date(startMs).toISOString() : undefined;
}

/** Lists the IDs of the versions that these entries supersede. */
const listBaseIds = (entries: readonly PublishedEntry[]): string[] =>
  entries.map(({ supersedes }) => supersedes).filter((id) => id !== undefined);

/**
 * Lists the earlier versions of the queued drafts. Only the hub's copies show whether any of them has been in effect,
 * and whether the ID of a queued first version is taken.
 */
function listDraftAncestors(pendingEntries: readonly PublishedEntry[], ledger: Ledger): string[] {
  const ids = new Set(listBaseIds(pendingEntries.filter(isDraft)));
  // Iterating over a set also visits what is added to it, so this follows each chain back to its first version.
  for (const id of ids) ids.add(ledger.get(id)?.supersedes ?? id);

  const firstVersions = pendingEntries.filter(({ supersedes }) => supersedes === undefined);
  const firstIds = new Set(firstVersions.map(({ id }) => id));
  const isReadableOnHub = (id: string): boolean => ledger.has(id) && ledger.get(id)?.redacted !== true;
  return [...ids].filter((id) => firstIds.has(id) || isReadableOnHub(id));
}

/** Whether no two of these versions belong to the same entry. */
function areUnrelated(entries: readonly PublishedEntry[], ledger: Ledger): boolean {
  const chains = buildVersionChains([...ledger.values(), ...entries]);
  return new Set(entries.map(({ id }) => chains.get(id))).size === entries.length;
}

/** Builds a version that repeats one of the hub's. A draft stays a draft, and a withdrawal a withdrawal. */
function buildRepetition(version: HubVersion, salts: Salts): PublishedEntry {
  const { id, timestamp, meta = {} } = version;
  const repetition = buildSuccessor(version, id, salts, timestamp);
  if (meta.draft === undefined) return repetition;
  return { ...repetition, meta: isWithdrawal(version) ? meta : { draft: meta.draft } };
}

/** Detects outdated versions. Use one instance per outbox drain, so that each batch fetches only new hub entries. */
export class OutdatedVersions {
  private readonly hubVersions = new Map<string, HubVersion>();
  /** The IDs of entries that the hub has but withholds, because they are redacted or hidden. */
  private readonly withheldIds = new Set<string>();
  /** The project's retractions, with their time on the hub's clock. */
  private readonly retractions: { readonly ids: readonly string[]; readonly atMs: number }[] = [];
  /**
   * The IDs of the queued entries and their base versions. Only these entries, marks and new versions are fetched from
   * the hub.
   */
  private trackedIds: ReadonlySet<string> = new Set();
  private cursor: Cursor | undefined;
  private hasWholeLog = false;
  private hasSaltedEdits = false;
  /**
   * The queued entries in which the last check found no conflict. This is set only if they are versions of different
   * entries, so that sending some doesn't affect the others. It stays valid until the hub receives any other entry.
   */
  private conflictFreeIds: ReadonlySet<string> = new Set();

  constructor(
    private readonly session: HubSession,
    private readonly outbox: Outbox,
  ) {}

  /**
   * Requeues each edit as a new version if the hub turns out to have the text that it replaced in the outbox. Call this
   * before reading the entries to send. See `replace-queued.ts`.
   * @throws HubError if the hub can't be read right now
   */
  async rebaseEdits(): Promise<void> {
    const { outbox } = this;
    const replacedVersions = await outbox.listReplaced();
    if (replacedVersions.length === 0) return;

    const replacedIds = replacedVersions.map(({ settled }) => settled);
    const pendingEntries = await outbox.listPending();
    this.trackIds([...replacedIds, ...pendingEntries.flatMap(({ id, supersedes = id }) => [id, supersedes])]);
    await this.catchUp(replacedIds, undefined).catch(onHubError(() => undefined, 'forbidden'));

    const salts = await readSalts(outbox.folder);
    const replacedById = Map.groupBy(replacedVersions, ({ replacement }) => replacement);
    for (const edit of pendingEntries) {
      const original = this.findNewestOnHub(replacedById.get(edit.id) ?? []);
      if (original === undefined) continue;
      const isAlreadyOnHub = original.id === edit.id && original.content === edit.content;
      if (isAlreadyOnHub) continue;

      const rebased = rebaseVersion(edit, original.id, salts);
      const drafts = pendingEntries.filter(({ supersedes }) => supersedes === edit.id);
      await outbox.unqueue(
        [edit, ...drafts],
        [rebased, ...drafts.map((draft) => rebaseVersion(draft, rebased.id, salts))],
      );
      const name = outbox.options.wording?.suggestsNumbers === true ? original.sequence : original.id;
      outbox.options.onNotice?.(
        `The hub already had the earlier text as #${original.sequence}, so your edit is a new version. To erase both: ctx retract ${name}`,
      );
    }
  }

  /**
   * Gives the queued edits a salted ID, unless the hub knows the present one. Call this after {@link rebaseEdits}.
   * @throws HubError if the hub can't be read right now
   */
  async saltEdits(): Promise<void> {
    const { outbox, session } = this;
    if (this.hasSaltedEdits || session.hello.salt === undefined) return;
    const queue = (await outbox.listPending()).some(isUnsalted) ? await outbox.listUnsent() : [];
    const ids = queue.filter(isUnsalted).map(({ id }) => id);
    if (ids.length > 0) {
      this.trackIds(ids);
      await this.catchUp(ids, undefined).catch(onHubError(() => undefined, 'forbidden'));
      const isNew = ({ id }: PublishedEntry): boolean => !this.hubVersions.has(id) && !this.withheldIds.has(id);
      const salts = withSalt(await readSalts(outbox.folder), session.hello.salt) ?? [];
      const replacements = saltEdits(new Set(queue.filter(isUnsalted).filter(isNew)), queue, salts);
      await outbox.unqueue([...replacements.keys()], [...replacements.values()]);
    }
    this.hasSaltedEdits = true;
  }

  /** Returns the newest of these replaced versions that the hub has with the same text. */
  private findNewestOnHub(replacedVersions: readonly ReplacedVersion[]): HubVersion | undefined {
    const storedVersions: HubVersion[] = [];
    for (const { settled: id, sha256: hash } of replacedVersions) {
      const version = this.hubVersions.get(id);
      if (version !== undefined && sha256Hex(version.content) === hash) storedVersions.push(version);
    }
    return storedVersions.sort((a, b) => b.sequence - a.sequence)[0];
  }

  /**
   * Finds queued entries that are outdated, or whose base was retracted. If a resend is about to publish older
   * versions, this method also requeues the newest version, so that the newest version still comes last in the log.
   * @returns the entries that must not be sent
   * @throws HubError if the hub can't be read right now
   */
  async check(pendingEntries: readonly PublishedEntry[]): Promise<readonly RejectedResult[]> {
    const { folder } = this.outbox;
    const isResend = isResending(folder);

    // Start with the checks that can decide without comparing versions.
    if (!isResend) {
      const findingMerged = rejectMergedRecords(this.session, folder, pendingEntries);
      const mergedRecords = await findingMerged.catch(onHubError(() => [], 'forbidden'));
      if (mergedRecords.length > 0) return mergedRecords;
      // Only an edit can be outdated.
      if (pendingEntries.every(({ supersedes }) => supersedes === undefined)) return [];
      const isStillConflictFree = await this.isStillConflictFree(pendingEntries);
      if (isStillConflictFree) return [];
      const orphanedEdits = await rejectOrphanedEdits(this.outbox, pendingEntries);
      if (orphanedEdits.length > 0) return orphanedEdits;
    }

    // Work out which of the hub's versions the comparison needs.
    const savedLedger = await readLedger(folder);
    // A resend requeues entries before it clears the ledger, whose sequence numbers belong to the lost log.
    const isLedgerStale = isResend && pendingEntries.some(({ id }) => savedLedger.has(id));
    const ledger: Ledger = isLedgerStale ? new Map() : savedLedger;
    const pendingIds = new Set(pendingEntries.map(({ id }) => id));
    const baseIds = listBaseIds(pendingEntries);
    const sharedBaseIds = baseIds.filter((id) => !pendingIds.has(id));
    const neededIds = [...sharedBaseIds, ...listDraftAncestors(pendingEntries, ledger)];
    if (!isResend && neededIds.length === 0) return [];

    // Fetch them, and apply any retractions that turn up.
    this.trackIds([...pendingIds, ...neededIds]);
    const startTime = isResend ? undefined : findStartTime(neededIds, ledger);
    // A client that is awaiting approval can publish but can't read.
    await this.catchUp(neededIds, startTime).catch(onHubError(() => undefined, 'forbidden'));
    const retractedEdits = await this.applyNewRetractions(savedLedger);
    if (retractedEdits.length > 0) return retractedEdits;

    // Compare. If all is well, remember that, so that the next batch only has to ask whether anything has changed.
    const conflicts = this.findConflicts(pendingEntries, ledger);
    const hasConflicts = conflicts.outdatedEntries.length + conflicts.gaps.length > 0;
    const hasReadHub = this.cursor !== undefined;
    if (!hasConflicts && hasReadHub && areUnrelated(pendingEntries, ledger)) this.conflictFreeIds = pendingIds;
    return this.resolveConflicts(conflicts);
  }

  /**
   * Rejects the versions whose entry has changed in its file since they were queued. See `changed-since-queued.ts`.
   * @throws HubError if the hub can't be read right now
   */
  async holdChanged(batch: readonly PublishedEntry[]): Promise<readonly RejectedResult[]> {
    const rejections = await this.findChanged(batch);
    if (rejections.length === 0) return [];

    // If only the hub's response was lost, readers have the text, and the user must not be told otherwise.
    const ids = rejections.map(({ entry }) => entry.id);
    this.trackIds(ids);
    await this.catchUp(ids, undefined).catch(onHubError(() => undefined, 'forbidden'));
    return rejections.filter(({ entry }) => this.hubVersions.get(entry.id)?.content !== entry.content);
  }

  private async findChanged(batch: readonly PublishedEntry[]): Promise<RejectedResult[]> {
    const { folder } = this.outbox;
    const touchedVersions = await selectTouched(folder.project.root, batch);
    const sourcelessVersions = await this.selectSourceless(batch);
    if (touchedVersions.length + sourcelessVersions.length === 0) return [];

    const { ChangedSinceQueued } = await import('./changed-since-queued');
    const project = await readProjectName(folder.project, folder.env, () => undefined);
    const index = await readVersions(folder);
    const getArgument = (id: string): string =>
      getItemArgument({ id, versions: index.get(id) }, this.outbox.options.wording);
    const files = new ChangedSinceQueued(folder, project, index, getArgument);
    const rejections: RejectedResult[] = [];
    for (const version of touchedVersions) {
      const source = version.queued_from;
      if (source && (await files.isChanged(version, source))) rejections.push(files.reject(version));
    }
    if (sourcelessVersions.length === 0) return rejections;

    const { MissingSources } = await import('./missing-sources');
    const missingSources = new MissingSources(folder, index, files);
    for (const version of sourcelessVersions) {
      const rejection = await missingSources.findRejection(
        version,
        this.hubVersions.get(version.supersedes ?? '')?.content,
      );
      if (rejection !== undefined) rejections.push(rejection);
    }
    return rejections;
  }

  /** A resent version has no source either, but is never held. */
  private async selectSourceless(batch: readonly PublishedEntry[]): Promise<PublishedEntry[]> {
    const versions = batch.filter(lacksSource);
    if (versions.length === 0) return [];
    const unsentIds = new Set((await this.outbox.listUnsent()).map(({ id }) => id));
    return versions.filter(({ id }) => unsentIds.has(id));
  }

  /** Whether the last check found no conflict in these entries, and the hub has received nothing else since. */
  private async isStillConflictFree(pendingEntries: readonly PublishedEntry[]): Promise<boolean> {
    const areConflictFree = (): boolean => pendingEntries.every(({ id }) => this.conflictFreeIds.has(id));
    if (!areConflictFree()) return false;
    // Fetching empties `conflictFreeIds` if it finds any other entry.
    await this.fetchVersions(undefined).catch(onHubError(() => undefined, 'forbidden'));
    return areConflictFree();
  }

  /**
   * Applies the hub's retractions that the ledger lacks.
   * @returns the queued edits of the retracted text
   */
  private async applyNewRetractions(ledger: Ledger): Promise<RejectedResult[]> {
    const retractedEdits: RejectedResult[] = [];
    for (const { ids } of this.retractions) {
      const isInLedger = ids.every((id) => ledger.get(id)?.redacted === true);
      if (isInLedger) continue;
      const edits = await applyRetraction(this.outbox, ids);
      retractedEdits.push(...edits);
    }
    return retractedEdits;
  }

  /** Rejects the outdated entries. Where resent entries would follow a newer version, queues that version again. */
  private async resolveConflicts({ outdatedEntries, gaps }: VersionConflicts): Promise<RejectedResult[]> {
    // In a mirrored project, the outdated entries are drafts, which overwrite nothing.
    const overwritingEntries = this.session.hello.mirrored === true ? [] : outdatedEntries;
    const versions = overwritingEntries.length === 0 ? undefined : await readVersions(this.outbox.folder);
    const rejections = overwritingEntries.map(({ entry, rootId }) => {
      const name = getItemArgument({ id: rootId, versions: versions?.get(rootId) }, this.outbox.options.wording);
      return createRejection(entry, name);
    });
    for (const { entries, newerVersion } of gaps) {
      // Only the author may approve sharing a secret, so don't resend another machine's text if it contains a secret.
      const hasSecret = findSecret(newerVersion.content) !== undefined;
      if (hasSecret) rejections.push(...entries.map((entry) => createRejection(entry, entry.id)));
      else await this.outbox.add([addResentMark(buildRepetition(newerVersion, await readSalts(this.outbox.folder)))]);
    }
    return rejections;
  }

  /**
   * Dates a correction after the retraction that it follows. The hub rejects a version that seems older, and this
   * machine's clock may be behind. Resent entries keep their time, because they may really be older.
   */
  postdate(entry: PublishedEntry): PublishedEntry {
    const { atMs = 0 } = this.retractions.findLast(({ ids }) => ids.includes(entry.supersedes ?? '')) ?? {};
    if (atMs < Date.parse(entry.timestamp) || isResending(this.outbox.folder)) return entry;
    return { ...entry, timestamp: new Date(atMs + 1).toISOString() };
  }

  /**
   * Whether the hub has lost a previously acknowledged entry but has a newer version of that entry.
   * @param cursor a position before the entry
   * @throws HubError if the hub can't be read
   */
  async isLostAndOutdated(entry: PublishedEntry, ledger: Ledger, cursor: Cursor | undefined): Promise<boolean> {
    this.trackIds([entry.id, entry.supersedes ?? entry.id]);
    this.cursor = cursor;
    await this.fetchVersions(findStartTime([entry.id], ledger));
    // Ignore the ledger: its sequence numbers may refer to a log that no longer exists.
    const { outdatedEntries, gaps } = this.findConflicts([entry], new Map());
    return outdatedEntries.length + gaps.length > 0;
  }

  /** Sets the IDs to fetch, and rereads the log if earlier reads may have skipped any of those IDs. */
  private trackIds(ids: readonly string[]): void {
    if (this.trackedIds.size > MAX_SYNC_IDS || ids.every((id) => this.trackedIds.has(id))) return;
    this.trackedIds = new Set(ids);
    this.cursor = undefined;
    this.hasWholeLog = false;
    this.conflictFreeIds = new Set();
  }

  private findConflicts(entries: readonly PublishedEntry[], ledger: Ledger): VersionConflicts {
    const sendableEntries = entries.filter(({ id }) => !this.withheldIds.has(id));
    return findVersionConflicts(sendableEntries, [...this.hubVersions.values()], [...ledger.values()]);
  }

  /**
   * Fetches the project's entries, starting no later than the oldest base version. It tries from `startTime` first, and
   * reads the whole log if that misses a base version.
   */
  private async catchUp(baseIds: readonly string[], startTime: string | undefined): Promise<void> {
    if (this.hasWholeLog || startTime !== undefined) await this.fetchVersions(startTime);
    if (this.hasWholeLog) return;
    const hasAllBases = startTime !== undefined && baseIds.every((id) => this.hubVersions.has(id));
    if (hasAllBases) return;

    this.cursor = undefined;
    await this.fetchVersions(undefined);
    this.hasWholeLog = true;
  }

  private async fetchVersions(startTime: string | undefined): Promise<void> {
    const { project, env } = this.outbox.folder;
    const origin = await readProjectName(project, env, () => undefined);
    const filter = {
      origins: [origin],
      versions_and: this.trackedIds.size > MAX_SYNC_IDS ? undefined : [...this.trackedIds],
    };

    for await (const page of readSyncPages(this.session, { ...filter, since: startTime, cursor: this.cursor })) {
      for (const entry of page.entries) {
        const { type, mark } = entry;
        if (!this.conflictFreeIds.has(entry.id)) this.conflictFreeIds = new Set();

        // A "mark" is a log line that changes other entries, for example by erasing or hiding them.
        if (mark?.origin === origin && (mark.kind === 'redacted' || mark.kind === 'hidden')) {
          for (const id of mark.ids) this.withheldIds.add(id);
          if (mark.kind === 'redacted') this.retractions.push({ ids: mark.ids, atMs: Date.parse(entry.received_at) });
        }
        if (entry.origin === origin && isEntryType(type)) this.hubVersions.set(entry.id, { ...entry, type });
      }
      this.cursor = page.cursor;
    }
  }
}
