/** Formats the results of `ctx search` for people. */

import { stripVTControlCharacters } from 'node:util';
import type { ProgramIo } from '../../../core/base/program-io';
import type { Catalog } from '../../../core/client/catalog/catalog';
import { type GuideView, listGuideDetails } from '../../../core/documents/guides/guide';
import { DEPRECATED_LABEL, describeFacts } from '../../../core/documents/guides/guide-facts';
import { formatWarning, getWarnings } from '../../../core/model/entry/entry-warnings';
import { formatOutcome } from '../../../core/model/entry/stage-notes';
import { escapeLine, toSingleLine, toTitleLine } from '../../../core/model/entry/untrusted-text';
import { findExcerpts, listEntryLines } from '../../../core/reading/search/entry-passage';
import { isGuideHit, listEntryHits, type MixedHit } from '../../../core/reading/search/guide-hits';
import { findGuidePassage } from '../../../core/reading/search/guide-passage';
import { DETAILED_RESULTS, listPassageLines } from '../../../core/reading/search/passage';
import type { PassageLine } from '../../../core/reading/search/passage-lines';
import type { Hit } from '../../../core/reading/search/rank';
import type { EntryQuery } from '../../../core/reading/view/entry-query';
import { type EntryView, isInCheckout } from '../../../core/reading/view/entry-view';
import { formatEntryRows, formatLabels, getCheckbox } from '../../common/entry-output';
import {
  fitToWidth,
  formatRow,
  getTerminalStyle,
  measureWidth,
  paint,
  type RowPart,
  TERMINAL_ROWS,
  type TerminalStyle,
  wrapParts,
} from '../../common/terminal-style';

const INDENT = '    ';
/** Longer lines are hard to read. */
const MAX_WIDTH = 120;
/** The rows of the screen that are left for the command, the notices and the next prompt. */
const RESERVED_ROWS = 5;
const MIN_HEADING_WIDTH = 30;
/** The rows that the shortest result takes: a blank line, the title, its location and a line of text. */
const MIN_RESULT_ROWS = 4;

type Result = MixedHit<EntryView>;

/** Wraps prose below the text of its list item. Code is left to the terminal, so that it can be copied in one piece. */
function wrapLine({ text, isCode }: PassageLine, style: TerminalStyle): string[] {
  if (isCode) return [paint(text, 'cyan', style)];
  if (style.width === Infinity) return [paint(text, undefined, style)];

  // The rows after the first are indented as far as the line's indentation and list marker reach.
  const [opening = ''] = /^ *(?:(?:-|\d+\.) )?/.exec(text) ?? [];
  const width = Math.min(style.width, MAX_WIDTH) - INDENT.length - opening.length;
  const rows = wrapParts([[text.slice(opening.length)]], { ...style, width });
  return rows.map((row, index) => (index === 0 ? opening : ' '.repeat(opening.length)) + row);
}

function formatLines(lines: readonly PassageLine[], style: TerminalStyle): string {
  const rows = lines.flatMap((line) => wrapLine(line, style));
  return rows.map((row) => `${INDENT}${row}\n`).join('');
}

function labelIfRelated({ via }: Pick<Hit<unknown>, 'via'>, lines: readonly PassageLine[]): readonly PassageLine[] {
  if (via !== 'meaning') return lines;
  const [first = { text: '', isCode: false }, ...others] = lines;
  // The label must not look like a part of a command.
  if (first.isCode) return [{ text: '(related)', isCode: false }, ...lines];
  return [{ ...first, text: `(related) ${first.text}`.trimEnd() }, ...others];
}

function listBody(hit: Hit<EntryView>, position: number): readonly PassageLine[] {
  const lines = labelIfRelated(hit, listEntryLines(findExcerpts(hit, position), position));
  const texts = lines.map(({ text }) => text);
  const outcome = formatOutcome(hit.entry, texts);
  return outcome === undefined ? lines : [...lines, { text: outcome, isCode: false }];
}

/** Formats a result's ID or path, and its details. The line is never cut off, because people click and copy it. */
const formatPlace = (place: string, details: readonly string[], style: TerminalStyle): string =>
  `${paint(place, 'yellow', style)}${paint(details.map((text) => ` · ${text}`).join(''), 'dim', style)}\n`;

/** Formats an entry as a result. The labels come before the title, so that a title can't push them out of view. */
function formatTerminalEntry(hit: Hit<EntryView>, id: string, position: number, style: TerminalStyle): string {
  const { entry } = hit;
  const { kind, origin, title, date } = entry;
  const details: string[] = [];
  if (origin !== undefined && !isInCheckout(entry) && !id.startsWith(`${origin}/`)) details.push(origin);
  details.push(kind);
  if (date !== undefined) details.push(date.slice(0, 'YYYY-MM-DD'.length));

  const titleParts: RowPart[] = [
    [formatLabels(entry), 'yellow'],
    [getCheckbox(entry) + toTitleLine(title), 'bold'],
  ];
  return [
    formatRow(titleParts, style),
    formatPlace(id, details, style),
    ...getWarnings(entry).map((warning) => formatRow([[INDENT + formatWarning(warning), 'yellow']], style)),
    formatLines(listBody(hit, position), style),
  ].join('');
}

