/**
 * Searches entries by their later texts too: a teammate's newer version that the checkout doesn't have yet, or a draft
 * edit. Each later text is searched as a copy of its entry, and a hit on the copy is returned as a hit on the entry.
 */

import { searchInMemory } from './in-memory-search';
import type { Query } from './query';
import type { CorpusStats, Hit, Searchable, SearchFilter } from './rank';

/** Like {@link searchInMemory}. An entry ranks by whichever of its two texts matches better. */
export function searchWithNewerVersions<E extends Searchable>(
  query: Query,
  entries: readonly E[],
  filter: SearchFilter = {},
  corpusStats?: CorpusStats,
): Hit<E>[] {
  const entriesByCopy = new Map<E, E>();
  for (const entry of entries) {
    const { content, declaredStage, draft } = entry.newer_version ?? {};
    if (content !== undefined && content !== entry.content)
      entriesByCopy.set({ ...entry, content, declaredStage, ...(draft !== undefined && { stage: 'draft' }) }, entry);
    if (entry.draft !== undefined && entry.proposed !== undefined)
      entriesByCopy.set({ ...entry, content: entry.proposed.content, stage: 'draft' }, entry);
  }
  if (entriesByCopy.size === 0) return searchInMemory(query, entries, filter, corpusStats);

  const { limit = Infinity } = filter;
  const isMatch = (text: Searchable): boolean =>
    filter.isMatch === undefined || filter.isMatch(entriesByCopy.get(text as E) ?? text);
  const candidates = [...entriesByCopy.keys(), ...entries];
  const hitsByEntry = new Map<E, Hit<E>>();
  for (const hit of searchInMemory(query, candidates, { ...filter, isMatch, limit: 2 * limit }, corpusStats)) {
    const entry = entriesByCopy.get(hit.entry) ?? hit.entry;
    if (hitsByEntry.has(entry)) continue;
    const isDraft = hit.entry.stage === 'draft' && hit.entry !== entry;
    hitsByEntry.set(entry, { ...hit, entry, match: { ...hit.match, isDraft } });
  }
  return [...hitsByEntry.values()].slice(0, limit);
}
