/**
 * Checks a project's decision records (ADRs) for numbers that are used twice, and for forgotten proposals. A proposal
 * is "overtaken" if several later records of its series were accepted, and "forgotten" if it is also old enough.
 */

import { DAY_MS } from '../../base/units';
import { getSerial, listSeries, type NamedRecord, type Series } from '../../documents/records/series';
import type { Forgotten, Stage } from '../../model/entry/stage';
import { describeForgotten } from '../../model/entry/stage-notes';
import { WORDING } from '../../model/entry/wording';
import { isPostponed } from '../../model/fields/status-doubt';

/** The field names are those of `--json`. Paths and titles are untrusted text. */
export type LogFinding = { readonly file: string; readonly line: number } & (
  | { readonly kind: 'duplicate_number'; readonly label: string; readonly other: string; readonly next: number }
  | { readonly kind: 'broken_link'; readonly target: string; readonly suggestion?: string | undefined }
  | ({ readonly kind: 'forgotten_proposal'; readonly title: string } & Forgotten)
);

/** @param quote makes untrusted text safe where the message is shown */
export function describeLogFinding(finding: LogFinding, quote: (text: string) => string, wording = WORDING): string {
  if (finding.kind === 'forgotten_proposal') return `${quote(finding.title)}: ${describeForgotten(finding, wording)}`;
  if (finding.kind === 'duplicate_number')
    return `${finding.label} is also the number of ${quote(finding.other)}. The next free number is ${finding.next}.`;
  const hint = finding.suggestion === undefined ? '' : ` Did you mean ${quote(finding.suggestion)}?`;
  return `The link to ${quote(finding.target)} leads nowhere.${hint}`;
}

/** Matches files that may share a record's number: an appendix (`0034a`), a part (`0034.1`) or a translation. */
const COMPANION =
  /(?:^|\/)[^\d/]*\d+(?:[a-z](?![a-z])|\.\d)[^/]*$|\/(?:de|es|fr|ja|ko|pt|ru|zh)(?:[-_][a-z]{2,4})?\/[^/]+$/i;

interface Duplicate {
  readonly file: string;
  readonly label: string;
  readonly other: string;
}

/**
 * Reports each record that has the number of another one in its series.
 * @param isNew limits the findings to the records that a change adds
 */
export function findDuplicateNumbers(
  { prefix, records }: Series<NamedRecord>,
  isNew: (record: NamedRecord) => boolean = () => true,
): Duplicate[] {
  const numbered = prefix === '' ? [] : records.filter(({ path }) => !COMPANION.test(path));
  return [...Map.groupBy(numbered, ({ label = '' }) => label)].flatMap(([label, group]) => {
    // The record that was there first keeps the number.
    const [first, ...rest] = group.toSorted(
      (a, b) => Number(isNew(a)) - Number(isNew(b)) || (a.path < b.path ? -1 : 1),
    );
    return rest.filter(isNew).map(({ path: file }) => ({ file, label, other: first?.path ?? '' }));
  });
}

interface StagedRecord {
  readonly path?: string | undefined;
  readonly label?: string | undefined;
  readonly date?: string | undefined;
  readonly stage?: Stage | undefined;
  readonly content: string;
}

const MIN_LATER_RECORDS = 3;
const MIN_DAYS = 30;

export const hasPath = <R extends StagedRecord>(record: R): record is R & NamedRecord => record.path !== undefined;

/**
 * Finds the proposals that several accepted records of their series have overtaken, unless they were postponed.
 * @returns for each such proposal, the number of later records that were accepted
 */
export function findOvertaken<R extends StagedRecord & NamedRecord>(allSeries: readonly Series<R>[]): Map<R, number> {
  const counts = new Map<R, number>();
  for (const { prefix, records } of allSeries) {
    const getRank = (record: R): number => (prefix === '' ? Date.parse(record.date ?? '') : getSerial(record));
    const ranks = [...Map.groupBy(records, getRank)].filter(([rank]) => !Number.isNaN(rank)).sort(([a], [b]) => b - a);
    let count = 0;
    for (const [, peers] of ranks) {
      for (const record of peers)
        if (record.stage === 'proposed' && count >= MIN_LATER_RECORDS && !isPostponed(record.content))
          counts.set(record, count);
      count += peers.filter(({ stage }) => stage === 'current').length;
    }
  }
  return counts;
}

/** @returns undefined for a proposal that is still young, or whose age is unknown */
export function toForgotten(
  later: number | undefined,
  sinceMs: number | undefined,
  nowMs: number,
): Forgotten | undefined {
  const days = Math.floor((nowMs - (sinceMs ?? nowMs)) / DAY_MS);
  return later !== undefined && days >= MIN_DAYS ? { days, later } : undefined;
}

/**
 * Counts the accepted records that have overtaken one proposal, if there are enough.
 * @param entries its project's
 */
export const countOvertaking = ({ path, label }: StagedRecord, entries: readonly StagedRecord[]): number | undefined =>
  [...findOvertaken(listSeries(entries.filter(hasPath)))].find(
    ([other]) => other.path === path && other.label === label,
  )?.[1];
