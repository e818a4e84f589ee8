/**
 * Checks the text for a new decision record, and decides whether it is a whole document or has to go into the template.
 */

import { scanBlocks } from '../../base/blocks';
import { HubError } from '../../base/errors';
import { classifyFieldName } from '../../documents/records/formats/field-names';
import { outlineRecord, escapeInline, replaceSpans, setField } from '../../documents/records/writing/outline';
import { findSection } from '../../documents/records/writing/section-roles';
import type { Neighbor } from '../../documents/records/writing/style';
import { type NewRecord, takeStatus } from '../../documents/records/writing/template';
import { readOwnTitle, hasOwnHead, removeNumber } from '../../documents/records/writing/whole-document';
import { checkCompleteness, cleanInput, readInputParts } from '../../model/context-files/entry-input';
import type { EntryInput } from '../../model/context-files/model';
import { isBookkeepingField } from '../../model/fields/field-table';
import type { Change, NewEntry } from './change';

/**
 * Returns the input as a whole document, if it has its own head, has a "Decision" section, or consists of several
 * sections.
 * @returns undefined if the text needs the template, as a reason or an extra section does
 */
function readDocument(input: EntryInput, source: NewEntry['source']): EntryInput | undefined {
  const { body: cleanedText = '' } = cleanInput({ ...input, body: source?.text ?? input.body });
  const outline = outlineRecord(cleanedText);
  const isTitleFromText = source?.hasTitle === true;
  if (hasOwnHead(outline, isTitleFromText)) {
    const context = [input.fields['context'], source?.message].filter(Boolean).join('\n\n');
    return {
      ...input,
      title: isTitleFromText ? (readOwnTitle(outline) ?? '') : input.title,
      body: outline.text,
      fields: { ...input.fields, context },
    };
  }

  const body = input.body ?? '';
  // The stand-in title makes the body's headings read as sections.
  const { sections } = outlineRecord(`# Title\n\n${body}`);
  if (findSection(sections, 'decision') !== undefined) return input;

  const hasNoProseFields = Object.keys(input.fields).every(isBookkeepingField);
  const startsWithHeading = /^\s*#/.test(body);
  return hasNoProseFields && startsWithHeading && sections.length > 1 ? input : undefined;
}

/** @throws HubError `invalid` */
export function readRecordInput({
  entry,
  formatLabel = String,
  isUnfinished = false,
}: Change<'add record'>): Pick<NewRecord, 'title' | 'fields' | 'body' | 'isDocument'> {
  const input = { ...entry, type: 'decision', id: '', date: '', fields: entry.fields ?? {} } as const;
  const document = readDocument(input, entry.source);

  // In a text without headings, labels such as "Context:" become fields. A text with headings stays as it is.
  const hasHeadings = /^##? /m.test(input.body ?? '');
  const needsLabelsRead = document === undefined && !hasHeadings;
  const cleanedInput = cleanInput(needsLabelsRead ? readInputParts(input) : (document ?? input));
  const { title, fields, body: text = '' } = cleanedInput;

  // An unfinished record may lack a body, so the check uses its title as the body.
  checkCompleteness({ ...cleanedInput, isWholeText: false, ...(isUnfinished && { body: title }) }, formatLabel);

  const blocks = [text, ...Object.values(fields)].flatMap(scanBlocks);
  if (blocks.some((block) => 'isClosed' in block && !block.isClosed))
    throw new HubError(
      'invalid',
      'The text has an unclosed code block or comment, which would hide the sections after it. Close it.',
    );

  if (document !== undefined) return { title, fields, body: text, isDocument: true };
  const { body, status } = takeStatus(text);
  return { title, body, fields: { ...(status && { status }), ...fields } };
}

/**
 * Gives a whole document the title that was passed with it, so that its heading agrees with its file's name.
 * @returns undefined if it has that title already, or none, in which case it gets one when it is written
 */
export function retitleDocument(
  document: string,
  title: string,
  neighbors: readonly Neighbor[],
): { readonly text: string; readonly oldTitle: string } | undefined {
  const outline = outlineRecord(document);
  const oldTitle = readOwnTitle(outline);
  if (oldTitle === undefined) return undefined;
  const oldWords = removeNumber(oldTitle, neighbors).replaceAll(/\s+/g, ' ').trim();
  if (oldWords === title || oldWords === escapeInline(title)) return undefined;

  const edits = outline.fields
    .filter(({ name, form }) => form === 'front matter' && classifyFieldName(name) === 'title')
    .map((field) => setField(field, title));
  if (outline.title?.name === oldTitle) {
    const start = outline.title.heading.textStart;
    edits.push({ start, end: start + oldTitle.length, text: escapeInline(title) });
  }
  return { text: replaceSpans(document, edits), oldTitle };
}
