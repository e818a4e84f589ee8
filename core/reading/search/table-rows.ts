/**
 * Chooses the rows to show when a search result's passage has only a part of a table. For the query `timeout`, it adds
 * the row `timeout · 30s` even if that is far below the match. It shows `…` where rows are left out.
 */

import type { Match } from './rank';
import { CELL_SEPARATOR, type Sentence } from './sentences';

/** What a passage shows in place of the rows, code or prose that it leaves out. */
export const GAP = '…';
/** A passage gets this many rows even if they don't fit. */
const MAX_NAMED_ROWS = 4;

const isGap = (sentence?: Sentence): boolean => sentence?.text === GAP;

/** Inserts a {@link GAP} wherever the shown sentences leave out rows of a table. */
export function markGaps(shown: readonly Sentence[], sentences: readonly Sentence[]): Sentence[] {
  const isInTable = (sentence?: Sentence): boolean => sentence?.header !== undefined;
  if (!shown.some(isInTable)) return [...shown];

  const withGaps = shown.flatMap((sentence, index) => {
    const next = sentences[sentences.indexOf(sentence) + 1];
    const isCut = next !== undefined && isInTable(next) && next.block === sentence.block && next !== shown[index + 1];
    return isCut ? [sentence, { ...next, text: GAP, marker: '' }] : [sentence];
  });

  // The excerpt of a long table has gaps of its own.
  const result: Sentence[] = [];
  for (const [index, sentence] of withGaps.entries()) {
    if (!isGap(sentence)) result.push(sentence);
    else if (!isGap(withGaps[index - 1])) result.push({ ...sentence, text: GAP });
  }
  return result;
}

export class TableCompleter {
  constructor(
    private readonly sentences: readonly Sentence[],
    private readonly matching: readonly Sentence[],
    private readonly match: Match,
  ) {}

  /**
   * Adds the rows that the query names to each table that is shown in part, and makes room for them.
   * @param shown consecutive sentences
   */
  complete(shown: readonly Sentence[], fits: (shown: readonly Sentence[]) => boolean): readonly Sentence[] {
    const headers = new Set(shown.map(({ header }) => header).filter((header) => header !== undefined));
    const named = [...headers].flatMap((header) => this.findNamedRows(header)).slice(0, MAX_NAMED_ROWS);
    if (named.every((row) => shown.includes(row))) return shown;

    const all = new Set([...shown, ...named]);
    const needed = new Set([...named, ...headers, this.matching[0]]);
    const list = (): Sentence[] => this.sentences.filter((sentence) => all.has(sentence));

    // Other rows go first, and then the prose, from the edges inward.
    const start = shown.findIndex((sentence) => sentence === this.matching[0]);
    const droppable = [...shown.slice(start + 1).toReversed(), ...shown.slice(0, Math.max(0, start))].filter(
      (sentence) => !needed.has(sentence),
    );
    for (const sentence of [...droppable.filter(({ header }) => header), ...droppable]) {
      if (fits(list())) break;
      all.delete(sentence);
    }
    return list();
  }

  /**
   * Finds the best row for each word of the query. A row's first cell usually names it, so a word counts most there.
   */
  private findNamedRows(header: Sentence): Sentence[] {
    const { findTerms, weights } = this.match;
    const rows = this.sentences
      .filter((row) => row.header === header)
      .map((row) => ({
        row,
        terms: new Set(findTerms(row.text)),
        names: findTerms(row.text.split(CELL_SEPARATOR, 1)[0] ?? ''),
      }));

    const weigh = (terms: Iterable<string>): number =>
      [...terms].reduce((sum, term) => sum + (weights.get(term) ?? 0), 0);
    const best = rows.toSorted((a, b) => weigh(b.terms) - weigh(a.terms));
    const terms = [...weights.keys()].toSorted((a, b) => weigh([b]) - weigh([a]));

    const byName = terms
      .map((term) => best.find(({ names }) => names.includes(term)))
      .filter((row) => row !== undefined);
    const covered = new Set([...findTerms(header.text), ...byName.flatMap((row) => [...row.terms])]);
    const others = terms
      .filter((term) => !covered.has(term))
      .map((term) => best.find((row) => row.terms.has(term)))
      .filter((row) => row !== undefined);
    return [...new Set([...byName, ...others].map(({ row }) => row))];
  }
}
