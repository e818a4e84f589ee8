/** The `ctx doctor` checks of a project's ADRs ("records"), and of the settings in `project.yml`. */

import path from 'node:path';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { loadRecords } from '../../core/client/records/load-records';
import { isUnreadableDocument } from '../../core/documents/records/paths';
import { listSeries } from '../../core/documents/records/series';
import { parseSettings } from '../../core/documents/records/settings';
import type { Env } from '../../core/machine/files/platform';
import { readRegularFile } from '../../core/machine/files/regular-file';
import { PROJECT_FILE } from '../../core/machine/git/project-settings';
import { findDuplicateNumbers } from '../../core/reading/review/log-findings';
import { pluralize, sanitizeLine } from '../common/output';
import { type CheckResult, type CheckResults, okResult, warningResult } from './check-result';

const MAX_DUPLICATES = 10;

export async function checkSettings({ root }: ProjectPaths): Promise<CheckResult> {
  const { bytes = Buffer.alloc(0) } = (await readRegularFile(path.join(root, PROJECT_FILE))) ?? {};
  const keys = parseSettings(bytes)?.ignoredKeys;
  if (keys?.length === 0) return okResult(sanitizeLine(root));
  const problem = keys === undefined ? "isn't valid YAML" : `has settings that ctx ignores: ${keys.join(', ')}`;
  return warningResult(
    sanitizeLine(`${PROJECT_FILE} ${problem}`),
    'Write one setting per line, as in "defaultBranch: develop".',
  );
}

/** @returns no result for a project without records */
export async function checkRecords(paths: ProjectPaths, env: Env): Promise<CheckResults> {
  const { records, folders, skipped, doubtful } = await loadRecords(paths, env);
  const duplicates = listSeries(records)
    .flatMap((series) => findDuplicateNumbers(series))
    .map(({ label, other, file }) => `duplicate number ${label}: ${other}, ${file}`);
  const otherFormats = skipped.filter((file) => !file.isError && isUnreadableDocument(file.path));
  const formatFileMessage = (file: { readonly path: string; readonly message: string }): string =>
    `${file.path}: ${file.message}`;
  const errors = skipped.filter(({ isError }) => isError).map(formatFileMessage);
  const doubts = [...doubtful, ...otherFormats].map(formatFileMessage);

  const shownDuplicates = duplicates.slice(0, MAX_DUPLICATES);
  if (duplicates.length > MAX_DUPLICATES) shownDuplicates.push(`and ${duplicates.length - MAX_DUPLICATES} more`);
  // List every skipped file, because other commands name only the first few and refer to this list for the rest.
  const details = [...shownDuplicates, ...errors, ...doubts];
  if (records.length + details.length === 0) return {};

  const summary = `${pluralize(records.length, 'ADR')}${folders.length > 0 ? ` in ${folders.join(', ')}` : ''}`;
  const message = [summary, ...details].map(sanitizeLine).join('\n');
  if (duplicates.length > 0) return { records: warningResult(message, 'Give the newer ADR the next free number.') };
  if (errors.length > 0) return { records: warningResult(message, 'Fix those files, so that ctx can read them.') };
  return { records: okResult(message) };
}
