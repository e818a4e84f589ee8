/**
 * Counts the terms of many texts, so that a search can pick its candidates without reading them. The table is plain
 * data, and an unchanged text's row can be copied to the next table.
 */

import { removeLabels } from './field-labels';
import { toGermanStem, findGermanLines, toCompoundNeedle, toGermanForms, createFormMatcher } from './german';
import { type Searchable, splitSearchFields, HEADLINE_BOOST, getSearchLabels, type Postings } from './rank';
import { toSearchedText } from './searched-text';
import { splitTokens, toTokenTerms } from './terms';
import { memoizeByWord, splitWords } from './words';

export interface TermTable {
  readonly vocabulary: readonly string[];
  /** The rows, one after the other. Each cell has a term's index in the vocabulary, and its count in the lowest byte. */
  readonly cells: Uint32Array;
  /** The offset at which each row ends. */
  readonly rowEnds: readonly number[];
}

export type TermCounts = Iterable<readonly [term: string, count: number]>;

export const COUNT_BITS = 8;
/** Counts are capped at this, by which a term's score has long stopped growing. */
export const MAX_COUNT = 2 ** COUNT_BITS - 1;

/** Marks the forms of a German word. Unicode private use characters never occur in search terms. */
const GERMAN_PREFIX = '\uE002';

const listGermanTerms = memoizeByWord((word): readonly string[] => {
  const forms = toGermanForms(word);
  return forms === undefined ? [] : [GERMAN_PREFIX + forms.join(' ')];
});

/** Counts the terms that `createTermFinder` can find in an entry, with the weights of a search. */
export function countEntryTerms(entry: Pick<Searchable, 'content' | 'origin' | 'section' | 'tags'>): TermCounts {
  const counts = new Map<string, number>();
  const count = (labeledText: string, weight: number): void => {
    const text = toSearchedText(removeLabels(labeledText));
    const add = (terms: readonly string[]): void => {
      for (const term of terms) counts.set(term, (counts.get(term) ?? 0) + weight);
    };
    for (const token of splitTokens(text)) add(toTokenTerms(token));
    for (const line of findGermanLines(text)) for (const word of splitWords(line)) add(listGermanTerms(word));
  };
  const [headline, body] = splitSearchFields(entry.content);
  count(headline, HEADLINE_BOOST);
  count(body, 1);
  count(getSearchLabels(entry), 1);
  return counts;
}

const toCell = (index: number, count: number): number => index * (MAX_COUNT + 1) + count;

export class TermTableBuilder {
  private readonly indexesByTerm = new Map<string, number>();
  private readonly rows: Uint32Array[] = [];
  private readonly rowEnds: number[] = [];
  /** For each table that rows are copied from, what its terms' indexes are here, or -1 if no row has had one yet. */
  private readonly indexMaps = new Map<TermTable, Int32Array>();

  /** @param base a table of which every row will be copied. Its terms then keep their indexes, which is much faster. */
  constructor(private readonly base?: TermTable) {
    for (const term of base?.vocabulary ?? []) this.indexesByTerm.set(term, this.indexesByTerm.size);
  }

  addRow(counts: TermCounts): void {
    const cells: number[] = [];
    for (const [term, count] of counts) cells.push(toCell(this.addTerm(term), Math.min(count, MAX_COUNT)));
    this.addCells(new Uint32Array(cells));
  }

  /** Copies another table's row. Terms that only its other rows have stay behind, because those may be retracted. */
  copyRow(table: TermTable, row: number): void {
    const { vocabulary, cells, rowEnds } = table;
    const rowCells = cells.subarray(rowEnds[row - 1] ?? 0, rowEnds[row] ?? 0);
    if (table === this.base) return this.addCells(rowCells);

    const indexes = this.indexMaps.get(table) ?? new Int32Array(vocabulary.length).fill(-1);
    this.indexMaps.set(table, indexes);

    const newCells = new Uint32Array(rowCells.length);
    for (let offset = 0; offset < rowCells.length; offset++) {
      const cell = rowCells[offset] ?? 0;
      const oldIndex = cell >>> COUNT_BITS;
      if (indexes[oldIndex] === -1) indexes[oldIndex] = this.addTerm(vocabulary[oldIndex] ?? '');
      newCells[offset] = toCell(indexes[oldIndex] ?? 0, cell & MAX_COUNT);
    }
    this.addCells(newCells);
  }

