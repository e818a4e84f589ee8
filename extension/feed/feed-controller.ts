/**
 * Keeps the feed's pages in step with the projects' caches, and tracks which entries the user has read. When a project
 * receives an entry, the controller loads the project's page again, gives it to the model and has the view redrawn.
 */

import { isDeepStrictEqual } from 'node:util';
import * as vscode from 'vscode';
import { getErrorMessage, onHubError } from '../../core/base/errors';
import { SerialQueue } from '../../core/base/serial-queue';
import { listHideNotices, loadReadMark, markHideNotices } from '../../core/client/cache/read-marks';
import {
  KnownArrivals,
  markAsRead,
  markManyAsRead,
  markReadUpTo,
  saveDonePositions,
  saveReadPositions,
  undoMarking,
} from '../../core/client/catalog/user-feed';
import { gather } from '../../core/machine/files/gather';
import { entryKey, type EntryName } from '../../core/model/entry/entry';
import type { ConversationPositions } from '../../core/model/entry/positions';
import { type ArrivedEntry, EVERYTHING_READ, type ReadMark } from '../../core/model/entry/read-mark';
import type { HideNotice } from '../../core/model/protocol/responses';
import { coalesce } from '../common/coalesce';
import { toMessageText } from '../common/safe-text';
import { throttle } from '../common/throttle';
import { setContext, showError } from '../common/vscode-helpers';
import { computeFeedState, getCachedNotice, isSending } from '../project/connection-status';
import type { Project } from '../project/project';
import type { WorkspaceProjects } from '../project/projects';
import type { SourceId } from './entries/entry-actions';
import type { FeedView } from './feed-view';
import { findLivePosition, ForYouNotifier } from './for-you-notifier';
import { type FeedFilter, SHOW_ALL } from './model/feed-filter';
import type { FeedModel } from './model/feed-model';
import { EMPTY_PAGE, type FeedPage, loadFeedPage, loadUnread } from './model/feed-page';
import type { Moves } from './model/feed-sources';
import { PendingMoves, type Undoable } from './model/pending-moves';
import type { LoadedReadState } from './model/read-state';
import { type ReadServices, ReadTracker } from './model/read-tracker';
import { toHiddenRow } from './rows/needs-you-items';
import { UnsharedSearch, type UnsharedServices } from './unshared-search';

/** The minimum interval between page loads, because a sync can deliver thousands of entries in small batches. */
const PAGE_THROTTLE_MS = 100;
/** One change on the hub raises several events within this time, such as for the entry and for the project's cursor. */
const EVENT_DELAY_MS = 50;
/** Hidden projects persist between sessions. The rest of the filter doesn't. */
const HIDDEN_PROJECTS_KEY = 'feed.hidden';

type FeedServices = ReadServices & UnsharedServices;

interface ProjectFeed {
  readonly readTracker: ReadTracker;
  /** Has the page and the read state loaded again, once for the events of one change. */
  readonly reload: () => void;
  /** Has the project's page loaded again. Many calls in a row cause few loads. */
  readonly reloadPage: () => void;
  /** Resolves once the project's unread entries are known. */
  readonly loadOnce: () => Promise<void>;
  readonly close: () => void;
}

const saveRead = ({ paths }: Project, positions: readonly ConversationPositions[]): Promise<void> =>
  saveReadPositions(paths, process.env, positions);

export class FeedController {
  private readonly model: FeedModel;
  private readonly feeds = new Map<Project, ProjectFeed>();
  private readonly unsharedSearch: UnsharedSearch;
  /** The user's hidden entries that are still under "For you". */
  private readonly hideNotices = new Map<Project, readonly HideNotice[]>();
  private readonly notifier: ForYouNotifier;
  private readonly pendingMoves: PendingMoves;
  /** Set while an action that can be undone is marking entries. */
  private undoableMoves: Moves[] | undefined;
  private readonly livePositions = new WeakMap<Project, number | undefined>();
  private readonly loadErrors = new Map<Project, string>();
  /** The projects whose page was loaded after their read mark, so that their unread entries are known. */
  private readonly projectsWithUnreadLoaded = new WeakSet<Project>();
  /** Whether the feed shows an entry that waits in an outbox. */
  private hasPending = false;
  /** Why the feed may lack entries. */
  notice: string | undefined;
  private readonly loadEmitter = new vscode.EventEmitter<void>();
  /** Fires when a project's page was loaded or removed. */
  readonly onDidLoad = this.loadEmitter.event;
  private readonly changeEmitter = new vscode.EventEmitter<void>();
  /** Fires when the unread entries or the notice may have changed. */
  readonly onDidChange = this.changeEmitter.event;

