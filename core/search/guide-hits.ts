/** Lists of results in which guides stand among entries. No I/O. */

import { type GuideView, isGuideView } from '../guides/guide';
import type { Hit, Searchable } from './rank';

export type MixedHit<E> = Hit<E> | Hit<GuideView>;

export type SearchResult<E> = MixedHit<E> & {
  /** Unlike `score`, this never rises down a list that is ordered by relevance, so such lists can be merged by it. */
  readonly relevance: number;
};

export const isGuideHit = (hit: { readonly entry: Pick<Searchable, 'type'> }): hit is Hit<GuideView> =>
  isGuideView(hit.entry);

export const listEntryHits = <E extends Searchable>(hits: readonly MixedHit<E>[]): Hit<E>[] =>
  hits.filter((hit): hit is Hit<E> => !isGuideHit(hit));
