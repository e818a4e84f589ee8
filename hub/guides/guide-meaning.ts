/**
 * Adds semantic similarity to the results of a keyword search for guides. If the model can't answer, the keyword
 * results are returned with a notice.
 */

import { onHubError } from '../../core/base/errors';
import type { GuideView } from '../../core/documents/guides/guide';
import type { GuideReadRequest, GuideSearchRequest, PageSimilarity } from '../../core/model/protocol/guide-search';
import type { ReadFilter } from '../../core/model/protocol/read-access';
import {
  formatGuideKeywordsOnly,
  type SimilarEntries,
  type SimilarFilter,
  STILL_INDEXING_NOTICE,
} from '../../core/model/protocol/semantic-search';
import { addSimilarities } from '../../core/reading/search/guide-candidates';
import type { FoundGuides } from './guide-index';

export interface PageQuery extends Pick<GuideSearchRequest, 'checkout'> {
  /** The projects that the reader may see, and wants to search. No other guide affects the result. */
  readonly projects: readonly string[];
  /** The pages that keywords have found. */
  readonly candidates: readonly GuideReadRequest[];
}

export interface SimilarPages {
  /** The similarities, in the same order as the query's lists. A page without vectors has none. */
  readonly candidates: readonly (PageSimilarity | undefined)[];
  readonly checkout: readonly (PageSimilarity | undefined)[];
  /** The most similar of the other pages. */
  readonly related: readonly (GuideReadRequest & { readonly similar: PageSimilarity })[];
  readonly indexing: boolean;
}

/**
 * The semantic model. If a query fails or is slow, it throws a HubError early enough for the keyword matches to be
 * sent. Any reader may see that error's message.
 */
export interface GuideModel {
  findSimilarPages(text: string, query: PageQuery): Promise<SimilarPages>;
  findSimilarEntries(text: string, readFilter: ReadFilter, filter: SimilarFilter): Promise<SimilarEntries>;
}

/**
 * Adds similarities and related guides to what keywords have found.
 *
 * @param projects the projects that were searched
 */
export async function addGuideMeaning(
  found: FoundGuides,
  { query, checkout }: GuideSearchRequest,
  projects: readonly string[],
  model: GuideModel,
  read: (guide: GuideReadRequest) => Promise<GuideView | null | undefined>,
): Promise<FoundGuides> {
  const addFromModel = async (): Promise<FoundGuides> => {
    const candidates = [...found.termCounts.keys()].map(({ project, path }) => ({ project, path }));
    const pages = await model.findSimilarPages(query, { projects, candidates, checkout });
    const related: GuideView[] = [];
    for (const { similar, ...name } of pages.related) {
      // The model may not have heard yet that a guide was taken down.
      const guide = await read(name);
      if (guide) related.push({ ...guide, similar });
    }
    return {
      ...addSimilarities(found, (_, index) => pages.candidates[index], related),
      checkoutSimilarities: pages.checkout,
      meaningNotice: pages.indexing ? STILL_INDEXING_NOTICE : undefined,
    };
  };
  return addFromModel().catch(
    onHubError(({ message }) => ({ ...found, meaningNotice: formatGuideKeywordsOnly(message) })),
  );
}
