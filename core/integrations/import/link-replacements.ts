/**
 * Turns "Superseded by" and "Supersedes" in decision records into the references that `--replaces` writes, so
 * that every surface treats them alike.
 */

import {
  type ClaimingRecord,
  describePendingSuccessor,
  type LinkedRecord,
  linkRecords,
  listRetiringClaims,
} from '../../documents/records/replacements';
import { cleanDraft } from '../../model/context-files/draft';
import type { Draft } from '../../model/context-files/model';
import { renderDraft } from '../../model/context-files/render';
import { getDeclaredStage } from '../../model/entry/status';
import { classifyStatusText, type DeclaredStage } from '../../model/fields/status';
import { formatReference, formatSupersededStatus } from '../../model/lifecycle/references';
import type { DraftFromSource, ImportNotice } from './convert-sources';

interface RecordDraft extends ClaimingRecord {
  readonly draft: Draft;
  readonly sourceDraft: DraftFromSource;
}
type Linked = LinkedRecord<RecordDraft>;
type Claim = Linked['resolvedClaims'][number];

function getDraftStage(draft: Draft): DeclaredStage {
  const [, , , , ...lines] = renderDraft(draft).split('\n');
  return getDeclaredStage({ type: draft.type, content: [draft.title, '', ...lines].join('\n') });
}

/** Matches a line that only says that the record was replaced. */
const SUPERSEDED_WORD = /^\W*(?:super[sc]ee?ded|replaced|ersetzt|abgelöst)[^\w:]*$/i;
const hasWords = (text: string): boolean => /[\p{L}\p{N}]/u.test(text);

/** Removes the claims that have a line or a field to themselves, because the references now say the same. */
function removeClaims(draft: Draft, claims: readonly Claim[]): Draft {
  const fields = { ...draft.fields };
  for (const { field = '', text } of claims) {
    const value = fields[field] ?? '';
    const start = value.indexOf(text);
    if (start === -1 || text === '') continue;
    const before = value.slice(0, value.lastIndexOf('\n', start) + 1);
    const [restOfLine = ''] = value.slice(start + text.length).split('\n', 1);
    if (hasWords(value.slice(before.length, start) + restOfLine)) continue;
    const after = value.slice(start + text.length + restOfLine.length + 1);
    fields[field] = (before.endsWith('\n\n') ? before + after.replace(/^\n+/, '') : before + after).trim();
  }
  return { ...draft, fields };
}

/** Removes the lines of a status that are only a word such as "Superseded", or that match. */
const removeStatusLines = (status: string, isRemoved: (line: string) => boolean): string =>
  status
    .split('\n')
    .filter((line) => !SUPERSEDED_WORD.test(line) && !isRemoved(line))
    .join('\n')
    .replaceAll(/\n{3,}/g, '\n\n')
    .trim();

/** Starts the status with the reference. Dates, reasons and other successors stay. */
function markSuperseded(draft: Draft, successor: Linked, claims: readonly Claim[]): Draft {
  const ownClaims = claims.filter(({ targets }) => targets.length === 1 && targets[0] === successor);
  const { fields } = removeClaims(draft, ownClaims);
  const isOutdated = (line: string): boolean =>
    /^[^\p{L}\p{N}]*\p{L}+[^\p{L}\p{N}:]*$/u.test(line) &&
    ['current', 'proposed'].includes(classifyStatusText(line) ?? '');
  const rest = removeStatusLines(fields['status'] ?? '', isOutdated);
  const leadingClaim = ownClaims.find(({ text }) => text !== '' && rest.toLowerCase().startsWith(text.toLowerCase()));
  const suffix = leadingClaim === undefined ? `\n\n${rest}` : rest.slice(leadingClaim.text.length);
  return { ...draft, fields: { ...fields, status: formatSupersededStatus(successor.draft) + suffix } };
}

/**
 * Keeps a record current that was marked as superseded when its successor was proposed, as adr-tools does it.
 * @returns `undefined` if the record is also obsolete for another reason
 */
