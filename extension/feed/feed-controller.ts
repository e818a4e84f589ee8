/** Keeps the feed's pages in step with the projects' caches, and tracks which entries the user has read. */

import { isDeepStrictEqual } from 'node:util';
import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { SerialQueue } from '../../core/base/serial-queue';
import { loadReadMark } from '../../core/client/cache/read-marks';
import { markAsRead, markManyAsRead, markReadUpTo, undoMarking } from '../../core/client/catalog/user-feed';
import { isLeftToMirror } from '../../core/client/share-states/project-item';
import type { EntryName } from '../../core/entry/entry';
import { type ArrivedEntry, EVERYTHING_READ, type ReadMark } from '../../core/entry/read-mark';
import { formatDraftState } from '../../core/entry/stage-notes';
import { coalesce } from '../common/coalesce';
import { toMessageText } from '../common/safe-text';
import { throttle } from '../common/throttle';
import { setContext } from '../common/vscode-helpers';
import { computeFeedState, getCachedNotice, getOfflineReason, isSending } from '../project/connection-status';
import { openEditorCheckout } from '../project/open-checkout';
import type { Project } from '../project/project';
import type { WorkspaceProjects } from '../project/projects';
import type { findUnsharedEntries } from '../share/unshared-entries';
import type { SourceId } from './entry-actions';
import { type FeedFilter, SHOW_ALL } from './feed-filter';
import type { FeedModel } from './feed-model';
import { EMPTY_PAGE, loadFeedPage, loadUnread } from './feed-page';
import type { FeedView } from './feed-view';
import { toUnsharedRow, type UnsharedRow, toDraftRow } from './needs-you-items';
import { type ReadServices, ReadTracker } from './read-tracker';

/** A sync can deliver thousands of entries in small batches. */
const PAGE_THROTTLE_MS = 100;
const UNSHARED_THROTTLE_MS = 1_000;
/** Hidden projects persist between sessions. The rest of the filter doesn't. */
const HIDDEN_PROJECTS_KEY = 'feed.hidden';

interface FeedServices extends ReadServices {
  readonly findUnshared: (project: Project) => ReturnType<typeof findUnsharedEntries>;
}

interface ProjectFeed {
  readonly readTracker: ReadTracker;
  readonly reloadPage: () => void;
  /** Resolves once the project's unread entries are known. */
  readonly loadOnce: () => Promise<void>;
  readonly close: () => void;
}

