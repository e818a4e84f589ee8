/** Reads and updates `.context` files. An update takes a lock, rereads the file and writes it atomically. */

import { isUtf8 } from 'node:buffer';
import fs, { type Stats } from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { validate as isUuid } from 'uuid';
import { HubError, onHubError } from '../../base/errors';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { getErrno, rethrowFileError, toFileError } from '../../machine/files/file-errors';
import { withLock } from '../../machine/files/file-lock';
import { syncDirectory } from '../../machine/files/platform';
import { createParseCache, readRegularFile } from '../../machine/files/regular-file';
import { requireCheckedOut } from '../../machine/git/sparse-checkout';
import {
  addInputs,
  type AddInputsOptions,
  type AddedEntry,
  type AddOutcome,
  type FileChange,
  parseText,
  type ParsedFile,
} from '../../model/context-files/add-inputs';
import { addNewEntry } from '../../model/context-files/add-new-entry';
import { type FileTop, parseFileTop } from '../../model/context-files/file-top';
import type { EntryInput } from '../../model/context-files/model';
import { hasHeadingEntries } from '../../model/context-files/parse';
import { getFileTemplate } from '../../model/context-files/render';
import { ENTRY_TYPES, type EntryType } from '../../model/entry/entry';
import { toLegacyInput } from '../../stored-forms/legacy-input';
import {
  enableOneFilePerEntry,
  findMainFile,
  loadEntryFileNamer,
  hasMainFiles,
  listEntryFiles,
  listMainFiles,
  startsWithOneFilePerEntry,
  usesOneFilePerEntry,
} from './entry-files';
import { createHubDir } from './hub-directory';
import { installMergeDriver } from './merge-driver-setup';
import { isMainFile, type ProjectPaths } from './project-directory';

export interface ContextFile extends ParsedFile {
  /** The file's metadata when it was read, for detecting a later change. */
  readonly stats: Stats;
}

const MAX_ATTEMPTS = 5;
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

function decodeUtf8(file: string, bytes: Buffer): string {
  try {
    return decoder.decode(bytes);
  } catch (cause) {
    const message = `${file} is not UTF-8 text, so nothing was changed. Save it as UTF-8 in your editor and try again.`;
    throw new HubError('bad_data', message, { cause });
  }
}

const parseCached = createParseCache<ParsedFile>();

/**
 * Whether a file's bytes show that it neither has an entry nor refers to it. Only a generated ID is sure to be spelled
 * out: another one may be derived from a heading. A file that isn't UTF-8 can't show anything.
 */
const isUnrelated = (bytes: Buffer, id: string): boolean => isUuid(id) && !bytes.includes(id) && isUtf8(bytes);

/**
 * Reads one file, or returns `undefined` if it's missing.
 * @param onlyId also returns `undefined`, without parsing the file, if it has nothing to do with this entry
 * @throws HubError `bad_data` if it isn't UTF-8
 */
export async function readContextFile(
  file: string,
  type: EntryType,
  onlyId?: string,
): Promise<ContextFile | undefined> {
  const contents = await readRegularFile(file);
  if (contents === undefined) return undefined;
  const { bytes, stats } = contents;
  if (onlyId !== undefined && isUnrelated(bytes, onlyId)) return undefined;
  return { ...parseCached(file, bytes, () => ({ file, ...parseText(type, decodeUtf8(file, bytes)) })), stats };
}

const parseTopCached = createParseCache<FileTop | undefined>();

/**
 * Parses only the top of a file (see `file-top.ts`). The result isn't a `ContextFile`, so it can't be written back.
 * @returns undefined if the file has to be parsed whole
 */
export function parseTopOf(file: string, type: EntryType, bytes: Buffer): (ParsedFile & FileTop) | undefined {
  if (!hasHeadingEntries(type) || !isUtf8(bytes)) return undefined;
  const top = parseTopCached(file, bytes, () => parseFileTop(type, decodeUtf8(file, bytes)));
  return top && { ...top, file };
}

/**
 * Reads as much of a file as is needed to find an entry, and the entries that refer to it. That may be only its top.
 * @returns undefined if the file is missing, or has nothing to do with the entry
 * @throws HubError `bad_data` if it isn't UTF-8
 */
export async function readFileAround(file: string, type: EntryType, id: string): Promise<ParsedFile | undefined> {
  const contents = await readRegularFile(file);
  if (contents === undefined || isUnrelated(contents.bytes, id)) return undefined;

  const top = parseTopOf(file, type, contents.bytes);
  const isOnlyInTop = top !== undefined && isUnrelated(contents.bytes.subarray(Buffer.byteLength(top.text)), id);
  return isOnlyInTop ? top : readContextFile(file, type);
}

/**
 * Lists every file that can hold entries of a type, in the order of the entries within the main file: decisions and
 * learnings newest first, conventions and tasks oldest first.
 */
export function listContextFiles(paths: ProjectPaths, type: EntryType): readonly string[] {
  const entryFiles = listEntryFiles(paths, type);
  const mainFiles = listMainFiles(paths, type);
  return hasHeadingEntries(type) ? [...entryFiles.toReversed(), ...mainFiles] : [...mainFiles, ...entryFiles];
}

