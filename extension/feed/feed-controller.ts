/** Keeps the feed's pages in step with the projects' caches, and tracks which entries the user has read. */

import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { markAsRead, markReadUpTo } from '../../core/client/catalog/user-feed';
import { isLeftToMirror } from '../../core/client/share-states/project-item';
import type { EntryName } from '../../core/entry/entry';
import { formatDraftState } from '../../core/entry/stage-notes';
import { coalesce } from '../common/coalesce';
import { toMessageText } from '../common/safe-text';
import { throttle } from '../common/throttle';
import { setContext } from '../common/vscode-helpers';
import { computeFeedState, getCachedNotice, getOfflineReason, MAX_UNREAD_COUNT } from '../project/connection-status';
import { openEditorCheckout } from '../project/open-checkout';
import type { Project } from '../project/project';
import type { WorkspaceProjects } from '../project/projects';
import type { findUnsharedEntries } from '../share/unshared-entries';
import { type FeedFilter, SHOW_ALL } from './feed-filter';
import type { FeedModel } from './feed-model';
import { EMPTY_PAGE, loadFeedPage } from './feed-page';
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
  private hasPending = false;
  private readonly loadEmitter = new vscode.EventEmitter<void>();
  /** Fires when a project's page was loaded or removed. */
  readonly onDidLoad = this.loadEmitter.event;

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

  /** @returns whether the feed had the version as unread */
  async markRead(version: Pick<EntryName, 'origin' | 'id'>): Promise<boolean> {
    const wasCapped = this.model.countUnread() >= MAX_UNREAD_COUNT;
    const marked = this.model.markRead(version);
    if (wasCapped) this.reloadPages();
    else this.view.changed();
    for (const project of this.projects.all) {
      const entry = marked.get(project.id);
      if (entry !== undefined)
        await this.getFeed(project).readTracker.write(() => markAsRead(project.paths, process.env, [entry]));
    }
    return marked.size > 0;
  }

  async markAllRead(): Promise<void> {
    const writes = this.projects.all.map((project) => {
      const sequence = this.model.markAllRead(project.id);
      return this.getFeed(project).readTracker.write(() => markReadUpTo(project.paths, process.env, sequence));
    });
    this.view.changed();
    await Promise.all(writes);
  }

  /** Call this when the rules change, because a followed rule is unread only if it has an update. */
  reloadReadStates(): void {
    for (const { readTracker } of this.feeds.values()) readTracker.reload();
  }

  dispose(): void {
    for (const feed of [...this.feeds.values(), this.unsharedThrottle, this.unsharedSearch]) feed.close();
    this.loadEmitter.dispose();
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
    const loader = coalesce(() => this.loadPage(project));
    const pageThrottle = throttle(PAGE_THROTTLE_MS, loader.request);
    const readTracker = new ReadTracker(project, this.services, (state) => {
      if (this.model.setReadState(project.id, state)) pageThrottle.changed();
    });
    const close = (): void => {
      for (const part of [loader, pageThrottle, readTracker]) part.close();
    };
    return { readTracker, reloadPage: pageThrottle.changed, close };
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
    const page = await loadFeedPage(project.openCatalog(), this.model.getQuery(project.id)).catch((error: unknown) => {
      // The project's status already explains an unusable connection.
      if (project.connection !== undefined) this.loadErrors.set(project, getErrorMessage(error));
      this.services.log.warn(`${project.name}: can't load the feed: ${getErrorMessage(error)}`);
      return EMPTY_PAGE;
    });
    if (!this.feeds.has(project)) return;
    this.model.setPage(project.id, page);
    this.showPages();
  }

  private showPages(): void {
    setContext('ctxHub.hasEntries', !this.model.isEmpty);
    this.view.changed();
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
        .filter((entry) => entry.isUnfinished || !isLeftToMirror(entry))
        .map((entry) => toUnsharedRow(project, entry, connectedProjects.length > 1))
        .concat(draftRows);
    };
    const logError = (error: unknown): [] => {
      this.services.log.warn(`can't list unshared entries: ${getErrorMessage(error)}`);
      return [];
    };
    const rows = (await Promise.all(connectedProjects.map((project) => listRows(project).catch(logError)))).flat();
    this.hasPending = rows.some(({ state }) => state === 'pending');
    this.view.showUnshared(rows);
    this.showState();
  }

  private showState(): void {
    const statuses = this.projects.all.map(({ status }) => status);
    const state = computeFeedState(statuses, vscode.workspace.isTrusted);
    const note = getCachedNotice(state);
    const reason = statuses.map(getOfflineReason).find((text) => text !== undefined);
    const [loadError] = this.loadErrors.values();
    // The state is `filling` even if there are rows, because the tree renders slightly later than this change.
    if (loadError !== undefined)
      this.view.setState('filling', toMessageText(`Can't load the feed. ${loadError}`), reason);
    else if (this.model.isEmpty && !this.hasPending) this.view.setState(state, undefined, reason);
    else this.view.setState('filling', note, note === undefined ? undefined : reason);
  }
}
