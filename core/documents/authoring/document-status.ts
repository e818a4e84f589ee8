/**
 * Moves a document's status into the entry's status field. A document may state it in any of an ADR's forms, such as a
 * "## Status" section or a table row, but readers of entries know only the field. This happens when the entry is
 * written, so that stored entries are never read in a new way.
 *
 * A "statement" is one place that states the status. The "field" is the `**Status**: …` paragraph of an entry.
 */

import { getParent } from '../../base/parent-folder';
import { nestBody } from '../../model/context-files/nest-body';
import { separateStatus } from '../../model/context-files/separate-status';
import { type EntryType, normalizeContent } from '../../model/entry/entry';
import { listCuts } from '../../model/fields/edit';
import type { Field, Span } from '../../model/fields/fields';
import { renderField } from '../../model/fields/labels';
import { parseEntryText } from '../../model/fields/parse';
import { classifyStatusText, type DeclaredStage } from '../../model/fields/status';
import { findHome, getName } from '../records/paths';
import { readRecordFile } from '../records/read-file';
import { type Field as Statement, type Outline, outlineRecord, replaceSpans } from '../records/writing/outline';
import { locateStatuses } from '../records/writing/status-style';
import { joinParagraphs } from './entry-parts';
import { isIncidentState, retiresLearning } from './learning-status';

export interface StatedStatus {
  /** One short line. */
  readonly status: string;
  readonly stage: DeclaredStage;
}

/** The words of a status, and the text that goes with them when they move. */
interface StatusPlace extends Span {
  readonly value: string;
  /** Where its label starts, if it shares its line with other fields, which stay. */
  readonly fieldStart?: number;
}

const isPlaceOf = ({ start, fieldStart = start }: StatusPlace, field: Field | undefined): boolean =>
  fieldStart === field?.span.start;

/** A placeholder title. The parsers of entries and of ADRs both expect one above the body. */
const HEAD = '# Title\n\n';
/** Front matter, a label and a section may each state the status. More statements are a history. */
const MAX_MOVED_STATEMENTS = 3;
/** One or two words. Anything longer may say more than the status. */
const BARE_STATUS = /^\P{L}{0,4}\p{L}+(?: \p{L}+)?[*_.]{0,3}$/u;

/**
 * Asks the ADR reader for a document's status.
 * @param file its path in the project. Only within a folder of ADRs does a folder such as `rejected` state a status.
 */
export function readStatedStatus(type: EntryType, document: string, file = ''): StatedStatus | undefined {
  const name = getName(file) || 'entry.md';
  const path = findHome(getParent(file)) === undefined ? name : file;
  const [record] = readRecordFile({ path, name, mayBeLog: false }, document, () => false).records;
  // A label may only look like a status, as in "State: kept in Redis".
  if (record?.status === undefined || classifyStatusText(record.status) === undefined) return undefined;
  if (type !== 'decision' && !retiresLearning(record.status)) return undefined;
  return { status: record.status, stage: record.stage };
}

const findStatusField = (text: string): Field | undefined => parseEntryText(text).findAll('status')[0];

/** Reads the stage as readers will, once the body is below the entry's heading. */
const readStage = (title: string, body: string): DeclaredStage =>
  parseEntryText(`${title}\n\n${separateStatus(nestBody(body))}`).getStage();

const toBody = (text: string): string => normalizeContent(text.slice(HEAD.length));

/**
 * Outlines a text that starts with `HEAD`. If the body starts with a `#` heading, that is taken for the title instead.
 */
function outlineEntry(text: string): Outline {
  const bodyOutline = outlineRecord(text.replace(HEAD, '\n'.repeat(HEAD.length)));
  const { level, start } = bodyOutline.title?.heading ?? {};
  return level === 1 && start === HEAD.length ? bodyOutline : outlineRecord(text);
}

const listStatements = (outline: Outline): Statement[] =>
  locateStatuses(outline)
    .filter(({ value }) => classifyStatusText(value) !== undefined)
    .toSorted((a, b) => a.start - b.start);

