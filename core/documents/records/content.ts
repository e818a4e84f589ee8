/**
 * Writes a decision record as the text of an entry, which is how it is shared. `parseRecordContent` reads it back.
 *
 * The text has the title, then fields such as `**Status**: accepted`, then the whole document as a quotation, and last
 * the file's path as `**Source**`.
 */

import { AUTHOR_SEPARATOR, DOCUMENT_LABEL } from '../../model/fields/record-content';
import { formatReference, formatSupersededStatus } from '../../model/lifecycle/references';
import type { DecisionRecord, RecordLocation } from './record';

/** Everything after which a pattern's `^` matches. */
const LINE_BREAK = /\r\n|[\n\r\u2028\u2029]/;

const toLine = (text: string): string => text.split(LINE_BREAK).join(' ').trim();

const formatPaths = (paths: readonly string[]): string =>
  paths
    .filter((path) => !path.includes('`'))
    .map((path) => `\`${path}\``)
    .join(', ');

/** Puts a backslash before a title that would be read as a field (`**Note**: …`) or as the start of a code block. */
const escapeTitle = (title: string): string => title.replace(/^(?=\*\*[^*]+(?:\*\*\s*[::]|[::]\s*\*\*)|```|~~~)/, '\\');

/** Rewrites the forms that have a special meaning in a status: an entry's ID in parentheses, and "Retired, because". */
const escapeStatus = (status: string): string =>
  status.replaceAll(/\(([\w.:/-]+)\)/g, '[$1]').replace(/^Retired, because/, 'Retired: because');

/** @param getId returns the ID of another record's entry */
export function formatRecordContent(record: DecisionRecord, getId: (location: RecordLocation) => string): string {
  const [successor] = record.replacedBy;
  const fields = {
    Status: successor ? formatSupersededStatus({ id: getId(successor) }) : escapeStatus(toLine(record.status ?? '')),
    Replaces: record.replaces.map((location) => formatReference({ id: getId(location) })).join('; '),
    About: formatPaths(record.about),
    Record: record.label ?? '',
    Date: record.date ?? '',
    Authors: record.authors.join(AUTHOR_SEPARATOR),
    Decision: record.summary,
    Links: formatPaths(record.links),
  };

  const paragraphs = [escapeTitle(toLine(record.title) || toLine(record.path))];
  for (const [name, value] of Object.entries(fields)) {
    const line = toLine(value);
    if (line !== '') paragraphs.push(`**${name}**: ${line}`);
  }

  const quotedLines = record.document.split(LINE_BREAK).map((line) => (line === '' ? '>' : `> ${line}`));
  paragraphs.push([DOCUMENT_LABEL, ...quotedLines].join('\n'), `**Source**: ${toLine(record.path)}`);
  return paragraphs.join('\n\n').replaceAll('\0', '\uFFFD').toWellFormed();
}

/** Lists a record's entry text, and then the text for each of its `formerReadings`. */
export function listRecordContents(
  record: DecisionRecord,
  getId: (location: RecordLocation) => string,
): readonly [string, ...string[]] {
  const { formerReadings = [] } = record;
  return [
    formatRecordContent(record, getId),
    ...formerReadings.map((reading) => formatRecordContent({ ...record, ...reading }, getId)),
  ];
}
