/**
 * Serves web UI queries from an index that is kept in sync with the log. On most hubs the web UI is rarely open, so the
 * worker thread starts on the first query and stops when idle. The index is a cache: missing entries are loaded from
 * the log, newest first.
 */

import fs from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { HubError, onHubError } from '../../core/base/errors';
import type { GuideView, ProjectPages } from '../../core/documents/guides/guide';
import { describeGuideText } from '../../core/machine/cache-db/path-targets';
import type { AgentSearch } from '../../core/machine/lookup/agent-search';
import type { StoredEntry } from '../../core/model/entry/entry';
import type { HeldFiles } from '../../core/model/entry/held-files';
import type { Recipient } from '../../core/model/lifecycle/audience';
import { describeGaps } from '../../core/model/protocol/guide-search';
import type { Cursor } from '../../core/model/protocol/log-line';
import { canRead, type ReadFilter } from '../../core/model/protocol/read-access';
import type { SimilarFinder } from '../../core/model/protocol/semantic-search';
import {
  type ForYouList,
  MAX_SEARCH_RESULTS,
  type EntryList,
  type IndexList,
  type IndexRows,
  type WebQuery,
  type Overview,
  type ProjectRow,
  type EntryDetail,
  type TextTargets,
} from '../../core/model/protocol/web-api';
import { isValidEntry } from '../../core/model/sync/validate-incoming';
import { allowsGuides } from '../../core/reading/view/entry-query';
import { readFreeBytes } from '../data-dir/disk';
import { findWithheldParents } from '../engine/withheld-parents';
import type { FoundGuides } from '../guides/guide-index';
import type { ReadableGuides } from '../guides/readable-guides';
import type { AlertCause } from '../monitoring/alerts';
import { concatLines, type LogLine, type LogReader } from '../store/log-reader';
import { IndexWorker } from '../worker/worker-client';
import type { ChatNews, LogRange } from './chat-news';
import type { AgentResult, EntryIndex, IndexReader } from './entry-index';
import { addFolders, describeListGuides, lookUpGuide, findGuides } from './query-guides';
import { findMeaning } from './query-meaning';
import { listLinks } from './text-details';
import type { ProjectSubscription, UnsubscribedEntries } from './unsubscribed-entries';
import { toEntryQuery, withAnyKind, withAnyProject } from './web-query';

/** The number of log bytes indexed per step. An incoming query waits for at most one step. */
const PAGE_BYTES = 256 * 1024;
const BACKFILL_BATCH_SIZE = 200;
/** The number of new entries to batch per worker message. One message per entry would slow down publishing. */
const MAX_UNINDEXED_ENTRIES = 256;
/**
 * How long a query waits for indexing. If indexing takes longer, the response omits the newest entries and is marked
 * incomplete.
 */
const MAX_WAIT_MS = 2_000;
const MIN_FREE_BYTES = 128 * 1024 * 1024;
const IDLE_MS = 10 * 60_000;
/** How often indexing is retried after a failure, so that the alert clears even if no user has the web UI open. */
const RETRY_MS = 30_000;
const STILL_INDEXING_MESSAGE = 'The hub is still indexing, so some entries are missing. Try again in a minute.';

export interface WebReader extends ReadFilter {
  /** Whether the reader is an operator. Operators can open hidden entries by number in order to unhide them. */
  readonly isOperator: boolean;
  readonly isWriter?: boolean;
}

interface IndexServiceDeps {
  /** The index file's path. Files with the same name plus a suffix also belong to the index. */
  readonly file: string;
  readonly log: LogReader;
  readonly hiddenSequences: ReadonlySet<number>;
  readonly hiddenKeys: ReadonlySet<string>;
  readonly toPublicLines: (lines: readonly LogLine[]) => readonly LogLine[];
  readonly findHeldFiles: (reader: ReadFilter) => HeldFiles | undefined;
  readonly listArchivedProjects: () => readonly string[];
  readonly findUsers: (reader: ReadFilter, isWriter: boolean) => IndexReader['users'];
  /** Reports a non-fatal error that leaves the web UI's results incomplete. */
  readonly warn: (error: unknown) => void;
  /** Raises the health alert for an unusable index, or clears it. */
  readonly report: (cause: AlertCause | undefined) => void;
}

