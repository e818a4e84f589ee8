/**
 * Turns "Superseded by" and "Supersedes" in decision records into the references that `--replaces` writes, so
 * that every surface treats them alike. No I/O.
 */
import { classifyStatusText, type EntryStatus, getEntryStatus } from '../entry/status';
import { toSingleLine } from '../entry/untrusted-text';
import { cleanDraft } from '../markdown/draft';
import { compareStrings } from '../markdown/fields';
import type { Draft } from '../markdown/model';
import { renderDraft } from '../markdown/render';
import type { DraftFromSource, ImportNotice } from './convert-sources';
import { type IndexedRecord, RecordIndex } from '../records/record-index';
import type { ReplacementClaim } from '../records/replacement-claims';
import { formatReference, formatSupersededStatus } from '../lifecycle/references';

interface LinkedRecord extends IndexedRecord {
  readonly draft: Draft;
  readonly claims: ResolvedClaim[];
  /** The records that replace this one according to either of the two. Those that it names itself come first. */
  readonly candidates: Set<LinkedRecord>;
  readonly predecessors: Set<LinkedRecord>;
  successor?: LinkedRecord | undefined;
}

interface ResolvedClaim extends ReplacementClaim {
  /** The record for each reference, if exactly one matches. */
  readonly targets: readonly (LinkedRecord | undefined)[];
}

function getStatus(draft: Draft): EntryStatus {
  const [, , , , ...lines] = renderDraft(draft).split('\n');
  return getEntryStatus({ type: draft.type, content: [draft.title, '', ...lines].join('\n') });
}

/** Matches a line that only says that the record was replaced. */
const SUPERSEDED_WORD = /^\W*(?:super[sc]ee?ded|replaced|ersetzt|abgelöst)[^\w:]*$/i;
const hasWords = (text: string): boolean => /[\p{L}\p{N}]/u.test(text);

