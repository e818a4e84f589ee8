/**
 * Works out which decision records replace each other. `readRecords` calls `linkRecords` with all of a project's
 * records.
 *
 * A "claim" is what one record says, such as "Superseded by ADR 12" or "Supersedes ADR 7" (see
 * `replacement-claims.ts`). Often only one of the two records says it, and they may disagree. The newer record is the
 * "successor", and the older one its "predecessor".
 */

import { compareStrings } from '../../model/context-files/fields';
import { toSingleLine } from '../../model/entry/untrusted-text';
import type { DeclaredStage } from '../../model/fields/status';
import type { RecordReference } from './record-references';
import { type IndexedRecord, ReferenceIndex } from './reference-index';
import type { ReplacementClaim } from './replacement-claims';

export interface ClaimingRecord extends IndexedRecord {
  readonly status: string | undefined;
  /** According to its own text. */
  readonly stage: DeclaredStage;
  readonly claims: readonly ReplacementClaim[];
}

interface ResolvedClaim<R> extends ReplacementClaim {
  /** The record for each reference, if exactly one matches. */
  readonly targets: readonly (LinkedRecord<R> | undefined)[];
}

interface Links<R> {
  resolvedClaims: readonly ResolvedClaim<R>[];
  /** The successors that it names itself. */
  readonly candidates: Set<LinkedRecord<R>>;
  /** The records that, by its own account, replace only a part of it. */
  readonly amenders: Set<LinkedRecord<R>>;
  readonly predecessors: Set<LinkedRecord<R>>;
  successor?: LinkedRecord<R> | undefined;
}

export type LinkedRecord<R> = R & Links<R>;

interface LinkNotice {
  readonly source: string;
  readonly text: string;
}

/**
 * Whether a claim makes its own record obsolete. One in metadata always does. One in the status or in prose does only
 * if the status agrees, because it may describe a step that was undone, or be about something else.
 */
const isRetiring = ({ stage }: ClaimingRecord, { direction, isPartial, place }: ReplacementClaim): boolean =>
  direction === 'successor' && !isPartial && (place === 'metadata' || stage === 'obsolete');

export const listRetiringClaims = <R extends ClaimingRecord>(record: LinkedRecord<R>): readonly ResolvedClaim<R>[] =>
  record.resolvedClaims.filter((claim) => claim.place !== 'prose' && isRetiring(record, claim));

/** Returns a notice if a record was marked as superseded when its successor was proposed, as adr-tools does it. */
export function describePendingSuccessor<R extends ClaimingRecord>(record: LinkedRecord<R>): string | undefined {
  const [proposal] = record.successor === undefined ? record.candidates : [];
  const claims = listRetiringClaims(record);
  return proposal !== undefined && claims.length > 0 && claims.every(({ targets }) => !targets.includes(undefined))
    ? `its successor ${proposal.source} is only proposed, so the record counts as current`
    : undefined;
}

/** Matches a status such as `Superseded` or `**Superseded** by ADR 12`. */
const SUPERSEDED = /^\W*super/i;

/** Has one method for each step of `linkRecords`, and collects notices about what it couldn't link. */
class ReplacementLinker<R extends ClaimingRecord> {
  readonly notices: LinkNotice[] = [];
  hasCrossedFolders = false;

  constructor(
    private readonly index: ReferenceIndex<LinkedRecord<R>>,
    private readonly mayCrossFolders: boolean,
  ) {}

  /** Looks up the record that each of a claim's references means. */
  resolve(record: LinkedRecord<R>, claim: ReplacementClaim): ResolvedClaim<R> {
    const targets = claim.references.map((reference) => {
      const [match, otherMatch] = this.find(reference, record);
      if (match !== undefined && match !== record && otherMatch === undefined) return match;
      // Prose also says that a library or a document was replaced.
      if (claim.isPartial || (claim.place === 'prose' && reference.number === undefined && match === undefined))
        return undefined;
      const problem =
        otherMatch === undefined
          ? 'matches no other record'
          : `matches several records, such as ${match?.source ?? ''} and ${otherMatch.source}`;
      const role = claim.direction === 'successor' ? 'successor' : 'replaced record';
      this.notify(record, `the ${role} "${toSingleLine(reference.text, 100)}" ${problem}, so it was kept as text`);
      return undefined;
    });
    return { ...claim, targets };
  }

  /** Applies a record's "Superseded by …" claims. Its successor is the first named record that isn't a proposal. */
  addNamedSuccessors(record: LinkedRecord<R>): void {
    for (const claim of record.resolvedClaims.filter((candidate) => isRetiring(record, candidate)))
      for (const target of claim.targets) if (target !== undefined) record.candidates.add(target);

    for (const claim of record.resolvedClaims) {
      const stillApplies = claim.direction === 'successor' && claim.place !== 'prose' && !isRetiring(record, claim);
      for (const target of stillApplies ? claim.targets : []) if (target !== undefined) record.amenders.add(target);
    }

    record.successor = [...record.candidates].find((candidate) => candidate.stage !== 'proposed');
    const named = record.successor ?? [...record.candidates][0];
    named?.predecessors.add(record);
  }

