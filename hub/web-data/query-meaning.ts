/** Asks the model about a search from the web UI or `/mcp`. If it can't answer, the search continues with keywords. */

import { onHubError } from '../../core/base/errors';
import {
  formatKeywordsOnly,
  type SimilarFinder,
  STILL_INDEXING_NOTICE,
} from '../../core/model/protocol/semantic-search';
import { isSemanticQuery, type Meaning } from '../../core/reading/search/meaning';
import { toSimilarFilter } from '../../core/reading/search/search-filter';
import type { EntryQuery } from '../../core/reading/view/entry-query';

interface QueryMeaning {
  readonly meaning?: Meaning;
  readonly notice?: string | undefined;
}

export async function findMeaning(
  text: string,
  queries: readonly EntryQuery[],
  findSimilar?: SimilarFinder,
): Promise<QueryMeaning> {
  if (findSimilar === undefined || !isSemanticQuery(text)) return {};
  return findSimilar(text, queries.map(toSimilarFilter)).then(
    (similar) => ({ meaning: { text, similar }, notice: similar.indexing ? STILL_INDEXING_NOTICE : undefined }),
    onHubError(({ message }) => ({ notice: formatKeywordsOnly(message) })),
  );
}
