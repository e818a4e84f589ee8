/**
 * Works out which decision record (ADR) a user means by a label such as `ADR-41`, or a path such as
 * `adr/0041-queue.md`. Several records may fit, as when each service in a repository has an ADR 41, so this also has
 * the ways to choose.
 */

import { countSharedFolders } from '../../base/shared-folders';
import { fitsLabel, parseLabel, type RecordNumber, formatLabel } from '../../documents/records/number';
import { RECORD_EXTENSION } from '../../model/entry/record-source';
import { isRemoval } from '../../model/lifecycle/verdicts';
import { type EntryView, isInCheckout } from './entry-view';

export interface RecordReference {
  readonly project?: string | undefined;
  readonly number?: RecordNumber | undefined;
  /** A record's path in its project, or the end of that. */
  readonly path?: string | undefined;
}

type NamedRecord = Pick<EntryView, 'label' | 'path'>;

/**
 * Parses `ADR-41`, `shop/adr 0041` and `doc/adr/0041-queue.md`. A bare number is the hub's, and not a record's.
 * @returns each way to read the text, because the first part of a path may be a folder or a project
 */
export function parseRecordReferences(text: string): RecordReference[] {
  const bareText = text
    .trim()
    .replace(/^[(["'`](.*)[)\]"'`]$/, '$1')
    .replaceAll('\\', '/');

  const path = bareText.replace(/^\.\//, '').replace(/:\d{1,9}$/, '');
  if (RECORD_EXTENSION.test(path)) {
    const [project = '', ...names] = path.split('/');
    if (names.length === 0) return [{ path }];
    return [{ path }, { project: project.toLowerCase(), path: names.join('/') }];
  }

  const [, project, label = ''] = /^([\w.-]+)[/\s](.+)$/.exec(bareText) ?? [];
  const readings = [{ number: parseLabel(bareText) }, { project: project?.toLowerCase(), number: parseLabel(label) }];
  return readings.filter(({ number }) => number !== undefined);
}

export function isReferenced({ label, path = '' }: NamedRecord, reference: RecordReference): boolean {
  if (reference.number === undefined) return `/${path}`.endsWith(`/${reference.path ?? ''}`);
  const number = parseLabel(label ?? '');
  return number !== undefined && fitsLabel(reference.number, number);
}

/** Keeps the items with the highest score, by each of the scores in turn. */
export function keepBest<T>(items: readonly T[], ...scorers: readonly ((item: T) => number | boolean)[]): readonly T[] {
  return scorers.reduce((remaining, getScore) => {
    if (remaining.length < 2) return remaining;
    const scores = remaining.map((item) => Number(getScore(item)));
    const bestScore = scores.reduce((a, b) => Math.max(a, b));
    return remaining.filter((_, index) => scores[index] === bestScore);
  }, items);
}

const DOCUMENT_FOLDER = /^\.?(?:docs?|documentation|architecture|design|adrs?|rfcs?|.*decision.*)$/i;

/**
 * Measures the part of the repository that a record belongs to: 1 for `pay/docs/adr/0001-cents.md`, and 0 for
 * `docs/adr`.
 * @returns -1 if the file is outside that part
 */
export function getScopeDepth({ path = '' }: NamedRecord, file: string): number {
  const folders = path.split('/').slice(0, -1);
  // The part ends above the first folder such as `docs`. Without one, it ends above the record's folder.
  const documentsIndex = folders.findIndex((name) => DOCUMENT_FOLDER.test(name));
  const scope = documentsIndex === -1 ? folders.slice(0, -1) : folders.slice(0, documentsIndex);
  return file.startsWith(scope.map((name) => `${name}/`).join('')) ? scope.length : -1;
}

/** Counts the folders that a record's path and a file's have in common, from the root. */
function measureCloseness({ path = '' }: NamedRecord, file: string): number {
  const folders = path.split('/').slice(0, -1);
  const otherFolders = file.split('/').slice(0, -1);
  return countSharedFolders(folders, otherFolders);
}

/** Keeps the records that share the most folders with a file. A neighboring module's never displaces the root's. */
export function keepNearest<R extends NamedRecord>(records: readonly R[], file: string): readonly R[] {
  const nearest = keepBest(records, (record) => measureCloseness(record, file));
  const isInScope = (record: R): boolean => getScopeDepth(record, file) >= 0;
  return nearest.some(isInScope) ? nearest : [...records.filter(isInScope), ...nearest];
}

/** Ranks records with one number, from deleted ones (0), through drafts and other shared ones, to the checkout's. */
export function rankPresence(entry: EntryView): number {
  if (isInCheckout(entry)) return 3;
  if (isRemoval(entry.content)) return 0;
  return entry.stage === 'draft' ? 1 : 2;
}

/** Of the records that fit a reference, keeps those that are in use, and then those that it names exactly. */
export const keepMeant = <E extends EntryView>(
  records: readonly E[],
  { number, path }: RecordReference,
): readonly E[] =>
  keepBest(records, rankPresence, (entry) => (number ? entry.label === formatLabel(number) : entry.path === path));
