/** Adds what the model thinks of a query to the guides that keywords have found. If it can't answer, they stand. */

import { onHubError } from '../../core/base/errors';
import type { GuideView } from '../../core/guides/guide';
import type { GuideReadRequest, GuideSearchRequest } from '../../core/protocol/guide-search';
import { formatKeywordsOnly, STILL_INDEXING_NOTICE } from '../../core/protocol/semantic-search';
import { addSimilarities } from '../../core/search/guide-candidates';
import type { PageQuery, SimilarPages } from '../semantic/guide-vectors';
import type { FoundGuides } from './guide-index';

export interface GuideMeaningDeps {
  /** @throws HubError with a reason that any reader may see */
  readonly findSimilarPages: (text: string, query: PageQuery) => Promise<SimilarPages>;
  readonly read: (guide: GuideReadRequest) => Promise<GuideView | null | undefined>;
}

/** @param projects those that were searched */
export async function addGuideMeaning(
  found: FoundGuides,
  { query, checkout }: GuideSearchRequest,
  projects: readonly string[],
  { findSimilarPages, read }: GuideMeaningDeps,
): Promise<FoundGuides> {
  const ask = async (): Promise<FoundGuides> => {
    const candidates = [...found.termCounts.keys()].map(({ project, path }) => ({ project, path }));
    const pages = await findSimilarPages(query, { projects, candidates, checkout });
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
  return ask().catch(onHubError(({ message }) => ({ ...found, meaningNotice: formatKeywordsOnly(message) })));
}