/**
 * Reads all of a type's files.
 * @param onlyId may leave out the files that have nothing to do with this entry
 * @throws HubError `bad_data` if one isn't UTF-8
 */
export async function readContextFiles(
  paths: ProjectPaths,
  type: EntryType,
  onlyId?: string,
): Promise<readonly ContextFile[]> {
  const files = await Promise.all(listContextFiles(paths, type).map((file) => readContextFile(file, type, onlyId)));
  return files.filter((file) => file !== undefined);
}

/** Calls {@link readFileAround} for each of a type's files. */
export async function readFilesAround(paths: ProjectPaths, type: EntryType, id: string): Promise<ParsedFile[]> {
  const files = await Promise.all(listContextFiles(paths, type).map((file) => readFileAround(file, type, id)));
  return files.filter((file) => file !== undefined);
}

export interface UpdateFileOptions {
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
  /** Report the changes without writing them. */
  readonly dryRun?: boolean;
  /** The update only creates this entry's own file, unless another file already has the entry. */
  readonly onlyId?: string | undefined;
}

/** Git doesn't track empty folders, so an entry folder is missing until its first file is written. */
async function createParentFolder(file: string): Promise<void> {
  const folder = path.dirname(file);
  const createdFolder = await fsp.mkdir(folder, { recursive: true }).catch(rethrowFileError('create', folder));
  if (createdFolder !== undefined) await syncDirectory(path.dirname(folder));
}

interface Update<T> {
  readonly changes: readonly FileChange[];
  readonly result: T;
}

interface PlannedUpdate<T> extends Update<T> {
  /** The files as they were read. Writing fails if one has changed since. */
  readonly files: readonly Pick<ContextFile, 'file' | 'text' | 'stats'>[];
}

/**
 * Updates a type's files. Each file is replaced atomically, and on success all changes are safely on disk.
 * @param computeUpdate computes the update. It is called again if an editor saves a file during the update.
 */
export function updateContextFiles<T>(
  paths: ProjectPaths,
  type: EntryType,
  options: UpdateFileOptions,
  computeUpdate: (files: readonly ContextFile[]) => Update<T>,
): Promise<T> {
  return applyUpdate(paths, type, options, async () => {
    const files = await readContextFiles(paths, type, options.onlyId);
    return { files, ...computeUpdate(files) };
  });
}

/** Takes the lock, and then plans and writes until no editor saves a file in between. */
async function applyUpdate<T>(
  paths: ProjectPaths,
  type: EntryType,
  options: UpdateFileOptions,
  planUpdate: () => Promise<PlannedUpdate<T>>,
): Promise<T> {
  const attemptUpdate = async (): Promise<T> => {
    const { files, changes, result } = await planUpdate();
    // Updating a large file blocks the event loop. Yield so that pending signals are handled before the write.
    await setImmediate();
    options.signal?.throwIfAborted();
    if (options.dryRun === true) return result;

    const filesByPath = new Map(files.map((contextFile) => [contextFile.file, contextFile]));
    for (const { file, text, parsed } of changes) {
      const existingFile = filesByPath.get(file);
      if (text === existingFile?.text) continue;
      // Delete an entry's own file once it is empty.
      if (text.trim() === '' && !isMainFile(paths, type, file)) {
        await fsp.unlink(file).catch(rethrowFileError('delete', file));
        continue;
      }
      if (existingFile === undefined) await createParentFolder(file);
      await writeFileAtomic(file, text, { lockHeld: true, expected: { stats: existingFile?.stats } });
      if (parsed !== undefined) parseCached(file, Buffer.from(text), () => ({ ...parsed, file }));
    }
    return result;
  };

  if (options.dryRun === true) return attemptUpdate();

  await requireCheckedOut(paths.contextDir);
  await createHubDir(paths);
  return withLock(paths.filesLock, { ...options, resourceName: paths.files[type] }, async () => {
    for (let attempt = 1; attempt < MAX_ATTEMPTS; attempt++) {
      const outcome = await attemptUpdate().then(
        (result) => ({ result }),
        onHubError(() => undefined, 'locked'),
      );
      if (outcome !== undefined) return outcome.result;
    }
    return attemptUpdate();
  });
}

type Layout = Pick<AddInputsOptions, 'getNewFile' | 'template'>;

/** @param startsPerEntry the result of {@link startsWithOneFilePerEntry} */
async function toLayout(paths: ProjectPaths, type: EntryType, startsPerEntry: boolean): Promise<Layout> {
  if (startsPerEntry || usesOneFilePerEntry(paths))
    return { getNewFile: await loadEntryFileNamer(paths), template: '' };
  const mainFile = findMainFile(paths, type);
  return { getNewFile: () => mainFile, template: getFileTemplate(type) };
}

/** Returns where this project writes new entries of a type. */
export const getLayout = async (paths: ProjectPaths, type: EntryType): Promise<Layout> =>
  toLayout(paths, type, await startsWithOneFilePerEntry(paths));

