/** Starts a real hub process from the built `ctx` for black-box tests, and registers clients with it. */

import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../core/client/transport/hub-session';
import { splitTrust, withTrust } from '../../core/model/protocol/token';
import { ctx, start, tempDir, userEnv, type Finished, type Running } from './processes';

export interface HubProcess {
  /** `127.0.0.1:PORT`. */
  readonly address: string;
  readonly port: number;
  /** The admin token, including the trust information, as stored in admin.token. */
  readonly adminToken: string;
  readonly adminTokenFile: string;
  readonly dataDir: string;
  readonly process: Running;
  /** Stops the hub gracefully and waits for it to exit. */
  readonly stop: () => Promise<Finished>;
  /** Sends SIGKILL and waits for the hub to exit. */
  readonly kill9: () => Promise<Finished>;
}

export interface HubProcessOptions {
  /** Defaults to a new temporary folder. */
  readonly dataDir?: string;
  /** Extra arguments for `ctx hub start`. */
  readonly args?: readonly string[];
  readonly env?: Record<string, string>;
  readonly deadlineMs?: number;
  readonly wrap?: readonly string[];
  /** The path to another build's `ctx.js`. */
  readonly program?: string;
}

/**
 * Returns the database settings. If `$CTX_TEST_DATABASE` is set to a database URL, each data directory uses its own
 * schema in that database instead of a log file.
 */
function databaseOf(dataDir: string): Record<string, string> {
  const url = process.env['CTX_TEST_DATABASE'];
  if (url === undefined) return {};
  const own = new URL(url);
  own.searchParams.set('schema', `hub_${Buffer.from(dataDir).toString('hex').slice(-40)}`);
  return { CTX_HUB_ENGINE: 'postgres', CTX_HUB_ENGINE_URL: own.href };
}

export async function startHub(options: HubProcessOptions = {}): Promise<HubProcess> {
  const dataDir = options.dataDir ?? path.join(tempDir('ctx-hub'), 'data');
  const home = path.dirname(dataDir);
  const portArgs = options.args?.includes('--port') === true ? [] : ['--port', '0'];
  const args = ['hub', 'start', ...portArgs, '--data-dir', dataDir, ...(options.args ?? [])];
  const running = start(args, {
    cwd: home,
    env: userEnv(home, { ...databaseOf(dataDir), ...options.env }),
    ...(options.wrap === undefined ? {} : { wrap: options.wrap }),
    ...(options.program === undefined ? {} : { program: options.program }),
  });
  const [, address = '', port = ''] = await running.says(
    /^ctx hub listening on (\S+:(\d+))$[\s\S]*^Data directory: /m,
    options.deadlineMs ?? 60_000,
  );
  const [, secrets] = options.args?.slice(options.args.indexOf('--secrets')) ?? [];
  const adminTokenFile = path.join(secrets ?? dataDir, 'admin.token');
  const end = (signal: NodeJS.Signals) => (): Promise<Finished> => {
    running.process.kill(signal);
    return running.finished;
  };
  /** Stops the hub on Windows, where a process can't handle SIGTERM. */
  const stopOnWindows = async (): Promise<Finished> => {
    await ctx(['hub', 'stop', '--data-dir', dataDir], { cwd: home, env: userEnv(home, options.env) });
    return running.finished;
  };
  return {
    address,
    port: Number(port),
    adminToken: fs.readFileSync(adminTokenFile, 'utf8').trim(),
    adminTokenFile,
    dataDir,
    process: running,
    stop: process.platform === 'win32' ? stopOnWindows : end('SIGTERM'),
    kill9: end('SIGKILL'),
  };
}

export interface RegisteredClient {
  /** The client token, including the trust information that `openSession` needs. */
  readonly token: string;
  readonly clientId: string;
  readonly hub: string;
}

/** Registers a project client using the hub's admin token. */
export async function registerClient(
  hub: Pick<HubProcess, 'address' | 'adminToken'>,
  project: string,
  client = 'tester@here',
  control_token?: string,
): Promise<RegisteredClient> {
  const session = await openSession({ address: hub.address, token: hub.adminToken });
  try {
    const { client_id: clientId, ...registered } = await session.register(project, { client, control_token });
    return { ...registered, clientId, token: withTrust(registered.token, splitTrust(hub.adminToken).trust ?? '') };
  } finally {
    await session.close();
  }
}
