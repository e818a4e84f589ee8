/**
 * Applies batches from the hub: stores entries in the local cache, records this project's entries in the ledger,
 * updates the journal and the Markdown export, and notifies the listener. Steps run one at a time, in order. Each
 * destination has its own cursor and skips entries that it already has.
 *
 * `sync-session.ts` passes it the batches. The "ledger" lists this project's versions that are on the hub. The
 * "journal" is an optional file with a copy of every entry. A "mark" is a log line that redacts, hides, unhides or
 * flags entries. A project whose token is rejected is "frozen": it keeps a private copy of the cache, which gets no
 * more entries.
 */

import { onHubError } from '../../base/errors';
import { DAY_MS, pluralize } from '../../base/units';
import {
  hasMirrorLabels,
  type MirrorLabels,
  isSyncTimeFresh,
  isSeeded,
  type SyncProgress,
  selectSyncProgress,
  selectRetractions,
} from '../../machine/cache-db/entry-cache';
import { selectProjectEntries } from '../../machine/cache-db/queries';
import type { Env } from '../../machine/files/platform';
import { ENTRY_TYPES, type StoredEntry } from '../../model/entry/entry';
import { skipWithheldVersions } from '../../model/entry/version-chains';
import type { Cursor } from '../../model/protocol/log-line';
import { accessKey } from '../../model/protocol/read-access';
import type { EntriesPush, Hello } from '../../model/protocol/responses';
import {
  type IncomingBatch,
  type IncomingFilter,
  type SequencedMark,
  classifyIncoming,
} from '../../model/sync/validate-incoming';
import type { Outbox } from '../outbox/outbox';
import type { Connection } from '../state/connection-file';
import type { HubFolder } from '../state/hub-folder';
import { keepNotes, listOwnNotes } from '../state/kept-notes';
import type { HubSession, FeedFilter } from '../transport/hub-session';
import { readRetractedIds } from '../transport/mark-pages';
import { readAuthorizedSequence, saveAuthorizedSequence } from './authorized-position';
import { freezeCache, releaseCache, removeUnsubscribedCaches, unfreezeCache } from './cache-lifecycle';
import { ExportScheduler } from './export-scheduler';
import type { Journal } from './journal';
import { LedgerUpdater } from './ledger-updater';
import { keepCachedNotes } from './lost-notes';
import { readExportPosition, readExportedSequence, formatExportPosition } from './markdown-export';
import {
  getFrozenCachePath,
  openProjectCache,
  type ProjectCache,
  createProjectCache,
  buildCacheView,
} from './project-cache';
import { fetchMissingNotes } from './upgrade/missing-notes';

export interface CacheListener {
  readonly env: Env;
  /** Receives messages for the user, such as reconnects, hub restores and rejected entries. */
  readonly log: (message: string) => void;
  /** Receives each new entry once it is cached: other projects' entries, and this project's that its files lack. */
  readonly onEntries: (entries: readonly StoredEntry[]) => void;
  /** Receives marks after they have been applied. A mark may mean that an entry must no longer be shown. */
  readonly onMarks?: ((marks: readonly SequencedMark[]) => void) | undefined;
  /** Called when the cache is cleared for a full resync. Entries that the hub still has will arrive again. */
  readonly onResync?: (() => void) | undefined;
  /** Called when displayed entries must be reloaded: the project has another database, or labels or notices changed. */
  readonly onCacheReplaced?: (() => void) | undefined;
  readonly journal?: Journal | undefined;
  /** A fixed delay before each export. By default, the delay grows with the cost of the last export. */
  readonly exportDelayMs?: number | undefined;
}

interface CacheWriterOptions extends CacheListener {
  readonly folder: HubFolder;
  readonly connection: Connection;
  readonly outbox: Outbox;
}

const getSequence = (cursor: Cursor | undefined): number => cursor?.sequence ?? 0;

function subtractDays(time: string, days: number): string {
  const earlierMs = Date.parse(time) - days * DAY_MS;
  return new Date(earlierMs).toISOString();
}

export class CacheWriter {
  private readonly ledger: LedgerUpdater;
  private readonly exporter: ExportScheduler;
  private progress: SyncProgress | undefined;
  /** The last log position that this process handled. Other processes may have already cached later entries. */
  private appliedCursor: Cursor | undefined;
  /**
   * The last sequence number that was reported or was already cached. This prevents duplicate notifications when
   * earlier entries arrive again after an entry is unhidden.
   */
  private reportedSequence = 0;
  /**
   * Whether the hub has granted read access to this token. Until access is granted, entries cached by other projects
   * aren't exported.
   */
  private isAuthorized = false;

