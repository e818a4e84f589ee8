/** Scores in-memory entries against a query. */

import { getAt } from '../../base/get-at';
import { lazy } from '../../base/lazy';
import { isGuideView, isPlaceholderPage } from '../../documents/guides/guide';
import { getRecordNumber, hasRecordNumber } from '../../documents/records/number';
import { getTitle } from '../../model/entry/entry';
import { removeLabels } from './field-labels';
import { namesGuide } from './guide-candidates';
import { type Query, type QueryWord, createTermFinder, toTitleKey } from './query';
import {
  type Candidate,
  comesLast,
  type SearchFilter,
  type Hit,
  getLength,
  getProjectFactor,
  getSearchLabels,
  listPositions,
  EMPTY_CORPUS_STATS,
  type CorpusStats,
  matchesFilter,
  splitSearchFields,
  rankCandidates,
  scoreEntries,
  type Scores,
  type Searchable,
  HEADLINE_BOOST,
} from './rank';
import { type Alternative, correctWords, findCompletions, listVocabulary, listVocabularyFor } from './spelling';
import { toWordTerm } from './terms';

/**
 * The minimum fraction of a query's weight that a strong match has. An entry below this threshold matches only a common
 * word, or one of many synonyms.
 */
const STRONG_MATCH_FRACTION = 0.2;
/** Discounts a corrected word, because the typed one may have been right. */
const CORRECTION_DISCOUNT = 0.5;
/**
 * An entry that is asked for by name comes first at any stage. Each score outweighs words, similarity, and the scores
 * below it after any discount. Many projects have an ADR 12, and a title may mention another record's number.
 */
const NAME_SCORES = { title: 729_000, projectAndNumber: 243_000, numberInThisProject: 27_000, number: 3_000 } as const;
const INEXACT_LABEL_FACTOR = 1 / 3;
/** A title can be a megabyte long, which is slow to compare, and which nobody types. */
const MAX_TYPED_TITLE_LENGTH = 4_000;

/**
 * Returns the postings of each group of terms, as flat pairs: `[entryIndex, count, entryIndex, count, …]`. The terms in
 * a group count as one.
 * @param termCounts the counts that are already known for some entries, whose text is then not read
 */
function collectPostings(
  termGroups: readonly (readonly string[])[],
  entries: readonly Searchable[],
  termCounts?: CorpusStats['termCounts'],
): number[][] {
  const groupPostings = termGroups.map((): number[] => []);
  if (termGroups.length === 0) return groupPostings;

  const postingsByTerm = new Map(
    termGroups.flatMap((terms, index) => terms.map((term) => [term, groupPostings[index] ?? []] as const)),
  );
  const findTerms = createTermFinder([...postingsByTerm.keys()]);
  const countTerms = (entryIndex: number, text: string, weight: number): void => {
    for (const term of findTerms(text)) {
      const termPostings = postingsByTerm.get(term) ?? [];
      const hasPairForEntry = termPostings.at(-2) === entryIndex;
      if (hasPairForEntry) termPostings[termPostings.length - 1] = (termPostings.at(-1) ?? 0) + weight;
      else termPostings.push(entryIndex, weight);
    }
  };

  for (const [entryIndex, entry] of entries.entries()) {
    const counts = termCounts?.get(entry);
    if (counts !== undefined) {
      for (const [group, count] of counts.entries()) if (count > 0) groupPostings[group]?.push(entryIndex, count);
      continue;
    }

    const [headline, body] = splitSearchFields(entry.content);
    countTerms(entryIndex, headline, HEADLINE_BOOST);
    countTerms(entryIndex, body, 1);
    countTerms(entryIndex, getSearchLabels(entry), 1);
  }
  return groupPostings;
}

/** Narrows a term's postings to the entries whose text or labels contain the word as it was typed, in any case. */
function keepEntriesWith(word: string, postings: readonly number[], entries: readonly Searchable[]): number[] {
  const pattern = new RegExp(word, 'i');
  const kept: number[] = [];
  for (const [position, entryIndex] of listPositions(postings).entries()) {
    const entry = getAt(entries, entryIndex);
    if (pattern.test(entry.content) || pattern.test(getSearchLabels(entry)))
      kept.push(entryIndex, getAt(postings, 2 * position + 1));
  }
  return kept;
}

/** The scores that the entries get for some alternatives to the typed words. */
interface AlternativeScores extends Scores {
  readonly termGroups: readonly (readonly string[])[];
  readonly listAlternatives: (entryIndex: number) => readonly Alternative[];
}

/** One search of a list of entries. */
class Search<E extends Searchable> {
  private readonly entryLengths: readonly number[];
  private readonly postings: readonly (readonly number[])[];
  private readonly typed: Scores;
  private vocabulary: readonly string[] | undefined;
  private readonly hits: Hit<E>[] = [];

