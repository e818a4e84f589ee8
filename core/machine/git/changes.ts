/**
 * Lists the files to check and the blobs to compare them against. This module uses only Git's raw output, which isn't
 * affected by settings such as `diff.noprefix`, `diff.external` and `color.ui`.
 */

import fs from 'node:fs';
import path from 'node:path';
import { HubError, onHubError } from '../../base/errors';
import { toRelativePath } from '../files/relative-path';
import { type ChangeSelection, explainPartialClone, resolveBaselines } from './baselines';
import { buildNoProgramArgs } from './query';
import { findRepositoryRoot } from './repository';
import { readGit, splitNul, streamGit, tryGit, withTemporaryIndex } from './stream';

type ChangeStatus = 'added' | 'edited' | 'deleted' | 'renamed';

interface PreviousFile {
  readonly path: string;
  /** Undefined for a symbolic link. */
  readonly blob: string | undefined;
}

export interface ChangedFile {
  /** The file's path relative to the repository root, with forward slashes. */
  readonly path: string;
  readonly status: ChangeStatus;
  /** Whether a renamed file's content has changed too. */
  readonly isEdited?: boolean;
  /** Whether an edited file has a new mode, but the same content. */
  readonly isModeOnly?: boolean;
  /** False for a deleted file, and for a path that Git knows to be a symbolic link. */
  readonly hasContent: boolean;
  /** The ID of the file's blob in Git. If undefined, the content is read from the working tree. */
  readonly blob?: string | undefined;
  /** The file before the change. A new file has no previous version, and a file that is being merged has two. */
  readonly previousVersions: readonly PreviousFile[];
}

export interface GitChanges {
  /** The commits that the files were compared with. Empty before the first commit. */
  readonly baselines: readonly string[];
  readonly files: readonly ChangedFile[];
}

interface DiffRecord extends ChangedFile {
  readonly isUnmerged: boolean;
  readonly hasNewMode: boolean;
}

const STATUSES: Readonly<Record<string, ChangeStatus>> = { A: 'added', D: 'deleted', R: 'renamed' };
/** If the number of added and deleted files exceeds this limit, Git detects a move only if the file is unchanged. */
const RENAME_LIMIT = 5000;
const RAW_DIFF = ['diff', '--raw', '-z', '--no-abbrev', '--no-ext-diff', '--no-textconv'];
const DIFF_OPTIONS = ['--find-renames', `-l${RENAME_LIMIT}`, '--ignore-submodules'];

/**
 * Parses `git diff --raw -z`. Each record is a field such as `:100644 100644 <old blob> <new blob> M`, and then a path,
 * or two for a rename. A regular file's mode starts with `100`.
 */
function parseRawDiff(output: string): DiffRecord[] {
  const fields = splitNul(output);
  const records: DiffRecord[] = [];
  for (let index = 0; index < fields.length; index++) {
    const [oldMode = '', newMode = '', oldBlob, newBlob, statusCode = ''] = (fields[index] ?? '').slice(1).split(' ');
    const status = STATUSES[statusCode.charAt(0)] ?? 'edited';
    const oldPath = fields[index + 1] ?? '';
    index += status === 'renamed' ? 2 : 1;
    records.push({
      path: fields[index] ?? '',
      status,
      ...(status === 'renamed' && { isEdited: statusCode !== 'R100' }),
      hasContent: newMode.startsWith('100'),
      // Git prints an all-zero blob ID if the file in the working tree differs from the index.
      blob: /^0+$/.test(newBlob ?? '') ? undefined : newBlob,
      previousVersions:
        status === 'added' ? [] : [{ path: oldPath, blob: oldMode.startsWith('100') ? oldBlob : undefined }],
      isUnmerged: statusCode === 'U',
      hasNewMode: statusCode === 'M' && oldMode !== newMode,
    });
  }
  return records;
}

/**
 * Sets `isModeOnly` for the files of which only the mode has changed. Git's diff has no blob ID for a file in the
 * working tree, so those with a new mode are hashed here.
 */
async function detectModeOnlyChanges(
  repository: string,
  configArgs: readonly string[],
  records: readonly DiffRecord[],
): Promise<DiffRecord[]> {
  const unhashedRecords = records.filter(
    ({ hasNewMode, blob, path: file }) => hasNewMode && blob === undefined && !file.includes('\n'),
  );
  const input = unhashedRecords.map(({ path: file }) => `./${file}\n`).join('');
  const hashArgs = [...configArgs, 'hash-object', '--stdin-paths'];
  // An unreadable file is reported when its text is checked.
  const output = input === '' ? '' : await readGit(repository, hashArgs, { input }).catch(onHubError(() => ''));
  const blobIdsByRecord = new Map(output.split('\n').map((id, index) => [unhashedRecords[index], id]));

  return records.map((record) => {
    const blob = record.blob ?? blobIdsByRecord.get(record);
    const isModeOnly = record.hasNewMode && blob === record.previousVersions[0]?.blob;
    return isModeOnly ? { ...record, isModeOnly } : record;
  });
}

