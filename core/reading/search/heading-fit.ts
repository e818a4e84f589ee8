/**
 * Raises the pages whose title or heading is the question. BM25 saturates, so by itself it can't tell a page that is
 * about the question from one that mentions it often.
 */

import { getTitle } from '../../model/entry/entry';
import { toProse } from '../../model/fields/record-content';
import { isGuideHit, type MixedHit, type SearchResult, toResults } from './guide-hits';
import { listHeadingLines, skimText } from './landmarks';
import { extractQueryTerms } from './query';
import { comesLast, type Match, type Searchable } from './rank';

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

/** Returns the share of the query's weight that a text has. Words that no document has don't count. */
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

/** Moves guides among the best hits. Entries keep their order among themselves, because they rank well already. */
export function rankByHeadings<E extends Searchable>(hits: readonly MixedHit<E>[]): SearchResult<E>[] {
  const best = hits.slice(0, FITTED_RESULTS).some(isGuideHit) ? hits.slice(0, FITTED_RESULTS) : [];
  const places = best
    .map((hit) => {
      const isFixed = hit.isNamed === true || comesLast(hit.entry);
      return { hit, score: isFixed ? hit.score : addHeadingFit(hit.score, hit.match) };
    })
    .sort((a, b) => Number(b.hit.isNamed ?? 0) - Number(a.hit.isNamed ?? 0) || b.score - a.score);
  const entryHits = best.filter((hit) => !isGuideHit(hit));
  const moved = places.map(({ hit, score }) => ({ hit: isGuideHit(hit) ? hit : (entryHits.shift() ?? hit), score }));
  return toResults([...moved, ...hits.slice(best.length).map((hit) => ({ hit, score: hit.score }))]);
}