  constructor(
    private readonly view: FeedView,
    private readonly projects: WorkspaceProjects,
    private readonly services: FeedServices,
  ) {
    this.model = view.model;
    this.notifier = new ForYouNotifier(services.log, () => this.reloadReadStates());
    this.pendingMoves = new PendingMoves(
      this.model,
      () => this.showUnread(),
      (error) => void showError(getErrorMessage(error)),
    );
    this.unsharedSearch = new UnsharedSearch(projects, services, () => this.showState());
    const hidden = services.workspaceState.get<string[]>(HIDDEN_PROJECTS_KEY, []);
    this.model.setFilter({ ...SHOW_ALL, hidden });
    projects.onFeedEvent(([project, event]) => {
      if (event.kind === 'gone') this.remove(project);
      else this.getFeed(project).reload();
    });
    view.onDidChangeQuery(() => this.reloadPages());
    projects.onDidChange((project) => {
      if (project !== undefined) {
        this.checkShareStates(project);
        this.checkPosition(project);
      }
      this.showState();
    });
  }

  /** Reloads the feed from disk and shows any deferred entries. */
  async refresh(): Promise<void> {
    await this.projects.refreshAll(true);
    this.view.showDeferred();
    this.view.releaseRows();
  }

  setFilter(filter: FeedFilter): void {
    this.model.setFilter(filter);
    void this.services.workspaceState.update(HIDDEN_PROJECTS_KEY, filter.hidden);
    this.reloadPages();
  }

  loadMore(group: string): void {
    this.model.addPage(group);
    this.reloadPages();
  }

  /** Resolves once the unread entries are known, which takes a moment after the window has opened. */
  async loadOnce(): Promise<void> {
    const loads = this.projects.readers.map((project) => this.getFeed(project).loadOnce());
    await Promise.all(loads);
  }

  /**
   * Marks a version as read, and with it the answers and replies on its entry.
   * @param lastNote leaves the answers and replies after this sequence number unread
   * @returns whether the feed had the version as unread
   */
  async markRead(version: Pick<EntryName, 'origin' | 'id'>, lastNote?: number): Promise<boolean> {
    this.model.holdUnreadRows();
    const marked = this.model.markRead([version]);
    const wasUnread = marked.size > 0;
    await Promise.all([
      this.moveReadPositions(this.model.findReadMoves([version], lastNote)),
      this.saveAsRead(marked, ({ paths }, entries) => markAsRead(paths, process.env, entries)),
    ]);
    return wasUnread;
  }

  /**
   * Takes the mentions on an entry off "For you", on all of the user's machines.
   * @returns undefined if it had none
   */
  async markDone(version: Pick<EntryName, 'origin' | 'id'>): Promise<Undoable | undefined> {
    const reading = this.markRead(version);
    const moves = this.model.findDoneMoves(version);
    const save = async ({ name, paths }: Project, positions: readonly ConversationPositions[]): Promise<void> => {
      const error = await saveDonePositions(paths, process.env, positions);
      if (error !== undefined) this.services.log.info(`${name}: Done is sent with the next sync. ${error.problem}`);
    };
    const done = moves.size === 0 ? undefined : this.pendingMoves.add([moves], () => this.saveMoves(moves, save));
    await reading;
    return done;
  }

  /** Stores what the user could still undo. */
  flush(): Promise<void> {
    return this.pendingMoves.flush();
  }

  /** Takes hidden entries off "For you". */
  async markHidesRead(project: Project, notices = this.hideNotices.get(project) ?? []): Promise<void> {
    if (notices.length === 0) return;
    await markHideNotices(project.paths, process.env, notices, 'read');
    await this.loadHideNotices(project);
  }

