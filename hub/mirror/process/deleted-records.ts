/** Finds the withheld records whose files were deleted. Their chapters must not reach readers because of that. */

import { type HistoryReader, listDocumentVersions } from '../../../core/git/document-history';
import { isRemoval } from '../../../core/lifecycle/verdicts';
import { sha256 } from '../../../core/machine/files/sha256';
import { isImportable } from '../../../core/records/formats/source-locations';
import { deriveRecordId } from '../../../core/records/identity';
import { getParent } from '../../../core/records/paths';
import { readRecords } from '../../../core/records/read-records';
import type { FileTree } from '../../../core/records/record';
import type { PlanRequest } from '../messages';
import type { Tip } from './doubts';
import type { Chain, ProjectChains, TipItem } from './tip';

/** Discovery only has to take it for a record. */
const STAND_IN = Buffer.from('# Withheld\n\n## Status\n\nAccepted\n\n## Context\n\nNone.\n\n## Decision\n\nNone.\n');

/** Deleting the file retires the last text that readers have, which doesn't correct a later one. */
function isLastTextWithheld({ versions }: Chain): boolean {
  const last = versions.findLast(({ meta, content }) => meta?.draft === undefined && !isRemoval(content));
  return last?.isWithheld === true && last.type === 'decision';
}

/** After a leak, a team may also remove the file from Git's history. These are the usual names of a folder's record. */
function guessMainFiles(paths: readonly string[]): string[] {
  const folders = new Set(paths.filter(isImportable).map(getParent));
  return [...folders].flatMap((folder) => [`${folder}.md`, `${folder}/README.md`, `${folder}/index.md`]);
}

/** A redacted version no longer names its file, but its ID comes from a path that the file once had. */
export async function findDeletedRecords(
  { clone, prefix, readHistory }: { clone: string; prefix: string; readHistory: HistoryReader },
  { files }: Tip,
  chains: ProjectChains,
  items: readonly TipItem[],
): Promise<readonly string[]> {
  const lostChains = new Set<Chain | undefined>(chains.all.filter(isLastTextWithheld));
  for (const { id } of items) lostChains.delete(chains.find(id));
  if (lostChains.size === 0) return [];

  const pathsInHistory = (await listDocumentVersions(clone, prefix)).map(({ path }) => path);
  const paths = new Set([...pathsInHistory, ...guessMainFiles(files.paths)]);
  const missingPaths = [...paths].filter((path) => !files.exists(path));
  const { formerPaths } = await readHistory(missingPaths);
  const isLost = (path: string): boolean => lostChains.has(chains.find(deriveRecordId({ path, key: '' }, sha256)));
  return missingPaths.filter((path) => [path, ...(formerPaths.get(path) ?? [])].some(isLost));
}

/** Marks the new records that would be chapters, notes or translations if the deleted records were still there. */
export async function markFormerChapters(
  { settings }: PlanRequest,
  { files }: Tip,
  chains: ProjectChains,
  items: readonly TipItem[],
  deletedRecords: readonly string[],
): Promise<readonly TipItem[]> {
  const isNewRecord = ({ kind, id }: TipItem): boolean => {
    const shown = chains.find(id)?.shown;
    return kind === 'record' && (shown === undefined || isRemoval(shown.content));
  };
  if (deletedRecords.length === 0 || !items.some(isNewRecord)) return items;

  const read: FileTree['read'] = async (paths, maxBytes) => {
    const contents = await files.read(paths, maxBytes);
    for (const path of deletedRecords) contents.set(path, () => STAND_IN);
    return contents;
  };
  const tree = { paths: [...files.paths, ...deletedRecords], read };
  const recordFiles = new Set((await readRecords(tree, { folders: settings.records })).files.taken);
  return items.map((item) =>
    isNewRecord(item) && !recordFiles.has(item.file) ? { ...item, isFormerChapter: true } : item,
  );
}
