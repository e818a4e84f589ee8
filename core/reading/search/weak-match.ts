/**
 * Notices when a search's results only share a few words with the query, so that the user is warned that none may be
 * relevant. A word's "weight" is higher the rarer it is.
 */

import { getTitle } from '../../model/entry/entry';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { WORDING } from '../../model/entry/wording';
import { toProse } from '../../model/fields/record-content';
import type { Keyword } from './query';
import { getSearchLabels, type Hit, type Searchable } from './rank';

/** A result that has less of the query's weight than this is probably about something else. */
const MIN_COVERAGE = 0.69;
/** A long question is answered by a paragraph that has several of its uncommon words. */
const MIN_PARAGRAPH_WORDS = 3;
const MIN_PARAGRAPH_WEIGHT = 11;
const JUDGED_RESULTS = 5;
const MAX_LISTED_WORDS = 5;
const MAX_SCANNED_PARAGRAPHS = 500;

/** Returns the query's words that occur in the result's title, its labels or a part of its text. */
function findKeywords(
  { entry, match, corrections = [] }: Hit<Searchable>,
  text = `${match.content}\n\n${match.reply?.text ?? ''}`,
): Keyword[] {
  const foundTerms = new Set(
    match.findTerms(`${getTitle(match.content).slice(0, 200)} ${getSearchLabels(entry)}\n${text}`),
  );
  return match.keywords.filter(
    ({ typed, terms, isIdentifier }) =>
      (isIdentifier === true && text.includes(typed)) ||
      [...terms, ...(corrections.find(({ word }) => word === typed)?.terms ?? [])].some((term) => foundTerms.has(term)),
  );
}

/**
 * Whether a result is likely to answer the query. It is if the query names it, if it has most of the query's weight, if
 * it has several synonyms and one in its title or labels, or if one of its paragraphs has several uncommon words.
 */
function isStrong(hit: Hit<Searchable>): boolean {
  const { keywords, weights, content } = hit.match;
  const weigh = (words: readonly Keyword[]): number =>
    words.reduce((sum, { terms }) => sum + (weights.get(terms[0] ?? '') ?? 0), 0);
  const isTelling = (words: readonly Keyword[]): boolean =>
    words.length >= MIN_PARAGRAPH_WORDS && weigh(words) >= MIN_PARAGRAPH_WEIGHT;

  const found = findKeywords(hit);
  if (hit.isNamed === true || weigh(found) >= MIN_COVERAGE * weigh(keywords)) return true;
  if (hit.match.isSynonymList === true && found.length > 1 && findKeywords(hit, '').length > 0) return true;
  return (
    isTelling(found) &&
    toProse(content)
      .split('\n\n', MAX_SCANNED_PARAGRAPHS)
      .some((text) => isTelling(findKeywords(hit, text)))
  );
}

const hasAllWords = (hit: Hit<Searchable>): boolean => findKeywords(hit).length === hit.match.keywords.length;

/**
 * @param hits the best matches, by relevance
 * @param shownHits the results that the reader gets, which may be others
 * @returns the query's words that the first result lacks, or undefined unless all results match weakly
 */
export function findMissingWords(hits: readonly Hit<Searchable>[], shownHits = hits): readonly string[] | undefined {
  const [best] = hits;
  if (best === undefined || hits.slice(0, JUDGED_RESULTS).some(isStrong) || shownHits.some(hasAllWords))
    return undefined;
  const found = findKeywords(best);
  return best.match.keywords.filter((keyword) => !found.includes(keyword)).map(({ typed }) => typed);
}

/** Returns the notice that goes above weak results. It quotes only the query, and no entry. */
export function describeWeakMatch(missingWords: readonly string[] | undefined, wording = WORDING): string | undefined {
  const words = missingWords?.slice(0, MAX_LISTED_WORDS).map((word) => `"${toSingleLine(word, 40)}"`);
  if (words === undefined) return undefined;
  const list = [words.slice(0, -1).join(', '), words.at(-1)].filter(Boolean).join(' or ');
  return `Only weak matches: the best one doesn't mention ${list}. ctx searches entries, ${wording.adrInFull}s and guides, not code.`;
}