function formatTerminalGuide(hit: Hit<GuideView>, position: number, style: TerminalStyle): string {
  const { headings, lines, line } = findGuidePassage(hit, position);
  const title = toSingleLine(hit.entry.title);
  const label = hit.entry.facts?.deprecated ? `[${DEPRECATED_LABEL}] ` : '';

  const room = Math.max(MIN_HEADING_WIDTH, style.width - measureWidth(`${label} · ${title}`));
  // Drop the outer headings until the rest fits, because the innermost one says the most.
  const paths = headings.map((_, index) => headings.slice(index).join(' › '));
  const heading = paths.find((path) => measureWidth(path) <= room) ?? fitToWidth(paths.at(-1) ?? '', room);
  const titleParts: RowPart[] =
    heading === '' || heading === title ? [[title, 'bold']] : [[heading, 'bold'], [` · ${title}`]];

  const details = [...listGuideDetails({ changed: hit.entry.changed }), ...describeFacts(hit.entry.facts)];
  return (
    formatRow([[label, 'yellow'], ...titleParts], style) +
    formatPlace(`${escapeLine(hit.entry.id)}:${line}`, details, style) +
    formatLines(labelIfRelated(hit, lines), style)
  );
}

const countRows = (text: string, { width }: TerminalStyle): number =>
  stripVTControlCharacters(text)
    .split('\n')
    .slice(0, -1)
    .reduce((count, line) => count + Math.max(1, Math.ceil(measureWidth(line) / width)), 0);

/**
 * Formats as many results as fit on the screen. A result that takes too much of the remaining room is formatted as if
 * it ranked lower, which makes it shorter.
 * @param screenRows the results that would push the best one off the screen are left out
 */
function formatForTerminal(
  results: readonly Result[],
  ids: readonly string[],
  style: TerminalStyle,
  screenRows: number,
) {
  const texts: string[] = [];
  let freeRows = screenRows - RESERVED_ROWS;
  let entryCount = 0;
  for (const [position, result] of results.entries()) {
    const id = isGuideHit(result) ? '' : (ids[entryCount++] ?? '');
    const separator = position === 0 ? '' : '\n';
    const formatAtRank = (rank: number): string => {
      if (isGuideHit(result)) return separator + formatTerminalGuide(result, rank, style);
      return separator + formatTerminalEntry(result, id, rank, style);
    };

    // On a small screen, a few brief results help more than one long passage.
    const maxRows = position === 0 ? freeRows - 2 * MIN_RESULT_ROWS : freeRows / 2;
    let text = formatAtRank(position);
    for (let rank = position + 1; rank <= DETAILED_RESULTS && countRows(text, style) > maxRows; rank++)
      text = formatAtRank(rank);

    freeRows -= countRows(text, style);
    if (freeRows < 0 && position > 0) break;
    texts.push(text);
  }
  return texts;
}

function formatPipedGuide(hit: Hit<GuideView>, position: number, style: TerminalStyle): string {
  const passage = findGuidePassage(hit, position);
  const { project, title, id, changed, facts } = hit.entry;
  const row = `${escapeLine(project)}  guide  ${toSingleLine(title)}  ${escapeLine(id)}:${passage.line}\n`;
  const [factLine, dayLine] = [listGuideDetails({ facts }), listGuideDetails({ changed })].map((details) =>
    details.length === 0 ? '' : `${INDENT}(${details.join(' · ')})\n`,
  );
  return [row, factLine, formatLines(labelIfRelated(hit, listPassageLines(passage)), style), dayLine].join('');
}

/**
 * Scripts read the first line of each result, so piped output has a layout of its own.
 * @returns the text of each result that is to be shown
 */
export async function formatResults(
  catalog: Catalog,
  results: readonly Result[],
  query: EntryQuery,
  io: ProgramIo,
): Promise<string[]> {
  const style = getTerminalStyle(io);
  const entries = listEntryHits(results).map(({ entry }) => entry);
  if (io.stdoutIsTty) {
    const { stdoutRows = 0 } = io;
    const height = stdoutRows === 0 ? TERMINAL_ROWS : Math.min(stdoutRows, TERMINAL_ROWS);
    const screenRows = query.limit === undefined ? height : Infinity;
    const namedResults: Result[] = [];
    for (const result of results) {
      if (isGuideHit(result)) namedResults.push(result);
      else namedResults.push({ ...result, entry: await catalog.withUsableLabels(result.entry) });
    }
    return formatForTerminal(namedResults, await catalog.listShortIds(entries), style, screenRows);
  }

  const rows = await formatEntryRows(catalog, entries, query, io);
  return results.map((result, position) =>
    isGuideHit(result)
      ? formatPipedGuide(result, position, style)
      : (rows.shift() ?? '') + formatLines(listBody(result, position), style),
  );
}
