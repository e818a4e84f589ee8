/**
 * The sections of the published guides and their vectors, kept in step with the guide store's files. A page is as
 * similar to a query as its most similar section.
 */

import fs from 'node:fs';
import path from 'node:path';
import { getAt } from '../../core/base/get-at';
import { type Guide, isPlaceholderPage, isTableOfContents } from '../../core/documents/guides/guide';
import { toFileLine } from '../../core/documents/guides/line-map';
import { hashGuidePath } from '../../core/machine/files/guide-path-hash';
import type { GuideReadRequest, PageSimilarity } from '../../core/model/protocol/guide-search';
import { MAX_RELATED_HITS } from '../../core/reading/search/meaning';
import { listSectionTexts } from '../../core/reading/search/section-texts';
import { decodeGuide, type GuideFile, readGuideFile } from '../guides/guide-file';
import type { PageQuery, SimilarPages } from '../guides/guide-meaning';
import { MAX_SCANNED_SECTIONS, type TextVectors } from './text-vectors';

interface Page extends GuideReadRequest {
  readonly sourceHash: string;
  /** The keys of the sections' vectors, and the line of the file on which each section starts. */
  readonly hashes: readonly string[];
  readonly lines: readonly number[];
}

export class GuideVectors {
  /** Each project's pages, by the hash of their path. */
  private readonly projects = new Map<string, ReadonlyMap<string, Page>>();
  private readonly awaitedProjects = new Set<string>();

  constructor(
    private readonly folder: string,
    private readonly vectors: TextVectors,
  ) {}

  /** Whether some of the stored vectors may belong to a project whose pages aren't known yet. */
  get isWaiting(): boolean {
    return this.awaitedProjects.size > 0;
  }

  /**
   * Call this while a project's file is being rebuilt. Its stored vectors are then kept until the next {@link update}.
   */
  awaitUpdate(project: string): void {
    if (!this.projects.has(project)) this.awaitedProjects.add(project);
  }

  /**
   * Reads a project's file again, and queues the sections that are new.
   * @returns whether a page was changed or removed
   */
  update(project: string): boolean {
    this.awaitedProjects.delete(project);
    const file = path.join(this.folder, project);
    let guides: GuideFile['guides'];
    try {
      guides = readGuideFile(file).guides;
    } catch {
      // The store may be writing the file, and reports the project again when it has finished, or has deleted it.
      return !fs.existsSync(file) && this.projects.delete(project);
    }

    const previousPages = this.projects.get(project);
    const pages = new Map<string, Page>();
    for (const { info, json } of guides) {
      const key = hashGuidePath(info.path);
      const previous = previousPages?.get(key);
      const isUnchanged = previous?.sourceHash === info.hash;
      pages.set(key, isUnchanged ? previous : this.addPage(project, decodeGuide(json), info.hash));
    }
    this.projects.set(project, pages);
    return [...(previousPages ?? [])].some(([key, page]) => pages.get(key) !== page);
  }

  listHashes(): string[] {
    return this.listPages([...this.projects.keys()]).flatMap(({ hashes }) => hashes);
  }

  /**
   * Scores the pages that keywords found and those in the client's checkout, and finds the most similar other pages.
   */
  findSimilar(query: Float32Array, { projects, candidates, checkout }: PageQuery): SimilarPages {
    const compare = (page: Page | undefined): PageSimilarity | undefined => page && this.compare(query, page);
    const candidatePages = candidates.map((guide) => this.projects.get(guide.project)?.get(hashGuidePath(guide.path)));
    const checkoutProjectPages =
      checkout && projects.includes(checkout.project) ? this.projects.get(checkout.project) : undefined;
    const checkoutPages = checkout?.path_hashes.map((hash) => checkoutProjectPages?.get(hash)) ?? [];

    const allPages = this.listPages(projects);
    const listedPages = new Set([...candidatePages, ...checkoutPages]);
    const sectionCount = allPages.reduce((sum, { hashes }) => sum + hashes.length, 0);
    const scannedPages = sectionCount > MAX_SCANNED_SECTIONS ? [] : allPages.filter((page) => !listedPages.has(page));
    const related: SimilarPages['related'][number][] = [];
    for (const page of scannedPages) {
      const similar = compare(page);
      if (similar !== undefined) related.push({ project: page.project, path: page.path, similar });
    }

    return {
      candidates: candidatePages.map(compare),
      checkout: checkoutPages.map(compare),
      related: related.sort((a, b) => b.similar.similarity - a.similar.similarity).slice(0, MAX_RELATED_HITS),
      indexing:
        projects.some((project) => !this.projects.has(project)) ||
        allPages.some(({ hashes }) => this.vectors.isPending(hashes)),
    };
  }

  private listPages(projects: readonly string[]): Page[] {
    return projects.flatMap((project) => [...(this.projects.get(project)?.values() ?? [])]);
  }

  /** Scores a page, once all of its sections have vectors. With only some of them, it would rank too low. */
  private compare(query: Float32Array, { hashes, lines }: Page): PageSimilarity | undefined {
    const best = this.vectors.isPending(hashes) ? undefined : this.vectors.findBest(query, hashes);
    return best && { similarity: best.similarity, line: getAt(lines, best.index) };
  }

  private addPage(project: string, guide: Guide, sourceHash: string): Page {
    const hasAnswers = !isTableOfContents(guide) && !isPlaceholderPage(guide);
    const sections = hasAnswers ? listSectionTexts(guide.title, guide.document) : [];
    return {
      project,
      path: guide.path,
      sourceHash,
      hashes: sections.map(({ text }) => this.vectors.add(text, 'section')),
      lines: sections.map(({ line }) => toFileLine(guide.lineMap, line)),
    };
  }
}
