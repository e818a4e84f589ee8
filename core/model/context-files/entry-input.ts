/**
 * Parses, cleans and validates user or agent input to produce an {@link EntryInput}.
 *
 * `cleanInput` normalizes it, and `checkInput` rejects what is incomplete or wouldn't be read back as written. A "whole
 * text" is an input whose fields are still in its body, as when it comes from a file.
 */

import { findLineSpans, scanBlocks } from '../../base/blocks';
import { hasColorCodes, removeColorCodes } from '../../base/color-codes';
import { HubError } from '../../base/errors';
import { MAX_ID_LENGTH } from '../../base/limits';
import { type EntryType, isEntryId, normalizeContent } from '../entry/entry';
import { type UntrustedEntry, removeInvisible } from '../entry/untrusted-text';
import { listTemplateFields, listAskedFields, listTextFields } from '../fields/field-table';
import { renderField } from '../fields/labels';
import { removeReferenceTitles } from '../fields/reference-titles';
import { classifyStatusText } from '../fields/status';
import { readBodyFields, replaceFields } from './body-fields';
import { removeHtmlComments } from './comments';
import { hasExplanation } from './completeness';
import { findCommentedOutEntries, findCommentedOutItems, isSeparator } from './entry-bounds';
import { toInputFieldName, isPlaceholder, isUnfilled, toLf } from './fields';
import type { EntryInput } from './model';
import { nestInput } from './nest-body';
import { isInside, isOpaque, parseRegionMarker } from './outline';
import { hasHeadingEntries, parseContext } from './parse';
import { renderInput } from './render';
import { separateTags } from './tags';

/**
 * Control characters other than newlines and tabs. These characters aren't needed in Markdown and can be used to spoof
 * terminal output.
 */
const CONTROL_CHARACTERS = /[\u0000-\u0008\u000B\u000C\u000E-\u001F\u007F-\u009F\u2028\u2029]/g;

interface GivenText extends Pick<EntryInput, 'title' | 'body'> {
  readonly fields?: EntryInput['fields'] | undefined;
  /** The document that the other parts were read from. */
  readonly source?: { readonly text: string } | undefined;
}

/** Whether the text has color codes. Saving the entry removes them, so callers warn its author. */
export const losesColorCodes = ({ title, body = '', fields = {}, source }: GivenText): boolean =>
  [title, body, source?.text ?? '', ...Object.values(fields)].some(hasColorCodes);

/** Removes color codes and control characters, and normalizes line endings and surrounding whitespace. */
export const cleanText = (text: string): string =>
  normalizeContent(toLf(removeColorCodes(text).toWellFormed()).replaceAll(CONTROL_CHARACTERS, ''));

const collapseWhitespace = (text: string): string => text.replaceAll(/\s+/g, ' ').trim();

const emptyToUndefined = (text: string): string | undefined => (text === '' ? undefined : text);

/**
 * Splits an entry in its published form (docs/reference/protocol/entries.md#content) into its title and the text below,
 * as written.
 */
export function splitContent(content: string): { readonly title: string; readonly body: string | undefined } {
  const text = cleanText(content);
  const [title = ''] = text.split('\n', 1);
  return { title: collapseWhitespace(title), body: emptyToUndefined(normalizeContent(text.slice(title.length))) };
}

/**
 * Reads the fields of an entry in its published form, and the text above them. The order is lost and repeated labels
 * are joined, so never write an entry from the result.
 */
export function parseContent(
  type: EntryType,
  content: string,
): Pick<EntryInput, 'title' | 'fields'> & { readonly body: string | undefined } {
  const { title, body = '' } = splitContent(content);
  const bodyFields = readBodyFields(type, body);
  const fields = [...Map.groupBy(bodyFields, ({ name }) => toInputFieldName(name))].map(
    ([name, group]) => [name, group.map(({ value }) => value).join('\n\n')] as const,
  );
  const introduction = body.slice(0, bodyFields[0]?.span.start).trimEnd();
  return { title, fields: Object.fromEntries(fields), body: emptyToUndefined(introduction) };
}

