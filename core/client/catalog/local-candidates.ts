/** Narrows a project's local entries to the best candidates for a search, as the cache does for received ones. */

import { getAt } from '../../base/get-at';
import { hasRecordNumber } from '../../documents/records/number';
import { getTitle } from '../../model/entry/entry';
import { containsPhrases } from '../../reading/search/field-labels';
import { type Query, type QueryWord, createTermFinder, toTitleKey } from '../../reading/search/query';
import {
  type OmittedStats,
  type Postings,
  getSearchLabels,
  listPositions,
  scoreEntries,
  EMPTY_CORPUS_STATS,
  OBSOLETE_DISCOUNT,
} from '../../reading/search/rank';
import { MAX_CORRECTED_WORDS, classifyAlternatives } from '../../reading/search/spelling';
import { classifyByTerms } from '../../reading/search/term-table';
import type { EntryView } from '../../reading/view/entry-view';
import type { ProjectPaths } from '../project/project-directory';
import { type CandidateCounts, countLocalTerms } from './candidate-counts';
import { sortInFileOrder } from './list-entries';
import type { Snapshot } from './snapshot';

export interface LocalCandidates {
  readonly entries: readonly EntryView[];
  /** Counts the entries that have a term and could be results, up to a limit. */
  readonly countMatches: (term: string, limit: number) => number;
  readonly omitted: OmittedStats;
  /** Looks up the first query's terms. */
  readonly countTerms: () => CandidateCounts;
}

export interface CandidateRequest {
  /** Each of these gets its own candidates. The statistics are those of the first. */
  readonly queries: readonly [Query, ...Query[]];
  readonly maxCandidates: number;
  readonly isMatch: (entry: EntryView) => boolean;
  /** The sequence numbers of the entries that the hub's model or a reply has found. */
  readonly foundSequences: ReadonlySet<number>;
}

/**
 * Selects the candidates for one search. An entry is identified by its position in `localEntries`. Building its view is
 * slow, so that is done only for the entries that are considered. A term's "postings" list the entries that have it.
 */
class Selection {
  private readonly views: EntryView[] = [];
  private readonly selected = new Set<number>();
  private readonly lengths: readonly number[];
  private readonly postingsByTerm: ReadonlyMap<string, Postings>;

  constructor(
    private readonly snapshot: Snapshot,
    private readonly request: CandidateRequest,
  ) {
    const { localEntries } = snapshot;
    this.lengths = localEntries.map(({ length }) => length);
    const terms = [...new Set(request.queries.flatMap((query) => query.terms))];
    const postings = snapshot.findPostings(terms.length, classifyByTerms(terms));
    this.postingsByTerm = new Map(terms.map((term, group) => [term, postings[group] ?? []]));
  }

  run(paths: ProjectPaths): LocalCandidates {
    const { queries, foundSequences } = this.request;
    const { localEntries, files, getShare, hasOtherText } = this.snapshot;

    for (const query of queries) this.addMatches(query);
    for (const [position, entry] of localEntries.entries()) {
      const { versions } = files.twins?.get(entry) ?? getShare(entry);
      // The term index has only the file's words, so it can't find an entry by other text or by semantic search.
      if (hasOtherText(entry) || versions.some(({ sequence = 0 }) => foundSequences.has(sequence)))
        this.selected.add(position);
    }
    this.addSuccessors();

    const positions = [...this.selected].sort((a, b) => a - b);
    this.describe(positions);
    const viewsByEntry = new Map(
      positions.map((position) => [getAt(localEntries, position), getAt(this.views, position)]),
    );
    const [{ terms }] = queries;
    const isOmitted = (position: number): boolean => !this.selected.has(position);
    return {
      entries: sortInFileOrder([...viewsByEntry.keys()], paths)
        .map((entry) => viewsByEntry.get(entry))
        .filter((view) => view !== undefined),
      countMatches: (term, limit) => this.takeMatching(listPositions(this.getPostings(term)), limit).length,
      countTerms: () =>
        countLocalTerms(
          localEntries,
          viewsByEntry,
          terms,
          terms.map((term) => this.getPostings(term)),
        ),
      omitted: {
        entries: localEntries.length - positions.length,
        length: this.lengths.reduce((sum, length, position) => sum + (isOmitted(position) ? length : 0), 0),
        documentFrequencies: terms.map((term) => listPositions(this.getPostings(term)).filter(isOmitted).length),
      },
    };
  }