export class IndexService {
  private readonly worker: IndexWorker<EntryIndex>;
  /** How far the index has read the log, or undefined if not known yet. */
  private cursor: Cursor | undefined;
  /** Entries before this sequence number are not in the index yet. */
  private firstSequence = 1;
  /** The number of older entries to backfill in the next step. */
  private batchSize = BACKFILL_BATCH_SIZE;
  private pendingUpdate: Promise<void> | undefined;
  private pendingBackfill: Promise<void> | undefined;
  private isInUse = false;
  private isClosed = false;
  private readonly unsubscribe: () => void;
  private readonly idleTimer: NodeJS.Timeout;
  private retryTimer: NodeJS.Timeout | undefined;

  constructor(private readonly deps: IndexServiceDeps) {
    const { file, log, warn } = deps;
    this.worker = new IndexWorker({ kind: 'entries', path: file }, (error) => {
      this.cursor = undefined;
      warn(error);
    });
    this.idleTimer = setInterval(() => void this.stopIfIdle(), IDLE_MS).unref();
    this.unsubscribe = log.onCommit((lines) => {
      const unindexedCount = log.head().sequence - (this.cursor?.sequence ?? 0);
      const isDue = this.worker.isRunning && unindexedCount >= MAX_UNINDEXED_ENTRIES;
      // Update the file at once after a mark, because redacted text must not remain in it.
      if (isDue || (lines.some(({ type }) => type === 'mark') && fs.existsSync(file))) void this.update();
    });
    // The hub may have been killed after a redaction but before the index was updated.
    if (fs.existsSync(file)) void this.update();
  }

  async list(
    query: WebQuery,
    reader: ReadFilter,
    readable: ReadableGuides,
    findSimilar?: SimilarFinder,
  ): Promise<EntryList> {
    const filters = toEntryQuery(query);
    const countedQueries = [filters, withAnyProject(filters), withAnyKind(filters)];
    const { meaning, notice } = await findMeaning(query.q, countedQueries, findSimilar);

    const entryList = await this.runQuery(async () => {
      const guides = await findGuides(
        query.q,
        { ...withAnyKind(filters), limit: MAX_SEARCH_RESULTS },
        readable,
        meaning,
      );
      const list = await this.worker.call('list', query, this.toIndexReader(reader), meaning, guides);

      const showsGuides = guides !== undefined && allowsGuides(filters);
      const first = list.first && (await this.addGuideLinks(list.first, reader, readable));
      const guideFields = await describeListGuides(query, list, readable);
      const guideRows = guideFields.guides ?? list.guides;
      return {
        ...list,
        ...guideFields,
        guides: guideRows && (await addFolders(guideRows, readable)),
        first,
        notice: notice ?? (showsGuides ? guides.meaningNotice : undefined),
        guide_notice: showsGuides ? describeGaps(guides) : guideFields.guide_notice,
      };
    });

    // An entry may have been hidden while the query was running.
    const { hiddenSequences } = this.deps;
    const isIncomplete = this.isIncomplete();
    const rows = entryList.rows.filter(({ sequence }) => !hiddenSequences.has(sequence));
    const { first } = entryList;
    const isFirstStillListed = first !== undefined && rows[0]?.sequence === first.sequence;
    const firstEntry = isFirstStillListed ? this.omitHiddenChain(first) : undefined;
    return { ...entryList, rows, first: firstEntry, incomplete: isIncomplete };
  }

  /** Returns an entry's details, or `undefined` if it doesn't exist or the reader can't read it. */
  async entry(
    number: number,
    reader: WebReader,
    readable: ReadableGuides,
    noteLimit?: number,
  ): Promise<EntryDetail | undefined> {
    // An entry keeps its number if its first version stays hidden.
    const findHeir = () => this.worker.call('findHeir', number, this.toIndexReader(reader));
    const heir = this.deps.hiddenSequences.has(number) ? await this.runQuery(findHeir) : undefined;
    const sequence = heir?.sequence ?? number;
    const entry = await this.readEntry(sequence, reader);
    if (entry === undefined) return undefined;
    const isHidden = this.deps.hiddenSequences.has(sequence);
    const findDetail = async (): Promise<EntryDetail> =>
      this.addGuideLinks(
        await this.worker.call('entry', entry, isHidden, this.toIndexReader(reader), noteLimit),
        reader,
        readable,
      );
    const detail = await this.runQuery(findDetail);
    return this.omitHiddenChain(heir === undefined ? detail : { ...detail, link_ids: heir.linkIds });
  }