/** Finds the paragraph of a statement in a status section. It includes the heading, if nothing else is below that. */
function locateInSection({ text, sections }: Outline, statement: Statement): StatusPlace {
  const index = sections.findLastIndex(({ heading }) => heading.start < statement.start);
  const { heading } = sections[index] ?? {};
  const next = sections[index + 1]?.heading;
  const sectionEnd = next?.start ?? text.length;
  const end = Math.min(sectionEnd, statement.end + text.slice(statement.end).search(/\n[ \t]*\n|$/));
  const value = text.slice(statement.start, end).trim();

  const otherText = text.slice(heading?.end, statement.line.start) + text.slice(end, sectionEnd);
  const isAlone = heading !== undefined && otherText.trim() === '' && (next?.level ?? 0) <= heading.level;
  return { start: isAlone ? heading.start : statement.line.start, end, value };
}

/** Matches a line that continues the one above: it is indented or starts in lowercase, and has no label. */
const CONTINUED_VALUE = /^(?:\s+[^\s*+-]|\p{Ll})[^:]*$/u;

/**
 * Finds the text to cut out for a statement.
 * @returns undefined if the rest would break without it, as a table does without its header
 */
function locate(outline: Outline, statement: Statement): StatusPlace | undefined {
  const { form, line, start, end, value, part } = statement;
  if (part !== undefined) return value === '' ? undefined : { ...part.cut, value, fieldStart: part.start };
  if (form === 'section') return locateInSection(outline, statement);
  const nextLine = outline.text.slice(line.end + 1).split('\n', 1)[0] ?? '';
  if (form === 'row') return /^[-:| ]+$/.test(nextLine) ? undefined : { ...line, value };
  // The value may continue on the next line, or be followed by a comment.
  if (form !== 'line' || value === '' || CONTINUED_VALUE.test(nextLine)) return undefined;
  const rest = outline.text.slice(end, line.end);
  return { ...line, value: outline.text.slice(start, /\p{L}{3}/u.test(rest) ? line.end : end).trim() };
}

/** @returns undefined if one of the statements can't move */
function listPlaces(text: string): StatusPlace[] | undefined {
  const outline = outlineEntry(text);
  const statements = listStatements(outline);
  if (statements.length > MAX_MOVED_STATEMENTS) return undefined;

  const places: StatusPlace[] = [];
  for (const statement of statements) {
    if (statement.start < (places.at(-1)?.end ?? 0)) continue;
    const place = locate(outline, statement);
    if (place === undefined) return undefined;
    places.push(place);
  }

  // `unwrapFrontMatter` has put the status from the front matter into a field at the end.
  const field = findStatusField(text);
  if (field?.span.end === text.length && field.span.start >= (places.at(-1)?.end ?? 0))
    places.push(toPlace(text, field));
  return places;
}

/** Returns the text to cut out for the entry's own status field. */
function toPlace(text: string, field: Field): StatusPlace {
  const { value, span } = field;
  const [cut] = listCuts(text, [field]);
  return cut?.isWithinLine === true ? { ...cut.span, value, fieldStart: span.start } : { ...span, value };
}

/** Cuts out whole lines, or parts of shared ones, and leaves one blank line where a paragraph was. */
function removePlaces(text: string, places: readonly StatusPlace[]): string {
  const edits = places.map(({ start, end, fieldStart }) => {
    if (fieldStart !== undefined) return { start, end, text: '' };
    const lineBreaks = /^\n*/.exec(text.slice(end))?.[0].length ?? 0;
    const startsParagraph = text.endsWith('\n\n', start);
    return { start, end: end + (startsParagraph ? lineBreaks : Math.min(lineBreaks, 1)), text: '' };
  });
  return replaceSpans(text, edits);
}

/** Joins the statements, without those that another one repeats. */
function joinValues(places: readonly StatusPlace[]): string {
  const values: string[] = [];
  for (const { value } of places.toSorted((a, b) => b.value.length - a.value.length)) {
    if (!values.some((other) => other.toLowerCase().includes(value.toLowerCase()))) values.push(value);
  }
  return values.join('; ');
}

