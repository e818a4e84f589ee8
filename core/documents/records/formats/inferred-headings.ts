/**
 * Inserts the headings that a text only implies, so that it can be split into sections. In a log, each dated line such
 * as `2025-05-02: Use Redis` gets the heading `## Decision`. In a record, a bare line `Status` becomes `## Status`.
 */

import { parseDatedText, type DatedText, findDate } from '../../../model/context-files/dates';
import { classifyFieldName } from './field-names';
import { splitTextLines } from './section-tree';
import { extractLeadingPhrase } from './titles';

const HEADING = /^(#{1,6})[ \t]+(\S.*)$/;
const LIST_ITEM_MARKER = /^(?:[-*+]|\d{1,3}[.)])[ \t]+(?:\[[ xX]\][ \t]+)?/;
/** Matches an index item that links to a decision in another file. */
export const LINK_TO_FILE = /^\**\[[^\]]*\]\((?![a-z]+:|#)/i;
/** Matches the boilerplate that Roo Code puts at the top of a log. */
const LOG_BOILERPLATE = /^log of updates/i;

interface Line {
  readonly text: string;
  readonly heading?: { readonly level: number; readonly fieldName: string | undefined } | undefined;
  /** The list marker that the line starts with, such as `- `, or ''. */
  readonly marker: string;
  /** Set if the line starts with a date, and looks like a decision. */
  readonly datedText?: DatedText | undefined;
}

const classifyLines = (text: string): readonly Line[] =>
  splitTextLines(text).map(({ text: line, isCode }) => {
    // Fast path: most lines start with whitespace or a lowercase letter.
    if (isCode || !/^[^\s\p{Ll}]/u.test(line)) return { text: line, marker: '' };

    const [, hashes, title = ''] = HEADING.exec(line) ?? [];
    if (hashes !== undefined)
      return { text: line, marker: '', heading: { level: hashes.length, fieldName: classifyFieldName(title) } };

    const [marker = ''] = LIST_ITEM_MARKER.exec(line) ?? [];
    const itemText = line.slice(marker.length);
    const datedText = line.startsWith('#') || LINK_TO_FILE.test(itemText) ? undefined : parseDatedText(itemText);
    const isDatedDecision =
      datedText !== undefined && (datedText.isSeparated || marker !== '') && !LOG_BOILERPLATE.test(datedText.remainder);
    return { text: line, marker, datedText: isDatedDecision ? datedText : undefined };
  });

/**
 * Whether a section's dated lines are separate decisions rather than events in one decision's history, such as status
 * changes.
 */
function isDecisionLogSection(fieldName: string | undefined, sectionLines: readonly Line[]): boolean {
  const datedLines = sectionLines.filter((line) => line.datedText !== undefined);
  const [firstDatedLine] = datedLines;
  if (firstDatedLine === undefined) return false;
  // In a section such as "Status", dated lines are events.
  if (fieldName !== undefined && fieldName !== 'decision') return false;
  if (datedLines.length > 1) return true;
  if (fieldName === 'decision') return false;

  // A single date at the end of a paragraph is the date the file was written.
  const lineAbove = sectionLines[sectionLines.indexOf(firstDatedLine) - 1]?.text ?? '';
  return firstDatedLine.marker !== '' || lineAbove.trim() === '' || /^\s|^[-*+]/.test(lineAbove);
}

/**
 * Copies a section to `outputLines`. If it is a log of dated lines, each of them gets a heading.
 * @param fieldLevel the highest level of the text's headings that name a field
 */
function addHeadingsToSection(sectionLines: readonly Line[], fieldLevel: number, outputLines: string[]): void {
  const heading = sectionLines[0]?.heading;
  const isDecisionLog = isDecisionLogSection(heading?.fieldName, sectionLines);

  // A new "Decision" heading goes one level below the section's heading, but no deeper than the other field headings.
  let level = 2;
  if (heading !== undefined) level = heading.level >= fieldLevel ? fieldLevel : Math.min(6, heading.level + 1);

  // A heading with a date and text is itself a decision, so the dated lines below it become its siblings.
  const headingLine = sectionLines[0]?.text ?? '';
  const isDatedHeading =
    heading !== undefined && /\p{L}/u.test(headingLine.replace(findDate(headingLine)?.text ?? headingLine, ''));
  const firstDatedIndex = sectionLines.findIndex(({ datedText }) => datedText !== undefined);
  const linesAbove = sectionLines.slice(1, firstDatedIndex);
  const shouldAddSiblings = isDatedHeading && linesAbove.some((line) => line.text.trim() !== '');

  // The width of the current decision's list marker. The lines that continue the item lose that much indentation.
  let indentWidth = 0;
  for (const { text: line, marker, datedText } of sectionLines) {
    // An undated item among dated items is also a decision.
    const isDecision =
      isDecisionLog && (datedText !== undefined || (indentWidth > 0 && marker !== '' && !LINK_TO_FILE.test(line)));
    if (!isDecision) {
      outputLines.push(line.slice(Math.min(indentWidth, line.search(/\S|$/))));
      continue;
    }

    indentWidth = marker.length;
    const itemText = datedText?.remainder ?? line.slice(indentWidth);
    const datePrefix = datedText === undefined ? '' : `${datedText.date.text}: `;
    if (shouldAddSiblings) {
      const title = extractLeadingPhrase(itemText) ?? itemText;
      outputLines.push('', `${'#'.repeat(heading.level)} ${datePrefix}${title}`, '', itemText);
    } else {
      outputLines.push('', `${'#'.repeat(level)} Decision`, '', `${datePrefix}${itemText}`);
    }
  }
}

/** Inserts a heading above each dated line or list item in a log, such as `[2025-05-02 09:12] - Use Redis`. */
export function addDecisionHeadings(text: string): string {
  const lines = classifyLines(text);

  let fieldLevel = 6;
  const sectionStarts: number[] = [];
  for (const [lineIndex, { heading }] of lines.entries()) {
    if (heading?.fieldName !== undefined) fieldLevel = Math.min(fieldLevel, heading.level);
    if (lineIndex === 0 || heading !== undefined) sectionStarts.push(lineIndex);
  }

  const outputLines: string[] = [];
  for (const [index, start] of sectionStarts.entries())
    addHeadingsToSection(lines.slice(start, sectionStarts[index + 1]), fieldLevel, outputLines);
  return outputLines.join('\n');
}

/** Converts field names that are alone on a line, such as `Status` above `Accepted`, to headings. */
export function addFieldHeadings(text: string): string {
  // Fast path: classifying the lines looks for a date in each.
  const shortLines = text.match(/^\p{L}[^.:|\n]{2,40}$/gmu) ?? [];
  if (shortLines.filter((line) => classifyFieldName(line) !== undefined).length < 3) return text;

  const lines = classifyLines(text);
  const isStandaloneFieldName = ({ text: line }: Line, lineIndex: number): boolean =>
    [lines[lineIndex - 1], lines[lineIndex + 1]].every(
      (neighbor) => neighbor === undefined || neighbor.text.trim() === '',
    ) &&
    /^\p{L}[^.:|]{2,40}$/u.test(line) &&
    classifyFieldName(line) !== undefined;
  const hasFieldHeadings = lines.some(({ heading }) => heading?.fieldName !== undefined);
  if (hasFieldHeadings || lines.filter(isStandaloneFieldName).length < 3) return text;

  // Each new heading goes one level below the last real one.
  let level = 1;
  return lines
    .map((line, lineIndex) => {
      level = line.heading?.level ?? level;
      return isStandaloneFieldName(line, lineIndex) ? `${'#'.repeat(Math.min(6, level + 1))} ${line.text}` : line.text;
    })
    .join('\n');
}
