/** Finds the block quotes in a text. They repeat someone else's words, so they ask nothing and aren't previewed. */

import { scanBlocks } from '../../base/blocks';
import type { Span } from '../fields/fields';

/** Matches `[!NOTE]`. It turns a block quote into a callout, which has the writer's own words. */
export const CALLOUT_MARKER = /\[![a-z]{1,20}\][+-]?/i;
const CALLOUT_START = new RegExp(`^${CALLOUT_MARKER.source}`, 'i');
const BLANK_LINE = /\n[ \t]*\n/;

/** @returns the whole lines of each quotation, in order */
export function findQuotations(text: string): Span[] {
  if (!text.includes('>')) return [];

  const quotations: Span[] = [];
  let quote: { start: number; end: number } | undefined;
  for (const block of scanBlocks(text)) {
    if (block.kind === 'item') continue;
    // Only the markers of quotes and lists come before a block on its first line.
    const lineStart = text.lastIndexOf('\n', block.start) + 1;
    if (!text.slice(lineStart, block.start).includes('>')) {
      quote = undefined;
    } else if (quote !== undefined && !BLANK_LINE.test(text.slice(quote.end, lineStart))) {
      quote.end = block.end;
    } else {
      quote = { start: lineStart, end: block.end };
      if (!CALLOUT_START.test(text.slice(block.start, block.end))) quotations.push(quote);
    }
  }
  return quotations;
}
