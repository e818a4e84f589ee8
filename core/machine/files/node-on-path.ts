/** Finds a Node.js on the PATH that can run ctx. A system's own is often too old. */

import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { canRunOnNode } from '../../base/node-version';
import { type Env, findCommand } from './platform';

const PROBE_TIMEOUT_MS = 5_000;

/** @returns undefined unless the PATH's first `node` is recent enough */
export function findRecentNode(env: Env): string | undefined {
  const program = findCommand('node', env);
  if (program === undefined || !path.isAbsolute(program)) return undefined;
  const options = { env, encoding: 'utf8', timeout: PROBE_TIMEOUT_MS, windowsHide: true } as const;
  const { status, stdout } = spawnSync(program, ['--version'], options);
  return status === 0 && canRunOnNode(stdout.trim().replace(/^v/, '')) ? program : undefined;
}
