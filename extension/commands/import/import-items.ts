/** Turns the JSON output of `ctx import` into the items that the user picks from. */

import type * as vscode from 'vscode';
import { getFolderPrefix } from '../../../core/base/parent-folder';
import { pluralize } from '../../../core/base/units';
import type { StaleSource } from '../../../core/integrations/import/stale-source';
import { isRecord, suggestImports } from '../../../core/integrations/import/suggested-imports';
import type { EntryType } from '../../../core/model/entry/entry';

export interface ImportResult {
  readonly entries: readonly {
    readonly id: string;
    readonly source: string;
    readonly type: EntryType;
    readonly added: boolean;
    readonly updated: boolean;
  }[];
  readonly notes: readonly { readonly source: string; readonly text: string; readonly unsure: boolean }[];
  readonly changes: readonly StaleSource[];
}

export const listChangedEntries = ({ entries }: ImportResult): ImportResult['entries'] =>
  entries.filter(({ added, updated }) => added || updated);

/** For example, "2 decisions, 5 conventions". */
export function formatCounts(entries: ImportResult['entries']): string {
  const entriesByType = Map.groupBy(entries, ({ type }) => type);
  return [...entriesByType].map(([type, typeEntries]) => pluralize(typeEntries.length, type)).join(', ');
}

/** Returns a file's folder, such as `docs/adr/`. A file in the project's root is a group of its own. */
const getFolder = (source: string): string => getFolderPrefix(source) || source;

/** Builds one quick pick item per folder, with counts of new entries and any import warnings. */
export function createFolderItems(
  result: ImportResult,
  isMirrored: boolean,
): readonly (vscode.QuickPickItem & { readonly files: readonly string[] })[] {
  const changedEntries = listChangedEntries(result);
  const suggested = new Set(suggestImports(changedEntries, isMirrored));
  const entriesByFolder = Map.groupBy(changedEntries, ({ source }) => getFolder(source));

  return [...entriesByFolder].map(([folder, folderEntries]) => {
    const files = [...new Set(folderEntries.map(({ source }) => source))];
    const warnings = result.notes.filter((note) => note.unsure && files.includes(note.source));
    const detail = warnings.map(({ source, text }) => `${source}: ${text}`).join(' · ');
    const label = files.length === 1 ? (files[0] ?? folder) : folder;
    const descriptionParts = [formatCounts(folderEntries)];
    if (isMirrored && folderEntries.every(isRecord)) descriptionParts.push('already mirrored');
    return {
      label,
      description: descriptionParts.join(' · '),
      files,
      picked: folderEntries.some((entry) => suggested.has(entry)),
      ...(detail === '' ? {} : { detail }),
    };
  });
}