  private constructor(
    private readonly options: CacheWriterOptions,
    private cache: ProjectCache,
  ) {
    this.ledger = new LedgerUpdater(options.outbox);
    this.exporter = new ExportScheduler(options, () => ({
      cache: this.cache,
      position: this.exportPosition,
      isAuthorized: this.isAuthorized,
    }));
  }

  static async open(options: CacheWriterOptions): Promise<CacheWriter> {
    const { folder, env, connection, log } = options;
    const cache = await openProjectCache(folder, env, connection, log);
    const writer = new CacheWriter(options, cache);
    const { ledger, exporter } = writer;
    await ledger.load();
    await writer.reloadProgress();
    writer.reportedSequence = getSequence(writer.appliedCursor);
    exporter.exportedPosition = readExportPosition(folder.project);

    // Even when offline, replace the export if it was edited or was generated from another database.
    const isExportUsable = readExportedSequence(folder.project, writer.progress?.epoch) !== undefined;
    if (!isExportUsable && exporter.exportedPosition !== writer.exportPosition) exporter.schedule(ENTRY_TYPES);
    return writer;
  }

  get connection(): Connection {
    return this.cache.connection;
  }

  /** The log position to start listening from, chosen so that no destination misses an entry. */
  get cursor(): Cursor | undefined {
    const { journal } = this.options;
    const isJournalBehind = journal !== undefined && getSequence(journal.cursor) < getSequence(this.appliedCursor);
    return isJournalBehind ? journal.cursor : this.appliedCursor;
  }

  /** How far this project has followed the hub's current log itself. Other projects also advance the cache. */
  get confirmedSequence(): number {
    const authorizedSequence = readAuthorizedSequence(this.cache, this.progress?.epoch);
    return Math.min(getSequence(this.cursor), authorizedSequence);
  }

  get filter(): FeedFilter {
    if (this.options.journal !== undefined) return {};
    const { types, origins } = this.options.connection;
    return { types, origins, since: this.progress?.since };
  }

  /**
   * Applies one batch from the hub.
   * @returns `cache reset` if the caller must listen again from {@link cursor}
   * @throws HubError, in which case this writer's cursor hasn't moved, although the cache may have the batch
   */
  async apply(batch: EntriesPush): Promise<'applied' | 'cache reset'> {
    const { journal, log } = this.options;
    const { entries, cursor } = batch;

    // A batch that isn't ahead is already in the cache, but the journal may still lack it.
    const isAhead = cursor.sequence > getSequence(this.appliedCursor);
    const incoming = classifyIncoming(entries, this.incomingFilter);
    const { receivedEntries, localEntries, marks, skippedCount } = incoming;
    // Those databases follow no marks. They are fetched again when the user next looks at "For you".
    if (marks.some(({ kind }) => kind === 'hidden')) await removeUnsubscribedCaches(this.options.env, this.connection);
    await keepNotes(this.options.env, this.connection, listOwnNotes(marks, this.connection.client));
    if (isAhead) {
      const outcome = await this.storeInCache(batch, incoming);
      if (outcome === 'behind') {
        await this.reloadProgress();
        return 'cache reset';
      }
    }

    const hasRedaction = marks.some(({ kind }) => kind === 'redacted');
    if (hasRedaction) this.exporter.requestSweep();
    await journal?.append(entries, cursor);
    await this.recordInLedger(batch, incoming);
    const entriesNotInFiles = await this.filterNotInFiles(localEntries);

    if (isAhead) this.appliedCursor = cursor;
    this.saveAuthorizedPosition();
    if (isAhead && skippedCount > 0) log(`Skipped ${skippedCount} entries that this version of ctx can't read.`);

    // Re-export the types of local entries too, because an export that was already running would have mistaken those
    // entries for another project's.
    const exportedMarks = marks.filter(({ kind }) => kind !== 'reply');
    const changedTypes = [...receivedEntries, ...localEntries, ...exportedMarks].map(({ type }) => type);
    this.exporter.schedule(changedTypes);
    this.notifyListener([...receivedEntries, ...entriesNotInFiles], marks, cursor);
    return 'applied';
  }

  private storeInCache({ cursor, withheld = [] }: EntriesPush, incoming: IncomingBatch): Promise<'taken' | 'behind'> {
    const { receivedEntries, localEntries, marks } = incoming;
    const sortedEntries = [...receivedEntries, ...localEntries].sort((a, b) => a.sequence - b.sequence);
    const entries = skipWithheldVersions(sortedEntries, withheld);
    const afterSequence = getSequence(this.appliedCursor);
    return this.cache.entries.applyBatch({ afterSequence, entries, marks, cursor });
  }

