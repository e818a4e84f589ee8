/** Finds the files for `ctx import`: those passed as arguments, or those in well-known locations. */

import fs from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import type { AskGit } from '../../core/base/ask-git';
import { HubError } from '../../core/base/errors';
import { readContextFile } from '../../core/client/project/context-file';
import { listMainFiles } from '../../core/client/project/entry-files';
import type { ImportHistory } from '../../core/client/project/import-history';
import { listNewAdrs } from '../../core/client/project/new-records';
import { isMainFile, type ProjectPaths } from '../../core/client/project/project-directory';
import { listFilesRecursively, listSearchedFiles, searchFolder } from '../../core/client/project/searched-files';
import { readOnDemand, readRecordBytes } from '../../core/client/records/record-bytes';
import { followTextLinks } from '../../core/client/rules/instruction-source';
import {
  getAgentRuleFolder,
  isAgentInstructions,
  isGuidelineFile,
  isUnsupportedFormat,
  isImportable,
} from '../../core/documents/records/formats/source-locations';
import { listPrivatePlaces } from '../../core/documents/records/private-pages';
import { readRecords } from '../../core/documents/records/read-records';
import { isDefaultLocation } from '../../core/integrations/import/default-locations';
import { rethrowFileError } from '../../core/machine/files/file-errors';
import { listDirectory } from '../../core/machine/files/regular-file';
import { toRelativePath } from '../../core/machine/files/relative-path';
import { listIgnoredPaths } from '../../core/machine/git/file-history';
import { PROJECT_FILE } from '../../core/machine/git/project-settings';
import { findHiddenTextProblems } from '../../core/model/context-files/diagnose';
import { compareStrings } from '../../core/model/context-files/fields';
import { ENTRY_TYPES, type EntryType } from '../../core/model/entry/entry';
import { listThemeFiles } from './theme-files';

interface FoundFile {
  readonly file: string;
  /** The link to import the file as, such as `AGENTS.md` for `docs/ai.md`. */
  readonly link?: string;
  /** Whether the user passed this file as an argument, as opposed to passing its folder. */
  readonly isNamed: boolean;
  /** Whether Git ignores the file. Such a file may be private or generated, so it is reported instead of imported. */
  readonly isIgnored?: boolean;
  /** Why discovery left out this file or folder. */
  readonly skipReason?: string | undefined;
}

export interface SourceFile extends FoundFile {
  /**
   * The display path, with `/` separators. It is relative to the project if the file is inside the project. A
   * handwritten `.context` file is moved to make room for the imported entries, so its display path is the new
   * location.
   */
  readonly source: string;
  /** Whether this is a handwritten `.context` file, which the import moves to `source`. */
  readonly willMove?: boolean;
}

/**
 * Resolves symlinks within the project, since `CLAUDE.md` is often a link to `AGENTS.md`. Doesn't follow links that
 * point outside the project.
 */
async function resolveSymlink(requestedPath: string, root: string): Promise<string> {
  const relativePath = path.relative(await fsp.realpath(root), await fsp.realpath(requestedPath));
  const isOutside = relativePath.startsWith('..') || path.isAbsolute(relativePath);
  return isOutside ? requestedPath : path.join(root, relativePath);
}

/** Resolves a symlink that Git checked out as text, if it leads to a document in the project. */
function resolveTextLink(requestedPath: string, root: string): string {
  const relativePath = toRelativePath(root, requestedPath);
  const target = isGuidelineFile(relativePath) ? followTextLinks(root, relativePath) : relativePath;
  const file = path.join(root, target);
  const isProjectDocument = !target.startsWith('../') && isImportable(target) && fs.existsSync(file);
  return isProjectDocument ? file : requestedPath;
}

/**
 * Follows real symlinks, and those that Git checked out as text. If `AGENTS.md` links to `docs/ai.md`, only the link's
 * name shows that the file has guidelines, so that name is returned too.
 */
async function resolveLinks(requestedPath: string, root: string): Promise<Pick<FoundFile, 'file' | 'link'>> {
  const file = await resolveSymlink(resolveTextLink(requestedPath, root), root);
  // Require a document, because a repository could link AGENTS.md to a file such as `.env`.
  const shouldKeepLinkName =
    isImportable(file) &&
    isGuidelineFile(toRelativePath(root, requestedPath)) &&
    !isGuidelineFile(toRelativePath(root, file));
  return shouldKeepLinkName ? { file, link: requestedPath } : { file };
}

/** Matches the names that are skipped when a folder is imported: hidden ones, such as `.git`, and `node_modules`. */
const SKIPPED_NAME = /^(?:\..*|node_modules)$/;

export const PRIVATE_REASON = 'Not imported, because it is private.';

