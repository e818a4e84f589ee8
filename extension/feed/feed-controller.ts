/** Loads entries from all projects into the feed and tracks which ones the user has read. */
import * as vscode from 'vscode';
import { loadLocalEntries } from '../../core/client/query/load-entries';
import { reviewProject } from '../../core/client/query/review';
import { ENTRY_TYPES, entryKey } from '../../core/entry/entry';
import { onHubError } from '../../core/base/errors';
import { getEntryStatus } from '../../core/entry/status';
import type { FeedEvent, Project } from '../project/project';
import type { WorkspaceProjects } from '../project/projects';
import { getCachedNotice, computeFeedState, getOfflineReason } from '../project/connection-status';
import type { findUnsharedEntries } from '../share/unshared-entries';
import { type Arrangement, isFiltering, SHOW_ALL } from './feed-groups';
import { EVERYTHING_READ, type FeedEntry, type FeedModel, type ReadMark, toReceivedEntries } from './feed-model';
import { throttle } from './relative-time';
import type { FeedView } from './feed-view';
import type { UnsharedRow } from './unshared-items';

const MAX_REMEMBERED = 1_000;
/** Throttles the check for entries that need review, because scanning Git history is slow. */
const REVIEW_THROTTLE_MS = 30_000;
const UNSHARED_THROTTLE_MS = 1_000;
/**
 * Storage keys for the grouping mode and the hidden projects, which persist between sessions. Filters don't persist.
 */
const GROUPED = 'feed.by';
const HIDDEN = 'feed.hidden';

export class FeedController {
  private readonly model: FeedModel;
  /** For each project, the share state and project name at the time its local entries were last loaded. */
  private readonly shown = new Map<Project, readonly unknown[]>();
  private readonly followed = new WeakMap<Project, string>();

  private readonly looking = throttle(REVIEW_THROTTLE_MS, () => void this.findStale());
  private readonly unshared = throttle(UNSHARED_THROTTLE_MS, () => void this.showUnshared());
  /** Counts the searches for unshared entries, so that a slow search can't overwrite a later one. */
  private unsharedSearches = 0;

  constructor(
    private readonly view: FeedView,
    private readonly projects: WorkspaceProjects,
    private readonly memory: vscode.Memento,
    private readonly findUnshared: (project: Project) => ReturnType<typeof findUnsharedEntries>,
  ) {
    this.model = view.model;
    const by = memory.get(GROUPED) === 'project' ? 'project' : 'date';
    view.arrange({ ...SHOW_ALL, by, hidden: memory.get<readonly string[]>(HIDDEN, []) });
    view.onLook = () => {
      this.model.look();
      this.remember();
    };
    projects.onFeedEvent(([project, event]) => this.applyEvent(project, event));
    projects.onDidChange((project) => {
      if (project !== undefined) {
        this.noteLive(project);
        void this.showOwn(project);
      }
      this.showState();
    });
  }

  /** Reloads the feed from disk and shows any deferred entries. */
  async refresh(): Promise<void> {
    await this.projects.refreshAll(true);
    this.view.showHeld();
  }

  arrange(change: Partial<Arrangement>): void {
    const arrangement = { ...this.view.arrangement, ...change };
    this.view.arrange(arrangement);
    if (change.by !== undefined) void this.memory.update(GROUPED, change.by);
    void this.memory.update(HIDDEN, arrangement.hidden);
    this.changed();
  }

  markRead(entry: FeedEntry): void {
    this.model.markRead(entry);
    this.remember();
    this.changed();
  }

  /** @param sources the hub projects whose rules the project follows */
  setFollowed(project: Project, sources: readonly string[]): void {
    if (this.followed.get(project) === sources.join()) return;
    this.followed.set(project, sources.join());
    this.model.setFollowed(project.id, sources);
    this.changed();
  }

  markAllRead(): void {
    for (const project of this.projects.all) this.model.markAllRead(project.id);
    this.remember();
    this.changed();
  }

  private applyEvent(project: Project, event: FeedEvent): void {
    const { id, flags, origin: name } = project;
    if (event.kind === 'gone') {
      this.model.remove(id);
      this.shown.delete(project);
      this.unshared.changed();
    } else {
      if (event.kind === 'loaded') {
        this.model.reset(id, toReceivedEntries(event.entries, name), this.remembered(project) ?? EVERYTHING_READ);
      } else if ('entries' in event) this.model.arrive(id, toReceivedEntries(event.entries, name));
      else {
        const removed = event.marks.filter(({ kind }) => kind === 'redacted' || kind === 'hidden');
        const keys = removed.flatMap(({ origin, ids }) => ids.map((entryId) => entryKey({ origin, id: entryId })));
        this.model.takeAway(id, new Set(keys));
      }
      this.model.setFlags(id, flags);
    }
    this.changed();
  }

