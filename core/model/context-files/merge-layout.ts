/**
 * Decides where each piece of a merged file goes. The base's order is the frame. A piece that a side has added or moved
 * follows the base's piece that precedes it on that side, which is its "anchor", even if the other side has removed
 * that one.
 */

import type { EntryType } from '../entry/entry';
import { compareNewestFirst } from '../entry/entry-time';
import { getOtherSide, type Match, type Matches, type Side, SIDES } from './merge-matches';
import { interleave } from './merge-order';
import { extendPath, type Piece } from './merge-pieces';
import { hasHeadingEntries } from './parse';

/** A piece at its position in the merged file. */
export interface Placement {
  readonly match: Match;
  /** The version that gives the piece its title and level. */
  readonly piece: Piece;
  /** The titles of the headings that it ends up under. */
  readonly path: string;
  /** The sides that have the piece here, if it is in conflict. */
  readonly conflictSides: readonly Side[] | undefined;
  /** Whether it is under a heading that only one side of a conflict has. */
  readonly isUnderConflict: boolean;
}

/** The pieces that each side has put after one anchor, or at the start of one section. */
type Slot = Record<Side, Match[]>;

function getSlot<K>(slots: Map<K, Slot>, key: K): Slot {
  const slot = slots.get(key) ?? { ours: [], theirs: [] };
  slots.set(key, slot);
  return slot;
}

/** Returns the version of a piece that a side has changed, if one has. */
function getLatest({ base, ours, theirs }: Match): Piece {
  const piece = ours?.text === base?.text ? (theirs ?? ours) : (ours ?? theirs ?? base);
  if (piece === undefined) throw new Error('a match has no piece');
  return piece;
}

function isNewer(match: Match, other: Match): boolean {
  const { entry } = getLatest(match);
  const otherEntry = getLatest(other).entry;
  if (entry === undefined || otherEntry === undefined) return false;
  return entry.date !== undefined && compareNewestFirst(entry, otherEntry) <= 0;
}

export class Layout {
  private readonly startSlots = new Map<Match | undefined, Slot>();
  private readonly anchorSlots = new Map<Match, Slot>();
  /** The slot of each piece that its side has added or moved. */
  private readonly slots = new Map<Piece, Slot>();
  private readonly baseSections: ReadonlyMap<Match | undefined, readonly Piece[]>;

  constructor(
    private readonly type: EntryType,
    private readonly matches: Matches,
  ) {
    this.baseSections = Map.groupBy(matches.files.base, (piece) => matches.getParent(piece));
    for (const side of SIDES) this.fillSlots(side);
  }

  private fillSlots(side: Side): void {
    const reordered = this.matches.findReordered(side);
    const anchors = new Map<Match | undefined, Match>();
    for (const piece of this.matches.files[side]) {
      const match = this.matches.get(piece);
      const parent = this.matches.getParent(piece);
      if (!this.matches.isFiledBy(piece) && !reordered.has(piece)) {
        anchors.set(parent, match);
        continue;
      }
      const anchor = anchors.get(parent);
      const slot = anchor === undefined ? getSlot(this.startSlots, parent) : getSlot(this.anchorSlots, anchor);
      slot[side].push(match);
      this.slots.set(piece, slot);
    }
  }

  /** Whether the sides have put a piece in places that contradict each other. */
  isMovedApart({ base, ours, theirs, isGuess }: Match): boolean {
    if (ours === undefined || theirs === undefined) return false;
    const isOurs = this.matches.isFiledBy(ours);
    const isTheirs = this.matches.isFiledBy(theirs);
    if (isOurs && isTheirs) return this.matches.getParent(ours) !== this.matches.getParent(theirs);
    if (isOurs || isTheirs || base === undefined || isGuess === true) return false;
    return this.slots.has(ours) && this.slots.has(theirs) && this.slots.get(ours) !== this.slots.get(theirs);
  }

  /** Returns the slot that a piece goes to, or undefined if it stays. A new section counts more than a new order. */
  private chooseSlot(match: Match): Slot | undefined {
    const pieces = SIDES.flatMap((side) => match[side] ?? []);
    const piece = pieces.find((own) => this.matches.isFiledBy(own)) ?? pieces.find((own) => this.slots.has(own));
    return piece && this.slots.get(piece);
  }

  /** Lists the sides that have a piece in a slot, or without one, at its position in the base. */
  private listSidesAt(match: Match, slot: Slot | undefined): Side[] {
    return SIDES.filter((side) => match[side] !== undefined && this.slots.get(match[side]) === slot);
  }

  /** @param next the base's piece that follows the slot */
  private listSlot(slot: Slot | undefined, next: Piece | undefined): { match: Match; slot: Slot }[] {
    if (slot === undefined) return [];
    // What a side has put in place of the next piece stays below what the other side has put above that piece.
    const nextMatch = next && this.matches.get(next);
    const first = nextMatch?.ours === undefined && nextMatch?.theirs !== undefined ? 'theirs' : 'ours';
    const isNewestFirst = hasHeadingEntries(this.type);
    const joined = interleave(slot[first], slot[getOtherSide(first)], (a, b) => isNewestFirst && isNewer(a, b));
    return joined.map((match) => ({ match, slot }));
  }

  /** Lists every position under a heading at which some version has a piece. */
  private listPositions(parent: Match | undefined): { match: Match; slot: Slot | undefined }[] {
    const basePieces = this.baseSections.get(parent) ?? [];
    const positions = [
      ...this.listSlot(this.startSlots.get(parent), basePieces[0]),
      ...basePieces.flatMap((piece, index) => {
        const match = this.matches.get(piece);
        return [{ match, slot: undefined }, ...this.listSlot(this.anchorSlots.get(match), basePieces[index + 1])];
      }),
    ];
    // An addition that followed the other side's new heading would become part of that section. An entry that has a
    // heading of its own ends such a section, and the text below it stays there.
    const hasEntryHeadings = hasHeadingEntries(this.type);
    const endsSections = (piece: Piece): boolean => hasEntryHeadings && piece.kind === 'entry' && piece.level <= 2;
    if (positions.some(({ match }) => endsSections(getLatest(match)))) return positions;
    const getRank = ({ kind, level }: Piece): number => (kind === 'heading' ? -level : -Number.MAX_SAFE_INTEGER);
    return positions.toSorted((a, b) => getRank(getLatest(a.match)) - getRank(getLatest(b.match)));
  }

  /**
   * Lists the merged file's pieces in order.
   * @param conflicts the pieces that each side keeps in its own place, between markers
   */
  place(conflicts: ReadonlyMap<Match, unknown>, heading?: Placement): Placement[] {
    const path = heading === undefined ? '' : extendPath(heading.path, heading.piece.title);
    const isUnderConflict = heading?.conflictSides !== undefined;

    return this.listPositions(heading?.match).flatMap(({ match, slot }): Placement[] => {
      const piece = getLatest(match);
      const isDeleted = match.base !== undefined && SIDES.some((side) => match[side] === undefined);
      const conflictSides = conflicts.has(match) || isDeleted ? this.listSidesAt(match, slot) : undefined;
      const isHere = conflictSides === undefined ? this.chooseSlot(match) === slot : conflictSides.length > 0;
      if (!isHere) return [];

      const placement = { match, piece, path, conflictSides, isUnderConflict };
      const children = piece.kind === 'heading' ? this.place(conflicts, placement) : [];
      // A deleted heading is shown only in a conflict, above what the other side still has under it.
      if (isDeleted && !conflicts.has(match) && children.length === 0) return [];
      return [placement, ...children];
    });
  }
}
