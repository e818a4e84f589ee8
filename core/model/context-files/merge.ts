/**
 * Merges two versions of a `.context` file entry by entry when Git's line-based merge produces a conflict. The merge
 * preserves entries that either side added, as well as edits to adjacent entries.
 */

import { findLineSpans } from '../../base/blocks';
import type { EntryType } from '../entry/entry';
import { compareNewestFirst, type DatedEntry } from '../entry/entry-time';
import type { Span } from '../fields/fields';
import { parseIdComment } from './comments';
import { parseHeadingDate } from './entry-headings';
import { toLf } from './fields';
import { hasHeadingEntries, getEntryHeading, parseContext } from './parse';

interface MergeResult {
  readonly text: string;
  /** False if the text contains conflict markers that need manual resolution. */
  readonly isClean: boolean;
}

/** Performs a three-way line merge of one entry, adding conflict markers where needed. */
export type MergeLines = (base: string, ours: string, theirs: string) => MergeResult;

/** The unit of the merge: an entry, or one line outside the entries. */
interface Piece {
  /** Identifies the piece across all versions of the file. */
  readonly key: string;
  readonly text: string;
  readonly isEntry: boolean;
  /** Blank lines and the separator between this piece and the next one. */
  readonly gap: string;
  /** The key of the next piece, or `undefined` for the last one. */
  readonly nextKey: string | undefined;
}

/** Splits text into entries and the lines between them. Joining the pieces and their gaps reproduces the text. */
function splitIntoPieces(type: EntryType, text: string): readonly Piece[] {
  const pieceSpans: (Span & { readonly key: string; readonly isEntry: boolean })[] = [];
  const countsByLabel = new Map<string, number>();
  const addPiece = (label: string, { start, end }: Span, isEntry: boolean): void => {
    const occurrence = (countsByLabel.get(label) ?? 0) + 1;
    countsByLabel.set(label, occurrence);
    pieceSpans.push({ key: `${occurrence} ${label}`, start, end, isEntry });
  };

  /**
   * Turns each line outside an entry into a separate piece. This lets both sides add rows to the same index, for
   * example.
   */
  const addLinePieces = (startOffset: number, endOffset: number): void => {
    for (const [start, end] of findLineSpans(text, startOffset, endOffset)) {
      const line = text.slice(start, end);
      if (line.trim() !== '' && !/^\s*---\s*$/.test(line)) addPiece(`text ${line}`, { start, end }, false);
    }
  };

  let offset = 0;
  for (const entry of parseContext(type, text).entries) {
    addLinePieces(offset, entry.span.start);
    addPiece(entry.id === undefined ? `heading ${getEntryHeading(entry)}` : `id ${entry.id}`, entry.span, true);
    offset = entry.span.end;
  }
  addLinePieces(offset, text.length);

  return pieceSpans.map(({ key, start, end, isEntry }, index) => {
    const nextPiece = pieceSpans[index + 1];
    const gap = text.slice(end, nextPiece?.start);
    return { key, text: text.slice(index === 0 ? 0 : start, end), isEntry, gap, nextKey: nextPiece?.key };
  });
}

/** Returns the text from the side that changed, or `undefined` if the two sides made different changes. */
function pickChangedSide(base: string | undefined, ours: string, theirs: string): string | undefined {
  if (ours === theirs || theirs === base) return ours;
  return ours === base ? theirs : undefined;
}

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

