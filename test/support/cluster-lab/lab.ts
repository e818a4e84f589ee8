/**
 * A cluster of real `ctx hub` processes on a test network, with writers and listeners. Tests inject faults by node
 * number. At the end of a run, the responses that clients received are checked against every node's log. Each run is
 * limited in duration and number of entries, and cleans up after itself.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../../core/base/errors';
import type { StatusInfo } from '../../../core/model/protocol/responses';
import { TEST_KEY } from '../certificates';
import { rejectedIds, statusOf, sameLogs, whoLeads } from '../cluster-clients';
import { secretFileIn } from '../cluster-processes';
import { checkHistory, type Listening } from '../history';
import { registerClient, startHub, type HubProcess } from '../hub-process';
import { ctx, tempDir, until, userEnv } from '../processes';
import { Listener } from './listener';
import { CUT, FREE, type LinkFaults, type Network, type NodePlace } from './network';
import { Writers } from './writers';

export interface LabNode {
  /** The node's 1-based number, which also identifies it in the test network. */
  readonly number: number;
  readonly dataDir: string;
  /** The address that clients connect to. */
  address: string;
  hub: HubProcess;
}

export interface LabOptions {
  readonly nodes: number;
  /** The number of network slots reserved for nodes that join later. */
  readonly spare?: number;
  readonly network: (places: number) => Promise<Network>;
  /** Returns a node's data folder. Defaults to a temporary folder. */
  readonly folderOf?: (node: number) => string;
  readonly env?: (node: number) => Record<string, string>;
  readonly writers?: number;
  readonly pauseMs?: number;
}

const START_MS = 60_000;
const SETTLE_MS = 90_000;

export interface Concluded {
  readonly acknowledged: number;
  readonly refused: number;
  readonly unknown: number;
  readonly lines: number;
}

export class Lab {
  readonly nodes: LabNode[] = [];
  /** Clients that publish continuously once {@link open} has resolved. */
  writers = new Writers({ addresses: () => [], tokens: [], pauseMs: 0, mostEntries: 1 });
  private listeners: readonly Listener[] = [];
  private readonly folder = tempDir('ctx-lab');
  private readonly secretFile = secretFileIn(this.folder);
  /** Nodes that were removed or frozen permanently. Clients do not connect to them. */
  private readonly gone = new Set<LabNode>();
  private token = '';
  /** The error message of the last failed `ctx hub peer`. */
  private lastRefusal = '';

  private constructor(
    private readonly options: LabOptions,
    readonly network: Network,
  ) {}

  static async open(options: LabOptions): Promise<Lab> {
    const lab = new Lab(options, await options.network(options.nodes + (options.spare ?? 0)));
    try {
      await lab.begin();
      return lab;
    } catch (error) {
      await lab.close();
      throw error;
    }
  }

  private async begin(): Promise<void> {
    const { nodes, writers = 6, pauseMs = 4 } = this.options;
    const numbers = Array.from({ length: nodes }, (_, at) => at + 1);
    const peers = numbers.map((number) => this.place(number).advertise);
    const started = await Promise.all(numbers.map((number) => this.start(number, { peers })));
    this.nodes.push(...started);
    const leader = await this.leader();
    const clients = Array.from({ length: writers }, (_, at) => `writer-${at}`);
    const tokens = await Promise.all(clients.map((name) => registered(leader, 'alpha', name)));
    this.token = await registered(leader, 'beta', 'listener');
    const addresses = (): readonly string[] => this.members.map(({ address }) => address);
    this.writers = new Writers({ addresses, tokens, pauseMs, mostEntries: 4 });
    this.listeners = [0, 1].map((at) => new Listener(`listener-${at}`, this.token, addresses, at));
    this.writers.start();
    await this.writers.more(50);
  }

  place(number: number): NodePlace {
    const place = this.network.places[number - 1];
    assert.ok(place !== undefined, `the network has no place ${number}`);
    return place;
  }

  get members(): readonly LabNode[] {
    return this.nodes.filter((node) => !this.gone.has(node));
  }

  node(number: number): LabNode {
    const node = this.nodes.find((candidate) => candidate.number === number);
    assert.ok(node !== undefined, `there is no node ${number}`);
    return node;
  }

  others(...not: readonly LabNode[]): readonly LabNode[] {
    return this.members.filter((node) => !not.includes(node));
  }

  /** Waits until one of these nodes is the leader. */
  leader(among: readonly LabNode[] = this.members): Promise<LabNode> {
    return whoLeads(among, START_MS);
  }

  /** Returns one of the followers. */
  async follower(): Promise<LabNode> {
    const [follower] = this.others(await this.leader());
    assert.ok(follower !== undefined);
    return follower;
  }

