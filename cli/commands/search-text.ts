/** Formats the results of `ctx search` for people. */
import { describeHit, DETAILED_RESULTS } from '../../core/search/passage';
import type { Hit } from '../../core/search/rank';
import type { EntryView } from '../../core/view/entry-view';
import {
  fitToWidth,
  formatRow,
  measureWidth,
  type RowPart,
  type TerminalStyle,
  wrapParts,
} from '../common/terminal-style';
import { escapeLine, toSingleLine } from '../../core/entry/untrusted-text';
import type { GuideView } from '../../core/guides/guide';
import { isGuideHit, type MixedHit } from '../../core/search/guide-hits';
import { findGuidePassage } from '../../core/search/guide-passage';

const INDENT = '    ';
/** Longer lines are hard to read. */
const MAX_WIDTH = 120;
/** The command, the notices and the next prompt need lines too. */
const RESERVED_ROWS = 5;
const MIN_TITLE_WIDTH = 20;

function formatExcerpts(excerpts: readonly string[], position: number, style: TerminalStyle): string {
  const texts = excerpts.filter(Boolean);
  const width = Math.min(style.width, MAX_WIDTH) - INDENT.length;
  if (position >= DETAILED_RESULTS)
    return texts.map((text) => formatRow([[INDENT + fitToWidth(text, width), 'dim']], style)).join('');
  const lines =
    style.width === Infinity
      ? texts
      : texts.flatMap((text, index) => wrapParts([[text, index === 0 ? undefined : 'dim']], { ...style, width }));
  return lines.map((line) => `${INDENT}${line}\n`).join('');
}

function formatEntryExcerpts(hit: Hit<EntryView>, position: number, style: TerminalStyle): string {
  const [first = '', ...others] = describeHit(hit, position);
  return formatExcerpts([`${hit.via === 'meaning' ? '(related) ' : ''}${first}`.trimEnd(), ...others], position, style);
}

/** The place is never cut off, because people click and copy it. If it doesn't fit, it goes on its own line. */
function formatGuide(hit: Hit<GuideView>, position: number, style: TerminalStyle): string {
  const { passage, line } = findGuidePassage(hit, position);
  const project = `${escapeLine(hit.entry.project)}  `;
  const title = toSingleLine(hit.entry.title);
  const place = `${escapeLine(hit.entry.id)}:${line}`;
  const label: RowPart[] = [
    [project, 'cyan'],
    ['guide  ', 'dim'],
  ];
  const room = style.width - measureWidth(`${project}guide    ${place}`);
  const rows =
    room >= Math.min(measureWidth(title), MIN_TITLE_WIDTH)
      ? formatRow([...label, [`${fitToWidth(title, room)}  `], [place, 'yellow']], style)
      : formatRow([...label, [title]], style) + formatRow([[INDENT], [place, 'yellow']], { ...style, width: Infinity });
  return rows + formatExcerpts([passage], position, style);
}

/**
 * @param titleRows the lines that name each of the entries
 * @param screenRows if set, the results that would push the best one off the screen are left out
 */
export function formatResults(
  hits: readonly MixedHit<EntryView>[],
  titleRows: readonly string[],
  style: TerminalStyle,
  screenRows = Infinity,
): string[] {
  const results: string[] = [];
  let freeRows = screenRows - RESERVED_ROWS;
  const countRows = (text: string): number => text.split('\n').length - 1;
  let entryCount = 0;
  for (const [position, hit] of hits.entries()) {
    const titleRow = isGuideHit(hit) ? '' : (titleRows[entryCount++] ?? '');
    const format = (detail: number): string =>
      isGuideHit(hit) ? formatGuide(hit, detail, style) : titleRow + formatEntryExcerpts(hit, detail, style);
    const detailed = format(position);
    // On a small screen, a few brief results help more than a second passage.
    const result = position > 0 && countRows(detailed) > freeRows / 2 ? format(DETAILED_RESULTS) : detailed;
    freeRows -= countRows(result);
    if (freeRows < 0 && position >= DETAILED_RESULTS) break;
    results.push(result);
  }
  return results;
}
