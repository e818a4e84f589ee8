/**
 * Unpacks data created by released versions from `test/support/fixtures/released`: hubs, a cluster, a database,
 * machines and projects. The README in each archive explains how the data was created.
 */

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import net from 'node:net';
import path from 'node:path';
import { startHub, type HubProcess, type HubProcessOptions } from './hub-process';
import { tempDir, until, userEnv, type Finished } from './processes';
import { runCommand } from './run-command';

/** The base port of the hubs that the `21d5981` projects are connected to. */
export const RELEASED_PORT = 10160;
export const RELEASED_CLUSTER_PORTS = [10161, 10162, 10163] as const;
/** The port of the hub that the `a40b16b` projects are connected to. */
export const A40B16B_PORT = 10260;
/** A port that acts as a lock. Only the process that is listening on this port may use the released data's ports. */
const TURN_PORT = 10159;

export interface Released {
  /** Returns the path of a file in the released data. */
  readonly path: (name: string) => string;
  readonly read: (name: string) => string;
  /** Returns the working directory and environment for a user and folder in the released data. */
  readonly optionsOf: (user: string, folder: string) => { readonly cwd: string; readonly env: NodeJS.ProcessEnv };
  /** Runs `ctx` as a user in a folder of the released data. */
  readonly as: (user: string, folder: string, ...args: readonly string[]) => Promise<Finished>;
  /** Runs `ctx hub …` on a released data directory. */
  readonly hub: (dataDir: string, ...args: readonly string[]) => Promise<Finished>;
  readonly startHub: (dataDir: string, port: number, options?: HubProcessOptions) => Promise<HubProcess>;
}

/** Unpacks a release's data into a new folder. */
export function unpackReleased(commit = '21d5981'): Released {
  const isFirst = commit === '21d5981';
  const archive = fs.readFileSync(path.resolve(`test/support/fixtures/released/${commit}.tar.gz`));
  const parent = tempDir('ctx-released');
  execFileSync('tar', ['-xz', '--no-same-owner'], { cwd: parent, input: archive });
  const folder = path.join(parent, isFirst ? 'released' : `released-${commit}`);
  const own = (name: string): string => path.join(folder, name);
  const home = own('home-none');
  fs.mkdirSync(home, { recursive: true });
  const optionsOf: Released['optionsOf'] = (user, project) => ({
    cwd: own(project),
    // The first archive contains each user's `.ctx` folder. Later archives contain the whole home directory.
    env: isFirst ? userEnv(home, { CTX_HOME: own(`home-${user}`) }) : userEnv(own(`home-${user}`)),
  });
  return {
    path: own,
    read: (name) => fs.readFileSync(own(name), 'utf8'),
    optionsOf,
    as: (user, project, ...args) => runCommand(args, optionsOf(user, project)),
    hub: (dataDir, ...args) =>
      runCommand(['hub', ...args, '--data-dir', own(dataDir)], { cwd: folder, env: userEnv(home) }),
    startHub: (dataDir, port, options = {}) =>
      startHub({
        deadlineMs: 60_000,
        ...options,
        dataDir: own(dataDir),
        args: ['--port', String(port), ...(options.args ?? [])],
      }),
  };
}

/**
 * Waits until no other process on this machine is using the ports that the released data needs, and reserves them.
 * @param turnPort the lock of these ports
 * @returns a function that frees the ports
 */
export async function takeReleasedPorts(turnPort = TURN_PORT): Promise<() => void> {
  const listen = (): Promise<net.Server | false> =>
    new Promise((resolve) => {
      const server = net.createServer();
      server.once('error', () => {
        resolve(false);
      });
      server.listen(turnPort, '127.0.0.1', () => {
        resolve(server);
      });
    });
  const server = await until('another run gives the ports back', listen, 300_000);
  return () => void server.close();
}
