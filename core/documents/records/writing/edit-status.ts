/**
 * Changes the status in the text of a decision record, such as `- **Status:** Accepted` to `- **Status:** Deprecated`.
 * It keeps the record's markup, and changes no other line. The wording follows the "neighbors", which are the other
 * records in the folder. Start at `editStatus`.
 */

import { isPlaceholder } from '../../../model/context-files/fields';
import { detectLineEnding } from '../../../model/context-files/insert';
import { classifyStatusText } from '../../../model/fields/status';
import { readStatusWords, type StatusKind } from '../../../model/fields/status-kinds';
import { isStatusMenu } from '../../../model/fields/status-menu';
import { classifyFieldName } from '../formats/field-names';
import { SUPERSEDES_LINE } from '../replacement-claims';
import { listStatementLines } from '../status';
import { SUCCESSOR_SLOT } from './languages';
import {
  decodeValue,
  encodeValue,
  type Field,
  getFieldMarkup,
  holdsFields,
  type Outline,
  outlineRecord,
  replaceSpans,
  setField,
} from './outline';
import { isStatusName, locateStatuses, readStatusLabel, splitRemarks } from './status-style';
import { getStatusLabel, omitSuccessor, wordStatus } from './status-wording';

/** How a record refers to another decision. */
export interface Mention {
  /** Usually a link. */
  readonly markdown: string;
  /** For front matter, such as `ADR-0098`. */
  readonly plain: string;
}

export interface NewStatus {
  readonly kind: StatusKind;
  readonly successor?: Mention | undefined;
  /** One line. */
  readonly reason?: string | undefined;
}

/** A status with more words than this is a sentence, which can't be rewritten safely. */
const MAX_STATUS_WORDS = 4;

