/** The parts of an entry's text: its fields, and short plain passages for lists. Linear in the length of the text. */
import { scanBlocks } from '../../core/markdown/blocks';
import { fieldKey, findFields } from '../../core/markdown/fields';
import { getTitle } from '../../core/entry/entry';
import { toSingleLine } from '../../core/entry/untrusted-text';
import type { EntryField } from '../../core/protocol/web-api';
import type { TermFinder } from '../../core/search/query';

/** Nothing of the text is left out, because people review here what agents read. */
export function parseEntryFields(content: string) {
  const title = getTitle(content);
  // A long title is cut above the entry.
  const start = toSingleLine(title).endsWith('…') ? 0 : title.length;
  const opaque = scanBlocks(content).filter(({ kind }) => kind === 'code' || kind === 'html');
  const found = findFields(content, { start, end: content.length }, opaque);
  const before = content.slice(start, found[0]?.span.start ?? content.length).trim();
  const named = found.map(({ name, value }) => ({ name, text: value }));
  const status = named.find(({ name }) => fieldKey(name) === 'status')?.text;
  const shown = status === undefined ? undefined : toSingleLine(plainText(status), 40);
  const fields = [{ name: '', text: before }, ...named].filter(
    ({ name, text }) => name + text !== '' && (fieldKey(name) !== 'status' || text !== shown),
  );
  return { status: shown, fields };
}

/** A passage is searched for only in this first part of an entry. */
const BEGINNING = 16 * 1024;
/** The fields that describe an entry best in one line. */
const TELLING = ['decision', 'lesson', 'context'];

/** Removes Markdown syntax and field names, for a line in a list. Everything else stays unchanged. */
function plainText(markdown: string): string {
  return markdown
    .slice(0, BEGINNING)
    .replaceAll(/^\*\*[^*\n]{1,60}(?::\*\*|\*\*:)/gm, '')
    .replaceAll(/^[ \t]*(?:[-*+>]|#{1,6}|\d{1,9}[.)])[ \t]+/gm, '')
    .replaceAll(/!?\[([^\][]*)\]\([^()]*\)/g, '$1')
    .replaceAll(/\*\*|__|`/g, '')
    .replace(/^[\s:]+/, '');
}

const PASSAGE = 200;
/** Number of characters shown before the first matching word. */
const LEAD = 30;

/** Describes an entry in one line that does not repeat its title. */
export function extractSummary(content: string): string {
  const { fields } = parseEntryFields(content.slice(0, BEGINNING));
  const rank = ({ name }: EntryField): number =>
    (TELLING.indexOf(fieldKey(name)) + TELLING.length + 1) % (TELLING.length + 1);
  const title = getTitle(content).toLowerCase();
  const texts = fields.toSorted((a, b) => rank(a) - rank(b)).map(({ text }) => plainText(text));
  return toSingleLine(texts.find((text) => !text.toLowerCase().startsWith(title)) ?? '', PASSAGE);
}

/** The passage below the title that has the most words of a query. @param marked splits a text at these words */
export function extractPassage(
  content: string,
  termsIn: TermFinder,
  marked: (text: string) => readonly string[],
): string {
  const text = plainText(content.slice(getTitle(content).length));
  let [best, most] = ['', 0];
  for (const line of text.split('\n')) {
    const { length } = termsIn(line);
    if (length > most) [best, most] = [line, length];
  }
  const start = text.indexOf(best) + (marked(best)[0]?.length ?? 0);
  const from = start <= LEAD ? 0 : text.indexOf(' ', start - LEAD) + 1;
  return `${from === 0 ? '' : '… '}${toSingleLine(text.slice(from), PASSAGE)}`;
}
