/**
 * Simulates a local hub left running after an extension update, using the current bundles with an older version number.
 */

import { execFileSync } from 'node:child_process';
import { userEnv } from '../../../support/processes';
import { copyProgramAs } from '../../../support/relabeled-program';
import { hubDataDir } from './hub';

export { CURRENT_VERSION } from '../../../support/relabeled-program';
/** Older than the extension, which still accepts it. */
export const OLD_VERSION = '0.13.0';

/**
 * Starts the hub as a detached process, using `home` as the home directory.
 * @param dir the folder to copy the hub's bundles to
 */
export function startOldHub(home: string, dir: string, port: number): void {
  const words = ['hub', 'start', '--daemon', '--port', String(port), '--data-dir', hubDataDir(home)];
  execFileSync(process.execPath, [copyProgramAs(OLD_VERSION, dir), ...words], { env: userEnv(home), stdio: 'pipe' });
}
