/** Deployments in which a test can stall any node: through its disk, its network or its clock. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { TEST_KEY } from './certificates';
import { RemoteClock } from './clocks';
import { whoLeads } from './cluster-clients';
import { CUT, FREE } from './cluster-lab/network';
import { proxyNetwork } from './cluster-lab/proxies';
import { freePorts, secretFileIn, startNode } from './cluster-processes';
import { type DiskFaults, diskFaults } from './faults/disk-faults';
import { WrongClocks } from './faults/wrong-clocks';
import { type HubProcess, startHub } from './hub-process';
import { PostgresServer } from './postgres-server';
import { tempDir } from './processes';
import { TcpProxy } from './tcp-proxy';

export interface StallingNode {
  hub: HubProcess;
  /** The address by which the other nodes know it. */
  readonly name: string;
  readonly clock: RemoteClock;
  readonly setWallClock: (offsetSeconds: number) => void;
}

export interface Deployment<Node extends StallingNode> {
  readonly nodes: readonly Node[];
  /** Ends every fault. */
  readonly heal: () => Promise<void>;
  readonly close: () => Promise<void>;
}

export interface RaftNode extends StallingNode {
  readonly disk: DiskFaults;
  readonly restart: () => Promise<void>;
}

export interface RaftDeployment extends Deployment<RaftNode> {
  readonly findLeader: () => Promise<RaftNode>;
  readonly findFollower: () => Promise<RaftNode>;
  /** Cuts the node's links, by default to all other nodes. */
  readonly cut: (node: RaftNode, others?: readonly RaftNode[]) => Promise<void>;
}

export async function startStallingCluster(): Promise<RaftDeployment> {
  const network = await proxyNetwork(3);
  const secretFile = secretFileIn(tempDir());
  const wallClocks = new WrongClocks(tempDir());
  const peers = network.places.map(({ advertise }) => advertise);
  const nodes = await Promise.all(
    network.places.map(async ({ port, advertise }): Promise<RaftNode> => {
      const dataDir = path.join(tempDir(), 'data');
      // The network's proxies need the hub key too.
      fs.mkdirSync(dataDir, { mode: 0o700 });
      fs.writeFileSync(path.join(dataDir, 'hub.key'), TEST_KEY.key, { mode: 0o600 });
      const disk = diskFaults(tempDir());
      const clock = new RemoteClock();
      const wallEnv = wallClocks.env(String(port));
      const preloads = `${disk.env['LD_PRELOAD']} ${wallEnv['LD_PRELOAD']}`;
      const env = { ...disk.env, ...clock.env, ...wallEnv, LD_PRELOAD: preloads };
      const start = (): Promise<HubProcess> => startNode({ dataDir, port, peers, advertise, secretFile, env });
      const node: RaftNode = {
        hub: await start(),
        name: advertise,
        clock,
        disk,
        setWallClock: (seconds) => wallClocks.set(String(port), seconds),
        restart: async () => {
          node.hub = await start();
        },
      };
      return node;
    }),
  );

  const link = async (node: RaftNode, others: readonly RaftNode[], faults: typeof CUT): Promise<void> => {
    for (const other of others.filter((candidate) => candidate !== node)) {
      const from = nodes.indexOf(node) + 1;
      const to = nodes.indexOf(other) + 1;
      await Promise.all([network.link(from, to, faults), network.link(to, from, faults)]);
    }
  };
  const findLeader = async (): Promise<RaftNode> =>
    (await whoLeads(nodes.map((node) => ({ node, hub: node.hub, address: node.hub.address })))).node;
  return {
    nodes,
    findLeader,
    findFollower: async () => {
      const leader = await findLeader();
      return nodes.find((node) => node !== leader) ?? assert.fail('there is no follower');
    },
    cut: (node, others = nodes) => link(node, others, CUT),
    heal: async () => {
      for (const node of nodes) {
        node.disk.clear();
        node.setWallClock(0);
        await link(node, nodes, FREE);
        if (node.hub.process.process.exitCode !== null) await node.restart();
      }
    },
    close: async () => {
      await Promise.all(nodes.map(({ hub }) => hub.kill9()));
      await network.close();
    },
  };
}

export interface PostgresNode extends StallingNode {
  /** Its connection to the database. */
  readonly proxy: TcpProxy;
}

export async function startStallingDatabaseHubs(): Promise<Deployment<PostgresNode>> {
  const server = await PostgresServer.start();
  const secrets = tempDir('ctx-secrets');
  const wallClocks = new WrongClocks(tempDir());
  const nodes = await Promise.all(
    (await freePorts(2)).map(async (port): Promise<PostgresNode> => {
      const proxy = await TcpProxy.listen(server.port);
      const clock = new RemoteClock();
      const name = `127.0.0.1:${port}`;
      const database = { CTX_HUB_ENGINE: 'postgres', CTX_HUB_ENGINE_URL: server.url('stalling', proxy.port) };
      const hub = await startHub({
        args: ['--port', String(port), '--advertise', name, '--secrets', secrets, '--no-rate-limit'],
        env: { ...database, ...clock.env, ...wallClocks.env(String(port)) },
      });
      return { hub, name, clock, proxy, setWallClock: (seconds) => wallClocks.set(String(port), seconds) };
    }),
  );
  return {
    nodes,
    heal: () => {
      for (const { proxy, setWallClock } of nodes) {
        Object.assign(proxy, { refuses: false, mute: false, trickles: false });
        setWallClock(0);
      }
      return Promise.resolve();
    },
    close: async () => {
      await Promise.all(nodes.map(({ hub }) => hub.kill9()));
      await Promise.all(nodes.map(({ proxy }) => proxy.close()));
      await server.stop();
    },
  };
}
