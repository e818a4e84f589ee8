/** Finds and controls the hub that the extension started, using the hub's data directory. */

import fs from 'node:fs';
import path from 'node:path';
import * as z from 'zod';
import { isProcessAlive, isWindows } from '../../../../core/machine/files/platform';
import { ctx, until } from '../../../support/processes';

export { freePort } from '../../../support/ports';

const hubFile = z.object({ pid: z.int(), address: z.string(), port: z.int(), version: z.string() });

export type HubProcess = z.infer<typeof hubFile>;

export const hubDataDir = (home: string): string => path.join(home, '.ctx', 'hub-data');

export function readHub(home: string): HubProcess | undefined {
  try {
    return hubFile.parse(JSON.parse(fs.readFileSync(path.join(hubDataDir(home), 'hub.json'), 'utf8')));
  } catch {
    return undefined; // Not there, or being written.
  }
}

/** Kills the hub, simulating a crash or power failure. */
export function killHub(home: string): HubProcess {
  const hub = readHub(home);
  if (hub === undefined) throw new Error(`no hub runs for ${home}`);
  process.kill(hub.pid, 'SIGKILL');
  return hub;
}

/** Stops the hub gracefully, like `ctx hub stop`. */
export async function stopHub(home: string): Promise<HubProcess> {
  const hub = readHub(home);
  if (hub === undefined) throw new Error(`no hub runs for ${home}`);
  // On Windows, SIGTERM ends a process like a crash.
  if (isWindows) await ctx(['hub', 'stop', '--data-dir', hubDataDir(home)], { cwd: home });
  else process.kill(hub.pid, 'SIGTERM');
  await until('the hub ends', () => !isProcessAlive(hub.pid), 20_000);
  return hub;
}
