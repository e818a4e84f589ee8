/** Indexes and searches the mirrored guides, in a worker thread. Terms are in memory, and texts stay on disk. */

import fs from 'node:fs';
import path from 'node:path';
import { setImmediate as yieldToQueries } from 'node:timers/promises';
import { getErrorMessage, HubError } from '../../core/base/errors';
import { getAt } from '../../core/base/get-at';
import {
  type Guide,
  type GuideView,
  type ProjectPages,
  toGuideName,
  toGuideView,
} from '../../core/documents/guides/guide';
import { withOverdue } from '../../core/documents/guides/guide-facts';
import { hashGuidePath } from '../../core/machine/files/guide-path-hash';
import { compareStrings } from '../../core/model/context-files/fields';
import type { GuideCoverage, GuideSearchRequest, PageSimilarity } from '../../core/model/protocol/guide-search';
import { abridgeCandidates } from '../../core/reading/search/abridge';
import {
  type GuideCandidates,
  type GuideCorpus,
  selectGuideCandidates,
} from '../../core/reading/search/guide-candidates';
import { parseAllWordsQuery, parseQuery, QUOTED_PHRASE } from '../../core/reading/search/query';
import { countEntryTerms, TermTableBuilder } from '../../core/reading/search/term-table';
import {
  type Chapter,
  encodeGuide,
  type GuideFile,
  type GuideInfo,
  readGuide,
  readGuideFile,
  type TextRange,
  writeGuideFile,
} from './guide-file';
import { listPhraseCandidates } from './phrase-filter';
import { TermIndex } from './term-index';

export interface GuideChanges {
  /** The added and changed guides, each with any hash that identifies its source. */
  readonly changed: readonly (Guide & { readonly hash: string })[];
  readonly removed: readonly string[];
  /** All of the project's chapters. If this is missing, they stay as they are. */
  readonly chapters?: readonly Chapter[] | undefined;
}

export interface IndexedProject {
  /** The source hashes, by path. */
  readonly hashes: ReadonlyMap<string, string>;
  readonly chapters: readonly Chapter[];
}

export interface FoundGuides extends GuideCandidates, GuideCoverage {
  readonly terms: readonly string[];
  /** For each of the request's `path_hashes`, if the model has answered. */
  readonly checkoutSimilarities?: readonly (PageSimilarity | undefined)[];
  /** Says that the model is still indexing, or why it didn't answer. */
  readonly meaningNotice?: string | undefined;
}

export type RecentGuide = Pick<GuideView, 'project' | 'path' | 'title' | 'changed' | 'facts'>;

interface LoadedProject {
  /** The file's size and change time, which tell whether it must be read again. */
  readonly version: string;
  readonly guides: readonly GuideInfo[];
  readonly chapters: readonly Chapter[];
  readonly ranges: readonly TextRange[];
}

/** How many guides a phrase search may read. A rare phrase of common words would otherwise take seconds. */
const MAX_PHRASE_READS = 1_000;

export class GuideIndex {
  private readonly files = new Map<string, LoadedProject>();
  private readonly terms = new TermIndex();

  constructor(private readonly folder: string) {}

  describe(project: string): IndexedProject | undefined {
    const loaded = this.load(project);
    if (loaded === undefined) return undefined;
    return { hashes: new Map(loaded.guides.map((guide) => [guide.path, guide.hash])), chapters: loaded.chapters };
  }

  /** Rewrites a project's file with the changes. The caller must not run two of these for one project at once. */
  async apply(project: string, { changed, removed, chapters }: GuideChanges): Promise<void> {
    const file = path.join(this.folder, project);
    const replacedPaths = new Set([...removed, ...changed.map((guide) => guide.path)]);
    const builder = new TermTableBuilder();
    const guides: GuideFile['guides'][number][] = [];

    try {
      const previous = this.load(project) && readGuideFile(file);
      for (const [row, guide] of previous?.guides.entries() ?? []) {
        if (previous === undefined || replacedPaths.has(guide.info.path)) continue;
        builder.copyRow(previous.terms, row);
        guides.push(guide);
      }

      for (const guide of changed) {
        await yieldToQueries();
        const view = toGuideView(guide, project);
        builder.addRow(countEntryTerms(view));
        const { title, urls, facts, hash } = guide;
        const info = {
          path: guide.path,
          title,
          urls,
          facts,
          changed: guide.changed,
          hash,
          length: view.content.length,
        };
        guides.push({ info, json: encodeGuide(guide) });
      }

      fs.mkdirSync(this.folder, { recursive: true, mode: 0o700 });
      writeGuideFile(file, { guides, chapters: chapters ?? previous?.chapters ?? [], terms: builder.build() });
    } catch (error) {
      // Delete the old file, because it may contain a guide that these changes were meant to take down.
      this.remove(project);
      throw new HubError('io_failed', `Cannot store the guides of ${project}: ${getErrorMessage(error)}`);
    }

    this.forget(project);
    this.load(project);
  }

