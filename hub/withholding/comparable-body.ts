/**
 * Reduces an entry to its "body": what it says, apart from its title, status, place and formatting. An erased or hidden
 * entry is recognized by its body when it returns under another ID.
 *
 * Hubs store hashes of the result, so after a change to it, they no longer recognize what was erased before.
 */

import { classifyFieldName } from '../../core/documents/records/formats/field-names';
import { outlineRecord, replaceSpans } from '../../core/documents/records/writing/outline';
import { locateStatuses } from '../../core/documents/records/writing/status-style';
import { getTitle } from '../../core/model/entry/entry';
import { RULE_SETTINGS_START } from '../../core/model/entry/entry-kind';
import { PLACEHOLDER_TEXT } from '../../core/model/entry/shared-versions';
import type { Span } from '../../core/model/fields/fields';
import { parseEntryText } from '../../core/model/fields/parse';
import { parseRecordContent } from '../../core/model/fields/record-content';
import { reduceLine } from './comparable-lines';

const HEADING = /^ {0,3}#{1,6}\s/;

/** The fields that change while an entry says the same, or that unrelated entries have in common. */
const OMITTED_FIELDS = [
  'status',
  'date',
  'confirmed',
  'not confirmed',
  'replaces',
  'about',
  'questions',
  'source',
  'record',
  'copied from',
];
const OMITTED_RECORD_FIELDS = ['title', 'date'];

/** @param spans may overlap */
function omitSpans(text: string, spans: readonly Span[]): string {
  const cuts: (Span & { readonly text: string })[] = [];
  let offset = 0;
  for (const { start, end } of spans.toSorted((a, b) => a.start - b.start)) {
    if (end <= offset) continue;
    cuts.push({ start: Math.max(start, offset), end, text: '' });
    offset = end;
  }
  return replaceSpans(text, cuts);
}

function readDocumentBody(document: string): string {
  const outline = outlineRecord(document);
  const facts = outline.fields.filter(({ name }) => OMITTED_RECORD_FIELDS.includes(classifyFieldName(name) ?? ''));
  const spans = [...facts, ...locateStatuses(outline)].map((field) => (field.form === 'column' ? field : field.line));
  return omitSpans(document, spans);
}

function readEntryBody(content: string): string {
  const { findAll } = parseEntryText(content);
  const spans = OMITTED_FIELDS.flatMap((key) => findAll(key)).map(({ span }) => span);
  return omitSpans(content, [{ start: 0, end: getTitle(content).length }, ...spans]);
}

/** An entry without prose, such as most tasks or an unfilled template, says all that it says in its title. */
function reduceProse(title: string, body: string): string {
  const lines = body.split('\n');
  const hasProse = lines.some((line) => !HEADING.test(line) && reduceLine(line) !== '');
  if (!hasProse) return reduceLine(title);
  // With a colon, a heading such as `## Context` is dropped like the label of an entry's field.
  return lines.map((line) => reduceLine(HEADING.test(line) ? `${line}:` : line)).join('');
}

/** @returns an empty string if the entry has nothing by which to recognize it */
export function reduceBody(content: string): string {
  if (content === PLACEHOLDER_TEXT) return '';
  const record = parseRecordContent(content);
  if (record !== undefined) return reduceProse(record.title, readDocumentBody(record.document));

  const settingsStart = content.lastIndexOf(RULE_SETTINGS_START);
  if (settingsStart === -1) return reduceProse(getTitle(content), readEntryBody(content));

  // A rule's settings start with its name and its file. The others stay exact, because a pattern is mostly punctuation.
  const prose = content.slice(0, settingsStart);
  const settings = content.slice(settingsStart + RULE_SETTINGS_START.length).split('\n');
  return [reduceProse(getTitle(prose), readEntryBody(prose)), ...settings.slice(2)].join('\n');
}
