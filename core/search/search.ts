/**
 * One ranking for everything that searches entries: `ctx search`, the texts for agents, their search tool, the editor.
 * Pure.
 *
 *     const hits = searchAmong(parseQuestion('how do we store dates'), entries, { types: ['decision'], limit: 8 });
 *     hits[0]?.entry, .score, .line                     best first; no hits = nothing is known about it
 *
 * For thousands of entries, `core/machine/cache-db` finds the few hundred that are worth scoring.
 *
 * Any word of the question makes an entry a hit, but a "quoted phrase" must occur. Words are compared without their
 * English endings, and rare ones count more (BM25). One project has at most 4 of the first 10 hits. Superseded versions
 * are left out, and decisions that say that they no longer apply rank lower.
 */
export {
  parseAllWordsQuery,
  highlightTerms,
  parseQuery,
  type Query,
  toSearchTerms,
  extractTopic,
  splitWords,
} from './query';
export {
  type SearchFilter,
  type Hit,
  EMPTY_CORPUS_STATS,
  type CorpusStats,
  splitSearchFields,
  type Searchable,
  computeTermWeight,
} from './rank';
export { searchInMemory } from './in-memory-search';