  /** Applies a record's "Supersedes …" claims, unless either record says that only a part is replaced. */
  addNamedPredecessors(record: LinkedRecord<R>): void {
    const claims = record.resolvedClaims.filter(
      ({ direction, isPartial }) => direction === 'predecessor' && !isPartial,
    );
    // Front matter can't say that only a part is meant, so a partial claim about the same record overrides it.
    const amendments = record.resolvedClaims.filter(({ isPartial, place }) => isPartial && place !== 'prose');
    const amended = new Set(amendments.flatMap(({ targets }) => targets));

    for (const target of claims.flatMap(({ targets }) => targets)) {
      if (target === undefined || amended.has(target)) continue;
      if (!target.candidates.has(record) && target.amenders.has(record)) {
        this.notify(record, `it says that it replaces ${target.source}, but that record says that it still applies`);
        continue;
      }
      record.predecessors.add(target);
    }
  }

  /** Lets a record take the place of those that it names, unless it is a proposal, or was rejected or withdrawn. */
  retirePredecessors(record: LinkedRecord<R>, replacedRecords: ReadonlySet<LinkedRecord<R>>): void {
    const { stage } = record;
    const wasReplaced = replacedRecords.has(record) || SUPERSEDED.test(record.status ?? '');
    if (stage === 'proposed' || (stage === 'obsolete' && !wasReplaced)) return;
    for (const predecessor of record.predecessors) {
      const { successor, candidates } = predecessor;
      // The latest record wins, unless the old one names its successor.
      if (successor === undefined || !candidates.has(successor)) predecessor.successor = record;
    }
  }

  /** Unlinks records that replace each other in a circle. They keep their own statuses, since none is the last. */
  breakCycles(records: readonly LinkedRecord<R>[]): void {
    const startsByRecord = new Map<LinkedRecord<R>, LinkedRecord<R>>();
    for (const start of records) {
      // Follow the successors up to a record that was seen before. If this same walk saw it, it is in a cycle.
      let record: LinkedRecord<R> | undefined = start;
      for (; record !== undefined && !startsByRecord.has(record); record = record.successor)
        startsByRecord.set(record, start);
      if (record === undefined || startsByRecord.get(record) !== start) continue;

      while (record.successor !== undefined) {
        const successor: LinkedRecord<R> = record.successor;
        this.notify(record, `it and ${successor.source} replace each other, so the references were kept as text`);
        successor.predecessors.delete(record);
        record.candidates.clear();
        record.successor = undefined;
        record = successor;
      }
    }
  }

  private find(reference: RecordReference, record: LinkedRecord<R>): readonly LinkedRecord<R>[] {
    const nearby = this.index.find(reference, record);
    if (nearby.length > 0 || !this.mayCrossFolders) return nearby;
    const found = this.index.findInOtherFolders(reference, record);
    if (found.length > 0) this.hasCrossedFolders = true;
    return found;
  }

  private notify({ source }: R, text: string): void {
    this.notices.push({ source, text });
  }
}

interface LinkedRecords<R> {
  /** In their given order. */
  readonly records: readonly LinkedRecord<R>[];
  /** One for each reference that was kept as text. */
  readonly notices: readonly LinkNotice[];
  /** Whether a reference was found only in another folder. */
  readonly hasCrossedFolders: boolean;
}

/** @param options `mayCrossFolders: false` links only the records that share a folder */
export function linkRecords<R extends ClaimingRecord>(
  claimingRecords: readonly R[],
  { mayCrossFolders = true } = {},
): LinkedRecords<R> {
  const records = claimingRecords.map((record): LinkedRecord<R> => ({
    ...record,
    resolvedClaims: [],
    candidates: new Set(),
    amenders: new Set(),
    predecessors: new Set(),
  }));
  if (records.every(({ claims }) => claims.length === 0)) return { records, notices: [], hasCrossedFolders: false };

  // The result must not depend on the order of the files, or on dates, which a dry run doesn't look up.
  const sorted = records.toSorted(
    (a, b) => (a.number?.value ?? 0) - (b.number?.value ?? 0) || compareStrings(a.source, b.source),
  );
  const linker = new ReplacementLinker<R>(new ReferenceIndex(sorted), mayCrossFolders);
  for (const record of records) record.resolvedClaims = record.claims.map((claim) => linker.resolve(record, claim));
  for (const record of sorted) linker.addNamedSuccessors(record);
  for (const record of sorted) linker.addNamedPredecessors(record);

  const replacedRecords = new Set(sorted.flatMap(({ predecessors }) => [...predecessors]));
  for (const record of sorted) if (record.predecessors.size > 0) linker.retirePredecessors(record, replacedRecords);
  linker.breakCycles(sorted);
  return { records, notices: linker.notices, hasCrossedFolders: linker.hasCrossedFolders };
}
