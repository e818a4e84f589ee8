/** Reads and updates local entries in `.context` files, and converts them for sharing. */
import { getLineNumberAt } from '../../base/blocks';
import { findConflicts } from '../../markdown/conflict-markers';
import { HubError } from '../../base/errors';
import { type ContextEntry, deriveId, type TaskState } from '../../markdown/model';
import { applySplice, applySplices, findTask, setTaskState } from '../../markdown/insert';
import { type MetadataFields, setMetadataFields } from '../../markdown/metadata-fields';
import { getEntryHeading, getSharedContent } from '../../markdown/parse';
import { ENTRY_TYPES, type EntryType, type PublishedEntry } from '../../entry/entry';
import { sha256 } from '../../machine/files/sha256';
import { type ContextFile, readContextFiles, updateContextFiles } from './context-file';
import { describeDuplicateId, findDuplicateIds } from './duplicate-ids';
import type { ProjectPaths } from './project-directory';
import { toEntryTimestamp } from '../../entry/entry-time';

export interface LocalEntry {
  readonly entry: ContextEntry;
  /** The ID stored in the file or, if there is none, an ID derived from the project, type and heading. */
  readonly id: string;
  readonly file: string;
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

export const getLocalId = (entry: ContextEntry, project: string): string =>
  entry.id ?? deriveId(project, entry.type, getEntryHeading(entry), sha256);

export async function readLocalEntries(paths: ProjectPaths, project: string): Promise<LocalEntry[]> {
  const localEntries: LocalEntry[] = [];
  for (const type of ENTRY_TYPES) {
    for (const { file, text, document } of await readContextFiles(paths, type)) {
      const blocker = describeConflict(file, text, document.conflicts);
      for (const entry of document.entries) localEntries.push({ entry, id: getLocalId(entry, project), file, blocker });
    }
  }
  return blockDuplicates(localEntries);
}

/** Blocks entries that have the same ID but different text, because the hub would take one as an edit of the other. */
function blockDuplicates(entries: readonly LocalEntry[]): LocalEntry[] {
  const errorsById = new Map<string, HubError>();
  // Both sides of a merge conflict usually have the same ID.
  for (const group of findDuplicateIds(entries.filter(({ blocker }) => blocker === undefined))) {
    if (new Set(group.map(({ entry }) => `${entry.type} ${getSharedContent(entry)}`)).size === 1) continue;
    errorsById.set(group[0]?.id ?? '', new HubError('bad_data', describeDuplicateId(group)));
  }
  return entries.map((localEntry) => {
    const blocker = localEntry.blocker ?? errorsById.get(localEntry.id);
    return blocker === localEntry.blocker ? localEntry : { ...localEntry, blocker };
  });
}

/** @throws HubError `bad_data` if the entry with this ID has a {@link LocalEntry.blocker} */
export async function requireShareable(paths: ProjectPaths, project: string, id: string): Promise<void> {
  const { blocker } = (await readLocalEntries(paths, project)).find((localEntry) => localEntry.id === id) ?? {};
  if (blocker !== undefined) throw blocker;
}

/** @throws HubError `bad_data` if the entry has a {@link LocalEntry.blocker} */
export function toPublishedEntry({ entry, id, blocker }: LocalEntry, now: Date): PublishedEntry {
  if (blocker !== undefined) throw blocker;
  return { id, type: entry.type, content: getSharedContent(entry), timestamp: toEntryTimestamp(entry, now) };
}

export interface ChangedEntry {
  readonly id: string;
  readonly title: string;
  readonly file: string;
  readonly line: number;
  /** False if the file already had this value, in which case nothing was written. */
  readonly changed: boolean;
}

/** @throws HubError `bad_data` */
export function requireLocalEntry<E extends { readonly id: string }>(
  id: string,
  entries: readonly E[],
  location: string,
): E {
  const match = entries.find((entry) => entry.id === id);
  if (match === undefined) throw new HubError('bad_data', `${location} has no entry with ID ${id}.`);
  return match;
}

/** An entry along with the file that it was parsed from. */
export interface EntryInFile extends Pick<LocalEntry, 'entry' | 'id'> {
  readonly source: ContextFile;
}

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

/**
 * Sets a task's state.
 * @param query all or part of the task's ID or title
 * @throws HubError `bad_data` or `usage` unless exactly one task matches
 */
export const setLocalTaskState = (
  paths: ProjectPaths,
  query: string,
  state: TaskState,
  options: { readonly project: string; readonly signal: AbortSignal },
): Promise<ChangedEntry> =>
  updateLocalEntry(paths, 'task', options, (tasks) => {
    const task = findTask(tasks, query, state);
    const { text } = task.source;
    const isChanged = task.entry.state !== state;
    return { ...task, newText: isChanged ? applySplice(text, setTaskState(text, task.entry, state)) : text };
  });

/** Sets a metadata field, such as the status. @throws HubError `bad_data` if there is no such entry */
export const setLocalMetadata = (
  paths: ProjectPaths,
  { id, type }: { readonly id: string; readonly type: EntryType },
  metadata: MetadataFields,
  options: { readonly project: string; readonly signal?: AbortSignal },
): Promise<ChangedEntry> =>
  updateLocalEntry(paths, type, options, (entries) => {
    const localEntry = requireLocalEntry(id, entries, paths.contextDir);
    const { text } = localEntry.source;
    return { ...localEntry, newText: applySplices(text, setMetadataFields(text, localEntry.entry, metadata)) };
  });
