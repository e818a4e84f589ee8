/**
 * Searches and looks up the guides of the checkout that the user is in. A guide is a page such as a README, which ctx
 * searches and shows, but never shares as an entry. `hub-guides.ts` does the same for other projects' guides.
 */

import path from 'node:path';
import { HubError } from '../../base/errors';
import { getAt } from '../../base/get-at';
import { pluralize } from '../../base/units';
import { type GuideName, type GuideView, parseGuideReference, toGuideView } from '../../documents/guides/guide';
import { withOverdue } from '../../documents/guides/guide-facts';
import { describeManyOmissions } from '../../documents/guides/page-summary';
import { explainReason } from '../../documents/guides/reasons';
import { toRelativePath } from '../../machine/files/relative-path';
import { escapeLine } from '../../model/entry/untrusted-text';
import type { PageSimilarity } from '../../model/protocol/guide-search';
import {
  addSimilarities,
  type GuideCandidates,
  type GuideCorpus,
  selectGuideCandidates,
} from '../../reading/search/guide-candidates';
import { MAX_RELATED_HITS } from '../../reading/search/meaning';
import type { Query } from '../../reading/search/query';
import { findPostings } from '../../reading/search/term-table';
import { type GuideIndex, type IndexedGuide, readReasons, toGuide } from '../guides/indexed-guide';

const foldPath = (file: string): string => file.normalize().toLowerCase();

export class CheckoutGuides {
  constructor(
    readonly project: string,
    readonly root: string,
    private readonly index: GuideIndex,
    private readonly changeDays: ReadonlyMap<string, string>,
    /** The checkout's decision records, to which a guide may link. */
    readonly recordPaths: readonly string[],
  ) {}

  get paths(): string[] {
    return this.index.guides.map((guide) => guide.path);
  }

  get names(): GuideName[] {
    return this.index.guides.map(({ path: file, title, urls, deprecated }) => ({
      path: file,
      title,
      urls,
      deprecated,
    }));
  }

  selectCandidates(query: Query, limit: number | undefined): GuideCandidates {
    const { guides, readTerms } = this.index;
    const corpus: GuideCorpus = {
      lengths: guides.map(({ length }) => length),
      findPostings: (groupCount, classify) => findPostings(readTerms(), [...guides.keys()], groupCount, classify),
      load: (position) => this.describe(getAt(guides, position)),
      getName: (position) => ({ ...getAt(guides, position), project: this.project }),
    };
    return selectGuideCandidates(corpus, query, limit);
  }

  /**
   * Adds the result of the hub's semantic search, which has compared the query with the hub's copies of these guides.
   * Each candidate gets its copy's similarity, and the most similar of the other guides become candidates too.
   */
  addSemanticMatches(candidates: GuideCandidates, similarities: ReadonlyMap<string, PageSimilarity>): GuideCandidates {
    const selectedPaths = new Set([...candidates.termCounts.keys()].map((guide) => guide.path));
    const others: { guide: IndexedGuide; similar: PageSimilarity }[] = [];
    for (const guide of this.index.guides) {
      const similar = similarities.get(guide.path);
      if (similar !== undefined && !selectedPaths.has(guide.path)) others.push({ guide, similar });
    }

    const related = others
      .sort((a, b) => b.similar.similarity - a.similar.similarity)
      .slice(0, MAX_RELATED_HITS)
      .map(({ guide, similar }) => ({ ...this.describe(guide), similar }));
    return addSimilarities(candidates, (guide) => similarities.get(guide.path), related);
  }

  /**
   * @param name a path from `cwd` or from the project's root, which may start with the project's name
   * @throws HubError `bad_data` if that page was left out
   */
  find(name: string, cwd = this.root): GuideView | undefined {
    const { guides, skipped } = this.index;
    const candidatePaths = [cwd, this.root].map((folder) => toRelativePath(this.root, path.resolve(folder, name)));
    if (foldPath(name).startsWith(`${this.project}/`)) candidatePaths.push(name.slice(this.project.length + 1));

    for (const candidatePath of candidatePaths) {
      const problem = skipped.find((file) => file.path === candidatePath);
      if (problem)
        throw new HubError('bad_data', escapeLine(`The guide ${candidatePath} was left out. ${problem.message}`));
      const guide =
        guides.find((file) => file.path === candidatePath) ??
        guides.find((file) => foldPath(file.path) === foldPath(candidatePath)) ??
        // A reference loses a name's backslashes and leading spaces.
        guides.find((file) => parseGuideReference(file.path).name === candidatePath);
      if (guide !== undefined) return this.describe(guide);
    }

    const reasons = [...readReasons(this.index)];
    const folded = candidatePaths.map(foldPath);
    const [page, reason] = reasons.find(([file]) => folded.includes(foldPath(file))) ?? [];
    if (reason === undefined || reason === 'record') return undefined;
    throw new HubError('bad_data', escapeLine(`${page} is left out. ${explainReason(reason)}`));
  }

  /** Says that the answer may be in a page that couldn't be read, or that is left out. */
  describeSkipped(): string | undefined {
    const [first, ...others] = this.index.skipped.filter(({ isError }) => isError);
    const more = others.length === 0 ? '' : ` "ctx doctor" lists ${pluralize(others.length, 'more guide')}.`;
    const notices = [
      first && `Skipped the guide ${first.path}. ${first.message}${more}`,
      describeManyOmissions(this.index.guides.length, this.index.omissions),
    ];
    const text = notices.filter((notice) => notice !== undefined).join(' ');
    return text === '' ? undefined : text;
  }

  private describe(guide: IndexedGuide): GuideView {
    return toGuideView(
      { ...withOverdue(toGuide(guide), new Date()), changed: this.changeDays.get(guide.path) },
      this.project,
      path.join(this.root, guide.path),
    );
  }
}