  remove(project: string): void {
    this.forget(project);
    fs.rmSync(path.join(this.folder, project), { force: true, recursive: true });
  }

  /** @returns undefined if the project has no usable index */
  list(project: string): ProjectPages | undefined {
    const loaded = this.load(project);
    if (loaded === undefined) return undefined;
    const [range] = loaded.ranges;
    const guides = loaded.guides.map(toGuideName);
    // Every guide has the same `filesUrl`, because a mirror indexes them all again when it changes. So read the first.
    return { guides, filesUrl: range && this.readView(project, range).filesUrl };
  }

  /** Lists the guides that were changed last. */
  listRecent(projects: readonly string[], limit: number): RecentGuide[] {
    const guides: RecentGuide[] = [];
    for (const project of projects) {
      for (const { path: file, title, changed, facts } of this.load(project)?.guides ?? [])
        guides.push({ project, path: file, title, changed, facts });
    }

    const compare = (a: RecentGuide, b: RecentGuide): number =>
      compareStrings(b.changed ?? '', a.changed ?? '') ||
      compareStrings(a.project, b.project) ||
      compareStrings(a.path, b.path);
    return guides.sort(compare).slice(0, limit);
  }

  count(projects: readonly string[]): ReadonlyMap<string, number> {
    return new Map(projects.map((project) => [project, this.load(project)?.guides.length ?? 0]));
  }

  /** @returns null if the guide doesn't exist, and undefined if the project has no usable index */
  read(project: string, guidePath: string): GuideView | null | undefined {
    const loaded = this.load(project);
    if (loaded === undefined) return undefined;
    const range = loaded.ranges[loaded.guides.findIndex((guide) => guide.path === guidePath)];
    return range === undefined ? null : this.readView(project, range);
  }

  /** Searches the guides of these projects. Other projects have no effect on the result, not even on its statistics. */
  search(projects: readonly string[], request: GuideSearchRequest): FoundGuides {
    const { query: text, all_words, limit, abridge, checkout } = request;
    const checkoutHashes = new Set(checkout?.path_hashes);

    // Number the guides of all projects together. A guide's position is its index in `places` and in `lengths`. Guides
    // that the client has in its own checkout are left out.
    const places: { readonly project: string; readonly info: GuideInfo; readonly range: TextRange }[] = [];
    const lengths: number[] = [];
    const rows = new Map<string, (number | undefined)[]>();
    for (const project of projects) {
      const loaded = this.load(project);
      const positions = loaded?.guides.map((guide, row) => {
        if (project === checkout?.project && checkoutHashes.has(hashGuidePath(guide.path))) return undefined;
        places.push({ project, info: guide, range: getAt(loaded.ranges, row) });
        lengths.push(guide.length);
        return lengths.length - 1;
      });
      if (positions !== undefined) rows.set(project, positions);
    }

    const exactText = all_words === true ? text : (text.match(QUOTED_PHRASE)?.join(' ') ?? '');
    const corpus: GuideCorpus = {
      lengths,
      findPostings: (groupCount, classify) => this.terms.findPostings(rows, lengths.length, groupCount, classify),
      load: (position) => this.readView(getAt(places, position).project, getAt(places, position).range),
      getName: (position) => ({ ...getAt(places, position).info, project: getAt(places, position).project }),
      listPhraseCandidates: () => listPhraseCandidates(corpus, exactText),
      maxReads: MAX_PHRASE_READS,
    };

    const query = all_words === true ? parseAllWordsQuery(text) : parseQuery(text);
    const unsearched = projects.filter((project) => !rows.has(project));
    const found = { ...selectGuideCandidates(corpus, query, limit), terms: query.terms, unsearched };
    // Passing megabytes to another thread takes longer than abridging them.
    return abridge === true ? abridgeCandidates(found, query) : found;
  }

  private readView(project: string, range: TextRange): GuideView {
    return toGuideView(withOverdue(readGuide(path.join(this.folder, project), range), new Date()), project);
  }

  private forget(project: string): void {
    this.files.delete(project);
    this.terms.delete(project);
  }

  /**
   * Reads a project's file, unless it is unchanged.
   * @returns undefined if it is missing or corrupt
   */
  private load(project: string): LoadedProject | undefined {
    const file = path.join(this.folder, project);
    try {
      const { size, ctimeMs } = fs.statSync(file);
      const version = `${size} ${ctimeMs}`;
      if (this.files.get(project)?.version !== version) {
        const { guides, chapters, ranges, terms } = readGuideFile(file);
        this.terms.set(project, terms);
        this.files.set(project, { version, chapters, ranges, guides: guides.map(({ info }) => info) });
      }
    } catch {
      this.forget(project);
    }
    return this.files.get(project);
  }
}