  dataDirOf(number: number): string {
    const folder = this.options.folderOf?.(number) ?? path.join(this.folder, `node-${number}`);
    fs.mkdirSync(folder, { recursive: true });
    return path.join(folder, 'data');
  }

  /** Starts a node's process, reusing the node's data directory. */
  async process(
    number: number,
    { peers, program }: { peers?: readonly string[]; program?: string } = {},
  ): Promise<HubProcess> {
    const { host, port, advertise, wrap } = this.place(number);
    const dataDir = this.dataDirOf(number);
    if (!fs.existsSync(dataDir)) {
      // The network's proxies need the hub key too.
      fs.mkdirSync(dataDir, { mode: 0o700 });
      fs.writeFileSync(path.join(dataDir, 'hub.key'), TEST_KEY.key, { mode: 0o600 });
    }
    const founding = peers === undefined ? [] : ['--peers', peers.join(','), '--advertise', advertise];
    const cluster = ['--cluster-secret-file', this.secretFile, '--no-rate-limit', '--raft-keep-entries', '200'];
    return startHub({
      dataDir,
      args: ['--host', host, '--port', String(port), ...cluster, ...founding],
      env: this.options.env?.(number) ?? {},
      wrap,
      ...(program === undefined ? {} : { program }),
      deadlineMs: START_MS,
    });
  }

  private async start(number: number, options: { peers?: readonly string[] } = {}): Promise<LabNode> {
    const hub = await this.process(number, options);
    return { number, dataDir: this.dataDirOf(number), address: hub.address, hub };
  }

  /** Sends SIGKILL. */
  async kill(...nodes: readonly LabNode[]): Promise<void> {
    const ends = await Promise.all(nodes.map(({ hub }) => hub.kill9()));
    for (const { signal } of ends) assert.equal(signal, 'SIGKILL');
  }

  /** Sends SIGTERM. A leader transfers leadership before it exits. */
  async stop(node: LabNode): Promise<void> {
    assert.equal((await node.hub.stop()).code, 0);
  }

  async restart(node: LabNode, program?: string): Promise<void> {
    node.hub = await this.process(node.number, program === undefined ? {} : { program });
  }

  /** Sends SIGSTOP and waits until the processes have stopped. */
  async freeze(...nodes: readonly LabNode[]): Promise<void> {
    for (const { hub } of nodes) {
      hub.process.process.kill('SIGSTOP');
      await until('it stands still', () => stateOf(hub) === 'T');
    }
  }

  async thaw(...nodes: readonly LabNode[]): Promise<void> {
    for (const { hub } of nodes) {
      hub.process.process.kill('SIGCONT');
      await until('it runs', () => stateOf(hub) !== 'T');
    }
  }

  async link(from: LabNode, to: LabNode, faults: LinkFaults): Promise<void> {
    await this.network.link(from.number, to.number, faults);
  }

  /** Partitions the network into these groups, in both directions. */
  async part(...groups: readonly (readonly LabNode[])[]): Promise<void> {
    await this.between(groups, (from, to) => this.link(from, to, CUT));
  }

  async everyLink(faults: LinkFaults): Promise<void> {
    await this.between(
      this.nodes.map((node) => [node]),
      (from, to) => this.link(from, to, faults),
    );
  }

  async heal(): Promise<void> {
    await this.everyLink(FREE);
  }

  private async between(
    groups: readonly (readonly LabNode[])[],
    applyToLink: (from: LabNode, to: LabNode) => Promise<void>,
  ): Promise<void> {
    for (const group of groups) {
      for (const other of groups) {
        if (group === other) continue;
        for (const from of group) for (const to of other) await applyToLink(from, to);
      }
    }
  }

  /** Waits until the network has actually dropped or delayed messages between the two given nodes. */
  async faultSeen(from: LabNode, to: LabNode, atLeast = 1): Promise<void> {
    const before = await this.network.injected(from.number, to.number);
    await until(
      `something from node ${from.number} to node ${to.number} is lost or late`,
      async () => (await this.network.injected(from.number, to.number)) >= before + atLeast,
      SETTLE_MS,
    );
  }

  /**
   * Runs `ctx hub peer …` on a node's machine and network.
   * @returns the output, or undefined if the command failed
   */
  async peer(at: LabNode, ...args: readonly string[]): Promise<string | undefined> {
    const home = path.dirname(at.dataDir);
    const { wrap } = this.place(at.number);
    const command = ['hub', 'peer', ...args, '--data-dir', at.dataDir];
    const { code, stdout, stderr } = await ctx(command, { cwd: home, env: userEnv(home), wrap });
    if (code !== 0) this.lastRefusal = stderr;
    return code === 0 ? stdout : undefined;
  }