  /** Resolves a guide's links. While the index is unusable, the guide is still shown, without its links to records. */
  guideLinks({ project, path, document }: GuideView, pages: ProjectPages, reader: ReadFilter): Promise<TextTargets> {
    const guide = { path, document };
    return this.runQuery(() => this.worker.call('guideLinks', project, guide, pages, this.toIndexReader(reader))).catch(
      onHubError(() => ({ ...listLinks(undefined, describeGuideText(project, guide), pages), citations: [] })),
    );
  }

  /** Lists the entries that mention an entry, or returns `undefined` as {@link entry} does. */
  async mentions(sequence: number, reader: WebReader): Promise<IndexList | undefined> {
    const entry = await this.readEntry(sequence, reader);
    return (
      entry &&
      this.toIndexList(await this.runQuery(() => this.worker.call('mentions', entry, this.toIndexReader(reader))))
    );
  }

  async forYou(recipient: Recipient, reader: ReadFilter): Promise<ForYouList> {
    const list = await this.runQuery(() =>
      this.worker.call('forYou', recipient, Date.now(), this.toIndexReader(reader)),
    );
    return { ...list, incomplete: this.isIncomplete() };
  }

  async listUnsubscribed(
    recipient: Recipient,
    subscription: ProjectSubscription,
    reader: ReadFilter,
  ): Promise<UnsubscribedEntries & { readonly isIncomplete: boolean }> {
    const found = await this.runQuery(() =>
      this.worker.call('listUnsubscribed', recipient, subscription, Date.now(), this.toIndexReader(reader)),
    );
    return { ...found, isIncomplete: this.isIncomplete() };
  }

  /** @returns undefined while the index lacks earlier versions or the latest retractions, which would change the result */
  listChatNews(range: LogRange, reader: ReadFilter, withText: boolean): Promise<readonly ChatNews[] | undefined> {
    const { sequence } = this.deps.log.head();
    const isComplete = (): boolean => this.firstSequence === 1 && (this.cursor?.sequence ?? -1) >= sequence;
    return this.runQuery(async () => {
      if (!isComplete()) return undefined;
      const news = await this.worker.call('listChatNews', range, Date.now(), reader, withText);
      // An unhide may have reset the index meanwhile.
      return isComplete() ? news : undefined;
    });
  }

  async project(name: string, reader: ReadFilter): Promise<IndexList> {
    return this.toIndexList(await this.runQuery(() => this.worker.call('project', name, this.toIndexReader(reader))));
  }

  projects(reader: ReadFilter): Promise<readonly Omit<ProjectRow, 'people'>[]> {
    return this.runQuery(() => this.worker.call('projects', Date.now(), reader));
  }

  overview(reader: ReadFilter): Promise<Overview> {
    return this.runQuery(() => this.worker.call('overview', Date.now(), this.toIndexReader(reader)));
  }

  /**
   * Searches or fetches entries for an agent.
   * @throws HubError see {@link EntryIndex.readForAgent}
   */
  async queryForAgent(
    query: AgentSearch | readonly string[],
    reader: ReadFilter,
    readable: ReadableGuides,
    findSimilar?: SimilarFinder,
  ): Promise<string> {
    const { meaning, notice } = 'query' in query ? await findMeaning(query.query, [query], findSimilar) : {};
    const { text, sequences, guides } = await this.runQuery<AgentResult & { guides?: FoundGuides | undefined }>(
      async () => {
        const indexReader = { ...this.toIndexReader(reader), guideProjects: readable.listProjects() };
        if (!('query' in query)) {
          const lookups = await Promise.all(query.map((id) => lookUpGuide(id, readable)));
          return this.worker.call('readForAgent', query, indexReader, lookups);
        }
        const found = await findGuides(query.query, query, readable, meaning);
        return { ...(await this.worker.call('searchForAgent', query, indexReader, meaning, found)), guides: found };
      },
    );

    // An entry may have been hidden while the query was running.
    if (sequences.some((sequence) => this.deps.hiddenSequences.has(sequence)))
      throw new HubError('going_away', STILL_INDEXING_MESSAGE);
    const note = this.firstSequence > 1 ? STILL_INDEXING_MESSAGE : (notice ?? guides?.meaningNotice);
    // An agent may stop reading at the first result, and must know that the best one may be missing.
    return [guides && describeGaps(guides), text, note].filter(Boolean).join('\n\n');
  }

