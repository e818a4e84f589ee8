/**
 * Reads an open file's baseline: its committed versions, which `ctx check` compares it with. A violation that the
 * baseline already has isn't new, and the editor shows it only as a hint.
 */

import fs from 'node:fs';
import path from 'node:path';
import { decodeCheckedContent } from '../../../core/client/rules/checked-files';
import { isInSkippedFolder } from '../../../core/client/rules/working-tree';
import { toRelativePath } from '../../../core/machine/files/relative-path';
import { readAttributes, readCommittedAttributes } from '../../../core/machine/git/attributes';
import { findCommittedBlobs, isFolderIgnored, listChangedFiles, readGitBlobs } from '../../../core/machine/git/changes';
import { findRepositoryRoot } from '../../../core/machine/git/repository';
import { isLfsPointer } from '../../../core/rules/base/lfs';
import { MAX_CHECKED_FILE_BYTES } from '../../../core/rules/base/limits';
import type { CheckedText } from '../../../core/rules/check';

export type FileBaseline = Pick<CheckedText, 'previousPaths' | 'hasGeneratedAttribute'> & {
  readonly previous: readonly string[];
};

/** Finds the blobs of a file's previous versions, and their paths in the repository. */
async function findPreviousBlobs(repository: string, folder: string, file: string) {
  const committedBlobs = await findCommittedBlobs(repository, file);
  const versions = committedBlobs.filter((blob) => blob !== undefined).map((blob) => ({ path: file, blob }));
  if (versions.length === committedBlobs.length || !fs.existsSync(path.join(repository, file))) return versions;

  // Only a diff of the whole repository can tell a moved file from a new one.
  const { files } = await listChangedFiles(repository, folder, {});
  const change = files.find((candidate) => candidate.path.normalize('NFC') === file.normalize('NFC'));
  if (change === undefined) return versions;

  const movedVersions: typeof versions = [];
  for (const { path: previousPath, blob } of change.previousVersions) {
    if (blob !== undefined) movedVersions.push({ path: previousPath, blob });
  }
  return movedVersions;
}

async function wereMarkedGenerated(repository: string, files: readonly string[]): Promise<boolean> {
  const attributes = await readCommittedAttributes(repository, 'HEAD', files);
  return files.every((file) => attributes.get(file)?.['linguist-generated'] !== undefined);
}

/**
 * @param root the project's real path
 * @param file a project-relative path, which doesn't need to exist
 * @returns the file's previous versions, or undefined if `ctx check` skips the file
 * @throws HubError if Git fails
 */
export async function readFileBaseline(root: string, file: string): Promise<FileBaseline | undefined> {
  const repository = findRepositoryRoot(root);
  const folder = toRelativePath(repository ?? root, root);
  if (repository === undefined || (await isFolderIgnored(repository, folder))) {
    return isInSkippedFolder(file) ? undefined : { previous: [] };
  }
  const repositoryPath = path.posix.join(folder, file);
  if (repositoryPath.startsWith('.git/') || (await isFolderIgnored(repository, repositoryPath))) return undefined;

  const [attributes, previousBlobs] = await Promise.all([
    readAttributes(repository, [repositoryPath]),
    findPreviousBlobs(repository, folder, repositoryPath),
  ]);
  const isMarkedGenerated = attributes.get(repositoryPath)?.['linguist-generated'] !== undefined;
  if (previousBlobs.length === 0) return { previous: [], hasGeneratedAttribute: isMarkedGenerated };
  // With a Git filter, the committed text isn't the text in the editor, so the two can't be compared.
  const filter = attributes.get(repositoryPath)?.filter;
  if (filter !== undefined && filter !== 'lfs') return undefined;

  const paths = previousBlobs.map((version) => version.path);
  const previousTexts: string[] = [];
  const previousPaths: string[] = [];
  let index = 0;
  const blobs = previousBlobs.map(({ blob }) => blob);
  for await (const content of readGitBlobs(repository, blobs, MAX_CHECKED_FILE_BYTES)) {
    const previousPath = path.posix.relative(`/${folder}`, `/${paths[index++] ?? repositoryPath}`);
    const text = decodeCheckedContent(content);
    if (text === undefined) continue;
    previousTexts.push(text);
    previousPaths.push(previousPath);
  }

  if (filter === 'lfs' && previousTexts.some(isLfsPointer)) return undefined;
  return {
    previous: previousTexts,
    previousPaths,
    hasGeneratedAttribute: isMarkedGenerated && (await wereMarkedGenerated(repository, paths)),
  };
}
