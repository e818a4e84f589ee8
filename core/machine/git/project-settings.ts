/** Reads what `.context/project.yml` says about the default branch. */

import { createHash } from 'node:crypto';
import path from 'node:path';
import type { AskGit } from '../../base/ask-git';
import { onHubError } from '../../base/errors';
import { parseSettings, type SettingKey, type Settings } from '../../documents/records/settings';
import { isDirectory, walkUp } from '../files/folders';
import { readRegularFile } from '../files/regular-file';
import { toRelativePath } from '../files/relative-path';
import { askAfresh } from './answers';
import { runGit } from './query';
import { findRepositoryRoot } from './repository';
import { findSnapshot, PROJECT_FILE } from './snapshot';
import { splitNul, tryGit } from './stream';

const CONTEXT_FOLDER = '.context';
export { PROJECT_FILE };
export const MAX_PROJECT_FILE_BYTES = 16 * 1024;
const SHA1_LENGTH = 40;

/** @returns a function that reads a setting, or undefined if the file isn't valid YAML */
export const parseProjectFile = (bytes: Buffer): Settings['get'] | undefined => parseSettings(bytes)?.get;

const readProjectSetting = (bytes: Buffer | undefined, key: SettingKey): string | undefined =>
  bytes === undefined || bytes.length > MAX_PROJECT_FILE_BYTES ? undefined : parseProjectFile(bytes)?.(key);

/** Lists the roots of the projects that contain `cwd`, nearest first. */
function listOuterProjectRoots(cwd: string): readonly string[] {
  const folders = [...walkUp(path.resolve(cwd))];
  const foldersInRepository = folders.slice(0, folders.indexOf(findRepositoryRoot(cwd) ?? '') + 1);
  return foldersInRepository.filter((folder) => isDirectory(path.join(folder, CONTEXT_FOLDER)));
}

/** Lists the roots of the projects that contain `cwd`, or else of the projects inside it. */
async function listProjectRoots(cwd: string): Promise<readonly string[]> {
  const roots = listOuterProjectRoots(cwd);
  return roots.length > 0 ? roots : listNestedProjectRoots(cwd);
}

/** Lists the roots of the projects below a folder that Git tracks or could track. */
export async function listNestedProjectRoots(folder: string): Promise<readonly string[]> {
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', '--', `*/${CONTEXT_FOLDER}/*`];
  const files = splitNul((await tryGit(folder, args)) ?? '');
  const roots = files.map((file) => path.join(folder, file.slice(0, file.indexOf(`/${CONTEXT_FOLDER}/`))));
  return [...new Set(roots)].sort();
}

/** Turns `defaultBranch` as people write it, such as `origin/develop` or `refs/heads/develop`, into `develop`. */
export const toBranchName = (setting: string | undefined): string | undefined =>
  setting?.replaceAll(/\s/g, '').replace(/^(?:(?:refs\/)?(?:heads|remotes\/[^/]+)|origin)\/(?=.)/, '');

const readSavedProjectFile = async (root: string): Promise<Buffer | undefined> =>
  (await readRegularFile(path.join(root, PROJECT_FILE)))?.bytes;

const toObjectName = (cwd: string, commit: string, root: string, file: string): string =>
  `${commit}:./${toRelativePath(cwd, path.join(root, file))}`;

/**
 * Reads one setting of the project at `root`.
 * @param commit undefined for the working tree
 */
async function readSetting(cwd: string, commit: string | undefined, root: string, key: SettingKey) {
  const bytes = await (
    commit === undefined
      ? readSavedProjectFile(root)
      : runGit(cwd, ['cat-file', 'blob', toObjectName(cwd, commit, root, PROJECT_FILE)]).then((git) => git?.stdout)
  ).catch(onHubError(() => undefined));
  return readProjectSetting(bytes, key);
}

async function findBranchSetting(cwd: string, commit: string | undefined): Promise<string | undefined> {
  for (const root of await listProjectRoots(cwd)) {
    const name = await readSetting(cwd, commit, root, 'defaultBranch');
    if (name !== undefined) return toBranchName(name);
  }
  return undefined;
}

/** Whether a file has a blob's content, apart from the line endings that Git may have converted. */
function hasBlobContent(bytes: Buffer, blob: string): boolean {
  const algorithm = blob.length === SHA1_LENGTH ? 'sha1' : 'sha256';
  const text = bytes.toString('latin1');
  return [text, text.replaceAll('\r\n', '\n')].some(
    (content) => createHash(algorithm).update(`blob ${content.length}\0${content}`, 'latin1').digest('hex') === blob,
  );
}

/** Reads `defaultBranch` from `HEAD`, because the branch that a code host calls the default may lack it. */
export async function readBranchSetting(cwd: string, askGit: AskGit = askAfresh): Promise<string | undefined> {
  const { head, projectBlob } = (await findSnapshot(cwd, askGit)) ?? {};
  if (head === undefined) return undefined;

  // The usual case needs no other Git command: there is one project, and its settings are committed as they are saved.
  if (projectBlob !== undefined && listOuterProjectRoots(cwd).length === 1) {
    if (projectBlob === false) return undefined;
    const bytes = await readSavedProjectFile(cwd).catch(onHubError(() => undefined));
    if (bytes !== undefined && hasBlobContent(bytes, projectBlob))
      return toBranchName(readProjectSetting(bytes, 'defaultBranch'));
  }
  return askGit(findBranchSetting, cwd, head);
}

/** Reads the `defaultBranch` that will apply once the working tree is committed. */
export const readSavedBranchSetting = (cwd: string): Promise<string | undefined> => findBranchSetting(cwd, undefined);

/** Whether `ref` belongs to a template or a vendor's repository, into which the project at `ownRef` is never merged. */
export async function isOtherProject(cwd: string, ref: string, ownRef: string): Promise<boolean> {
  const [root = cwd] = await listProjectRoots(cwd);
  const hasProject = async (commit: string): Promise<boolean> =>
    (await tryGit(cwd, ['cat-file', '-e', toObjectName(cwd, commit, root, CONTEXT_FOLDER)])) !== undefined;
  const [isInOther, isPushed] = await Promise.all([hasProject(ref), hasProject(ownRef)]);
  if (!isInOther) return true;

  // Both have a `.context`, so their names decide. Until the project is pushed, its name is in the working tree.
  const [otherName, projectName] = await Promise.all(
    [ref, isPushed ? ownRef : undefined].map((commit) => readSetting(cwd, commit, root, 'name')),
  );
  return otherName !== undefined && projectName !== undefined && otherName !== projectName;
}
