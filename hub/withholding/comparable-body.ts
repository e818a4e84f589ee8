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
import { listCuts } from '../../core/model/fields/edit';
import type { Span } from '../../core/model/fields/fields';
import { readLabelKey } from '../../core/model/fields/labels';
import { parseEntryText } from '../../core/model/fields/parse';
import { parseRecordContent, splitDocument } from '../../core/model/fields/record-content';
import { reduceLine, removeUsualLabels } from './comparable-lines';

const HEADING = /^ {0,3}#{1,6}\s/;
const BULLET = /^[\s>]*[-*+]\s/;
const NUMBER = /^[\s>]*\d+[.)]\s/;
/** As in Markdown, only the number 1 starts a list within a paragraph. Any other is the end of a wrapped sentence. */
const NUMBERED_LIST = /(?:^[\s>]*\d+|\n[ \t>]*1)[.)]\s/;
/** Matches the folders in a link to a file, which change when a document is moved or copied. A URL has a colon. */
const LINK_FOLDERS = /(\]\(|\]: |(?:src|href)=["'])[^\s():"']*\//g;
const APPENDIX_START = '\n```yaml\n';
/** Captures the block's code, and a last line after it. */
const APPENDIX_REST = /^([^`]*)\n```(?:\n+(.+))?$/;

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

/** Puts front matter back at the top, where an entry that was made from a file has it as its last block. */
function restoreFrontMatter(text: string): string {
  const start = text.lastIndexOf(APPENDIX_START);
  if (start === -1 || splitDocument(text).frontMatter !== '') return text;
  const [, settings, lastLine] = APPENDIX_REST.exec(text.slice(start + APPENDIX_START.length).trimEnd()) ?? [];
  // The front matter's status follows the block. It is still there if the text has another status too.
  if (settings === undefined || (lastLine !== undefined && readLabelKey(lastLine) !== 'status')) return text;
  return `---\n${settings}\n---\n${text.slice(0, start)}`;
}

function omitEntryFields(content: string): string {
  const { findAll } = parseEntryText(content);
  const fields = OMITTED_FIELDS.flatMap((key) => findAll(key));
  const spans = listCuts(content, fields).map(({ span }) => span);
  return omitSpans(content, [{ start: 0, end: getTitle(content).length }, ...spans]);
}

function omitRecordFields(document: string): string {
  const outline = outlineRecord(document);
  const facts = outline.fields.filter(({ name }) => OMITTED_RECORD_FIELDS.includes(classifyFieldName(name) ?? ''));
  const spans = [...facts, ...locateStatuses(outline)].map((field) =>
    field.form === 'column' ? field : (field.part ?? field.line),
  );
  return omitSpans(document, spans);
}

/** Splits a paragraph into its headings and list items, each on one line, so that wrapping makes no difference. */
function unwrap(paragraph: string): string[] {
  const isNumbered = NUMBERED_LIST.test(paragraph);
  const items: string[][] = [];
  let isOpen = false;
  for (const line of paragraph.split('\n')) {
    const isHeading = HEADING.test(line);
    if (!isOpen || isHeading || BULLET.test(line) || (isNumbered && NUMBER.test(line))) items.push([]);
    items.at(-1)?.push(line);
    isOpen = !isHeading;
  }
  return items.map((lines) => lines.join(' '));
}

/**
 * An ADR can become an entry and the reverse, so both lose the facts of both. An entry without prose, such as most
 * tasks or an unfilled template, says all that it says in its title.
 * @param content starts with the title
 */
function reduceProse(content: string): string {
  const document = omitRecordFields(restoreFrontMatter(omitEntryFields(content).trimStart()));
  const lines = document
    .replaceAll(LINK_FOLDERS, '$1')
    .split(/\n[ \t>]*\n/)
    .flatMap(unwrap);
  const hasProse = lines.some((line) => !HEADING.test(line) && reduceLine(line) !== '');
  if (!hasProse) return reduceLine(getTitle(content));
  // With a colon, a heading such as `## Context` is dropped like the label of an entry's field.
  return lines.map((line) => reduceLine(removeUsualLabels(HEADING.test(line) ? `${line}:` : line))).join('');
}

/** @returns an empty string if the entry has nothing by which to recognize it */
export function reduceBody(content: string): string {
  if (content === PLACEHOLDER_TEXT) return '';
  const record = parseRecordContent(content);
  if (record !== undefined) return reduceProse(`${record.title}\n\n${record.document}`);

  const settingsStart = content.lastIndexOf(RULE_SETTINGS_START);
  if (settingsStart === -1) return reduceProse(content);

  // A rule's settings start with its name and its file. The others stay exact, because a pattern is mostly punctuation.
  const prose = content.slice(0, settingsStart);
  const settings = content.slice(settingsStart + RULE_SETTINGS_START.length).split('\n');
  return [reduceProse(prose), ...settings.slice(2)].join('\n');
}