const BLANK_LINE_OR_RULE = /^[ \t]*(?:-[ \t]*-[ \t]*-[-\t ]*)?$/;

/** Strips trailing horizontal rules, which would be parsed as entry separators. */
function stripTrailingRules(text: string): string {
  const lines = text.split('\n');
  while (lines.length > 1 && BLANK_LINE_OR_RULE.test(lines.at(-1) ?? '')) lines.pop();
  return lines.join('\n').trimEnd();
}

/** Normalizes an input's text and drops empty values. */
export function cleanInput(input: EntryInput): EntryInput {
  const { title, fields, body = '', section = '' } = input;
  const nonEmptyFields = Object.entries(fields)
    .map(([name, value]) => [toInputFieldName(name), stripTrailingRules(cleanText(value).trim())] as const)
    .filter(([, value]) => value !== '');
  return {
    ...input,
    title: collapseWhitespace(cleanText(title)),
    fields: Object.fromEntries(nonEmptyFields),
    body: emptyToUndefined(cleanText(body)),
    section: emptyToUndefined(collapseWhitespace(cleanText(section))),
  };
}

/** Returns the title that parsing will yield once the input is written to the file, without a task's `#tags`. */
export function getParsedTitle({ type, title }: Pick<EntryInput, 'type' | 'title'>): string {
  return type === 'task' ? collapseWhitespace(separateTags(title).text) : title;
}

const createInvalidError = (message: string): HubError => new HubError('invalid', message);

/** Formats a field name for error messages, such as `--context` in the CLI. */
export type FieldLabel = (field: string) => string;

/**
 * Rejects Markdown that would end the entry early, or hide part of it or of the file.
 * @param textName names the field or body in the message
 */
function checkText(textName: string, text: string, type: EntryType): void {
  const blocks = scanBlocks(text);
  if (hasHeadingEntries(type)) {
    const heading = blocks.find(
      (block) => block.kind === 'heading' && !block.isSetext && block.level <= 2 && block.depth === 0,
    );
    if (heading !== undefined) {
      const line = text.slice(heading.start, heading.end);
      throw createInvalidError(
        `The ${textName} contains the heading "${line}", which would end the entry. Use ### or deeper.`,
      );
    }

    const [commentedEntry] = findCommentedOutEntries(text, { start: 0, end: text.length }, blocks);
    if (commentedEntry !== undefined) {
      throw createInvalidError(
        `The ${textName} has a comment with a heading in it, which counts as another, commented-out entry. Remove the comment, or the heading's "#" marks.`,
      );
    }

    const marker = blocks.find((block) => parseRegionMarker(block, text) !== undefined);
    if (marker !== undefined) {
      const line = text.slice(marker.start, marker.end);
      throw createInvalidError(
        `The ${textName} contains "${line}", which marks a region managed by another tool and can hide entries. Remove it.`,
      );
    }
  } else if (findCommentedOutItems(text, { start: 0, end: text.length }, blocks).length > 0) {
    throw createInvalidError(`The ${textName} has a commented-out list item, which wouldn't be shared. Remove it.`);
  }

  const unclosedBlock = blocks.find((block) => isOpaque(block) && !block.isClosed);
  if (unclosedBlock === undefined) return;
  const blockName = unclosedBlock.kind === 'code' ? 'code fence' : 'HTML comment or tag';
  throw createInvalidError(`The ${textName} has an unclosed ${blockName}. Close it.`);
}

/** Returns an input's fields, including those in a whole text, and the rest of its body. */
export function readInputParts<D extends Pick<EntryInput, 'type' | 'fields' | 'body' | 'isWholeText'>>(input: D): D {
  if (input.isWholeText !== true) return input;
  const { fields, body } = parseContent(input.type, `Title\n\n${input.body ?? ''}`);
  return { ...input, body, fields: { ...fields, ...input.fields } };
}

