/**
 * Finds the deleted records (ADRs) that readers didn't get, so that their chapters stay unpublished too.
 *
 * A record can have "chapters": other pages that belong to it, such as those in its folder. Suppose that
 * `0002-buy/README.md` is held back, and is then deleted. The pages beside it would now look like records or guides of
 * their own, and would be published only because of the deletion.
 *
 * A record is "unpublished" if readers don't get it. That has two causes:
 *
 * - It is "withheld": it was published, and then retracted, redacted or hidden. The hub's log knows those records.
 * - It is "held back": the mirror didn't publish it, for example because it has a secret. The log may know nothing of
 *   it, so each pass (one update of the mirror) stores the paths for the next.
 *
 * A record is "deleted" if its file is gone, is no longer a record, or has only a stub such as "This was removed".
 * "Discovery" is the search for records among a repository's files.
 */

import { onHubError } from '../../../core/base/errors';
import { getParent } from '../../../core/base/parent-folder';
import { isImportable } from '../../../core/documents/records/formats/source-locations';
import { deriveRecordId } from '../../../core/documents/records/identity';
import { readRecords } from '../../../core/documents/records/read-records';
import type { DecisionRecord, FileTree } from '../../../core/documents/records/record';
import { sha256 } from '../../../core/machine/files/sha256';
import type { HistoryReader, VersionLister } from '../../../core/machine/git/document-history';
import { splitDocument } from '../../../core/model/fields/record-content';
import { isRemoval } from '../../../core/model/lifecycle/verdicts';
import type { PlanRequest } from '../messages';
import type { Chain, ProjectChains, TipItem } from '../tip/tip';
import type { Tip } from './doubts';
import { listRecordsWithChapters, listRecordFiles } from './record-guard';

/** A minimal record. It is read in place of a deleted one, so that discovery runs as if that were still there. */
const PLACEHOLDER_RECORD = Buffer.from(
  '# Withheld\n\n## Status\n\nAccepted\n\n## Context\n\nNone.\n\n## Decision\n\nNone.\n',
);

/**
 * Lists the files that are records or may be. Discovery runs both with the folders that the operator chose
 * (`--records`) and without them, because a record outside those folders can have chapters too.
 */
async function listPossibleRecords({ records }: Tip): Promise<readonly string[]> {
  // If that exceeds a size limit, use the records that this pass has already found. The limit stops only the guides,
  // and planning those reports it.
  const useKnownFiles = onHubError(() => [records.files], 'too_large');
  const readings = await records.listReadings().catch(useKnownFiles);
  return listRecordFiles(readings);
}

/** A decision that is written as one paragraph, such as a Y-statement, has at least this many words. */
const MIN_DECISION_WORDS = 30;

