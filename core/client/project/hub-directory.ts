/** Creates `.context/hub`, and keeps the other projects' entries in it out of Git. */

import fs from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import type { AskGit } from '../../base/ask-git';
import { HubError } from '../../base/errors';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { rethrowFileError, toFileError, ignoreErrno } from '../../machine/files/file-errors';
import { PRIVATE_DIR_MODE, PRIVATE_FILE_MODE } from '../../machine/files/platform';
import { readRegularFile } from '../../machine/files/regular-file';
import { toRelativePath } from '../../machine/files/relative-path';
import { askAfresh } from '../../machine/git/answers';
import { findRepositoryRoot } from '../../machine/git/repository';
import { findFirstTrackedFile } from '../../machine/git/working-files';
import { CONTEXT_DIR, type ProjectPaths } from './project-directory';

/**
 * Each folder has its own `.gitignore`, so we don't have to rely on or edit the user's
 * ignore files. Ignore rules don't apply to files that are already tracked, so {@link assertNotTracked} checks for such
 * files.
 */
const IGNORE_ALL = '*\n';
/** Lets ripgrep and similar tools search the Markdown export despite `.gitignore`. Our internal files stay excluded. */
const ALLOW_SEARCHING_EXPORT = '!*\n*.jsonl\nset-aside/\n';

/** @throws HubError `cannot_create` for a symbolic link, which a repository could use to redirect our writes */
export function rejectLinkedFolder(dir: string): void {
  if (fs.lstatSync(dir, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return;
  throw new HubError('cannot_create', `${dir} is a symbolic link. Replace it with a regular folder.`);
}

/**
 * Creates `.context/hub`, which all users of the working tree share.
 * @throws HubError `cannot_create` if the path is a link or a file
 */
export async function createHubDir({ contextDir, hubDir }: ProjectPaths): Promise<void> {
  try {
    rejectLinkedFolder(contextDir);
    rejectLinkedFolder(hubDir);
    await fsp.mkdir(hubDir, { recursive: true });
    const ignoreFiles = { '.gitignore': IGNORE_ALL, '.ignore': ALLOW_SEARCHING_EXPORT };
    for (const [name, text] of Object.entries(ignoreFiles)) {
      await fsp.writeFile(path.join(hubDir, name), text, { flag: 'wx' }).catch(ignoreErrno('EEXIST'));
    }
  } catch (error) {
    throw toFileError(error, 'create', hubDir);
  }
}

async function hasIgnoreAllFile(dir: string): Promise<boolean> {
  const ignoreFile = await readRegularFile(path.join(dir, '.gitignore'));
  return ignoreFile?.bytes.toString('latin1') === IGNORE_ALL;
}

/**
 * Creates a private folder with its own ignore file, because a checkout may replace the parent folder's ignore file.
 * @throws HubError `config`
 */
export async function createIgnoredDir(paths: ProjectPaths, dir: string, askGit?: AskGit): Promise<void> {
  await createHubDir(paths);
  rejectLinkedFolder(dir);
  if ((await hasIgnoreAllFile(paths.hubDir)) && (await hasIgnoreAllFile(dir))) return;
  await assertNotTracked(paths, askGit);
  await fsp.mkdir(dir, { recursive: true, mode: PRIVATE_DIR_MODE }).catch(rethrowFileError('create', dir));
  // Don't change the permissions on the parent folder's ignore file, because other users of this working tree read it
  // too.
  const mode = PRIVATE_FILE_MODE;
  for (const folder of [dir, paths.hubDir])
    await writeFileAtomic(path.join(folder, '.gitignore'), IGNORE_ALL, { mode });
}

/**
 * Returns one of the tracked files in `.context/hub`, if there are any. Returns `undefined` if Git is missing or fails,
 * because nothing can be committed in that case.
 */
export async function findTrackedFile(
  { contextDir, hubDir }: ProjectPaths,
  askGit: AskGit = askAfresh,
): Promise<string | undefined> {
  const realContextDir = fs.realpathSync(contextDir);
  const repository = findRepositoryRoot(realContextDir);
  if (repository === undefined) return undefined;
  const folder = toRelativePath(repository, path.join(realContextDir, path.basename(hubDir)));
  return askGit(findFirstTrackedFile, repository, folder);
}

/**
 * Call this before writing other projects' entries to disk.
 * @throws HubError `config` if Git would commit them
 */
export async function assertNotTracked(paths: ProjectPaths, askGit?: AskGit): Promise<void> {
  const trackedFile = await findTrackedFile(paths, askGit);
  if (trackedFile === undefined) return;
  const problem = `Git tracks ${trackedFile} and would commit entries from other projects`;
  const advice = `Run "git rm -r --cached ${CONTEXT_DIR}/hub" in ${paths.root} and commit the change.`;
  throw new HubError('config', `${problem}, so ctx won't write there. ${advice}`);
}
