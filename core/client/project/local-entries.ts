/** Reads and updates local entries in `.context` files, and converts them for sharing. */

import { createLineCounter, getLineNumberAt } from '../../base/blocks';
import { HubError, onHubError } from '../../base/errors';
import { sha256 } from '../../machine/files/sha256';
import type { ParsedFile } from '../../model/context-files/add-inputs';
import { findConflicts } from '../../model/context-files/conflict-markers';
import { type ContextEntry, deriveId } from '../../model/context-files/model';
import { getEntryHeading, getSharedContent } from '../../model/context-files/parse';
import { ENTRY_TYPES, type EntryType } from '../../model/entry/entry';
import { readContextFiles, readFilesAround, updateContextFiles } from './context-file';
import { findClashingIds } from './duplicate-ids';
import type { ProjectPaths } from './project-directory';

export interface LocalEntry {
  readonly entry: ContextEntry;
  /** The ID stored in the file or, if there is none, an ID derived from the project, type and heading. */
  readonly id: string;
  readonly file: string;
  readonly source: ParsedFile;
  readonly location: { readonly file: string; readonly line: number; readonly text: string };
  /** The error that currently prevents sharing this entry: a merge conflict in its file, or a duplicate ID. */
  readonly blocker?: HubError | undefined;
}

/** Returns an error if the file has an unresolved merge conflict, which blocks sharing. */
export function describeConflict(file: string, text: string, conflicts = findConflicts(text)): HubError | undefined {
  const [firstConflict] = conflicts;
  if (firstConflict === undefined) return undefined;
  const message = `${file} has a merge conflict at line ${getLineNumberAt(text, firstConflict.start)}, so its entries can't be shared.`;
  return new HubError(
    'bad_data',
    `${message} Resolve the conflict, remove the <<<<<<<, ======= and >>>>>>> lines, and try again.`,
  );
}

export const getLocalId = (entry: Pick<ContextEntry, 'id' | 'type' | 'title' | 'date'>, project: string): string =>
  entry.id ?? deriveId(project, entry.type, getEntryHeading(entry), sha256);

interface ReadOptions {
  /** Leaves out a type if one of its files isn't UTF-8, instead of failing. */
  readonly skipsUnreadable?: boolean;
  /** May leave out the text that neither has this entry nor refers to it. */
  readonly aroundId?: string;
}

export async function readLocalEntries(
  paths: ProjectPaths,
  project: string,
  { skipsUnreadable = false, aroundId }: ReadOptions = {},
): Promise<LocalEntry[]> {
  const localEntries: LocalEntry[] = [];
  for (const type of ENTRY_TYPES) {
    const files = aroundId === undefined ? readContextFiles(paths, type) : readFilesAround(paths, type, aroundId);
    for (const source of await (skipsUnreadable ? files.catch(onHubError(() => [], 'bad_data')) : files)) {
      const { file, text, document } = source;
      const blocker = describeConflict(file, text, document.conflicts);
      const getLineNumber = createLineCounter(text);
      for (const entry of document.entries) {
        const location = {
          file,
          line: getLineNumber(entry.span.start),
          text: text.slice(entry.span.start, entry.span.end),
        };
        localEntries.push({ entry, id: getLocalId(entry, project), file, source, location, blocker });
      }
    }
  }
  return blockDuplicates(localEntries);
}

/** Blocks entries that have the same ID but different text. */
function blockDuplicates(entries: readonly LocalEntry[]): LocalEntry[] {
  const errorsById = new Map<string, HubError>();
  // Both sides of a merge conflict usually have the same ID.
  const candidates = entries.filter(({ blocker }) => blocker === undefined);
  for (const [id, message] of findClashingIds(candidates, ({ entry }) => `${entry.type} ${getSharedContent(entry)}`))
    errorsById.set(id, new HubError('bad_data', message));
  return entries.map((localEntry) => {
    const blocker = localEntry.blocker ?? errorsById.get(localEntry.id);
    return blocker === localEntry.blocker ? localEntry : { ...localEntry, blocker };
  });
}

interface ChangedEntry {
  readonly id: string;
  readonly title: string;
  readonly file: string;
  readonly line: number;
  /** False if the file already had this value, in which case nothing was written. */
  readonly changed: boolean;
}

export type EntryInFile = Pick<LocalEntry, 'entry' | 'id' | 'source'>;

/**
 * Edits one entry.
 * @param edit picks one of the type's entries, and returns it with the new text of its file
 */
export function updateLocalEntry(
  paths: ProjectPaths,
  type: EntryType,
  { project, signal }: { readonly project: string; readonly signal?: AbortSignal },
  edit: (entries: readonly EntryInFile[]) => EntryInFile & { readonly newText: string },
): Promise<ChangedEntry> {
  return updateContextFiles(paths, type, { ...(signal && { signal }) }, (files) => {
    const entries = files.flatMap((source) =>
      source.document.entries.map((entry) => ({ entry, id: getLocalId(entry, project), source })),
    );
    const { id, entry, source, newText } = edit(entries);
    const { file, text } = source;
    const line = getLineNumberAt(text, entry.span.start);
    return {
      changes: [{ file, text: newText }],
      result: { id, title: entry.title, file, line, changed: newText !== text },
    };
  });
}
