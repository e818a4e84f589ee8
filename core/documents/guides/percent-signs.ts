/**
 * Tells the percent signs of prose from those of Obsidian's `%% … %%` and MyST's `% …` comments. Otherwise, the text
 * between `%%time` and a later `100%%` would be removed as a comment. Runs in linear time.
 */

import { scanBlocks } from '../../base/blocks';
import { blankLooseFence } from '../../base/code-fence';
import { findCodeRanges } from '../../model/context-files/comments';
import { isInside } from '../../model/context-files/outline';

/** Replaces a percent sign of the prose while comments are removed. A page can't have this character. */
const MASK = '\0';

/** One `%%` in the text. */
interface Marker {
  readonly index: number;
  /** Whether it follows whitespace or starts the text, and isn't the start of `%%{` or `%%%`. */
  readonly canOpen: boolean;
  /** Whether it may start a command's name, as in `%%time`. */
  readonly startsWord: boolean;
  /** A marker that starts a word closes a comment only if that word starts a sentence. */
  readonly canClose: boolean;
  /** Whether it looks like a percent sign, as in `100%%`, `%d%%` and `a%%20b`. */
  readonly isSign: boolean;
  readonly endsLine: boolean;
  readonly isInCode: boolean;
}

/** Jupyter's commands. A comment that starts with such a word must end on its line, or at the end of another. */
const CELL_MAGIC =
  /^%%(?:time|timeit|capture|bash|sh|script|sql|bigquery|writefile|html|javascript|js|latex|markdown|python\d?|R|prun|debug|cython|spark|configure)\b/;

function listMarkers(text: string): Marker[] {
  const code = findCodeRanges(blankLooseFence(text));
  return Array.from(text.matchAll(/%%/g), ({ index }) => {
    const before = text[index - 1] ?? '\n';
    const after = text.slice(index + 2, index + 4);
    // In `%%hidden%%shown`, the second marker ends a word too.
    const startsWord = /^[a-z]/i.test(after) && !/[\p{L}\p{N}\p{Pe}.!?]/u.test(before);
    return {
      index,
      canOpen: /\s/.test(before) && !/^[{%]/.test(after),
      startsWord,
      canClose: !startsWord || /^[A-Z][a-z]/.test(after),
      isSign: /(?:\d|%[a-z])%%|\S%%\d/.test(text.slice(Math.max(0, index - 2), index + 3)),
      endsLine: /^ ?(?:\n|$)/.test(after),
      isInCode: isInside(index, code),
    };
  });
}

/**
 * Whether a marker opens a comment. One that starts a word, as in `%%hidden` or `%%time`, does so only if the next
 * marker can be its end.
 * @param laterCount how many markers follow `next`. If the number is odd, one of them needs `next` as its partner.
 */
function opensComment(text: string, marker: Marker, next: Marker | undefined, laterCount: number): boolean {
  if (!marker.canOpen) return false;
  if (!marker.startsWord) return true;
  if (next === undefined || next.startsWord || (next.canOpen && laterCount % 2 === 1)) return false;

  const comment = text.slice(marker.index, next.index);
  return !CELL_MAGIC.test(comment) || !comment.includes('\n') || (next.canOpen && next.endsLine);
}

/** Returns the offsets of both signs of each `%%` that neither opens nor closes a comment. */
function findProseMarkers(text: string): number[] {
  if (!text.includes('%%')) return [];

  const markers = listMarkers(text);
  const isPartner = ({ index, isInCode, isSign }: Marker): boolean =>
    !isInCode && !isSign && !CELL_MAGIC.test(text.slice(index, index + 20));
  const outsideCode = markers.filter(({ isInCode }) => !isInCode);

  const offsets: number[] = [];
  /** The index in `outsideCode` of the next marker. */
  let position = 0;
  /** How many of the later markers could be one end of a comment. */
  let partnerCount = markers.filter(isPartner).length;
  let isOpen = false;
  for (const marker of markers) {
    if (!marker.isInCode) position++;
    if (isPartner(marker)) partnerCount--;

    const wasOpen: boolean = isOpen;
    if (wasOpen) isOpen = !marker.canClose;
    else isOpen = !marker.isInCode && opensComment(text, marker, outsideCode[position], partnerCount - 1);
    // A marker that changes nothing is prose.
    if (isOpen === wasOpen) offsets.push(marker.index, marker.index + 1);
  }
  return offsets;
}

/** Matches the lines that only look like a paragraph: MyST's markup, formulas, definitions, rows and template tags. */
const BLOCK_LINE = /^(?:%|\(.*\)=$|:::|:[\w-]+:|\||\+\+\+|\$\$$|\[[^[\]]+\]: |\{[%{].*\}$)/;
/** As in `% of requests`, or a table's header such as `% used | Action`. */
const PERCENT_PROSE = /% (?:of |.*\n[ |]*:?-+:? *\|)/y;

/** Returns the offsets of the `% ` lines that are prose. A comment starts a block, or follows a `BLOCK_LINE`. */
function findProseLines(text: string): number[] {
  if (!/^% /m.test(text)) return [];

  // Collect the starts of the paragraphs' lines that would be comments if they began with `% `.
  const commentStarts = new Set<number>();
  for (const { kind, start, end } of scanBlocks(blankLooseFence(text))) {
    const isSetext = kind === 'heading' && text[start] !== '#';
    if (kind !== 'paragraph' && !isSetext) continue;
    let offset = start;
    let isBlockStart = true;
    for (const line of text.slice(start, end).split('\n')) {
      PERCENT_PROSE.lastIndex = offset;
      const isProse: boolean =
        line.startsWith('% ') && (!isBlockStart || (offset === start && PERCENT_PROSE.test(text)));
      if (!isProse) commentStarts.add(offset);
      isBlockStart = !isProse && BLOCK_LINE.test(line.trim());
      offset += line.length + 1;
    }
  }

  return Array.from(text.matchAll(/^% /gm), ({ index }) => index).filter((index) => !commentStarts.has(index));
}

function mask(text: string, offsets: readonly number[]): string {
  if (offsets.length === 0) return text;
  const masked = new Set(offsets);
  return text.replaceAll('%', (sign, offset: number) => (masked.has(offset) ? MASK : sign));
}

/** Calls `removeComments` without the percent signs that belong to the prose, and then puts them back. */
export function sparePercentSigns(markdown: string, removeComments: (text: string) => string): string {
  const offsets = [...findProseMarkers(markdown), ...findProseLines(markdown)];
  return removeComments(mask(markdown, offsets)).replaceAll(MASK, '%');
}
