/** Searches the entries and guides of all projects in the window as one list. Does not import `vscode`. */
import fs from 'node:fs';
import path from 'node:path';
import { getRequestedVersion } from '../../core/machine/lookup/find-entry';
import type { MixedOptions } from '../../core/client/catalog/mixed-search';
import { entryKey } from '../../core/entry/entry';
import { isGuideHit, type MixedHit } from '../../core/search/guide-hits';
import { toNamedHit } from '../../core/search/rank';
import type { Query } from '../../core/search/search';
import type { EntryView } from '../../core/view/entry-view';
import type { CatalogListeners, Project } from '../project/project';
import { MAX_SEARCH_HITS } from './search-batches';

export const ENTRY_NUMBER = /^\s*#?\d{1,15}\s*$/;

/** A search hit and the workspace project it was found in. */
export interface ProjectHit {
  readonly project: Project;
  readonly hit: MixedHit<EntryView>;
}

export const getHitKey = ({ project, hit }: ProjectHit): string =>
  isGuideHit(hit)
    ? (hit.entry.file ?? `${project.connection?.hubId ?? ''} ${hit.entry.id}`)
    : entryKey({ id: hit.entry.first_id ?? hit.entry.id, origin: hit.entry.origin ?? project.origin });

/** Projects often receive the same entries. */
export function dropDuplicates(hits: readonly ProjectHit[], knownHits: readonly ProjectHit[]): readonly ProjectHit[] {
  const seenKeys = new Set(knownHits.map(getHitKey));
  return hits.filter((result) => seenKeys.size < seenKeys.add(getHitKey(result)).size);
}

export class WindowSearch {
  /** The number of expired drafts that the last search left out. */
  expiredCount = 0;

  constructor(
    readonly projects: readonly Project[],
    private readonly listeners: CatalogListeners,
  ) {}

  /** Indexes the guides, unless the window has entries. */
  async isEmpty(): Promise<boolean> {
    if (this.projects.some(({ hasContent }) => hasContent)) return false;
    for (const project of this.projects)
      if ((await project.openCatalog(this.listeners).countGuides()) > 0) return false;
    return true;
  }

  /** @returns hits ordered by score */
  async search(query: Query, getOptions?: (project: Project) => MixedOptions): Promise<readonly ProjectHit[]> {
    const expiredCounts: number[] = [];
    const hitsByProject = await Promise.all(
      this.projects.map(async (project) => {
        const catalog = project.openCatalog(this.listeners);
        const hits = await catalog.searchWithGuides(
          query,
          { limit: MAX_SEARCH_HITS },
          { ...getOptions?.(project), onExpiredDrafts: (count) => expiredCounts.push(count) },
        );
        return hits.map((hit): ProjectHit => ({ project, hit }));
      }),
    );
    // Projects on one hub leave out the same drafts.
    this.expiredCount = Math.max(0, ...expiredCounts);
    const hits = hitsByProject.flat().filter((result) => !this.isCopyOfOpenGuide(result));
    return dropDuplicates(
      hits.toSorted((a, b) => b.hit.score - a.hit.score),
      [],
    );
  }

  /** Finds the entry with a number, such as `#320`. It comes before the entries that mention the number. */
  async findByNumber(text: string): Promise<readonly ProjectHit[]> {
    if (!ENTRY_NUMBER.test(text)) return [];
    const hits = await Promise.all(
      this.projects.map(async (project) => {
        const [found] = await project.openCatalog().get([text], { requiresFullId: true });
        const entry = found && getRequestedVersion(text, found);
        return entry === undefined ? [] : { project, hit: toNamedHit(entry) };
      }),
    );
    return dropDuplicates(hits.flat(), []);
  }

  /** A catalog prefers its own checkout's files to the hub's versions, but doesn't know the window's other folders. */
  private isCopyOfOpenGuide({ project, hit }: ProjectHit): boolean {
    if (!isGuideHit(hit)) return false;
    const clones = this.projects.filter((other) => other !== project && other.origin === hit.entry.origin);
    return clones.some(({ paths }) => fs.existsSync(path.join(paths.root, hit.entry.path)));
  }
}
