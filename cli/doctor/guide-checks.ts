/** Counts a project's guides by folder, and says which pages are left out, and why. */

import type { ProgramIo } from '../../core/base/program-io';
import { readGuideReport } from '../../core/client/guides/guide-report';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import {
  countByFolder,
  formatFolderCounts,
  formatOmissions,
  SETTINGS_ADVICE,
} from '../../core/documents/guides/page-summary';
import { createProgressPrinter } from '../common/open-catalog';
import { sanitizeLine } from '../common/output';
import { type CheckResults, okResult, warningResult } from './check-result';

const MAX_FOLDERS = 8;
const MAX_HARMLESS_FILES = 5;

/** @returns no result for a project without pages */
export async function checkGuides(paths: ProjectPaths, io: ProgramIo): Promise<CheckResults> {
  const { guides, warnings, omissions, skipped } = await readGuideReport(paths, io.env, createProgressPrinter(io));
  if (guides.length + warnings.length + skipped.length + omissions.length === 0) return {};

  const errors = skipped.filter(({ isError }) => isError);
  const harmless = skipped.filter(({ isError }) => !isError);
  const moreCount = harmless.length - MAX_HARMLESS_FILES;
  const lines = [formatFolderCounts(countByFolder(guides.map((guide) => guide.path)), MAX_FOLDERS)];
  if (omissions.length > 0) lines.push(`Left out: ${formatOmissions(omissions)}`, SETTINGS_ADVICE);
  for (const warning of warnings) lines.push(warning);
  for (const file of [...errors, ...harmless.slice(0, MAX_HARMLESS_FILES)])
    lines.push(`Left out ${file.path}. ${file.message}`);
  if (moreCount > 0) lines.push(`Left out ${moreCount} more with no text of their own.`);

  const message = lines.map(sanitizeLine).join('\n');
  if (warnings.length > 0) return { guides: warningResult(message, 'Edit .context/project.yml.') };
  const advice = 'Fix those files, or list them under "excludeGuides" in .context/project.yml.';
  return { guides: errors.length > 0 ? warningResult(message, advice) : okResult(message) };
}
