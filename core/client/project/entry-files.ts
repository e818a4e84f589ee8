/**
 * The one-file-per-entry layout: `.context/entries/decisions/`, `.context/entries/tasks/` and so on. Git hosts run no
 * merge drivers, so two pull requests that add entries merge cleanly only if they write to different files.
 */

import fs from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import type { AskGit } from '../../base/ask-git';
import { decodeTextFile } from '../../base/decode';
import { findStrayFiles, isKeptFolder } from '../../integrations/import/stray-entries';
import { getErrno, toFileError, withFileErrors } from '../../machine/files/file-errors';
import { ctxHome, type Env, PRIVATE_FILE_MODE } from '../../machine/files/platform';
import { listDirectory } from '../../machine/files/regular-file';
import { sha256Hex } from '../../machine/files/sha256';
import { listRemoteUrls } from '../../machine/git/config';
import { parseRemoteUrl } from '../../machine/git/remote-url';
import { findRepositoryRoot } from '../../machine/git/repository';
import type { EntryInput } from '../../model/context-files/model';
import { ENTRY_TYPES, sanitizeName, type EntryType } from '../../model/entry/entry';
import { RULES_DIR } from '../../rules/formats/model';
import { rejectLinkedFolder } from './hub-directory';
import { CONTEXT_DIR, isEntryFileName, isTextFileName, mayBeStrayFile, type ProjectPaths } from './project-directory';

const README = `# Entries

While this file exists, ctx writes each new entry to its own file in this folder, so pull requests that add entries
don't conflict. ctx also reads any entries in the Markdown files one level up, such as DECISIONS.md.
`;

/**
 * The README's existence turns this layout on. That way the choice is committed, and explains itself to anyone who
 * finds the folder.
 */
const getReadmePath = ({ entriesDir }: ProjectPaths): string => path.join(entriesDir, 'README.md');

export const usesOneFilePerEntry = (paths: ProjectPaths): boolean => fs.existsSync(getReadmePath(paths));

/**
 * Makes the project write new entries to their own files.
 * @returns the files that were created
 */
export async function enableOneFilePerEntry(paths: ProjectPaths): Promise<readonly string[]> {
  if (usesOneFilePerEntry(paths)) return [];
  const readmePath = getReadmePath(paths);
  try {
    rejectLinkedFolder(paths.entriesDir);
    await fsp.mkdir(paths.entriesDir, { recursive: true });
    await fsp.writeFile(readmePath, README, { flag: 'wx', flush: true });
  } catch (error) {
    throw toFileError(error, 'create', readmePath);
  }
  return [readmePath];
}

/** Whether the project has any of `DECISIONS.md`, `LEARNINGS.md`, `CONVENTIONS.md` and `TASKS.md`. */
export const hasMainFiles = (paths: ProjectPaths): boolean =>
  ENTRY_TYPES.some((type) => fs.existsSync(findMainFile(paths, type)));

/**
 * Lists a file or folder as it is spelled on disk, or else the one that would be created. On Linux, there can be
 * several. The usual spelling comes first.
 */
function listSpellings(usualPath: string): readonly string[] {
  const { dir, base } = path.parse(usualPath);
  const names = listDirectory(dir).filter((name) => name.toLowerCase() === base.toLowerCase());
  if (names.length === 0) return [usualPath];
  const spellings = names.toSorted().map((name) => path.join(dir, name));
  return spellings.includes(usualPath) ? [...new Set([usualPath, ...spellings])] : spellings;
}

export const listMainFiles = ({ files }: ProjectPaths, type: EntryType): readonly string[] =>
  listSpellings(files[type]);

export const listEntriesDirs = ({ entriesDir }: ProjectPaths): readonly string[] => listSpellings(entriesDir);

export const listEntryFolders = (paths: ProjectPaths, type: EntryType): readonly string[] =>
  listEntriesDirs(paths).flatMap((dir) => listSpellings(path.join(dir, path.basename(paths.entryFolders[type]))));

/** Returns the main file that gets a type's new entries. */
export const findMainFile = (paths: ProjectPaths, type: EntryType): string =>
  listMainFiles(paths, type)[0] ?? paths.files[type];

/**
 * Whether a project has no layout yet, and will get this one. A repository with a remote has pull requests, and the
 * first two that add an entry to the same file would conflict.
 */
export async function startsWithOneFilePerEntry(paths: ProjectPaths): Promise<boolean> {
  if (hasMainFiles(paths) || fs.existsSync(paths.entriesDir)) return false;
  // The folder of a new project in a monorepo may not exist yet.
  const repository = findRepositoryRoot(paths.root);
  return repository !== undefined && (await listRemoteUrls(repository)).length > 0;
}

/** To Git, a URL without a colon is a local path, even if it looks like a host's name. */
const isNetworkUrl = (url: string): boolean => url.includes(':') && parseRemoteUrl(url) !== undefined;

/** Returns advice to use this layout if the project doesn't yet, and has a remote on the network. */
export async function suggestOneFilePerEntry(paths: ProjectPaths, askGit?: AskGit): Promise<string | undefined> {
  if (usesOneFilePerEntry(paths) || !(await listRemoteUrls(paths.root, askGit)).some(isNetworkUrl)) return undefined;
  return (
    'On a code host such as GitHub, two pull requests that each add an entry conflict.\n' +
    'To avoid that, run "ctx init --one-file-per-entry".'
  );
}

export const ONE_FILE_OFFER =
  'When two pull requests each add a decision, your code host reports a conflict. One file per entry avoids that.';

