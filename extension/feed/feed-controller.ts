/** Puts the entries of all projects into the feed, and remembers which ones the user has read. */
import * as vscode from 'vscode';
import { ownEntries } from '../../core/client/known-entries';
import { reviewProject } from '../../core/client/review';
import { ENTRY_TYPES, entryKey } from '../../core/entry';
import { onFault } from '../../core/errors';
import { standingOf } from '../../core/standing';
import type { News, Project } from '../project/project';
import type { Projects } from '../project/projects';
import { cachedNote, feedState, reasonOf } from '../project/status';
import { type Arrangement, isFiltering, SHOW_ALL } from './feed-groups';
import { EVERYTHING_READ, type FeedEntry, type FeedModel, type ReadMark, toFeedEntry } from './feed-model';
import { gather } from './feed-times';
import type { FeedView } from './feed-view';

const MAX_REMEMBERED = 1_000;
/** A look at the history of a project takes a while. */
const LOOK_PAUSE_MS = 30_000;
/** Stored between sessions, unlike filters. */
const GROUPED = 'feed.by';
const HIDDEN = 'feed.hidden';

export class FeedController {
  readonly #model: FeedModel;
  /** The shares and the name for which the own entries of a project were read. */
  readonly #shown = new Map<Project, readonly unknown[]>();

  readonly #looking = gather(LOOK_PAUSE_MS, () => void this.#findDoubted());

  constructor(
    private readonly view: FeedView,
    private readonly projects: Projects,
    private readonly memory: vscode.Memento,
  ) {
    this.#model = view.model;
    const by = memory.get(GROUPED) === 'day' ? 'day' : 'project';
    view.arrange({ ...SHOW_ALL, by, hidden: memory.get<readonly string[]>(HIDDEN, []) });
    view.onLook = () => {
      this.#model.look();
      this.#remember();
    };
    projects.onNews(([project, news]) => this.#hear(project, news));
    projects.onDidChange((project) => {
      if (project !== undefined) {
        this.#noteLive(project);
        void this.#showOwn(project);
      }
      this.#showState();
    });
  }

  /** Reads the files again, and shows held entries. */
  async refresh(): Promise<void> {
    await this.projects.refreshAll(true);
    this.view.showHeld();
  }

  arrange(change: Partial<Arrangement>): void {
    const arrangement = { ...this.view.arrangement, ...change };
    this.view.arrange(arrangement);
    void this.memory.update(GROUPED, arrangement.by);
    void this.memory.update(HIDDEN, arrangement.hidden);
    this.#changed();
  }

  markRead(entry: FeedEntry): void {
    this.#model.markRead(entry);
    this.#remember();
    this.#changed();
  }

  markAllRead(): void {
    for (const project of this.projects.all) this.#model.markAllRead(project.id);
    this.#remember();
    this.#changed();
  }

  #hear(project: Project, news: News): void {
    const { id, flags } = project;
    if (news.kind === 'gone') {
      this.#model.remove(id);
      this.#shown.delete(project);
    } else {
      if (news.kind === 'loaded') {
        this.#model.reset(id, news.entries.map(toFeedEntry), this.#remembered(project) ?? EVERYTHING_READ);
      } else if ('entries' in news) this.#model.arrive(id, news.entries.map(toFeedEntry));
      else {
        const gone = news.marks.filter(({ kind }) => kind === 'redacted' || kind === 'hidden');
        const keys = gone.flatMap(({ origin, ids }) => ids.map((each) => entryKey({ origin, id: each })));
        this.#model.takeAway(id, new Set(keys));
      }
      this.#model.setFlags(id, flags);
    }
    this.#changed();
  }

  async #showOwn(project: Project): Promise<void> {
    const basis = [project.shares, project.origin];
    if (basis.every((each, at) => each === this.#shown.get(project)?.[at])) return;
    this.#shown.set(project, basis);
    const entries = await ownShared(project);
    if (this.#shown.get(project) !== basis) return;
    this.#model.setOwn(project.id, entries);
    this.#changed();
    this.#looking.changed();
  }

  /** Asks git, which an untrusted folder could tell what to run. */
  async #findDoubted(): Promise<void> {
    if (!vscode.workspace.isTrusted) return;
    const found = this.projects.all.map(({ paths, origin }) => {
      const wanted = { project: origin, env: process.env, note: () => undefined };
      return reviewProject(paths, wanted, new Date()).catch(onFault(() => []));
    });
    this.view.showDoubted((await Promise.all(found)).flat());
  }

  /**
   * Entries that were on the hub before this project first connected do not count as unread. If the hub was restored
   * from a backup, the mark may be beyond its end, and new entries would count as read.
   */
  #noteLive(project: Project): void {
    const { status } = project;
    if (status.kind !== 'connected' || status.sync.phase !== 'live') return;
    const end = status.sync.cursor?.sequence ?? 0;
    const { upTo, beyond, looked } = this.#remembered(project) ?? EVERYTHING_READ;
    if (Math.max(upTo, looked) <= end) return;
    const mark = { upTo: Math.min(upTo, end), beyond, looked: Math.min(looked, end) };
    this.#model.setReadMark(project.id, mark);
    void this.memory.update(this.#key(project), mark);
    this.#changed();
  }

  #remember(): void {
    for (const project of this.projects.all) {
      const mark = this.#model.readMark(project.id);
      if (this.#remembered(project) === undefined || mark.upTo === EVERYTHING_READ.upTo) continue;
      void this.memory.update(this.#key(project), { ...mark, beyond: mark.beyond.slice(-MAX_REMEMBERED) });
    }
  }

  #changed(): void {
    this.view.changed();
    this.#showState();
  }

  #showState(): void {
    const statuses = this.projects.all.map(({ status }) => status);
    const state = feedState(statuses, vscode.workspace.isTrusted);
    const { isEmpty } = this.#model;
    const note = cachedNote(state);
    const reason = statuses.map(reasonOf).find((each) => each !== undefined);
    // The list is drawn a moment later than this is known.
    const filled = isFiltering(this.view.arrangement) ? 'filtered' : 'filling';
    if (isEmpty) this.view.setState(state, undefined, reason);
    else this.view.setState(filled, note, note === undefined ? undefined : reason);
  }

  /** Contains the hub's id, because each hub has its own sequences. */
  #key(project: Project): string {
    return `read:${project.id}:${project.connection?.hubId ?? ''}`;
  }

  #remembered(project: Project): ReadMark | undefined {
    return this.memory.get<ReadMark>(this.#key(project));
  }
}

const STATES = { shared: 'shared', pending: 'waiting', refused: 'refused' } as const;

/** The project's own entries that are shared or wait, as rows of the feed. */
async function ownShared({ paths, origin, shares }: Project): Promise<readonly FeedEntry[]> {
  const read = ENTRY_TYPES.map((type) => ownEntries(paths, type, origin, () => undefined));
  return (await Promise.all(read)).flat().flatMap((entry) => {
    const { id, type, title, date, file, line } = entry;
    const state = shares.states[id];
    if (state === undefined) return [];
    const reason = state.kind === 'refused' ? { reason: state.reason } : {};
    const writtenAt = shares.times[id] ?? date?.slice(0, 'YYYY-MM-DD'.length) ?? '';
    return {
      ...{ id, type, title, origin, writtenAt, receivedAt: writtenAt },
      standing: standingOf(entry),
      sequence: state.kind === 'shared' ? state.sequence : 0,
      own: { state: STATES[state.kind], file, line, ...reason },
    };
  });
}
