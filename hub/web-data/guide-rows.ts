/** Presents guides in the web UI's search results. */

import { listCorrections } from '../../core/model/entry/search-corrections';
import { toTitleLine } from '../../core/model/entry/untrusted-text';
import { type EntryList, type GuideRow, MAX_SEARCH_RESULTS } from '../../core/model/protocol/web-api';
import type { GuideCandidates } from '../../core/reading/search/guide-candidates';
import { isGuideHit, type MixedHit } from '../../core/reading/search/guide-hits';
import { findGuidePassage } from '../../core/reading/search/guide-passage';
import { highlightTerms } from '../../core/reading/search/query';
import type { Searchable } from '../../core/reading/search/rank';

/** The most guides on one page of results. Finding the matching passage of a long guide takes several milliseconds. */
const MAX_GUIDE_ROWS = 12;

/**
 * Estimates how many guides a search for only guides would find, in total and by project. It counts the hits and all
 * candidates that have a term of the query. Ranking them again would double the cost of a query with a typo.
 */
export function countGuides(
  candidates: GuideCandidates | undefined,
  hits: readonly MixedHit<Searchable>[] = [],
): Required<Pick<EntryList, 'guide_total' | 'guide_projects'>> {
  const matches = [...(candidates?.termCounts ?? [])].filter(([, counts]) => counts.some((count) => count > 0));
  const guides = new Set([...hits.filter(isGuideHit).map(({ entry }) => entry), ...matches.map(([guide]) => guide)]);
  const listedGuides = [...guides].slice(0, MAX_SEARCH_RESULTS);
  const byProject = Map.groupBy(listedGuides, ({ project }) => project);
  return {
    guide_total: listedGuides.length,
    guide_projects: Array.from(byProject, ([name, { length }]) => [name, length]),
  };
}

/** Returns the rows of the first guides that are among `count` hits, from the index `start` on. */
export const toGuideRows = (hits: readonly MixedHit<Searchable>[], start: number, count: number): GuideRow[] =>
  hits
    .slice(start, start + count)
    .filter(isGuideHit)
    .slice(0, MAX_GUIDE_ROWS)
    .map((hit) => {
      const index = hits.indexOf(hit);
      const { project, path, title, changed, facts } = hit.entry;
      const terms = new Set(hit.match.weights.keys());
      const { brief, line } = findGuidePassage(hit, index);
      const corrections = listCorrections([hit]);
      return {
        project,
        path,
        line,
        changed,
        facts,
        position: index + 1,
        title: highlightTerms(toTitleLine(title), terms),
        passage: highlightTerms(brief, terms),
        ...(corrections.length > 0 && { corrections }),
        ...(hit.via === 'meaning' && { via: hit.via }),
      };
    });
