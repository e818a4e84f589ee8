/**
 * Ranks entries by keywords. A search that people or agents ask for goes through `answerSearch` instead.
 *
 *     const hits = searchInMemory(parseQuery('how do we store dates'), entries, { types: ['decision'], limit: 8 });
 *
 * For large collections, the local cache database first narrows the candidates to a few hundred.
 *
 * An entry matches if it contains any query term and every "quoted phrase". Words are stemmed, and rare words score
 * higher (BM25). A project gets at most 7 of the first 10 hits. Superseded versions are omitted, and obsolete decisions
 * rank lower. A word that matches nothing is completed or respelled.
 */
export {
  parseAllWordsQuery,
  highlightTerms,
  parseQuery,
  parseStrictQuery,
  type Query,
  extractQueryTerms,
  extractTopic,
} from './query';
export { toSearchTerms } from './terms';
export { splitWords } from './words';
export {
  type SearchFilter,
  type Hit,
  type CorpusStats,
  splitSearchFields,
  type SearchableEntry,
  computeTermWeight,
} from './rank';
export { searchInMemory } from './in-memory-search';