  /** Records the part of a batch that belongs to this project. */
  private async recordInLedger({ withheld = [] }: EntriesPush, incoming: IncomingBatch): Promise<void> {
    const { localEntries, adoptions, marks } = incoming;
    const isLocal = ({ origin }: { readonly origin: string }): boolean => origin === this.options.connection.project;
    await this.ledger.recordWithheldVersions(withheld.filter(isLocal));
    const localAdoptions = adoptions.filter(isLocal);
    await this.ledger.recordEntries([...localEntries, ...localAdoptions]);
    await this.ledger.applyMarks(marks.filter(isLocal));
  }

  /** Reports the entries and marks that the listener hasn't seen yet. */
  private notifyListener(entries: readonly StoredEntry[], marks: readonly SequencedMark[], cursor: Cursor): void {
    const { onEntries, onMarks } = this.options;
    const isNew = ({ sequence }: { readonly sequence: number }): boolean => sequence > this.reportedSequence;
    const newEntries = entries.filter(isNew);
    const newMarks = marks.filter(isNew);
    this.reportedSequence = Math.max(this.reportedSequence, cursor.sequence);
    if (newEntries.length > 0) onEntries(newEntries);
    if (newMarks.length > 0) onMarks?.(newMarks);
  }

  /** Applies the client's read limits from the hub's `hello`. Called after each successful connection. */
  async applyAccess(hello: Pick<Hello, 'access' | 'time' | 'head' | 'archived' | 'held'>): Promise<void> {
    const { access, time, head, archived, held } = hello;
    const { journal, env, log, folder } = this.options;
    const { connection } = this.cache;

    await unfreezeCache(env, connection);
    await this.reopen();
    this.isAuthorized = true;
    this.exporter.requestSweep();

    if (journal !== undefined && accessKey(journal.access) !== accessKey(access)) await journal.reset(access);
    if (accessKey(connection.access) !== accessKey(access)) {
      const hadSynced = this.progress?.cursor !== undefined;
      // The cache may contain entries that this client can no longer read.
      await releaseCache(env, this.cache);
      this.cache = createProjectCache(env, { ...connection, access }, log);
      await this.beginResync({ shouldNotify: hadSynced });
      if (hadSynced) log("An operator changed this client's read limits. Resyncing all entries.");
    }

    const { days } = connection;
    const since = days === undefined ? undefined : subtractDays(time, days);
    const isCurrent = head.sequence <= getSequence(this.progress?.cursor);
    const isSubscribed = connection.types?.length !== 0;
    const isFirstSync = this.progress === undefined || (isSeeded(this.progress) && isSubscribed);
    const needsSyncTime = isCurrent && !isSyncTimeFresh(this.progress);
    if (isFirstSync || needsSyncTime) this.progress = await this.cache.entries.beginSync(since, isCurrent);
    this.saveAuthorizedPosition();

    await this.applyMirrorLabels({ archived, held });
    const isExportCurrent = readExportPosition(folder.project) === this.exportPosition;
    this.exporter.schedule(isExportCurrent ? [] : ENTRY_TYPES);
  }

  /**
   * Records which projects are archived and which files have a merged change that the mirror holds back, so that their
   * entries are labeled offline too.
   */
  async applyMirrorLabels(changes: MirrorLabels): Promise<void> {
    await this.cache.entries.saveMirrorLabels(changes);
    if (this.progress === undefined || hasMirrorLabels(this.progress, changes)) return;
    this.progress = { ...this.progress, ...changes };
    this.exporter.schedule(ENTRY_TYPES);
    this.options.onCacheReplaced?.();
  }

  /**
   * Called when the hub denies read access. The project keeps the entries that it already has, but no longer sees
   * updates to the shared cache.
   */
  async freeze(): Promise<void> {
    const { env } = this.options;
    const lastSequence = this.findLastReadableSequence();
    this.isAuthorized = false;
    await this.exporter.runExclusively(async () => {
      await freezeCache(env, this.cache, lastSequence);
      await this.reopen();
    });
  }

  /** Fetches the notes and replies that an upgraded cache lacks. */
  async completeNotes(session: Pick<HubSession, 'syncPage'>): Promise<void> {
    if (this.progress?.lacksNotes !== true) return;
    await fetchMissingNotes(session, this.cache.entries, this.connection.project);
    this.progress = { ...this.progress, lacksNotes: undefined };
    this.options.onCacheReplaced?.();
  }

