/** Finds an entry by the words of a teammate's newer version, or of a draft edit, too. */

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
  const originals = new Map<E, E>();
  for (const entry of entries) {
    const { content, declaredStage, draft } = entry.newer_version ?? {};
    if (content !== undefined && content !== entry.content)
      originals.set({ ...entry, content, declaredStage, ...(draft !== undefined && { stage: 'draft' }) }, entry);
    if (entry.draft !== undefined && entry.proposed !== undefined)
      originals.set({ ...entry, content: entry.proposed.content, stage: 'draft' }, entry);
  }
  if (originals.size === 0) return searchInMemory(query, entries, filter, corpusStats);

  const { limit = Infinity } = filter;
  const isMatch = (text: Searchable): boolean =>
    filter.isMatch === undefined || filter.isMatch(originals.get(text as E) ?? text);
  const candidates = [...originals.keys(), ...entries];
  const hitsByEntry = new Map<E, Hit<E>>();
  for (const hit of searchInMemory(query, candidates, { ...filter, isMatch, limit: 2 * limit }, corpusStats)) {
    const entry = originals.get(hit.entry) ?? hit.entry;
    if (hitsByEntry.has(entry)) continue;
    const isDraft = hit.entry.stage === 'draft' && hit.entry !== entry;
    hitsByEntry.set(entry, { ...hit, entry, match: { ...hit.match, isDraft } });
  }
  return [...hitsByEntry.values()].slice(0, limit);
}
