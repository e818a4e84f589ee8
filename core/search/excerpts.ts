/** Extracts fields and short plain-text excerpts from an entry's text, in linear time. */
import { scanBlocks } from '../base/blocks';
import { toFieldKey, isBookkeepingField } from '../text/labels';
import { findFields } from '../text/fields';
import { listPageFields, parseRecordContent, toPageMarkdown } from '../text/record-content';
import { parseEntryText } from '../text/parse';
import { getTitle } from '../entry/entry';
import { toSingleLine } from '../entry/untrusted-text';
import type { EntryField } from '../protocol/web-api';
import { MAX_SCANNED_CHARS, toPlainText } from './plain-text';

/** A reference doesn't fit in the short status, so it stays in the fields, where it becomes a link. */
const shortenStatus = (status: string): string =>
  /^Superseded by .*\)/.test(status) ? 'Superseded' : toSingleLine(toPlainText(status), 40);

/** Splits an entry into fields. No text is omitted, because users rely on this view to review what agents read. */
export function parseEntryFields(content: string) {
  const record = parseRecordContent(content);
  if (record !== undefined) {
    const fields = listPageFields(record).map((name) => ({ name, text: record.fields.get(name) ?? '' }));
    const status = record.fields.get('Status');
    return { status: status && shortenStatus(status), fields: [{ name: '', text: toPageMarkdown(record) }, ...fields] };
  }
  const title = getTitle(content);
  // The heading truncates a long title, so keep the full title in the body.
  const start = toSingleLine(title).endsWith('…') ? 0 : title.length;
  const opaqueBlocks = scanBlocks(content).filter(({ kind }) => kind === 'code' || kind === 'html');
  const fieldMatches = findFields(content, { start, end: content.length }, opaqueBlocks);
  const leadingText = content.slice(start, fieldMatches[0]?.span.start ?? content.length).trim();
  const namedFields = fieldMatches.map(({ name, value }) => ({ name, text: value }));
  const [ownStatus] = parseEntryText(content).findAll('status');
  const statusIndex = fieldMatches.findIndex(({ span }) => span.start === ownStatus?.span.start);
  const statusField = namedFields[statusIndex];
  const status = statusField?.text.split('\n\n', 1)[0];
  const displayedStatus = status && shortenStatus(status);
  const fields = [{ name: '', text: leadingText }, ...namedFields].filter(
    (field) => field.name + field.text !== '' && (field !== statusField || field.text !== displayedStatus),
  );
  return { status: displayedStatus, fields };
}

/** The fields that best summarize an entry. */
const SUMMARY_FIELDS = ['decision', 'lesson', 'context'];

const MAX_PASSAGE_CHARS = 200;
const MAX_SUMMARY_CHARS = 400;

/** Returns a one-line summary that doesn't repeat the entry's title. */
export function extractSummary(content: string): string {
  const record = parseRecordContent(content);
  if (record !== undefined) return toSingleLine(toPlainText(record.summary), MAX_SUMMARY_CHARS);
  const { fields } = parseEntryFields(content.slice(0, MAX_SCANNED_CHARS));
  const getRank = ({ name }: EntryField): number =>
    (SUMMARY_FIELDS.indexOf(toFieldKey(name)) + SUMMARY_FIELDS.length + 1) % (SUMMARY_FIELDS.length + 1);
  const title = getTitle(content).toLowerCase();
  const texts = fields
    .filter(({ name }) => !isBookkeepingField(toFieldKey(name)))
    .toSorted((a, b) => getRank(a) - getRank(b))
    .map(({ text }) => toPlainText(text));
  const summary = texts.find((text) => !text.toLowerCase().startsWith(title)) ?? '';
  // Emphasis may span several lines.
  const line = summary.slice(0, 10 * MAX_PASSAGE_CHARS).replaceAll(/\s+/g, ' ');
  return toSingleLine(line.replaceAll(/(?<![\w*/])\*\*(?![\s*/])([^*]+)\*\*/g, '$1'), MAX_PASSAGE_CHARS);
}

/** Like {@link extractSummary}, but drops a last sentence that doesn't fit. */
export function extractSentences(content: string): string {
  const summary = extractSummary(content);
  return (summary.endsWith('…') ? /^.{40,}[.!?](?= \p{Lu})/u.exec(summary)?.[0] : undefined) ?? summary;
}
