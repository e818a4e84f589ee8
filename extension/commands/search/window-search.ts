/** Searches the entries and guides of all projects in the window as one list. Does not import `vscode`. */

import fs from 'node:fs';
import path from 'node:path';
import type { AnswerOptions, Catalog } from '../../../core/client/catalog/catalog';
import { entryKey } from '../../../core/model/entry/entry';
import { isGuideHit, type MixedHit } from '../../../core/reading/search/guide-hits';
import type { Query } from '../../../core/reading/search/search';
import type { EntryView } from '../../../core/reading/view/entry-view';
import type { CatalogListeners, Project } from '../../project/project';
import { MAX_SEARCH_HITS } from './search-batches';

/** A search hit and the workspace project it was found in. */
export interface ProjectHit {
  readonly project: Project;
  readonly hit: MixedHit<EntryView>;
}

/** Returns a string that is the same for an entry or a guide, whichever of the window's projects has found it. */
export const getHitKey = ({ project, hit }: ProjectHit): string =>
  isGuideHit(hit)
    ? (hit.entry.file ?? `${project.connection?.hubId ?? ''} ${hit.entry.id}`)
    : entryKey({ id: hit.entry.first_id ?? hit.entry.id, origin: hit.entry.origin ?? project.origin });

/** Drops repeated hits, and those in `shownHits`. Several projects often receive the same entries. */
export function dropDuplicates(hits: readonly ProjectHit[], shownHits: readonly ProjectHit[]): readonly ProjectHit[] {
  const seenKeys = new Set(shownHits.map(getHitKey));
  return hits.filter((result) => {
    const key = getHitKey(result);
    const isNew = !seenKeys.has(key);
    seenKeys.add(key);
    return isNew;
  });
}

export class WindowSearch {
  /** The number of expired drafts that the last search left out. */
  expiredCount = 0;
  /** A catalog reads all of a project's ADRs to check one's name, so that isn't repeated for each key that is typed. */
  private readonly namingCatalogs = new Map<Project, Catalog>();

  constructor(
    readonly projects: readonly Project[],
    private readonly listeners: CatalogListeners,
  ) {}

  /** Whether there is nothing to search. If the window has no entries, finding out indexes the guides. */
  async isEmpty(): Promise<boolean> {
    if (this.projects.some(({ hasContent }) => hasContent)) return false;
    for (const project of this.projects)
      if ((await project.openCatalog(this.listeners).countGuides()) > 0) return false;
    return true;
  }

  /** @returns the best result first. Each project's results keep their order. */
  async search(query: Query, getOptions?: (project: Project) => AnswerOptions): Promise<readonly ProjectHit[]> {
    const answers = await Promise.all(
      this.projects.map(async (project) => {
        const catalog = project.openCatalog(this.listeners);
        const { results, notices } = await catalog.answer(query, { limit: MAX_SEARCH_HITS }, getOptions?.(project));
        const namingCatalog = this.namingCatalogs.get(project) ?? catalog;
        this.namingCatalogs.set(project, namingCatalog);
        const namedResults = results.map(async (hit) =>
          isGuideHit(hit) ? hit : { ...hit, entry: await namingCatalog.withUsableNames(hit.entry) },
        );
        return { project, notices, results: await Promise.all(namedResults) };
      }),
    );
    // Projects on one hub leave out the same drafts.
    this.expiredCount = Math.max(0, ...answers.map(({ notices }) => notices.expiredDrafts));
    const hits = answers
      .flatMap(({ project, results }) => results.map((hit) => ({ project, hit })))
      .filter((result) => !this.isCopyOfOpenGuide(result));
    return dropDuplicates(
      hits.sort((a, b) => b.hit.relevance - a.hit.relevance),
      [],
    );
  }

  /**
   * Whether a hit is the hub's copy of a guide that another folder in this window has. A catalog prefers its own
   * checkout's files to the hub's versions, but doesn't know the window's other folders.
   */
  private isCopyOfOpenGuide({ project, hit }: ProjectHit): boolean {
    if (!isGuideHit(hit)) return false;
    const clones = this.projects.filter((other) => other !== project && other.origin === hit.entry.origin);
    return clones.some(({ paths }) => fs.existsSync(path.join(paths.root, hit.entry.path)));
  }
}
