/**
 * Finds the latest decision records of a series, and its next free numbers. A series is the records that share a prefix
 * and a run of numbers, such as `WEB-001` and `WEB-002`. The numbers are for a new record, and for the suggestion that
 * comes with a warning about a duplicate number.
 */

import path from 'node:path';
import { compareNaturally } from '../../base/compare-naturally';
import { type HubError, onHubError } from '../../base/errors';
import { isImportable } from '../../documents/records/formats/source-locations';
import { isInFolder } from '../../documents/records/paths';
import { getSerial, getTopic, type NamedRecord, type Series } from '../../documents/records/series';
import { listFreeNumbers, parseName } from '../../documents/records/writing/file-name';
import { listDirectory } from '../../machine/files/regular-file';
import { listBranchFiles } from '../../machine/git/committed-files';
import { findRepositoryRoot } from '../../machine/git/repository';
import { listOtherWorktrees } from '../../machine/git/worktrees';
import { formatLocalDate } from '../../model/context-files/entry-input';

const { posix } = path;

/**
 * Splits a record's path into its collection's folder and its name. The name includes the record's own folder, if it
 * has one: "adr/0007-cache/README.md" -> ["adr", "0007-cache/README.md"].
 */
export function splitRecordPath(file: string): readonly [folder: string, name: string] {
  const parent = posix.dirname(file);
  const isNumbered = (name: string): boolean => {
    const { digits, date } = parseName(name);
    return digits !== undefined || date !== undefined;
  };
  const isFolderPerRecord =
    /\/(?:readme|index)\.\w+$/i.test(file) ||
    (!isNumbered(posix.basename(file)) && isNumbered(`${posix.basename(parent)}.md`));
  const folder = isFolderPerRecord ? posix.dirname(parent) : parent;
  return [folder, posix.relative(folder, file)];
}

export const getRecordName = (record: NamedRecord): string => splitRecordPath(record.path)[1];

/** Sorts records by the number or date in their file names, or else by the number in their label. */
export function sortNewestFirst<R extends NamedRecord>(records: readonly R[]): R[] {
  const ranked = records.map((record) => {
    const { prefix, digits, date, slug } = parseName(getRecordName(record));
    const serial = getSerial(record);
    // A number that starts again each year has the year in its prefix.
    const year = /\d{4}/.exec(prefix)?.[0] ?? '0';
    if (digits !== undefined) return { record, rank: `${year} ${digits}` };
    if (date !== undefined) return { record, rank: `${date} ${slug}` };
    return { record, rank: `0 ${serial || 0} ${record.date ?? ''}` };
  });
  return ranked
    .sort((a, b) => compareNaturally(a.rank, b.rank))
    .map(({ record }) => record)
    .toReversed();
}

/** @returns the folder's own records, or else those of its subfolders, newest first */
export function listNeighbors<R extends NamedRecord>(records: readonly R[], folder: string): R[] {
  const nested = records.filter((record) => isInFolder(record.path, folder));
  const direct = nested.filter((record) => splitRecordPath(record.path)[0] === folder);
  return sortNewestFirst(direct.length > 0 ? direct : nested);
}

/** Deep enough for a topic, a status and a record's own folder. */
const MAX_DEPTH = 4;

/** Lists the paths below a folder, relative to it. A subfolder is listed itself if it is empty or too deep. */
function listFiles(folder: string, depth = MAX_DEPTH): string[] {
  const files: string[] = [];
  for (const name of listDirectory(folder)) {
    if (name === '.git' || name === 'node_modules') continue;
    const children = depth > 1 && !isImportable(name) ? listFiles(path.join(folder, name), depth - 1) : [];
    if (children.length === 0) files.push(name);
    for (const child of children) files.push(`${name}/${child}`);
  }
  return files;
}

export interface Numbering {
  readonly root: string;
  readonly folder: string;
  readonly series: Series<NamedRecord> | undefined;
  /** The paths of the project's records on the hub, which has drafts from branches that this clone may lack. */
  readonly sharedPaths: readonly string[];
  readonly onNotice: ((message: string) => void) | undefined;
}

/**
 * Lists the documents whose numbers a new record must avoid: its series' files in every worktree, on every branch
 * and on the hub.
 */
export async function listTakenNames({ root, folder, series, sharedPaths, onNotice }: Numbering): Promise<string[]> {
  // Without a series, go by where a first record in this folder would belong. The project's root is an empty string.
  const scope = (series?.home ?? getTopic(`${folder}/0001-new.md`)) || '.';
  const localFiles = [root, ...listOtherWorktrees(root)].flatMap((worktree) => listFiles(path.join(worktree, scope)));

  const warn = ({ message }: HubError): string[] => {
    onNotice?.(`Couldn't check which numbers other branches use. ${message}`);
    return [];
  };
  const branchFiles =
    findRepositoryRoot(root) === undefined ? [] : await listBranchFiles(root, scope).catch(onHubError(warn));

  const sharedFiles = sharedPaths.filter((file) => isInFolder(file, scope)).map((file) => posix.relative(scope, file));

  const otherNames = [...localFiles, ...branchFiles, ...sharedFiles]
    .filter((file) => isImportable(file) || !/\.\w{1,10}$/.test(file))
    .filter((file) => series === undefined || series.covers(posix.join(scope, file)))
    .map((file) => splitRecordPath(file)[1]);
  return [...otherNames, ...(series?.records.map(getRecordName) ?? [])];
}

/** Continues a series whose numbers are only in its titles. Returns none if it has no numbers. */
export function listTitleNumbers(count: number, series: Series<NamedRecord> | undefined): number[] {
  if (series === undefined || series.prefix === '') return [];
  const highest = series.records.reduce((max, record) => Math.max(max, getSerial(record)), 0);
  return Array.from({ length: count }, (_, index) => highest + index + 1);
}

/** Lists the numbers that the next records in a folder would get. */
export async function findFreeNumbers(count: number, numbering: Numbering): Promise<number[]> {
  const { folder, series } = numbering;
  const names = listNeighbors(series?.records ?? [], folder).map(getRecordName);
  const numbers = listFreeNumbers(count, formatLocalDate(new Date()), names, await listTakenNames(numbering));
  return numbers.length > 0 ? numbers : listTitleNumbers(count, series);
}
