/**
 * Reads the decision records (ADRs) in a mirrored commit, for `read-clone.ts`. The work is done by `readRecords`, which
 * checkouts use too. This sorts what it reports into problems, which may keep a record from readers, and notes, which
 * only inform the operator.
 *
 * "Discovery" is the search for records by the names and contents of folders. `namedPaths` are the operator's
 * `--records`, which replace it.
 */

import path from 'node:path';
import { lazy } from '../../../core/base/lazy';
import { isDecisionsName, isIndexFile } from '../../../core/documents/records/formats/source-locations';
import { isInFolder, listParents } from '../../../core/documents/records/paths';
import { readRecords } from '../../../core/documents/records/read-records';
import type { DecisionRecord, FileTree, RecordFiles, RecordNote } from '../../../core/documents/records/record';
import type { FileProblem } from '../messages';
import { requireItemCount } from '../tip/tip';
import { LINK_MESSAGE, type TipFiles } from '../tip/tip-files';

/** Matches the names `0007-queue`, `adr-7-queue` and `7`. */
const NUMBERED_FOLDER = /^(?:[a-z]{2,4}[-_])?\d+(?:[-_]|$)/i;
/** Matches the paths `docs/adr` and `design-decisions`. */
const RECORDS_FOLDER = /(?:^|[/._-])(?:adrs?|decisions)$/i;

export interface TipRecords {
  readonly all: readonly DecisionRecord[];
  readonly files: RecordFiles;
  /** Lists what discovery finds with `--records`, and without it. */
  readonly listReadings: () => Promise<readonly RecordFiles[]>;
  readonly folders: readonly string[];
  /** The folders that may contain records, but aren't read. */
  readonly leftOut: readonly FileProblem[];
  /** The files that were looked at but gave no record, with the reason. */
  readonly failures: ReadonlyMap<string, string>;
  /** The templates, and the pages that explain records. The hub may have some of those as records. */
  readonly nonRecords: ReadonlySet<string>;
  readonly problems: readonly FileProblem[];
  readonly notes: readonly FileProblem[];
}

/**
 * Returns the folder that a record is filed in, such as `docs/adr` for `docs/adr/0007-queue/README.md`, or '' for the
 * root. If that whole folder is missing, the record isn't retired (see `doubts.ts`).
 */
export function findRecordFolder(file: string, namedPaths: readonly string[]): string {
  const parents = listParents(file);
  // A numbered folder is one record's, and is deleted along with it.
  const isInNumberedFolder = NUMBERED_FOLDER.test(path.posix.basename(parents[0] ?? ''));
  const sharedParents = isInNumberedFolder ? parents.slice(1) : parents;
  return (
    namedPaths.find((namedPath) => isInFolder(file, namedPath)) ??
    sharedParents.findLast((folder) => isDecisionsName(path.posix.basename(folder))) ??
    sharedParents[0] ??
    ''
  );
}

/** Reports the folders of records that can't be read, because they are symbolic links or behind one. */
function listLinkedFolders(files: TipFiles, namedPaths: readonly string[]): FileProblem[] {
  const isLinkedFolder = (file: string): boolean => files.isLink(file) && RECORDS_FOLDER.test(file);
  const folders = namedPaths.length > 0 ? namedPaths : files.paths.filter(isLinkedFolder);

  const problems: FileProblem[] = [];
  for (const folder of folders) {
    const link = files.findLink(folder);
    if (link !== undefined) problems.push({ file: link, message: LINK_MESSAGE });
  }
  return problems;
}

const toProblem = ({ path: file, message }: RecordNote): FileProblem => ({ file, message });

export async function readTipRecords(
  files: TipFiles,
  namedPaths: readonly string[],
  findOrigins: NonNullable<FileTree['findOrigins']>,
): Promise<TipRecords> {
  const {
    records,
    folders,
    doubtful,
    skipped,
    notes,
    files: found,
  } = await readRecords({ ...files.toTree(), findOrigins }, { folders: namedPaths });
  requireItemCount(records.length);

  const links = listLinkedFolders(files, namedPaths);
  const errors = skipped.filter((skip) => skip.isError && !links.some(({ file }) => file === skip.path));
  const otherFiles = skipped.filter((skip) => !skip.isError && !isIndexFile(path.posix.basename(skip.path)));
  const recordFiles = new Set(records.map((record) => record.path));
  const failures = skipped.filter((skip) => skip.isError || !recordFiles.has(skip.path));
  const templates = skipped.filter(({ isTemplate }) => isTemplate).map((skip) => skip.path);

  return {
    all: records,
    files: found,
    listReadings: lazy(async () =>
      namedPaths.length === 0 ? [found] : [found, (await readRecords(files.toTree())).files],
    ),
    folders,
    leftOut: doubtful.map(toProblem),
    failures: new Map(failures.map((skip) => [skip.path, skip.message])),
    nonRecords: new Set([...templates, ...found.explanations]),
    problems: [...links, ...errors.map(toProblem)],
    notes: [...notes, ...otherFiles].map(toProblem),
  };
}
