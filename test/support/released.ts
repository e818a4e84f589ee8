/**
 * Unpacks data created by released versions from `test/support/fixtures/released`: hubs, a cluster, a database,
 * machines and projects. The README in each archive explains how the data was created.
 */

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import net from 'node:net';
import path from 'node:path';
import { buildRelease, readArchivedProgram } from './build-release';
import { startHub, type HubProcess, type HubProcessOptions } from './hub-process';
import { tempDir, until, userEnv, type Finished } from './processes';
import { runCommand } from './run-command';
import { scaled } from './scale';

/** The base port of the hubs that the `21d5981` projects are connected to. */
export const RELEASED_PORT = 10160;
export const RELEASED_CLUSTER_PORTS = [10161, 10162, 10163] as const;
/** The port of the hub that the `a40b16b` projects are connected to. */
export const A40B16B_PORT = 10260;
/** A port that acts as a lock. Only the process that is listening on this port may use the released data's ports. */
const TURN_PORT = 10159;

/** The released commits, oldest first. */
const RELEASES = [
  '21d5981',
  'a40b16b',
  '160c66d',
  '1f1beb0',
  '43802b8',
  '529f3d2',
  '9576f88',
  'ca7918b',
  'cfabd05',
  '19596d6',
  '4a09717',
  'be4bf72',
  'f6ba083',
  'bdfb97d',
] as const;
/** The full commits of the releases whose programs the tests build. The earlier programs are archived. */
const BUILT_RELEASES: Partial<Record<Release, string>> = {
  be4bf72: 'be4bf72c048b361d34d0098885ccd72a6758307a',
  f6ba083: 'f6ba083645a3d05bb17c662dfe58b19860349ab2',
};
/** The releases to run beside this version. The oldest needs a process for each command, so only the campaign runs it. */
export const MIXED_RELEASES = RELEASES.slice(scaled(1, 0), -1);
export const RELEASES_BEFORE_RULES = ['21d5981', 'a40b16b'] as const;
export type Release = (typeof RELEASES)[number];

export interface Released {
  /** Returns the path of a file in the released data. */
  readonly path: (name: string) => string;
  readonly read: (name: string) => string;
  /** Returns the working directory and environment for a user and folder in the released data. */
  readonly optionsOf: (user: string, folder: string) => { readonly cwd: string; readonly env: NodeJS.ProcessEnv };
  /** Runs `ctx` as a user in a folder of the released data. */
  readonly as: (user: string, folder: string, ...args: readonly string[]) => Promise<Finished>;
  /** Like `as`, but with another build of `ctx`. */
  readonly with: (program: string, user: string, folder: string, ...args: readonly string[]) => Promise<Finished>;
  /** Runs `ctx hub …` on a released data directory. */
  readonly hub: (dataDir: string, ...args: readonly string[]) => Promise<Finished>;
  readonly startHub: (dataDir: string, port: number, options?: HubProcessOptions) => Promise<HubProcess>;
}

function unpack(archive: Buffer, folder = tempDir('ctx-released')): string {
  execFileSync('tar', ['-xz', '--no-same-owner'], { cwd: folder, input: archive });
  return folder;
}

/**
 * Unpacks or builds a released program. All tests share one copy, so that its compiled code is cached: don't modify it.
 * @returns the path to its `ctx.js`
 */
export function unpackReleasedProgram(commit: Release = '21d5981'): string {
  const fullCommit = BUILT_RELEASES[commit];
  if (fullCommit !== undefined) return path.join(buildRelease(fullCommit), 'dist', 'ctx.js');

  const folder = path.resolve('dist-test', `released-${commit}`);
  if (!fs.existsSync(folder)) {
    const partial = unpack(readArchivedProgram(`${commit}-program.tar.gz`), fs.mkdtempSync(`${folder}-`));
    try {
      fs.renameSync(partial, folder);
    } catch (error) {
      // Another test process may have unpacked it at the same time.
      if (!fs.existsSync(folder)) throw error;
    }
  }
  return path.join(folder, 'dist', 'ctx.js');
}

/** Unpacks a release's data into a new folder. */
export function unpackReleased(commit: Release = '21d5981'): Released {
  const isFirst = commit === '21d5981';
  const archive = fs.readFileSync(path.resolve(`test/support/fixtures/released/${commit}.tar.gz`));
  const folder = path.join(unpack(archive), isFirst ? 'released' : `released-${commit}`);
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
    with: (program, user, project, ...args) => runCommand(args, { ...optionsOf(user, project), program }),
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
