/**
 * Turns "Superseded by" and "Supersedes" in decision records into the references that `--replaces` writes, so
 * that every surface treats them alike. Each such phrase is a "claim" that one record replaces another.
 */

import {
  type ClaimingRecord,
  describePendingSuccessor,
  type LinkedRecord,
  linkRecords,
  listRetiringClaims,
} from '../../documents/records/replacements';
import { cleanInput } from '../../model/context-files/entry-input';
import type { EntryInput } from '../../model/context-files/model';
import { renderInput } from '../../model/context-files/render';
import { getDeclaredStage } from '../../model/entry/status';
import { classifyStatusText, type DeclaredStage } from '../../model/fields/status';
import { formatReference, formatSupersededStatus } from '../../model/lifecycle/references';
import type { InputFromSource, ImportNotice } from './convert-sources';

interface RecordInput extends ClaimingRecord {
  readonly input: EntryInput;
  readonly sourceInput: InputFromSource;
}
type Linked = LinkedRecord<RecordInput>;
type Claim = Linked['resolvedClaims'][number];

/** A rendered decision has its heading, its ID comment and a blank line after each. */
const HEADER_LINE_COUNT = 4;

function getInputStage(input: EntryInput): DeclaredStage {
  const lines = renderInput(input).split('\n').slice(HEADER_LINE_COUNT);
  return getDeclaredStage({ type: input.type, content: [input.title, '', ...lines].join('\n') });
}

/** Matches a line that only says that the record was replaced. */
const SUPERSEDED_WORD = /^\W*(?:super[sc]ee?ded|replaced|ersetzt|abgelöst)[^\w:]*$/i;
/** Matches a line with a single word, such as "Accepted." or "**Proposed**", but not a label such as "Accepted:". */
const SINGLE_WORD = /^[^\p{L}\p{N}]*\p{L}+[^\p{L}\p{N}:]*$/u;
const hasWords = (text: string): boolean => /[\p{L}\p{N}]/u.test(text);

/** Removes the claims that have a line or a field to themselves, because the references now say the same. */
function removeClaims(input: EntryInput, claims: readonly Claim[]): EntryInput {
  const fields = { ...input.fields };
  for (const { field = '', text } of claims) {
    const value = fields[field] ?? '';
    const start = value.indexOf(text);
    if (start === -1 || text === '') continue;

    const before = value.slice(0, value.lastIndexOf('\n', start) + 1);
    const startOfLine = value.slice(before.length, start);
    const [restOfLine = ''] = value.slice(start + text.length).split('\n', 1);
    if (hasWords(startOfLine + restOfLine)) continue;

    const lineEnd = start + text.length + restOfLine.length;
    const after = value.slice(lineEnd + 1);
    fields[field] = (before.endsWith('\n\n') ? before + after.replace(/^\n+/, '') : before + after).trim();
  }
  return { ...input, fields };
}

/** Removes the lines of a status that are only a word such as "Superseded", and those that pass `isRemoved`. */
const removeStatusLines = (status: string, isRemoved: (line: string) => boolean): string =>
  status
    .split('\n')
    .filter((line) => !SUPERSEDED_WORD.test(line) && !isRemoved(line))
    .join('\n')
    .replaceAll(/\n{3,}/g, '\n\n')
    .trim();

/** Starts the status with the reference. Dates, reasons and other successors stay. */
function writeSupersededStatus(input: EntryInput, successor: Linked, claims: readonly Claim[]): EntryInput {
  const successorClaims = claims.filter(({ targets }) => targets.length === 1 && targets[0] === successor);
  const { fields } = removeClaims(input, successorClaims);

  const isOutdated = (line: string): boolean =>
    SINGLE_WORD.test(line) && ['current', 'proposed'].includes(classifyStatusText(line) ?? '');
  const rest = removeStatusLines(fields['status'] ?? '', isOutdated);

  const leadingClaim = successorClaims.find(
    ({ text }) => text !== '' && rest.toLowerCase().startsWith(text.toLowerCase()),
  );
  const suffix = leadingClaim === undefined ? `\n\n${rest}` : rest.slice(leadingClaim.text.length);
  return { ...input, fields: { ...fields, status: formatSupersededStatus(successor.input) + suffix } };
}

/**
 * adr-tools marks a record as superseded as soon as its successor is proposed. This keeps such a record current, by
 * moving those lines to a "Proposed change" field.
 * @returns `undefined` if the record is also obsolete for another reason
 */
