/** Finds all that `ctx doctor` says about a checkout's guides, including the folders that a search never looks into. */

import fs from 'node:fs';
import path from 'node:path';
import { classifyPage } from '../../documents/guides/classify-page';
import type { SkippedFile } from '../../documents/records/record';
import { isDirectory } from '../../machine/files/folders';
import type { Env } from '../../machine/files/platform';
import type { ProjectPaths } from '../project/project-directory';
import { checkRecords, type RecordSet } from '../records/load-records';
import { loadGuideIndex } from './guide-index';
import type { GuideIndex, ProgressListener } from './indexed-guide';
import { describeLink, listCheckoutPages } from './read-guides';

function listLinkedFolders(dir: string): string[] {
  try {
    const items = fs.readdirSync(dir, { withFileTypes: true });
    return items
      .filter((item) => item.isSymbolicLink() && isDirectory(path.join(dir, item.name)))
      .map(({ name }) => name);
  } catch {
    return []; // It is reported as unreadable.
  }
}

/** Lists the folders whose pages would be guides, but can't be listed. */
async function listSkippedFolders(paths: ProjectPaths, records: RecordSet): Promise<SkippedFile[]> {
  const { folders, unreadableFolders } = records.documents;
  const { tree, settings } = await listCheckoutPages(paths, records);
  const isGuide = (page: string): boolean => 'priority' in classifyPage(page, tree, settings);

  const links = folders
    .flatMap(([folder]) => listLinkedFolders(path.join(paths.root, folder)).map((name) => folder + name))
    .map((link) => describeLink(paths.root, link))
    .filter((link) => link !== undefined);
  const unreadable = unreadableFolders.map((folder) => ({
    path: folder,
    message: "The folder can't be read.",
    isError: true,
  }));
  return [...links, ...unreadable].filter((folder) => isGuide(path.posix.join(folder.path, 'page.md')));
}

export async function readGuideReport(
  paths: ProjectPaths,
  env: Env,
  onProgress?: ProgressListener,
): Promise<GuideIndex> {
  const records = await checkRecords(paths, env);
  const index = await loadGuideIndex(paths, env, records, onProgress);
  return { ...index, skipped: [...index.skipped, ...(await listSkippedFolders(paths, records))] };
}
