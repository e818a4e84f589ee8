/** Reads a project's Git history: its files, when they were added or removed, and the repository's identity. */

import path from 'node:path';
import type { AskGit } from '../../base/ask-git';
import { type MissingFile, FileHistory } from '../../reading/review/missing-files';
import { sha256Hex } from '../files/sha256';
import { askAfresh } from './answers';
import { queryGit, PLAIN_LOG } from './query';
import { mayBeInRepository } from './repository';
import { readSnapshot } from './snapshot';
import { tryGit } from './stream';

const splitNonEmpty = (text: string, separator: string): readonly string[] =>
  text.split(separator).filter((part) => part !== '');

export const hasShallowHistory = async (root: string, askGit: AskGit = askAfresh): Promise<boolean> =>
  (await askGit(readSnapshot, root)).isShallow;

/** Returns the folder's path within the repository, with a trailing `/` unless it is empty. */
export const readFolderPrefix = async (root: string, askGit: AskGit = askAfresh): Promise<string> =>
  (await askGit(readSnapshot, root)).prefix;

/** Lists non-ignored files relative to `root`. Returns `undefined` if Git isn't installed or there is no repository. */
export async function listGitFiles(root: string): Promise<readonly string[] | undefined> {
  if (!mayBeInRepository(root)) return undefined;
  const args = ['ls-files', '--cached', '--others', '--exclude-standard', '-z'];
  const files = await queryGit(root, args).catch(() => undefined);
  return files === undefined ? undefined : [...new Set(splitNonEmpty(files, '\0'))];
}

const LIST_IGNORED = ['ls-files', '--others', '--ignored', '--exclude-standard', '--directory', '-z'];

/** Lists ignored paths relative to `root`. An ignored folder is listed with a trailing `/`, without its contents. */
export async function listIgnoredPaths(root: string): Promise<readonly string[]> {
  if (!mayBeInRepository(root)) return [];
  return splitNonEmpty(await queryGit(root, LIST_IGNORED).catch(() => ''), '\0');
}

/** Like {@link listIgnoredPaths}, but also lists the files that would be ignored if Git didn't track them. */
export async function listExcludedPaths(root: string): Promise<Record<'ignored' | 'tracked', readonly string[]>> {
  const records = splitNonEmpty(await queryGit(root, [...LIST_IGNORED, '--cached', '-t']).catch(() => ''), '\0');
  // Each path follows a letter and a space. An untracked one has `?` instead of the letter.
  const toPath = (record: string): string => record.slice('? '.length);
  return {
    ignored: records.filter((record) => record.startsWith('?')).map(toPath),
    tracked: records.filter((record) => !record.startsWith('?')).map(toPath),
  };
}

/**
 * Returns a pathspec for all files with this one's extension. Git then sees both sides of a rename, and is far faster
 * than with a pathspec for each file.
 */
const toExtensionPathspec = (file: string): string =>
  `:(top)*${(path.posix.extname(file) || path.posix.basename(file)).replaceAll(/[*?[\]\\]/g, String.raw`\$&`)}`;

/**
 * Returns each file's first commit date, following renames.
 * @param files `/`-separated paths relative to `root`
 */
export async function readFirstCommitDates(
  root: string,
  files: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const datesByFile = new Map<string, string>();
  try {
    const { isShallow, prefix } = await readSnapshot(root);
    if (isShallow) return datesByFile;

    const filesByHistoricalPath = new Map(files.map((file) => [`${prefix}${file}`, file]));
    const pathspecs = [...new Set(files.map(toExtensionPathspec))];
    const logOptions = ['--no-relative', '--name-status', '-M', '--diff-filter=AR', '--date=short', '--format=%x01%ad'];

    let day = '';
    for (const line of splitNonEmpty(await queryGit(root, [...PLAIN_LOG, ...logOptions, '--', ...pathspecs]), '\n')) {
      if (line.startsWith('\u0001')) day = line.slice(1);
      const [, oldPath, newPath] = line.split('\t');
      const file = filesByHistoricalPath.get(newPath ?? oldPath ?? '');
      if (file === undefined || oldPath === undefined) continue;
      // The log lists the newest commit first, so the value that remains at the end is the earliest commit's date.
      datesByFile.set(file, day);
      filesByHistoricalPath.set(oldPath, file);
    }
  } catch {
    // The dates are unknown without Git.
  }
  return datesByFile;
}