  constructor(
    private readonly query: Query,
    private readonly entries: readonly E[],
    private readonly filter: SearchFilter,
    private readonly corpusStats: CorpusStats,
  ) {
    this.entryLengths = entries.map(getLength);
    const termGroups = query.terms.map((term) => [term]);
    this.postings = collectPostings(termGroups, entries, corpusStats.termCounts).map((postings, index) => {
      const acronym = query.acronyms?.find((word) => toWordTerm(word) === query.terms[index]);
      return acronym === undefined ? postings : keepEntriesWith(acronym, postings, entries);
    });
    this.typed = scoreEntries(this.postings, this.entryLengths, corpusStats);
  }

  /** Returns the strong matches, then the weak ones, then the entries that only complete the last word. */
  run(): Hit<E>[] {
    const { query, filter, typed } = this;
    const { words = [] } = query;
    const unknownWords = words.filter((word) => !this.isKnown(word));
    const corrected = this.scoreAlternatives(
      unknownWords.length === 0 ? [] : correctWords(unknownWords, this.getVocabulary()),
    );

    const { minMatchFraction = STRONG_MATCH_FRACTION } = filter;
    const strongMatches: Candidate[] = [];
    const weakMatches: Candidate[] = [];
    const otherIndexes: number[] = [];
    for (const [entryIndex, entry] of this.entries.entries()) {
      const wordScore = (typed.scores[entryIndex] ?? 0) + CORRECTION_DISCOUNT * (corrected.scores[entryIndex] ?? 0);
      const score = wordScore * getProjectFactor(entry, filter);
      const typedWeight = typed.matchedWeights[entryIndex] ?? 0;
      const weight = typedWeight + (corrected.matchedWeights[entryIndex] ?? 0);
      const isStrong =
        (typedWeight > 0 && typedWeight >= minMatchFraction * typed.queryWeight) ||
        (weight > 0 && weight >= minMatchFraction * (typed.queryWeight + corrected.queryWeight));
      const nameScore = this.scoreName(entry);
      if (nameScore > 0) strongMatches.push({ entryIndex, score: nameScore + score });
      // A phrase can match parts of words, so an entry may match even if it contains none of the terms.
      else if (isStrong || query.phrases.length > 0) strongMatches.push({ entryIndex, score: isStrong ? score : 0 });
      else if (score > 0) weakMatches.push({ entryIndex, score });
      else otherIndexes.push(entryIndex);
    }

    this.addHits(strongMatches, corrected);
    if (query.words === undefined) return this.hits;
    if (query.isOneName !== true) this.addHits(weakMatches, corrected);
    const lastWord = words.find((word) => word.isLast && !unknownWords.includes(word));
    if (lastWord !== undefined && otherIndexes.length > 0) this.addCompletions(lastWord, otherIndexes);
    return this.hits;
  }

  /** Returns one of the `NAME_SCORES` if the query is the entry's title, path or record number, and otherwise 0. */
  private scoreName(entry: E): number {
    if (isGuideView(entry)) return namesGuide(this.query, entry) && !isPlaceholderPage(entry) ? NAME_SCORES.title : 0;
    const { type, content, origin = this.filter.ownProject } = entry;
    const { titleKey = '', numbers = [] } = this.query;
    const title = getTitle(content);
    if (titleKey !== '' && title.length <= MAX_TYPED_TITLE_LENGTH && toTitleKey(title) === titleKey)
      return NAME_SCORES.title;

    if (type !== 'decision' || !hasRecordNumber(content, numbers)) return 0;
    const entryNumber = getRecordNumber(content);
    // `ADR-98` also fits `WEB-98`, but the record that has exactly that label comes first.
    const factor = numbers.some(({ series, area }) => series === entryNumber?.series && area === entryNumber.area)
      ? 1
      : INEXACT_LABEL_FACTOR;
    if (origin !== undefined && ` ${titleKey} `.includes(` ${toTitleKey(origin)} `))
      return factor * NAME_SCORES.projectAndNumber;
    return factor * (origin === this.filter.ownProject ? NAME_SCORES.numberInThisProject : NAME_SCORES.number);
  }

  /** Fills the remaining places with entries that have a longer word which starts with the query's last word. */
  private addCompletions(word: QueryWord, entryIndexes: readonly number[]): void {
    if (this.hits.length >= (this.filter.limit ?? Infinity)) return;
    const completions = findCompletions(word, this.vocabulary ?? listVocabularyFor(word, this.listVisibleTexts()));
    if (completions === undefined) return;
    const completed = this.scoreAlternatives([completions]);
    const candidates = entryIndexes.map((entryIndex) => ({ entryIndex, score: completed.scores[entryIndex] ?? 0 }));
    this.addHits(
      candidates.filter(({ score }) => score > 0),
      completed,
    );
  }

  private loadVisibleEntry(entryIndex: number): E | undefined {
    const entry = this.entries[entryIndex];
    return entry !== undefined && matchesFilter(entry, this.query.phrases, this.filter) ? entry : undefined;
  }

