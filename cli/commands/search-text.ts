/** Formats the results of `ctx search` for people. */
import { describeHit, DETAILED_RESULTS } from '../../core/search/passage';
import type { Hit } from '../../core/search/rank';
import type { EntryView } from '../../core/view/entry-view';
import { fitToWidth, formatRow, type TerminalStyle, wrapParts } from '../common/terminal-style';

const INDENT = '    ';
/** Longer lines are hard to read. */
const MAX_WIDTH = 120;
/** The command, the notices and the next prompt need lines too. */
const RESERVED_ROWS = 5;

function formatExcerpts(hit: Hit<EntryView>, position: number, style: TerminalStyle): string {
  const [first = '', ...others] = describeHit(hit, position);
  const texts = [`${hit.via === 'meaning' ? '(related) ' : ''}${first}`.trimEnd(), ...others].filter(Boolean);
  const width = Math.min(style.width, MAX_WIDTH) - INDENT.length;
  if (position >= DETAILED_RESULTS)
    return texts.map((text) => formatRow([[INDENT + fitToWidth(text, width), 'dim']], style)).join('');
  const lines =
    style.width === Infinity
      ? texts
      : texts.flatMap((text, index) => wrapParts([[text, index === 0 ? undefined : 'dim']], { ...style, width }));
  return lines.map((line) => `${INDENT}${line}\n`).join('');
}

/**
 * @param titleRows the lines that name each result
 * @param screenRows if set, the results that would push the best one off the screen are left out
 */
export function formatResults(
  hits: readonly Hit<EntryView>[],
  titleRows: readonly string[],
  style: TerminalStyle,
  screenRows = Infinity,
): string[] {
  const results: string[] = [];
  let freeRows = screenRows - RESERVED_ROWS;
  const countRows = (text: string): number => text.split('\n').length - 1;
  for (const [position, hit] of hits.entries()) {
    const format = (detail: number): string => (titleRows[position] ?? '') + formatExcerpts(hit, detail, style);
    const detailed = format(position);
    // On a small screen, a few brief results help more than a second passage.
    const result = position > 0 && countRows(detailed) > freeRows / 2 ? format(DETAILED_RESULTS) : detailed;
    freeRows -= countRows(result);
    if (freeRows < 0 && position >= DETAILED_RESULTS) break;
    results.push(result);
  }
  return results;
}
