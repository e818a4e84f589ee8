/** Finds the entries that a new one may duplicate or contradict. */

import { onHubError } from '../../base/errors';
import { extractTopic, computeSimilarity, type Query } from '../../reading/search/query';
import type { Hit } from '../../reading/search/rank';
import type { EntryQuery } from '../../reading/view/entry-query';
import type { EntryView } from '../../reading/view/entry-view';

/**
 * The minimum score for a near-duplicate. The score is the sum of title similarity and text similarity, so it is at
 * most 2. Entries that score below this threshold are merely about the same topic.
 */
const MIN_DUPLICATE_SCORE = 0.9;
/** The minimum text similarity. A matching title isn't enough, because it may be as generic as "Testing". */
const MIN_TEXT_SIMILARITY = 0.1;
const MAX_CANDIDATES = 10;
const MAX_SIMILAR_ENTRIES = 3;

/** @returns the most similar first */
export async function findSimilarEntries(
  search: (topic: Query, query: EntryQuery) => Promise<readonly Hit<EntryView>[]>,
  { id, title, content }: Pick<EntryView, 'id' | 'title' | 'content'>,
): Promise<EntryView[]> {
  // A failed search must not prevent the new entry from being added.
  const hits = await search(extractTopic([title], content), { limit: MAX_CANDIDATES }).catch(onHubError(() => []));
  const otherEntries = hits.map(({ entry }) => entry).filter((entry) => entry.id !== id);
  const isNearDuplicate = (candidate: EntryView): boolean => {
    const textSimilarity = computeSimilarity(content, candidate.content);
    return (
      textSimilarity >= MIN_TEXT_SIMILARITY &&
      textSimilarity + computeSimilarity(title, candidate.title) >= MIN_DUPLICATE_SCORE
    );
  };
  return otherEntries.filter(isNearDuplicate).slice(0, MAX_SIMILAR_ENTRIES);
}