  private async showOwn(project: Project): Promise<void> {
    const basis = [project.shares, project.origin, project.connection?.hubId];
    if (basis.every((value, index) => value === this.shown.get(project)?.[index])) return;
    this.shown.set(project, basis);
    const entries = await ownShared(project);
    if (this.shown.get(project) !== basis) return;
    this.model.setOwn(project.id, entries);
    this.changed();
    this.looking.changed();
    this.unshared.changed();
  }

  /** Lists only connected projects. No project is connected in Restricted Mode, where Git must not run. */
  private async showUnshared(): Promise<void> {
    const search = ++this.unsharedSearches;
    const connected = this.projects.all.filter(({ connection }) => connection !== undefined);
    const rowsOf = async (owner: Project): Promise<UnsharedRow[]> => {
      const { id: source, name } = owner;
      const project = connected.length > 1 ? name : undefined;
      const { entries } = await this.findUnshared(owner);
      return entries.map(({ id, type, kind, title, state, location }) => ({
        id,
        type,
        entryKind: kind,
        title,
        state,
        location,
        source,
        project,
      }));
    };
    const rows = await Promise.all(connected.map((project) => rowsOf(project).catch(onHubError(() => []))));
    if (search === this.unsharedSearches) this.view.showUnshared(rows.flat());
  }

  /**
   * Finds entries that need review. Requires workspace trust, because a repository's Git config can run arbitrary
   * commands.
   */
  private async findStale(): Promise<void> {
    if (!vscode.workspace.isTrusted) return;
    const found = this.projects.all.map(({ paths, origin }) => {
      const options = { project: origin, env: process.env, note: () => undefined };
      // Edited entries are listed under "Not shared yet" instead.
      return reviewProject(paths, options, new Date(), { changed: [] }).catch(onHubError(() => []));
    });
    this.view.showStale((await Promise.all(found)).flat());
  }

  /**
   * Clamps the read mark to the hub's latest sequence number. Entries that predate the first connection count as read.
   * Without clamping, new entries would also count as read after the hub is restored from a backup.
   */
  private noteLive(project: Project): void {
    const { status } = project;
    if (status.kind !== 'connected' || status.sync.phase !== 'live') return;
    const end = status.sync.cursor?.sequence ?? 0;
    const { upTo, beyond, looked } = this.remembered(project) ?? EVERYTHING_READ;
    if (Math.max(upTo, looked) <= end) return;
    const mark = { upTo: Math.min(upTo, end), beyond, looked: Math.min(looked, end) };
    this.model.setReadMark(project.id, mark);
    void this.memory.update(this.key(project), mark);
    this.changed();
  }

  private remember(): void {
    for (const project of this.projects.all) {
      const mark = this.model.readMark(project.id);
      if (this.remembered(project) === undefined || mark.upTo === EVERYTHING_READ.upTo) continue;
      void this.memory.update(this.key(project), { ...mark, beyond: mark.beyond.slice(-MAX_REMEMBERED) });
    }
  }

  private changed(): void {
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
    const filled = isFiltering(this.view.arrangement) ? 'filtered' : 'filling';
    if (isEmpty) this.view.setState(state, undefined, reason);
    else this.view.setState(filled, note, note === undefined ? undefined : reason);
  }

  /**
   * Returns the storage key for a read mark. The key includes the hub ID, because each hub has its own sequence
   * numbers.
   */
  private key(project: Project): string {
    return `read:${project.id}:${project.connection?.hubId ?? ''}`;
  }

  private remembered(project: Project): ReadMark | undefined {
    return this.memory.get<ReadMark>(this.key(project));
  }
}

const STATES = { shared: 'shared', pending: 'waiting', refused: 'refused' } as const;

/** The project's shared, pending and rejected local entries, as feed entries. */
async function ownShared({ paths, origin, shares }: Project): Promise<readonly FeedEntry[]> {
  const read = ENTRY_TYPES.map((type) => loadLocalEntries(paths, type, origin, () => undefined));
  return (await Promise.all(read)).flat().flatMap((entry) => {
    const { id, type, kind, title, date, file, line } = entry;
    const state = shares.states[id];
    if (state === undefined) return [];
    const reason = state.kind === 'refused' ? { reason: state.reason } : {};
    const writtenAt = shares.times[id] ?? date?.slice(0, 'YYYY-MM-DD'.length) ?? '';
    return {
      ...{ id, type, kind, title, origin, writtenAt, receivedAt: writtenAt },
      // The file keeps the ID of the first version.
      isUpdated: state.kind === 'shared' && state.id !== id,
      standing: getEntryStatus(entry),
      sequence: state.kind === 'shared' ? state.sequence : 0,
      own: { state: STATES[state.kind], file, line, ...reason },
    };
  });
}