function markPending(draft: Draft, claims: readonly Claim[]): Draft | undefined {
  const movedLines = new Set<string>();
  const isMoved = (line: string): boolean => {
    const hasClaim = claims.some(({ text }) => text !== '' && line.toLowerCase().includes(text.toLowerCase()));
    if (hasClaim) movedLines.add(line.replace(/^[>\s]+/, ''));
    return hasClaim;
  };
  const fields = { ...draft.fields };
  for (const { field } of claims)
    if (field !== undefined) fields[field] = removeStatusLines(fields[field] ?? '', isMoved);
  const status = removeStatusLines(fields['status'] ?? '', isMoved);
  const body = removeStatusLines(draft.body ?? '', isMoved);
  const pending = cleanDraft({
    ...draft,
    body,
    fields: { ...fields, status, 'proposed change': [...movedLines].join('\n') },
  });
  return getDraftStage(pending) === 'obsolete' ? undefined : pending;
}

function addPredecessors({ draft, resolvedClaims: claims, predecessors }: Linked): Draft {
  if (predecessors.size === 0) return draft;
  const linkedClaims = claims.filter(
    ({ direction, isPartial, place, targets }) =>
      direction === 'predecessor' &&
      !isPartial &&
      place !== 'prose' &&
      targets.every((target) => target !== undefined && predecessors.has(target)),
  );
  const { replaces = '', ...fields } = removeClaims(draft, linkedClaims).fields;
  const references = [...predecessors].map((predecessor) => formatReference(predecessor.draft)).join('; ');
  return { ...draft, fields: { ...fields, replaces: `${references}\n\n${replaces}` } };
}

function writeLinks(record: Linked, notices: ImportNotice[]): Draft {
  const draft = addPredecessors(record);
  const claims = listRetiringClaims(record);
  if (record.successor !== undefined) return markSuperseded(draft, record.successor, claims);
  const notice = describePendingSuccessor(record);
  const pending = notice === undefined ? undefined : markPending(draft, claims);
  if (pending !== undefined) notices.push({ source: record.source, text: notice ?? '', needsReview: true });
  return pending ?? draft;
}

export interface LinkedDraft extends DraftFromSource {
  /** The sources of the records that this one replaces, or that replace it. */
  readonly linkedSources?: readonly string[];
  /** The draft as its own file has it, if linking has changed it. */
  readonly unlinkedDraft?: Draft;
}

/**
 * Links the records that replace each other.
 * @param drafts all of a project's records, each with the ID of its entry
 * @returns the drafts in the same order, and a notice for each reference that was kept as text
 */
export function linkReplacements(drafts: readonly DraftFromSource[]): {
  readonly drafts: readonly LinkedDraft[];
  readonly notices: readonly ImportNotice[];
} {
  if (drafts.every(({ claims = [] }) => claims.length === 0)) return { drafts, notices: [] };
  const linked = linkRecords(
    drafts.flatMap((sourceDraft): readonly RecordDraft[] => {
      const { source, draft, number, claims = [] } = sourceDraft;
      if (draft.type !== 'decision' || draft.isWholeText === true) return [];
      const { title, fields } = draft;
      return [
        { source, title, number, claims, status: fields['status'], stage: getDraftStage(draft), draft, sourceDraft },
      ];
    }),
  );
  const recordsByDraft = new Map(linked.records.map((record) => [record.sourceDraft, record]));
  const notices = linked.notices.map((notice): ImportNotice => ({ ...notice, needsReview: true }));
  const linkedDrafts = drafts.map((sourceDraft): LinkedDraft => {
    const record = recordsByDraft.get(sourceDraft);
    const draft = record && writeLinks(record, notices);
    if (record === undefined || draft === undefined || draft === record.draft) return sourceDraft;
    const others = [...record.predecessors, ...record.candidates, ...(record.successor ? [record.successor] : [])];
    // `Source` stays the last field.
    const { source: ownSource = '', ...otherFields } = draft.fields;
    // What earlier versions imported lacks the references, so it doesn't count as the same text.
    const earlierDrafts = { previousDraft: undefined, legacyDraft: undefined };
    return {
      ...sourceDraft,
      ...earlierDrafts,
      unlinkedDraft: record.draft,
      draft: cleanDraft({ ...draft, fields: { ...otherFields, source: ownSource } }),
      linkedSources: others.map(({ source }) => source),
    };
  });
  const uniqueNotices = new Map(notices.map((notice) => [`${notice.source}\n${notice.text}`, notice]));
  return { drafts: linkedDrafts, notices: [...uniqueNotices.values()] };
}
