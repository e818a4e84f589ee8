/**
 * Tells a reader which filters have emptied a search. Otherwise, "nothing found" reads as if the team had never written
 * about the topic. The caller repeats the search without its filters, and those results show what was left out.
 */

import type { GuideView } from '../../documents/guides/guide';
import { type FilterName, listActiveFilters, listFailedFilters, type MixedQuery } from '../view/entry-query';
import type { Answerable, SearchAnswer, SearchRequest } from './answer';
import { isGuideHit } from './guide-hits';

const MAX_COMPARED_RESULTS = 20;

/** Returns what the options of `ctx search` and the arguments of the MCP tool call a filter. */
function getPublicName(name: FilterName, { source = 'hub' }: MixedQuery): string {
  if (name === 'source') return source;
  if (name === 'types' || name === 'kind') return 'type';
  return name === 'stage' ? 'status' : name;
}

function isGuideAllowed(name: FilterName, guide: GuideView, { source, project }: MixedQuery): boolean {
  if (name === 'source') return (guide.origin !== undefined) === (source === 'hub');
  return name === 'project' && guide.project === project;
}

/** @returns the filters for the second search, or undefined if the answer needs no explanation */
export function widenIfEmpty({ results }: SearchAnswer<unknown>, filters: MixedQuery): MixedQuery | undefined {
  const isFiltered = filters.isGuidesOnly === true || listActiveFilters(filters).length > 0;
  if (results.length > 0 || !isFiltered) return undefined;
  return { includesEarlierVersions: filters.includesEarlierVersions, limit: MAX_COMPARED_RESULTS };
}

/**
 * Adds the filters that stand between the reader and the nearest matches, which are those that fail the fewest.
 * @param widened the answer for the filters of {@link widenIfEmpty}
 */
export function addExcludingFilters<E extends Answerable>(
  answer: SearchAnswer<E>,
  widened: SearchAnswer<E>,
  { filters, project }: Pick<SearchRequest, 'filters' | 'project'>,
): SearchAnswer<E> {
  const failures: ReadonlySet<string>[] = [];
  for (const result of widened.results) {
    const failed = isGuideHit(result)
      ? listActiveFilters(filters).filter((name) => !isGuideAllowed(name, result.entry, filters))
      : listFailedFilters(filters, result.entry, project);
    const names = new Set(failed.map((name) => getPublicName(name, filters)));
    if (filters.isGuidesOnly === true && !isGuideHit(result)) names.add('type');
    if (names.size > 0) failures.push(names);
  }

  const fewest = Math.min(...failures.map(({ size }) => size));
  const nearest = failures.filter(({ size }) => size === fewest);
  const excludingFilters = [...new Set(nearest.flatMap((names) => [...names]))];
  return { ...answer, notices: { ...answer.notices, excludingFilters } };
}

export function describeExcludingFilters(names: readonly string[] = []): string | undefined {
  const quoted = names.map((name) => `"${name}"`);
  if (quoted.length === 0) return undefined;
  const list = [quoted.slice(0, -1).join(', '), quoted.at(-1)].filter(Boolean).join(' and ');
  return `There are matches, but the ${list} ${quoted.length === 1 ? 'filter leaves' : 'filters leave'} them out.`;
}
