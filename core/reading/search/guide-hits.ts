/** Types and helpers for lists of search results that have both entries and guides. */

import { type GuideView, isGuideView } from '../../documents/guides/guide';
import type { Hit, Searchable } from './rank';

export type MixedHit<E> = Hit<E> | Hit<GuideView>;

export type SearchResult<E> = MixedHit<E> & {
  /** Unlike `score`, this never rises down a list that is ordered by relevance, so such lists can be merged by it. */
  readonly relevance: number;
};

/** @param places the hits in their final order, each with the score of its place */
export function toResults<E>(
  places: readonly { readonly hit: MixedHit<E>; readonly score: number }[],
): SearchResult<E>[] {
  let relevance = Infinity;
  return places.map(({ hit, score }) => {
    relevance = Math.min(relevance, score);
    return { ...hit, relevance };
  });
}

export const isGuideHit = (hit: { readonly entry: Pick<Searchable, 'type'> }): hit is Hit<GuideView> =>
  isGuideView(hit.entry);

export const listEntryHits = <E extends Searchable>(hits: readonly MixedHit<E>[]): Hit<E>[] =>
  hits.filter((hit): hit is Hit<E> => !isGuideHit(hit));
