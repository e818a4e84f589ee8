/**
 * Finds terms in the guides of many projects, for `guide-index.ts`. The projects share one vocabulary, because they use
 * mostly the same words, and a search has to look at every word.
 */

import { getAt } from '../../core/base/get-at';
import type { Postings } from '../../core/reading/search/rank';
import { COUNT_BITS, MAX_COUNT, type TermClassifier, type TermTable } from '../../core/reading/search/term-table';

/** A project's term table, ordered by term instead of by row. A row is a guide, and a cell is one term in one guide. */
interface ProjectTerms {
  /** Each term's index in the shared vocabulary. */
  termIds: Uint32Array;
  /** The cells of term `n` go from `starts[n]` up to `starts[n + 1]`. */
  readonly starts: Uint32Array;
  /** Each cell has its row in the high bits, and how often the term occurs there in the lowest byte. */
  readonly cells: Uint32Array;
}

/**
 * For each project to search, the position that each row has in the postings. Positions number the guides of all those
 * projects together. A row without one is left out.
 */
export type RowPositions = ReadonlyMap<string, readonly (number | undefined)[]>;

/** Orders a table's cells by term, with a counting sort. In a cell's high bits, the row replaces the term. */
function invert({ vocabulary, cells, rowEnds }: TermTable): Omit<ProjectTerms, 'termIds'> {
  // Count each term's cells. The running total is then where each term's range ends.
  const starts = new Uint32Array(vocabulary.length + 1);
  for (const cell of cells) {
    const term = cell >>> COUNT_BITS;
    starts[term] = (starts[term] ?? 0) + 1;
  }
  for (let term = 1; term < starts.length; term++) starts[term] = (starts[term] ?? 0) + (starts[term - 1] ?? 0);

  // Fill each range backward, so that every offset ends up at its range's start.
  const inverted = new Uint32Array(cells.length);
  for (const [row, end] of rowEnds.entries()) {
    for (const cell of cells.subarray(rowEnds[row - 1] ?? 0, end)) {
      const term = cell >>> COUNT_BITS;
      const offset = (starts[term] ?? 0) - 1;
      starts[term] = offset;
      inverted[offset] = (row << COUNT_BITS) | (cell & MAX_COUNT);
    }
  }
  return { starts, cells: inverted };
}

/**
 * Returns a byte for each term of the vocabulary, which is 1 if the search wants that term. Every project's terms are
 * looked up in it, and bytes keep it small enough for the processor's cache.
 */
function findWantedTerms(vocabulary: readonly string[], classify: TermClassifier): Uint8Array {
  const isWanted = new Uint8Array(vocabulary.length);
  for (let id = 0; id < isWanted.length; id++) if (classify(vocabulary[id] ?? '') !== undefined) isWanted[id] = 1;
  return isWanted;
}

function listWanted(termIds: Uint32Array, isWanted: Uint8Array): number[] {
  const terms: number[] = [];
  for (let term = 0; term < termIds.length; term++) if (isWanted[termIds[term] ?? 0] === 1) terms.push(term);
  return terms;
}

function addCounts(cells: Uint32Array, positions: readonly (number | undefined)[], counts: Uint32Array): void {
  for (const cell of cells) {
    const position = positions[cell >>> COUNT_BITS];
    if (position !== undefined) counts[position] = (counts[position] ?? 0) + (cell & MAX_COUNT);
  }
}

function toPostings(counts: Uint32Array): Postings {
  const postings: number[] = [];
  counts.forEach((count, position) => {
    if (count > 0) postings.push(position, count);
  });
  return postings;
}

export class TermIndex {
  private readonly projects = new Map<string, ProjectTerms>();
  private idsByTerm = new Map<string, number>();
  private vocabulary: string[] = [];
  /** The vocabulary's size when unused terms were last dropped. They are dropped again once it has doubled. */
  private compactSize = 0;

  set(project: string, table: TermTable): void {
    const termIds = new Uint32Array(table.vocabulary.map((term) => this.toId(term)));
    this.projects.set(project, { ...invert(table), termIds });
    if (this.idsByTerm.size > 2 * this.compactSize) this.dropUnusedTerms();
  }

  delete(project: string): void {
    this.projects.delete(project);
  }

  /**
   * Returns postings for each group of terms, such as the forms of one query word. `classify` gives a term's groups.
   */
  findPostings(rows: RowPositions, positionCount: number, groupCount: number, classify: TermClassifier): Postings[] {
    const countsByGroup = Array.from({ length: groupCount }, () => new Uint32Array(positionCount));
    const isWanted = findWantedTerms(this.vocabulary, classify);

    for (const [project, { termIds, starts, cells }] of this.projects) {
      const positions = rows.get(project);
      if (positions === undefined) continue;
      for (const termIndex of listWanted(termIds, isWanted)) {
        const term = getAt(this.vocabulary, termIds[termIndex] ?? 0);
        for (const group of classify(term) ?? [])
          addCounts(cells.subarray(starts[termIndex], starts[termIndex + 1]), positions, getAt(countsByGroup, group));
      }
    }
    return countsByGroup.map(toPostings);
  }

  private toId(term: string): number {
    const existingId = this.idsByTerm.get(term);
    if (existingId !== undefined) return existingId;
    const id = this.vocabulary.length;
    this.vocabulary.push(term);
    this.idsByTerm.set(term, id);
    return id;
  }

  private dropUnusedTerms(): void {
    const { vocabulary } = this;
    this.vocabulary = [];
    this.idsByTerm = new Map();
    for (const terms of this.projects.values())
      terms.termIds = terms.termIds.map((id) => this.toId(getAt(vocabulary, id)));
    this.compactSize = this.idsByTerm.size;
  }
}
