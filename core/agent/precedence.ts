/** The order in which agents get entries: this project's own, then the rules it follows, then everything else. No I/O. */
import { getStage } from '../entry/stage';
import type { Hit, SearchableEntry } from '../search/search';
import type { RuleProvenance } from '../view/entry-view';

/** Marks a search result as a rule that is in effect in this project. */
type RankedEntry = SearchableEntry & { readonly rule?: RuleProvenance | undefined };

const LOCAL_PRECEDENCE = 0;
const FOLLOWED_PRECEDENCE = 1;
const OTHER_PRECEDENCE = 2;

/** Returns an entry's precedence. Lower values come first. */
export function getPrecedence({ origin, rule }: Pick<RankedEntry, 'origin' | 'rule'>): number {
  if (rule !== undefined) return rule.isFollowed ? FOLLOWED_PRECEDENCE : LOCAL_PRECEDENCE;
  return origin === undefined ? LOCAL_PRECEDENCE : OTHER_PRECEDENCE;
}

/** Whether an entry is another project's convention, which this project hasn't agreed to follow. */
export const isOtherProjectConvention = (entry: Pick<RankedEntry, 'type' | 'origin' | 'rule'>): boolean =>
  entry.type === 'convention' && getPrecedence(entry) === OTHER_PRECEDENCE;

export const formatPractice = (origin: string): string => `${origin}'s practice`;

export const PRACTICE_NOTE = "A convention is its own project's practice, not a rule for other projects.";

/** A local entry or rule takes the place of a better match if it has at least this fraction of the best score. */
const MIN_SCORE_FRACTION = 0.4;

/**
 * Selects search results and orders them by precedence. Only current entries without a flag get precedence, and the
 * decisions that the query names.
 * @param hits more results than `limit`, most relevant first
 */
export function orderByPrecedence<E extends RankedEntry>(hits: readonly Hit<E>[], limit: number): Hit<E>[] {
  const getHitPrecedence = ({ entry, isNamed }: Hit<E>): number => {
    if (isNamed === true && entry.type === 'decision') return LOCAL_PRECEDENCE;
    const applies = entry.flag === undefined && entry.archived !== true && getStage(entry) === 'current';
    return applies ? getPrecedence(entry) : OTHER_PRECEDENCE;
  };
  const minScore = MIN_SCORE_FRACTION * (hits[0]?.score ?? 0);
  const preferredHits = hits.filter((hit) => getHitPrecedence(hit) !== OTHER_PRECEDENCE && hit.score >= minScore);
  // Leave half of the list to the best matches, so that a project with many entries still learns from the others.
  const selectedHits = new Set([...preferredHits.slice(0, Math.ceil(limit / 2)), ...hits]);
  return [...selectedHits].slice(0, limit).sort((a, b) => getHitPrecedence(a) - getHitPrecedence(b));
}