  async close(): Promise<void> {
    this.isClosed = true;
    clearInterval(this.idleTimer);
    clearTimeout(this.retryTimer);
    this.unsubscribe();
    // Let pending writes finish, because an interrupted transaction would need a rollback on the next start.
    await Promise.all([this.pendingUpdate, this.pendingBackfill]);
    await this.worker.close();
  }

  private toIndexReader(reader: Omit<WebReader, 'isOperator'>): IndexReader {
    return {
      ...reader,
      archivedProjects: this.deps.listArchivedProjects(),
      heldFiles: this.deps.findHeldFiles(reader),
      users: this.deps.findUsers(reader, reader.isWriter === true),
    };
  }

  private async addGuideLinks(detail: EntryDetail, reader: ReadFilter, readable: ReadableGuides): Promise<EntryDetail> {
    if (!readable.listProjects().includes(detail.origin)) return detail;
    const entry = await this.readEntry(detail.sequence, { ...reader, isOperator: false });
    if (entry === undefined) return detail;
    // The entry is still shown if the guides can't be listed. Its links then lead to the code host.
    const pages = await readable.list(detail.origin).catch(onHubError(() => undefined));
    if (pages === undefined) return detail;
    return {
      ...detail,
      ...(await this.worker.call(
        'entryLinks',
        { ...entry, notes: detail.conversation },
        pages,
        this.toIndexReader(reader),
      )),
    };
  }

  private async readEntry(sequence: number, reader: WebReader): Promise<StoredEntry | undefined> {
    const { log, hiddenSequences } = this.deps;
    const isHidden = hiddenSequences.has(sequence);
    if (sequence < 1 || sequence > log.head().sequence || (isHidden && !reader.isOperator)) return undefined;
    const [line] = await log.readAfter(sequence - 1, 1);
    if (line?.sequence !== sequence) return undefined;
    const entry = JSON.parse(Buffer.from(line.bytes).toString('utf8')) as StoredEntry;
    return isValidEntry(entry) && canRead(reader, entry) ? entry : undefined;
  }

  private isIncomplete(): boolean {
    return this.firstSequence > 1 || (this.cursor?.sequence ?? 0) < this.deps.log.head().sequence;
  }

  /** Drops the rows of entries that were hidden while the query was running. */
  private toIndexList({ rows, ...counts }: IndexRows): IndexList {
    const visibleRows = rows.filter(({ sequence }) => !this.deps.hiddenSequences.has(sequence));
    return { rows: visibleRows, ...counts, incomplete: this.isIncomplete() };
  }

  /** Drops a chain with a link that was hidden while the query was running, because the rest would show a gap. */
  private omitHiddenChain(entry: EntryDetail): EntryDetail {
    return entry.chain.some(({ sequence }) => this.deps.hiddenSequences.has(sequence))
      ? { ...entry, chain: [] }
      : entry;
  }

  /** Runs a query, rebuilding the index if it is corrupt or was deleted. */
  private runQuery<T>(query: () => Promise<T>): Promise<T> {
    const retry = (): Promise<T> => {
      this.cursor = undefined;
      return this.waitForIndex().then(query);
    };
    return this.waitForIndex().then(query).catch(onHubError(retry, 'io_failed'));
  }

  private async waitForIndex(): Promise<void> {
    const isFirstQuery = !this.isInUse;
    this.isInUse = true;
    this.idleTimer.refresh();
    const updatePromise = this.update();
    const readyPromise = isFirstQuery ? updatePromise.then(() => this.pendingBackfill) : updatePromise;
    await Promise.race([readyPromise, delay(MAX_WAIT_MS, undefined, { ref: false })]);
    if (this.cursor === undefined) await updatePromise;
  }

  /** Stops the worker thread if it is idle. */
  private async stopIfIdle(): Promise<void> {
    this.isInUse = false;
    if (this.pendingUpdate !== undefined || this.pendingBackfill !== undefined) return;
    this.cursor = undefined;
    await this.worker.stop();
  }

  /** Indexes new entries. Older entries are backfilled in the background. */
  private update(): Promise<void> {
    this.pendingUpdate ??= this.ignoreReportedErrors(
      this.indexNewEntries().then(() => this.deps.report(undefined)),
    ).finally(() => {
      this.pendingUpdate = undefined;
      this.pendingBackfill ??= this.ignoreReportedErrors(this.backfillAll()).finally(() => {
        this.pendingBackfill = undefined;
        if (!this.isInUse) void this.stopIfIdle();
      });
    });
    return this.pendingUpdate;
  }

