/** Looks up single files and folders in commits. To read a whole commit, see `committed-tree.ts`. */

import { randomUUID } from 'node:crypto';
import { queryGit } from './query';
import { findRepositoryRoot } from './repository';
import { splitNul, tryGit } from './stream';

export interface CommittedFile {
  readonly file: string;
  readonly blob: string;
  readonly isRegular: boolean;
}

/**
 * Reads a file as a commit has it.
 * @param revision a commit, or an empty string for the index
 * @param file relative to `cwd`
 * @throws HubError `config` if the revision lacks the file
 */
export const readCommittedFile = (cwd: string, revision: string, file: string): Promise<string> =>
  queryGit(cwd, ['cat-file', 'blob', `${revision}:./${file}`]);

/** Like {@link readCommittedFile}, but with `git show`, which also accepts a folder. */
export const showCommittedFile = (cwd: string, revision: string, file: string): Promise<string> =>
  queryGit(cwd, ['show', `${revision}:./${file}`]);

/**
 * Reads a file of any size without its outer whitespace.
 * @returns undefined if the commit lacks the file
 */
export const readTrimmedFile = (repository: string, commit: string, file: string): Promise<string | undefined> =>
  tryGit(repository, ['cat-file', 'blob', `${commit}:${file}`]);

/**
 * Reads many versions of files with one Git command.
 * @param batchInput an object name and a commit on each line
 */
export async function readFileVersions(
  root: string,
  batchInput: string,
): Promise<{ commit: string; fileText: string }[]> {
  if (batchInput === '') return [];
  // Git prints this above each version, so it must be text that no file has.
  const boundary = `${randomUUID()}:`;
  const batchOutput = await queryGit(root, ['cat-file', `--batch=${boundary}%(rest)`], batchInput);
  // For a commit that deletes the file, Git prints one line and no boundary.
  const versions = batchOutput.replaceAll(/^\w+:\.\/.* missing\n/gm, '').split(boundary);
  return versions.map((version) => {
    const [commit = ''] = version.split('\n', 1);
    return { commit, fileText: version.slice(commit.length + 1) };
  });
}

/**
 * Whether a commit has a file or folder.
 * @param file relative to the repository, or to `cwd` if it starts with `./`
 */
export const hasCommittedPath = async (cwd: string, commit: string, file: string): Promise<boolean> =>
  (await tryGit(cwd, ['cat-file', '-e', `${commit}:${file}`])) !== undefined;

/**
 * Whether HEAD has the file.
 * @param file relative to `cwd`
 */
export const isFileCommitted = (cwd: string, file: string): Promise<boolean> =>
  queryGit(cwd, ['ls-tree', '--name-only', 'HEAD', '--', file]).then(
    (output) => output !== '',
    () => false, // There is no repository, or no commit yet.
  );

/** Returns the given files that HEAD has, or none if Git fails. */
export const keepCommittedFiles = async (cwd: string, files: readonly string[]): Promise<string[]> =>
  splitNul((await tryGit(cwd, ['ls-tree', '--name-only', '-z', 'HEAD', '--', ...files])) ?? '');

/** Like {@link keepCommittedFiles}, but for any commit, and for paths that may look like pathspec magic. */
export async function keepLiteralPaths(cwd: string, commit: string, paths: readonly string[]): Promise<string[]> {
  const args = ['--literal-pathspecs', 'ls-tree', '--name-only', '-z', commit, '--'];
  return splitNul((await tryGit(cwd, [...args, ...paths])) ?? '');
}

/**
 * Lists the files and links at or below some paths.
 * @throws HubError `config`
 */
export async function listCommittedFiles(cwd: string, ref: string, paths: readonly string[]): Promise<CommittedFile[]> {
  const listing = await queryGit(cwd, ['ls-tree', '-rz', ref, '--', ...paths]);
  return Array.from(listing.matchAll(/(\d{6}) blob (\w+)\t([^\0]+)\0/g), ([, mode = '', blob = '', file = '']) => ({
    file,
    blob,
    isRegular: mode.startsWith('100'),
  }));
}

/** Lists the files, links and submodules that HEAD has in some folders. Lists none before the first commit. */
export const listCommittedPaths = async (cwd: string, folders: readonly string[]): Promise<string[]> =>
  splitNul(await queryGit(cwd, ['ls-tree', '-rz', '--name-only', 'HEAD', '--', ...folders]).catch(() => ''));

/** Lists a folder's files on every local and fetched branch, with four Git commands however many there are. */
export async function listBranchFiles(root: string, folder: string): Promise<string[]> {
  // Find the folder's tree on each branch. Most branches have the same one.
  const tips = (await queryGit(root, ['rev-parse', '--branches', '--remotes'])).match(/\w+/g) ?? [];
  const objects = await queryGit(
    root,
    ['cat-file', '--batch-check'],
    tips.map((tip) => `${tip}:./${folder}\n`).join(''),
  );
  const [first, ...others] = new Set(objects.match(/^\w+(?= tree )/gm));
  if (first === undefined) return [];

  // List the first tree's files, and then the files in which each other tree differs from it.
  const repository = findRepositoryRoot(root) ?? root;
  const listing = await queryGit(repository, ['ls-tree', '-rz', '--name-only', first]);
  const changes = await queryGit(
    repository,
    ['diff-tree', '--stdin', '-r', '-z', '--name-only'],
    others.map((tree) => `${first} ${tree}\n`).join(''),
  );
  // `diff-tree` repeats each pair of IDs above its files.
  return splitNul(listing + changes.replaceAll(/\w{40,64} \w{40,64}\n/g, ''));
}