export interface LastCommit {
  readonly hash: string;
  /** The commit time in epoch milliseconds. */
  readonly timeMs: number;
}

/**
 * Finds the last commit that brought a change to the current branch. For a merged change, that is the merge commit.
 * @param files pathspecs. Defaults to all files.
 * @throws HubError `config` if Git isn't installed, or there is no repository or commit
 */
export async function readLastCommit(root: string, files: readonly string[] = []): Promise<LastCommit | undefined> {
  const log = await queryGit(root, [...PLAIN_LOG, '-1', '--first-parent', '--format=%H %ct', 'HEAD', '--', ...files]);
  const [, hash, seconds] = /^(\w+) (\d+)/.exec(log) ?? [];
  return hash === undefined ? undefined : { hash, timeMs: Number(seconds) * 1_000 };
}

export interface DatedCommit {
  readonly hash: string;
  /** The first one. A shallow clone's oldest commit has none, like the first commit of all. */
  readonly parent: string | undefined;
  /** In epoch milliseconds. */
  readonly committedAtMs: number;
  /** Like `committedAtMs`, but a rebase doesn't change it. */
  readonly writtenAtMs: number;
}

/**
 * Lists commits, or none if Git fails.
 * @param revisions revisions and options in `git log` syntax
 */
export async function listDatedCommits(
  root: string,
  revisions: readonly string[],
  pathspecs: readonly string[] = [],
): Promise<DatedCommit[]> {
  const log = await tryGit(root, [
    ...PLAIN_LOG,
    '--no-patch',
    '--format=%H %ct %at %P',
    ...revisions,
    '--',
    ...pathspecs,
  ]);
  return splitNonEmpty(log ?? '', '\n').map((line) => {
    const [hash = '', committedAt, authoredAt, parent = ''] = line.split(' ');
    const committedAtMs = Number(committedAt) * 1_000;
    const writtenAtMs = Math.min(committedAtMs, Number(authoredAt) * 1_000);
    return { hash, parent: parent === '' ? undefined : parent, committedAtMs, writtenAtMs };
  });
}

/** The maximum number of commits to read. The limit keeps repositories with long histories from being slow. */
const MAX_COMMITS = 20_000;

/**
 * Returns a project's current and removed files.
 * @param revisions revisions in `git log` syntax
 * @throws HubError `config` if Git isn't installed or there is no commit
 */
export const readFileHistory = (cwd: string, revisions: readonly string[]): Promise<FileHistory> =>
  findRemovedFiles(cwd, [...PLAIN_LOG, `--max-count=${MAX_COMMITS}`, '--format=%x01%cs %ct', ...revisions]);

/** Matches a commit's date and time, or one of its files: `D` or `R`, a path and, for a rename, the new path. */
const REMOVAL_LOG_LINE = /^(?:\u0001(\S+) (\d+)|([DR])\d*\t([^\t\n]+)(?:\t(.+))?)$/gm;

/**
 * Finds deleted and renamed files.
 * @param args arguments for `git log`, or for `git diff` from `buildDiffArgs`
 */
