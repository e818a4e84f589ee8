/** The order in which agents get entries: this project's own, then the rules it follows, then everything else. */

import { getStage } from '../../model/entry/stage';
import type { RuleProvenance } from '../view/entry-view';
import { isGuideHit, type MixedHit } from './guide-hits';
import type { SearchableEntry } from './rank';

/** An entry to search. It has `rule` only if it is a rule that is in effect in this project. */
export type RankedEntry = SearchableEntry & { readonly rule?: RuleProvenance | undefined };

/** For an entry that the query names by its ID or its number on the hub. */
const IDENTIFIED_PRECEDENCE = -1;
const LOCAL_PRECEDENCE = 0;
const FOLLOWED_PRECEDENCE = 1;
export const OTHER_PRECEDENCE = 2;

/** Returns an entry's precedence. Lower values come first. */
export function getPrecedence({ origin, rule }: Pick<RankedEntry, 'origin' | 'rule'>): number {
  if (rule !== undefined) return rule.isFollowed ? FOLLOWED_PRECEDENCE : LOCAL_PRECEDENCE;
  return origin === undefined ? LOCAL_PRECEDENCE : OTHER_PRECEDENCE;
}

/** An entry gets precedence if it is current and has no flag, or if the query names it. */
function getHitPrecedence(hit: MixedHit<RankedEntry>): number {
  if (isGuideHit(hit)) return OTHER_PRECEDENCE;
  const { entry, isNamed, isIdentified } = hit;
  if (isIdentified === true) return IDENTIFIED_PRECEDENCE;
  if (isNamed === true && entry.type === 'decision') return LOCAL_PRECEDENCE;
  const applies = entry.flag === undefined && entry.archived !== true && getStage(entry) === 'current';
  return applies ? getPrecedence(entry) : OTHER_PRECEDENCE;
}

/**
 * Selects the first hits, but lets good matches that have precedence take the places of better ones.
 * @returns the hits in their given order
 */
export function addPreferred<H extends MixedHit<RankedEntry>>(
  hits: readonly H[],
  goodHits: readonly H[],
  limit: number,
): H[] {
  const preferredHits = goodHits.filter((hit) => getHitPrecedence(hit) !== OTHER_PRECEDENCE);
  // Leave half of the list to the best matches, so that a project with many entries still learns from the others.
  const selectedHits = [...new Set([...preferredHits.slice(0, Math.ceil(limit / 2)), ...hits])].slice(0, limit);
  return hits.filter((hit) => selectedHits.includes(hit));
}

/** Sorts the entries, and leaves each guide in its place. */
export function orderByPrecedence<H extends MixedHit<RankedEntry>>(hits: readonly H[]): H[] {
  const entryHits = hits.filter((hit) => !isGuideHit(hit)).sort((a, b) => getHitPrecedence(a) - getHitPrecedence(b));
  return hits.map((hit) => (isGuideHit(hit) ? hit : (entryHits.shift() ?? hit)));
}
