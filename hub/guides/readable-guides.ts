/** The guides that one reader may see. Every route reads through this, so other guides affect no response. */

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
    const { types, origins } = this.getFilter();
    // A reader who is limited to some entry types gets no guides, because a guide could repeat any type of entry.
    if (types !== undefined) return [];
    return this.clients
      .listMirrors()
      .filter(
        ({ project, archived_at }) => archived_at === undefined && (origins === undefined || origins.has(project)),
      )
      .filter(({ project, last_pass }) => last_pass?.has_guides === true || this.store.isPublished(project))
      .map(({ project }) => project)
      .sort();
  }

  async search(request: GuideSearchRequest): Promise<FoundGuides> {
    await this.store.awaitRemovals();
    const requested = request.projects && new Set(request.projects);
    const listRequested = (): string[] =>
      this.listProjects().filter((project) => requested === undefined || requested.has(project));
    const projects = listRequested();
    const here = projects.filter((project) => this.store.isPublished(project));
    if (here.length === 0) return { ...NO_GUIDES, unsearched: projects };
    const found = await this.searchHere(here, request).catch(onHubError(() => undefined));
    // Entries are still searched, even though guides can't be.
    if (found === undefined || !this.areStillReadable(here)) return { ...NO_GUIDES, unsearched: listRequested() };
    return { ...found, unsearched: projects.filter((name) => !here.includes(name) || found.unsearched.includes(name)) };
  }

  /**
   * @returns undefined unless the request asks for them, and the hub has a model
   * @throws HubError with a reason that any reader may see
   */
  async findSimilarEntries({ query, meaning }: GuideSearchRequest): Promise<SimilarEntries | undefined> {
    return meaning?.entries && this.model?.findSimilarEntries(query, this.getFilter(), meaning.entries);
  }

  async read({ project, path }: GuideReadRequest): Promise<ReadGuide> {
    const { result, unsearched } = await this.ask(project, () => this.store.worker.call('read', project, path));
    return { guide: result ?? undefined, unsearched, isHeld: result === null && this.store.isWaiting(project, path) };
  }

  async list(project: string): Promise<GuideCoverage & ProjectPages> {
    const { result = NO_PAGES, unsearched } = await this.ask(project, () => this.store.worker.call('list', project));
    return { ...result, unsearched };
  }

  /** @param project without it, the guides of all projects on this node are listed */
  async listRecent(project: string | undefined, limit: number): Promise<readonly RecentGuide[]> {
    await this.store.awaitRemovals();
    const here = this.listProjects()
      .filter((name) => project === undefined || name === project)
      .filter((name) => this.store.isPublished(name));
    const guides = here.length === 0 ? [] : await this.store.worker.call('listRecent', here, limit);
    return this.areStillReadable(here) ? guides : [];
  }

  /** Counts the guides of each project on this node. A project is missing if its guides can't be counted now. */
  async count(): Promise<ReadonlyMap<string, number>> {
    await this.store.awaitRemovals();
    const here = this.listProjects().filter((project) => this.store.isPublished(project));
    if (here.length === 0) return new Map();
    // Entries are still listed, even though guides can't be counted.
    const counts = await this.store.worker.call('count', here).catch(onHubError(() => []));
    const readable = new Set(this.listProjects());
    return new Map([...counts].filter(([project]) => readable.has(project)));
  }

  private async searchHere(projects: readonly string[], request: GuideSearchRequest): Promise<FoundGuides> {
    const { worker } = this.store;
    const found = await worker.call('search', projects, request);
    if (this.model === undefined || request.meaning === undefined) return found;
    const searchedProjects = projects.filter((project) => !found.unsearched.includes(project));
    const read = ({ project, path }: GuideReadRequest) => worker.call('read', project, path);
    return addGuideMeaning(found, request, searchedProjects, this.model, read);
  }

  /** Runs a query about one project, and checks before and after it that the reader may see that project's guides. */
  private async ask<T>(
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
