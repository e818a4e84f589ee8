/**
 * Finds a Node.js to use instead of the editor's. On Windows, the editor's Node.js is `Code.exe`: VS Code's updater
 * waits for every process with that name and then kills it, and the program can't prompt for input in a console.
 */

import { execFile } from 'node:child_process';
import fs from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import { canRunOnNode, REQUIRED_NODE_VERSION } from '../../core/base/node-version';
import { type Env, findCommand, isWindows } from '../../core/machine/files/platform';

const PROBE_TIMEOUT_MS = 10_000;

/** Whether this process runs in a desktop editor on Windows. */
const isWindowsEditor = isWindows && process.versions['electron'] !== undefined;

/** @returns the real path of the Node.js on the PATH, or `undefined` if it's missing, broken or too old */
export async function findNodeOnPath(env: Env): Promise<string | undefined> {
  const command = findCommand('node', env);
  // A relative PATH entry could lead into an untrusted workspace.
  if (command === undefined || !path.isAbsolute(command)) return undefined;
  try {
    // Ask Node.js for its path, because version managers put shims and temporary links on the PATH.
    const args = ['-p', 'process.versions.node + "\\n" + process.execPath'];
    const { stdout } = await promisify(execFile)(command, args, { env, timeout: PROBE_TIMEOUT_MS, windowsHide: true });
    const [version = '', file = ''] = stdout.split(/\r?\n/);
    return canRunOnNode(version) ? await fs.realpath(file) : undefined;
  } catch {
    return undefined;
  }
}

let cachedNode: Promise<string | undefined> | undefined;

/** @returns `undefined` if the editor's Node.js works well on this system, or if there is no other */
export const findStandaloneNode = (): Promise<string | undefined> =>
  (cachedNode ??= isWindowsEditor ? findNodeOnPath(process.env) : Promise.resolve(undefined));

/** Says how a local hub gets in the way of the editor's updates, if it does. */
export async function findUpdateWarning(editorPath = process.execPath): Promise<string | undefined> {
  if (editorPath.startsWith('/snap/'))
    return 'Snap doesn\'t update VS Code while a local hub that it started is running. To let it update, run "Stop Local Hub" before you quit, or start the hub from a terminal outside VS Code.';
  if (!isWindowsEditor || (await findStandaloneNode()) !== undefined) return undefined;
  return `The local hub runs as part of VS Code, so a VS Code update waits for the hub and then stops it. No data is lost. To avoid the delay, install Node.js ${REQUIRED_NODE_VERSION} or later.`;
}
