/** Asks the model about a search from the web UI or `/mcp`. If it can't answer, the search continues with keywords. */
import { onHubError } from '../../core/base/errors';
import {
  formatKeywordsOnly,
  type SimilarFilter,
  type SimilarFinder,
  STILL_INDEXING_NOTICE,
} from '../../core/protocol/semantic-search';
import type { WebQuery } from '../../core/protocol/web-api';
import { isSemanticQuery, type Meaning } from '../../core/search/meaning';
import type { AgentSearch } from './entry-index';

interface QueryMeaning {
  readonly meaning?: Meaning;
  readonly notice?: string | undefined;
}

async function findMeaning(
  text: string,
  filters: readonly SimilarFilter[],
  findSimilar?: SimilarFinder,
): Promise<QueryMeaning> {
  if (findSimilar === undefined || !isSemanticQuery(text)) return {};
  return findSimilar(text, filters).then(
    (similar) => ({ meaning: { text, similar }, notice: similar.indexing ? STILL_INDEXING_NOTICE : undefined }),
    onHubError(({ message }) => ({ notice: formatKeywordsOnly(message) })),
  );
}

const toList = <T>(value: T | undefined): T[] | undefined => (value === undefined ? undefined : [value]);

/** The list also counts the matches for other kinds and projects than the selected ones. */
export function findMeaningForList({ q, type, kind, project, from, to }: WebQuery, findSimilar?: SimilarFinder) {
  const days = { since: from, until: to };
  const byKind = { types: toList(type), kind };
  const byProject = { origins: toList(project) };
  return findMeaning(
    q,
    [
      { ...days, ...byKind, ...byProject },
      { ...days, ...byKind },
      { ...days, ...byProject },
    ],
    findSimilar,
  );
}

export const findMeaningForAgent = (
  { query, type, project, since }: AgentSearch,
  findSimilar?: SimilarFinder,
): Promise<QueryMeaning> =>
  type === 'guide'
    ? Promise.resolve({})
    : findMeaning(query, [{ types: toList(type), origins: toList(project), since }], findSimilar);