/** Matches a line break and an indented line, with which a YAML value continues. */
const INDENTED_NEXT_LINE = /^\r?\n[ \t]+[^\s#]/;

/** Whether a status is still what the template had: a list of choices, or a placeholder such as `{status}`. */
const isUnfilled = (field: Field): boolean => {
  const value = decodeValue(field);
  return (
    isStatusMenu(value) || (/\p{L}/u.test(value) && isPlaceholder(value) && classifyStatusText(value) === undefined)
  );
};

export const hasUnfilledStatus = (text: string): boolean => locateStatuses(outlineRecord(text)).some(isUnfilled);

/** Whether a status is a short, plain value, so that overwriting it loses nothing. */
function isReplaceable(field: Field, { text }: Outline): boolean {
  const [status, remarks] = splitRemarks(decodeValue(field));
  // The value may be on the next line, or continue there.
  if (field.form === 'front matter' && INDENTED_NEXT_LINE.test(text.slice(field.line.end))) return false;
  // Later rows are a history.
  if (field.form === 'column' && /^\r?\n\|/.test(text.slice(field.line.end))) return false;
  if (isUnfilled(field)) return true;

  // In a line such as `2025-01-05: Accepted`, a new status would need a new date.
  if (!/\p{L}/u.test(status) || /^[[!|>{<]|~~|→|->|^see\b/i.test(status)) return false;
  const stage = classifyStatusText(status);
  // Leave a link that continues on the next line, or that is in a status which isn't obsolete.
  if (status.includes('[') && !status.includes('[^') && (stage !== 'obsolete' || !status.includes(']'))) return false;

  const isWrapped = remarks === '' && /^\r?\n[ \t]*[\p{Ll}[(]/u.test(text.slice(field.end));
  if (field.form === 'section' && isWrapped) return false;
  const wordCount = status.replace(/\[.*/, '').match(/\p{L}+/gu)?.length ?? 0;
  return wordCount <= (stage === undefined ? 2 : MAX_STATUS_WORDS);
}

/** Goes before a reason that a colon alone would misrepresent. "Rejected: no" reads as a field that is turned off. */
const REASON_LABEL = '. Reason: ';

function appendReason(statement: string, reason: string | undefined): string {
  if (!reason) return statement;
  const usualText = `${statement}: ${reason}`;
  const stage = classifyStatusText(listStatementLines(usualText).join('\n'));
  return stage === classifyStatusText(statement) ? usualText : statement + REASON_LABEL + reason;
}

/**
 * Writes a field's new value, keeping the old value's emphasis and any remarks that still apply.
 * @param isBrief whether the text has the details, so that front matter keeps a single word for its tools
 */
function formatStatus(
  field: Field,
  { kind, successor, reason }: NewStatus,
  neighbors: readonly Outline[],
  isBrief: boolean,
): string {
  const [status, remarks] = splitRemarks(isUnfilled(field) ? '' : decodeValue(field));
  const phrase = wordStatus(kind, neighbors, field);
  const brief = kind === 'superseded' ? omitSuccessor(phrase) : phrase;
  if (isBrief) return brief;

  const [, opening = ''] = /^[^\p{L}*_]*([*_]{1,2})/u.exec(status) ?? [];
  const isClosed = status.split(opening).length > 2;
  const name = field.form === 'front matter' ? successor?.plain : successor?.markdown;

  // A date, a translation or a reason belongs to the old status. Other remarks may still apply.
  const hasOnlyDate = /^(?:\P{L}|and|implemented)*$/iu.test(remarks);
  const [, aside = ''] = /^ ?[(（]([\p{L} ]+)[)）]$/u.exec(remarks) ?? [];
  const isReason = remarks.startsWith(':') || remarks.startsWith(REASON_LABEL);
  const isOutdated =
    hasOnlyDate || readStatusWords(aside) === aside
      ? remarks !== '.'
      : isReason && classifyStatusText(status) === 'obsolete';
  const closing = isClosed || isOutdated ? opening : '';
  const keptRemarks = isOutdated ? '' : remarks;
  const explanation = keptRemarks.startsWith('.') ? reason?.replace(/\.$/, '') : reason;

  const statement = name ? phrase.replace(SUCCESSOR_SLOT, () => name) : brief;
  return appendReason(opening + statement + closing, explanation) + keptRemarks;
}

/** Returns where a new status line goes, and the text before and after its value. */
function placeStatusLine(
  { text, title, fields }: Outline,
  statusName: string,
): readonly [offset: number, before: string, after: string] {
  // A line such as `- **Date:** 2024-03-04` shows how the record writes its labels.
  const model = fields.find(
    (field) =>
      field.form === 'line' && classifyFieldName(field.name) === 'date' && getFieldMarkup(field).after.trim() === '',
  );
  const label = model ? `${getFieldMarkup(model).before.replace(model.name, statusName).trim()} ` : `${statusName}: `;
  if (model !== undefined && /^[-*+]\s/.test(model.line.text)) return [model.line.start, label, '\n'];
  const start = text.startsWith('\uFEFF') ? 1 : 0;
  if (title === undefined) return [start, label, '\n\n'];
  return [title.heading.end, `\n\n${label}`, getParagraphEnd(text, title.heading.end)];
}

/** Returns what keeps a new paragraph apart from the line that follows a heading. */
const getParagraphEnd = (text: string, offset: number): string =>
  /^\r?\n[ \t]*\S/.test(text.slice(offset)) ? '\n' : '';

/** Adds one line: to an empty status section, to the front matter as in MADR, or below the title. */
function addStatus(outline: Outline, status: NewStatus, neighbors: readonly Outline[]): string | undefined {
  const { text, frontMatter, sections } = outline;
  const insert = (form: Field['form'], offset: number, before: string, after = ''): string => {
    const line = { start: offset, end: offset, text: '' };
    const field: Field = {
      ...line,
      line,
      form,
      name: 'status',
      value: '',
    };
    const addition = before + encodeValue(field, formatStatus(field, status, neighbors, false)) + after;
    return text.slice(0, offset) + addition.replaceAll('\n', detectLineEnding(text)) + text.slice(offset);
  };

  const section = sections.find(({ name, heading }) => heading.level <= 2 && isStatusName(name));
  if (section !== undefined) {
    const { end } = section.heading;
    const next = sections[sections.indexOf(section) + 1]?.heading;
    const isEmpty =
      (next?.level ?? 0) <= section.heading.level && section.lines.every((line) => line.text.trim() === '');
    return isEmpty ? insert('section', end, '\n\n', getParagraphEnd(text, end)) : undefined;
  }

  const lastSetting = frontMatter?.at(-1);
  if (lastSetting !== undefined) return insert('front matter', lastSetting.end, '\nstatus: ');
  // Other front matter must stay at the top.
  if (outline.title === undefined && /^\W?(?:---|\+\+\+)/.test(text)) return undefined;
  return insert('line', ...placeStatusLine(outline, getStatusLabel(neighbors)));
}

/** @returns undefined if it isn't clear which words are the status */
export function editStatus(text: string, status: NewStatus, neighbors: readonly Outline[]): string | undefined {
  const outline = outlineRecord(text);
  const fields = locateStatuses(outline);
  if (fields.length === 0) return addStatus(outline, status, neighbors);
  const hasRepeatedForm = new Set(fields.map(({ form }) => form)).size < fields.length;
  if (hasRepeatedForm || !fields.every((field) => isReplaceable(field, outline))) return undefined;
  const edits = fields.map((field) =>
    setField(field, formatStatus(field, status, neighbors, field.form === 'front matter' && fields.length > 1)),
  );
  return replaceSpans(text, edits);
}

/** Matches a list of records, such as `ADR 7, ADR 8` or `ADR 7 and ADR 8`. */
const SEVERAL_REFERENCES = /[)\d](?:[,;]| and| &) /;

/** Removes the status line which says that this record supersedes one other, so that the other can apply again. */
export function removeSupersedes(text: string, { markdown, plain }: Mention): string {
  const { frontMatter = [], header, sections, fields } = outlineRecord(text);
  const statusSections = sections.filter(
    (section) => holdsFields(section) || readStatusLabel(section.name) !== undefined,
  );
  const lines = [...frontMatter, ...header, ...statusSections.flatMap((section) => section.lines)];
  const names = [markdown.slice(Math.max(0, markdown.lastIndexOf(']('))), plain];
  // `ADR-12` is also the start of `ADR-123`.
  const mentions = (line: string, name: string): boolean => {
    const textsAfter = line.split(name).slice(1);
    return textsAfter.some((rest) => !/^\d/.test(rest));
  };

  const isClaim = (line: string): boolean =>
    SUPERSEDES_LINE.test(line) && !SEVERAL_REFERENCES.test(line) && names.some((name) => mentions(line, name));

  const sharedLines = new Set<number>();
  for (const { part, line } of fields) {
    if (part === undefined) continue;
    if (isClaim(text.slice(part.start, part.end))) return replaceSpans(text, [{ ...part.cut, text: '' }]);
    sharedLines.add(line.start);
  }

  const claim = lines.find((line) => !sharedLines.has(line.start) && isClaim(line.text));
  if (claim === undefined) return text;
  return text.slice(0, claim.start).replace(/(?:\r?\n){1,2}$/, '') + text.slice(claim.end);
}

/** Returns what stays the same when only a record's status changes. */
export function omitStatus(text: string): string {
  const edits = locateStatuses(outlineRecord(text)).map(({ form, line, part, ...value }) => ({
    ...(form === 'column' ? value : (part?.cut ?? line)),
    text: '',
  }));
  return replaceSpans(text, edits).replaceAll(/\s+/g, ' ');
}
