/** Extracts fields and short plain-text excerpts from an entry's text, in linear time. */
import { removeFenceLines } from '../../core/base/code-fence';
import { scanBlocks } from '../../core/base/blocks';
import { toFieldKey, findFields } from '../../core/markdown/fields';
import { getTitle } from '../../core/entry/entry';
import { maskOptionStatuses } from '../../core/entry/option-statuses';
import { stripInlineMarkdown, toSingleLine } from '../../core/entry/untrusted-text';
import type { EntryField } from '../../core/protocol/web-api';
import type { TermFinder } from '../../core/search/query';
import { createLineFilter } from '../../core/search/snippet';

/** Splits an entry into fields. No text is omitted, because users rely on this view to review what agents read. */
export function parseEntryFields(content: string) {
  const title = getTitle(content);
  // The heading truncates a long title, so keep the full title in the body.
  const start = toSingleLine(title).endsWith('…') ? 0 : title.length;
  const opaqueBlocks = scanBlocks(content).filter(({ kind }) => kind === 'code' || kind === 'html');
  const fieldMatches = findFields(content, { start, end: content.length }, opaqueBlocks);
  const leadingText = content.slice(start, fieldMatches[0]?.span.start ?? content.length).trim();
  const namedFields = fieldMatches.map(({ name, value }) => ({ name, text: value }));
  const { maskedText } = maskOptionStatuses(content);
  const statusIndex = fieldMatches.findIndex(
    ({ name, span }) => toFieldKey(name) === 'status' && maskedText.startsWith(`**${name}`, span.start),
  );
  const statusField = namedFields[statusIndex];
  const status = statusField?.text.split('\n\n', 1)[0];
  // A reference doesn't fit in the short status, so it stays in the fields, where it becomes a link.
  const shortStatus = status !== undefined && /^Superseded by .*\)/.test(status) ? 'Superseded' : status;
  const displayedStatus = shortStatus === undefined ? undefined : toSingleLine(toPlainText(shortStatus), 40);
  const fields = [{ name: '', text: leadingText }, ...namedFields].filter(
    (field) => field.name + field.text !== '' && (field !== statusField || field.text !== displayedStatus),
  );
  return { status: displayedStatus, fields };
}

/** The number of characters at the start of an entry that are searched for an excerpt. */
const MAX_SCANNED_CHARS = 16 * 1024;
/** The fields that best summarize an entry. */
const SUMMARY_FIELDS = ['decision', 'lesson', 'context'];

/** Strips Markdown syntax and field labels, for display in a list. */
function toPlainText(markdown: string): string {
  const unlabeledText = markdown.slice(0, MAX_SCANNED_CHARS).replaceAll(/^\*\*[^*\n]{1,60}(?::\*\*|\*\*:)/gm, '');
  const text = removeFenceLines(unlabeledText)
    .replaceAll(/^[ \t]*(?:[-*+>]|#{1,6}|\d{1,9}[.)])[ \t]+/gm, '')
    .replaceAll(/!?\[([^\][]*)\]\([^()]*\)/g, '$1')
    .replaceAll(/(?<![\w\]`])!?\[([^\][]+)\]\[[^\][]*\]/g, '$1');
  return stripInlineMarkdown(text).replace(/^[\s:]+/, '');
}

const MAX_PASSAGE_CHARS = 200;
/** The number of characters shown before the first match. */
const LEAD_CHARS = 30;

/** Returns a one-line summary that doesn't repeat the entry's title. */
export function extractSummary(content: string): string {
  const { fields } = parseEntryFields(content.slice(0, MAX_SCANNED_CHARS));
  const getRank = ({ name }: EntryField): number =>
    (SUMMARY_FIELDS.indexOf(toFieldKey(name)) + SUMMARY_FIELDS.length + 1) % (SUMMARY_FIELDS.length + 1);
  const title = getTitle(content).toLowerCase();
  const texts = fields.toSorted((a, b) => getRank(a) - getRank(b)).map(({ text }) => toPlainText(text));
  return toSingleLine(texts.find((text) => !text.toLowerCase().startsWith(title)) ?? '', MAX_PASSAGE_CHARS);
}

/** Returns the body excerpt that matches the most query words. @param highlight splits text at the matching words */
export function extractPassage(
  content: string,
  findTerms: TermFinder,
  highlight: (text: string) => readonly string[],
): string {
  const lines = content.slice(getTitle(content).length).slice(0, MAX_SCANNED_CHARS).split('\n');
  const text = toPlainText(lines.filter(createLineFilter(content, findTerms)).join('\n'));
  let [bestLine, maxMatches] = ['', 0];
  for (const line of text.split('\n')) {
    const { length } = findTerms(line);
    if (length > maxMatches) [bestLine, maxMatches] = [line, length];
  }
  const start = text.indexOf(bestLine) + (highlight(bestLine)[0]?.length ?? 0);
  const passageStart = start <= LEAD_CHARS ? 0 : text.indexOf(' ', start - LEAD_CHARS) + 1;
  return `${passageStart === 0 ? '' : '… '}${toSingleLine(text.slice(passageStart), MAX_PASSAGE_CHARS)}`;
}
