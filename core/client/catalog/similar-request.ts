/** Asks the hub which entries are similar to a query. */

import {
  formatKeywordsOnly,
  isSimilarEntries,
  MAX_SEMANTIC_QUERY_LENGTH,
  SIMILAR_PATH,
  type SimilarEntries,
  type SimilarRequest,
  STILL_INDEXING_NOTICE,
} from '../../model/protocol/semantic-search';
import { toSubscribedFilter } from '../../reading/search/search-filter';
import type { EntryQuery } from '../../reading/view/entry-query';
import type { Connection } from '../state/connection-file';
import type { QueryAccess } from './query-access';
import { describeRejection, type QueryResponse, sendQuery } from './send-query';

export interface SimilarResponse {
  readonly similar?: SimilarEntries;
  /** What the user should know about the results. */
  readonly notice?: string | undefined;
}

const buildRequest = (text: string, query: EntryQuery, connection: Connection): SimilarRequest => ({
  ...toSubscribedFilter(query, connection),
  query: text.slice(0, MAX_SEMANTIC_QUERY_LENGTH).toWellFormed(),
});

function parseResponse({ status, value }: QueryResponse): SimilarResponse {
  if (status === 200 && isSimilarEntries(value))
    return { similar: value, notice: value.indexing ? STILL_INDEXING_NOTICE : undefined };
  if (status === 404) return { notice: formatKeywordsOnly('The hub no longer offers semantic search.') };
  return { notice: formatKeywordsOnly(describeRejection({ status, value })) };
}

/** Never rejects, because keyword results must appear whatever happens to the hub. */
export async function requestSimilar(
  access: QueryAccess,
  text: string,
  query: EntryQuery,
  signal: AbortSignal,
): Promise<SimilarResponse> {
  try {
    return parseResponse(await sendQuery(access, SIMILAR_PATH, buildRequest(text, query, access.connection), signal));
  } catch {
    const reason = signal.aborted
      ? "didn't answer the semantic search in time"
      : "can't be reached for semantic search";
    return { notice: formatKeywordsOnly(`The hub ${reason}.`) };
  }
}