  /** Takes an unshared entry off "For you", because the user has chosen not to share it. */
  keepUnshared(project: Project, id: string): Promise<void> {
    return this.unsharedSearch.keep(project, id);
  }

  keepAllUnshared(): Promise<void> {
    return this.unsharedSearch.keepAll();
  }

  markGroupRead(unread: readonly ArrivedEntry[]): Promise<void> {
    this.view.releaseRows();
    const marked = this.model.markRead(unread);
    return this.saveManyAsRead(marked);
  }

  /** @param lastSequences leaves the entries that have arrived after these positions unread */
  async markProjectRead(origin: string, lastSequences: ReadonlyMap<SourceId, number>): Promise<void> {
    const marked = new Map<SourceId, readonly ArrivedEntry[]>();
    const forYouKeys = new Set(this.model.forYouRows.map(({ entry }) => entryKey(entry)));

    for (const project of this.projects.readers) {
      const upToSequence = lastSequences.get(project.id) ?? 0;
      if (upToSequence <= 0) continue;
      const catalog = project.openCatalog();
      const query = this.model.getQuery(project.id);
      const unread = await loadUnread(catalog, query, { project: origin, upToSequence, limit: Infinity });
      // A mention has its own card, which marking its project must not take away unseen.
      marked.set(
        project.id,
        unread.filter((entry) => !forYouKeys.has(entryKey(entry))),
      );
    }

    this.view.releaseRows();
    this.model.markRead([...marked.values()].flat());
    await this.saveManyAsRead(marked);
  }

  /** @param lastSequences leaves the entries that have arrived after these positions unread */
  async markAllRead(lastSequences = this.model.lastSequences): Promise<void> {
    this.view.releaseRows();
    // Answers and replies can be later in the log than the last entry.
    const moves = this.model.findReadMoves(this.model.forYouRows.map(({ entry }) => entry));
    // So can a mention in an entry that the subscription leaves out.
    const asking = this.model.forYouRows.filter(({ mentions }) => mentions !== undefined);
    const mentioned = this.model.markRead(asking.map(({ entry }) => entry));
    for (const { id } of this.projects.readers) this.model.markReadUpTo(id, lastSequences.get(id) ?? 0);
    await Promise.all([
      ...this.projects.readers.map((project) => this.markHidesRead(project)),
      this.moveReadPositions(moves),
      this.saveAsRead(mentioned, ({ paths }, entries) => markAsRead(paths, process.env, entries)),
      this.saveAsRead(lastSequences, ({ paths }, sequence) => markReadUpTo(paths, process.env, sequence)),
    ]);
  }

  /**
   * Runs `markEntries`, which marks entries as read.
   * @returns undefined if all were read already
   */
  async makeUndoable(markEntries: () => Promise<unknown>): Promise<Undoable | undefined> {
    const before = await this.loadReadMarks();
    const moves: Moves[] = [];
    let pending: Undoable | undefined;
    this.undoableMoves = moves;
    await markEntries().finally(() => {
      this.undoableMoves = undefined;
      if (moves.length > 0) pending = this.pendingMoves.add(moves, (move) => this.saveMoves(move, saveRead));
    });
    const after = await this.loadReadMarks();
    if (isDeepStrictEqual(before, after)) return pending;

    const undoMark = ({ id, paths }: Project, oldMark: ReadMark): Promise<void> =>
      undoMarking(paths, process.env, oldMark, after.get(id) ?? oldMark);
    const undo = async (): Promise<boolean> => {
      if ((await pending?.undo()) === false) return false;
      await this.saveAsRead(before, undoMark);
      return true;
    };
    return { undo, expired: pending?.expired ?? new Promise(() => undefined) };
  }

  /** Call this when the rules change, because a followed rule is unread only if it has an update. */
  reloadReadStates(): void {
    for (const { readTracker } of this.feeds.values()) readTracker.reload();
  }

  dispose(): void {
    for (const feed of this.feeds.values()) feed.close();
    this.unsharedSearch.close();
    this.notifier.dispose();
    this.loadEmitter.dispose();
    this.changeEmitter.dispose();
  }

  private reloadPages(): void {
    for (const feed of this.feeds.values()) feed.reloadPage();
  }

