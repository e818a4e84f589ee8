/** Finds a project and computes the paths of its files, without reading or writing them. */

import path from 'node:path';
import { HubError } from '../../base/errors';
import { isDirectory, walkUp } from '../../machine/files/folders';
import { findNamingRoot, findRepositoryRoot, isRepositoryRoot } from '../../machine/git/repository';
import { transliterate } from '../../machine/lookup/typed-names';
import { ENTRY_TYPES, toProjectName, type EntryType } from '../../model/entry/entry';
import { mapEntryTypes, getTypeInfo } from '../../model/entry/entry-types';

export const CONTEXT_DIR = '.context';

/** The project paths that are the same for all users. */
export interface ProjectPaths {
  readonly root: string;
  readonly contextDir: string;
  /** The main file of each entry type, such as `DECISIONS.md`. Entries can also be in {@link entryFolders}. */
  readonly files: Readonly<Record<EntryType, string>>;
  /** The parent of {@link entryFolders}. See `entry-files.ts`. */
  readonly entriesDir: string;
  /** The folder for each type's entries that have their own file. */
  readonly entryFolders: Readonly<Record<EntryType, string>>;
  /** The folder that contains one subfolder per user and is ignored by Git. See `hub-folder.ts`. */
  readonly hubDir: string;
  /** The lock that is held while a `.context` file is read, modified and written back. */
  readonly filesLock: string;
}

export function projectPaths(root: string): ProjectPaths {
  const contextDir = path.join(root, CONTEXT_DIR);
  const hubDir = path.join(contextDir, 'hub');
  const files = mapEntryTypes((type) => path.join(contextDir, getTypeInfo(type).file));
  const entriesDir = path.join(contextDir, 'entries');
  const entryFolders = mapEntryTypes((type) => path.join(entriesDir, getTypeInfo(type).plural.toLowerCase()));
  return { root, contextDir, files, entriesDir, entryFolders, hubDir, filesLock: path.join(hubDir, '.files.lock') };
}

/**
 * Whether a file in one of the entry folders contains entries: any `.md` file but a README or a hidden file. Hidden
 * files are editors' lock files and the like.
 */
export const isEntryFileName = (name: string): boolean => /^(?!\.|readme\.md$).*\.md$/i.test(name);

/** Whether a file directly in `.context` is a type's main file. Letter case doesn't matter, as on macOS and Windows. */
export const isMainFileName = (name: string, type: EntryType): boolean =>
  name.toLowerCase() === getTypeInfo(type).file.toLowerCase();

export const isMainFile = ({ contextDir }: ProjectPaths, type: EntryType, file: string): boolean =>
  path.dirname(file) === contextDir && isMainFileName(path.basename(file), type);

export const isTextFileName = (name: string): boolean =>
  isEntryFileName(name) || /^[^.].*\.(markdown|mdx|txt)$/i.test(name);

/**
 * Whether a file could have entries that ctx doesn't read.
 * @param file such as `.context/notes/a.md`
 */
export function mayBeStrayFile(file: string): boolean {
  const { dir, base } = path.posix.parse(file);
  return isTextFileName(base) && !(dir === CONTEXT_DIR && ENTRY_TYPES.some((type) => isMainFileName(base, type)));
}

const endsSearch = (dir: string, home: string): boolean => dir === path.resolve(home) || isRepositoryRoot(dir);

/** Finds the nearest folder that contains `.context`. The search stops at the repository root or home folder. */
export function findProject(cwd: string, home: string): ProjectPaths | undefined {
  for (const dir of walkUp(path.resolve(cwd))) {
    if (isDirectory(path.join(dir, CONTEXT_DIR))) return projectPaths(dir);
    if (endsSearch(dir, home)) return undefined;
  }
  return undefined;
}

const findOuterProject = (cwd: string): string | undefined =>
  [...walkUp(path.resolve(cwd))].find((dir) => isDirectory(path.join(dir, CONTEXT_DIR)));

/**
 * Says where {@link findProject} has looked in vain, to follow "No .context folder". A parent may have one after all, if
 * the search has stopped at a submodule or another nested repository.
 */
export function describeSearchedFolders(cwd: string, home: string): string {
  const outerRoot = findOuterProject(cwd);
  const lastFolder = [...walkUp(path.resolve(cwd))].find((dir) => endsSearch(dir, home));
  if (outerRoot === undefined || lastFolder === undefined) return `in ${cwd} or its parents`;
  const kind = isRepositoryRoot(lastFolder) ? 'a Git repository of its own' : 'your home folder';
  return `in ${cwd}. The search stops at ${lastFolder}, which is ${kind}, so it doesn't reach the project in ${outerRoot}`;
}

/** @param needsHub whether the user wants to share, which takes a connection too */
export function requireProject(cwd: string, home: string, needsHub = false): ProjectPaths {
  const project = findProject(cwd, home);
  if (project !== undefined) return project;
  const initCommand = needsHub ? 'ctx init --share' : 'ctx init';
  const advice =
    findOuterProject(cwd) === undefined
      ? `Run "${initCommand}" in the project first.`
      : `Run ctx there, or run "${initCommand}" to start a project here.`;
  throw new HubError('config', `No ${CONTEXT_DIR} folder ${describeSearchedFolders(cwd, home)}. ${advice}`);
}

/** Where `ctx init` creates a project: the root of the repository that contains `cwd`, or `cwd` itself. */
export const chooseProjectRoot = (cwd: string): string => findRepositoryRoot(cwd) ?? path.resolve(cwd);

/** Returns the default project name, which other projects see as an entry's origin. */
export const getDefaultProjectName = (root: string): string =>
  toProjectName(transliterate(path.basename(findNamingRoot(path.resolve(root)))));
