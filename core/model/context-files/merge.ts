/**
 * Merges two versions of a `.context` file entry by entry. It keeps each side's additions, edits, deletions, moves and
 * sections, and resolves only what is certain. Anything else is a conflict.
 *
 * The steps: split each version into pieces (`merge-pieces.ts`), find the pieces that are the same (`merge-matches.ts`),
 * decide where each goes (`merge-layout.ts`), and write them (`merge-text.ts`).
 */

import type { EntryType } from '../entry/entry';
import { DEFAULT_MARKER_SIZE } from './conflict-markers';
import { toLf } from './fields';
import { removeFormatting } from './formatting';
import { Layout, type Placement } from './merge-layout';
import { type Match, Matches, SIDES, type ThreeVersions } from './merge-matches';
import { type Piece, splitIntoPieces } from './merge-pieces';
import { MergedText, pickChangedSide } from './merge-text';

interface LineMerge {
  readonly text: string;
  /** False if the text contains conflict markers that need manual resolution. */
  readonly isClean: boolean;
}

export interface MergeResult extends LineMerge {
  /** A sentence about each conflict whose markers don't show the reason. */
  readonly reasons: readonly string[];
}

/** Performs a three-way line merge of one entry, adding conflict markers where needed. */
export type MergeLines = (base: string, ours: string, theirs: string) => LineMerge;

/** Matches the start of a task such as `- [x]`, and captures the text before its state, and the state. */
const CHECKBOX = /^([-*+] +\[)([ xX-])(?=\])/;

/** Merges a task that one side completed while the other side edited its text. */
function mergeTask(base: string, ours: string, theirs: string): string | undefined {
  const getState = (text: string): string | undefined => CHECKBOX.exec(text)?.[2];
  const removeState = (text: string): string => text.replace(CHECKBOX, '$1 ');
  const ourState = getState(ours);
  const theirState = getState(theirs);
  if (getState(base) === undefined || ourState === undefined || theirState === undefined) return undefined;

  const state = pickChangedSide(getState(base), ourState, theirState);
  const text = pickChangedSide(removeState(base), removeState(ours), removeState(theirs));
  return state === undefined ? undefined : text?.replace(CHECKBOX, `$1${state}`);
}

const listSidePieces = (match: Match): Piece[] => SIDES.flatMap((side) => match[side] ?? []);

class FileMerge {
  private readonly matches: Matches;
  private readonly layout: Layout;
  /** The reason for each conflict in which each side keeps its own version of a piece, in its own place. */
  private readonly conflicts = new Map<Match, string>();
  private readonly lineMerges = new Map<Match, LineMerge>();

  constructor(
    private readonly type: EntryType,
    files: ThreeVersions<readonly Piece[]>,
    private readonly mergeLines: MergeLines,
    private readonly markerSize: number,
  ) {
    this.matches = new Matches(files);
    this.layout = new Layout(type, this.matches);
  }

  run(): MergeResult | undefined {
    const { files } = this.matches;
    const allMatches = new Set([...files.ours, ...files.theirs].map((piece) => this.matches.get(piece)));
    for (const match of allMatches) {
      const reason = this.findContradiction(match);
      if (reason !== undefined) this.conflicts.set(match, reason);
    }
    if (this.splitsSection()) return undefined;

    for (const placement of this.layout.place(this.conflicts)) {
      if (!this.conflicts.has(placement.match) && this.isMisfiled(placement))
        this.conflicts.set(placement.match, 'was put under a heading that the other side removed or renamed');
    }
    if (this.splitsSection()) return undefined;

    const placements = this.layout.place(this.conflicts);
    const placedMatches = new Set(placements.map(({ match }) => match));
    // Two sections that were moved into each other are no longer under any heading of the file.
    const isKept = ({ base, ours, theirs }: Match): boolean => base === undefined || (ours && theirs) !== undefined;
    if ([...allMatches].some((match) => isKept(match) && !placedMatches.has(match))) return undefined;

    const text = new MergedText(this.type, files, (match) => this.mergeText(match), this.markerSize).join(placements);
    const isClean = this.conflicts.size === 0 && [...this.lineMerges.values()].every((merge) => merge.isClean);
    if (isClean && !this.readsAsPlanned(text, placements)) return undefined;
    return { text, isClean, reasons: this.listReasons() };
  }

  private listReasons(): string[] {
    return [...this.conflicts].map(([match, reason]) => {
      const [piece] = listSidePieces(match);
      const [firstLine] = ((piece?.kind === 'heading' ? piece.text : piece?.title) ?? '').split('\n', 1);
      return `"${firstLine ?? ''}" ${reason}`;
    });
  }