const toPathspec = (folder: string): string[] => (folder === '' ? [] : ['--', `:(literal)${folder}`]);

/** Lists the non-ignored files in one of the repository's folders. */
export async function listRepositoryFiles(repository: string, folder: string, scope: 'all' | 'untracked') {
  const flags = ['--others', '--exclude-standard'];
  if (scope === 'all') flags.push('--cached');
  const paths = splitNul(await readGit(repository, ['ls-files', '-z', ...flags, ...toPathspec(folder)]));
  // Git lists a conflicted file once per stage, and lists a nested repository with a trailing slash.
  return [...new Set(paths)].filter((file) => !file.endsWith('/'));
}

/**
 * Whether Git ignores the folder and tracks nothing in it. This can happen when the user's home folder is a repository.
 */
export async function isFolderIgnored(repository: string, folder: string): Promise<boolean> {
  return folder !== '' && (await tryGit(repository, ['check-ignore', '--quiet', '--', `./${folder}`])) !== undefined;
}

/** Whether a path that is missing from the working tree is staged, or was deleted since `base`. */
export async function isKnownToGit(projectRoot: string, file: string, base: string): Promise<boolean> {
  const repository = findRepositoryRoot(projectRoot);
  if (repository === undefined) return false;
  const repositoryPath = toRelativePath(repository, path.join(projectRoot, file));
  const args = ['ls-files', '--error-unmatch', ...toPathspec(repositoryPath)];
  const output =
    (await tryGit(repository, args)) ?? (await tryGit(repository, args.toSpliced(1, 0, `--with-tree=${base}`)));
  return output !== undefined;
}

/**
 * Finds unstaged moves. Git doesn't detect that a file was moved until the new path is in the index, so this adds the
 * untracked paths to a temporary copy of the index and runs the diff again.
 * @param placeholderBlob any blob ID. Git reads the working tree instead of this blob, because the index entries have
 * no timestamps.
 */
async function diffWithUntracked(
  repository: string,
  diffArgs: readonly string[],
  untrackedFiles: readonly string[],
  placeholderBlob: string,
): Promise<DiffRecord[]> {
  const indexFile = path.resolve(repository, (await readGit(repository, ['rev-parse', '--git-path', 'index'])).trim());
  return withTemporaryIndex(async (runOnIndex, temporaryIndexFile) => {
    if (fs.existsSync(indexFile)) fs.copyFileSync(indexFile, temporaryIndexFile);
    const input = untrackedFiles.map((name) => `100644 ${placeholderBlob}\t${name}\0`).join('');
    const configArgs = diffArgs.slice(0, diffArgs.indexOf('diff'));
    await runOnIndex(repository, [...configArgs, 'update-index', '-z', '--index-info'], input);
    return parseRawDiff(await runOnIndex(repository, diffArgs));
  });
}

function classifyChange(file: string, previousPath: string | undefined): 'added' | 'edited' | 'renamed' {
  if (previousPath === undefined) return 'added';
  return previousPath === file ? 'edited' : 'renamed';
}

/** Adds the untracked files to a diff of the working tree. */
async function addUntrackedFiles(
  repository: string,
  diffArgs: readonly string[],
  records: readonly ChangedFile[],
  untrackedFiles: readonly string[],
): Promise<ChangedFile[]> {
  const deletedFiles = records.filter(({ status }) => status === 'deleted');
  const placeholderBlob = deletedFiles
    .map(({ previousVersions }) => previousVersions[0]?.blob)
    .find((blob) => blob !== undefined);
  const isMovePossible = untrackedFiles.length > 0 && placeholderBlob !== undefined;
  const recordsWithUntracked = isMovePossible
    ? await diffWithUntracked(repository, diffArgs, untrackedFiles, placeholderBlob)
    : [];
  const moves = recordsWithUntracked.filter(({ status }) => status === 'renamed');

  // After `git rm --cached`, a path is both deleted and untracked.
  const previousVersionsByPath = new Map(
    [...moves, ...deletedFiles].map(({ path: file, previousVersions }) => [file, previousVersions]),
  );
  const editedMovePaths = new Set(moves.filter(({ isEdited }) => isEdited === true).map((move) => move.path));
  const addedFiles = untrackedFiles.map((file): ChangedFile => {
    const previousVersions = previousVersionsByPath.get(file) ?? [];
    const status = classifyChange(file, previousVersions[0]?.path);
    return {
      path: file,
      status,
      hasContent: true,
      previousVersions,
      ...(editedMovePaths.has(file) && { isEdited: true }),
    };
  });

  const presentPaths = new Set(addedFiles.map(({ previousVersions }) => previousVersions[0]?.path));
  // In a sparse checkout, a changed file may be missing from the working tree.
  const preferWorkingTree = (file: ChangedFile): ChangedFile =>
    fs.existsSync(path.join(repository, file.path)) ? { ...file, blob: undefined } : file;
  const trackedFiles = records.filter(({ status, path: file }) => status !== 'deleted' || !presentPaths.has(file));
  return [...trackedFiles.map(preferWorkingTree), ...addedFiles];
}