function writeProposedChange(input: EntryInput, claims: readonly Claim[]): EntryInput | undefined {
  const movedLines = new Set<string>();
  const takeClaimLines = (value: string): string =>
    removeStatusLines(value, (line) => {
      const hasClaim = claims.some(({ text }) => text !== '' && line.toLowerCase().includes(text.toLowerCase()));
      if (hasClaim) movedLines.add(line.replace(/^[>\s]+/, ''));
      return hasClaim;
    });

  const fields = { ...input.fields };
  for (const { field } of claims) if (field !== undefined) fields[field] = takeClaimLines(fields[field] ?? '');
  const status = takeClaimLines(fields['status'] ?? '');
  const body = takeClaimLines(input.body ?? '');

  const pending = cleanInput({
    ...input,
    body,
    fields: { ...fields, status, 'proposed change': [...movedLines].join('\n') },
  });
  return getInputStage(pending) === 'obsolete' ? undefined : pending;
}

function addPredecessors({ input, resolvedClaims: claims, predecessors }: Linked): EntryInput {
  if (predecessors.size === 0) return input;
  const linkedClaims = claims.filter(
    ({ direction, isPartial, place, targets }) =>
      direction === 'predecessor' &&
      !isPartial &&
      place !== 'prose' &&
      targets.every((target) => target !== undefined && predecessors.has(target)),
  );
  const { replaces = '', ...fields } = removeClaims(input, linkedClaims).fields;
  const references = [...predecessors].map((predecessor) => formatReference(predecessor.input)).join('; ');
  return { ...input, fields: { ...fields, replaces: `${references}\n\n${replaces}` } };
}

function writeLinks(record: Linked, notices: ImportNotice[]): EntryInput {
  const input = addPredecessors(record);
  const claims = listRetiringClaims(record);
  if (record.successor !== undefined) return writeSupersededStatus(input, record.successor, claims);

  const notice = describePendingSuccessor(record);
  if (notice === undefined) return input;
  const pending = writeProposedChange(input, claims);
  if (pending === undefined) return input;
  notices.push({ source: record.source, text: notice, needsReview: true });
  return pending;
}

export interface LinkedInput extends InputFromSource {
  /** The sources of the records that this one replaces, or that replace it. */
  readonly linkedSources?: readonly string[];
  /** The input as its own file has it, if linking has changed it. */
  readonly unlinkedInput?: EntryInput;
}

/**
 * Links the records that replace each other.
 * @param inputs all of a project's records, each with the ID of its entry
 * @returns the inputs in the same order, and a notice for each reference that was kept as text
 */
export function linkReplacements(inputs: readonly InputFromSource[]): {
  readonly inputs: readonly LinkedInput[];
  readonly notices: readonly ImportNotice[];
} {
  if (inputs.every(({ claims = [] }) => claims.length === 0)) return { inputs, notices: [] };

  const records: RecordInput[] = [];
  for (const sourceInput of inputs) {
    const { source, input, number, claims = [] } = sourceInput;
    if (input.type !== 'decision' || input.isWholeText === true) continue;
    const { title, fields } = input;
    const stage = getInputStage(input);
    records.push({ source, title, number, claims, status: fields['status'], stage, input, sourceInput });
  }

  const linked = linkRecords(records);
  const recordsByInput = new Map(linked.records.map((record) => [record.sourceInput, record]));
  const notices = linked.notices.map((notice): ImportNotice => ({ ...notice, needsReview: true }));
  const linkedInputs = inputs.map((sourceInput): LinkedInput => {
    const record = recordsByInput.get(sourceInput);
    if (record === undefined) return sourceInput;
    const input = writeLinks(record, notices);
    if (input === record.input) return sourceInput;

    const others = [...record.predecessors, ...record.candidates];
    if (record.successor !== undefined) others.push(record.successor);
    // `Source` stays the last field.
    const { source: sourceField = '', ...otherFields } = input.fields;
    return {
      ...sourceInput,
      // The `ImportedForms` lack the references, so they don't count as the same text.
      previousInput: undefined,
      legacyInput: undefined,
      unlinkedInput: record.input,
      input: cleanInput({ ...input, fields: { ...otherFields, source: sourceField } }),
      linkedSources: others.map(({ source }) => source),
    };
  });

  const uniqueNotices = new Map(notices.map((notice) => [`${notice.source}\n${notice.text}`, notice]));
  return { inputs: linkedInputs, notices: [...uniqueNotices.values()] };
}