  /**
   * Selects a query's candidates: the best matches, the records with a number in the query, entries whose title is the
   * query, and the best matches for alternatives of unknown or unfinished words.
   */
  private addMatches({ terms, phrases, words = [], numbers = [], titleKey }: Query): void {
    const { localEntries } = this.snapshot;

    const typedPostings = terms.map((term) => this.getPostings(term));
    const hasPhrases = (position: number): boolean => {
      const entry = getAt(localEntries, position);
      return containsPhrases(`${entry.readText()}\n${getSearchLabels(entry)}`, phrases);
    };
    // A phrase can match parts of words, so an entry may match even if it contains none of the terms.
    const ranked = this.rank(typedPostings, phrases.length > 0 ? undefined : typedPostings.flatMap(listPositions));
    const foundCount = this.addBest(phrases.length > 0 ? ranked.filter(hasPhrases) : ranked);

    if (numbers.length > 0) {
      for (const [position, { type, readText }] of localEntries.entries())
        if (type === 'decision' && hasRecordNumber(readText(), numbers)) this.selected.add(position);
    }

    const rarestPostings =
      typedPostings.filter(({ length }) => length > 0).sort((a, b) => a.length - b.length)[0] ?? [];
    for (const position of listPositions(rarestPostings))
      if (toTitleKey(getTitle(getAt(localEntries, position).readText())) === titleKey) this.selected.add(position);

    const isUnknown = ({ term }: QueryWord): boolean =>
      !listPositions(this.getPostings(term)).some((position) => this.selected.has(position)) &&
      this.takeMatching(listPositions(this.getPostings(term)), 1).length === 0;
    const unknownWords = words.filter(isUnknown).slice(-MAX_CORRECTED_WORDS);
    const lastWords = words.filter(({ isLast }) => isLast && foundCount < this.request.maxCandidates);
    for (const word of new Set([...unknownWords, ...lastWords])) {
      const [postings = []] = this.snapshot.findPostings(1, classifyAlternatives(word, unknownWords.includes(word)));
      this.addBest(this.rank([postings, ...typedPostings], listPositions(postings)));
    }
  }

  /** Selects the successors of the selected entries too, so that each can rank above the entry that it replaces. */
  private addSuccessors(): void {
    const successorIds = [...this.selected].map((position) => this.views[position]?.successor?.id);
    const ids = new Set(successorIds.filter((id) => id !== undefined));
    if (ids.size === 0) return;

    const { localEntries, getShare } = this.snapshot;
    for (const [position, entry] of localEntries.entries())
      if ([entry, ...getShare(entry).versions].some(({ id }) => ids.has(id))) this.selected.add(position);
  }

  private getPostings(term: string): Postings {
    return this.postingsByTerm.get(term) ?? [];
  }

  private rank(postings: readonly Postings[], positions: Iterable<number> = this.lengths.keys()): number[] {
    const { scores } = scoreEntries(postings, this.lengths, EMPTY_CORPUS_STATS);
    const getScore = (position: number): number =>
      (scores[position] ?? 0) *
      (this.snapshot.localEntries[position]?.declaredStage === 'current' ? 1 : OBSOLETE_DISCOUNT);
    return [...new Set(positions)].sort((a, b) => getScore(b) - getScore(a) || a - b);
  }

  private addBest(ranked: readonly number[]): number {
    const best = this.takeMatching(ranked, this.request.maxCandidates);
    for (const position of best) this.selected.add(position);
    return best.length;
  }

  /** Returns the first entries that pass the query's test. */
  private takeMatching(positions: readonly number[], limit: number): number[] {
    const matches: number[] = [];
    // The batches grow, so that a test that few entries pass takes few queries.
    let start = 0;
    for (let size = limit; start < positions.length && matches.length < limit; size *= 2) {
      const batch = positions.slice(start, start + size);
      start += size;
      this.describe(batch);
      for (const position of batch) if (this.request.isMatch(getAt(this.views, position))) matches.push(position);
    }
    return matches.slice(0, limit);
  }

  private describe(positions: readonly number[]): void {
    const { localEntries, describeLocal } = this.snapshot;
    const newPositions = positions.filter((position) => this.views[position] === undefined);
    const views = describeLocal(newPositions.map((position) => getAt(localEntries, position)));
    for (const [index, view] of views.entries()) this.views[getAt(newPositions, index)] = view;
  }
}

const NOTHING_OMITTED: OmittedStats = { entries: 0, length: 0, documentFrequencies: [] };

function countInTexts(entries: readonly EntryView[], term: string, limit: number): number {
  const findTerms = createTermFinder([term]);
  let count = 0;
  for (const { content } of entries) {
    if (findTerms(content).length === 0) continue;
    count++;
    if (count >= limit) break;
  }
  return count;
}

/** A project with up to this many entries needs no selection, because all of them can be candidates. */
const MAX_UNINDEXED_ENTRIES = 50;
/** Up to this many characters in all are scored about as quickly without the term index. */
const MAX_UNCOUNTED_LENGTH = 50_000;

export function selectLocalCandidates(
  snapshot: Snapshot,
  paths: ProjectPaths,
  request: CandidateRequest,
): LocalCandidates {
  const { localEntries } = snapshot;
  if (localEntries.length > MAX_UNINDEXED_ENTRIES) return new Selection(snapshot, request).run(paths);
  const sortedEntries = sortInFileOrder(localEntries, paths);
  const entries = snapshot.describeLocal(sortedEntries);
  const countTerms = (): CandidateCounts => {
    if (localEntries.reduce((sum, { length }) => sum + length, 0) <= MAX_UNCOUNTED_LENGTH) return new Map();
    const [{ terms }] = request.queries;
    const viewsByEntry = new Map(sortedEntries.map((entry, index) => [entry, getAt(entries, index)]));
    const postings = snapshot.findPostings(terms.length, classifyByTerms(terms));
    return countLocalTerms(localEntries, viewsByEntry, terms, postings);
  };
  const countMatches = (term: string, limit: number): number =>
    countInTexts(entries.filter(request.isMatch), term, limit);
  return { entries, countMatches, countTerms, omitted: NOTHING_OMITTED };
}