/** Whether to offer this layout along with an invitation. A user gets the offer only once. */
export async function takeOneFileOffer(paths: ProjectPaths, env: Env): Promise<boolean> {
  if (usesOneFilePerEntry(paths)) return false;
  try {
    await fsp.mkdir(ctxHome(env), { recursive: true, mode: 0o700 });
    await fsp.writeFile(ctxHome(env, 'one-file-offered'), '', { flag: 'wx', mode: PRIVATE_FILE_MODE });
    return true;
  } catch {
    return false; // Either the offer was made, or it couldn't be remembered and would come with every invitation.
  }
}

function readFolder(folder: string): readonly fs.Dirent[] {
  try {
    return fs.readdirSync(folder, { withFileTypes: true });
  } catch (error) {
    // Any other error must stop the command, or entries that can't be read would look deleted.
    if (getErrno(error) === 'ENOENT') return [];
    throw toFileError(error, 'read', folder);
  }
}

function listFiles(folder: string, isListed: (name: string) => boolean): string[] {
  const files: string[] = [];
  for (const dirent of readFolder(folder)) {
    // Both parts are normalized, and `path.join` would take longer than reading a folder with thousands of entries.
    const file = folder + path.sep + dirent.name;
    if (!dirent.isDirectory()) {
      if (isListed(dirent.name)) files.push(file);
    } else if (!dirent.name.startsWith('.')) {
      for (const nestedFile of listFiles(file, isListed)) files.push(nestedFile);
    }
  }
  return files;
}

/**
 * Lists a type's entry files in name order, which is oldest first. Includes subfolders, so people can organize them.
 * @throws HubError if the folder is a symbolic link or can't be read
 */
export function listEntryFiles(paths: ProjectPaths, type: EntryType): readonly string[] {
  const listFolderFiles = (folder: string): readonly string[] => {
    withFileErrors('read', folder, () => [path.dirname(folder), folder].forEach(rejectLinkedFolder));
    return listFiles(folder, isEntryFileName);
  };
  return listEntryFolders(paths, type).flatMap(listFolderFiles).sort();
}

/** Other tools keep their files in `.context` too, so one that can't be read must not stop the command. */
function tryReading<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** @param folder a path in the project, such as `.context/notes`. Links aren't followed. */
function listStrayCandidates(root: string, folder: string): readonly string[] {
  const dirents = tryReading(() => readFolder(path.join(root, folder))) ?? [];
  // If the file system ignores case, `Rules` is the rule folder.
  const isRuleFolder = (file: string): boolean =>
    file.toLowerCase() === RULES_DIR &&
    dirents.every(({ name }) => `${folder}/${name}` !== RULES_DIR) &&
    fs.existsSync(path.join(root, RULES_DIR));

  return dirents.flatMap((dirent) => {
    const file = `${folder}/${dirent.name}`;
    if (dirent.isDirectory()) return isKeptFolder(file) || isRuleFolder(file) ? [] : listStrayCandidates(root, file);
    return dirent.isFile() && mayBeStrayFile(file) ? [file] : [];
  });
}

function readTexts(root: string, files: readonly string[], maxBytes: number): ReadonlyMap<string, string> {
  const texts = new Map<string, string>();
  for (const file of files) {
    const fullPath = path.join(root, file);
    const stats = tryReading(() => fs.statSync(fullPath));
    if (stats?.isFile() !== true || stats.size > maxBytes) continue;
    texts.set(file, tryReading(() => decodeTextFile(fs.readFileSync(fullPath))) ?? '');
  }
  return texts;
}

/** Warns about a file such as `learning.md`. */
async function describeStrayFiles({ root }: ProjectPaths): Promise<readonly string[]> {
  const candidates = listStrayCandidates(root, CONTEXT_DIR);
  const strayFiles = await findStrayFiles(candidates, (files, maxBytes) =>
    Promise.resolve(readTexts(root, files, maxBytes)),
  );
  return strayFiles.map(({ file, advice }) => `${path.join(root, file)} ${advice}`);
}

/** Returns a warning for each file in `.context` that looks like an entry file or a rule, but isn't read. */
export async function describeUnreadEntryFiles(paths: ProjectPaths): Promise<readonly string[]> {
  const entriesDirs = listEntriesDirs(paths);
  for (const dir of entriesDirs) withFileErrors('read', dir, () => rejectLinkedFolder(dir));
  const entryFolders = ENTRY_TYPES.flatMap((type) => listEntryFolders(paths, type));
  const isEntryFile = (file: string): boolean =>
    isEntryFileName(path.basename(file)) && entryFolders.some((folder) => file.startsWith(folder + path.sep));
  const folderList = ENTRY_TYPES.map((type) => path.basename(paths.entryFolders[type])).join(', ');
  const messages = entriesDirs
    .flatMap((dir) => listFiles(dir, isTextFileName))
    .filter((file) => !isEntryFile(file))
    .map((file) => `${file} is not read. An entry file must end in .md and be in one of these folders: ${folderList}.`);
  return [...(await describeStrayFiles(paths)), ...messages];
}

/** Keeps paths well below the Windows limit of 260 characters. */
const MAX_SLUG_LENGTH = 40;

type GetEntryFile = (input: Pick<EntryInput, 'type' | 'id' | 'date' | 'title'>) => string;

/**
 * Returns the function that names a new entry's own file. A hash of the ID keeps entries with the same time and title
 * apart. A title with a secret is left out, because the name would keep it after the title is corrected.
 */
export async function loadEntryFileNamer(paths: ProjectPaths): Promise<GetEntryFile> {
  // Commands that only read don't need the scanner.
  const { findSecret } = await import('../../model/protocol/secret-scanner');
  return ({ type, id, date, title }) => {
    const slug = findSecret(title) === undefined ? sanitizeName(title, MAX_SLUG_LENGTH) : '';
    const parts = [date, slug, sha256Hex(id).slice(0, 6)];
    return path.join(paths.entryFolders[type], `${parts.filter((part) => part !== '').join('-')}.md`);
  };
}
