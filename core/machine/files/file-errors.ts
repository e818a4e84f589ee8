/**
 * Converts file system errors to a {@link HubError} that states what failed, which file was affected, and what to do.
 */

import os from 'node:os';
import path from 'node:path';
import { type ErrorCode, HubError, getErrorMessage } from '../../base/errors';
import { INODE_ADVICE, isOutOfInodes } from './inodes';

const ERRNO_EXPLANATIONS: Readonly<Record<string, readonly [ErrorCode, string]>> = {
  EACCES: ['cannot_create', 'permission denied. Check its owner and permissions'],
  EPERM: ['cannot_create', 'operation not permitted. Check its owner and permissions'],
  EROFS: ['cannot_create', 'the file system is read-only'],
  EISDIR: ['cannot_create', 'it is a folder. Move or delete it'],
  EEXIST: ['cannot_create', 'the path already exists. Move or delete it'],
  ENOTDIR: ['cannot_create', 'part of the path is a file, not a folder'],
  ELOOP: ['cannot_create', 'it is a symbolic link. Replace it with a regular file'],
  ERR_FS_EISDIR: ['cannot_create', 'it is a folder. Move or delete it'],
  ENAMETOOLONG: ['cannot_create', 'the path is too long'],
  ENOSPC: ['disk_full', 'no space left on the device. Free some space and try again'],
  EDQUOT: ['disk_full', 'disk quota exceeded. Free some space and try again'],
  EFBIG: ['disk_full', 'the file size limit leaves no more space. Raise it (ulimit -f) and try again'],
  ENOENT: ['io_failed', 'no such file or folder'],
  EMFILE: ['io_failed', 'too many open files'],
  ENFILE: ['io_failed', 'too many open files on this machine'],
};

/** Node doesn't recognize EDQUOT, and reports it as "Unknown system error" with a negative error number. */
const QUOTA_ERRNO = -os.constants.errno.EDQUOT;

export function getErrno(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  const { code, errno } = error as NodeJS.ErrnoException;
  if (errno === QUOTA_ERRNO) return 'EDQUOT';
  return typeof code === 'string' ? code : undefined;
}

/** @param verb a verb such as `write`, for "Cannot write /a/b: …" */
export function toFileError(error: unknown, verb: string, file: string): HubError {
  if (error instanceof HubError) return error;
  if (getErrno(error) === 'ENOSPC' && isOutOfInodes(path.dirname(file)))
    return new HubError('disk_full', `Cannot ${verb} ${file}: the disk has no free inodes. ${INODE_ADVICE}.`, {
      cause: error,
    });
  const [code, explanation] = ERRNO_EXPLANATIONS[getErrno(error) ?? ''] ?? ['io_failed', getErrorMessage(error)];
  return new HubError(code, `Cannot ${verb} ${file}: ${explanation}.`, { cause: error });
}

/** Returns a `catch` handler that rethrows the error using {@link toFileError}. */
export function rethrowFileError(verb: string, file: string): (error: unknown) => never {
  return (error) => {
    throw toFileError(error, verb, file);
  };
}

/** Runs synchronous work and converts its errors using {@link toFileError}. */
export function withFileErrors<T>(verb: string, file: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw toFileError(error, verb, file);
  }
}

/** Returns a `catch` handler that ignores one error code, such as `ENOENT`, and rethrows all others. */
export function ignoreErrno(errno: string): (error: unknown) => undefined {
  return (error) => {
    if (getErrno(error) !== errno) throw error;
  };
}

/**
 * Converts any error to a HubError, the only kind of error shown to users. An error of any other kind indicates a bug
 * and is given the code `internal`.
 */
export function asHubError(error: unknown): HubError {
  if (error instanceof HubError) return error;
  return new HubError('internal', getErrorMessage(error), { cause: error });
}
