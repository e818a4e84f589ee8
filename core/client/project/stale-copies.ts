/**
 * Tells whether the few imported entries that a reader is about to see are behind their sources. It reads the import
 * history and those sources, and parses a source only if its text has changed.
 */

import fsp from 'node:fs/promises';
import path from 'node:path';
import { decodeTextFile } from '../../base/decode';
import { onHubError } from '../../base/errors';
import { tryParseJson } from '../../base/try-parse-json';
import { readRegularFile } from '../../machine/files/regular-file';
import { formatSourceLine, type ImportRecord, parseImportHistory, readImportHistoryText } from './import-history';
import { listNewAdrs } from './new-records';
import type { ProjectPaths } from './project-directory';

/** The most new ADRs to read. A folder that has more is no longer imported, or only in part. */
const MAX_NEW_ADRS = 50;

/** Finds an entry's line in the text of the import history, without parsing the other lines. */
export function findImportRecord(historyText: string, id: string): ImportRecord | undefined {
  const start = historyText.lastIndexOf(`{"id":${JSON.stringify(id)},`);
  if (start === -1) return undefined;
  const end = historyText.indexOf('\n', start);
  return parseImportHistory(historyText.slice(start, end === -1 ? undefined : end)).get(id);
}

/**
 * Reads an imported file, unless it is outside the project. The path comes from the repository, so it isn't trusted.
 */
export async function readImportSource(root: string, source: string): Promise<string | undefined> {
  const file = await fsp.realpath(path.join(root, source)).catch(() => '');
  if (!file.startsWith(path.join(await fsp.realpath(root), path.sep))) return undefined;
  const { bytes } = (await readRegularFile(file).catch(onHubError(() => undefined))) ?? {};
  return bytes && decodeTextFile(bytes);
}

/** Reads the ADRs in a folder that were never imported, by path. */
async function readNewAdrs(root: string, folder: string, historyText: string): Promise<Map<string, string>> {
  // Find each `"source":"…"` in the text, without parsing each line, and keep the paths directly in the folder. The
  // prefix is a JSON string without its closing quote.
  const prefix = JSON.stringify(folder === '.' ? '' : `${folder}/`).slice(0, -1);
  const importedSources = (historyText.match(/(?<="source":)"(?:[^"\\\n]|\\.)*"/g) ?? [])
    .filter((json) => json.startsWith(prefix) && !json.includes('/', prefix.length))
    .map((json) => String(tryParseJson(json)));

  const texts = new Map<string, string>();
  for (const source of listNewAdrs(root, folder, importedSources).slice(-MAX_NEW_ADRS)) {
    const text = await readImportSource(root, source);
    if (text !== undefined) texts.set(source, text);
  }
  return texts;
}

/**
 * @param ids the IDs of entries in the project's files
 * @returns for each entry that is behind, the file that has changed it: its source, or a new ADR that replaces it
 */
export async function findStaleCopies(paths: ProjectPaths, ids: readonly string[]): Promise<Map<string, string>> {
  const changedFiles = new Map<string, string>();
  if (ids.length === 0) return changedFiles;

  const historyText = await readImportHistoryText(paths).catch(onHubError(() => ''));
  const allRecords = ids.map((id) => findImportRecord(historyText, id)).filter((record) => record !== undefined);
  for (const [folder, folderRecords] of Map.groupBy(allRecords, ({ source }) => path.posix.dirname(source))) {
    const isInProject = !folder.startsWith('..');
    const newTexts = isInProject ? await readNewAdrs(paths.root, folder, historyText) : new Map<string, string>();

    const sources = [];
    for (const [source, records] of Map.groupBy(folderRecords, (record) => record.source)) {
      // A deleted source usually means that the team has switched to `.context`.
      const text = await readImportSource(paths.root, source);
      if (text === undefined) continue;
      const isChanged = !historyText.includes(formatSourceLine(source, text).trim());
      sources.push({ source, text, records, isChanged });
    }
    if (newTexts.size === 0 && sources.every(({ isChanged }) => !isChanged)) continue;

    // The parsers are slow to load.
    const { compareWithSources } = await import('./compare-copies');
    for (const [id, file] of compareWithSources(paths.root, sources, newTexts)) changedFiles.set(id, file);
  }
  return changedFiles;
}