  /** Says why the two sides' changes to a piece can't both be kept. */
  private findContradiction(match: Match): string | undefined {
    const { base } = match;
    const pieces = listSidePieces(match);
    if (this.layout.isMovedApart(match)) return 'was put in a different place on each side';
    if (base === undefined) return undefined;

    // Renaming a heading looks the same as moving all its entries to a new section.
    const isRefiled = (piece: Piece): boolean => piece.parent?.title !== base.parent?.title;
    const hasTwoHeadings = match.ours?.parent?.title !== match.theirs?.parent?.title;
    const isMoved = pieces.some((piece) => this.matches.isFiledBy(piece));
    if (base.kind === 'entry' && pieces.length === 2 && pieces.every(isRefiled) && hasTwoHeadings && isMoved)
      return 'was moved out of a section that the other side renamed';

    const isChanged = (piece: Piece): boolean => piece.text !== base.text || this.matches.isFiledBy(piece);
    if (!pieces.every(isChanged)) return undefined;
    const isReformatted = (piece: Piece): boolean => removeFormatting(piece.text) === removeFormatting(base.text);
    if (!isMoved && pieces.every(isReformatted)) return undefined;
    if (pieces.length === 1) return 'was deleted on one side, and changed or moved on the other';
    const isUncertain = match.isGuess === true && base.kind === 'entry';
    return isUncertain ? 'has no ID, and seems to have been changed on both sides' : undefined;
  }

  /** Whether both sides have a heading that is in conflict. Markers around it couldn't say what happens to its section. */
  private splitsSection(): boolean {
    return [...this.conflicts.keys()].some(({ ours, theirs }) => ours?.kind === 'heading' && theirs !== undefined);
  }

  /** Whether a piece would end up under other headings than the side that added or moved it chose. */
  private isMisfiled({ match, piece, path, conflictSides, isUnderConflict }: Placement): boolean {
    if (conflictSides !== undefined) return false;
    if (isUnderConflict) return true;
    // What seems to be a rewording may be an addition.
    const mayBeNew = (own: Piece): boolean => match.isGuess === true && own.title !== match.base?.title;
    const filedPieces = listSidePieces(match).filter((own) => this.matches.isFiledBy(own) || mayBeNew(own));
    return piece.kind !== 'text' && filedPieces.some((own) => own.path !== path);
  }

  private mergeText(match: Match): string {
    const base = match.base?.text;
    const [ours = '', theirs = ours] = listSidePieces(match).map(({ text }) => text);
    const text = pickChangedSide(base, ours, theirs) ?? mergeTask(base ?? '', ours, theirs);
    if (text !== undefined) return text;

    const lineMerge = this.lineMerges.get(match) ?? this.mergeLines(base ?? '', ours, theirs);
    this.lineMerges.set(match, lineMerge);
    return lineMerge.text;
  }

  /**
   * Whether the text has exactly the planned entries, under the planned headings. New neighbors can change where an
   * entry ends, comment it out, or give its links another target.
   */
  private readsAsPlanned(text: string, placements: readonly Placement[]): boolean {
    const planned = placements.filter(({ piece }) => piece.kind === 'entry');
    const entries = splitIntoPieces(this.type, text).filter(({ kind }) => kind === 'entry');
    if (entries.length !== planned.length) return false;

    return planned.every(({ match, path }, index) => {
      const merged = entries[index];
      if (merged?.text !== this.mergeText(match) || merged.path !== path) return false;
      const [ours, theirs = ours] = listSidePieces(match).map(({ entry }) => entry?.content);
      const content = pickChangedSide(match.base?.entry?.content, ours, theirs);
      return content === undefined || content === merged.entry?.content;
    });
  }
}

const BOM = '\uFEFF';

const mapVersions = <T, U>(versions: ThreeVersions<T>, map: (version: T) => U): ThreeVersions<U> => ({
  base: map(versions.base),
  ours: map(versions.ours),
  theirs: map(versions.theirs),
});

/**
 * Merges two versions of a file.
 * @returns `undefined` if the changes contradict each other in a way that concerns more than single entries
 */
export function mergeContext(
  type: EntryType,
  versions: ThreeVersions<string>,
  mergeLines: MergeLines,
  markerSize = DEFAULT_MARKER_SIZE,
): MergeResult | undefined {
  const files = mapVersions(versions, (text) =>
    splitIntoPieces(type, toLf(text.startsWith(BOM) ? text.slice(1) : text)),
  );
  const result = new FileMerge(type, files, mergeLines, markerSize).run();
  if (result === undefined) return undefined;

  const mergeSetting = (isSet: (text: string) => boolean): boolean => {
    const { base, ours, theirs } = mapVersions(versions, isSet);
    return ours === base ? theirs : ours;
  };
  const text = mergeSetting((version) => version.includes('\r\n')) ? result.text.replaceAll('\n', '\r\n') : result.text;
  return { ...result, text: mergeSetting((version) => version.startsWith(BOM)) ? BOM + text : text };
}
