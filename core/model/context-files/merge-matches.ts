/**
 * Finds which pieces of a file's three versions are the same entry, heading or line. An entry without an ID is known
 * only by its text, so one that got a new title looks like a deletion and an addition. That is harmless unless the
 * other side has changed it too, and only then does this module guess.
 */

import { removeFormatting } from './formatting';
import { findReordered } from './merge-order';
import type { Piece } from './merge-pieces';
import { isDerivedId } from './model';

export const SIDES = ['ours', 'theirs'] as const;
export type Side = (typeof SIDES)[number];
export type ThreeVersions<T> = Readonly<Record<'base' | Side, T>>;

export const getOtherSide = (side: Side): Side => (side === 'ours' ? 'theirs' : 'ours');

/** One entry, heading or line, in each version that has it. */
export interface Match {
  base?: Piece;
  ours?: Piece;
  theirs?: Piece;
  /** Whether a side's piece only seems to be a rewording of the base's. */
  isGuess?: boolean;
}

/** Returns a key that two pieces share if they are the same, or undefined if the piece has none of this kind. */
type GetKey = (piece: Piece, file: readonly Piece[]) => string | undefined;

const byIdAndText: GetKey = ({ entry, text }) => entry?.id && `${entry.id}\n${text}`;
const byId: GetKey = ({ entry }) => entry?.id;
const byPrevious: GetKey = ({ path, text, index }, file) => `${path}\0${text}\0${file[index - 1]?.title ?? ''}`;
const byNext: GetKey = ({ path, text, index }, file) => `${path}\0${text}\0${file[index + 1]?.title ?? ''}`;
const byTextInSection: GetKey = ({ path, text }) => `${path}\0${text}`;
const byWordingInSection: GetKey = ({ path, text }) => `${path}\0${removeFormatting(text)}`;
const byTitleInSection: GetKey = ({ path, title }) => `${path}\0${title}`;
const byText: GetKey = ({ text }) => text;
const byTitle: GetKey = ({ title }) => title;
const byEntryTitle: GetKey = ({ entry, title }) => entry && title;

/** From the most certain to the least. Neighbors tell apart the copies of a text that a section repeats. */
const BASE_KEYS = [
  byIdAndText,
  byId,
  byPrevious,
  byNext,
  byTextInSection,
  byWordingInSection,
  byTitleInSection,
  byText,
  byTitle,
];
/** Both sides may add the same heading or line to different sections, but a title is an entry's identity. */
const ADDITION_KEYS = [byId, byTextInSection, byTitleInSection, byEntryTitle];

/** The share of their words that two pieces must have in common for one to look like a rewording of the other. */
const MIN_SIMILARITY = 0.5;
/** Comparing every pair takes quadratic time. A worse guess only changes the order, or where the markers are. */
const MAX_CANDIDATES = 200;

const listWords = ({ entry, text }: Piece): ReadonlySet<string> =>
  new Set((entry?.ownContent ?? text).toLowerCase().match(/[\p{L}\p{N}]+/gu));

function computeSimilarity(words: ReadonlySet<string>, otherWords: ReadonlySet<string>): number {
  const commonCount = [...words].filter((word) => otherWords.has(word)).length;
  return commonCount / Math.max(1, words.size, otherWords.size);
}

function haveDifferentIds({ entry }: Piece, other: Piece): boolean {
  return entry?.id !== undefined && other.entry?.id !== undefined && entry.id !== other.entry.id;
}

/** Whether an entry has no ID, or the one that ctx derives from the heading when it first changes such an entry. */
const isHandwritten = ({ entry }: Piece): boolean =>
  entry !== undefined && (entry.id === undefined || isDerivedId(entry.id));

export class Matches {
  private readonly matches = new Map<Piece, Match>();

  constructor(readonly files: ThreeVersions<readonly Piece[]>) {
    for (const version of ['base', ...SIDES] as const) {
      for (const piece of files[version]) this.matches.set(piece, { [version]: piece });
    }
    for (const side of SIDES) {
      for (const getKey of BASE_KEYS) this.linkByKey('base', side, getKey);
    }
    for (const side of SIDES) this.linkRenamedHeadings(side);
    for (const getKey of ADDITION_KEYS) this.linkByKey('ours', 'theirs', getKey);

    const rewordings = SIDES.map((side) => ({ side, pieces: this.listContested(side) }));
    for (const { side, pieces } of rewordings) this.guessRewordings(side, pieces);
  }

  get(piece: Piece): Match {
    const match = this.matches.get(piece);
    if (match === undefined) throw new Error('the piece is in none of the files');
    return match;
  }

  getParent({ parent }: Piece): Match | undefined {
    return parent && this.get(parent);
  }

  /** Whether a side has put the piece under its heading, by adding it or by moving it there. */
  isFiledBy(piece: Piece): boolean {
    const { base } = this.get(piece);
    return base === undefined || this.getParent(base) !== this.getParent(piece);
  }

  /** Finds the pieces that a side has moved within their section. */
  findReordered(side: Side): ReadonlySet<Piece> {
    // If the order can be explained without both sides moving the same piece, they haven't.
    const otherMoves = new Set(this.listReordered(getOtherSide(side), () => false).map((piece) => this.get(piece)));
    return new Set(this.listReordered(side, (piece) => otherMoves.has(this.get(piece))));
  }

