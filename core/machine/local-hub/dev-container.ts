/** Detects hub data that a rebuild of a dev container would delete. */

import fs from 'node:fs';
import path from 'node:path';
import type { Env } from '../files/platform';

/** The variables that VS Code, GitHub Codespaces and common images set to `true` in a dev container. */
const DEV_CONTAINER_VARIABLES = ['REMOTE_CONTAINERS', 'CODESPACES', 'DEVCONTAINER'];

/** Returns the device that a folder is on, or will be on once it's created. */
const getDevice = (folder: string): number =>
  fs.existsSync(folder) ? fs.statSync(folder).dev : getDevice(path.dirname(folder));

/**
 * @param root the root of the container's own file system. A volume or a bind mount is on a different device.
 * @returns a warning, or `undefined` if this isn't a dev container or the folder survives a rebuild
 */
export function getDevContainerWarning(dataDir: string, env: Env, root = '/'): string | undefined {
  if (process.platform === 'win32' || !DEV_CONTAINER_VARIABLES.some((name) => env[name] === 'true')) return undefined;
  if (getDevice(dataDir) !== getDevice(root)) return undefined;
  return `Rebuilding this dev container will delete the hub's data in ${dataDir}. To keep it, mount a volume at ~/.ctx in devcontainer.json.`;
}
