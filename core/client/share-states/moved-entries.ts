/**
 * Tells moved entries from deleted ones. An entry that was cut from `.context` and pasted into `docs/notes.md` is
 * missing from the files that ctx reads, just as a deleted one is. But only a deleted entry may be retired for its
 * readers, so `project-states.ts` blocks a moved one, and says where it is.
 */

import fsp from 'node:fs/promises';
import path from 'node:path';
import { getLineNumberAt } from '../../base/blocks';
import { HubError } from '../../base/errors';
import { rethrowFileError } from '../../machine/files/file-errors';
import { toRelativePath } from '../../machine/files/relative-path';
import { findFilesWithText } from '../../machine/git/grep';
import { findGit } from '../../machine/git/process';
import { findRepositoryRoot } from '../../machine/git/repository';
import { parseText } from '../../model/context-files/add-inputs';
import { isDerivedId } from '../../model/context-files/model';
import { hasHeadingEntries, parseContext } from '../../model/context-files/parse';
import { findSkippedEntries } from '../../model/context-files/skipped-entries';
import type { EntryType } from '../../model/entry/entry';
import { getDeclaredStage } from '../../model/entry/status';
import { getLocalId } from '../project/local-entries';
import type { ProjectPaths } from '../project/project-directory';

/** A shared entry that is no longer in any file that ctx reads as that type. */
export interface MissingEntry {
  readonly type: EntryType;
  readonly title: string;
  /** The IDs of all of its versions. */
  readonly ids: readonly string[];
}

/** ctx writes these folders itself, and may quote an entry in them. */
const EXCLUDED_PATHSPECS = ['hub', 'followed', 'rules'].map((folder) => `:(top,exclude,glob)**/.context/${folder}/**`);

/** Lists the repository's files that contain any of the texts, except for ignored and binary files. */
async function findFilesContaining(root: string, texts: readonly string[]): Promise<readonly string[]> {
  const { files, failure } = await findFilesWithText(root, texts, EXCLUDED_PATHSPECS);
  if (failure !== undefined) throw new HubError('config', `Could not search for moved entries with Git. ${failure}`);
  return files.map((file) => path.resolve(root, file));
}

/** Finds the entries that a file in `.context` still has, in a place that the parser skips. */
function describeSkipped<E extends MissingEntry>(name: string, text: string, missingEntries: readonly E[]) {
  const messages = new Map<E, string>();
  for (const [type, entriesOfType] of Map.groupBy(missingEntries, (entry) => entry.type)) {
    const { document, outline } = parseText(type, text);
    const entriesByTitle = new Map(entriesOfType.map((entry) => [entry.title, entry]));
    for (const { title, span, message } of findSkippedEntries(document, text, outline)) {
      const entry = entriesByTitle.get(title);
      if (entry === undefined) continue;
      messages.set(entry, `${name}:${getLineNumberAt(text, span.start)}: ${message} Readers still see "${title}".`);
    }
  }
  return messages;
}

/**
 * Searches the working tree for the entries.
 * @returns a message for each entry that still exists elsewhere
 */
export async function findMovedEntries<E extends MissingEntry>(
  paths: ProjectPaths,
  project: string,
  missingEntries: readonly E[],
): Promise<ReadonlyMap<E, string>> {
  const moveMessages = new Map<E, string>();
  // Only Git knows which files belong to the project.
  if (missingEntries.length === 0 || findRepositoryRoot(paths.root) === undefined || findGit() === undefined)
    return moveMessages;

  const missingById = new Map(missingEntries.flatMap((entry) => entry.ids.map((id) => [id, entry] as const)));
  const types = new Set(missingEntries.map(({ type }) => type));
  // An entry without an ID comment can be found only by its title.
  const titles = missingEntries
    .filter(({ ids, title }) => title !== '' && ids.some(isDerivedId))
    .map(({ title }) => title);

  for (const file of await findFilesContaining(paths.root, [...missingById.keys(), ...titles])) {
    const text = await fsp.readFile(file, 'utf8').catch(rethrowFileError('read', file));
    const isInContext = file.startsWith(paths.contextDir + path.sep);
    const skipMessages = isInContext ? describeSkipped(toRelativePath(paths.root, file), text, missingEntries) : [];
    for (const [entry, message] of skipMessages) moveMessages.set(entry, message);

    for (const entry of [...types].flatMap((type) => parseContext(type, text).entries)) {
      const missingEntry = missingById.get(getLocalId(entry, project));
      if (missingEntry?.type !== entry.type || getDeclaredStage(entry) === 'obsolete') continue;
      // Any document may have a list item with the same words.
      if (entry.id === undefined && !isInContext && !hasHeadingEntries(entry.type)) continue;
      moveMessages.set(
        missingEntry,
        `The ${entry.type} "${missingEntry.title}" was moved to ${toRelativePath(paths.root, file)}, where ctx doesn't read it. ` +
          `Readers still see it. Move it to a .md file in ${toRelativePath(paths.root, paths.entryFolders[entry.type])}/, ` +
          'or delete it to retire it.',
      );
    }
  }
  return moveMessages;
}
