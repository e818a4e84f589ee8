/**
 * Reads and writes the files of ADRs ("records"). The planners use it to preview their edits, and `Checkout.apply` to
 * write them. A change to several files happens completely or not at all.
 */

import fs from 'node:fs';
import path from 'node:path';
import { detectBomEncoding, requireText } from '../../base/decode';
import { HubError, onHubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import type { FactsCache } from '../../documents/records/file-reader';
import { readRecords } from '../../documents/records/read-records';
import type { DecisionRecord, FileTree } from '../../documents/records/record';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { withFileErrors } from '../../machine/files/file-errors';
import { walkUp } from '../../machine/files/folders';
import { isMarkedReadOnly, isWindows } from '../../machine/files/platform';
import { listDirectory, readSmallFileBytes } from '../../machine/files/regular-file';
import { requireCheckedOut } from '../../machine/git/sparse-checkout';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { createPathTest, listDocuments } from '../records/list-documents';
import { openSavedFacts } from '../records/read-tree';
import { readOnDemand, readRecordBytes } from '../records/record-bytes';
import type { RecordEdit } from './change';
import { createChangedError } from './edit-files';
import type { LoadedProject } from './loaded-project';

const MAX_SHOWN_PATH = 300;
export const formatPath = (file: string): string => toSingleLine(file, MAX_SHOWN_PATH);
export const isMarkdown = (file: string): boolean => /\.(?:mdx?|markdown)$/i.test(file);
/**
 * @returns the absolute path
 * @throws HubError `cannot_create` if it leaves the project or passes a symbolic link
 */
export function resolveInside(root: string, file: string): string {
  const resolved = path.resolve(root, file);
  const parts = path.relative(root, resolved).split(path.sep);
  const hasForbiddenPart = parts.some((part) => part === '..' || /^\.git$/i.test(part));
  if (path.join(root, ...parts) !== resolved || hasForbiddenPart)
    throw new HubError(
      'cannot_create',
      `${formatPath(file)} is outside the project's files. Choose a folder inside the project.`,
    );

  const isLink = (candidate: string): boolean | undefined =>
    withFileErrors('read', candidate, () => fs.lstatSync(candidate, { throwIfNoEntry: false }))?.isSymbolicLink();
  const link = [...walkUp(resolved)].find((candidate) => candidate.length > root.length && isLink(candidate));
  if (link === undefined) return resolved;
  throw new HubError(
    'cannot_create',
    `${formatPath(path.relative(root, link))} is a symbolic link, which ctx doesn't follow. Replace it, or use its target's path.`,
  );
}

/**
 * Reads a record's text, and keeps its byte order mark.
 * @throws HubError if the file isn't readable text
 */
export function readRecordText(root: string, file: string): string {
  const bytes = readSmallFileBytes(resolveInside(root, file));
  const text = requireText(bytes, formatPath(file));
  return detectBomEncoding(bytes) === 'utf-8' ? bytes.toString() : `\uFEFF${text}`;
}

/** Returns the working tree as it would be after the edits. */
export async function openTree(loaded: LoadedProject, edits: readonly RecordEdit[]): Promise<FileTree & FactsCache> {
  const { root } = loaded.paths;
  const { records } = await loaded.readRecordCollection();
  const documents = await listDocuments(loaded.paths, loaded.options.env);
  const hasPath = createPathTest(root, documents);
  const edited = new Map(edits.map((edit) => [edit.path, Buffer.from(edit.text)]));
  const savedFacts = lazy(() => openSavedFacts(loaded.paths, loaded.options.env, documents));
  return {
    get: (file) => (edited.has(file) ? undefined : savedFacts().get(file)),
    // Nothing is saved, because the edits may never be written.
    set: () => undefined,
    paths: [...new Set([...documents.files, ...edited.keys()])],
    exists: (file) => edited.has(file) || hasPath(file),
    read: (files, maxBytes) => readOnDemand(files, (file) => edited.get(file) ?? readRecordBytes(root, file, maxBytes)),
    findOrigins: () =>
      Promise.resolve(new Map(records.map((record) => [record.path, { day: record.date, author: record.authors[0] }]))),
  };
}

/** Reads the records as they would be after the edits, to check that those mean what they should. */
export async function previewRecords(
  loaded: LoadedProject,
  edits: readonly RecordEdit[],
): Promise<readonly DecisionRecord[]> {
  const tree = await openTree(loaded, edits);
  return (await readRecords(tree, { cache: tree })).records;
}

type Undo = () => Promise<void> | void;

/**
 * Throws if the file's folder is marked read-only. The root user could write there anyway, against its owner's wish.
 */
function assertWritableFolder(file: string): void {
  const folder = [...walkUp(path.dirname(file))].find((candidate) => fs.existsSync(candidate)) ?? file;
  if (isWindows || !isMarkedReadOnly(fs.statSync(folder).mode)) return;
  throw new HubError(
    'cannot_create',
    `Cannot write in ${folder}: it is read-only. Make it writable (chmod u+w) and try again.`,
  );
}

async function createRecord(root: string, { path: name, text, numbered }: RecordEdit, undos: Undo[]): Promise<void> {
  const file = resolveInside(root, name);
  const folder = path.dirname(file);
  await requireCheckedOut(folder);
  const newFolders = [...walkUp(folder)].filter((candidate) => !fs.existsSync(candidate));
  withFileErrors('create', folder, () => fs.mkdirSync(folder, { recursive: true }));
  undos.push(() => {
    for (const newFolder of newFolders) if (listDirectory(newFolder).length === 0) fs.rmdirSync(newFolder);
  });

  await writeFileAtomic(file, text, { expected: { stats: undefined } });
  undos.push(() => fs.rmSync(file, { force: true }));
  if (numbered === undefined) return;

  // Another process may have taken the same number for another title, so count the names that start with it. For
  // `0007`, `0007-use-redis.md` is such a name, but `00071-other.md` isn't.
  const parent = path.join(root, path.dirname(numbered));
  const start = path.basename(numbered);
  const rivals = listDirectory(parent).filter(
    (other) =>
      other.startsWith(start) &&
      /^\D/.test(other.slice(start.length)) &&
      path.extname(other) === (parent === folder ? path.extname(file) : ''),
  );
  if (rivals.length > 1) throw createChangedError(parent);
}

async function updateRecord(
  root: string,
  { path: name, text, previousText }: RecordEdit,
  undos: Undo[],
): Promise<void> {
  const file = resolveInside(root, name);
  const stats = fs.lstatSync(file, { throwIfNoEntry: false });
  const bytes = readSmallFileBytes(file);
  if (readRecordText(root, name) !== previousText) throw createChangedError(file);
  const encoding = detectBomEncoding(bytes);
  const encoded = Buffer.from(text, encoding === 'utf-8' ? 'utf8' : 'utf16le');
  await writeFileAtomic(file, encoding === 'utf-16be' ? encoded.swap16() : encoded, { expected: { stats } });
  undos.push(() => writeFileAtomic(file, bytes));
}

/** Writes the records, and then runs `finish`. If anything fails, the records are put back as they were. */
export async function writeRecords<T>(
  { paths: { root }, options }: LoadedProject,
  edits: readonly RecordEdit[],
  finish: () => Promise<T>,
): Promise<T> {
  const undos: Undo[] = [];
  for (const edit of edits) assertWritableFolder(resolveInside(root, edit.path));
  options.signal?.throwIfAborted();
  try {
    for (const edit of edits) {
      if (edit.previousText === undefined) await createRecord(root, edit, undos);
      else await updateRecord(root, edit, undos);
    }
    return await finish();
  } catch (error) {
    for (const undo of undos.toReversed())
      await undo()?.catch(
        onHubError(({ message }) => options.onNotice?.(`A status change couldn't be undone. ${message}`)),
      );
    throw error;
  }
}