/** Turns a field into ordinary text, which readers don't take for the status. */
function toPlainLabel(text: string, { name, span, valueStart }: Field): string {
  return `${text.slice(0, span.start)}${name}: ${text.slice(valueStart)}`;
}

/**
 * Lists the ways to write the status, best first. The last ones keep a history or a table, and sum it up in the field.
 */
function* listBodies(text: string, { status }: StatedStatus): Generator<string> {
  const places = listPlaces(text) ?? [];
  const field = findStatusField(text);
  const hasNothingToMove = places.every((place) => isPlaceOf(place, field));
  if (hasNothingToMove) yield toBody(text);

  if (places.length > 0) {
    const rest = toBody(removePlaces(text, places));
    const movedField = renderField('status', joinValues(places));
    yield joinParagraphs(rest, movedField);
    // Readers take the first field, and a later section may have one of its own.
    yield joinParagraphs(movedField, rest);
  }

  const rest = toBody(field === undefined ? text : toPlainLabel(text, field));
  yield joinParagraphs(rest, renderField('status', status));
  yield joinParagraphs(renderField('status', status), rest);
}

/** Whether readers take this field for the entry's status, and not another one above it. */
const endsOrStartsWithStatus = (body: string): boolean => {
  const { span } = findStatusField(HEAD + body) ?? {};
  return span?.start === HEAD.length || span?.end === HEAD.length + body.length;
};

interface EntryBody {
  readonly type: EntryType;
  readonly title: string;
  /** Has LF line endings. */
  readonly body: string;
}

/** Keeps the field of a postmortem, such as "Resolved (rolled back)", from retiring its learning. */
function demoteIncidentState({ type, body }: EntryBody): string {
  const text = HEAD + body;
  const field = findStatusField(text);
  return field !== undefined && isIncidentState(type, field.value) ? toBody(toPlainLabel(text, field)) : body;
}

/** Returns a new entry's body, in which the stated status is the field that readers use. */
export function settleStatus(entry: EntryBody, stated: StatedStatus | undefined): string {
  if (stated === undefined) return demoteIncidentState(entry);
  const { title, body } = entry;
  for (const candidate of listBodies(HEAD + body, stated)) {
    const isInPlace = candidate === body || endsOrStartsWithStatus(candidate);
    if (isInPlace && readStage(title, candidate) === stated.stage) return candidate;
  }
  // No field can overrule a notice or a marker in the title.
  return body;
}

/** Removes a bare status that an option such as `--status` overrides. The option replaces the field itself. */
export function removeStatements(body: string): string {
  const text = HEAD + body;
  const field = findStatusField(text);
  const places = (listPlaces(text) ?? []).filter((place) => !isPlaceOf(place, field) && BARE_STATUS.test(place.value));
  return places.length === 0 ? body : toBody(removePlaces(text, places));
}

/** Reads a status that is stated outside the field, in one of an ADR's usual places. Others may be an option's. */
function readStatusOutsideField(type: EntryType, body: string): StatedStatus | undefined {
  const text = HEAD + body;
  const field = findStatusField(text);
  const hasOtherStatement = listStatements(outlineEntry(text)).some(
    ({ line, part }) => (part ?? line).start !== field?.span.start,
  );
  if (!hasOtherStatement) return undefined;
  return readStatedStatus(type, field === undefined ? text : removePlaces(text, [toPlace(text, field)]));
}

/** Like {@link settleStatus}, for an edit. The field wins, unless it is missing or only another statement changed. */
export function moveEditedStatus(entry: EntryBody, oldBody: string): string {
  const { type, title, body } = entry;
  const text = HEAD + body;
  const field = findStatusField(text);
  const stated = readStatusOutsideField(type, body);
  if (field === undefined) return settleStatus(entry, stated);

  const isFieldChanged = field.value !== findStatusField(HEAD + oldBody)?.value;
  if (isFieldChanged) return demoteIncidentState(entry);

  const isStatementChanged = stated !== undefined && stated.status !== readStatusOutsideField(type, oldBody)?.status;
  if (!isStatementChanged || readStage(title, body) === stated.stage) return body;
  return settleStatus({ ...entry, body: toBody(removePlaces(text, [toPlace(text, field)])) }, stated);
}
