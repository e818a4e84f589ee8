/** Writes the pieces of a merged file, with the gaps that they had and with markers around conflicts. */

import type { EntryType } from '../entry/entry';
import type { Placement } from './merge-layout';
import { type Match, type Side, SIDES, type ThreeVersions } from './merge-matches';
import type { Piece } from './merge-pieces';
import { hasHeadingEntries } from './parse';

/** Returns the value from the side that changed it, or `undefined` if the two sides made different changes. */
export function pickChangedSide<T>(base: T | undefined, ours: T, theirs: T): T | undefined {
  if (ours === theirs || theirs === base) return ours;
  return ours === base ? theirs : undefined;
}

const hasSeparator = (gap: string): boolean => gap.includes('-');

export class MergedText {
  /** The gap that the file has between entries. */
  private readonly entryGap: string;

  constructor(
    type: EntryType,
    private readonly files: ThreeVersions<readonly Piece[]>,
    private readonly getText: (match: Match) => string,
    private readonly markerSize: number,
  ) {
    const followsEntry = (piece: Piece, index: number, file: readonly Piece[]): boolean =>
      piece.kind === 'entry' && file[index - 1]?.kind === 'entry';
    const secondEntry = files.ours.find(followsEntry) ?? files.theirs.find(followsEntry);
    this.entryGap = secondEntry?.gapBefore ?? (hasHeadingEntries(type) ? '\n\n---\n\n' : '\n');
  }

  /** Returns the gap between two pieces in a version in which they are neighbors. No piece stands for the file's edge. */
  private findGap(version: 'base' | Side, previous: Match | undefined, next: Match | undefined): string | undefined {
    const previousIndex = previous === undefined ? -1 : previous[version]?.index;
    const nextIndex = next === undefined ? this.files[version].length : next[version]?.index;
    if (previousIndex === undefined || previousIndex + 1 !== nextIndex) return undefined;
    return previous?.[version]?.gapAfter ?? next?.[version]?.gapBefore;
  }

  private getGap(previous: Placement | undefined, next: Placement | undefined): string {
    const [base, ours, theirs] = (['base', ...SIDES] as const).map((version) =>
      this.findGap(version, previous?.match, next?.match),
    );
    const knownGap = ours === base ? (theirs ?? ours) : (ours ?? theirs);
    if (knownGap !== undefined) return knownGap;
    if (previous === undefined) return '';

    const { kind, gapAfter } = previous.piece;
    if (kind === 'entry' && next?.piece.kind === 'entry') return this.entryGap;
    // The separator below the last entry tells its text from the file's footer.
    if (kind === 'entry' && hasSeparator(gapAfter) && gapAfter.includes('\n\n'))
      return `${gapAfter.trimEnd()}${next === undefined ? '\n' : '\n\n'}`;
    if (next === undefined) return '\n';
    if (next.piece.kind !== 'text') return '\n\n';
    const { gapBefore } = next.piece;
    return hasSeparator(gapBefore) || (kind === 'text' && gapBefore !== '') ? gapBefore : '\n\n';
  }

  private joinConflict(placements: readonly Placement[]): string {
    const [ours, theirs] = SIDES.map((side) => {
      const own = placements.filter(({ conflictSides }) => conflictSides?.includes(side) === true);
      const texts = own.map((placement, index) => {
        const gap = index + 1 < own.length ? this.getGap(placement, own[index + 1]) : '\n';
        return `${placement.match[side]?.text ?? ''}${gap}`;
      });
      return texts.join('');
    });
    const mark = (sign: string): string => sign.repeat(this.markerSize);
    return `${mark('<')} ours\n${ours ?? ''}${mark('=')}\n${theirs ?? ''}${mark('>')} theirs`;
  }

  join(placements: readonly Placement[]): string {
    const parts = [this.getGap(undefined, placements[0])];
    let conflict: Placement[] = [];
    for (const [index, placement] of placements.entries()) {
      const next = placements[index + 1];
      if (placement.conflictSides === undefined) parts.push(this.getText(placement.match));
      else {
        conflict.push(placement);
        if (next?.conflictSides !== undefined) continue;
        parts.push(this.joinConflict(conflict));
        conflict = [];
      }
      const gap = this.getGap(placement, next);
      parts.push(gap === '' && placement.conflictSides !== undefined ? '\n' : gap);
    }
    return parts.join('');
  }
}
