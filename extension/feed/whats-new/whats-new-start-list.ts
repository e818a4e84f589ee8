/** The cards of a new user's starting point on the What's New page. See `whats-new-start.ts`. */

import type { CardData } from '../../../core/reading/page/page-data';
import type { WorkspaceProjects } from '../../project/projects';
import type { FeedModel } from '../model/feed-model';
import type { EntryRow } from '../model/feed-rows';
import { dismissStart, loadStartSections, type StartSection } from './whats-new-start';

interface StartCard {
  readonly key: string;
  readonly row: EntryRow;
  readonly card: CardData;
}

export interface StartCards extends Omit<StartSection, 'entries'> {
  readonly cards: readonly StartCard[];
}

export class StartList {
  private loadedSections: readonly StartCards[] = [];

  constructor(
    private readonly projects: WorkspaceProjects,
    private readonly model: FeedModel,
    private readonly render: (row: EntryRow) => Promise<CardData>,
  ) {}

  /** Leaves out the entries that are under "For you", and those of hidden projects. */
  get sections(): readonly StartCards[] {
    const { forYouRows, filter } = this.model;
    const forYouKeys = new Set(forYouRows.map(({ key }) => key));
    const isShown = ({ row }: StartCard): boolean =>
      !forYouKeys.has(row.key) && !filter.hidden.includes(row.entry.origin);
    return this.loadedSections
      .map((section) => ({ ...section, cards: section.cards.filter(isShown) }))
      .filter(({ cards }) => cards.length > 0);
  }

  async load(): Promise<void> {
    const sectionsByName = new Map<string, StartCards>();
    for (const reader of this.projects.readers) {
      for (const { entries, ...section } of await loadStartSections(reader.openCatalog())) {
        const namesProject = section.project === undefined;
        const rows = entries.map((entry) => ({ ...this.model.toEntryRow(reader.id, entry), namesProject }));
        const cards = rows.map(async (row) => ({ key: `start ${row.key}`, row, card: await this.render(row) }));
        // Several folders of a window can have the same section.
        sectionsByName.set(`${section.title} ${section.project}`, { ...section, cards: await Promise.all(cards) });
      }
    }
    const sections = [...sectionsByName.values()];
    const projectSections = sections.filter(({ project }) => project !== undefined);
    this.loadedSections = projectSections.length > 0 ? projectSections : sections;
  }

  find(key: string): EntryRow | undefined {
    return this.loadedSections.flatMap(({ cards }) => cards).find((card) => card.key === key)?.row;
  }

  async dismiss(): Promise<void> {
    for (const reader of this.projects.readers) await dismissStart(reader.openCatalog());
    this.loadedSections = [];
  }
}