  private getFeed(project: Project): ProjectFeed {
    const existingFeed = this.feeds.get(project);
    if (existingFeed !== undefined) return existingFeed;
    const feed = this.createFeed(project);
    this.feeds.set(project, feed);
    return feed;
  }

  private createFeed(project: Project): ProjectFeed {
    // All loads share one queue, so that an older page can't replace a newer one.
    const loadQueue = new SerialQueue();
    const knownArrivals = new KnownArrivals();
    const loader = coalesce(() => loadQueue.run(() => this.loadPage(project, knownArrivals)));
    const pageThrottle = throttle(PAGE_THROTTLE_MS, loader.request);

    const showReadState = (state: LoadedReadState): void => {
      if (state.warning !== undefined) this.services.log.warn(`${project.name}: ${state.warning}`);
      this.notifier.update(project, state);
      // The cursor may have moved during the load.
      this.checkPosition(project);
      const needsReload = this.model.setReadState(project.id, state);
      if (needsReload) pageThrottle.changed();
      else this.showUnread();
      // A terminal may have shown them.
      if (this.hideNotices.get(project)?.length) pageThrottle.changed();
    };
    const readTracker = new ReadTracker(project, this.services, showReadState);
    const events = gather(EVENT_DELAY_MS, () => {
      pageThrottle.changed();
      readTracker.reload();
    });

    const loadIfNeeded = async (): Promise<void> => {
      if (!this.projectsWithUnreadLoaded.has(project)) await this.loadPage(project, knownArrivals);
    };
    const loadOnce = async (): Promise<void> => {
      if (this.projectsWithUnreadLoaded.has(project)) return;
      await readTracker.loadOnce();
      await loadQueue.run(loadIfNeeded);
    };

    const close = (): void => {
      events.close();
      loader.close();
      pageThrottle.close();
      readTracker.close();
    };
    return { readTracker, reload: events.changed, reloadPage: pageThrottle.changed, loadOnce, close };
  }

  private async loadPage(project: Project, knownArrivals: KnownArrivals): Promise<void> {
    this.loadErrors.delete(project);
    const query = { ...this.model.getQuery(project.id), knownArrivals };
    const catalog = project.openCatalog();
    const page = await loadFeedPage(catalog, query).catch((error: unknown) => this.handleLoadError(project, error));
    await this.loadHideNotices(project);
    const wasRemoved = !this.feeds.has(project);
    if (wasRemoved) return;
    this.model.setPage(project.id, page);
    // Until the read mark is loaded, the model treats everything as read.
    const hadReadMark = query.mark.upTo !== EVERYTHING_READ.upTo;
    if (hadReadMark) this.projectsWithUnreadLoaded.add(project);
    this.showPages();
  }

  private async loadHideNotices(project: Project): Promise<void> {
    const notices = await listHideNotices(project.paths, process.env, 'read').catch(onHubError(() => []));
    if (!this.feeds.has(project)) return;
    this.hideNotices.set(project, project.connection === undefined ? [] : notices);
    this.showUnshared();
  }

  /** @returns the page to show instead */
  private handleLoadError(project: Project, error: unknown): FeedPage {
    const message = getErrorMessage(error);
    // The project's status already explains an unusable connection.
    if (project.connection !== undefined) this.loadErrors.set(project, message);
    this.services.log.warn(`${project.name}: can't load the feed: ${message}`);
    return EMPTY_PAGE;
  }

  private remove(project: Project): void {
    this.feeds.get(project)?.close();
    this.feeds.delete(project);
    this.loadErrors.delete(project);
    this.hideNotices.delete(project);
    this.model.remove(project.id);
    this.unsharedSearch.request();
    this.showPages();
  }

  /**
   * Reloads the read state when the cursor has moved, which may raise no event. That matters to a notification that
   * waits for the sync, and to a narrow subscription, because an entry that it leaves out may mention the user.
   */
  private checkPosition(project: Project): void {
    const isNarrow = project.connection?.hasNarrowSubscription === true;
    if (!isNarrow && !this.notifier.isWaitingForSync(project)) return;
    const position = findLivePosition(project);
    if (position === this.livePositions.get(project)) return;
    this.livePositions.set(project, position);
    if (position !== undefined) this.feeds.get(project)?.readTracker.reload();
  }

