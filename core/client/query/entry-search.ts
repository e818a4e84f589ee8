/** Searches a project's local entries and its cache of entries from other projects. */
import { computeSimilarity, createTermFinder } from '../../search/query';
import { matchesFilter } from '../../search/rank';
import {
  type SearchFilter,
  type Hit,
  EMPTY_CORPUS_STATS,
  type CorpusStats,
  type Query,
  extractTopic,
} from '../../search/search';
import { searchWithNewerVersions } from '../../search/newer-versions';
import { putReplacementsFirst } from '../../search/replacements-first';
import { describeUnknownProject } from '../../search/unknown-project';
import { selectProjectNames, selectSearchCandidates } from '../../machine/cache-db/queries';
import { addSimilarCandidates } from '../../machine/cache-db/similar-candidates';
import { type Meaning, searchWithMeaning } from '../../search/meaning';
import { ENTRY_TYPES } from '../../entry/entry';
import { HubError, onHubError } from '../../base/errors';
import { queryEntries, type ProjectEntry, type EntryScope } from './load-entries';
import { addRuleShareFields } from './share-fields';
import type { ProjectPaths } from '../project/project-directory';
import { findProjectCache, readProjectCache } from '../cache/project-cache';
import { addLocalCredits } from './local-credits';

/** @throws HubError if the project has a cache that cannot be opened */
async function requireUsableCache(readerProject: ProjectPaths, env: EntryScope['env']): Promise<void> {
  const cache = await findProjectCache(readerProject, env, () => undefined).catch(onHubError(() => undefined));
  await cache?.entries.progress().catch(
    onHubError((cause) => {
      throw new HubError(cause.code, `Cannot search entries from other projects. ${cause.message}`, { cause });
    }),
  );
}

export interface SearchScope extends EntryScope {
  readonly includesLocal: boolean;
  readonly includesReceived: boolean;
  readonly meaning?: Meaning | undefined;
  /** Keeps only the entries of one stage or author. */
  readonly isSelected?: ((entry: ProjectEntry) => boolean) | undefined;
  /** Adds or removes candidates before they are ranked. */
  readonly adjustCandidates?:
    | ((entries: readonly ProjectEntry[], isLocalOnly: boolean) => readonly ProjectEntry[])
    | undefined;
}

function countMatches(entries: readonly ProjectEntry[], term: string, limit: number): number {
  const findTerms = createTermFinder([term]);
  let count = 0;
  for (const { content } of entries) if (findTerms(content).length > 0 && ++count >= limit) break;
  return count;
}

/**
 * Loads the candidates for a query.
 * @returns a function that ranks them, optionally by only the words as they were typed. It throws HubError if the cache
 * is unusable, since an empty result would wrongly suggest that nothing matches.
 */
export async function prepareSearch(paths: ProjectPaths, query: Query, scope: SearchScope, filter: SearchFilter) {
  // Local entries have no origin, and the cache has already applied the filter to the others.
  const entryFilter = filter.project === scope.project ? { ...filter, project: undefined } : filter;
  const { isSelected, reader = paths } = scope;
  // The index knows neither stages nor authors, so any match may be among the best that remain.
  const candidateFilter = isSelected === undefined ? filter : { ...filter, limit: undefined };
  let corpusStats: CorpusStats = EMPTY_CORPUS_STATS;
  const { localEntries, receivedEntries } = await queryEntries(paths, scope, (sql, view, context) => {
    if (!scope.includesReceived) return [];
    const possibleHits = context.localEntries.filter((entry) => matchesFilter(entry, query.phrases, entryFilter));
    const selection = selectSearchCandidates(sql, query, candidateFilter, view, (term, limit) =>
      countMatches(possibleHits, term, limit),
    );
    ({ corpusStats } = selection);
    return context.source.addDraftEdits(addSimilarCandidates(sql, selection.candidates, scope.meaning?.similar, view));
  });
  const loadedEntries = [...localEntries, ...receivedEntries];
  const candidates = scope.adjustCandidates?.(loadedEntries, !scope.includesReceived) ?? loadedEntries;
  const entries =
    isSelected === undefined ? candidates : (await addLocalCredits(candidates, reader, scope)).filter(isSelected);
  return async ({ isAsTyped = false } = {}): Promise<Hit<ProjectEntry>[]> => {
    const searchKeywords = (keywordFilter: SearchFilter) =>
      searchWithNewerVersions(isAsTyped ? { ...query, words: [] } : query, entries, keywordFilter, corpusStats);
    const hits = putReplacementsFirst(
      searchWithMeaning(searchKeywords, entries, entryFilter, isAsTyped ? undefined : scope.meaning),
      scope.project,
    );
    const wasCacheSearched = corpusStats !== EMPTY_CORPUS_STATS;
    if (hits.length === 0 && scope.includesReceived && !wasCacheSearched)
      await requireUsableCache(scope.reader ?? paths, scope.env);
    const hitEntries = await addRuleShareFields(
      await addLocalCredits(
        hits.map(({ entry }) => entry),
        reader,
        scope,
      ),
      paths,
      scope,
    );
    return hits.map((hit, index) => {
      const entry = hitEntries[index] ?? hit.entry;
      return entry === hit.entry ? hit : { ...hit, entry };
    });
  };
}

/** Loads and ranks in one step. See {@link prepareSearch}. */
export const searchEntries = async (...args: Parameters<typeof prepareSearch>): Promise<Hit<ProjectEntry>[]> =>
  (await prepareSearch(...args))();

/** Returns a warning if a project filter names neither this project nor one whose entries it has received. */
export async function checkProjectFilter(
  name: string,
  readerProject: ProjectPaths,
  { project, env }: Pick<EntryScope, 'project' | 'env'>,
): Promise<string | undefined> {
  const otherProjects = await readProjectCache(readerProject, env, () => undefined, selectProjectNames);
  return describeUnknownProject(name, [project, ...(otherProjects ?? [])]);
}

/**
 * The minimum score for a near-duplicate. The score is the sum of title similarity and text similarity, so it is at
 * most 2. Entries that score below this threshold are merely about the same topic.
 */
const MIN_DUPLICATE_SCORE = 0.9;
/** The minimum text similarity. A matching title isn't enough, because it may be as generic as "Testing". */
const MIN_TEXT_SIMILARITY = 0.1;
const MAX_CANDIDATES = 10;

/** Finds up to 3 entries that may duplicate or contradict a new one, most similar first. */
export async function findSimilarEntries(
  paths: ProjectPaths,
  { id, title, content }: Pick<ProjectEntry, 'id' | 'title' | 'content'>,
  { project, env }: Pick<EntryScope, 'project' | 'env'>,
): Promise<ProjectEntry[]> {
  const baseScope = { types: ENTRY_TYPES, project, env, includesArchived: false, onWarning: () => undefined };
  const scope = { ...baseScope, includesLocal: true, includesReceived: true };
  const query = extractTopic([title], content);
  // A failed search must not prevent the new entry from being added.
  const hits = await searchEntries(paths, query, scope, { limit: MAX_CANDIDATES }).catch(onHubError(() => []));
  const otherEntries = hits.map(({ entry }) => entry).filter((entry) => entry.id !== id);
  const isNearDuplicate = (candidate: ProjectEntry): boolean => {
    const textSimilarity = computeSimilarity(content, candidate.content);
    return (
      textSimilarity >= MIN_TEXT_SIMILARITY &&
      textSimilarity + computeSimilarity(title, candidate.title) >= MIN_DUPLICATE_SCORE
    );
  };
  return otherEntries.filter(isNearDuplicate).slice(0, 3);
}
