/**
 * Orders search results so that an entry comes after the entry that replaced it.
 *
 * A "successor" has made the entry obsolete. Another project's "replacement" applies only in that project. `answer.ts`
 * calls this after it has ranked the results.
 */

import type { EntryReports } from '../../model/entry/entry-warnings';
import { getStage, type RelatedEntry } from '../../model/entry/stage';
import type { SearchResult } from './guide-hits';
import { addHeadingFit } from './heading-fit';
import { comesLast, type Hit, isEntry, OBSOLETE_DISCOUNT, type Searchable } from './rank';

const isInForce = (entry: Searchable): boolean =>
  isEntry(entry) && entry.flag === undefined && entry.archived !== true && getStage(entry) === 'current';

/**
 * Appends the successors that didn't make the list by themselves, so that they can come before their predecessors.
 * @param search returns those of the given entries that match at all
 */
export function addSuccessors<E extends Searchable>(
  hits: readonly Hit<E>[],
  entries: readonly E[],
  search: (successors: readonly E[]) => readonly Hit<E>[],
  project = '',
): Hit<E>[] {
  const toKey = ({ origin = project, id }: E): string => `${origin}/${id}`;
  const missingKeys = new Set<string>();
  for (const { entry } of hits) {
    const { successor } = entry;
    if (successor) missingKeys.add(`${successor.project}/${successor.id}`);
  }
  for (const { entry } of hits) missingKeys.delete(toKey(entry));

  const successors = entries.filter((entry) => missingKeys.has(toKey(entry)));
  if (successors.length === 0) return [...hits];
  return [...hits, ...search(successors)];
}

/**
 * Moves the best current replacement of each hit directly above it. The replaced entry drops by only one position, so a
 * project can't bury another project's entry by replacing it. An entry that was asked for by name stays first.
 * @param project the project of entries that have no origin
 */
export function putReplacementsFirst<E extends Searchable & Pick<EntryReports, 'replaced_for'>>(
  hits: readonly Hit<E>[],
  project = '',
): Hit<E>[] {
  const remainingHits = new Set(hits);
  const orderedHits: Hit<E>[] = [];
  for (const hit of remainingHits) {
    remainingHits.delete(hit);
    const { replaced_for: otherReplacements = [], successor } = hit.entry;
    const replacesHit = ({ entry, isNamed }: Hit<E>): boolean => {
      const isSame = (other: RelatedEntry): boolean =>
        other.id === entry.id && other.project === (entry.origin ?? project);
      if (!isEntry(entry) || (hit.isNamed === true && isNamed !== true)) return false;
      if (successor !== undefined && isSame(successor)) return true;
      return isInForce(entry) && otherReplacements.some(isSame);
    };
    const replacement = (successor ?? otherReplacements[0]) && [...remainingHits].find(replacesHit);
    if (replacement !== undefined) {
      remainingHits.delete(replacement);
      // Raise the score too, because callers merge several result lists by score.
      orderedHits.push({ ...replacement, score: hit.score });
    }
    orderedHits.push(hit);
  }
  return orderedHits;
}

/** What an obsolete result would score if it were current. Only `amongGuides` may include a bonus for its headings. */
interface FullScores {
  readonly amongEntries: number;
  readonly amongGuides: number;
}

export function undoKeywordDiscount({ score, match }: Hit<Searchable>): FullScores {
  const fullScore = score / OBSOLETE_DISCOUNT;
  return { amongEntries: fullScore, amongGuides: addHeadingFit(fullScore, match) };
}

/** With the model, an obsolete entry's keyword score is discounted, and then its total again. */
export function undoMeaningDiscounts({ score, keywordScore = 0 }: Hit<Searchable>): FullScores {
  const fullScore = (score + keywordScore) / OBSOLETE_DISCOUNT - keywordScore;
  return { amongEntries: fullScore, amongGuides: fullScore };
}

/** An entry with this share of the best guide's score still ranks as first, since a replacement lengthens texts. */
const MIN_SHARE_OF_BEST_GUIDE = 0.85;

function wouldBeFirst(
  { amongEntries, amongGuides }: FullScores,
  results: readonly SearchResult<Searchable>[],
): boolean {
  const bestEntryScore = results.find(({ entry }) => isEntry(entry))?.score ?? 0;
  const bestGuideRelevance = results.find(({ entry }) => !isEntry(entry))?.relevance ?? 0;
  return amongEntries >= bestEntryScore && amongGuides >= MIN_SHARE_OF_BEST_GUIDE * bestGuideRelevance;
}

/**
 * If an entry has lost the first place because it was replaced, its successor comes first, and the entry second.
 * A successor often has none of the question's words, because only its predecessor describes the problem.
 * @param listEntries lists those that may be results
 */
export function answerWithSuccessor<E extends Searchable>(
  results: SearchResult<E>[],
  listEntries: () => readonly E[],
  undoDiscount: (hit: Hit<Searchable>) => FullScores,
  project = '',
): SearchResult<E>[] {
  const [best] = results;
  const replaced = results.find(({ entry }: Hit<Searchable>) => entry.successor !== undefined && !comesLast(entry));
  if (best === undefined || replaced === undefined || best.isNamed === true) return results;
  // An entry that is still first names its successor there.
  if (replaced === best || !wouldBeFirst(undoDiscount(replaced), results)) return results;

  const { successor: name }: Searchable = replaced.entry;
  const successor = listEntries().find(({ id, origin = project }) => id === name?.id && origin === name.project);
  if (successor === undefined || successor === best.entry || !isInForce(successor)) return results;

  // Raise the scores too, because callers merge several result lists by score.
  const raised = { ...replaced, score: best.score, relevance: best.relevance };
  const match = { ...replaced.match, content: successor.content, isDraft: false };
  const others = results.filter((result) => result !== replaced && result.entry !== successor);
  return [{ ...raised, entry: successor, match }, raised, ...others];
}
