/** Splits a `.context` file into the units that are merged: entries, headings, and the text between them. */

import { findLineSpans } from '../../base/blocks';
import type { EntryType } from '../entry/entry';
import type { Span } from '../fields/fields';
import { isSeparator } from './entry-bounds';
import { removeFormatting } from './formatting';
import type { ContextEntry } from './model';
import { buildOutline, filterWithinSpan, getHeadingText, type Outline } from './outline';
import { buildDocument, getEntryHeading, hasHeadingEntries } from './parse';

export interface Piece {
  /** `text` is one line, or a whole code block or comment. */
  readonly kind: 'entry' | 'heading' | 'text';
  readonly text: string;
  /** An entry's heading without its marks, or a section's in a form that no formatter changes. Otherwise, the text. */
  readonly title: string;
  readonly entry: ContextEntry | undefined;
  /** The heading level, or `BODY_LEVEL`. */
  readonly level: number;
  /** The heading that the piece is directly under. */
  readonly parent: Piece | undefined;
  /** The titles of all headings that the piece is under. */
  readonly path: string;
  readonly index: number;
  /** The blank lines and separators around the piece. */
  readonly gapBefore: string;
  readonly gapAfter: string;
}

type PieceSpan = Span & Pick<Piece, 'kind' | 'title' | 'entry' | 'level'>;

/** The level of a piece that doesn't start with a heading, and so ends no section. */
const BODY_LEVEL = 7;

export const extendPath = (path: string, title: string): string => `${path}${title}\n`;

/** Lists the pieces in a range that has no entries. Each line is one, so that both sides can add rows to an index. */
function listOtherSpans(type: EntryType, text: string, outline: Outline, range: Span): PieceSpan[] {
  const blocks = filterWithinSpan(outline.blocks, range).filter(({ depth, end }) => depth === 0 && end <= range.end);
  const blocksByStart = new Map(blocks.map((block) => [block.start, block]));
  const spans: PieceSpan[] = [];
  for (const [start, lineEnd] of findLineSpans(text, range.start, range.end)) {
    const line = text.slice(start, lineEnd);
    if (start < (spans.at(-1)?.end ?? 0) || line.trim() === '' || isSeparator(line)) continue;

    const block = blocksByStart.get(start);
    const isFileTitle = block === outline.headings[0] && block?.level === 1;
    // Between decisions or learnings, `---` is a separator and doesn't underline a heading.
    if (block?.kind === 'heading' && !isFileTitle && !(block.isSetext && hasHeadingEntries(type))) {
      const title = removeFormatting(`# ${getHeadingText(text, block)}`);
      spans.push({ kind: 'heading', start, end: block.end, title, entry: undefined, level: block.level });
      continue;
    }
    const end = block?.kind === 'code' || block?.kind === 'html' ? block.end : lineEnd;
    spans.push({ kind: 'text', start, end, title: text.slice(start, end), entry: undefined, level: BODY_LEVEL });
  }
  return spans;
}

function listSpans(type: EntryType, text: string): PieceSpan[] {
  const outline = buildOutline(text);
  const levelsByStart = new Map(outline.headings.map(({ start, level }) => [start, level]));
  const spanLists: PieceSpan[][] = [];
  let offset = 0;
  for (const entry of buildDocument(type, text, outline).entries) {
    const level = levelsByStart.get(entry.span.start) ?? BODY_LEVEL;
    spanLists.push(listOtherSpans(type, text, outline, { start: offset, end: entry.span.start }));
    spanLists.push([{ ...entry.span, kind: 'entry', title: getEntryHeading(entry), entry, level }]);
    offset = entry.span.end;
  }
  spanLists.push(listOtherSpans(type, text, outline, { start: offset, end: text.length }));
  return spanLists.flat();
}

/** @param text has LF line endings and no BOM. Joining the pieces and their gaps reproduces it. */
export function splitIntoPieces(type: EntryType, text: string): readonly Piece[] {
  const spans = listSpans(type, text);
  const pieces: Piece[] = [];
  let openHeading: Piece | undefined;
  for (const [index, { start, end, ...span }] of spans.entries()) {
    while (openHeading !== undefined && openHeading.level >= span.level) openHeading = openHeading.parent;
    const piece: Piece = {
      ...span,
      text: text.slice(start, end),
      parent: openHeading,
      path: openHeading === undefined ? '' : extendPath(openHeading.path, openHeading.title),
      index,
      gapBefore: text.slice(spans[index - 1]?.end ?? 0, start),
      gapAfter: text.slice(end, spans[index + 1]?.start),
    };
    pieces.push(piece);
    if (piece.kind === 'heading') openHeading = piece;
  }
  return pieces;
}
