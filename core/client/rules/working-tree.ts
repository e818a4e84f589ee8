/** Lists and reads working tree files for a rule check. Never follows symbolic links. */

import fs from 'node:fs';
import path from 'node:path';
import { BINARY_PROBE_BYTES } from '../../base/decode';
import { HubError } from '../../base/errors';
import { getErrno, toFileError, withFileErrors } from '../../machine/files/file-errors';
import { NO_FOLLOW, NO_WAIT } from '../../machine/files/platform';
import type { FileContent } from '../../machine/git/changes';
import { looksBinary } from '../../rules/base/source-text';

/** Enough for nearly any source file, and for telling that a larger file is binary. */
const FIRST_READ_BYTES = 256 * 1024;
const SKIPPED_FOLDERS = ['.git', '.hg', '.jj', '.svn', 'node_modules'];
/** The cache of other projects' entries. In a repository, its own `.gitignore` hides it. */
const CACHE_FOLDER = /(?:^|\/)\.context\/hub\//;
/**
 * Error codes that mean there is no regular file at a path. The path may be a link or a socket, or the file may have
 * been deleted or left out of a sparse checkout.
 */
const NO_FILE_ERRORS = ['ENOENT', 'ENOTDIR', 'ELOOP', 'EMLINK', 'ENXIO', 'EISDIR'];

/** Whether {@link listFilesWithoutGit} omits a project-relative path. */
export const isInSkippedFolder = (file: string): boolean =>
  CACHE_FOLDER.test(file) ||
  path.posix
    .dirname(file)
    .split('/')
    .some((name) => SKIPPED_FOLDERS.includes(name));

/**
 * Lists the files of a project that isn't in a Git repository. Returns paths relative to `root`, with forward slashes.
 */
export function listFilesWithoutGit(root: string, folder = ''): string[] {
  const absolutePath = path.join(root, folder);
  const entries = withFileErrors('read', absolutePath, () => fs.readdirSync(absolutePath, { withFileTypes: true }));
  return entries.flatMap((entry) => {
    const file = path.posix.join(folder, entry.name);
    if (entry.isFile()) return [file];
    if (entry.isDirectory() && !isInSkippedFolder(`${file}/.`)) return listFilesWithoutGit(root, file);
    return [];
  });
}

/**
 * Reads a file. For binary files and files over the size limit, reads only the beginning. Returns undefined if the path
 * isn't a regular file.
 * @param isText whether Git's attributes say that the file is text, whatever it looks like
 */
export function readWorkingTreeFile(
  root: string,
  file: string,
  maxBytes: number,
  isText = false,
): FileContent | undefined {
  let fd: number | undefined;
  try {
    fd = fs.openSync(path.join(root, file), fs.constants.O_RDONLY | NO_FOLLOW | NO_WAIT);
    const stats = fs.fstatSync(fd);
    if (!stats.isFile()) return undefined;

    const firstReadBytes = stats.size > maxBytes ? BINARY_PROBE_BYTES : FIRST_READ_BYTES;
    const buffer = Buffer.allocUnsafe(Math.min(stats.size, firstReadBytes));
    const firstBytes = buffer.subarray(0, fs.readSync(fd, buffer, 0, buffer.length, 0));
    const needsRest = stats.size > firstBytes.length && stats.size <= maxBytes && (isText || !looksBinary(firstBytes));
    return { bytes: needsRest ? fs.readFileSync(fd) : firstBytes, size: stats.size };
  } catch (error) {
    if (!NO_FILE_ERRORS.includes(getErrno(error) ?? '')) throw toFileError(error, 'read', file);
    if (file.includes('\uFFFD')) throw new HubError('bad_data', "The file name isn't valid UTF-8. Rename the file.");
    return undefined;
  } finally {
    if (fd !== undefined) fs.closeSync(fd);
  }
}