async function expandPath(requestedPath: string, root: string): Promise<readonly FoundFile[]> {
  const stats = await fsp.stat(requestedPath).catch(rethrowFileError('read', requestedPath));
  if (!stats.isDirectory() && !stats.isFile()) {
    const advice = 'To add its text as one entry, use "ctx add … --file".';
    throw new HubError('cannot_create', `${requestedPath} is not a regular file.`, { advice });
  }
  if (stats.isFile()) return [{ ...(await resolveLinks(requestedPath, root)), isNamed: true }];
  const allFiles = await listFilesRecursively(requestedPath, SKIPPED_NAME);
  if (!allFiles.some(isImportable)) throw new HubError('bad_data', `${requestedPath} contains no Markdown files.`);
  const files = allFiles.filter((file) => isImportable(file) || isUnsupportedFormat(file));
  return files.map((file) => ({ file: path.join(requestedPath, file), isNamed: false }));
}

/** Finds ignored files in well-known locations, without searching large folders such as build output. */
async function findIgnoredFiles(root: string): Promise<readonly string[]> {
  const ignoredFiles: string[] = [];
  for (const ignoredPath of await listIgnoredPaths(root)) {
    const isFolder = ignoredPath.endsWith('/');
    const names = isFolder
      ? listDirectory(path.join(root, ignoredPath)).map((child) => ignoredPath + child)
      : [ignoredPath];
    for (const name of names) {
      if (isDefaultLocation(name)) ignoredFiles.push(name);
      // Search a folder only if a Markdown file in it would be in a well-known location.
      if (!isDefaultLocation(`${name}/any.md`)) continue;
      const files = await searchFolder(path.join(root, name)).catch(() => []);
      ignoredFiles.push(...files.map((file) => `${name}/${file}`).filter(isDefaultLocation));
    }
  }
  return ignoredFiles;
}

interface RecordFile extends Pick<SourceFile, 'source' | 'skipReason'> {
  /** Set for a record that isn't private. */
  readonly isPublic?: true;
}

/**
 * Finds the decision records, in the same way as the hub's mirror of a repository. Nearby files and folders that aren't
 * records are returned too, with the reason why they are skipped.
 */
async function findRecordFiles(root: string, paths: readonly string[]): Promise<readonly RecordFile[]> {
  const candidatePaths = [...new Set([...paths, PROJECT_FILE])].filter(
    (file) => file !== PROJECT_FILE || fs.existsSync(path.join(root, file)),
  );
  const { records, skipped, doubtful } = await readRecords({
    paths: candidatePaths,
    read: (files, maxBytes) => readOnDemand(files, (file) => readRecordBytes(root, file, maxBytes)),
  });

  const files: RecordFile[] = [];
  for (const [source, { isPrivate }] of new Map(records.map((record) => [record.path, record])))
    files.push(isPrivate ? { source, skipReason: PRIVATE_REASON } : { source, isPublic: true });
  for (const { path: source, message, isError } of skipped) {
    if (isAgentInstructions(source)) continue;
    // A file that couldn't be read gets no skip reason, so that the import tries it again. The import follows links,
    // and has its own error messages.
    const shouldRetry = isError && isImportable(source);
    files.push({ source, skipReason: shouldRetry ? undefined : message });
  }
  for (const { path: source, message } of doubtful) {
    files.push({ source, skipReason: `${message} To import it, pass its path.` });
  }
  return files;
}

/**
 * Gives the files in private folders, or with private names, a reason to be skipped. As in a mirror, `records` in
 * `project.yml` can make such a folder public.
 */
async function skipPrivateFiles(root: string, files: readonly SourceFile[], askGit?: AskGit): Promise<SourceFile[]> {
  const isInPrivatePlace = ({ file, source }: SourceFile): boolean =>
    [source, toRelativePath(root, file)].some((name) => listPrivatePlaces(name).length > 0);
  if (!files.some(isInPrivatePlace)) return [...files];

  const records = await findRecordFiles(root, await listSearchedFiles(root, askGit));
  const publicRecords = new Set(records.filter(({ isPublic }) => isPublic === true).map(({ source }) => source));
  return files.map((file) => {
    const isPrivate = isInPrivatePlace(file) && !publicRecords.has(file.source);
    return isPrivate ? { ...file, skipReason: PRIVATE_REASON } : file;
  });
}