export interface AddEntriesOptions extends UpdateFileOptions {
  /** Treat an entry with the same content as a duplicate, even if its ID differs. */
  readonly matchContent?: boolean;
  /** Whether an input may replace an entry that has the same ID but different content. */
  readonly mayReplace?: (id: string, content: string) => boolean;
}

/**
 * Adds validated entries of one type, writing each file only once.
 * @returns a result for each entry. One entry's failure doesn't affect the rest.
 */
export async function addEntries(
  paths: ProjectPaths,
  type: EntryType,
  inputs: readonly EntryInput[],
  options: AddEntriesOptions = {},
): Promise<readonly AddOutcome[]> {
  const { matchContent = false, mayReplace } = options;
  // A project has no layout yet if it is mirrored, or if connecting or following rules has created it.
  const startsPerEntry = await startsWithOneFilePerEntry(paths);
  if (startsPerEntry && options.dryRun !== true && inputs.length > 0) await createLayout(paths, true);

  const layout = await toLayout(paths, type, startsPerEntry);
  const addOutcomes = await updateContextFiles(paths, type, options, (files) => {
    const addOptions = { type, matchContent, mayReplace, toOtherForm: toLegacyInput, ...layout };
    const { changes, outcomes } = addInputs(files, inputs, addOptions);
    return { changes, result: outcomes };
  });
  // Install the merge driver, because a fresh clone doesn't have it configured, and an older project has no
  // `.gitattributes` file to select it.
  const hasAddedEntry = addOutcomes.some((outcome) => !(outcome instanceof HubError) && outcome.added);
  if (hasAddedEntry && options.dryRun !== true) installMergeDriver(paths);
  return addOutcomes;
}

/**
 * Adds an entry with a generated ID to the main file, without parsing that file first.
 * @returns undefined if that isn't possible. Nothing was written then.
 */
async function tryAddingNewEntry(
  paths: ProjectPaths,
  input: EntryInput,
  options: UpdateFileOptions,
): Promise<AddedEntry | undefined> {
  const { type, id } = input;
  const isInOneFile = !usesOneFilePerEntry(paths) && listContextFiles(paths, type).length === 1;
  if (!isInOneFile) return undefined;

  const file = findMainFile(paths, type);
  const noUpdate = { files: [], changes: [], result: undefined };
  const added = await applyUpdate(paths, type, options, async () => {
    const contents = await readRegularFile(file);
    if (contents === undefined || !isUnrelated(contents.bytes, id)) return noUpdate;

    const text = decodeUtf8(file, contents.bytes);
    const addition = addNewEntry(file, text, input);
    if (addition === undefined) return noUpdate;
    return { files: [{ file, text, stats: contents.stats }], changes: [addition.change], result: addition.added };
  });
  if (added !== undefined) installMergeDriver(paths);
  return added;
}

/** Adds one validated entry. For a generated ID, it parses as little of the other entries as it can. */
export async function addEntry(
  paths: ProjectPaths,
  input: EntryInput,
  options: Pick<UpdateFileOptions, 'timeoutMs' | 'signal'> = {},
): Promise<AddedEntry> {
  const added = await tryAddingNewEntry(paths, input, options);
  if (added !== undefined) return added;

  const getsNewFile = usesOneFilePerEntry(paths) && !fs.existsSync((await loadEntryFileNamer(paths))(input));
  const onlyId = getsNewFile ? input.id : undefined;
  const [outcome] = await addEntries(paths, input.type, [input], { ...options, onlyId });
  if (outcome === undefined) throw new Error('expected one outcome per input');
  if (outcome instanceof HubError) throw outcome;
  return outcome;
}

/**
 * Creates a file unless it exists.
 * @returns whether the file was created
 */
async function createIfMissing(file: string, text: string): Promise<boolean> {
  try {
    await fsp.writeFile(file, text, { flag: 'wx', flush: true });
    return true;
  } catch (error) {
    if (getErrno(error) === 'EEXIST') return false;
    throw toFileError(error, 'create', file);
  }
}

/**
 * Creates `.context` and its missing files. A project that has only ever had one file per entry gets no empty ones.
 * @param oneFilePerType creates the main files, even for a new project that would get one file per entry
 * @returns the files that were created
 */
export async function createContextFiles(
  paths: ProjectPaths,
  { oneFilePerType = false } = {},
): Promise<readonly string[]> {
  return createLayout(paths, !oneFilePerType && (await startsWithOneFilePerEntry(paths)));
}

async function createLayout(paths: ProjectPaths, startsPerEntry: boolean): Promise<readonly string[]> {
  const createdFiles: string[] = [];
  await requireCheckedOut(paths.contextDir);
  await createHubDir(paths);
  if (startsPerEntry) createdFiles.push(...(await enableOneFilePerEntry(paths)));

  const needsTemplates = !usesOneFilePerEntry(paths) || hasMainFiles(paths);
  for (const type of needsTemplates ? ENTRY_TYPES : []) {
    const file = findMainFile(paths, type);
    if (await createIfMissing(file, getFileTemplate(type))) createdFiles.push(file);
  }
  if (createdFiles.length > 0) await syncDirectory(paths.contextDir);
  installMergeDriver(paths);
  return createdFiles;
}
