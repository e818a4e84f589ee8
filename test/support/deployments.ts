/**
 * Runs tests against the three kinds of hub deployment: a single node, a three-node cluster, and two processes that
 * share a PostgreSQL database.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { freePorts, startCluster, startNode } from './cluster-processes';
import { hubCommand } from './hub-log';
import { type HubProcess, startHub } from './hub-process';
import { isPostgresHere, PostgresServer } from './postgres-server';
import { removeTempDirs, tempDir, until } from './processes';

export interface Layout {
  /** The hub processes. Any of them can serve any client. */
  readonly hubs: readonly [HubProcess, ...HubProcess[]];
  /** Stops all processes and restarts them at the same addresses. */
  readonly restart: (args?: readonly string[]) => Promise<void>;
  /**
   * Announces the hub's future address. Call this before connecting any clients that should follow the hub after a
   * `move`.
   */
  readonly announce: () => Promise<void>;
  /** Replaces each process with one at a new address. */
  readonly move: (args: readonly string[]) => Promise<void>;
  /** The flags that `ctx hub backup` needs to find the entries. */
  readonly backupFlags: readonly string[];
  readonly end: () => Promise<void>;
}

type Start = (port: number, args?: readonly string[]) => Promise<HubProcess>;

const nothing = (): Promise<void> => Promise.resolve();

interface LayoutParts extends Pick<Layout, 'move'>, Partial<Pick<Layout, 'backupFlags'>> {
  readonly hubs: readonly HubProcess[];
  /** Restarts the process that previously used this port. */
  readonly start: Start;
  /**
   * Arguments that make a single hub advertise its future address. Cluster and PostgreSQL deployments advertise new
   * processes automatically.
   */
  readonly announcement?: readonly string[];
  readonly end?: () => Promise<void>;
}

function layout({ hubs: first, start, move, announcement, backupFlags = [], end = nothing }: LayoutParts): Layout {
  const hubs = first as [HubProcess, ...HubProcess[]];
  const restart = async (args?: readonly string[]): Promise<void> => {
    await Promise.all(hubs.map((hub) => hub.stop()));
    const again = await Promise.all(hubs.map(({ port }) => start(port, args)));
    hubs.splice(0, hubs.length, ...again);
  };
  return {
    hubs,
    restart,
    announce: announcement === undefined ? nothing : () => restart(announcement),
    move,
    backupFlags,
    end: async () => {
      await Promise.all(hubs.map((hub) => hub.kill9()));
      await end();
    },
  };
}

async function oneNode(): Promise<Layout> {
  const [port = 0, next = 0] = await freePorts(2);
  const dataDir = path.join(tempDir('ctx-hub'), 'data');
  const start: Start = (at, args = []) => startHub({ dataDir, args: ['--port', String(at), ...args] });
  const hubs = [await start(port)];
  const move = async (args: readonly string[]): Promise<void> => {
    await hubs[0]?.stop();
    hubs[0] = await start(next, args);
  };
  return layout({ hubs, start, move, announcement: ['--advertise', `127.0.0.1:${next}`] });
}

async function threeNodes(): Promise<Layout> {
  const { nodes, secretFile, folder } = await startCluster(3);
  const hubs = nodes.map(({ hub }) => hub);
  const places = new Map(hubs.map(({ port, dataDir }) => [port, dataDir]));
  const start: Start = (port, args = []) => startNode({ dataDir: places.get(port) ?? '', port, secretFile, args });
  const replace = async (old: HubProcess, port: number, args: readonly string[]): Promise<HubProcess> => {
    const address = `127.0.0.1:${port}`;
    const dataDir = path.join(folder, `node-at-${port}`, 'data');
    fs.mkdirSync(path.dirname(dataDir));
    places.set(port, dataDir);
    const others = hubs.filter((hub) => hub !== old);
    const peers = [address, ...others.map((hub) => hub.address)];
    const serving = startNode({ dataDir, port, peers, secretFile, args });
    const asked = others[0]?.dataDir ?? '';
    const done = (...command: readonly string[]): Promise<unknown> =>
      until(command.join(' '), async () => (await hubCommand(asked, ...command)).code === 0, 30_000);
    await done('peer', 'add', address);
    const hub = await serving;
    await done('peer', 'remove', old.address);
    await old.stop();
    return hub;
  };
  const move = async (args: readonly string[]): Promise<void> => {
    const ports = await freePorts(hubs.length);
    for (const [at, old] of [...hubs].entries()) hubs[at] = await replace(old, ports[at] ?? 0, args);
  };
  return layout({ hubs, start, move });
}

async function twoOverPostgres(): Promise<Layout> {
  const server = await PostgresServer.start();
  const secrets = tempDir('ctx-secrets');
  const urlFile = path.join(secrets, 'database.url');
  fs.writeFileSync(urlFile, `${server.url('shared_hub')}\n`, { mode: 0o600 });
  const database = ['--engine-url-file', urlFile, '--secrets', secrets];
  const start: Start = (port, args = []) =>
    startHub({
      dataDir: path.join(secrets, `hub-at-${port}`, 'data'),
      args: [
        ...['--port', String(port), '--advertise', `127.0.0.1:${port}`],
        ...['--engine', 'postgres', ...database, ...args],
      ],
    });
  const begin = async (args?: readonly string[]): Promise<HubProcess[]> => {
    const ports = await freePorts(2);
    for (const port of ports) fs.mkdirSync(path.join(secrets, `hub-at-${port}`));
    return Promise.all(ports.map((port) => start(port, args)));
  };
  const hubs = await begin();
  const move = async (args: readonly string[]): Promise<void> => {
    const old = hubs.splice(0, 2, ...(await begin(args)));
    for (const hub of old) assert.equal((await hub.stop()).code, 0);
  };
  return layout({ hubs, start, move, backupFlags: database, end: () => server.stop() });
}

export const OVER_POSTGRES =
  'two processes over PostgreSQL (not run where there is none: install the package postgresql)';

const LAYOUTS = {
  'one node': oneNode,
  'three nodes': threeNodes,
  [OVER_POSTGRES]: twoOverPostgres,
};

/** Defines a suite whose tests share one deployment. */
export function onLayout(title: string, name: keyof typeof LAYOUTS, cases: (hub: () => Layout) => void): void {
  const begin = LAYOUTS[name];
  describe(`${title}: ${name}`, () => {
    let started: Layout | undefined;
    before(async function () {
      if (begin === twoOverPostgres && !isPostgresHere) this.skip();
      started = await begin();
    });
    after(async () => {
      await started?.end();
      removeTempDirs();
    });
    cases(() => {
      if (started === undefined) throw new Error('the hub is there once `before` has run');
      return started;
    });
  });
}

/** Defines the same suite for each deployment. */
export function onEachLayout(title: string, cases: (hub: () => Layout) => void): void {
  for (const name of Object.keys(LAYOUTS) as (keyof typeof LAYOUTS)[]) onLayout(title, name, cases);
}

/** A hub issues a browser invitation only once it knows that all of its nodes support one. */
export const untilNodesKnowEachOther = ({ dataDir }: HubProcess): Promise<unknown> =>
  until(
    'all nodes know each other',
    async () => (await hubCommand(dataDir, 'invite', 'probe', '--browser')).code === 0,
    60_000,
  );
