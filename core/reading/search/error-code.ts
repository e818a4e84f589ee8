/**
 * Moves the one guide that is about a query's error code up among the first results. For "why does the deploy fail with
 * E1042", the pages about deploying would otherwise outrank the page with "E1042" in a heading. `answer.ts` calls this.
 */

import { isGuideHit, type SearchResult } from './guide-hits';
import { FITTED_RESULTS, listHeadings } from './heading-fit';
import { comesLast, type Searchable } from './rank';

/** Matches an HTTP error's status, or a code such as `E1042` or `ORA-00942`. */
const ERROR_CODE = /\b(?:[45]\d\d|[a-z]{1,5}-?\d{3,5})\b/g;

const listCodes = (text: string): readonly string[] => text.toLowerCase().match(ERROR_CODE) ?? [];

/**
 * Does nothing unless exactly one of the best results is a guide with the code in a heading.
 * @param lastPlace the position, from 1, that the guide gets if it ranks lower
 */
export function raiseErrorPage<E extends Searchable>(
  results: SearchResult<E>[],
  question: string,
  lastPlace: number,
): SearchResult<E>[] {
  const codes = listCodes(question);
  const displaced = results[lastPlace - 1];
  if (codes.length === 0 || displaced === undefined) return results;

  const hasCode = (heading: string): boolean => listCodes(heading).some((code) => codes.includes(code));
  const [page, otherPage] = results
    .slice(0, FITTED_RESULTS)
    .filter(
      (result) => isGuideHit(result) && !comesLast(result.entry) && listHeadings(result.match.content).some(hasCode),
    );
  if (page === undefined || otherPage !== undefined || results.indexOf(page) < lastPlace) return results;

  const others = results.filter((result) => result !== page);
  return others.toSpliced(lastPlace - 1, 0, { ...page, relevance: displaced.relevance });
}
