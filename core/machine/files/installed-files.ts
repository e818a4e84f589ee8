/** Explains the failure of a long-running process whose program files were removed, usually by an update. */

import { HubError } from '../../base/errors';
import { getErrno } from './file-errors';

/**
 * Converts an error from loading one of ctx's own files.
 * @returns `undefined` if the file isn't missing
 */
export function toRestartError(cause: unknown): HubError | undefined {
  if (!['MODULE_NOT_FOUND', 'ERR_MODULE_NOT_FOUND', 'ENOENT'].includes(getErrno(cause) ?? '')) return undefined;
  const problem =
    "One of ctx's program files is missing, probably because ctx was updated while this process was running.";
  return new HubError('config', problem, { cause, advice: "Restart it. If that doesn't help, reinstall ctx." });
}

/**
 * Runs a function that loads one of ctx's own files on demand.
 * @throws HubError `config` if the file is missing
 */
export function loadInstalledFile<T>(load: () => T): T {
  try {
    return load();
  } catch (error) {
    throw toRestartError(error) ?? error;
  }
}
