/** Starts real clusters of the built `ctx` for black-box tests, with one process per node on free local ports. */

import fs from 'node:fs';
import path from 'node:path';
import { whoLeads } from './cluster-clients';
import { startHub, type HubProcess } from './hub-process';
import { freePort } from './ports';
import { removeTempDirs, tempDir } from './processes';

export interface ClusterNode {
  readonly address: string;
  readonly dataDir: string;
  /** The node's current process. */
  hub: HubProcess;
  /** Restarts the node with the same data directory. */
  readonly restart: () => Promise<HubProcess>;
}

export interface TestCluster {
  readonly nodes: readonly ClusterNode[];
  readonly secretFile: string;
  readonly folder: string;
}

export async function freePorts(count: number): Promise<readonly number[]> {
  const ports: number[] = [];
  while (ports.length < count) ports.push(await freePort());
  return ports;
}

export function secretFileIn(folder: string): string {
  const file = path.join(folder, 'cluster.secret');
  fs.writeFileSync(file, `${'5ec2e7'.repeat(10)}\n`, { mode: 0o600 });
  return file;
}

export interface NodeOptions {
  readonly dataDir: string;
  readonly port: number;
  /** The addresses of all nodes in a new cluster. Omitted on restart. */
  readonly peers?: readonly string[];
  readonly advertise?: string;
  readonly secretFile: string;
  readonly args?: readonly string[];
  readonly env?: Record<string, string>;
  /** The path to another build's `ctx.js`. */
  readonly program?: string | undefined;
}

export function startNode({
  dataDir,
  port,
  peers,
  advertise,
  secretFile,
  args = [],
  env = {},
  program,
}: NodeOptions): Promise<HubProcess> {
  const own = advertise ?? `127.0.0.1:${port}`;
  const first = peers === undefined ? [] : ['--peers', peers.join(','), '--advertise', own];
  return startHub({
    dataDir,
    args: ['--port', String(port), '--cluster-secret-file', secretFile, '--no-rate-limit', ...first, ...args],
    env,
    ...(program === undefined ? {} : { program }),
    deadlineMs: 60_000,
  });
}

/**
 * Starts a cluster, and waits for its first leader.
 * @param env returns a node's environment, given its folder
 */
export async function startCluster(
  count: number,
  args: readonly string[] = [],
  env: (folder: string) => Record<string, string> = () => ({}),
): Promise<TestCluster> {
  const folder = tempDir('ctx-cluster');
  const secretFile = secretFileIn(folder);
  const ports = await freePorts(count);
  const peers = ports.map((port) => `127.0.0.1:${port}`);
  const nodes = await Promise.all(
    ports.map(async (port, at): Promise<ClusterNode> => {
      const dataDir = path.join(folder, `node-${at + 1}`, 'data');
      fs.mkdirSync(path.dirname(dataDir));
      const common = { dataDir, port, secretFile, args, env: env(path.dirname(dataDir)) };
      const hub = await startNode({ ...common, peers, advertise: `127.0.0.1:${port}` });
      const node: ClusterNode = {
        address: hub.address,
        dataDir,
        hub,
        restart: async () => (node.hub = await startNode(common)),
      };
      return node;
    }),
  );
  // Nodes listen before the first election, which can take longer than a write waits for a leader.
  await whoLeads(nodes);
  return { nodes, secretFile, folder };
}

/** Starts a cluster that the tests in a `describe` block share, and stops it afterward. */
export function sharedCluster(count: number): TestCluster {
  let started: TestCluster | undefined;
  const cluster = (): TestCluster => {
    if (started === undefined) throw new Error('the cluster is there once `before` has run');
    return started;
  };
  before(async () => {
    started = await startCluster(count);
  });
  after(async () => {
    await Promise.all((started?.nodes ?? []).map(({ hub }) => hub.kill9()));
    removeTempDirs();
  });
  return {
    get nodes() {
      return cluster().nodes;
    },
    get secretFile() {
      return cluster().secretFile;
    },
    get folder() {
      return cluster().folder;
    },
  };
}

export const logOf = (node: Pick<ClusterNode, 'dataDir'>): Buffer =>
  fs.readFileSync(path.join(node.dataDir, 'entries.jsonl'));