  build(): TermTable {
    const cells = new Uint32Array(this.rowEnds.at(-1) ?? 0);
    for (const [row, rowCells] of this.rows.entries()) cells.set(rowCells, this.rowEnds[row - 1] ?? 0);
    return { vocabulary: [...this.indexesByTerm.keys()], cells, rowEnds: this.rowEnds };
  }

  /** @returns the term's index in the vocabulary */
  private addTerm(term: string): number {
    const knownIndex = this.indexesByTerm.get(term);
    if (knownIndex !== undefined) return knownIndex;
    const index = this.indexesByTerm.size;
    this.indexesByTerm.set(term, index);
    return index;
  }

  private addCells(rowCells: Uint32Array): void {
    this.rows.push(rowCells);
    this.rowEnds.push((this.rowEnds.at(-1) ?? 0) + rowCells.length);
  }
}

/** Returns the indexes of the groups that a term of the vocabulary belongs to. */
export type TermClassifier = (term: string) => readonly number[] | undefined;

/** Puts each search term in a group of its own, together with its German forms and compounds. */
export function classifyByTerms(terms: readonly string[]): TermClassifier {
  const groupsByTerm = new Map(terms.map((term, group) => [term, [group]]));
  const matchForms = createFormMatcher(terms);
  // Most German words match nothing, and this finds that out without taking their forms apart.
  const hints = terms
    .flatMap((term) => [toGermanStem(term), toCompoundNeedle(term)])
    .filter((hint) => hint !== undefined);
  const hintPattern = new RegExp(`^${GERMAN_PREFIX}.*(?:${hints.join('|')})`);
  return (term) => {
    if (!hintPattern.test(term)) return groupsByTerm.get(term);
    const [stem = '', noun = '', ...wordTerms] = term.slice(GERMAN_PREFIX.length).split(' ');
    return matchForms([stem, noun, ...wordTerms]).map((match) => terms.indexOf(match));
  };
}

/**
 * Collects each group's postings in one pass.
 * @param rows the rows to read. A posting has the position in this list.
 */
export function findPostings(
  { vocabulary, cells, rowEnds }: TermTable,
  rows: readonly number[],
  groupCount: number,
  classify: TermClassifier,
): Postings[] {
  const groupsByIndex = vocabulary.map(classify);
  const postings = Array.from({ length: groupCount }, (): number[] => []);
  const add = (position: number, groups: readonly number[], count: number): void => {
    for (const group of groups) {
      const values = postings[group] ?? [];
      // Postings are flat pairs of position and count, so this adds to the last pair if it is for the same row.
      if (values.at(-2) === position) values[values.length - 1] = (values.at(-1) ?? 0) + count;
      else values.push(position, count);
    }
  };
  for (const [position, row] of rows.entries()) {
    for (let offset = rowEnds[row - 1] ?? 0, end = rowEnds[row] ?? 0; offset < end; offset++) {
      const cell = cells[offset] ?? 0;
      const groups = groupsByIndex[cell >>> COUNT_BITS];
      if (groups !== undefined) add(position, groups, cell & MAX_COUNT);
    }
  }
  return postings;
}

/** Formats one text's counts as lines, in which a term can be found without parsing the others. */
export function formatTermCounts(counts: TermCounts): string {
  let lines = '';
  for (const [term, count] of counts) lines += `\n${term}\t${count}`;
  return lines;
}

/** Creates a function that reads the count of each search term from the result of {@link formatTermCounts}. */
export function createCountReader(terms: readonly string[]): (lines: string) => number[] {
  const classify = classifyByTerms(terms);
  // Terms have no ASCII punctuation, so they need no escaping.
  const linePattern = new RegExp(`\n(${[...terms, `${GERMAN_PREFIX}[^\t]*`].join('|')})\t(\\d+)`, 'g');
  return (lines) => {
    const counts = terms.map(() => 0);
    for (const [, term = '', count] of lines.matchAll(linePattern))
      for (const group of classify(term) ?? []) counts[group] = (counts[group] ?? 0) + Number(count);
    return counts;
  };
}
