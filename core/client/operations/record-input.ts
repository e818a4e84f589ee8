/** Checks the text for a new decision record, and tells a whole document from texts for the template. */

import { scanBlocks } from '../../base/blocks';
import { HubError } from '../../base/errors';
import { outlineRecord } from '../../documents/records/writing/outline';
import { findSection } from '../../documents/records/writing/section-roles';
import { type NewRecord, takeStatus } from '../../documents/records/writing/template';
import { readOwnTitle, hasOwnHead } from '../../documents/records/writing/whole-document';
import { checkCompleteness, cleanInput, readInputParts } from '../../model/context-files/entry-input';
import type { EntryInput } from '../../model/context-files/model';
import type { Change, NewEntry } from './change';

/** @returns undefined if the text needs the template, as a reason or an extra section does */
function readDocument(input: EntryInput, source: NewEntry['source']): EntryInput | undefined {
  const outline = outlineRecord(cleanInput({ ...input, body: source?.text ?? input.body }).body ?? '');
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

  const { sections } = outlineRecord(`# Title\n\n${input.body ?? ''}`);
  const standsAlone = Object.keys(input.fields).every((name) => name === 'status') && /^\s*#/.test(input.body ?? '');
  return findSection(sections, 'decision') !== undefined || (standsAlone && sections.length > 1) ? input : undefined;
}

/** @throws HubError `invalid` */
export function readRecordInput({
  entry,
  formatLabel = String,
  isUnfinished = false,
}: Change<'add record'>): Pick<NewRecord, 'title' | 'fields' | 'body' | 'isDocument'> {
  const input = { ...entry, type: 'decision', id: '', date: '', fields: entry.fields ?? {} } as const;
  const document = readDocument(input, entry.source);
  // A text with headings keeps its labels where they are.
  const cleanedInput = cleanInput(document ?? (/^##? /m.test(input.body ?? '') ? input : readInputParts(input)));
  const { title, fields, body: text = '' } = cleanedInput;
  checkCompleteness({ ...cleanedInput, isWholeText: false, ...(isUnfinished && { body: title }) }, formatLabel);
  if ([text, ...Object.values(fields)].flatMap(scanBlocks).some((block) => 'isClosed' in block && !block.isClosed))
    throw new HubError(
      'invalid',
      'The text has an unclosed code block or comment, which would hide the sections after it. Close it.',
    );

  if (document !== undefined) return { title, fields, body: text, isDocument: true };
  const { body, status } = takeStatus(text);
  return { title, body, fields: { ...(status && { status }), ...fields } };
}
