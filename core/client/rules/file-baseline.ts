/** Reads the versions that `ctx check` compares a single file with, for an editor that has the file open. */
import { isUtf8 } from 'node:buffer';
import fs from 'node:fs';
import path from 'node:path';
import { isLfsPointer } from '../../rules/lfs';
import { MAX_CHECKED_FILE_BYTES } from '../../rules/limits';
import { findRepositoryRoot } from '../project/project-directory';
import { decodeCheckedContent } from './checked-files';
import { readAttributes } from './git-attributes';
import { findCommittedBlobs, isFolderIgnored, listChangedFiles, readGitBlobs } from './git-changes';
import { isInSkippedFolder } from './working-tree';
import { toRelativePath } from '../../machine/files/relative-path';

async function findPreviousBlobs(repository: string, folder: string, file: string): Promise<readonly string[]> {
  const committed = await findCommittedBlobs(repository, file);
  const blobs = committed.filter((blob) => blob !== undefined);
  if (blobs.length === committed.length || !fs.existsSync(path.join(repository, file))) return blobs;
  // Only a diff of the whole repository can tell a moved file from a new one.
  const { files } = await listChangedFiles(repository, folder, {});
  const change = files.find((candidate) => candidate.path.normalize('NFC') === file.normalize('NFC'));
  return change?.previous.flatMap(({ blob }) => blob ?? []) ?? blobs;
}

/**
 * @param root the project's real path
 * @param file a project-relative path, which doesn't need to exist
 * @returns the file's previous versions, or undefined if `ctx check` skips the file
 * @throws HubError if Git fails
 */
export async function readFileBaseline(root: string, file: string): Promise<readonly string[] | undefined> {
  const repository = findRepositoryRoot(root);
  const folder = toRelativePath(repository ?? root, root);
  if (repository === undefined || (await isFolderIgnored(repository, folder))) {
    return isInSkippedFolder(file) ? undefined : [];
  }
  const inRepository = path.posix.join(folder, file);
  if (inRepository.startsWith('.git/') || (await isFolderIgnored(repository, inRepository))) return undefined;
  const [attributes, blobs] = await Promise.all([
    readAttributes(repository, [inRepository]),
    findPreviousBlobs(repository, folder, inRepository),
  ]);
  if (blobs.length === 0) return [];
  const filter = attributes.get(inRepository)?.filter;
  if (filter !== undefined && filter !== 'lfs') return undefined;
  const versions: string[] = [];
  for await (const content of readGitBlobs(repository, blobs, MAX_CHECKED_FILE_BYTES)) {
    const text = decodeCheckedContent(content);
    if (text === undefined) continue;
    versions.push(text);
    // An editor may open a file in a legacy encoding as UTF-8, with replacement characters.
    if (!isUtf8(content.bytes)) versions.push(content.bytes.toString());
  }
  return filter === 'lfs' && versions.some(isLfsPointer) ? undefined : versions;
}
