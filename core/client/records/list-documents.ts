/**
 * Lists the files of a working tree that may be decision records or guides, or settings about them.
 *
 * Walking a large tree is slow, so the list is saved between commands. A folder's modification time changes when a file
 * is added or removed, so checking the saved list takes one `lstat` for each folder, and no Git command.
 */

import fs from 'node:fs';
import path from 'node:path';
import { onHubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import { getFolderPrefix } from '../../base/parent-folder';
import { isPage } from '../../documents/guides/page-names';
import { isRecordSetting, isRecordCandidate, isUnreadableDocument } from '../../documents/records/paths';
import { walkUp, isDirectory } from '../../machine/files/folders';
import { type Env, userHome } from '../../machine/files/platform';
import { readRegularFile } from '../../machine/files/regular-file';
import { sha256Hex } from '../../machine/files/sha256';
import { readExcludesFile } from '../../machine/git/config';
import { listExcludedPaths } from '../../machine/git/file-history';
import { isGitEnabled } from '../../machine/git/process';
import { findGitCommonDir, findGitDir, findRepositoryRoot } from '../../machine/git/repository';
import { CONTEXT_DIR, type ProjectPaths } from '../project/project-directory';
import { IndexPart } from '../state/index-folder';
import { digestFile, readStamp, refreshStamps, type WatchedPath } from './watched-paths';

export interface DocumentList {
  /** Relative to the project, with `/` separators. Ignored files and nested projects are left out. */
  readonly files: readonly string[];
  /** Each name has a trailing slash, except for the root's, which is empty. */
  readonly folders: readonly WatchedPath[];
  /** If this is false, no file needs to be read. */
  readonly mayHaveRecords: boolean;
  readonly unreadableFolders: readonly string[];
}

interface SavedList extends DocumentList {
  /** The files that say what Git ignores. */
  readonly ignoreFiles: readonly string[];
  readonly ignoreDigest: string;
  /** Whether an ignore rule matches a possible document, so that it matters which files Git tracks. */
  readonly dependsOnIndex?: boolean;
}

const SAVED_LISTS = new IndexPart<SavedList>('documents');

const PROJECT_MARKERS = ['.git', CONTEXT_DIR];
const SKIPPED_FOLDERS = new Set([...PROJECT_MARKERS, 'node_modules']);
/** Without Git, nothing says which folders contain dependencies or other projects. */
const MAX_DEPTH_WITHOUT_GIT = 4;
const MAX_DEPTH_IN_HOME = 2;
/** A smaller tree is quick to list, so it isn't worth creating the user's ctx folder to cache it. */
const MIN_SLOW_FOLDERS = 50;

const isListed = (name: string): boolean => isPage(name) || isUnreadableDocument(name) || isRecordSetting(name);
const isSearchedFolder = (name: string): boolean => name.endsWith('/') && !SKIPPED_FOLDERS.has(name.slice(0, -1));

/**
 * Lists the names that matter, with a slash after a folder's.
 * @returns undefined if the folder can't be read
 */
function readNames(dir: string): string[] | undefined {
  try {
    return fs
      .readdirSync(dir, { withFileTypes: true })
      .filter((item) => item.isDirectory() || isListed(item.name) || item.name.startsWith('.git'))
      .map((item) => (item.isDirectory() ? `${item.name}/` : item.name))
      .sort();
  } catch {
    return undefined;
  }
}

/** A folder's digest is its list of names, so an unchanged folder is never read again. */
const digestNames = (names: readonly string[] | undefined): string => JSON.stringify(names ?? null);

const parseDigest = (digest: string): string[] | undefined => (JSON.parse(digest) as string[] | null) ?? undefined;

/**
 * Returns a hash that changes when Git's ignore rules may have.
 * @param dependsOnIndex includes the size of Git's index, because adding a file to Git also stops it from being ignored
 */
function digestIgnoreRules(root: string, ignoreFiles: readonly string[], dependsOnIndex = true): string {
  const repository = findRepositoryRoot(root);
  const indexFile = dependsOnIndex && repository !== undefined ? path.join(findGitDir(repository), 'index') : undefined;
  const indexSize = indexFile && fs.statSync(indexFile, { throwIfNoEntry: false })?.size;
  return sha256Hex([repository, isGitEnabled(), indexSize, ...ignoreFiles.map((file) => digestFile(file))].join());
}

/** Lists the files that affect what Git ignores, apart from the `.gitignore` files in the project's own folders. */
async function listOuterIgnoreFiles(root: string, repository: string, env: Env): Promise<string[]> {
  const configDir = path.join((env['XDG_CONFIG_HOME'] ?? '') || path.join(userHome(env), '.config'), 'git');
  const userFile = await readExcludesFile(root);
  const parentsInRepository = [...walkUp(root)].slice(1).filter((dir) => dir.length >= repository.length);
  return [
    ...parentsInRepository.map((dir) => path.join(dir, '.gitignore')),
    ...['config', 'info/exclude'].map((name) => path.join(findGitCommonDir(repository), name)),
    path.join(userHome(env), '.gitconfig'),
    path.join(configDir, 'config'),
    userFile ? path.resolve(repository, userFile) : path.join(configDir, 'ignore'),
  ];
}

/** Whether the search could list a file, or enter a folder whose path ends with a slash. */
function isSearchedPath(file: string): boolean {
  const names = file.split('/');
  if (names.some((name) => SKIPPED_FOLDERS.has(name))) return false;
  return file.endsWith('/') || isListed(names.at(-1) ?? '');
}

interface IgnoredPaths {
  readonly ignored: ReadonlySet<string>;
  readonly dependsOnIndex: boolean;
}

const NOTHING_IGNORED: IgnoredPaths = { ignored: new Set(), dependsOnIndex: false };

/**
 * Lists the paths that Git ignores. Git also lists a folder that merely has only ignored files so far, followed by
 * those files. Such a folder is dropped here, because a record may still be added to it.
 */
async function readIgnoredPaths(root: string): Promise<IgnoredPaths> {
  const { ignored, tracked } = await listExcludedPaths(root);
  const isFollowedByContents = (name: string, index: number): boolean =>
    name.endsWith('/') && ignored[index + 1]?.startsWith(name) === true;
  return {
    ignored: new Set(ignored.filter((name, index) => !isFollowedByContents(name, index))),
    dependsOnIndex: ignored.some(isSearchedPath) || tracked.some(isSearchedPath),
  };
}

/** Walks the project's folders. It reuses the saved names of each folder that hasn't been modified since. */
async function searchTree(root: string, env: Env, saved: SavedList | undefined): Promise<SavedList> {
  const savedFolders = new Map(saved?.folders.map((watched) => [watched[0], watched]));
  const isHome = root === path.resolve(userHome(env));
  const repository = isHome ? undefined : findRepositoryRoot(root);
  const hasCandidates = readNames(root)?.some((name) => isListed(name) || isSearchedFolder(name)) === true;
  const [{ ignored, dependsOnIndex }, ignoreFiles] =
    repository === undefined || !hasCandidates
      ? [NOTHING_IGNORED, [] as string[]]
      : await Promise.all([readIgnoredPaths(root), listOuterIgnoreFiles(root, repository, env)]);

  const files: string[] = [];
  const unreadableFolders: string[] = [];
  const folders: WatchedPath[] = [];
  const visit = (folder: string, depthLeft: number): void => {
    // Read the folder's names, or take them from the saved list.
    const dir = `${root}/${folder}`;
    const stamp = readStamp(dir);
    const [, savedStamp, digest = ''] = savedFolders.get(folder) ?? [];
    const isUnchanged = stamp !== '' && stamp === savedStamp;
    const names = isUnchanged ? parseDigest(digest) : readNames(dir);
    folders.push([folder, stamp, digestNames(names)]);
    if (names === undefined) unreadableFolders.push(folder);

    const isOtherProject = folder !== '' && names?.some((name) => PROJECT_MARKERS.includes(name.replace('/', '')));
    if (isOtherProject) return;

    // Collect its documents, and descend into its subfolders.
    for (const name of names ?? []) {
      if (name === '.gitignore') ignoreFiles.push(dir + name);
      if (ignored.has(folder + name)) continue;
      if (isListed(name)) files.push(folder + name);
      else if (isSearchedFolder(name) && depthLeft > 0) visit(folder + name, depthLeft - 1);
    }
  };

  const maxDepth = repository === undefined ? MAX_DEPTH_WITHOUT_GIT : Infinity;
  visit('', isHome ? MAX_DEPTH_IN_HOME : maxDepth);

  const mayHaveRecords =
    unreadableFolders.length > 0 || files.some((file) => isRecordCandidate(file) || isRecordSetting(file));
  return {
    files,
    mayHaveRecords,
    unreadableFolders,
    folders,
    ignoreFiles,
    ignoreDigest: digestIgnoreRules(root, ignoreFiles, dependsOnIndex),
    dependsOnIndex,
  };
}

/** Returns the saved list if it is still correct. Otherwise, it searches the tree again and saves the result. */
async function updateList(paths: ProjectPaths, env: Env): Promise<DocumentList> {
  const { root } = paths;
  const saved = SAVED_LISTS.read(paths, env);
  const hasSameRules =
    saved !== undefined && saved.ignoreDigest === digestIgnoreRules(root, saved.ignoreFiles, saved.dependsOnIndex);
  // This is the saved array itself if nothing has changed, a copy if only folders' times have, and otherwise undefined.
  const folders = hasSameRules ? refreshStamps(root, saved.folders, (dir) => digestNames(readNames(dir))) : undefined;
  if (saved !== undefined && folders === saved.folders) return saved;

  const list = saved && folders ? { ...saved, folders } : await searchTree(root, env, saved);
  await SAVED_LISTS.write(paths, env, list, list.folders.length >= MIN_SLOW_FOLDERS);
  return list;
}

export async function listDocuments(paths: ProjectPaths, env: Env): Promise<DocumentList> {
  const list = await updateList(paths, env);
  const settings = `${CONTEXT_DIR}/project.yml`;
  const { bytes } = (await readRegularFile(path.join(paths.root, settings)).catch(onHubError(() => undefined))) ?? {};
  // The settings matter only if they name a folder of records, which few do. This quick test can't read UTF-16, so it
  // lets any file with a zero byte pass.
  const mayNameFolder = /record|decision|\0/i.test(bytes?.toString() ?? '');
  return mayNameFolder ? { ...list, mayHaveRecords: true, files: [settings, ...list.files] } : list;
}

/** Creates a test for whether the project has any file or folder. An ignored folder isn't in other clones. */
export function createPathTest(root: string, { folders }: DocumentList): (file: string) => boolean {
  const getFolders = lazy(() => new Set(folders.map(([name]) => name)));
  return (file) => {
    if (getFolders().has(`${file}/`)) return true;
    const parentFolder = getFolderPrefix(file);
    return getFolders().has(parentFolder) && fs.existsSync(`${root}/${file}`) && !isDirectory(`${root}/${file}`);
  };
}
