/** Reads and updates `.context` files. An update takes a lock, rereads the file and writes it atomically. */
import fsp from 'node:fs/promises';
import { setImmediate } from 'node:timers/promises';
import { addDrafts, type AddedEntry, type AddOutcome, parseText, type ParsedText } from '../../markdown/add-drafts';
import type { Draft } from '../../markdown/model';
import { getFileTemplate } from '../../markdown/render';
import { ENTRY_TYPES, type EntryType } from '../../entry/entry';
import { HubError, onHubError } from '../../base/errors';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { getErrno, toFileError } from '../../machine/files/file-errors';
import { withLock } from '../../machine/files/file-lock';
import { createHubDir } from './git';
import { createParseCache, readRegularFile } from '../../machine/files/regular-file';
import { syncDirectory } from '../../machine/files/platform';
import { installMergeDriver } from './git-merge-driver';
import type { ProjectPaths } from './project-directory';

export interface ContextFile extends ParsedText {
  readonly file: string;
}

const MAX_TRIES = 5;
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

function textOf(file: string, bytes: Buffer): string {
  try {
    return decoder.decode(bytes);
  } catch (cause) {
    const what = `${file} is not UTF-8 text, so nothing was changed. Save it as UTF-8 in your editor and try again.`;
    throw new HubError('bad_data', what, { cause });
  }
}

const parsed = createParseCache<ContextFile>();

/** Reads a `.context` file, or returns `undefined` if it's missing. @throws HubError `bad_data` if it isn't UTF-8 */
export async function readContextFile(paths: ProjectPaths, type: EntryType): Promise<ContextFile | undefined> {
  const file = paths.files[type];
  const read = await readRegularFile(file);
  return read && parsed(file, read.bytes, () => ({ file, ...parseText(type, textOf(file, read.bytes)) }));
}

export interface UpdateFileOptions {
  readonly deadlineMs?: number;
  readonly signal?: AbortSignal;
  /** Report the changes without writing them. */
  readonly dryRun?: boolean;
}

/**
 * Updates a file atomically. On success, the change is safely on disk. On failure, the file is untouched.
 * @param change computes the update. It is called again if an editor saves the file during the update.
 */
export async function updateContextFile<T>(
  paths: ProjectPaths,
  type: EntryType,
  options: UpdateFileOptions,
  change: (text: string | undefined) => { readonly text: string | undefined; readonly result: T },
): Promise<T> {
  const file = paths.files[type];
  const once = async (): Promise<T> => {
    const read = await readRegularFile(file);
    const before = read && textOf(file, read.bytes);
    const { text, result } = change(before);
    // Updating a large file blocks the event loop. Yield so that pending signals are handled before the write.
    await setImmediate();
    options.signal?.throwIfAborted();
    if (text !== undefined && text !== before && options.dryRun !== true) {
      await writeFileAtomic(file, text, { lockHeld: true, expected: { stats: read?.stats } });
    }
    return result;
  };
  await createHubDir(paths);
  return withLock(paths.filesLock, { ...options, what: file }, async () => {
    for (let tries = 1; tries < MAX_TRIES; tries++) {
      const done = await once().then(
        (result) => ({ result }),
        onHubError(() => undefined, 'locked'),
      );
      if (done !== undefined) return done.result;
    }
    return once();
  });
}

export interface AddEntriesOptions extends UpdateFileOptions {
  /** Treat an entry with the same content as a duplicate, even if its ID differs. */
  readonly matchContent?: boolean;
  /** Whether a draft may replace an entry that has the same ID but different content. */
  readonly mayReplace?: (id: string, content: string) => boolean;
}

/**
 * Adds validated entries of one type in a single write.
 * @returns a result for each entry. One entry's failure doesn't affect the rest.
 */
export async function addEntries(
  paths: ProjectPaths,
  type: EntryType,
  drafts: readonly Draft[],
  options: AddEntriesOptions = {},
): Promise<readonly AddOutcome[]> {
  const { matchContent = false, mayReplace } = options;
  const target = { type, file: paths.files[type], matchContent, mayReplace };
  const added = await updateContextFile(paths, type, options, (text) => {
    const { text: next, outcomes } = addDrafts(parseText(type, text ?? getFileTemplate(type)), drafts, target);
    return { text: next, result: outcomes };
  });
  // Install the merge driver, because a fresh clone doesn't have it configured, and an older project has no
  // `.gitattributes` file to select it.
  const isChanged = added.some((outcome) => !(outcome instanceof HubError) && outcome.added);
  if (isChanged && options.dryRun !== true) installMergeDriver(paths);
  return added;
}

export async function addEntry(
  paths: ProjectPaths,
  draft: Draft,
  options: AddEntriesOptions = {},
): Promise<AddedEntry> {
  const [outcome] = await addEntries(paths, draft.type, [draft], options);
  if (outcome === undefined) throw new Error('expected one outcome per draft');
  if (outcome instanceof HubError) throw outcome;
  return outcome;
}

/** Creates `.context` and its missing files. @returns the files that were created */
export async function createContextFiles(paths: ProjectPaths): Promise<readonly string[]> {
  const created: string[] = [];
  await createHubDir(paths);
  for (const type of ENTRY_TYPES) {
    const file = paths.files[type];
    try {
      await fsp.writeFile(file, getFileTemplate(type), { flag: 'wx', flush: true });
      created.push(file);
    } catch (error) {
      if (getErrno(error) !== 'EEXIST') throw toFileError(error, 'create', file);
    }
  }
  if (created.length > 0) await syncDirectory(paths.contextDir);
  installMergeDriver(paths);
  return created;
}
