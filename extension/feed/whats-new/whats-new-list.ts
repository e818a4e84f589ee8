/**
 * The entries on the What's New page: those that were unread when it opened, by project. They keep their places
 * whatever arrives or is read later. This module does not import `vscode`.
 */

import { getFeedSequence } from '../../../core/model/entry/read-mark';
import type { CardData } from '../../../core/reading/page/page-data';
import type { SourceId } from '../entries/entry-actions';
import type { EntryStub } from '../model/feed-rows';

export const WHATS_NEW_PAGE_SIZE = 100;

/** What a page needs to come back after a reload. VS Code stores it, so it has no text of an entry. */
export interface WhatsNewState {
  /** Limits the page to one project. */
  readonly project?: string | undefined;
  /** Each source's position when the page opened. */
  readonly lastSequences: readonly (readonly [SourceId, number])[];
  /** How many entries each project shows. */
  readonly shownCounts?: readonly (readonly [project: string, count: number])[];
}

export interface WhatsNewSource {
  /** The entries that are unread now, newest first. */
  listUnread(): readonly EntryStub[];
  /** @returns each entry's card by its key, except for an entry that was removed or has a newer version */
  render(entries: readonly EntryStub[]): Promise<ReadonlyMap<string, CardData>>;
  /** @returns the entries that were retracted or hidden, or have moved to "For you" */
  listRemoved(entries: readonly EntryStub[]): Promise<readonly EntryStub[]>;
}

export interface WhatsNewSection {
  readonly project: string;
  readonly entries: readonly { readonly key: string; readonly card: CardData; readonly isUnread: boolean }[];
  /** Includes the entries that aren't loaded. */
  readonly unreadCount: number;
  /** The unread entries that aren't loaded. */
  readonly restCount: number;
}

export interface WhatsNewView {
  readonly project: string | undefined;
  readonly sections: readonly WhatsNewSection[];
  /** The unread entries that have arrived since the page opened. */
  readonly newCount: number;
  /** The unread entries of the projects that the page leaves out. */
  readonly otherCount: number;
}

/**
 * Divides one page among the projects, one entry each in turn, so that a busy one can't crowd out the others.
 * @param sizes how many entries each project has
 * @returns how many of them each project shows
 */
function dividePage(sizes: ReadonlyMap<string, number>): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  let room = WHATS_NEW_PAGE_SIZE;
  for (let round = 1; round <= WHATS_NEW_PAGE_SIZE; round++) {
    const projects = [...sizes].filter(([, size]) => size >= round).slice(0, room);
    for (const [project] of projects) counts.set(project, round);
    room -= projects.length;
  }
  return counts;
}

/** The page's list of entries. Wait for each method to finish before calling another. */
export class WhatsNewList {
  readonly lastSequences: ReadonlyMap<SourceId, number>;
  private readonly entriesByProject: ReadonlyMap<string, readonly EntryStub[]>;
  private readonly listedKeys: ReadonlySet<string>;
  private readonly cardsByKey = new Map<string, CardData>();
  /** The projects that the user has marked as read here. They keep their headings. */
  private readonly clearedProjects = new Set<string>();

  private constructor(
    private readonly source: WhatsNewSource,
    readonly project: string | undefined,
    lastSequences: WhatsNewState['lastSequences'],
  ) {
    this.lastSequences = new Map(lastSequences);
    const entries = this.listUnread().filter(
      ({ source: id, entry }) => getFeedSequence(entry) <= (this.lastSequences.get(id) ?? 0),
    );
    this.entriesByProject = Map.groupBy(entries, ({ entry }) => entry.origin);
    this.listedKeys = new Set(entries.map(({ key }) => key));
  }

  static async open(source: WhatsNewSource, state: WhatsNewState): Promise<WhatsNewList> {
    const list = new WhatsNewList(source, state.project, state.lastSequences);
    const projects = [...list.entriesByProject];
    const firstCounts = dividePage(new Map(projects.map(([project, entries]) => [project, entries.length])));
    const shownCounts = new Map(state.shownCounts);
    const getCount = (project: string): number => shownCounts.get(project) ?? firstCounts.get(project) ?? 0;
    await list.load(projects.flatMap(([project, entries]) => entries.slice(0, getCount(project))));
    return list;
  }

  get state(): WhatsNewState {
    const shownCounts = [...Map.groupBy(this.listShown(), ({ entry }) => entry.origin)].map(
      ([project, { length }]) => [project, length] as const,
    );
    return { project: this.project, lastSequences: [...this.lastSequences], shownCounts };
  }

  describe(): WhatsNewView {
    const unread = this.listUnread();
    const unreadKeys = new Set(unread.map(({ key }) => key));
    const sections = [...this.entriesByProject].map(([project, listed]): WhatsNewSection => {
      const entries: WhatsNewSection['entries'][number][] = [];
      for (const { key } of listed) {
        const card = this.cardsByKey.get(key);
        if (card !== undefined) entries.push({ key, card, isUnread: unreadKeys.has(key) });
      }

      const unreadCount = listed.filter(({ key }) => unreadKeys.has(key)).length;
      const restCount = unreadCount - entries.filter(({ isUnread }) => isUnread).length;
      return { project, entries, unreadCount, restCount };
    });

    return {
      project: this.project,
      sections: sections.filter(
        ({ project, entries, restCount }) => entries.length + restCount > 0 || this.clearedProjects.has(project),
      ),
      newCount: unread.filter(({ key }) => !this.listedKeys.has(key)).length,
      otherCount: this.source.listUnread().length - unread.length,
    };
  }

  /** Adds a page below a project's entries. */
  async loadMore(project: string): Promise<void> {
    const unreadKeys = new Set(this.listUnread().map(({ key }) => key));
    const listed = this.entriesByProject.get(project) ?? [];
    const rest = listed.filter(({ key }) => unreadKeys.has(key) && !this.cardsByKey.has(key));
    await this.load(rest.slice(0, WHATS_NEW_PAGE_SIZE));
  }

  findEntry(key: string): EntryStub | undefined {
    return this.listShown().find((shown) => shown.key === key);
  }

  /**
   * Takes a project's entries off the page, or else all entries.
   * @returns a function that puts them back
   */
  clear(project?: string): () => Promise<void> {
    if (project !== undefined) this.clearedProjects.add(project);
    const cleared = this.listShown().filter(({ entry }) => project === undefined || entry.origin === project);
    for (const { key } of cleared) this.cardsByKey.delete(key);
    return () => this.load(cleared);
  }

  async dropRemoved(): Promise<void> {
    for (const { key } of await this.source.listRemoved(this.listShown())) this.cardsByKey.delete(key);
  }

  /** Renders the entries again, because one may have been flagged, or may quote the title of a retracted entry. */
  reload(): Promise<void> {
    return this.load(this.listShown());
  }

  private listUnread(): readonly EntryStub[] {
    return this.source.listUnread().filter(({ entry }) => this.project === undefined || entry.origin === this.project);
  }

  private listShown(): EntryStub[] {
    return [...this.entriesByProject.values()].flat().filter(({ key }) => this.cardsByKey.has(key));
  }

  private async load(entries: readonly EntryStub[]): Promise<void> {
    for (const [key, card] of await this.source.render(entries)) this.cardsByKey.set(key, card);
  }
}