  /** Recovers when the hub's log has diverged: requeues the entries that this machine sent, and resyncs the rest. */
  async rewind(session: Pick<HubSession, 'syncPage'>): Promise<void> {
    const { outbox, journal, log } = this.options;
    await keepCachedNotes(this.options.env, this.cache);
    // A client that awaits approval again can't read.
    await readRetractedIds(session, this.connection.project).then(
      (ids) => this.ledger.applyMissedRetractions(ids),
      onHubError(() => undefined, 'forbidden'),
    );
    const requeuedCount = await outbox.refillFromLedger();
    await journal?.reset(journal.access);
    await this.cache.entries.reset(this.progress?.epoch);
    this.ledger.recordedIds.clear();
    await this.beginResync({ shouldNotify: true });
    const resendNotice =
      requeuedCount === 0 ? '' : ` Resending ${pluralize(requeuedCount, 'local entry', 'local entries')}.`;
    log(`The hub was restored. Resyncing all entries.${resendNotice}`);
  }

  close(): Promise<void> {
    return this.exporter.flush();
  }

  /** Returns the last log position that this project was allowed to read. */
  private findLastReadableSequence(): number {
    if (this.isAuthorized) return getSequence(this.appliedCursor);
    const epoch = this.progress?.epoch;
    const authorizedSequence = readAuthorizedSequence(this.cache, epoch);
    // The marker file may be missing, and then only the export tells.
    const exportedSequence = readExportedSequence(this.options.folder.project, epoch) ?? 0;
    return Math.max(authorizedSequence, exportedSequence);
  }

  /**
   * Records how far this project was allowed to read. The export can't serve as the record, because it is written
   * later, and the process may exit first.
   */
  private saveAuthorizedPosition(): void {
    if (this.isAuthorized) saveAuthorizedSequence(this.cache, this.progress?.epoch, getSequence(this.appliedCursor));
  }

  /** Switches databases if this or another process has frozen or unfrozen the project. */
  private async reopen(): Promise<void> {
    const { env, log, onCacheReplaced } = this.options;
    const cache = createProjectCache(env, this.connection, log);
    if (cache.entries.file === this.cache.entries.file) return;
    this.cache = cache;
    await this.reloadProgress();
    this.reportedSequence = getSequence(this.appliedCursor);
    this.exporter.schedule(ENTRY_TYPES);
    onCacheReplaced?.();
  }

  private async beginResync({ shouldNotify }: { readonly shouldNotify: boolean }): Promise<void> {
    await this.reloadProgress();
    this.reportedSequence = 0;
    this.exporter.schedule(ENTRY_TYPES);
    if (shouldNotify) this.options.onResync?.();
  }

  /** Reloads the sync position from the cache, which any process may have advanced, and updates the ledger to match. */
  private async reloadProgress(): Promise<void> {
    const { entries, connection } = this.cache;
    const cacheState = await entries.read((sql) => ({
      progress: selectSyncProgress(sql),
      projectEntries: selectProjectEntries(sql, connection.project, this.ledger.recordedIds),
      projectRetractions: selectRetractions(sql).filter(({ origin }) => origin === connection.project),
    }));
    this.progress = cacheState?.progress;
    this.appliedCursor = this.progress?.cursor;
    const projectEntries = cacheState?.projectEntries ?? [];
    const projectRetractions = cacheState?.projectRetractions ?? [];
    await this.ledger.recordCachedEntries(projectEntries, projectRetractions);
    await this.ledger.applyRetractions(projectRetractions);
  }

  /**
   * Returns the entries that have this project's name but aren't in its files. They came from a teammate's branch or
   * from another repository that uses the same name.
   */
  private async filterNotInFiles(projectEntries: readonly StoredEntry[]): Promise<readonly StoredEntry[]> {
    const [firstEntry] = projectEntries;
    if (firstEntry === undefined) return [];
    const { connection, entries } = this.cache;
    const view = await buildCacheView(this.options.folder, connection, entries, firstEntry.sequence - 1);
    return projectEntries.filter(
      ({ sequence, type }) => !view.localSequences.includes(sequence) && view.types.includes(type),
    );
  }

  private get incomingFilter(): IncomingFilter {
    const { origins, project, types = ENTRY_TYPES } = this.options.connection;
    return { origin: project, types, origins, since: this.progress?.since };
  }

  private get exportPosition(): string {
    const { connection, entries } = this.cache;
    // `freeze` takes this as the last position that the token was allowed to read. So it advances only after the hub
    // has accepted the token, or in a database that is already frozen.
    const isConfirmed = this.isAuthorized || entries.file === getFrozenCachePath(this.options.env, connection);
    const cursor = isConfirmed ? this.appliedCursor : undefined;
    return formatExportPosition(this.progress?.epoch, cursor, this.progress);
  }
}
