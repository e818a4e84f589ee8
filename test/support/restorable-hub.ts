/** A hub that loses its data and gets older data back, in each way that docs/hosting/backup.md describes. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { statusOf, whoLeads } from './cluster-clients';
import { freePorts, secretFileIn, startNode } from './cluster-processes';
import { backupTarget, hubCommand, logFile } from './hub-log';
import { type HubProcess, startHub } from './hub-process';
import type { PostgresServer } from './postgres-server';
import { tempDir, until } from './processes';
import { succeeded } from './projects';

/** The last two are hubs on PostgreSQL too, whose database goes back in time without `ctx hub restore`. */
const NODE_COUNTS = { 'a single hub': 1, Raft: 3, PostgreSQL: 2, 'a database dump': 2, 'a lagging standby': 2 };
export type Deployment = keyof typeof NODE_COUNTS;
export const DEPLOYMENTS = Object.keys(NODE_COUNTS) as readonly Deployment[];

export const needsPostgres = (deployment: Deployment): boolean => !['a single hub', 'Raft'].includes(deployment);
export const rewindsDatabase = (deployment: Deployment): boolean =>
  deployment === 'a database dump' || deployment === 'a lagging standby';

export interface RestoreOptions {
  /** A copy of the audit log, or undefined if that is lost. */
  readonly auditFile: string | undefined;
  /** Whether the restore replaces the first node's log, which it can then read. PostgreSQL has no such restore. */
  readonly replacesLog?: boolean;
  /** Whether the hubs of a database that went back stay down, except for the first, until {@link startMissing}. */
  readonly startsOnlyFirst?: boolean;
  readonly leavesAccessUnconfirmed?: boolean;
}

let schemaCount = 0;

export class RestorableHub {
  /** The running nodes. They keep their ports and data directories. */
  nodes: HubProcess[] = [];
  private readonly folder = tempDir('ctx-hubs');
  private readonly urlFile = path.join(this.folder, 'database.url');
  private readonly secretFile = secretFileIn(this.folder);
  private schema = '';

  private constructor(
    public deployment: Deployment,
    private ports: readonly number[],
    private server: PostgresServer | undefined,
  ) {}

  /** @param server for a deployment on PostgreSQL. Hubs can use one server in turn. */
  static async start(deployment: Deployment, server?: PostgresServer): Promise<RestorableHub> {
    const hub = new RestorableHub(deployment, await freePorts(NODE_COUNTS[deployment]), server);
    for (const index of hub.ports.keys()) fs.mkdirSync(path.dirname(hub.getDataDir(index)));
    if (server !== undefined) {
      hub.useNewSchema();
      // The first hub on a database creates the secrets that the others read.
      hub.nodes = [await hub.startNode(0)];
    }
    await hub.startMissing({ peers: hub.addresses });
    return hub;
  }

  get first(): HubProcess {
    return this.nodes[0] ?? assert.fail('The hub is stopped');
  }

  /** The operator works on the first node. */
  get dataDir(): string {
    return this.getDataDir(0);
  }

  /** Starts the nodes that aren't running. */
  async startMissing(options: { peers?: readonly string[] } = {}): Promise<void> {
    const indexes = [...this.ports.keys()].slice(this.nodes.length);
    this.nodes.push(...(await Promise.all(indexes.map((index) => this.startNode(index, options)))));
    if (this.deployment === 'Raft') await whoLeads(this.nodes.map((hub) => ({ hub, address: hub.address })));
  }

  async stop(how: 'stop' | 'kill9' = 'stop'): Promise<void> {
    await Promise.all(this.nodes.splice(0).map((node) => node[how]()));
  }

  async restart(): Promise<void> {
    await this.stop();
    await this.startMissing();
  }

  /** Stops the hub. The next {@link restore} brings it back as one node of another deployment. */
  async switchTo(deployment: Deployment, server?: PostgresServer): Promise<void> {
    await this.keepOnlyFirst();
    this.deployment = deployment;
    this.server = server;
    if (server === undefined) return;
    for (const name of ['hub.key', 'admin.token'])
      fs.copyFileSync(path.join(this.dataDir, name), path.join(this.folder, name));
  }

  /** Stops every node, and forgets all but the first. */
  async keepOnlyFirst(): Promise<void> {
    await this.stop();
    this.ports = this.ports.slice(0, 1);
  }

  /** Adds a node with an empty data directory to a cluster. */
  async addNode(): Promise<void> {
    const dataDir = this.getDataDir(this.ports.length);
    fs.rmSync(dataDir, { recursive: true, force: true });
    fs.mkdirSync(path.dirname(dataDir), { recursive: true });
    this.ports = [...this.ports, ...(await freePorts(1))];
    await Promise.all([this.startMissing({ peers: this.addresses }), this.addPeers(this.addresses.slice(-1))]);
  }

  /** Stops the last node, which the cluster has removed. */
  async forgetLastNode(): Promise<void> {
    await this.nodes.pop()?.kill9();
    this.ports = this.ports.slice(0, -1);
    await this.startMissing();
  }

  /** Waits until every running node has the same log. */
  async settle(): Promise<void> {
    if (this.nodes.length < 2) return;
    await until('the nodes have the same log', async () => {
      const statuses = await Promise.all(this.nodes.map((hub) => statusOf({ hub, address: hub.address }, 20_000)));
      return new Set(statuses.map(({ head }) => head.digest)).size === 1;
    });
  }

