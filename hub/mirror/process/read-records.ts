/** Converts a commit's decision records in place, as `ctx import` would. */
import path from 'node:path';
import { HubError } from '../../../core/base/errors';
import { MAX_CONTENT_BYTES } from '../../../core/base/limits';
import {
  convertSources,
  decodeSource,
  type DraftFromSource,
  type ImportNotice,
  listUndatedSources,
  parseSource,
} from '../../../core/import/convert-sources';
import { findRecords, isAdrDirFile } from '../../../core/import/find-records';
import {
  isDecisionsName,
  isDefaultLocation,
  isImportable,
  isIndexFile,
  isUnsupportedFormat,
} from '../../../core/records/formats/source-locations';
import { sha256 } from '../../../core/machine/files/sha256';
import { findConflicts } from '../../../core/markdown/conflict-markers';
import { formatLocalDate } from '../../../core/markdown/draft';
import { capitalize } from '../../../core/markdown/fields';
import type { FileProblem } from '../messages';
import { requireItemCount } from './tip';
import { isInFolder, LINK_MESSAGE, listParents, type TipFiles, tryRead } from './tip-files';

export interface TipRecords {
  readonly drafts: readonly DraftFromSource[];
  /** The files that were looked at but gave no record, or lost one to an error, with the reason. */
  readonly failures: ReadonlyMap<string, string>;
  readonly problems: readonly FileProblem[];
  readonly notes: readonly FileProblem[];
}

/** Returns the folder whose absence means that a record is out of reach, rather than deleted. '' is the root. */
export function findRecordFolder(file: string, namedPaths: readonly string[]): string {
  const parents = listParents(file);
  return (
    namedPaths.find((namedPath) => isInFolder(file, namedPath)) ??
    parents.findLast((folder) => isDecisionsName(path.posix.basename(folder))) ??
    parents[0] ??
    ''
  );
}

async function listRecordFiles(files: TipFiles, namedPaths: readonly string[], problems: FileProblem[]) {
  if (namedPaths.length > 0) {
    const namedFiles = namedPaths.flatMap((namedPath) => {
      const link = files.findLink(namedPath);
      const found = files.paths.filter((file) => isInFolder(file, namedPath) && !isInFolder(file, '.context'));
      if (link !== undefined) problems.push({ file: link, message: LINK_MESSAGE });
      else if (found.length === 0)
        problems.push({ file: namedPath, message: "--records names it, but the project doesn't have it." });
      return found.filter((file) => isImportable(file) || files.isLink(file));
    });
    return [...new Set(namedFiles)].sort();
  }
  const adrDirTexts = new Map<string, string>();
  for (const [file, read] of await files.read(files.paths.filter(isAdrDirFile), MAX_CONTENT_BYTES)) {
    const report = (message: string): number => problems.push({ file, message });
    tryRead(() => adrDirTexts.set(file, decodeSource(read())), report);
  }
  const found = findRecords(files.paths, adrDirTexts);
  problems.push(...found.problems.map(({ source, reason }) => ({ file: source, message: reason })));
  const linkedFolders = files.paths.filter(
    (file) => files.isLink(file) && !isImportable(file) && isDefaultLocation(`${file}/0001-record.md`),
  );
  return [...found.records, ...linkedFolders];
}

function decodeRecord(bytes: Buffer): string {
  const text = decodeSource(bytes);
  if (findConflicts(text).length > 0) throw new HubError('bad_data', 'It has an unresolved merge conflict.');
  return text;
}

export const toNote = ({ source, text }: ImportNotice): FileProblem => ({
  file: source,
  message: `${capitalize(text)}.`,
});

export async function readTipRecords(
  files: TipFiles,
  namedPaths: readonly string[],
  findDates: (undatedFiles: readonly string[]) => Promise<ReadonlyMap<string, string>>,
  now: Date,
): Promise<TipRecords> {
  const problems: FileProblem[] = [];
  const failures = new Map<string, string>();
  const recordFiles = await listRecordFiles(files, namedPaths, problems);
  requireItemCount(recordFiles.length);
  const parsedFiles = [...(await files.read(recordFiles, MAX_CONTENT_BYTES))].flatMap(([source, read]) => {
    const report = (message: string): void => {
      failures.set(source, message);
      problems.push({ file: source, message });
    };
    return tryRead(() => parseSource({ source, text: decodeRecord(read()) }, files.exists), report) ?? [];
  });

  const commitDates = await findDates(listUndatedSources(parsedFiles));
  const converted = convertSources(parsedFiles, { now: formatLocalDate(now), commitDates, sha256 });
  const drafts = converted.drafts.filter(({ draft }) => draft.type === 'decision');
  requireItemCount(drafts.length);

  const sources = new Set(drafts.map(({ source }) => source));
  const notes = converted.notices.filter(({ source, needsReview }) => needsReview && sources.has(source)).map(toNote);
  for (const { source: file, reason: message, isError } of converted.skippedSources) {
    if (isError || !sources.has(file)) failures.set(file, message);
    if (isError) problems.push({ file, message });
    else if (!isIndexFile(path.posix.basename(file))) notes.push({ file, message });
  }
  for (const file of recordFiles.filter((candidate) => !sources.has(candidate) && !failures.has(candidate))) {
    const message = 'It has guidelines or learnings, but a mirror takes only decisions from records.';
    failures.set(file, message);
    notes.push({ file, message });
  }
  const folders = new Set([...sources].map((file) => path.posix.dirname(file)));
  for (const file of files.paths.filter(isUnsupportedFormat)) {
    if (file.includes('/') && folders.has(path.posix.dirname(file)))
      notes.push({ file, message: 'ctx reads only Markdown, AsciiDoc and reStructuredText.' });
  }
  return { drafts, failures, problems, notes };
}
