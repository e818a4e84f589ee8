/** Ranks entries and guides as one corpus, in the same way on a client and on the hub. No I/O. */
import type { EntryReports } from '../entry/entry-warnings';
import { addGuideStats, type GuideCandidates } from './guide-candidates';
import { isGuideHit, type MixedHit } from './guide-hits';
import type { Meaning } from './meaning';
import { orderResults } from './order-results';
import type { Query } from './query';
import type { CorpusStats, Searchable, SearchFilter } from './rank';

interface EntryCandidates<E> {
  readonly entries: readonly E[];
  readonly corpusStats: CorpusStats;
  readonly meaning?: Meaning | undefined;
}

/** @returns the first `limit` results, and then enough entries that the guides take no entry's place */
export function rankWithGuides<E extends Searchable & Pick<EntryReports, 'replaced_for'>>(
  query: Query,
  { entries, corpusStats, meaning }: EntryCandidates<E>,
  selections: readonly GuideCandidates[],
  filter: SearchFilter,
): MixedHit<E>[] {
  const { limit = Infinity } = filter;
  const guides = selections.flatMap(({ termCounts }) => [...termCounts.keys()]);
  const stats = selections.reduce((sum, selection) => addGuideStats(sum, selection, query), corpusStats);
  const hits = orderResults(
    query,
    [...entries, ...guides],
    { ...filter, limit: limit + guides.length },
    stats,
    meaning,
  );
  let entryCount = 0;
  return (hits as MixedHit<E>[]).filter((hit, index) => (isGuideHit(hit) ? index : entryCount++) < limit);
}