  /** Returns every stored line, including those that readers don't get. */
  async readLog(): Promise<string> {
    await this.settle();
    const folders = this.server === undefined ? this.nodes.map(({ dataDir }) => dataDir) : [await this.runBackup()];
    return folders.map((folder) => fs.readFileSync(logFile(folder), 'utf8')).join('');
  }

  /** Returns the lines in the database, or nothing without one. Unlike {@link readLog}, this takes no backup. */
  async readDatabase(): Promise<string> {
    const rows = await this.server?.ask<{ line: string }>(`select line from ${this.schema}.entries`);
    return rows?.map(({ line }) => line).join('\n') ?? '';
  }

  copyAuditLog(): string {
    const file = path.join(tempDir('ctx-audit'), 'audit.jsonl');
    fs.copyFileSync(path.join(this.dataDir, 'audit.jsonl'), file);
    return file;
  }

  /** @returns the path of a copy for {@link restore} */
  async backUp(): Promise<string> {
    await this.settle();
    if (this.deployment === 'a lagging standby') return this.database.copyAsStandby();
    if (this.deployment !== 'a database dump') return this.runBackup();
    const file = backupTarget();
    await this.database.dump(file, this.schema);
    return file;
  }

  /** @returns what `ctx hub restore` has printed, if the deployment uses it */
  async restore(backup: string, options: RestoreOptions): Promise<string> {
    if (rewindsDatabase(this.deployment)) {
      await this.rewindDatabase(backup, options);
      return '';
    }

    await this.stop();
    const flags = options.leavesAccessUnconfirmed === true ? ['--yes'] : ['--yes', '--confirm-access'];
    if (options.auditFile !== undefined) flags.push('--audit-file', options.auditFile);
    if (options.replacesLog === true && this.deployment === 'Raft') flags.push('--force');
    for (const index of this.ports.keys()) {
      const keepsLog = index === 0 && options.replacesLog === true;
      fs.rmSync(path.join(this.getDataDir(index), keepsLog ? 'audit.jsonl' : ''), { recursive: true });
    }
    const { stdout, stderr } = succeeded(await hubCommand(this.dataDir, 'restore', backup, ...flags));

    if (this.deployment === 'PostgreSQL') {
      this.useNewSchema();
      succeeded(await hubCommand(this.dataDir, 'move', '--engine-url-file', this.urlFile));
    }
    await (this.deployment === 'Raft' ? this.growCluster() : this.startMissing());
    return stdout + stderr;
  }

  private get addresses(): string[] {
    return this.ports.map((port) => `127.0.0.1:${port}`);
  }

  private get database(): PostgresServer {
    return this.server ?? assert.fail(`${this.deployment} has no database`);
  }

  private get engineArgs(): string[] {
    return this.server === undefined ? [] : ['--engine-url-file', this.urlFile, '--secrets', this.folder];
  }

  private getDataDir(index: number): string {
    return path.join(this.folder, String(index), 'data');
  }

  private useNewSchema(): void {
    this.schema = `hub_${++schemaCount}`;
    fs.writeFileSync(this.urlFile, this.database.url(this.schema), { mode: 0o600 });
  }

  private startNode(index: number, { peers }: { peers?: readonly string[] } = {}): Promise<HubProcess> {
    const dataDir = this.getDataDir(index);
    const port = this.ports[index] ?? 0;
    if (this.deployment === 'Raft')
      return startNode({ dataDir, port, secretFile: this.secretFile, ...(peers && { peers }) });
    const args = ['--port', String(port), '--no-rate-limit'];
    if (this.server !== undefined) args.push('--engine', 'postgres', ...this.engineArgs);
    return startHub({ dataDir, args });
  }

  private async runBackup(): Promise<string> {
    const backup = backupTarget();
    succeeded(await hubCommand(this.dataDir, 'backup', backup, ...this.engineArgs));
    return backup;
  }

  /** Converts the restored hub to a cluster, and adds the other nodes. */
  private async growCluster(): Promise<void> {
    this.nodes = [await this.startNode(0, { peers: this.addresses.slice(0, 1) })];
    await Promise.all([this.startMissing({ peers: this.addresses }), this.addPeers(this.addresses.slice(1))]);
  }

  private async addPeers(addresses: readonly string[]): Promise<void> {
    for (const address of addresses) {
      const add = async () => (await hubCommand(this.dataDir, 'peer', 'add', address)).code === 0;
      await until(`${address} is added`, add, 60_000);
    }
  }

  private async rewindDatabase(backup: string, { auditFile, startsOnlyFirst }: RestoreOptions): Promise<void> {
    await this.settle();
    // Nobody stops the hubs for a failover.
    if (this.deployment === 'a lagging standby') await this.database.failOverTo(backup);
    await this.stop();
    if (this.deployment === 'a database dump') {
      await this.database.ask(`drop schema ${this.schema} cascade`);
      await this.database.load(backup);
    }

    for (const index of this.ports.keys()) {
      const dataDir = this.getDataDir(index);
      if (auditFile === undefined) fs.rmSync(dataDir, { recursive: true });
      else fs.copyFileSync(auditFile, path.join(dataDir, 'audit.jsonl'));
    }
    if (startsOnlyFirst === true) this.nodes = [await this.startNode(0)];
    else await this.startMissing();
  }
}
