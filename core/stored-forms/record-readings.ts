/**
 * Reads a decision record (an ADR) as earlier releases did, to recognize the texts that they published or erased.
 *
 * - 0.14.0 misread some statuses that share their line with other fields.
 * - 0.12.0 also took some of a template's choices for a status, and missed a successor in a script other than Latin.
 * - 0.11.0 also ignored historic folders, and successors in other folders.
 * - 0.9.0 also took some partial replacements for whole ones.
 * - 0.8.0 also kept the comments in front matter, and misread some labels, dates and statuses.
 *
 * The parser in `core/documents/records` calls this file, so the types here name only the facts that it needs.
 */

import type { FoundDate } from '../model/context-files/dates';

interface Status {
  readonly status: string | undefined;
}

/** What earlier releases read differently in one file. The parser sets each only where it may differ. */
export interface FormerFacts<StatusFacts = Status, Result = object> {
  /** The facts that 0.8.0 took from a comment in the front matter. */
  readonly withComments?: Partial<Result>;
  /** The status in 0.8.0, which made no corrections to its wording. */
  readonly formerStatus?: StatusFacts;
  /** The status in 0.9.0. */
  readonly statusWithoutLimits?: StatusFacts;
  /** The status in 0.12.0. */
  readonly statusWithMenus?: StatusFacts;
  /** The status in 0.14.0. */
  readonly statusOfWholeLine?: StatusFacts;
}

/** Returns the facts as 0.14.0 read them. */
function undoSeparation<Facts extends FormerFacts>(facts: Facts): Facts {
  const { statusOfWholeLine: former } = facts;
  if (former === undefined) return facts;
  return { ...facts, ...former, status: former.status };
}

/** Returns the facts as 0.12.0 read them. */
export function undoMenuRemoval<Facts extends FormerFacts>(facts: Facts): Facts {
  const { statusWithMenus: former } = facts;
  if (former === undefined) return facts;
  // The cache drops keys whose value is undefined, so spreading `former` alone could leave today's status in place.
  return { ...facts, ...former, status: former.status };
}

/** The facts that a comment in the front matter could get into. */
const COMMENTED_FACTS = ['title', 'status', 'authors', 'about', 'links', 'summary', 'document'] as const;

type CommentableFacts = FormerFacts & Readonly<Record<(typeof COMMENTED_FACTS)[number], unknown>>;

/** @param commented the same record, read with the comments in its front matter */
export function addCommentedFacts<Facts extends CommentableFacts>(facts: Facts, commented: Facts): Facts {
  const released = undoMenuRemoval(facts);
  const former = undoMenuRemoval(commented);
  const names = COMMENTED_FACTS.filter((name) => String(released[name]) !== String(former[name]));
  return { ...facts, withComments: Object.fromEntries(names.map((name) => [name, former[name]])) };
}

/** A record's facts, with what the other records in its folder add. */
interface FolderFacts extends FormerFacts {
  readonly number?: { readonly seriesIndex?: number | undefined } | undefined;
  readonly date: FoundDate | undefined;
  readonly folderDateOrder: string | undefined;
}

/** Turns the facts of 0.11.0 into those of 0.9.0. */
function undoLimits<Facts extends FolderFacts>(facts: Facts): Facts {
  const { statusWithoutLimits: former } = facts;
  if (former === undefined) return facts;
  return { ...facts, ...former, status: former.status };
}

/** Turns the facts of 0.9.0 into those of 0.8.0, which put a label's series first, and read dates as day first. */
function undoCorrections<Facts extends FolderFacts>(facts: Facts): Facts {
  const { number, date, formerStatus, folderDateOrder = 'day' } = facts;
  if (number?.seriesIndex === undefined && date?.alternativeDay === undefined && formerStatus === undefined)
    return facts;
  return {
    ...facts,
    ...(formerStatus && { ...formerStatus, status: formerStatus.status }),
    number: number && { ...number, seriesIndex: 0 },
    dateOrder: folderDateOrder,
  };
}

const CORRECTED_FACTS = ['label', 'date', 'status', 'replaces', 'replacedBy'] as const;

type CorrectedRecord = Readonly<Partial<Record<(typeof CORRECTED_FACTS)[number], unknown>>>;

/** The steps of today's parser that the former readings repeat. */
interface ParserSteps<Facts, Result> {
  /** Whether `archiveIfHistoric`, or a successor in another folder, has changed a record. 0.11.0 lacked both. */
  readonly hasChanged: boolean;
  readonly archiveIfHistoric: (facts: Facts) => Facts;
  /** Links the records that replace each other, and returns them in the same order. */
  readonly toRecords: (facts: readonly Facts[], mayCrossFolders: boolean) => readonly Result[];
}

/**
 * Adds `formerReadings` to each record that a release read differently. One record's status can change what others
 * replace, so each release's facts are linked as a whole before they are compared.
 * @param facts before `archiveIfHistoric`
 */
export function addFormerReadings<Facts extends FolderFacts, Result extends CorrectedRecord>(
  records: readonly Result[],
  facts: readonly Facts[],
  steps: ParserSteps<Facts, Result>,
): readonly Result[] {
  const listDifferences = (formerFacts: readonly Facts[], mayCrossFolders = false): CorrectedRecord[] => {
    if (!steps.hasChanged && formerFacts.every((former, index) => former === facts[index])) return [];
    return steps.toRecords(formerFacts, mayCrossFolders).map((former, index) => {
      const names = CORRECTED_FACTS.filter(
        (name) => JSON.stringify(former[name]) !== JSON.stringify(records[index]?.[name]),
      );
      return Object.fromEntries(names.map((name) => [name, former[name]]));
    });
  };

  const withWholeLines = facts.map(undoSeparation);
  const hasSharedLines = facts.some(({ statusOfWholeLine }) => statusOfWholeLine !== undefined);
  const inVersion14 = hasSharedLines ? listDifferences(withWholeLines.map(steps.archiveIfHistoric), true) : [];

  const withMenus = withWholeLines.map(undoMenuRemoval);
  const withoutLimits = withMenus.map(undoLimits);
  const hasMenus = facts.some(({ statusWithMenus }) => statusWithMenus !== undefined);
  let inVersion12: CorrectedRecord[] = [];
  if (hasMenus) inVersion12 = listDifferences(withMenus.map(steps.archiveIfHistoric), true);
  const inVersion11 = listDifferences(withMenus);
  const inVersion9 = listDifferences(withoutLimits);
  const inVersion8 = listDifferences(withoutLimits.map(undoCorrections));

  return records.map((record, index) => {
    const readings = [
      inVersion14[index] ?? {},
      inVersion12[index] ?? {},
      inVersion11[index] ?? {},
      inVersion9[index] ?? {},
      { ...inVersion8[index], ...facts[index]?.withComments },
    ];
    const formerReadings = readings.filter((reading) => Object.keys(reading).length > 0);
    return formerReadings.length === 0 ? record : { ...record, formerReadings };
  });
}