  /** Starts a node in the next free slot and asks one of the given nodes to add it. */
  async join(number: number, asked: () => readonly LabNode[] = () => this.members): Promise<LabNode> {
    const { advertise } = this.place(number);
    const peers = [advertise, ...this.members.map((member) => this.place(member.number).advertise)];
    const starting = this.start(number, { peers });
    starting.catch(() => undefined); // Reported below, where it is awaited.
    let at = 0;
    await until(
      `node ${number} is added`,
      async () => {
        const nodes = asked();
        const node = nodes[at++ % nodes.length];
        return node !== undefined && (await this.peer(node, 'add', advertise)) !== undefined;
      },
      SETTLE_MS,
    ).catch(this.explain);
    const node = await starting;
    this.nodes.push(node);
    return node;
  }

  /** Removes a node from the cluster. Clients no longer connect to it. */
  async remove(node: LabNode, asked: () => readonly LabNode[] = () => this.others(node)): Promise<void> {
    const { advertise } = this.place(node.number);
    let at = 0;
    await until(
      `node ${node.number} is removed`,
      async () => {
        const nodes = asked();
        const one = nodes[at++ % nodes.length];
        if (one === undefined) return false;
        const rows = await this.peer(one, 'list', '--json');
        if (rows !== undefined && !rows.includes(`"${advertise}"`)) return true;
        await this.peer(one, 'remove', advertise);
        return false;
      },
      SETTLE_MS,
    ).catch(this.explain);
    this.gone.add(node);
  }

  private readonly explain = (error: unknown): never => {
    throw new Error(`the last refusal was: ${this.lastRefusal}`, { cause: error });
  };

  /** On a busy machine, a node that has just restarted can take seconds to answer. */
  status(node: LabNode): Promise<StatusInfo> {
    return statusOf(node, START_MS);
  }

  /** Returns the addresses in this node's list of cluster members. */
  async addresses(node: LabNode): Promise<readonly string[]> {
    const { peers } = JSON.parse((await this.peer(node, 'list', '--json')) ?? '{"peers":[]}') as {
      peers: readonly { address: string }[];
    };
    return peers.map(({ address }) => address);
  }

  /** Clears all faults, waits for the logs to converge, and checks the history against the logs. */
  async conclude(): Promise<Concluded> {
    await this.heal();
    await this.leader();
    await this.writers.more(100, SETTLE_MS);
    await this.writers.stop();
    const bytes = await sameLogs(this.members, SETTLE_MS);
    const lines = bytes
      .toString()
      .split('\n')
      .slice(0, -1)
      .map((text) => {
        const { id, sequence } = JSON.parse(text) as { id: string; sequence: number };
        return { id, sequence, text };
      });
    const listeners = await this.heardAll(lines.length);
    const { operations } = this.writers;
    const logs = this.members.map(({ number }) => ({ node: `node-${number}`, lines }));
    const rejected = this.members.map((node) => ({ node: `node-${node.number}`, ids: rejectedIds(node) }));
    assert.deepEqual(checkHistory({ operations, logs, listeners, rejected }), []);
    const told = (kind: string): number => operations.filter((operation) => operation.told.kind === kind).length;
    return { acknowledged: told('ok'), refused: told('refused'), unknown: told('unknown'), lines: lines.length };
  }

  private async heardAll(count: number): Promise<readonly Listening[]> {
    await until('listeners have everything', () => this.listeners.every(({ seen }) => seen.length >= count), SETTLE_MS);
    return Promise.all(this.listeners.map((listener) => listener.stop()));
  }

  /** Stops the network and all clients and processes, regardless of their state. */
  async close(): Promise<void> {
    await Promise.all([this.writers.stop(), ...this.listeners.map((listener) => listener.stop())]);
    await Promise.all(
      this.nodes.map(({ hub }) => {
        // Only SIGKILL terminates a frozen process.
        hub.process.process.kill('SIGKILL');
        return hub.process.finished;
      }),
    );
    await this.network.close();
  }
}

/** Registers a client. Retries, because a new cluster on a busy machine may not be ready yet. */
function registered({ hub }: LabNode, project: string, name: string): Promise<string> {
  return until(
    `${name} is registered`,
    async () => {
      try {
        return (await registerClient(hub, project, name)).token;
      } catch (error) {
        if (error instanceof HubError && error.code === 'no_leader') return undefined;
        throw error;
      }
    },
    START_MS,
  );
}

/** Returns the Linux process state: R, S, D, T (stopped) or Z. */
function stateOf(hub: HubProcess): string | undefined {
  const stat = fs.readFileSync(`/proc/${String(hub.process.process.pid)}/stat`, 'utf8');
  return stat.slice(stat.lastIndexOf(')') + 2)[0];
}