export class FeedController {
  private readonly model: FeedModel;
  private readonly feeds = new Map<Project, ProjectFeed>();
  /** For each project, its share state and its name at the last search for unshared entries. */
  private readonly searchedInputs = new WeakMap<Project, readonly unknown[]>();
  private readonly unsharedSearch = coalesce(() => this.showUnshared());
  private readonly unsharedThrottle = throttle(UNSHARED_THROTTLE_MS, this.unsharedSearch.request);
  private readonly loadErrors = new Map<Project, string>();
  /** The projects whose page was loaded with their read mark. */
  private readonly countedProjects = new WeakSet<Project>();
  private unsharedRows: readonly UnsharedRow[] = [];
  private foundKeys: ReadonlySet<string> = new Set();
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
    this.model.setFilter({ ...SHOW_ALL, hidden: services.workspaceState.get(HIDDEN_PROJECTS_KEY, []) });
    projects.onFeedEvent(([project, { kind }]) => (kind === 'gone' ? this.remove(project) : this.reload(project)));
    view.onDidChangeQuery(() => this.reloadPages());
    projects.onDidChange((project) => {
      if (project !== undefined) this.noticeShares(project);
      this.showState();
    });
  }

  /** Reloads the feed from disk and shows any deferred entries. */
  async refresh(): Promise<void> {
    await this.projects.refreshAll(true);
    this.model.sortGroups();
    this.view.showDeferred();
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
    await Promise.all(this.projects.all.map((project) => this.getFeed(project).loadOnce()));
  }

  /** @returns whether the feed had the version as unread */
  async markRead(version: Pick<EntryName, 'origin' | 'id'>): Promise<boolean> {
    const marked = this.model.markRead([version]);
    if (marked.size > 0) this.model.keepListed(version);
    await this.saveMarks(marked, ({ paths }, entries) => markAsRead(paths, process.env, entries));
    return marked.size > 0;
  }

  markGroupRead(unread: readonly ArrivedEntry[]): Promise<void> {
    return this.saveManyMarks(this.model.markRead(unread));
  }

  /** @param lastSequences leaves the entries that have arrived after these positions unread */
  async markProjectRead(origin: string, lastSequences: ReadonlyMap<SourceId, number>): Promise<void> {
    const marked = new Map<SourceId, readonly ArrivedEntry[]>();
    for (const project of this.projects.all) {
      const range = { project: origin, upToSequence: lastSequences.get(project.id) ?? 0, limit: Infinity };
      if (range.upToSequence > 0)
        marked.set(project.id, await loadUnread(project.openCatalog(), this.model.getQuery(project.id), range));
    }
    this.model.markRead([...marked.values()].flat());
    await this.saveManyMarks(marked);
  }

  /** @param lastSequences leaves the entries that have arrived after these positions unread */
  async markAllRead(lastSequences = this.model.lastSequences): Promise<void> {
    for (const { id } of this.projects.all) this.model.markReadUpTo(id, lastSequences.get(id) ?? 0);
    await this.saveMarks(lastSequences, ({ paths }, sequence) => markReadUpTo(paths, process.env, sequence));
  }

  /**
   * Marks entries as read.
   * @returns a function that makes them unread again, or undefined if all were read already
   */
  async makeUndoable(mark: () => Promise<unknown>): Promise<(() => Promise<void>) | undefined> {
    const before = await this.loadMarks();
    await mark();
    const after = await this.loadMarks();
    if (isDeepStrictEqual(before, after)) return undefined;
    return () =>
      this.saveMarks(before, ({ id, paths }, oldMark) =>
        undoMarking(paths, process.env, oldMark, after.get(id) ?? oldMark),
      );
  }

  /** Call this when the rules change, because a followed rule is unread only if it has an update. */
  reloadReadStates(): void {
    for (const { readTracker } of this.feeds.values()) readTracker.reload();
  }

  dispose(): void {
    for (const feed of [...this.feeds.values(), this.unsharedThrottle, this.unsharedSearch]) feed.close();
    this.loadEmitter.dispose();
    this.changeEmitter.dispose();
  }

  private async loadMarks(): Promise<ReadonlyMap<SourceId, ReadMark>> {
    const marks = new Map<SourceId, ReadMark>();
    for (const { id, paths } of this.projects.all) {
      const mark = await loadReadMark(paths, process.env);
      if (mark !== undefined) marks.set(id, { upTo: mark.upTo, beyond: mark.beyond });
    }
    return marks;
  }

  private saveManyMarks(marked: ReadonlyMap<SourceId, readonly ArrivedEntry[]>): Promise<void> {
    return this.saveMarks(marked, (project, entries) => markManyAsRead(project.openCatalog(), entries));
  }

  /** Shows the marks that the model has, and saves each project's change. */
  private async saveMarks<Change>(
    changes: ReadonlyMap<SourceId, Change>,
    save: (project: Project, change: Change) => Promise<void>,
  ): Promise<void> {
    if (this.model.isUnreadCapped) this.reloadPages();
    this.showUnread();
    const writes = this.projects.all.flatMap((project) => {
      const change = changes.get(project.id);
      return change === undefined ? [] : this.getFeed(project).readTracker.write(() => save(project, change));
    });
    await Promise.all(writes);
  }

  private showUnread(): void {
    this.view.changed();
    this.changeEmitter.fire();
  }

  private reloadPages(): void {
    for (const feed of this.feeds.values()) feed.reloadPage();
  }

  private getFeed(project: Project): ProjectFeed {
    const feed = this.feeds.get(project) ?? this.createFeed(project);
    this.feeds.set(project, feed);
    return feed;
  }

  private createFeed(project: Project): ProjectFeed {
    const loadQueue = new SerialQueue();
    const loader = coalesce(() => loadQueue.run(() => this.loadPage(project)));
    const pageThrottle = throttle(PAGE_THROTTLE_MS, loader.request);
    const readTracker = new ReadTracker(project, this.services, (state) => {
      if (this.model.setReadState(project.id, state)) pageThrottle.changed();
      else this.showUnread();
    });
    const loadIfUncounted = async (): Promise<void> => {
      if (!this.countedProjects.has(project)) await this.loadPage(project);
    };
    const loadOnce = async (): Promise<void> => {
      if (this.countedProjects.has(project)) return;
      await readTracker.loadOnce();
      await loadQueue.run(loadIfUncounted);
    };
    const close = (): void => {
      for (const part of [loader, pageThrottle, readTracker]) part.close();
    };
    return { readTracker, reloadPage: pageThrottle.changed, loadOnce, close };
  }

  private reload(project: Project): void {
    const feed = this.getFeed(project);
    feed.reloadPage();
    feed.readTracker.reload();
  }

  private remove(project: Project): void {
    this.feeds.get(project)?.close();
    this.feeds.delete(project);
    this.loadErrors.delete(project);
    this.model.remove(project.id);
    this.unsharedThrottle.changed();
    this.showPages();
  }

  private async loadPage(project: Project): Promise<void> {
    this.loadErrors.delete(project);
    const query = this.model.getQuery(project.id);
    const page = await loadFeedPage(project.openCatalog(), query).catch((error: unknown) => {
      // The project's status already explains an unusable connection.
      if (project.connection !== undefined) this.loadErrors.set(project, getErrorMessage(error));
      this.services.log.warn(`${project.name}: can't load the feed: ${getErrorMessage(error)}`);
      return EMPTY_PAGE;
    });
    if (!this.feeds.has(project)) return;
    this.model.setPage(project.id, page);
    if (query.mark.upTo !== EVERYTHING_READ.upTo) this.countedProjects.add(project);
    this.showPages();
  }

  private showPages(): void {
    setContext('ctxHub.hasEntries', !this.model.isEmpty);
    this.showUnread();
    this.showState();
    this.loadEmitter.fire();
  }

  private noticeShares(project: Project): void {
    const inputs = [project.shares, project.origin, project.connection?.hubId];
    if (inputs.every((value, index) => value === this.searchedInputs.get(project)?.[index])) return;
    this.searchedInputs.set(project, inputs);
    this.view.changed();
    this.unsharedThrottle.changed();
  }

  /** Lists only connected projects. No project is connected in Restricted Mode, where Git must not run. */
  private async showUnshared(): Promise<void> {
    const connectedProjects = this.projects.all.filter(({ connection }) => connection !== undefined);
    const listRows = async (project: Project): Promise<UnsharedRow[]> => {
      const { entries, undecided, pending } = await this.services.findUnshared(project);
      // The Rules view marks unshared rules, but it has no row for a deleted one.
      const listedEntries = entries.filter(({ kind, state }) => kind !== 'rule' || state === 'deleted');
      const drafts = await (await openEditorCheckout(project.paths)).listOwnDrafts();
      const draftRows = drafts
        .filter((draft) => formatDraftState(draft) !== '')
        .map((draft) => toDraftRow(project, draft, connectedProjects.length > 1));
      return [...undecided, ...listedEntries, ...pending]
        .filter((entry) => !isLeftToMirror(entry))
        .map((entry) => toUnsharedRow(project, entry, connectedProjects.length > 1))
        .concat(draftRows);
    };
    const logError = (error: unknown): [] => {
      this.services.log.warn(`can't list unshared entries: ${getErrorMessage(error)}`);
      return [];
    };
    const rows = (await Promise.all(connectedProjects.map((project) => listRows(project).catch(logError)))).flat();
    this.unsharedRows = this.holdBackNewRows(rows);
    this.showState();
  }

  /** A share writes its file before it queues the entry, so an entry counts as unshared only if two searches find it. */
  private holdBackNewRows(rows: readonly UnsharedRow[]): readonly UnsharedRow[] {
    const getKey = ({ source, entry }: UnsharedRow): string => `${source} ${entry.id}`;
    const previousKeys = this.foundKeys;
    this.foundKeys = new Set(rows.map(getKey));
    const settledRows = rows.filter((row) => !['local', 'edited'].includes(row.state) || previousKeys.has(getKey(row)));
    if (settledRows.length < rows.length) this.unsharedThrottle.changed();
    return settledRows;
  }

  /** Leaves out a share that is on its way, because it needs nothing from the user. */
  private showNeedsYou(): void {
    const sendingIds = new Set(this.projects.all.filter(({ status }) => isSending(status)).map(({ id }) => id));
    const rows = this.unsharedRows.filter(({ state, source }) => state !== 'pending' || !sendingIds.has(source));
    this.hasPending = rows.some(({ state }) => state === 'pending');
    this.view.showUnshared(rows);
  }

  private showState(): void {
    this.showNeedsYou();
    const statuses = this.projects.all.map(({ status }) => status);
    const state = computeFeedState(statuses, vscode.workspace.isTrusted);
    const note = getCachedNotice(state);
    const reason = statuses.map(getOfflineReason).find((text) => text !== undefined);
    const [loadError] = this.loadErrors.values();
    const previousNotice = this.notice;
    this.notice = loadError === undefined ? note : toMessageText(`Can't load the feed. ${loadError}`);
    if (this.notice !== previousNotice) this.changeEmitter.fire();
    // The state is `filling` even if there are rows, because the tree renders slightly later than this change.
    if (loadError !== undefined) this.view.setState('filling', this.notice, reason);
    else if (this.model.isEmpty && !this.hasPending) this.view.setState(state, undefined, reason);
    else this.view.setState('filling', note, note === undefined ? undefined : reason);
  }
}
