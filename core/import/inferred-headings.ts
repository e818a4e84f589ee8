/** Inserts implied headings into unstructured text so that it can be parsed into sections. No I/O. */
import { parseDatedText, type DatedText, findDate } from '../markdown/dates';
import { classifyFieldName } from './field-names';
import { splitTextLines } from './section-tree';
import { extractLead } from './titles';

const HEADING = /^(#{1,6})[ \t]+(\S.*)$/;
const MARKER = /^(?:[-*+]|\d{1,3}[.)])[ \t]+(?:\[[ xX]\][ \t]+)?/;
/** Matches an index item that links to a decision in another file. */
export const LINK_TO_FILE = /^\**\[[^\]]*\]\((?![a-z]+:|#)/i;
/** Matches the boilerplate that Roo Code puts at the top of a log. */
const NO_DECISION = /^log of updates/i;

interface Line {
  readonly text: string;
  readonly heading?: { readonly level: number; readonly part: string | undefined } | undefined;
  readonly marker: string;
  readonly dated?: DatedText | undefined;
}

const read = (text: string): readonly Line[] =>
  splitTextLines(text).map(({ text: line, isCode }) => {
    // Fast path: most lines start with whitespace or a lowercase letter.
    if (isCode || !/^[^\s\p{Ll}]/u.test(line)) return { text: line, marker: '' };
    const [, marks, title = ''] = HEADING.exec(line) ?? [];
    if (marks !== undefined)
      return { text: line, marker: '', heading: { level: marks.length, part: classifyFieldName(title) } };
    const [marker = ''] = MARKER.exec(line) ?? [];
    const said = line.slice(marker.length);
    const found = line.startsWith('#') || LINK_TO_FILE.test(said) ? undefined : parseDatedText(said);
    const isMeant = found !== undefined && (found.isApart || marker !== '') && !NO_DECISION.test(found.said);
    return { text: line, marker, dated: isMeant ? found : undefined };
  });

/**
 * Whether a section's dated lines are separate decisions rather than events in one decision's history, such as status
 * changes.
 */
function isLog(part: string | undefined, section: readonly Line[]): boolean {
  const dated = section.filter((line) => line.dated !== undefined);
  const [first] = dated;
  if (first === undefined || (part !== undefined && part !== 'decision')) return false;
  if (dated.length > 1 || part === 'decision') return dated.length > 1;
  // A single date at the end of a paragraph is the date the file was written.
  const above = section[section.indexOf(first) - 1]?.text ?? '';
  return first.marker !== '' || above.trim() === '' || /^\s|^[-*+]/.test(above);
}

/** Inserts a heading above each dated line or list item in a log, such as `[2025-05-02 09:12] - Use Redis`. */
export function withDecisionHeadings(text: string): string {
  const lines = read(text);
  const levels = lines.flatMap(({ heading }) => (heading?.part === undefined ? [] : [heading.level]));
  const partLevel = levels.reduce((least, level) => Math.min(least, level), 6);
  const found: string[] = [];
  const starts = lines.flatMap(({ heading }, at) => (at === 0 || heading !== undefined ? [at] : []));
  for (const [index, start] of starts.entries()) {
    const section = lines.slice(start, starts[index + 1]);
    const heading = section[0]?.heading;
    const level = heading === undefined ? 2 : heading.level >= partLevel ? partLevel : Math.min(6, heading.level + 1);
    const isSplit = isLog(heading?.part, section);
    const title = section[0]?.text ?? '';
    const above = section.slice(
      1,
      section.findIndex(({ dated }) => dated !== undefined),
    );
    // A heading with a date and text is itself a decision, so the dated lines below it become its siblings.
    const isDated = heading !== undefined && /\p{L}/u.test(title.replace(findDate(title)?.text ?? title, ''));
    const isBeside = isDated && above.some((line) => line.text.trim() !== '');
    let indent = 0;
    for (const { text: line, marker, dated } of section) {
      // An undated item among dated items is also a decision.
      if (isSplit && (dated !== undefined || (indent > 0 && marker !== '' && !LINK_TO_FILE.test(line)))) {
        indent = marker.length;
        const said = dated?.said ?? line.slice(indent);
        const day = dated === undefined ? '' : `${dated.date.text}: `;
        if (isBeside) found.push('', `${'#'.repeat(heading.level)} ${day}${extractLead(said) ?? said}`, '', said);
        else found.push('', `${'#'.repeat(level)} Decision`, '', `${day}${said}`);
      } else found.push(line.slice(Math.min(indent, line.search(/\S|$/))));
    }
  }
  return found.join('\n');
}

/** Converts field names that stand on their own line, such as `Status` above `Accepted`, to headings. */
export function withPartHeadings(text: string): string {
  const lines = read(text);
  const isAlone = ({ text: line }: Line, at: number): boolean =>
    [lines[at - 1], lines[at + 1]].every((each) => each === undefined || each.text.trim() === '') &&
    /^\p{L}[^.:|]{2,40}$/u.test(line) &&
    classifyFieldName(line) !== undefined;
  if (lines.some(({ heading }) => heading?.part !== undefined) || lines.filter(isAlone).length < 3) return text;
  let level = 1;
  return lines
    .map((line, at) => {
      level = line.heading?.level ?? level;
      return isAlone(line, at) ? `${'#'.repeat(Math.min(6, level + 1))} ${line.text}` : line.text;
    })
    .join('\n');
}