export async function findRemovedFiles(cwd: string, args: readonly string[]): Promise<FileHistory> {
  const readLog = (renameOption: string) =>
    queryGit(cwd, [...args, '--diff-filter=DR', renameOption, '--name-status', '--']);
  // A partial clone lacks old blobs, so fall back to detecting only exact renames.
  const log = await readLog('-M').catch(() => readLog('-M100%'));

  const removedFiles: MissingFile[] = [];
  let day = '';
  let timeMs = Date.now();
  for (const [, date, seconds, kind = '', file = '', newPath] of log.matchAll(REMOVAL_LOG_LINE)) {
    if (date !== undefined) {
      day = date;
      timeMs = Number(seconds) * 1_000;
      continue;
    }
    const removedFile = { path: file, day, removedAtMs: timeMs };
    removedFiles.push(kind === 'R' && newPath !== undefined ? { ...removedFile, newPath } : removedFile);
  }
  if (removedFiles.length === 0) return new FileHistory([], []);

  const listArgs = ['ls-files', '-z', '--full-name', '--exclude-standard'];
  const deletedFiles = new Set((await queryGit(cwd, [...listArgs, '--deleted', ':/'])).split('\0'));
  const listedFiles = (await queryGit(cwd, [...listArgs, '--cached', '--others', ':/'])).split('\0');

  // If a removed file is now ignored, it was only untracked, not deleted. `git check-ignore` fails if none of the files
  // are ignored.
  const pathspecInput = removedFiles.map((file) => `:/${file.path}\0`).join('');
  const ignoredOutput = await queryGit(cwd, ['check-ignore', '--no-index', '--stdin', '-z'], pathspecInput).catch(
    () => '',
  );

  const currentFiles = listedFiles.filter((file) => !deletedFiles.has(file));
  return new FileHistory(
    [...currentFiles, ...splitNonEmpty(ignoredOutput, '\0').map((file) => file.slice(':/'.length))],
    removedFiles,
  );
}

export interface FileVersion {
  /** The path relative to the project's root, with `/` separators. */
  readonly file: string;
  readonly commit: string;
  readonly blob: string;
  /** The commit time in epoch milliseconds. */
  readonly timeMs: number;
}

/**
 * Lists the committed versions of all files in a folder, newest first, with a single Git command.
 * @param refs revisions in `git log` syntax. Defaults to the current branch.
 * @throws HubError `config`
 */
export async function listFileVersions(
  root: string,
  folder: string,
  refs: readonly string[] = [],
): Promise<readonly FileVersion[]> {
  // With `-c`, a merge lists only the files that differ from all of its parents, such as resolved conflicts.
  const logOptions = ['--raw', '-c', '--root', '--no-abbrev', '--no-renames', '--no-follow', '--no-relative', '-z'];
  const log = await queryGit(root, [...PLAIN_LOG, ...refs, ...logOptions, '--format=%x01%H %ct', '--', folder]);

  const versions: FileVersion[] = [];
  for (const record of log.split('\u0001')) {
    const [, commit = '', seconds] = /^(\w+) (\d+)/.exec(record) ?? [];
    // The last object ID before the status letters is the file's new content. It's all zeros for a deleted file.
    for (const [, blob = '', name = ''] of record.matchAll(/ ([\da-f]+) [A-Z]+\0([^\0]+)/g)) {
      if (/^0+$/.test(blob)) continue;
      const file = name.slice(name.lastIndexOf(`${folder}/`));
      versions.push({ file, commit, blob, timeMs: Number(seconds) * 1_000 });
    }
  }
  return versions;
}

/** Lists the IDs that a repository has had, one for each root commit. A shallow clone has none. */
export async function listRepositoryIds(
  root: string,
  folderPrefix?: string,
  askGit: AskGit = askAfresh,
): Promise<readonly string[]> {
  try {
    const { isShallow, head, prefix } = await askGit(readSnapshot, root);
    if (isShallow || head === undefined) return [];
    const rootCommits = (await askGit(queryGit, root, ['rev-list', '--max-parents=0', head])).trim().split('\n');
    return rootCommits.map((commit) => sha256Hex(`${commit} ${folderPrefix ?? prefix}`).slice(0, 16));
  } catch {
    return [];
  }
}

/**
 * Returns an ID that is the same in every clone, so that the hub can detect when two different repositories use the
 * same project name.
 */
export const readRepositoryId = async (root: string, askGit?: AskGit): Promise<string | undefined> =>
  (await listRepositoryIds(root, undefined, askGit)).at(-1);

/** Returns a commit's time in epoch milliseconds, or NaN if Git fails. */
export const readCommitTime = async (cwd: string, commit: string): Promise<number> =>
  1_000 * Number(await tryGit(cwd, [...PLAIN_LOG, '-1', '--format=%ct', commit, '--']));
