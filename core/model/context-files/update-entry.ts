/** Changes parts of an entry in its file's text, and preserves all other text. */

import { removeColorCodes } from '../../base/color-codes';
import { HubError } from '../../base/errors';
import type { Span } from '../fields/fields';
import { renderLabel } from '../fields/labels';
import { OUTCOME_NAME } from '../fields/outcome';
import { parseEntryText } from '../fields/parse';
import { type ParsedText, parseText } from './add-inputs';
import { findHiddenTextProblems } from './diagnose';
import { applySplice, applySplices, closeEntry, detectLineEnding, setTaskState } from './insert';
import { getBodyIndent, type MetadataFields, setMetadataFields } from './metadata-fields';
import type { ContextEntry, TaskState } from './model';
import { moveHeadingsDown } from './nest-body';
import { hasHeadingEntries } from './parse';
import { removeOldTitleCopy } from './replace-entry';
import { separateStatus } from './separate-status';

export interface Correction {
  readonly oldText: string;
  readonly newText: string;
}

export interface PartEdit {
  readonly fields: MetadataFields;
  readonly state?: TaskState | undefined;
  readonly correction?: Correction | undefined;
  /** One line. */
  readonly outcome?: string | undefined;
}

interface EntryInText {
  readonly source: ParsedText;
  readonly entry: ContextEntry;
}

/**
 * Locates `searchText` within an entry. Differences in whitespace are ignored, because the text that agents see is
 * wrapped and indented differently from the file.
 */
function findUniqueSpan(searchText: string, text: string, { span }: ContextEntry): Span {
  const escapedText = searchText.trim().replaceAll(/[\\^$.*+?()[\]{}|/]/g, String.raw`\$&`);
  const pattern = new RegExp(escapedText.replaceAll(/\s+/g, String.raw`\s+`), 'gu');
  const matches = escapedText === '' ? [] : [...text.slice(span.start, span.end).matchAll(pattern)];

  const [firstMatch] = matches;
  if (firstMatch === undefined) throw new HubError('bad_data', 'The entry does not contain this text.');
  if (matches.length > 1)
    throw new HubError(
      'bad_data',
      `The entry contains this text ${matches.length} times. Include more of the surrounding text.`,
    );

  const start = span.start + firstMatch.index;
  return { start, end: start + firstMatch[0].length };
}

/** Counts the Markdown constructs, such as unclosed code fences, that hide subsequent text from the parser. */
const countHiddenTextProblems = ({ document, text, outline }: ParsedText): number =>
  findHiddenTextProblems(document, text, outline).length;

const BOUNDARY_PROBLEM = 'This text would end the entry early or merge it with the next one.';

/** Parses the file's new text, and finds the entry in it again by where it starts. */
function reparse({ source, entry }: EntryInText, text: string): EntryInText {
  if (text === source.text) return { source, entry };
  const newSource = parseText(entry.type, text);
  const newEntry = newSource.document.entries.find(({ span }) => span.start === entry.span.start);
  if (newEntry === undefined) throw new HubError('bad_data', BOUNDARY_PROBLEM);
  return { source: newSource, entry: newEntry };
}

/** Keeps a heading or a rule in the corrected text from ending the entry, and a section from changing its stage. */
function keepTogether({ source: { text }, entry: { type, span } }: EntryInText, markdown: string): string {
  const [heading, marker] = /^(#+).*/.exec(markdown) ?? [];
  if (!hasHeadingEntries(type) || heading === undefined || marker === undefined) return markdown;
  const body = moveHeadingsDown(markdown.slice(heading.length), marker.length);
  const nested = heading + separateStatus(body, text.slice(span.start, span.end).replace(/.*/, ''));
  const closed = closeEntry(type, nested, text.slice(0, span.start), text.slice(span.end));
  return nested + closed.slice(nested.length).replaceAll('\n', detectLineEnding(text));
}

/** Replaces a passage of an entry, and checks that the entry still ends where it should. */
function correctText(original: EntryInText, { oldText, newText }: Correction): EntryInText {
  const { source, entry } = original;
  const span = findUniqueSpan(oldText, source.text, entry);
  const indent = getBodyIndent(entry.type, source.text, entry);
  const lines = removeColorCodes(newText).trim().split(/\r?\n/);
  const indentedLines = lines.map((line, index) => (index === 0 || line === '' ? line : indent + line));

  const textAbove = source.text.slice(entry.span.start, span.start);
  const textBelow = source.text.slice(span.end, entry.span.end);
  const markdown = keepTogether(original, textAbove + indentedLines.join(detectLineEnding(source.text)) + textBelow);
  const corrected = reparse(original, applySplice(source.text, { span: entry.span, text: markdown }));

  const keepsBoundaries =
    corrected.source.document.entries.length === source.document.entries.length &&
    countHiddenTextProblems(corrected.source) === countHiddenTextProblems(source);
  if (!keepsBoundaries || corrected.entry.id !== entry.id) throw new HubError('bad_data', BOUNDARY_PROBLEM);
  return reparse(corrected, removeOldTitleCopy(corrected.source.text, entry, corrected.entry));
}

/** Adds a paragraph, so that a field with the same name, which the author may have written, stays. */
function addOutcome(original: EntryInText, outcome: string): EntryInText {
  const { source, entry } = original;
  const paragraph = getBodyIndent(entry.type, source.text, entry) + renderLabel(OUTCOME_NAME) + ` ${outcome}`;
  const span = { start: entry.span.end, end: entry.span.end };
  const text = detectLineEnding(source.text).repeat(2) + paragraph;
  const updated = reparse(original, applySplice(source.text, { span, text }));
  if (parseEntryText(updated.entry.content).fields.at(-1)?.name !== OUTCOME_NAME)
    throw new HubError('bad_data', 'The entry ends in a code block or a comment, so an outcome would not be seen.');
  return updated;
}

/**
 * Corrects a passage, sets a task's state, sets fields and adds an outcome, in that order.
 * @returns the file and the entry after the change
 * @throws HubError `bad_data` if the text to correct doesn't occur exactly once, or the entry's boundaries would change
 */
export function updateEntry(original: EntryInText, { fields, state, correction, outcome }: PartEdit): EntryInText {
  let current = correction === undefined ? original : correctText(original, correction);
  if (state !== undefined && current.entry.state !== state) {
    const { text } = current.source;
    current = reparse(current, applySplice(text, setTaskState(text, current.entry, state)));
  }
  const { text } = current.source;
  current = reparse(current, applySplices(text, setMetadataFields(text, current.entry, fields)));
  return outcome === undefined ? current : addOutcome(current, outcome);
}
