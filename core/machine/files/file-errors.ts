/** Converts errors of the file system to a {@link HubError} that says what failed, for which file, and what to do. */
import os from 'node:os';
import { type ErrorCode, HubError, getErrorMessage } from '../../base/errors';

const EXPLAINED: Readonly<Record<string, readonly [ErrorCode, string]>> = {
  EACCES: ['cannot_create', 'permission denied. Check who owns it and its mode'],
  EPERM: ['cannot_create', 'not permitted. Check who owns it and its mode'],
  EROFS: ['cannot_create', 'the file system is read-only'],
  EISDIR: ['cannot_create', 'a folder is in the way. Move it'],
  EEXIST: ['cannot_create', 'something else is in its place. Move it'],
  ENOTDIR: ['cannot_create', 'a part of the path is a file, not a folder'],
  ELOOP: ['cannot_create', 'it is a symbolic link. Put a real file in its place'],
  ERR_FS_EISDIR: ['cannot_create', 'a folder is in the way. Move it'],
  ENAMETOOLONG: ['cannot_create', 'the path is too long'],
  ENOSPC: ['disk_full', 'no space left on the device. Free some and try again'],
  EDQUOT: ['disk_full', 'your disk quota is used up. Free some space and try again'],
  EFBIG: ['disk_full', 'a limit on the size of files leaves no more space. Raise it (ulimit -f) and try again'],
  ENOENT: ['io_failed', 'no such file or folder'],
  EMFILE: ['io_failed', 'too many open files'],
  ENFILE: ['io_failed', 'too many open files on this machine'],
};

/** Node has no name for this error. It says "Unknown system error" and the number, which is negative there. */
const QUOTA = -os.constants.errno.EDQUOT;

export function getErrno(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  const { code, errno } = error as NodeJS.ErrnoException;
  if (errno === QUOTA) return 'EDQUOT';
  return typeof code === 'string' ? code : undefined;
}

/** @param doing a verb such as `write`, for "Cannot write /a/b: …" */
export function toFileError(error: unknown, doing: string, file: string): HubError {
  if (error instanceof HubError) return error;
  const [code, text] = EXPLAINED[getErrno(error) ?? ''] ?? ['io_failed', getErrorMessage(error)];
  return new HubError(code, `Cannot ${doing} ${file}: ${text}.`, { cause: error });
}

/** For `catch`: throws the {@link toFileError}. */
export function rethrowFileError(doing: string, file: string): (error: unknown) => never {
  return (error) => {
    throw toFileError(error, doing, file);
  };
}

/** The same for work that blocks. */
export function withFileErrors<T>(doing: string, file: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw toFileError(error, doing, file);
  }
}

/** For `catch`: ignores one error, such as `ENOENT`, and rethrows all others. */
export function ignoreErrno(errno: string): (error: unknown) => undefined {
  return (error) => {
    if (getErrno(error) !== errno) throw error;
  };
}

/** The only kind of error that we show to people. Any other is a bug, which the code `internal` shows. */
export function asHubError(error: unknown): HubError {
  if (error instanceof HubError) return error;
  return new HubError('internal', getErrorMessage(error), { cause: error });
}
