/** Lists of results in which guides stand among entries. No I/O. */
import { type GuideView, isGuideView } from '../guides/guide';
import type { Hit, Searchable } from './rank';

export type MixedHit<E> = Hit<E> | Hit<GuideView>;

export const isGuideHit = (hit: { readonly entry: Pick<Searchable, 'type'> }): hit is Hit<GuideView> =>
  isGuideView(hit.entry);

export const listEntryHits = <E extends Searchable>(hits: readonly MixedHit<E>[]): Hit<E>[] =>
  hits.filter((hit): hit is Hit<E> => !isGuideHit(hit));

/** Adds the guides of a ranked list to entries that were put in another order, each at its own position. */
export function insertGuideHits<E extends Searchable>(
  entryHits: readonly Hit<E>[],
  ranked: readonly MixedHit<E>[],
): MixedHit<E>[] {
  const hits: MixedHit<E>[] = [...entryHits];
  for (const [position, hit] of ranked.entries()) if (isGuideHit(hit)) hits.splice(position, 0, hit);
  return hits;
}