/** Finds a field whose value is a placeholder, such as "TBD". */
function findPlaceholderField(input: EntryInput, parts: EntryInput): readonly [string, string] | undefined {
  return Object.entries(parts.fields).find(([name, value]) => {
    if (Object.hasOwn(input.fields, name)) return isPlaceholder(value);

    // This field is part of a whole text. An empty label there introduces other labels, and under the author's own
    // label, as in "**Cons**: none", a short answer is fine.
    if (value.trim() === '' || !listTemplateFields(input.type).includes(name)) return false;
    if (!isPlaceholder(value)) return false;
    // "Pending" looks like a placeholder, but is a real status.
    return name !== 'status' || classifyStatusText(value) === undefined;
  });
}

/**
 * Checks that an input has a title and, for a decision or learning, a sentence, and that neither is a placeholder.
 * @throws HubError `invalid`
 */
export function checkCompleteness(input: EntryInput, formatLabel: FieldLabel): void {
  const parts = readInputParts(input);
  const { type, title, section } = parts;
  if (title === '') throw createInvalidError(`A ${type} needs a title.`);
  if (isPlaceholder(getParsedTitle(input)))
    throw createInvalidError(`A ${type} needs a meaningful title, not "${title}".`);

  const placeholderField = findPlaceholderField(input, parts);
  if (placeholderField !== undefined) {
    const [name, value] = placeholderField;
    throw createInvalidError(`${formatLabel(name)} is a placeholder ("${value}"). Write a sentence.`);
  }

  if (!hasExplanation(parts)) {
    const fieldList = listAskedFields(type).map(formatLabel).join(', ');
    throw createInvalidError(
      `A ${type} needs a sentence besides its title. Write it in ${formatLabel('body')}, or in any of ${fieldList}.`,
    );
  }
  // A word that can't be a sentence, such as "Later" or "To do", is a fine name for a section.
  if (section !== undefined && isUnfilled(section)) {
    throw createInvalidError(`${formatLabel('section')} is a placeholder ("${section}"). Specify a section name.`);
  }
}