/** Removes the claims that have a line or a field to themselves, because the references now say the same. */
function removeClaims(draft: Draft, claims: readonly ResolvedClaim[]): Draft {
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
function markSuperseded(draft: Draft, successor: LinkedRecord, claims: readonly ResolvedClaim[]): Draft {
  const ownClaims = claims.filter(({ targets }) => targets.length === 1 && targets[0] === successor);
  const { fields } = removeClaims(draft, ownClaims);
  const isOutdated = (line: string): boolean =>
    /^[^\p{L}\p{N}]*\p{L}+[^\p{L}\p{N}:]*$/u.test(line) &&
    ['holds', 'proposed'].includes(classifyStatusText(line) ?? '');
  const rest = removeStatusLines(fields['status'] ?? '', isOutdated);
  const leadingClaim = ownClaims.find(({ text }) => text !== '' && rest.toLowerCase().startsWith(text.toLowerCase()));
  const suffix = leadingClaim === undefined ? `\n\n${rest}` : rest.slice(leadingClaim.text.length);
  return { ...draft, fields: { ...fields, status: formatSupersededStatus(successor.draft) + suffix } };
}

/**
 * Keeps a record current that was marked as superseded when its successor was proposed, as adr-tools does it.
 * @returns `undefined` if the record is also obsolete for another reason
 */
function markPending(draft: Draft, claims: readonly ResolvedClaim[]): Draft | undefined {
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
  return getStatus(pending) === 'past' ? undefined : pending;
}

function addPredecessors({ draft, claims, predecessors }: LinkedRecord): Draft {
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

class ReplacementLinker {
  readonly notices: ImportNotice[] = [];
  private readonly statuses = new Map<LinkedRecord, EntryStatus>();

  constructor(private readonly index: RecordIndex<LinkedRecord>) {}

  resolve(record: LinkedRecord, claim: ReplacementClaim): ResolvedClaim {
    const targets = claim.references.map((reference) => {
      const [match, otherMatch] = this.index.find(reference, record);
      if (match !== undefined && match !== record && otherMatch === undefined) return match;
      // Prose also says that a library or a document was replaced.
      if (claim.isPartial || (claim.place === 'prose' && reference.number === undefined && match === undefined))
        return undefined;
      const problem =
        otherMatch === undefined
          ? 'matches no other imported record'
          : `matches several records, such as ${match?.source ?? ''} and ${otherMatch.source}`;
      const role = claim.direction === 'successor' ? 'successor' : 'replaced record';
      this.notify(record, `the ${role} "${toSingleLine(reference.text, 100)}" ${problem}, so it was kept as text`);
      return undefined;
    });
    return { ...claim, targets };
  }

  /** Whether a claim retires its own record. The status decides about a step that was undone, and about prose. */
  isRetiring(record: LinkedRecord, { direction, isPartial, place }: ResolvedClaim): boolean {
    return direction === 'successor' && !isPartial && (place === 'metadata' || this.getStatus(record) === 'past');
  }

  addNamedSuccessors(record: LinkedRecord): void {
    for (const claim of record.claims.filter((candidate) => this.isRetiring(record, candidate)))
      for (const target of claim.targets) if (target !== undefined) record.candidates.add(target);
    record.successor = [...record.candidates].find((candidate) => this.getStatus(candidate) !== 'proposed');
    const named = record.successor ?? [...record.candidates][0];
    named?.predecessors.add(record);
  }

  addNamedPredecessors(record: LinkedRecord, partialPairs: ReadonlySet<string>): void {
    const claims = record.claims.filter(({ direction, isPartial }) => direction === 'predecessor' && !isPartial);
    // Front matter can't say that only a part is meant.
    const amended = new Set(
      record.claims.flatMap(({ isPartial, place, targets }) => (isPartial && place !== 'prose' ? targets : [])),
    );
    for (const target of claims.flatMap(({ targets }) => targets)) {
      if (target === undefined || amended.has(target)) continue;
      if (!target.candidates.has(record) && partialPairs.has(toPairKey(target, record))) {
        this.notify(record, `it says that it replaces ${target.source}, but that record says that it still applies`);
        continue;
      }
      record.predecessors.add(target);
    }
  }

  /** Lets a record take the place of those that it names, unless it is a proposal, or was rejected or withdrawn. */
  retirePredecessors(record: LinkedRecord, replacedRecords: ReadonlySet<LinkedRecord>): void {
    const status = this.getStatus(record);
    const wasReplaced = replacedRecords.has(record) || /^\W*super/i.test(record.draft.fields['status'] ?? '');
    if (status === 'proposed' || (status === 'past' && !wasReplaced)) return;
    for (const predecessor of record.predecessors) {
      const { successor, candidates } = predecessor;
      // The latest record wins, unless the old one names its successor.
      if (successor === undefined || !candidates.has(successor)) predecessor.successor = record;
    }
  }

  /** Records that replace each other keep their own statuses, because none of them is sure to be the last. */
  breakCycles(records: readonly LinkedRecord[]): void {
    const startsByRecord = new Map<LinkedRecord, LinkedRecord>();
    for (const start of records) {
      let record: LinkedRecord | undefined = start;
      for (; record !== undefined && !startsByRecord.has(record); record = record.successor)
        startsByRecord.set(record, start);
      if (record === undefined || startsByRecord.get(record) !== start) continue;
      while (record.successor !== undefined) {
        const successor: LinkedRecord = record.successor;
        this.notify(record, `it and ${successor.source} replace each other, so the references were kept as text`);
        successor.predecessors.delete(record);
        record.candidates.clear();
        record.successor = undefined;
        record = successor;
      }
    }
  }

  write(record: LinkedRecord): Draft {
    const { successor, candidates } = record;
    const draft = addPredecessors(record);
    const claims = record.claims.filter((claim) => claim.place !== 'prose' && this.isRetiring(record, claim));
    const [proposal] = candidates;
    if (successor !== undefined) return markSuperseded(draft, successor, claims);
    const isOnlyProposed = proposal !== undefined && claims.every(({ targets }) => !targets.includes(undefined));
    const pending = isOnlyProposed && claims.length > 0 ? markPending(draft, claims) : undefined;
    if (pending !== undefined)
      this.notify(record, `its successor ${proposal?.source ?? ''} is only proposed, so the record counts as current`);
    return pending ?? draft;
  }

  private getStatus(record: LinkedRecord): EntryStatus {
    const status = this.statuses.get(record) ?? getStatus(record.draft);
    this.statuses.set(record, status);
    return status;
  }

  private notify({ source }: LinkedRecord, text: string): void {
    this.notices.push({ source, text, needsReview: true });
  }
}

const toPairKey = (older: LinkedRecord, newer: LinkedRecord): string => `${older.draft.id} ${newer.draft.id}`;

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
  const recordsByDraft = new Map<DraftFromSource, LinkedRecord>();
  for (const sourceDraft of drafts) {
    const { source, draft, number } = sourceDraft;
    if (draft.type !== 'decision' || draft.isWholeText === true) continue;
    const links = { claims: [], candidates: new Set<LinkedRecord>(), predecessors: new Set<LinkedRecord>() };
    recordsByDraft.set(sourceDraft, { source, draft, number, title: draft.title, ...links });
  }
  // The result must not depend on the order of the files, or on dates, which a dry run doesn't look up.
  const records = [...recordsByDraft.values()].sort(
    (a, b) => (a.number?.value ?? 0) - (b.number?.value ?? 0) || compareStrings(a.source, b.source),
  );
  const linker = new ReplacementLinker(new RecordIndex(records));
  const partialPairs = new Set<string>();
  for (const [{ claims = [] }, record] of recordsByDraft)
    for (const claim of claims) record.claims.push(linker.resolve(record, claim));
  for (const record of records) {
    for (const claim of record.claims) {
      const stillApplies =
        claim.direction === 'successor' && claim.place !== 'prose' && !linker.isRetiring(record, claim);
      for (const target of stillApplies ? claim.targets : []) if (target) partialPairs.add(toPairKey(record, target));
    }
    linker.addNamedSuccessors(record);
  }
  for (const record of records) linker.addNamedPredecessors(record, partialPairs);
  const replacedRecords = new Set(records.flatMap(({ predecessors }) => [...predecessors]));
  for (const record of records) if (record.predecessors.size > 0) linker.retirePredecessors(record, replacedRecords);
  linker.breakCycles(records);

  const linkedDrafts = drafts.map((sourceDraft): LinkedDraft => {
    const record = recordsByDraft.get(sourceDraft);
    const draft = record && linker.write(record);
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
  const uniqueNotices = new Map(linker.notices.map((notice) => [`${notice.source}\n${notice.text}`, notice]));
  return { drafts: linkedDrafts, notices: [...uniqueNotices.values()] };
}
