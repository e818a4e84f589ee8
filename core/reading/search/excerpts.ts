/** Extracts fields and short plain-text excerpts from an entry's text, in linear time. */

import { splitRecord } from '../../documents/records/formats/decision-record';
import { classifyFieldName, normalizeFieldName } from '../../documents/records/formats/field-names';
import { addFieldHeadings } from '../../documents/records/formats/inferred-headings';
import { findHeadings } from '../../documents/records/formats/section-tree';
import { hasStatedSummary, readStatedSummary } from '../../documents/records/summary';
import { getTitle } from '../../model/entry/entry';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { omitFields } from '../../model/fields/edit';
import { isBookkeepingField } from '../../model/fields/field-table';
import { parseEntryText } from '../../model/fields/parse';
import { toPlainText, MAX_CONVERTED_CHARS, toPlainLine } from '../../model/fields/plain';
import {
  listPageFields,
  parseRecordContent,
  type RecordContent,
  replaceDocument,
  splitDocument,
  toPageMarkdown,
} from '../../model/fields/record-content';
import { nameOptions } from './chosen-option';
import { removeLineLabel } from './field-labels';
import { findOpening, startsWithLabel } from './opening';

/** Returns a status for a short label. A successor doesn't fit in it, so that is shown as a link among the fields. */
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
  const text = parseEntryText(content);
  const bodyFields = text.fields.filter(({ span }) => span.start >= start);
  const leadingText = content.slice(start, bodyFields[0]?.span.start).trim();

  const [paragraph] = text.findAll('status');
  const statusField = bodyFields.find(({ span }) => span.start === paragraph?.span.start);
  const status = statusField && shortenStatus(statusField.value.split('\n\n', 1)[0] ?? '');

  const shownFields = bodyFields.filter((field) => field !== statusField || field.value !== status);
  const fields = shownFields.map(({ name, value }) => ({ name, text: value }));
  return { status, fields: leadingText === '' ? fields : [{ name: '', text: leadingText }, ...fields] };
}

/** The fields that best summarize an entry. */
const CONCLUSION_FIELDS = ['decision', 'lesson'];
const HEADING = /^ {0,3}#{1,6} /m;

const MAX_PASSAGE_CHARS = 200;
const MAX_OPENING_CHARS = 300;
const MAX_SUMMARY_CHARS = 400;

/** Returns the first words of a text with sections, up to a heading. */
function selectLead(text: string): string {
  if (!HEADING.test(text)) return text;
  const headings = findHeadings(text);
  const sections = headings.map(({ end }, index) => text.slice(end, headings[index + 1]?.start));
  return [text.slice(0, headings[0]?.start), ...sections].find((lead) => lead.trim() !== '') ?? text;
}

/** Cuts a text that is too long after a whole word, unless it is in a script without spaces. */
function cutAtLength(text: string, maxLength: number): string {
  const line = toSingleLine(text, maxLength);
  return text.length <= maxLength ? line : line.replace(/[.,;:]? \S{0,30}…$/, '…');
}

type Shortener = (text: string, maxLength: number) => string;

function readOpening(title: string, body: string, shorten: Shortener): string {
  const opening = findOpening(body) ?? '';
  return normalizeFieldName(opening) === normalizeFieldName(title) ? '' : shorten(opening, MAX_OPENING_CHARS);
}

/** Sums a document up by its decision or summary section, or else by its first paragraph. */
const summarizeDocument = (title: string, body: string, shorten: Shortener): string =>
  readStatedSummary(title, splitRecord(`# Title\n${body}`)) || readOpening(title, body, shorten);

/** Unless a record has a decision or summary section, its stored summary is a guess, or comes from its front matter. */
function summarizeRecord({ title, summary, document }: RecordContent, shorten: Shortener): string {
  if (document.trim() === '') return summary;
  const { frontMatter, body } = splitDocument(document);
  const text = addFieldHeadings(body);
  const record = splitRecord(`# Title\n${text}`);
  if (!hasStatedSummary(record)) return readOpening(title, text, shorten);
  const stated = frontMatter === '' ? summary : readStatedSummary(title, record);
  if (stated !== '') return stated;

  // The decision only repeats the title, so give the reason, however short it is.
  const context = record.parts.find(({ name }) => classifyFieldName(name) === 'context')?.text ?? '';
  return readOpening(title, text, shorten) || shorten(toPlainText(selectLead(context)), MAX_OPENING_CHARS);
}

function removeFrontMatter(content: string): string {
  const title = getTitle(content);
  const { frontMatter, body } = splitDocument(content.slice(title.length).trimStart());
  return frontMatter === '' ? content : `${title}\n\n${body.trimStart()}`;
}

/** Returns a one-line summary that doesn't repeat the entry's title. */
export function extractSummary(content: string, shorten: Shortener = cutAtLength): string {
  const toSummaryLine = (text: string, getDocument: () => string, maxLength: number): string =>
    shorten(nameOptions(text, getDocument), maxLength);
  const record = parseRecordContent(content);
  if (record !== undefined)
    return toSummaryLine(toPlainText(summarizeRecord(record, shorten)), () => record.document, MAX_SUMMARY_CHARS);

  const { raw, fields } = parseEntryText(removeFrontMatter(content.slice(0, MAX_CONVERTED_CHARS)));
  const title = getTitle(raw);
  const contentFields = fields.filter(({ key, span }) => span.start > 0 && !isBookkeepingField(key));
  const listValues = (name: string): string[] =>
    contentFields.filter(({ key }) => key === name).map(({ value }) => value);
  const plainTitle = toPlainLine(title).toLowerCase();
  /** Takes the first text that doesn't just repeat the title. */
  const takeFirst = (texts: readonly string[]): string | undefined => {
    const summary = texts
      .map((text) => toPlainText(selectLead(text)))
      .find((text) => text !== '' && !text.toLowerCase().startsWith(plainTitle));
    return summary && toSummaryLine(summary, () => raw, MAX_PASSAGE_CHARS);
  };
  const conclusion = takeFirst(CONCLUSION_FIELDS.flatMap(listValues));
  if (conclusion !== undefined) return conclusion;

  const shortMetadata = fields.filter(
    ({ key, span, value }) => span.start > 0 && isBookkeepingField(key) && !value.includes('\n'),
  );
  const body = omitFields(raw, shortMetadata).slice(title.length);
  const contexts = listValues('context');
  const isDocument = HEADING.test(body) || (contexts.length === 0 && body.length > MAX_SUMMARY_CHARS);
  if (isDocument || (contexts.length === 0 && startsWithLabel(body))) {
    const summary = toPlainText(summarizeDocument(title, body, shorten));
    if (isDocument || summary !== '') return toSummaryLine(summary, () => raw, MAX_SUMMARY_CHARS);
  }

  // A short note is its own summary.
  const texts = [
    ...contexts,
    raw.slice(title.length, fields.find(({ span }) => span.start > 0)?.span.start),
    // An author's own label, such as "Supersedes", is part of what the field says.
    ...contentFields.map(({ value, span }) => value && removeLineLabel(raw.slice(span.start, span.end))),
  ];
  return takeFirst(texts) ?? '';
}

/** Returns a record with its summary in place of its document, for a preview. */
export function toSummaryContent(content: string): string | undefined {
  const record = parseRecordContent(content);
  return record && replaceDocument(content, summarizeRecord(record, cutAtLength));
}
