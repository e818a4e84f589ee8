/**
 * Reads guides (pages such as a README) for one reader. Every route goes through this class, so that a guide that the
 * reader may not see affects no response.
 *
 * In a cluster, a node may lack the guides of some projects. A result lists those projects as `unsearched`.
 */

import { HubError, onHubError } from '../../core/base/errors';
import { type GuideView, NO_PAGES, type ProjectPages } from '../../core/documents/guides/guide';
import type { GuideCoverage, GuideReadRequest, GuideSearchRequest } from '../../core/model/protocol/guide-search';
import type { ReadFilter } from '../../core/model/protocol/read-access';
import type { SimilarEntries } from '../../core/model/protocol/semantic-search';
import type { ClientDirectory } from '../state/client-directory';
import type { FoundGuides, RecentGuide } from './guide-index';
import { addGuideMeaning, type GuideModel } from './guide-meaning';
import type { GuideStore } from './guide-store';

const NO_GUIDES = { terms: [], termCounts: new Map(), entries: 0, length: 0, documentFrequencies: [] };

export interface ReadGuide extends GuideCoverage {
  readonly guide: GuideView | undefined;
  /** Whether it exists, but awaits an operator. */
  readonly isHeld: boolean;
}

/** A reader who is limited to some entry types gets no guides, because a guide could repeat any type of entry. */
export const mayReadGuides = ({ types, origins }: ReadFilter, project: string): boolean =>
  types === undefined && origins?.has(project) !== false;

export class ReadableGuides {
  /** @param getFilter is called for each query, because access can change while a request waits */
  constructor(
    private readonly store: GuideStore,
    private readonly clients: Pick<ClientDirectory, 'listMirrors'>,
    private readonly getFilter: () => ReadFilter,
    private readonly model?: GuideModel,
  ) {}

  /** Lists the projects whose guides any node publishes. */
  listProjects(): readonly string[] {
    const filter = this.getFilter();
    const projects: string[] = [];
    for (const { project, archived_at, last_pass } of this.clients.listMirrors()) {
      if (archived_at !== undefined || !mayReadGuides(filter, project)) continue;
      if (last_pass?.has_guides === true || this.store.isPublished(project)) projects.push(project);
    }
    return projects.sort();
  }

  async search(request: GuideSearchRequest): Promise<FoundGuides> {
    await this.store.awaitRemovals();
    const requested = request.projects && new Set(request.projects);
    const listRequested = (): string[] =>
      this.listProjects().filter((project) => requested === undefined || requested.has(project));
    const projects = listRequested();
    const localProjects = projects.filter((project) => this.store.isPublished(project));
    if (localProjects.length === 0) return { ...NO_GUIDES, unsearched: projects };

    // If the search fails, return no guides instead of an error, so that the reader still gets the entries.
    const result = await this.searchHere(localProjects, request).catch(onHubError(() => undefined));
    if (result === undefined || !this.areStillReadable(localProjects))
      return { ...NO_GUIDES, unsearched: listRequested() };

    const unsearched = projects.filter((name) => !localProjects.includes(name) || result.unsearched.includes(name));
    return { ...result, unsearched };
  }

  /**
   * Runs the semantic search for entries that a guide search may ask for along with it.
   * @returns undefined if the request doesn't ask for it, or the hub has no model
   * @throws HubError with a reason that any reader may see
   */
  async findSimilarEntries({ query, meaning }: GuideSearchRequest): Promise<SimilarEntries | undefined> {
    return meaning?.entries && this.model?.findSimilarEntries(query, this.getFilter(), meaning.entries);
  }

  async read({ project, path }: GuideReadRequest): Promise<ReadGuide> {
    const { result, unsearched } = await this.queryProject(project, () =>
      this.store.worker.call('read', project, path),
    );
    // The worker returns null if the project's index has no such guide.
    return { guide: result ?? undefined, unsearched, isHeld: result === null && this.store.isWaiting(project, path) };
  }

  async list(project: string): Promise<GuideCoverage & ProjectPages> {
    const { result = NO_PAGES, unsearched } = await this.queryProject(project, () =>
      this.store.worker.call('list', project),
    );
    return { ...result, unsearched };
  }

  /** @param project without it, the guides of all projects on this node are listed */
  async listRecent(project: string | undefined, limit: number): Promise<readonly RecentGuide[]> {
    await this.store.awaitRemovals();
    const localProjects = this.listProjects()
      .filter((name) => project === undefined || name === project)
      .filter((name) => this.store.isPublished(name));
    const guides = localProjects.length === 0 ? [] : await this.store.worker.call('listRecent', localProjects, limit);
    return this.areStillReadable(localProjects) ? guides : [];
  }

  /** Counts the guides of each project on this node. A project is missing if its guides can't be counted now. */
  async count(): Promise<ReadonlyMap<string, number>> {
    await this.store.awaitRemovals();
    const localProjects = this.listProjects().filter((project) => this.store.isPublished(project));
    if (localProjects.length === 0) return new Map();
    // Entries are still listed, even though guides can't be counted.
    const counts = await this.store.worker.call('count', localProjects).catch(onHubError(() => []));
    const readable = new Set(this.listProjects());
    return new Map([...counts].filter(([project]) => readable.has(project)));
  }

  private async searchHere(projects: readonly string[], request: GuideSearchRequest): Promise<FoundGuides> {
    const { worker } = this.store;
    const keywordResults = await worker.call('search', projects, request);
    if (this.model === undefined || request.meaning === undefined) return keywordResults;
    const searchedProjects = projects.filter((project) => !keywordResults.unsearched.includes(project));
    const read = ({ project, path }: GuideReadRequest) => worker.call('read', project, path);
    return addGuideMeaning(keywordResults, request, searchedProjects, this.model, read);
  }

  /** Runs a query about one project, and checks before and after it that the reader may see that project's guides. */
  private async queryProject<T>(
    project: string,
    query: () => Promise<T | undefined>,
  ): Promise<GuideCoverage & { readonly result?: T }> {
    await this.store.awaitRemovals();
    if (!this.listProjects().includes(project)) return { unsearched: [] };
    const result = this.store.isPublished(project) ? await query() : undefined;
    if (result === undefined) return { unsearched: [project] };
    if (!this.areStillReadable([project]))
      throw new HubError('going_away', 'The available guides changed during the request. Try again.');
    return { result, unsearched: [] };
  }

  private areStillReadable(projects: readonly string[]): boolean {
    const readable = new Set(this.listProjects());
    return projects.every((project) => readable.has(project) && this.store.isPublished(project));
  }
}
