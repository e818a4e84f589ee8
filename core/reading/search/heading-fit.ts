/**
 * Ranks a page higher if its title or a heading matches the query closely. BM25 saturates, so by itself it can't tell a
 * page that is about the question from one that mentions it often.
 */

import { getTitle } from '../../model/entry/entry';
import { toProse } from '../../model/fields/record-content';
import { isLongEnoughToName } from './guide-candidates';
import { isGuideHit, type MixedHit, type SearchResult, toResults } from './guide-hits';
import { createHeadingTest, listHeadingLines, skimText } from './landmarks';
import { extractQueryTerms, toTitleKey } from './query';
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

/** Returns the share of a heading's terms that the query has. */
export function measureShare({ weights }: Match, heading: string): number {
  const terms = extractQueryTerms(heading).filter(isWord);
  return terms.length === 0 ? 0 : terms.filter((term) => weights.has(term)).length / terms.length;
}

/** A heading's fit is its coverage of the query, times the share of its terms that the query has. */
function findBestFit(match: Match): number {
  let bestFit = 0;
  for (const markdown of listHeadings(match.content)) {
    if (measureCoverage(match, markdown) === 0) continue;
    const heading = skimText(markdown);
    const fit = measureCoverage(match, heading) * measureShare(match, heading);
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
 * Moves up the only guide that has the query as a heading. A short heading names less than a long one, so it passes
 * neither an entry nor a page whose title has the query.
 */
function raiseNamedSection<E extends Searchable>(ranked: readonly ScoredHit<E>[]): readonly ScoredHit<E>[] {
  const queryText = ranked[0]?.hit.match.queryText ?? '';
  const isQuery = createHeadingTest(queryText);
  const [named, rival] = ranked.filter(
    ({ hit }) => isGuideHit(hit) && !comesLast(hit.entry) && listHeadings(hit.match.content).some(isQuery),
  );
  if (named === undefined || rival !== undefined) return ranked;

  const isLong = isLongEnoughToName(toTitleKey(queryText));
  const canPass = ({ hit }: ScoredHit<E>): boolean =>
    hit.isNamed !== true && (isLong || (isGuideHit(hit) && measureCoverage(hit.match, hit.entry.title) < 1));
  const index = ranked.indexOf(named);
  const place = ranked.slice(0, index).findLastIndex((other) => !canPass(other)) + 1;
  return ranked.toSpliced(index, 1).toSpliced(place, 0, { hit: named.hit, score: ranked[place]?.score ?? named.score });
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
  for (const { hit, score } of raiseNamedSection(best.map(scoreByHeadings).sort(compareHits))) {
    // The place and score that an entry has earned go to the next entry in the original order.
    if (isGuideHit(hit)) ranked.push({ hit, score });
    else ranked.push({ hit: entryHits.shift() ?? hit, score });
  }
  return toResults([...ranked, ...hits.slice(FITTED_RESULTS).map(keepScore)]);
}
