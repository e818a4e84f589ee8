/** Selects the files that a check looks at, and converts their paths from the repository's view to a project's. */

import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../base/errors';
import { withFileErrors } from '../../machine/files/file-errors';
import { toRelativePath } from '../../machine/files/relative-path';
import type { ChangeSelection } from '../../machine/git/baselines';
import {
  type ChangedFile,
  type GitChanges,
  isFolderIgnored,
  listChangedFiles,
  listRepositoryFiles,
} from '../../machine/git/changes';
import { findRepositoryRoot } from '../../machine/git/repository';
import type { RuleProblem } from '../../rules/formats/model';
import { CONTEXT_DIR } from '../project/project-directory';
import { collectParentFolders } from './parent-folders';
import { listFilesWithoutGit } from './working-tree';

export interface SelectionOptions extends ChangeSelection {
  /** Check whole files instead of changes. Every file is then treated as added. */
  readonly all?: boolean | undefined;
}

/** The selected files, with paths relative to `topFolder`. Several projects in a repository can share one selection. */
export interface FileSelection extends GitChanges {
  /** The repository's root, or the folder that was listed if Git doesn't track it. */
  readonly topFolder: string;
  readonly repository: string | undefined;
  readonly isWholeFiles: boolean;
}

/** One project's part of a selection. */
export interface ProjectChanges extends Omit<FileSelection, 'topFolder'> {
  /** The project's real path. */
  readonly root: string;
  /** The project's folder in the repository, and where it was before the change. Empty for the root folder. */
  readonly folder: string;
  readonly previousFolder: string;
  readonly hasChangedAttributes: boolean;
  /**
   * Paths are relative to the project. The previous path of a file that came from another folder starts with `../`. A
   * file that left the project is listed as deleted.
   */
  readonly files: readonly ChangedFile[];
}

/**
 * Lists the selected files in a folder. The result may include changed files outside the folder.
 * @param root the folder's real path
 * @throws HubError if Git can't determine what changed
 */
export async function listSelection(root: string, options: SelectionOptions): Promise<FileSelection> {
  const repository = findRepositoryRoot(root);
  const folder = toRelativePath(repository ?? root, root);
  const selectWholeFiles = (paths: readonly string[]) => ({
    isWholeFiles: true,
    baselines: [],
    files: paths.map((file): ChangedFile => ({ path: file, status: 'added', hasContent: true, previousVersions: [] })),
  });

  if (repository === undefined || (await isFolderIgnored(repository, folder))) {
    if (options.base === undefined && options.staged !== true && options.commit === undefined)
      return { topFolder: root, repository: undefined, ...selectWholeFiles(listFilesWithoutGit(root)) };
    throw new HubError('config', "Git doesn't track this project, so --base and --staged have nothing to compare.");
  }

  const listing =
    options.all === true
      ? selectWholeFiles(await listRepositoryFiles(repository, folder, 'all'))
      : { isWholeFiles: false, ...(await listChangedFiles(repository, folder, options)) };
  return { topFolder: repository, repository, ...listing };
}

/** Returns a function that makes a path relative to a folder. macOS may spell the folder's name in decomposed form. */
export function createRelativizer(folder: string): (file: string) => string {
  if (folder === '') return (file) => file;
  const prefix = `${folder.normalize('NFC')}/`;
  const depth = folder.split('/').length;
  return (file) =>
    file.normalize('NFC').startsWith(prefix) ? file.split('/').slice(depth).join('/') : `${'../'.repeat(depth)}${file}`;
}

const isOutside = (file: string): boolean => file.startsWith('../');

/** Finds where a project was before the change. It has moved if every changed rule file came from one other project. */
function findPreviousFolder(folder: string, files: readonly ChangedFile[]): string {
  const rulesFolder = path.posix.join(folder, CONTEXT_DIR, 'rules');
  // The project folder of each rule file's previous path: "pay/.context/rules/a.md" -> "pay".
  const previousFolders = files
    .filter(({ path: file, status }) => file.startsWith(rulesFolder) && status !== 'added')
    .map(({ previousVersions }) => /^(?:(.*)\/)?\.context\/rules/.exec(previousVersions[0]?.path ?? ''))
    .map((match) => (match === null ? folder : (match[1] ?? '')));
  return new Set(previousFolders).size === 1 ? (previousFolders[0] ?? folder) : folder;
}