  /**
   * Ignores errors that the hub already reports, such as an unreadable log or a full disk. The web UI continues to show
   * the entries that are already indexed.
   */
  private ignoreReportedErrors(work: Promise<void>): Promise<void> {
    return work.catch(onHubError(() => undefined)).catch(this.deps.warn);
  }

  /**
   * Waits for an index update. A failed update raises an alert, because searches would otherwise silently miss entries.
   */
  private async alertOnFailure<T>(updatePromise: Promise<T>): Promise<T> {
    try {
      return await updatePromise;
    } catch (error) {
      // A full disk has its own alert.
      if (error instanceof HubError && error.code !== 'going_away' && error.code !== 'disk_full') {
        const { file, report } = this.deps;
        report({ name: 'search_index', what: `The search index ${file} is unusable. ${error.problem}` });
        clearTimeout(this.retryTimer);
        this.retryTimer = setTimeout(() => void this.update(), RETRY_MS).unref();
      }
      throw error;
    }
  }

  private async indexNewEntries(): Promise<void> {
    const { log } = this.deps;
    this.cursor ??= await this.open();
    let { cursor } = this;
    while (cursor.sequence < log.head().sequence && !this.isClosed) {
      const lines = await log.readAfter(cursor.sequence, PAGE_BYTES);
      const lastLine = lines.at(-1);
      if (lastLine === undefined) return;
      const nextCursor = { sequence: lastLine.sequence, digest: lastLine.digest };
      const withheld = await findWithheldParents(log, this.deps.hiddenKeys, lines);
      const outcome = await this.alertOnFailure(
        this.worker.call('indexLines', cursor.sequence, nextCursor, this.concatVisibleLines(lines), withheld),
      );
      this.cursor = outcome === 'taken' ? nextCursor : undefined;
      this.cursor ??= await this.open();
      cursor = this.cursor;
    }
  }

  private async open(): Promise<Cursor> {
    const { log } = this.deps;
    // Pause backfilling while the index is reset.
    this.firstSequence = 1;
    await this.pendingBackfill;
    const { cursor, firstSequence } = await this.alertOnFailure(this.worker.call('open'));
    this.firstSequence = firstSequence;
    if (cursor !== undefined && (await log.hasCursor(cursor))) return cursor;
    const head = log.head();
    await this.alertOnFailure(this.worker.call('reset', head, await this.readMarksUpTo(head)));
    this.firstSequence = head.sequence + 1;
    // Index the newest entries now, so that the first response includes them.
    await this.backfillBatch();
    return head;
  }

  private async readMarksUpTo(cursor: Cursor): Promise<Uint8Array> {
    const marks = await this.deps.log.marks();
    return this.concatVisibleLines(marks.filter(({ sequence }) => sequence <= cursor.sequence));
  }

  private async backfillAll(): Promise<void> {
    while (this.firstSequence > 1 && !this.isClosed) {
      // Leave the remaining disk space for the log.
      if ((await readFreeBytes(path.dirname(this.deps.file))) < MIN_FREE_BYTES) return;
      await this.backfillBatch();
    }
  }

  private async backfillBatch(): Promise<void> {
    const { firstSequence, batchSize } = this;
    const afterSequence = Math.max(0, firstSequence - 1 - batchSize);
    const lines = await this.deps.log.readAfter(afterSequence, PAGE_BYTES);
    if (batchSize > 1 && (lines.at(-1)?.sequence ?? 0) < firstSequence - 1) {
      // These entries are too large to read in one step.
      this.batchSize = Math.ceil(batchSize / 2);
      return this.backfillBatch();
    }
    const olderLines = lines.filter(({ sequence }) => sequence < firstSequence);
    const withheld = await findWithheldParents(this.deps.log, this.deps.hiddenKeys, olderLines);
    await this.alertOnFailure(this.worker.call('backfill', this.concatVisibleLines(olderLines), withheld));
    if (this.firstSequence === firstSequence) this.firstSequence = afterSequence + 1;
    this.batchSize = Math.min(BACKFILL_BATCH_SIZE, 2 * batchSize);
  }

  private concatVisibleLines(lines: readonly LogLine[]): Uint8Array {
    const { hiddenSequences, toPublicLines } = this.deps;
    return concatLines(toPublicLines(lines.filter(({ sequence }) => !hiddenSequences.has(sequence))));
  }
}