/** Finds importable files in the project's well-known locations. */
async function findDefaultFiles(paths: ProjectPaths, askGit?: AskGit): Promise<readonly FoundFile[]> {
  const { root } = paths;
  const allFiles = await listSearchedFiles(root, askGit);
  const contextFiles = ENTRY_TYPES.flatMap((type) => listMainFiles(paths, type));
  const foundFiles: FoundFile[] = contextFiles.map((file) => ({ file, isNamed: false }));

  const records: string[] = [];
  for (const { source, skipReason } of await findRecordFiles(root, allFiles)) {
    if (skipReason === undefined) records.push(source);
    else foundFiles.push({ file: path.join(root, source), isNamed: false, skipReason });
  }

  // Importing a folder of rules would make each one both a convention and a rule.
  const instructionFiles = allFiles.filter(
    (name) => isAgentInstructions(name) && getAgentRuleFolder(name) === undefined,
  );
  const candidatePaths = [
    ...contextFiles.map(getHandwrittenPath),
    ...listThemeFiles(paths).map((name) => path.join(root, name)),
    ...[...records, ...instructionFiles].sort(compareStrings).map((name) => path.join(root, name)),
  ];

  const ignoredFiles = new Set((await findIgnoredFiles(root)).map((name) => path.join(root, name)));
  for (const candidatePath of [...candidatePaths, ...ignoredFiles]) {
    const stats = await fsp.stat(candidatePath).catch(() => undefined);
    if (stats?.isFile() !== true) continue;
    foundFiles.push({
      ...(await resolveLinks(candidatePath, root)),
      isNamed: false,
      isIgnored: ignoredFiles.has(candidatePath),
    });
  }
  return foundFiles;
}

const HANDWRITTEN_SUFFIX = '-by-hand.md';

/** Returns the path that a handwritten `.context` file is moved to. */
const getHandwrittenPath = (file: string): string => file.replace(/\.md$/i, HANDWRITTEN_SUFFIX);

/** Returns the original path of a moved handwritten file, for looking up its Git history. */
export const getCommittedPath = (source: string): string => source.replace(HANDWRITTEN_SUFFIX, '.md');

/** Whether a `.context` file was handwritten in a format that ctx can't parse. */
async function isHandwritten(file: string, type: EntryType): Promise<boolean> {
  const contextFile = await readContextFile(file, type);
  if (contextFile === undefined || contextFile.document.entries.length > 0) return false;
  return findHiddenTextProblems(contextFile.document, contextFile.text, contextFile.outline).some(
    ({ code }) => code === 'not-read',
  );
}

/** Finds the files that were imported before and still exist, and new decision records in the same folders. */
export async function findImportedFiles(
  { root }: ProjectPaths,
  history: ImportHistory,
): Promise<readonly SourceFile[]> {
  const importedSources = [...new Set([...history.values()].map(({ source }) => source))];
  const sourcesByFolder = Map.groupBy(importedSources, (source) => path.posix.dirname(source));
  const newAdrs = [...sourcesByFolder].flatMap(([folder, sources]) => listNewAdrs(root, folder, sources));
  const realRoot = await fsp.realpath(root);
  const foundFiles: SourceFile[] = [];
  for (const source of [...importedSources, ...newAdrs]) {
    // The history comes from the repository, so it must not make a CI job read and share files outside the project.
    const file = resolveTextLink(path.join(root, source), root);
    const realPath = await fsp.realpath(file).catch(() => '');
    const isInProject = realPath.startsWith(realRoot + path.sep);
    if (isInProject && (await fsp.stat(realPath)).isFile())
      foundFiles.push({ file: isImportable(realPath) ? realPath : file, source, isNamed: false });
  }
  return skipPrivateFiles(root, foundFiles);
}

/**
 * Returns the files to import, without duplicates. Skips existing `.context` files and entries from other projects.
 * @param requestedPaths files and folders; if empty, well-known locations are searched
 * @throws HubError if a path doesn't exist or a listed file is already in `.context`
 */
export async function findSourceFiles(
  paths: ProjectPaths,
  requestedPaths: readonly string[],
  cwd: string,
  askGit?: AskGit,
) {
  const allFiles = requestedPaths.length === 0 ? [...(await findDefaultFiles(paths, askGit))] : [];
  for (const name of requestedPaths) allFiles.push(...(await expandPath(path.resolve(cwd, name), paths.root)));

  const filesByPath = new Map<string, SourceFile>();
  for (const { file, link, isNamed, isIgnored = false, skipReason } of allFiles) {
    const type = ENTRY_TYPES.find((entryType) => isMainFile(paths, entryType, file));
    const willMove = type !== undefined && (await isHandwritten(file, type));
    const isEntryFile = type !== undefined && !willMove;
    const isInCtxFolder = [paths.hubDir, paths.entriesDir].some((folder) =>
      file.toLowerCase().startsWith(folder.toLowerCase() + path.sep),
    );
    const isAlreadyInContext = isEntryFile || isInCtxFolder;
    if (isAlreadyInContext && isNamed) throw new HubError('usage', `${file} is already in this project's .context.`);

    const displayedFile = willMove ? getHandwrittenPath(file) : (link ?? file);
    const source = toRelativePath(paths.root, displayedFile);
    if (!isAlreadyInContext && !filesByPath.has(file))
      filesByPath.set(file, { file, isNamed, isIgnored, skipReason, source, willMove });
  }
  return skipPrivateFiles(paths.root, [...filesByPath.values()], askGit);
}