/** Reads the ID and the date that an entry is sorted by. The ID is in its first or second line. */
function toDatedEntry({ text }: Piece): DatedEntry {
  const [firstLine = '', secondLine = ''] = text.split(/[\r\n]+/, 2);
  const idComment = parseIdComment(firstLine) ?? parseIdComment(secondLine);
  return { id: idComment?.id, date: parseHeadingDate(text.replace(/^#+ /, '')) };
}

/**
 * Inserts a new piece after the piece that preceded it on the side that added it. If several new entries follow the
 * same piece, the newest comes first.
 */
function insertPiece(
  pieces: Piece[],
  piece: Piece,
  previousKey: string | undefined,
  isNew: (piece: Piece) => boolean,
): void {
  let index = previousKey === undefined ? 0 : pieces.findIndex(({ key }) => key === previousKey) + 1;
  for (
    let nextPiece = pieces[index];
    nextPiece !== undefined && nextPiece.isEntry && isNew(nextPiece);
    nextPiece = pieces[++index]
  ) {
    const newEntry = toDatedEntry(piece);
    if (newEntry.date !== undefined && compareNewestFirst(newEntry, toDatedEntry(nextPiece)) <= 0) break;
  }
  pieces.splice(index, 0, piece);
}

/** Joins pieces. Newly adjacent pieces get the same gap that the file uses between other entries. */
function joinPieces(pieces: readonly Piece[], ourPieces: readonly Piece[], type: EntryType): string {
  const existingGap = ourPieces.find((piece, index) => piece.isEntry && ourPieces[index + 1]?.isEntry === true)?.gap;
  const entryGap = existingGap ?? (hasHeadingEntries(type) ? '\n\n---\n\n' : '\n');
  const getGapAfter = (piece: Piece, nextPiece: Piece | undefined): string => {
    // The separator below the last entry tells its text from the file's footer.
    const endsLastEntry = piece.isEntry && (nextPiece === undefined ? piece.nextKey === undefined : !nextPiece.isEntry);
    if (endsLastEntry && piece.gap.includes('---')) return piece.gap;
    if (nextPiece === undefined) return ourPieces.at(-1)?.gap ?? '\n';
    if (piece.nextKey === nextPiece.key) return piece.gap;
    if (piece.isEntry !== nextPiece.isEntry) return '\n\n';
    return piece.isEntry ? entryGap : '\n';
  };
  return pieces.map((piece, index) => piece.text + getGapAfter(piece, pieces[index + 1])).join('');
}

/** Whether the joined text has exactly the entries that its pieces have on their own. */
function areEntriesIntact(type: EntryType, pieces: readonly Piece[], text: string): boolean {
  const listEntryTexts = (markdown: string): string[] =>
    parseContext(type, markdown).entries.map(({ span }) => markdown.slice(span.start, span.end));
  const expectedEntries = pieces.filter(({ isEntry }) => isEntry).flatMap((piece) => listEntryTexts(piece.text));
  const mergedEntries = listEntryTexts(text);
  return (
    expectedEntries.length === mergedEntries.length &&
    expectedEntries.every((entryText, index) => entryText === mergedEntries[index])
  );
}

/**
 * Merges two versions of a file.
 * @returns `undefined` if both sides changed text outside entries, or if an entry would be split
 */
export function mergeContext(
  type: EntryType,
  versions: { readonly base: string; readonly ours: string; readonly theirs: string },
  mergeLines: MergeLines,
): MergeResult | undefined {
  const indexPieces = (text: string): ReadonlyMap<string, Piece> =>
    new Map(splitIntoPieces(type, toLf(text)).map((piece) => [piece.key, piece]));
  const basePieces = indexPieces(versions.base);
  const ourPieces = indexPieces(versions.ours);
  const theirPieces = indexPieces(versions.theirs);

  // A line's text is its key, so an edited line looks deleted and added. Two different edits can't be merged.
  const joinAddedLineKeys = (side: ReadonlyMap<string, Piece>): string =>
    [...side.values()]
      .filter(({ key, isEntry }) => !isEntry && !basePieces.has(key))
      .map(({ key }) => key)
      .join('\n');
  const isLineChangedOnBothSides = [...basePieces.values()].some(
    ({ key, isEntry }) => !isEntry && !ourPieces.has(key) && !theirPieces.has(key),
  );
  if (isLineChangedOnBothSides && joinAddedLineKeys(ourPieces) !== joinAddedLineKeys(theirPieces)) return undefined;

  // Start with our pieces, and merge their edits into them.
  const pieces: Piece[] = [];
  let isClean = true;
  for (const piece of ourPieces.values()) {
    const basePiece = basePieces.get(piece.key);
    const theirPiece = theirPieces.get(piece.key);
    if (theirPiece === undefined) {
      // If one side deleted a piece and the other edited it, keep the edit.
      if (basePiece?.text !== piece.text) pieces.push(piece);
      continue;
    }

    const versionTexts = [basePiece?.text ?? '', piece.text, theirPiece.text] as const;
    let text = pickChangedSide(basePiece?.text, piece.text, theirPiece.text) ?? mergeTask(...versionTexts);
    if (text === undefined) {
      const lineMerge = mergeLines(...versionTexts);
      isClean &&= lineMerge.isClean;
      text = lineMerge.text;
    }
    pieces.push({ ...piece, text });
  }

  // Add the pieces that only they have: new ones, and those that they edited and we deleted.
  const isOnlyOurs = ({ key }: Piece): boolean => !basePieces.has(key) && !theirPieces.has(key);
  const keptKeys = new Set(pieces.map(({ key }) => key));
  let previousKey: string | undefined;
  for (const piece of theirPieces.values()) {
    const isAdded = !ourPieces.has(piece.key) && basePieces.get(piece.key)?.text !== piece.text;
    if (isAdded) insertPiece(pieces, piece, previousKey, isOnlyOurs);
    if (isAdded || keptKeys.has(piece.key)) previousKey = piece.key;
  }

  // Joining pieces can change where an entry ends, so check that each one still reads as it did.
  const text = joinPieces(pieces, [...ourPieces.values()], type);
  const isIntact = areEntriesIntact(type, pieces, text);
  if (isClean && !isIntact) return undefined;
  return { text: versions.ours.includes('\r\n') ? text.replaceAll('\n', '\r\n') : text, isClean };
}
