/** Loads entries from all projects into the feed and tracks which ones the user has read. */
import * as vscode from 'vscode';
import { loadLocalEntries } from '../../core/client/query/load-entries';
import { reviewProject } from '../../core/client/query/review';
import { ENTRY_TYPES, entryKey } from '../../core/entry/entry';
import { onHubError } from '../../core/base/errors';
import { markAsRead, markReadUpTo } from '../../core/client/feed/load-feed';
import { getEntryStatus } from '../../core/entry/status';
import { throttle } from '../common/throttle';
import type { FeedEvent, Project } from '../project/project';
import type { WorkspaceProjects } from '../project/projects';
import { getCachedNotice, computeFeedState, getOfflineReason } from '../project/connection-status';
import type { findUnsharedEntries } from '../share/unshared-entries';
import { type Arrangement, isFiltering, SHOW_ALL } from './feed-groups';
import { type FeedEntry, type FeedModel, toReceivedEntries } from './feed-model';
import type { FeedView } from './feed-view';
import { type ReadServices, ReadTracker } from './read-tracker';
import type { UnsharedRow } from './unshared-items';

/** Throttles the check for entries that need review, because scanning Git history is slow. */
const REVIEW_THROTTLE_MS = 30_000;
const UNSHARED_THROTTLE_MS = 1_000;
/**
 * Storage keys for the grouping mode and the hidden projects, which persist between sessions. Filters don't persist.
 */
const GROUP_BY_KEY = 'feed.by';
const HIDDEN_PROJECTS_KEY = 'feed.hidden';

interface FeedServices extends ReadServices {
  readonly findUnshared: (project: Project) => ReturnType<typeof findUnsharedEntries>;
}

export class FeedController {
  private readonly model: FeedModel;
  /** For each project, the share state and project name at the time its local entries were last loaded. */
  private readonly loadedInputs = new Map<Project, readonly unknown[]>();
  private readonly readTrackers = new Map<Project, ReadTracker>();

  private readonly reviewThrottle = throttle(REVIEW_THROTTLE_MS, () => void this.findStale());
  private readonly unsharedThrottle = throttle(UNSHARED_THROTTLE_MS, () => void this.showUnshared());
  /** Counts the searches for unshared entries, so that a slow search can't overwrite a later one. */
  private unsharedSearchCount = 0;

  constructor(
    private readonly view: FeedView,
    private readonly projects: WorkspaceProjects,
    private readonly services: FeedServices,
  ) {
    const { workspaceState } = services;
    this.model = view.model;
    const by = workspaceState.get(GROUP_BY_KEY) === 'project' ? 'project' : 'date';
    view.arrange({ ...SHOW_ALL, by, hidden: workspaceState.get<readonly string[]>(HIDDEN_PROJECTS_KEY, []) });
    projects.onFeedEvent(([project, event]) => this.applyEvent(project, event));
    projects.onDidChange((project) => {
      if (project !== undefined) void this.showLocalEntries(project);
      this.showState();
    });
  }

  /** Reloads the feed from disk and shows any deferred entries. */
  async refresh(): Promise<void> {
    await this.projects.refreshAll(true);
    this.view.showDeferred();
  }

  arrange(change: Partial<Arrangement>): void {
    const arrangement = { ...this.view.arrangement, ...change };
    this.view.arrange(arrangement);
    if (change.by !== undefined) void this.services.workspaceState.update(GROUP_BY_KEY, change.by);
    void this.services.workspaceState.update(HIDDEN_PROJECTS_KEY, arrangement.hidden);
    this.redraw();
  }

  async markRead(entry: FeedEntry): Promise<void> {
    const sources = this.model.markRead(entry);
    this.redraw();
    for (const project of this.projects.all.filter(({ id }) => sources.includes(id)))
      await this.getReadTracker(project).write(() => markAsRead(project.paths, process.env, [entry]));
  }

  async markAllRead(): Promise<void> {
    const writes = this.projects.all.map((project) => {
      const sequence = this.model.markAllRead(project.id);
      return this.getReadTracker(project).write(() => markReadUpTo(project.paths, process.env, sequence));
    });
    this.redraw();
    await Promise.all(writes);
  }

  /** Call this when the rules change, because a followed rule is unread only if it has an update. */
  reloadReadStates(): void {
    for (const tracker of this.readTrackers.values()) tracker.reload();
  }

  dispose(): void {
    for (const tracker of this.readTrackers.values()) tracker.close();
  }

  private getReadTracker(project: Project): ReadTracker {
    let flagCount = 0;
    const tracker =
      this.readTrackers.get(project) ??
      new ReadTracker(project, this.services, (state) => {
        this.model.setReadState(project.id, state);
        // An answered flag no longer needs review.
        if (state.flaggedSequences.length < flagCount) this.reviewThrottle.changed();
        flagCount = state.flaggedSequences.length;
        this.redraw();
      });
    this.readTrackers.set(project, tracker);
    return tracker;
  }