  private listReordered(side: Side, isLikelyUnmoved: (piece: Piece) => boolean): Piece[] {
    const getBaseIndex = (piece: Piece): number => this.get(piece).base?.index ?? 0;
    const keptPieces = this.files[side].filter((piece) => !this.isFiledBy(piece));
    const sections = [...Map.groupBy(keptPieces, ({ parent }) => parent).values()];
    return sections.flatMap((pieces) => findReordered(pieces, getBaseIndex, isLikelyUnmoved));
  }

  private link(match: Match, side: Side, piece: Piece): void {
    match[side] = piece;
    this.matches.set(piece, match);
  }

  private isUnmatched(piece: Piece, side: Side): boolean {
    const match = this.get(piece);
    return match.base === undefined && match[getOtherSide(side)] === undefined;
  }

  private linkByKey(source: 'base' | 'ours', side: Side, getKey: GetKey): void {
    const group = (pieces: readonly Piece[], file: readonly Piece[]) =>
      Map.groupBy(pieces, (piece) => {
        const key = getKey(piece, file);
        return key === undefined ? undefined : `${piece.kind} ${key}`;
      });
    const isOpen = (piece: Piece): boolean =>
      source === 'base' ? this.get(piece)[side] === undefined : this.isUnmatched(piece, source);
    const sourceGroups = group(this.files[source].filter(isOpen), this.files[source]);
    const sidePieces = this.files[side].filter((piece) => this.isUnmatched(piece, side));

    for (const [key, pieces] of group(sidePieces, this.files[side])) {
      if (key === undefined) continue;
      for (const [index, piece] of pieces.entries()) {
        const sourcePiece = sourceGroups.get(key)?.[index];
        if (sourcePiece !== undefined && !haveDifferentIds(sourcePiece, piece))
          this.link(this.get(sourcePiece), side, piece);
      }
    }
  }

  /** Maps each heading that only the base or only the side has to the nearest heading above it that both have. */
  private locateChangedHeadings(version: 'base' | Side, side: Side): ReadonlyMap<Piece, Match | undefined> {
    const positions = new Map<Piece, Match | undefined>();
    let previous: Match | undefined;
    for (const piece of this.files[version]) {
      if (piece.kind !== 'heading') continue;
      const match = this.get(piece);
      if (match.base !== undefined && match[side] !== undefined) previous = match;
      else positions.set(piece, previous);
    }
    return positions;
  }

  /** A heading was renamed if a new one is in the same position, and has the rest of its section. */
  private linkRenamedHeadings(side: Side): void {
    const removedHeadings = this.locateChangedHeadings('base', side);
    const addedHeadings = this.locateChangedHeadings(side, side);
    const sections = Map.groupBy(this.files.base, ({ parent }) => parent);
    for (const [heading, position] of removedHeadings) {
      const keptPieces = (sections.get(heading) ?? []).flatMap((piece) => this.get(piece)[side] ?? []);
      const newHeading = keptPieces[0]?.parent;
      if (newHeading === undefined || !this.isUnmatched(newHeading, side)) continue;
      const hasAllPieces = keptPieces.every(({ parent }) => parent === newHeading);
      if (hasAllPieces && addedHeadings.get(newHeading) === position) this.link(this.get(heading), side, newHeading);
    }
  }

  /** Lists the base's pieces that a side lacks, and that the other side hasn't left alone. */
  private listContested(side: Side): Piece[] {
    const otherSide = getOtherSide(side);
    const reordered = this.findReordered(otherSide);
    return this.files.base.filter((piece) => {
      const match = this.get(piece);
      const other = match[otherSide];
      if (match[side] !== undefined) return false;
      return other === undefined || other.text !== piece.text || this.isFiledBy(other) || reordered.has(other);
    });
  }

  /** Whether a side's new piece may be a rewording, even though it has little in common with the base's. */
  private mayReplace(piece: Piece, newPiece: Piece): boolean {
    if (piece.kind === 'entry') return piece.entry?.id === undefined && isHandwritten(newPiece);
    return this.getParent(piece) === this.getParent(newPiece);
  }

  private guessRewordings(side: Side, missingPieces: readonly Piece[]): void {
    if (missingPieces.length === 0) return;
    const newPieces = this.files[side].filter((piece) => this.get(piece).base === undefined);
    const unusedWords = new Map(newPieces.map((piece) => [piece, listWords(piece)]));
    for (const piece of missingPieces) {
      const words = listWords(piece);
      let best: Piece | undefined;
      let bestSimilarity = -1;
      let candidateCount = 0;
      for (const [newPiece, newWords] of unusedWords) {
        if (newPiece.kind !== piece.kind || haveDifferentIds(piece, newPiece)) continue;
        if (++candidateCount > MAX_CANDIDATES) break;
        const similarity = computeSimilarity(words, newWords);
        const isExclusive = this.isUnmatched(newPiece, side);
        const isPlausible = similarity >= MIN_SIMILARITY || (isExclusive && this.mayReplace(piece, newPiece));
        if (!isPlausible || similarity <= bestSimilarity) continue;
        best = newPiece;
        bestSimilarity = similarity;
      }
      if (best === undefined) continue;

      unusedWords.delete(best);
      // If both sides have the rewording, they agree, and it is merged like any addition.
      if (!this.isUnmatched(best, side)) continue;
      this.link(this.get(piece), side, best);
      this.get(piece).isGuess = true;
    }
  }
}