/**
 * Returns a file's blob in each commit that uncommitted changes are compared with. The blob is undefined if the commit
 * doesn't have the file. Doesn't detect moves.
 */
export async function findCommittedBlobs(repository: string, file: string): Promise<(string | undefined)[]> {
  const findBlob = async (commit: string): Promise<string | undefined> =>
    /^100\d+ blob (\w+)\t/.exec(await readGit(repository, ['ls-tree', '-z', commit, ...toPathspec(file)]))?.[1];
  return Promise.all((await resolveBaselines(repository, {})).map(findBlob));
}

/** Keeps the files that differ from every baseline. During a merge, the other files come from one of the branches. */
function intersectDiffs([firstDiff = [], ...remainingDiffs]: readonly (readonly ChangedFile[])[]): ChangedFile[] {
  const indexByPath = (files: readonly ChangedFile[]) => new Map(files.map((file) => [file.path, file]));
  const otherDiffs = remainingDiffs.map(indexByPath);

  const files: ChangedFile[] = [];
  for (const file of indexByPath(firstDiff).values()) {
    const versions = otherDiffs.map((diff) => diff.get(file.path));
    if (!versions.every((version) => version !== undefined)) continue;
    files.push({ ...file, previousVersions: [file, ...versions].flatMap(({ previousVersions }) => previousVersions) });
  }
  return files;
}

/**
 * Lists the changed files. Diffs the whole repository, so that a file that was moved from another folder is recognized.
 * @param folder where to look for untracked files
 * @throws HubError if Git fails
 */
export async function listChangedFiles(
  repository: string,
  folder: string,
  selection: ChangeSelection,
): Promise<GitChanges> {
  const diffTarget = selection.commit ?? (selection.staged === true ? '--cached' : undefined);
  const [baselines, configArgs, untrackedFiles] = await Promise.all([
    resolveBaselines(repository, selection),
    selection.commit === undefined ? buildNoProgramArgs(repository) : [],
    diffTarget === undefined ? listRepositoryFiles(repository, folder, 'untracked') : [],
  ]);

  const diffAgainst = async (baseline: string): Promise<ChangedFile[]> => {
    const sides = diffTarget === undefined ? [baseline] : [baseline, diffTarget];
    const diffArgs = [...configArgs, ...RAW_DIFF, ...DIFF_OPTIONS, ...sides, '--'];
    const records = await detectModeOnlyChanges(
      repository,
      configArgs,
      parseRawDiff(await readGit(repository, diffArgs)),
    );
    if (diffTarget === undefined) return addUntrackedFiles(repository, diffArgs, records, untrackedFiles);
    const unmergedRecord = records.find(({ isUnmerged }) => isUnmerged);
    if (unmergedRecord === undefined) return records;
    throw new HubError(
      'config',
      `${unmergedRecord.path} has a merge conflict. Resolve and stage it, then check again.`,
    );
  };

  const readEmptyTree = async () => (await readGit(repository, ['hash-object', '-t', 'tree', '--stdin'])).trim();
  const trees = baselines.length > 0 ? baselines : [await readEmptyTree()];
  const diffs = await Promise.all(trees.map(diffAgainst)).catch(explainPartialClone(repository, baselines));
  return { baselines, files: intersectDiffs(diffs) };
}

export interface FileContent {
  /** The file's content, or only its beginning if the file exceeds the size limit. */
  readonly bytes: Buffer;
  readonly size: number;
}

/** Reads blobs in order through one Git process, keeping only one blob in memory at a time. */
export async function* readGitBlobs(
  repository: string,
  blobIds: readonly string[],
  maxBytes: number,
): AsyncGenerator<FileContent, void> {
  let header = '';
  let blob: { readonly size: number; readonly parts: Buffer[]; receivedBytes: number } | undefined;
  const input = blobIds.map((id) => `${id}\n`).join('');
  for await (let chunk of streamGit(repository, ['cat-file', '--batch', '--buffer'], { input })) {
    while (chunk.length > 0) {
      // Each blob starts with the line `<ID> blob <size>`, which may be split between chunks.
      if (blob === undefined) {
        const end = chunk.indexOf('\n');
        header += chunk.toString('latin1', 0, end === -1 ? undefined : end);
        if (end === -1) break;
        const [id, type, size] = header.split(' ');
        if (type !== 'blob')
          throw new HubError('config', `Git doesn't have the object ${id ?? ''}. Use a complete clone.`);
        blob = { size: Number(size), parts: [], receivedBytes: 0 };
        header = '';
        chunk = chunk.subarray(end + 1);
      }

      // Git prints a line feed after each blob's content.
      const part = chunk.subarray(0, blob.size + 1 - blob.receivedBytes);
      if (blob.receivedBytes < maxBytes) blob.parts.push(part);
      blob.receivedBytes += part.length;
      chunk = chunk.subarray(part.length);
      if (blob.receivedBytes <= blob.size) continue;
      yield { bytes: Buffer.concat(blob.parts).subarray(0, blob.size), size: blob.size };
      blob = undefined;
    }
  }
}
