/** Simulates users on their own machines and operators on the hub's machine. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { projectPaths } from '../../core/client/project/project-directory';
import { requireConnection } from '../../core/client/state/connection-file';
import { listAddresses, openFirstReachable } from '../../core/client/transport/address-failover';
import type { HubSession } from '../../core/client/transport/hub-session';
import type { HubProcess } from './hub-process';
import { type Finished, tempDir, userEnv } from './processes';
import { runCommand } from './run-command';

/** A simulated machine: a home folder with project folders inside it. */
export interface Machine {
  readonly env: NodeJS.ProcessEnv;
  readonly run: (folder: string, ...args: readonly string[]) => Promise<Finished>;
}

export function newMachine(): Machine {
  const home = tempDir('ctx-machine');
  const env = userEnv(home);
  return {
    env,
    run: (folder, ...args) => {
      const cwd = path.join(home, folder);
      fs.mkdirSync(path.join(cwd, '.context'), { recursive: true });
      return runCommand(args, { cwd, env });
    },
  };
}

/** Runs an operator command on the hub's machine. */
export async function operate<T>(hub: HubProcess, ...args: readonly string[]): Promise<T> {
  const home = path.dirname(hub.dataDir);
  const done = await runCommand(['hub', ...args, '--data-dir', hub.dataDir, '--json'], {
    cwd: home,
    env: userEnv(home),
  });
  assert.equal(done.code, 0, done.stderr);
  return JSON.parse(done.stdout) as T;
}

export async function invited(hub: HubProcess, name: string, ...flags: readonly string[]): Promise<string> {
  return (await operate<{ line: string }>(hub, 'invite', name, '--address', hub.address, ...flags)).line;
}

export async function joined(hub: HubProcess, name: string, ...flags: readonly string[]): Promise<Machine> {
  const machine = newMachine();
  const done = await machine.run('.', 'join', await invited(hub, name, ...flags));
  assert.equal(done.code, 0, done.stderr);
  return machine;
}

/** Opens a session using a connected project's token. */
export async function projectSession({ env }: Pick<Machine, 'env'>, folder: string): Promise<HubSession> {
  const paths = projectPaths(path.join(env['HOME'] ?? '', folder));
  const connection = await requireConnection(paths, env);
  return openFirstReachable(listAddresses(connection), connection, 10_000);
}