/** @param root the project's real path */
export function toProjectChanges(root: string, { topFolder, files, ...selection }: FileSelection): ProjectChanges {
  const folder = toRelativePath(topFolder, root);
  const candidateFolder = findPreviousFolder(folder, files);
  const hasMoved = candidateFolder !== folder && !fs.existsSync(path.join(topFolder, candidateFolder, CONTEXT_DIR));
  const previousFolder = hasMoved ? candidateFolder : folder;

  const toCurrentPath = createRelativizer(folder);
  const toPreviousPath = createRelativizer(previousFolder);
  const projectFiles: ChangedFile[] = [];
  for (const change of files) {
    const file = toCurrentPath(change.path);
    const previousVersions = change.previousVersions.map((version) => ({
      ...version,
      path: toPreviousPath(version.path),
    }));
    const [previousVersion] = previousVersions;
    if (!isOutside(file)) {
      projectFiles.push({ ...change, path: file, previousVersions });
    } else if (previousVersion !== undefined && !isOutside(previousVersion.path)) {
      // To this project, a file that was moved out of it has been deleted.
      projectFiles.push({ path: previousVersion.path, status: 'deleted', hasContent: false, previousVersions });
    }
  }

  const isAttributesFile = ({ path: file }: { path: string }): boolean => file.endsWith('.gitattributes');
  const hasChangedAttributes = files.some(
    (file) => isAttributesFile(file) || file.previousVersions.some(isAttributesFile),
  );
  return { ...selection, root, folder, previousFolder, hasChangedAttributes, files: projectFiles };
}

/** Returns a function that tests whether a file matches one of the given paths or is inside one of them. */
export function createPathFilter(paths: readonly string[]): (file: string) => boolean {
  const selectedPaths = new Set(paths.map((file) => file.normalize('NFC')));
  if (selectedPaths.size === 0 || selectedPaths.has('')) return () => true;
  const isSelected = (file: string): boolean =>
    file !== '.' && (selectedPaths.has(file) || isSelected(path.posix.dirname(file)));
  return (file) => isSelected(file.normalize('NFC'));
}

/** Lists the files in the given project folders, excluding files that Git ignores. */
export async function listProjectFiles(root: string, folders: readonly string[]): Promise<string[]> {
  const realRoot = fs.realpathSync.native(root);
  const { files } = toProjectChanges(realRoot, await listSelection(realRoot, { all: true }));
  return files.map((file) => file.path).filter(createPathFilter(folders));
}

/** Reports requested paths that can't be checked because they are ignored or belong to another repository. */
export async function findUnreachablePaths(root: string, paths: readonly string[]): Promise<RuleProblem[]> {
  const existingPaths = [...new Set(paths)].filter((file) => {
    const absolutePath = path.join(root, file);
    // There is nothing to check in a deleted file or a symbolic link.
    const isRealPath = fs.existsSync(absolutePath) && fs.realpathSync.native(absolutePath) === absolutePath;
    return isRealPath && file !== '' && file.split('/')[0] !== '..';
  });
  if (existingPaths.length === 0) return [];

  const listedFiles = await listProjectFiles(root, existingPaths);
  const files = new Set(listedFiles.map((file) => file.normalize('NFC')));
  const folders = collectParentFolders(files);
  const isReachable = (file: string): boolean => {
    const absolutePath = path.join(root, file);
    const normalizedPath = file.normalize('NFC');
    if (!fs.statSync(absolutePath).isDirectory()) return files.has(normalizedPath);
    // Git lists a submodule as if it were a file.
    if (files.has(normalizedPath)) return false;
    return (
      folders.has(normalizedPath) ||
      withFileErrors('read', absolutePath, () => fs.readdirSync(absolutePath)).length === 0
    );
  };

  const message = 'Not checked. The path is ignored, or belongs to a submodule or another repository.';
  return existingPaths
    .filter((file) => !isReachable(file))
    .map((file) => ({ file, line: 1, severity: 'error', message }));
}