/** Whether a name is valid in a `**Name**: …` field. */
const isFieldName = (field: string): boolean => /^\p{L}[\p{L}\p{M}\p{N} _'’/&().,–—-]{0,60}$/u.test(field);

const formatFieldLabel: FieldLabel = (field) => `field "${field}"`;

/**
 * Checks that a cleaned input can't break its file's structure. Fields are optional, as copied entries may lack them.
 * @throws HubError `invalid`
 */
export function checkInputStructure(input: EntryInput, formatLabel = formatFieldLabel): void {
  const { type, title, fields, body, priority } = input;
  if (!isEntryId(input.id)) {
    throw createInvalidError(`${formatLabel('id')} must be 1 to ${MAX_ID_LENGTH} characters from A-Z a-z 0-9 . _ : -`);
  }
  if (title === '') throw createInvalidError(`A ${type} needs a title.`);

  for (const [field, value] of Object.entries(fields)) {
    if (!hasHeadingEntries(type) || !isFieldName(field)) {
      const validFields = listTextFields(type).map(formatLabel).join(', ') || 'none';
      throw createInvalidError(`A ${type} has no ${formatLabel(field)}. Valid fields: ${validFields}.`);
    }
    checkText(formatLabel(field), value, type);
  }
  if (body !== undefined) checkText('text', body, type);

  if (priority === undefined) return;
  const priorityTag =
    type === 'task' ? separateTags(title).tags.find((candidateTag) => candidateTag.startsWith('priority:')) : undefined;
  if (priorityTag !== undefined) {
    throw createInvalidError(
      `The title already has #${priorityTag}. Remove the tag or omit ${formatLabel('priority')}.`,
    );
  }
  if (!/^[A-Za-z0-9_-]{1,32}$/.test(priority)) {
    throw createInvalidError(`${formatLabel('priority')} must be one word, such as high, medium or low.`);
  }
}

/** Checks that every line would be read back as part of the entry. */
function checkNothingIsLost(input: EntryInput): void {
  const { type, body = '', fields } = input;
  const [entry] = parseContext(type, renderInput(input)).entries;
  if (entry === undefined) return;

  const contentLines = new Set(entry.content.split('\n').map((line) => line.trim()));
  const paragraphs = [body, ...Object.entries(fields).map(([name, value]) => renderField(name, value))];
  const text = removeReferenceTitles(paragraphs.join('\n\n'));
  const codeBlocks = scanBlocks(text).filter(({ kind }) => kind === 'code');
  for (const [start, end] of findLineSpans(text)) {
    const line = text.slice(start, end).trim();
    if (line === '' || isSeparator(line) || contentLines.has(line)) continue;
    // A task's line may differ because its tags stay in the file, which is intended everywhere but in code.
    if (type === 'task' && !isInside(end - 1, codeBlocks)) continue;
    const advice = type === 'task' ? 'Put it in a ``` code block.' : 'Move it above the last "---", or remove it.';
    throw createInvalidError(`The line "${line}" wouldn't be read as part of the ${type}. ${advice}`);
  }
}

/**
 * Checks that a cleaned input is well formed and complete.
 * @throws HubError `invalid`
 */
export function checkInput(input: EntryInput, formatLabel = formatFieldLabel): void {
  checkCompleteness(input, formatLabel);
  checkInputStructure(input, formatLabel);
  checkNothingIsLost(input);
}

const padTwoDigits = (value: number): string => String(value).padStart(2, '0');

/** Formats a date in local time as `YYYY-MM-DD`. */
export const formatLocalDay = (date: Date): string =>
  `${date.getFullYear()}-${padTwoDigits(date.getMonth() + 1)}-${padTwoDigits(date.getDate())}`;

/** Formats a date in local time as `YYYY-MM-DD-HHMMSS`. */
export const formatLocalDate = (date: Date): string =>
  `${formatLocalDay(date)}-${[date.getHours(), date.getMinutes(), date.getSeconds()].map(padTwoDigits).join('')}`;

/** Matches a link definition used as a comment: `[//]: # (…)`. */
const LINK_DEFINITION_COMMENT = /\[[^[\]\n]*\]:[ \t]*(?:#|<>)[ \t]+["'(].*/g;

const COPIED_FROM_FIELD = 'copied from';

/** Removes comments. If comments are nested, whatever is left over becomes plain text. */
const stripAllComments = (text: string): string =>
  removeHtmlComments(text).text.replaceAll(LINK_DEFINITION_COMMENT, '').replaceAll('<!--', '<! --');

/**
 * Converts another project's entry to a local input.
 * @throws HubError `invalid` if it would break the file's structure
 */
export function copyEntryToInput(entry: UntrustedEntry, localIdentity: Pick<EntryInput, 'id' | 'date'>): EntryInput {
  const { type, content, origin, client, sequence, timestamp } = entry;
  const { title, body = '' } = splitContent(stripAllComments(removeInvisible(content)));
  const provenance = `${origin} #${sequence} (${client.replace(/@.*/, '')}, ${timestamp.slice(0, 10)})`;

  // Drop any existing "Copied from" field, which could be forged.
  const textWithoutProvenance = replaceFields(body, readBodyFields(type, body), ({ key }) =>
    key === COPIED_FROM_FIELD ? '' : undefined,
  );

  const copiedParts = hasHeadingEntries(type)
    ? { fields: { [COPIED_FROM_FIELD]: provenance }, body: textWithoutProvenance, isWholeText: true }
    : { fields: {}, body: `${renderField(COPIED_FROM_FIELD, provenance)}\n\n${body}` };
  const input = nestInput(cleanInput({ type, title, ...localIdentity, ...copiedParts }));
  checkInputStructure(input, (field) => field);
  return input;
}