/** Lists a record's paragraphs, apart from its headings, status and date. */
function listParagraphs({ document, status, date }: DecisionRecord): string[] {
  // Split at headings and blank lines.
  const blocks = splitDocument(document).body.split(/^(?:#.*|[ \t]*)$/m);
  const isFact = (block: string): boolean =>
    [status, date].some((fact) => fact !== undefined && block.toLowerCase().endsWith(fact.toLowerCase()));
  return blocks.map((block) => block.trim()).filter((block) => block !== '' && !isFact(block));
}

/**
 * Whether a file's records have at most one short paragraph. That may be a whole decision, but it is more often a note
 * that the text is gone, and holding chapters back is the safer mistake.
 */
function isStub(records: readonly DecisionRecord[]): boolean {
  const [first = '', ...others] = records.flatMap(listParagraphs);
  return others.length === 0 && first.split(/\s+/).length < MIN_DECISION_WORDS;
}

/** Filters paths down to those at which the tip (the branch's newest commit) has no record, or only a stub. */
export async function listDeleted(tip: Tip, paths: readonly string[]): Promise<readonly string[]> {
  if (paths.length === 0) return [];

  const present = new Set(await listPossibleRecords(tip));
  const recordsByPath = Map.groupBy(tip.records.all, (record) => record.path);
  return paths.filter((path) => {
    const records = recordsByPath.get(path);
    return records === undefined ? !present.has(path) : isStub(records);
  });
}

/** Whether a decision's last real text was withheld. The version that retires a deleted file doesn't count as one. */
function isLastTextWithheld({ versions }: Chain): boolean {
  const last = versions.findLast(({ meta, content }) => meta?.draft === undefined && !isRemoval(content));
  return last?.isWithheld === true && last.type === 'decision';
}

/**
 * Lists the usual names of each folder's own record. They have to be guessed, because a file that leaked something may
 * have been removed from Git's history.
 */
function guessMainFiles(paths: readonly string[]): string[] {
  const folders = new Set(paths.filter(isImportable).map(getParent));
  return [...folders].flatMap((folder) => [`${folder}.md`, `${folder}/README.md`, `${folder}/index.md`]);
}

/**
 * Finds the paths of the withheld records that were deleted. A redacted version no longer names its file, so this
 * derives the ID of each former path, and looks for it among those records.
 */
export async function findWithheldRecords(
  { readHistory, listVersions }: { readHistory: HistoryReader; listVersions: VersionLister },
  tip: Tip,
  chains: ProjectChains,
  items: readonly TipItem[],
): Promise<readonly string[]> {
  // Find the withheld records that match nothing at the tip.
  const unmatchedChains = new Set<Chain | undefined>(chains.all.filter(isLastTextWithheld));
  for (const { id } of items) unmatchedChains.delete(chains.find(id));
  if (unmatchedChains.size === 0) return [];

  // Try every deleted path, under each of its names, to see whether it gives the ID of one of them.
  const pathsInHistory = (await listVersions()).map(({ path }) => path);
  const paths = new Set([...pathsInHistory, ...guessMainFiles(tip.files.paths)]);
  const deletedPaths = await listDeleted(tip, [...paths]);
  const { formerPaths } = await readHistory(deletedPaths);
  const hasUnmatchedChain = (path: string): boolean =>
    unmatchedChains.has(chains.find(deriveRecordId({ path, key: '' }, sha256)));
  return deletedPaths.filter((path) => [path, ...(formerPaths.get(path) ?? [])].some(hasUnmatchedChain));
}

/**
 * Lists the records with chapters that readers don't get after this pass, including those that were deleted.
 * @param deletedRecords the records that the last pass listed, and that have been deleted since
 */
export async function listUnpublishedRecords(
  tip: Tip,
  readHistory: HistoryReader,
  unpublishedFiles: ReadonlySet<string>,
  deletedRecords: readonly string[],
): Promise<readonly string[]> {
  const { files, records } = tip;
  const published = new Set(records.all.map(({ path }) => path).filter((path) => !unpublishedFiles.has(path)));
  const existingUnpublished = (await listPossibleRecords(tip)).filter((path) => !published.has(path));

  // Leave out a record that was only renamed, and is published under its new name.
  const { formerPaths } = await readHistory(deletedRecords.length === 0 ? [] : [...published]);
  const renamed = new Set([...formerPaths.values()].flat());
  const unpublished = [...existingUnpublished, ...deletedRecords.filter((path) => !renamed.has(path))];
  return unpublished.length === 0 ? [] : listRecordsWithChapters(unpublished, files.paths.filter(isImportable));
}

/**
 * Sets `isFormerChapter` on the new records that would be chapters, notes or translations if the deleted records were
 * still there. The gate then holds them back.
 */
export async function markFormerChapters(
  { settings }: PlanRequest,
  { files }: Tip,
  chains: ProjectChains,
  items: readonly TipItem[],
  deletedRecords: readonly string[],
  readHistory: HistoryReader,
): Promise<readonly TipItem[]> {
  const isNewRecord = ({ kind, id }: TipItem): boolean => {
    const shown = chains.find(id)?.shown;
    return kind === 'record' && (shown === undefined || isRemoval(shown.content));
  };
  if (deletedRecords.length === 0 || !items.some(isNewRecord)) return items;

  // Look for records again with the deleted ones put back. A new record that is then no longer found is a chapter.
  const read: FileTree['read'] = async (paths, maxBytes) => {
    const contents = await files.read(paths, maxBytes);
    for (const path of deletedRecords) contents.set(path, () => PLACEHOLDER_RECORD);
    return contents;
  };
  const tree = { paths: [...new Set([...files.paths, ...deletedRecords])], read };
  const recordFiles = new Set((await readRecords(tree, { folders: settings.records })).files.taken);
  const chapters = items.filter((item) => isNewRecord(item) && !recordFiles.has(item.file));

  // A record that has moved, as from `0002-buy.md` to `0002-buy/README.md`, isn't its own chapter.
  const { formerPaths } = await readHistory(chapters.map(({ file }) => file));
  const isMoved = ({ file }: TipItem): boolean =>
    (formerPaths.get(file) ?? []).some((path) => deletedRecords.includes(path));
  const marked = new Set(chapters.filter((item) => !isMoved(item)));
  return items.map((item) => (marked.has(item) ? { ...item, isFormerChapter: true } : item));
}
