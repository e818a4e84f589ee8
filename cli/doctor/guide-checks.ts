/** Counts a project's guides by folder, and says which pages are left out, and why. */
import fs from 'node:fs';
import path from 'node:path';
import type { ProgramIo } from '../../core/base/program-io';
import { describeLink, listCheckoutPages } from '../../core/client/guides/read-guides';
import { loadGuideIndex } from '../../core/client/guides/guide-index';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { checkRecords, type RecordSet } from '../../core/client/records/load-records';
import { classifyPage } from '../../core/guides/classify-page';
import { countByFolder, formatFolderCounts, formatOmissions, SETTINGS_ADVICE } from '../../core/guides/page-summary';
import { isDirectory } from '../../core/machine/files/folders';
import type { SkippedFile } from '../../core/records/record';
import { createProgressPrinter } from '../common/open-catalog';
import { sanitizeLine } from '../common/output';
import { type CheckResults, okResult, warningResult } from './check-result';

const MAX_FOLDERS = 8;
const MAX_HARMLESS_FILES = 5;

function listLinkedFolders(dir: string): string[] {
  try {
    const items = fs.readdirSync(dir, { withFileTypes: true });
    return items.flatMap((item) => (item.isSymbolicLink() && isDirectory(path.join(dir, item.name)) ? item.name : []));
  } catch {
    return []; // It is reported as unreadable.
  }
}

/** Lists the folders whose pages would be guides, but can't be listed. */
async function listSkippedFolders(paths: ProjectPaths, records: RecordSet): Promise<SkippedFile[]> {
  const { folders, unreadableFolders } = records.documents;
  const { tree, settings } = await listCheckoutPages(paths, records);
  const isGuide = (page: string): boolean => 'priority' in classifyPage(page, tree, settings);
  const links = folders.flatMap(([folder]) =>
    listLinkedFolders(path.join(paths.root, folder)).flatMap((name) => describeLink(paths.root, folder + name) ?? []),
  );
  const unreadable = unreadableFolders.map((folder) => ({
    path: folder,
    message: "The folder can't be read.",
    isError: true,
  }));
  return [...links, ...unreadable].filter((folder) => isGuide(path.posix.join(folder.path, 'page.md')));
}

/** @returns no result for a project without pages */
export async function checkGuides(paths: ProjectPaths, io: ProgramIo): Promise<CheckResults> {
  const records = await checkRecords(paths, io.env);
  const { guides, warnings, omissions, ...index } = await loadGuideIndex(
    paths,
    io.env,
    records,
    createProgressPrinter(io),
  );
  const skipped = [...index.skipped, ...(await listSkippedFolders(paths, records))];
  if (guides.length + warnings.length + skipped.length + omissions.length === 0) return {};
  const errors = skipped.filter(({ isError }) => isError);
  const harmless = skipped.filter(({ isError }) => !isError);
  const moreCount = harmless.length - MAX_HARMLESS_FILES;
  const lines = [
    formatFolderCounts(countByFolder(guides.map((guide) => guide.path)), MAX_FOLDERS),
    ...(omissions.length > 0 ? [`Left out: ${formatOmissions(omissions)}`, SETTINGS_ADVICE] : []),
    ...warnings,
    ...[...errors, ...harmless.slice(0, MAX_HARMLESS_FILES)].map((file) => `Left out ${file.path}. ${file.message}`),
    ...(moreCount > 0 ? [`Left out ${moreCount} more with no text of their own.`] : []),
  ];
  const message = lines.map(sanitizeLine).join('\n');
  if (warnings.length > 0) return { guides: warningResult(message, 'Edit .context/project.yml.') };
  const advice = 'Fix those files, or list them under "excludeGuides" in .context/project.yml.';
  return { guides: errors.length > 0 ? warningResult(message, advice) : okResult(message) };
}