  private checkShareStates(project: Project): void {
    const hasChanged = this.unsharedSearch.updateInputs(project);
    if (!hasChanged) return;
    this.view.changed();
    this.unsharedSearch.request();
  }

  private showPages(): void {
    setContext('ctxHub.hasEntries', !this.model.isEmpty);
    this.showUnread();
    this.showState();
    this.loadEmitter.fire();
  }

  private showUnread(): void {
    setContext(
      'ctxHub.hasMentions',
      this.model.forYouRows.some(({ mentions }) => mentions !== undefined),
    );
    this.view.changed();
    this.changeEmitter.fire();
  }

  private showState(): void {
    this.showUnshared();

    // An empty feed offers to connect the project, even if the hub can be read without that.
    const projects = this.model.isEmpty ? this.projects.all : this.projects.readers;
    const statuses = projects.map(({ status }) => status);
    const state = computeFeedState(statuses, vscode.workspace.isTrusted);

    const [loadError] = this.loadErrors.values();
    const previousNotice = this.notice;
    this.notice = loadError === undefined ? getCachedNotice(state) : toMessageText(`Can't load the feed. ${loadError}`);
    if (this.notice !== previousNotice) this.changeEmitter.fire();

    // The tree renders rows or a message slightly later than this change. Until then, `filling` shows "Loading…".
    if (loadError === undefined && this.model.isEmpty && !this.hasPending) this.view.setState(state);
    else this.view.setState('filling', this.notice);
  }

  /** Leaves out a share that is on its way, because such a share needs nothing from the user. */
  private showUnshared(): void {
    const sendingProjects = this.projects.readers.filter(({ status }) => isSending(status));
    const sendingIds = new Set(sendingProjects.map(({ id }) => id));
    const rows = this.unsharedSearch.rows.filter(({ state, source }) => state !== 'pending' || !sendingIds.has(source));
    this.hasPending = rows.some(({ state }) => state === 'pending');
    const hiddenRows = [...this.hideNotices].flatMap(([project, notices]) =>
      notices.map((notice) => toHiddenRow(project, notice, this.projects.all.length > 1)),
    );
    this.view.showUnshared([...hiddenRows, ...rows]);
  }

  private async loadReadMarks(): Promise<ReadonlyMap<SourceId, ReadMark>> {
    const marks = new Map<SourceId, ReadMark>();
    for (const { id, paths } of this.projects.readers) {
      const mark = await loadReadMark(paths, process.env);
      if (mark !== undefined) marks.set(id, { upTo: mark.upTo, beyond: mark.beyond });
    }
    return marks;
  }

  private async moveReadPositions(moves: Moves): Promise<void> {
    if (moves.size === 0) return;
    if (this.undoableMoves === undefined) return this.saveMoves(moves, saveRead);
    this.undoableMoves.push(moves);
    this.model.setPending(moves, true);
  }

  private saveMoves(
    moves: Moves,
    save: (project: Project, positions: readonly ConversationPositions[]) => Promise<void>,
  ): Promise<void> {
    this.model.applyMoves(moves);
    return this.saveAsRead(moves, save);
  }

  private saveManyAsRead(marked: ReadonlyMap<SourceId, readonly ArrivedEntry[]>): Promise<void> {
    return this.saveAsRead(marked, (project, entries) => markManyAsRead(project.openCatalog(), entries));
  }

  /** Redraws the feed with the model's new read state, and saves each project's change to its read mark. */
  private async saveAsRead<Change>(
    changes: ReadonlyMap<SourceId, Change>,
    save: (project: Project, change: Change) => Promise<void>,
  ): Promise<void> {
    if (this.projects.readers.some(({ id }) => this.model.hasRowsToMove(id))) this.reloadPages();
    this.showUnread();
    const writes: Promise<void>[] = [];
    for (const project of this.projects.readers) {
      const change = changes.get(project.id);
      if (change === undefined) continue;
      const { readTracker } = this.getFeed(project);
      const write = readTracker.write(() => save(project, change));
      writes.push(write);
    }
    await Promise.all(writes);
  }
}
