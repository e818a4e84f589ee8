/**
 * Ranks a page higher if its title or a heading matches the query closely. BM25 saturates, so by itself it can't tell a
 * page that is about the question from one that mentions it often.
 */

import { getTitle } from '../../model/entry/entry';
import { toProse } from '../../model/fields/record-content';
import { isGuideHit, type MixedHit, type SearchResult, toResults } from './guide-hits';
import { listHeadingLines, skimText } from './landmarks';
import { extractQueryTerms } from './query';
import { comesLast, type Match, type Searchable } from './rank';

/** How many of the best hits are ranked again. */
export const FITTED_RESULTS = 30;
/** A perfect fit raises a score by half. */
const FIT_WEIGHT = 0.5;
const MAX_SCANNED_LENGTH = 64 * 1024;
const MAX_TITLE_LENGTH = 400;

/** In "3. Deploy", the number says nothing about the subject. */
const isWord = (term: string): boolean => !/^\d+$/.test(term);

export function listHeadings(content: string): string[] {
  const title = getTitle(content);
  return [
    title.slice(0, MAX_TITLE_LENGTH),
    ...listHeadingLines(toProse(content).slice(title.length, MAX_SCANNED_LENGTH)),
  ];
}

/** Returns the share of the query's weight that a text has. Words that no document has are ignored. */
export function measureCoverage({ weights, unknownTerms, findTerms }: Match, text: string): number {
  const weigh = (terms: Iterable<string>): number =>
    [...new Set(terms)].filter(isWord).reduce((sum, term) => sum + (weights.get(term) ?? 0), 0);
  const weight = weigh(findTerms(text));
  if (weight === 0) return 0;
  return Math.min(1, weight / weigh([...weights.keys()].filter((term) => unknownTerms?.has(term) !== true)));
}

/** A heading's fit is its coverage of the query, times the share of its terms that the query has. */
function findBestFit(match: Match): number {
  const { content, weights } = match;
  let bestFit = 0;
  for (const markdown of listHeadings(content)) {
    if (measureCoverage(match, markdown) === 0) continue;
    const heading = skimText(markdown);
    const terms = extractQueryTerms(heading).filter(isWord);
    const headingShare = terms.filter((term) => weights.has(term)).length / terms.length;
    const fit = measureCoverage(match, heading) * headingShare;
    if (fit > bestFit) bestFit = fit;
  }
  return bestFit;
}

export const addHeadingFit = (score: number, match: Match): number => score * (1 + FIT_WEIGHT * findBestFit(match));

interface ScoredHit<E extends Searchable> {
  readonly hit: MixedHit<E>;
  readonly score: number;
}

function scoreByHeadings<E extends Searchable>(hit: MixedHit<E>): ScoredHit<E> {
  const isFixed = hit.isNamed === true || comesLast(hit.entry);
  return { hit, score: isFixed ? hit.score : addHeadingFit(hit.score, hit.match) };
}

/** Hits that the query names come first, whatever their scores. */
function compareHits<E extends Searchable>(a: ScoredHit<E>, b: ScoredHit<E>): number {
  return Number(b.hit.isNamed === true) - Number(a.hit.isNamed === true) || b.score - a.score;
}

/**
 * Ranks the best hits again, by how well their headings fit the query. Only guides move. Entries keep their order among
 * themselves, because they rank well already.
 */
export function rankByHeadings<E extends Searchable>(hits: readonly MixedHit<E>[]): SearchResult<E>[] {
  const keepScore = (hit: MixedHit<E>): ScoredHit<E> => ({ hit, score: hit.score });
  const best = hits.slice(0, FITTED_RESULTS);
  if (!best.some(isGuideHit)) return toResults(hits.map(keepScore));

  const entryHits = best.filter((hit) => !isGuideHit(hit));
  const ranked: ScoredHit<E>[] = [];
  for (const { hit, score } of best.map(scoreByHeadings).sort(compareHits)) {
    // The place and score that an entry has earned go to the next entry in the original order.
    if (isGuideHit(hit)) ranked.push({ hit, score });
    else ranked.push({ hit: entryHits.shift() ?? hit, score });
  }
  return toResults([...ranked, ...hits.slice(FITTED_RESULTS).map(keepScore)]);
}