  /** Whether a word occurs in anything that the reader may see. Only other words have their spelling corrected. */
  private isKnown({ term }: QueryWord): boolean {
    if (this.corpusStats.knownTerms?.has(term) === true) return true;
    const termPostings = this.postings[this.query.terms.indexOf(term)] ?? [];
    return termPostings.some((value, offset) => offset % 2 === 0 && this.loadVisibleEntry(value) !== undefined);
  }

  private getVocabulary(): readonly string[] {
    this.vocabulary ??= listVocabulary(this.listVisibleTexts());
    return this.vocabulary;
  }

  /** Lists the texts that corrections come from. Those are shown, so only possible results are included. */
  private listVisibleTexts(): readonly string[] {
    return this.entries
      .filter((entry) => matchesFilter(entry, [], this.filter))
      .map((entry) => `${removeLabels(entry.content)}\n${getSearchLabels(entry)}`);
  }

  private scoreAlternatives(alternatives: readonly Alternative[]): AlternativeScores {
    const termGroups = alternatives.map(({ terms }) => terms);
    const postings = collectPostings(termGroups, this.entries);
    const { alternativeFrequencies, omitted } = this.corpusStats;
    const documentFrequencies = termGroups.map((terms) =>
      terms.reduce((max, term) => Math.max(max, alternativeFrequencies?.get(term) ?? 0), 0),
    );
    const entryIndexSets = postings.map((values) => new Set(values.filter((_, offset) => offset % 2 === 0)));
    const stats = {
      ...this.corpusStats,
      documentFrequencies,
      omitted: omitted && { ...omitted, documentFrequencies: [] },
    };
    return {
      ...scoreEntries(postings, this.entryLengths, stats),
      termGroups,
      listAlternatives: (entryIndex) => alternatives.filter((_, index) => entryIndexSets[index]?.has(entryIndex)),
    };
  }

  /**
   * Appends hits. Their scores are scaled to stay below the earlier ones, because callers merge result lists by score.
   */
  private addHits(candidates: readonly Candidate[], alternativeScores: AlternativeScores): void {
    const { hits, typed } = this;
    const limit = (this.filter.limit ?? Infinity) - hits.length;
    const placedCandidates = candidates.map((candidate) => {
      const entry = this.entries[candidate.entryIndex];
      const isLast = entry !== undefined && comesLast(entry) && this.scoreName(entry) === 0;
      return isLast ? { ...candidate, isLast } : candidate;
    });
    const ranked = rankCandidates(placedCandidates, (entryIndex) => this.loadVisibleEntry(entryIndex), limit);

    const scale = Math.min(1, (hits.at(-1)?.score ?? Infinity) / (ranked[0]?.score ?? 1));
    const { text: queryText, terms, phrases, keywords = [], isSynonymList } = this.query;
    const weights = new Map(terms.map((term, index) => [term, typed.termWeights[index] ?? 0]));
    for (const [index, group] of alternativeScores.termGroups.entries())
      for (const term of group) weights.set(term, alternativeScores.termWeights[index] ?? 0);
    const unknownTerms = new Set(terms.filter((_, index) => typed.documentFrequencies[index] === 0));
    const getFinder = lazy(() => createTermFinder([...weights.keys()]));
    const findTerms = (text: string): readonly string[] => getFinder()(text);

    const entryIndexSets = this.postings.map((postings) => new Set(listPositions(postings)));
    for (const { entry, entryIndex, score } of ranked) {
      const corrections = alternativeScores.listAlternatives(entryIndex);
      const typedScore = typed.scores[entryIndex] ?? 0;
      const typedFraction =
        typedScore / (typedScore + CORRECTION_DISCOUNT * (alternativeScores.scores[entryIndex] ?? 0));
      const origin = typedScore > 0 ? { keywordScore: scale * score * typedFraction } : { via: corrections[0]?.kind };
      hits.push({
        entry,
        score: scale * score,
        terms: terms.filter((_, index) => entryIndexSets[index]?.has(entryIndex)),
        ...(corrections.length === 0 ? {} : { corrections, ...origin }),
        ...(this.scoreName(entry) > 0 && { isNamed: true }),
        match: {
          content: entry.content,
          queryText,
          keywords,
          isSynonymList,
          phrases,
          weights,
          unknownTerms,
          findTerms,
        },
      });
    }
  }
}

/**
 * Searches a list of entries.
 * @param corpusStats statistics for entries outside the list, so that scores don't depend on which entries are in the
 * list
 */
export const searchInMemory = <E extends Searchable>(
  query: Query,
  entries: readonly E[],
  filter: SearchFilter = {},
  corpusStats: CorpusStats = EMPTY_CORPUS_STATS,
): Hit<E>[] => new Search(query, entries, filter, corpusStats).run();