  private applyEvent(project: Project, event: FeedEvent): void {
    const { id, flags, origin: name } = project;
    if (event.kind === 'gone') {
      this.model.remove(id);
      this.loadedInputs.delete(project);
      this.readTrackers.get(project)?.close();
      this.readTrackers.delete(project);
      this.unsharedThrottle.changed();
    } else {
      if (event.kind === 'loaded') {
        this.model.reset(id, toReceivedEntries(event.entries, name));
      } else if ('entries' in event) this.model.addReceived(id, toReceivedEntries(event.entries, name));
      else {
        const removalMarks = event.marks.filter(({ kind }) => kind === 'redacted' || kind === 'hidden');
        const keys = removalMarks.flatMap(({ origin, ids }) => ids.map((entryId) => entryKey({ origin, id: entryId })));
        this.model.removeEntries(id, new Set(keys));
      }
      this.model.setFlags(id, flags);
      this.getReadTracker(project).reload();
    }
    this.redraw();
  }

  private async showLocalEntries(project: Project): Promise<void> {
    const inputs = [project.shares, project.origin, project.connection?.hubId];
    if (inputs.every((value, index) => value === this.loadedInputs.get(project)?.[index])) return;
    this.loadedInputs.set(project, inputs);
    const entries = await loadSharedLocalEntries(project);
    if (this.loadedInputs.get(project) !== inputs) return;
    this.model.setOwn(project.id, entries);
    this.redraw();
    this.reviewThrottle.changed();
    this.unsharedThrottle.changed();
  }

  /** Lists only connected projects. No project is connected in Restricted Mode, where Git must not run. */
  private async showUnshared(): Promise<void> {
    const searchNumber = ++this.unsharedSearchCount;
    const connectedProjects = this.projects.all.filter(({ connection }) => connection !== undefined);
    const listRows = async (owner: Project): Promise<UnsharedRow[]> => {
      const { id: source, name, origin } = owner;
      const project = connectedProjects.length > 1 ? name : undefined;
      const { entries, undecided } = await this.services.findUnshared(owner);
      // The Rules view marks unshared rules, but it has no row for a deleted one.
      const listedEntries = entries.filter(({ kind, state }) => kind !== 'rule' || state === 'deleted');
      return [...undecided, ...listedEntries].map(
        ({ id, type, kind, title, state, location, versions, isUnfinished }) => ({
          ...{ id, type, title, state, isUnfinished },
          location: location && { file: location.file, line: location.line },
          version: versions.map((version) => ({ id: version.id, sequence: version.sequence })).at(-1),
          ...{ entryKind: kind, source, origin, local: { source, id }, project },
        }),
      );
    };
    const rows = await Promise.all(connectedProjects.map((project) => listRows(project).catch(onHubError(() => []))));
    if (searchNumber === this.unsharedSearchCount) this.view.showUnshared(rows.flat());
  }

  /**
   * Finds entries that need review. Requires workspace trust, because a repository's Git config can run arbitrary
   * commands.
   */
  private async findStale(): Promise<void> {
    if (!vscode.workspace.isTrusted) return;
    const findings = this.projects.all.map(async ({ id: source, paths, origin }) => {
      const options = { project: origin, env: process.env, onWarning: () => undefined };
      // The share state has groups of its own.
      const found = await reviewProject(paths, options, new Date(), false).catch(onHubError(() => []));
      return found.map((finding) => ({ ...finding, local: { source, id: finding.entry.id } }));
    });
    this.view.showStale((await Promise.all(findings)).flat());
  }

  private redraw(): void {
    this.view.changed();
    this.showState();
  }

  private showState(): void {
    const statuses = this.projects.all.map(({ status }) => status);
    const state = computeFeedState(statuses, vscode.workspace.isTrusted);
    const { isEmpty } = this.model;
    const note = getCachedNotice(state);
    const reason = statuses.map(getOfflineReason).find((text) => text !== undefined);
    // The tree renders slightly later than this state change.
    const nonEmptyState = isFiltering(this.view.arrangement) ? 'filtered' : 'filling';
    if (isEmpty) this.view.setState(state, undefined, reason);
    else this.view.setState(nonEmptyState, note, note === undefined ? undefined : reason);
  }
}

/** The project's entries that are in its files and on the hub, or on their way there, as feed entries. */
async function loadSharedLocalEntries({ paths, origin, shares }: Project): Promise<readonly FeedEntry[]> {
  const pendingLoads = ENTRY_TYPES.map((type) => loadLocalEntries(paths, type, origin, () => undefined));
  return (await Promise.all(pendingLoads)).flat().flatMap((entry) => {
    const { id, type, kind, date, file, line } = entry;
    const share = shares.states[id];
    if (share === undefined || share.state === 'retracted') return [];
    const { newest, newerVersion } = share;
    const writtenAt = newest?.sentAt ?? newerVersion?.received_at ?? date?.slice(0, 'YYYY-MM-DD'.length) ?? '';
    return {
      ...{ id, type, kind, origin, writtenAt, receivedAt: writtenAt },
      // The feed shows what the team reads.
      title: newerVersion?.title ?? entry.title,
      status: newerVersion?.standing ?? getEntryStatus(entry),
      // The file keeps the ID of the first version.
      isUpdated: newest?.sequence !== undefined && newest.id !== id,
      sequence: newest?.sequence ?? 0,
      own: { share, file, line },
    };
  });
}
