/**
 * Writes a new record's status line and the first line of its history, in the form that its "neighbors", the folder's
 * latest records, use. If theirs is `**Accepted** (2024-03-04)`, the new status is bold and has today's date too.
 */

import { isTableRule, splitTableRow } from '../../../base/table-row';
import { findDate } from '../../../model/context-files/dates';
import { classifyStatusText } from '../../../model/fields/status';
import { classifyFieldName, normalizeFieldName } from '../formats/field-names';
import { formatDay } from './format-day';
import type { Field, Outline } from './outline';
import { findMostCommon, locateStatuses } from './status-style';
import { findHabit, isUsual, type RecordStyle } from './style';

// A "form" is a line with these private-use characters in place of its date and its status, as in `**S** (D)`.
const DAY_SLOT = '\uE000';
const STATUS_SLOT = '\uE001';
const FIRST_STEP = 'Initial version';

/** A line with a slot in place of its date. */
interface DatedLine {
  readonly form: string;
  /** The date as it was written. */
  readonly example: string;
  readonly day: string;
}

function readDatedLine(line: string): DatedLine | undefined {
  const date = findDate(line);
  return date && line.includes(date.text)
    ? { form: line.replace(date.text, DAY_SLOT).trimEnd(), example: date.text, day: date.day }
    : undefined;
}

/** Returns the text of a status statement, with its list marker in a section. */
const readStatement = ({ form, line, value }: Field): string => (form === 'section' ? line.text.trim() : value);

/**
 * Turns a statement such as `Accepted on 2024-03-04` into a form.
 * @returns undefined if it says more than a status and a date
 */
function toStatusForm(statement: string): string | undefined {
  const text = (readDatedLine(statement)?.form ?? statement).replaceAll(/\p{Extended_Pictographic}\uFE0F? ?/gu, '');
  const [word = ''] = /\p{L}+/u.exec(text) ?? [];
  const form = text.replace(word, STATUS_SLOT);
  const isBare = !/[\p{L}\d[]/u.test(form.replace(/ (?:on|am|le|el|em) /, ''));
  return isBare && classifyStatusText(word) !== undefined ? form : undefined;
}

/** Adds the date, emphasis and punctuation that most neighbors' statuses have. */
export function formatStatusLine(
  status: string,
  day: string,
  place: Field['form'],
  { neighbors }: RecordStyle,
): string {
  const read = (neighbor: Outline): string => {
    const field = locateStatuses(neighbor).find(({ form }) => form === place);
    return field === undefined ? '' : readStatement(field);
  };
  const form = findHabit(neighbors.map((neighbor) => toStatusForm(read(neighbor))));

  // A status that follows a date can't be edited later. A proposal must be, so it doesn't get that form.
  const isAfterDate = form?.slice(0, form.indexOf(STATUS_SLOT)).includes(DAY_SLOT) === true;
  const hasSeveralWords = /\p{L}\P{L}+\p{L}/u.test(status);
  if (form === undefined || hasSeveralWords || (isAfterDate && classifyStatusText(status) === 'proposed')) {
    const isBold = place === 'section' && isUsual(neighbors, (neighbor) => read(neighbor).startsWith('**'));
    return isBold ? `**${status}**` : status;
  }

  const examples = neighbors
    .map((neighbor) => readDatedLine(read(neighbor))?.example)
    .filter((example) => example !== undefined);
  return form.replace(DAY_SLOT, formatDay(day, examples)).replace(STATUS_SLOT, () => status);
}

export const isHistoryName = (name: string): boolean =>
  classifyFieldName(name) === 'history' ||
  /^(?:(?:revision|version|change|decision|status|amendment) (?:log|history)|revisions)$/.test(
    normalizeFieldName(name),
  );

const listHistoryLines = ({ sections }: Outline): readonly string[] =>
  sections.find(({ name }) => isHistoryName(name))?.lines.map(({ text }) => text.trimEnd()) ?? [];

/** Finds the oldest dated line of a record's history. It isn't always the first, because some teams add at the top. */
const findFirstStep = (outline: Outline): DatedLine | undefined =>
  listHistoryLines(outline)
    .map(readDatedLine)
    .filter((step) => step !== undefined)
    .sort((a, b) => a.day.localeCompare(b.day))[0];

/** Returns what a column of a history table has in its first row, apart from the date and the author. */
export function fillHistoryColumn(name: string): string | undefined {
  return /^(?:info|description|changes?|comments?|notes?|summary)$/i.test(name) ? FIRST_STEP : undefined;
}

/** Matches a history's first version number, such as `1` or `v1.0.0`. */
const FIRST_VERSION = /^v?[01](?:\.[01]){0,2}$/;

/** Writes a history table with a neighbor's header, and one row that is modeled on that neighbor's first step. */
function formatTable(outline: Outline, { form }: DatedLine, fill: (column: string) => string | undefined): string {
  const lines = listHistoryLines(outline);
  const ruleIndex = lines.findIndex((line) => isTableRule(line));
  const names = splitTableRow(lines[ruleIndex - 1] ?? '').map((name) => name.replaceAll('*', ''));
  const cells = splitTableRow(form).map((cell, index) => {
    const name = names[index] ?? '';
    if (cell.includes(DAY_SLOT)) return DAY_SLOT;
    if (FIRST_VERSION.test(cell)) return cell;
    return (fill(name) ?? fillHistoryColumn(name) ?? '').replaceAll('|', String.raw`\|`);
  });
  return [lines[ruleIndex - 1], lines[ruleIndex], `| ${cells.join(' | ')} |`].join('\n');
}

/**
 * Writes the first step of a new record's history, such as `- 2024-03-04: Initial version`.
 * @param fill returns the new record's value for a column, such as its author
 * @returns undefined unless the team keeps a dated history
 */
export function formatHistory(
  day: string,
  { neighbors, model, isTemplate }: RecordStyle,
  fill: (column: string) => string | undefined,
): string | undefined {
  const dated: { outline: Outline; step: DatedLine }[] = [];
  for (const outline of neighbors) {
    const step = findFirstStep(outline);
    if (step !== undefined) dated.push({ outline, step });
  }

  const isAskedFor = isTemplate && /date|yyyy|\d{4}/i.test(listHistoryLines(model).join('\n'));
  const isHabit = isUsual(neighbors, (neighbor) => findFirstStep(neighbor) !== undefined);
  const keepsHistory = isHabit ?? (dated.length > 0 || isAskedFor);
  if (!keepsHistory) return undefined;

  const today = formatDay(
    day,
    dated.map(({ step }) => step.example),
  );
  const common = findMostCommon(dated, ({ step }) => step.form);
  if (common === undefined) return `- ${today}: ${FIRST_STEP}`;
  const { outline, step } = common;
  if (step.form.startsWith('|')) return formatTable(outline, step, fill).replace(DAY_SLOT, today);

  // Reuse a wording that several records share, such as "Created", unless it names a person or a status.
  const isShared =
    dated.filter((other) => other.step.form === step.form).length > 1 &&
    !/[@\d[]|\bby\b/.test(step.form) &&
    !/accept|approv|propos|implement/i.test(step.form);
  const [start = `- ${DAY_SLOT}: `] = /^[-*+_ ]*\uE000[*_]*(?::[*_]*| [–—-])? /.exec(step.form) ?? [];
  return (isShared ? step.form : start + FIRST_STEP).replace(DAY_SLOT, today);
}
