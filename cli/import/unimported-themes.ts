/** Finds entries that the original ctx has moved to theme folders, where only an import reads them. */

import path from 'node:path';
import { onHubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { pluralize } from '../../core/base/units';
import { readImportHistory } from '../../core/client/project/import-history';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { formatLocalDate } from '../../core/model/context-files/entry-input';
import { createNoticePrinter } from '../common/output';
import { listThemeFiles, THEME_FOLDERS } from './theme-files';

/** Describes the entries in theme files that were never imported. Later changes to a file show up as stale imports. */
export async function describeUnimportedThemes(paths: ProjectPaths, signal: AbortSignal) {
  const themeFiles = listThemeFiles(paths);
  if (themeFiles.length === 0) return undefined;

  const history = await readImportHistory(paths);
  const importedSources = new Set([...history.values()].map(({ source }) => source));
  const files = themeFiles
    .filter((source) => !importedSources.has(source))
    .map((source) => ({ source, file: path.join(paths.root, source), isNamed: false }));
  if (files.length === 0) return undefined;

  // The parsers are slow to load, and `ctx list` gets here in every project.
  const { readSources } = await import('./read-sources');
  const { previewImport } = await import('../../core/client/operations/import-entries');
  const options = { now: formatLocalDate(new Date()), dryRun: true, skipCommitDates: true, signal };
  const { entries } = await previewImport(paths, { files, ...(await readSources(paths, files, options)) }, options);
  const newEntries = entries.filter(({ addedEntry }) => addedEntry.added);
  if (newEntries.length === 0) return undefined;

  const folders = THEME_FOLDERS.filter((folder) => newEntries.some(({ source }) => source.startsWith(`${folder}/`)));
  const count = newEntries.length;
  const folderList = new Intl.ListFormat('en-GB').format(folders);
  return {
    problem: `${pluralize(count, 'entry', 'entries')} in ${folderList} won't be listed or searched until imported`,
    advice: `Run this in the project's root: ctx import ${folders.join(' ')}`,
  };
}

export async function warnAboutThemes(paths: ProjectPaths, io: ProgramIo): Promise<void> {
  // An unreadable entry file is reported when the entries are loaded.
  const warning = await describeUnimportedThemes(paths, io.signal).catch(onHubError(() => undefined));
  if (warning !== undefined) createNoticePrinter(io)(`${warning.problem}. ${warning.advice}`);
}
