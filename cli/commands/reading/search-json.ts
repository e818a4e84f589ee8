/** Formats the results of `ctx search` for programs. */

import { entryKey } from '../../../core/model/entry/entry';
import { listCorrections } from '../../../core/model/entry/search-corrections';
import type { SearchAnswer } from '../../../core/reading/search/answer';
import { isGuideHit } from '../../../core/reading/search/guide-hits';
import { findGuidePassage } from '../../../core/reading/search/guide-passage';
import { toPassageText } from '../../../core/reading/search/passage';
import type { Hit } from '../../../core/reading/search/rank';
import { findBestLine } from '../../../core/reading/search/snippet';
import { toEntryJson, toReplyJson } from '../../../core/reading/view/entry-json';
import type { EntryView } from '../../../core/reading/view/entry-view';

type Answer = SearchAnswer<EntryView>;

const isKeywordMatch = ({ via }: Hit<EntryView>): boolean => via === undefined;

/**
 * Returns the keyword matches that related results, such as those of semantic search, have pushed off the list. A
 * program that reads only `entries` still needs them.
 */
async function findDisplacedHits({ entries, hasMore }: Answer, searchKeywords: () => Promise<Answer>) {
  const displacedCount = entries.length - entries.filter(isKeywordMatch).length;
  if (!hasMore || displacedCount === 0) return [];
  const getEntryKey = ({ entry }: Hit<EntryView>): string => entryKey({ origin: entry.origin ?? '', id: entry.id });
  const shownKeys = new Set(entries.map(getEntryKey));
  return (await searchKeywords()).entries.filter((hit) => !shownKeys.has(getEntryKey(hit))).slice(0, displacedCount);
}

const toGuidesJson = ({ results }: Answer) =>
  results.flatMap((result, index) => {
    if (!isGuideHit(result)) return [];
    const { project, path, title, changed, facts } = result.entry;
    const passage = findGuidePassage(result, index);
    return {
      project,
      path,
      title,
      line: passage.line,
      passage: toPassageText(passage),
      position: index + 1,
      via: result.via === 'meaning' ? result.via : undefined,
      changed,
      ...facts,
    };
  });

/**
 * Keeps `entries` to the keyword matches and their scores, as the manual says.
 * @param searchKeywords repeats the search with only the words as they were typed
 */
export async function toSearchJson(answer: Answer, searchKeywords: () => Promise<Answer>) {
  const hits = [...answer.entries, ...(await findDisplacedHits(answer, searchKeywords))];
  const toJson = (hit: Hit<EntryView>, score: number) => ({
    ...toEntryJson(hit.entry),
    score: Number(score.toFixed(3)),
    match: findBestLine(hit),
    matching_reply: hit.match.reply && toReplyJson(hit.match.reply),
    newer_replies: hit.newerReplies && { count: hit.newerReplies.count, newest: toReplyJson(hit.newerReplies.newest) },
  });

  const entries = hits.filter(isKeywordMatch).map((hit) => toJson(hit, hit.keywordScore ?? hit.score));
  if (hits.some(({ keywordScore }) => keywordScore !== undefined)) entries.sort((a, b) => b.score - a.score);

  const { missingWords, expiredDrafts, excludingFilters = [] } = answer.notices;
  return {
    entries,
    related: hits.filter(({ via }) => via !== undefined).map((hit) => ({ ...toJson(hit, hit.score), via: hit.via })),
    order: hits.map(({ entry }) => entry.name ?? entry.id),
    guides: toGuidesJson(answer),
    corrections: listCorrections([answer.notices, ...hits]),
    ...(missingWords && { weak: true, missing_words: missingWords }),
    ...(expiredDrafts > 0 && { expired_drafts: expiredDrafts }),
    ...(excludingFilters.length > 0 && { excluded_by: excludingFilters }),
  };
}
