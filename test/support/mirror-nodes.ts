/** The nodes of one hub, as a Raft cluster or on PostgreSQL, for tests of mirrors that outlive a node. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { getAt } from '../../core/base/get-at';
import { GUIDE_SEARCH_PATH, type GuideSearchResponse } from '../../core/model/protocol/guide-search';
import { TAKEOVER_AFTER_MS } from '../../hub/mirror/sharing/silent-nodes';
import { RemoteClock } from './clocks';
import { freePorts, secretFileIn, startNode } from './cluster-processes';
import { sendWithToken } from './guide-permissions';
import { backupTarget, hubCommand, logFile } from './hub-log';
import { type HubProcess, registerClient, startHub } from './hub-process';
import { PostgresServer } from './postgres-server';
import { tempDir, until, userEnv } from './processes';
import { succeeded } from './projects';
import { Recording } from './recording';
import { takeReleasedPorts } from './released';
import { runCommand } from './run-command';

export const ENGINES = ['Raft', 'PostgreSQL'] as const;
type Engine = (typeof ENGINES)[number];
export const GUIDE_QUERY = { query: 'quarantine', limit: 50 };
const WAIT_MS = 90_000;

/** Lists the guides as `project/name`, and then `?project` for each that wasn't searched. */
export function formatGuides(body: string): string {
  const { guides = [], unsearched = [] } = JSON.parse(body) as Partial<GuideSearchResponse>;
  const names = guides.map((guide) => `${guide.project}/${path.posix.basename(guide.path, '.md')}`);
  return [...names.sort(), ...unsearched.map((project) => `?${project}`)].join(' ');
}

export class MirrorNode {
  readonly clock = new RemoteClock();
  hub!: HubProcess;
  isRunning = false;
  private program: string | undefined;

  constructor(
    readonly dataDir: string,
    private readonly launch: (node: MirrorNode, program: string | undefined) => Promise<HubProcess>,
  ) {}

  /** @param program another build's `ctx.js` */
  async restart(program?: string): Promise<void> {
    await this.stop();
    this.program = program;
    this.hub = await this.launch(this, program);
    this.isRunning = true;
  }

  async stop(): Promise<void> {
    if (this.isRunning) await this.hub.stop();
    this.isRunning = false;
  }

  async kill(): Promise<void> {
    if (this.isRunning) await this.hub.kill9();
    this.isRunning = false;
  }

  /**
   * Runs `ctx hub …` with the node's own version.
   * @returns all that it printed
   */
  async run(...args: readonly string[]): Promise<string> {
    const cwd = path.dirname(this.dataDir);
    const options = { cwd, env: userEnv(cwd), ...(this.program && { program: this.program }) };
    const { stdout, stderr } = succeeded(await runCommand(['hub', ...args, '--data-dir', this.dataDir], options));
    return stderr + stdout;
  }

  /** Waits until the command prints this, whatever its exit code. */
  async waitFor(pattern: RegExp, ...args: readonly string[]): Promise<void> {
    let output = '';
    const check = async (): Promise<boolean> => {
      const { stdout, stderr } = await hubCommand(this.dataDir, ...args);
      output = stderr + stdout;
      return pattern.test(output);
    };
    await until(`"${args.join(' ')}" prints ${pattern}`, check, WAIT_MS).catch((error: unknown) => {
      throw new Error(`${String(error)}\n${output}`);
    });
  }
}

interface StartOptions {
  readonly args?: readonly string[];
  readonly env?: Record<string, string>;
}

export class MirrorNodes {
  token = '';
  private releasePorts: (() => void) | undefined;

  private constructor(
    readonly all: readonly [MirrorNode, MirrorNode, MirrorNode],
    /** What `ctx hub backup` needs to reach the log. */
    readonly engineArgs: readonly string[],
    private readonly server: PostgresServer | undefined,
  ) {}

  static async start(engine: Engine, options: StartOptions = {}): Promise<MirrorNodes> {
    const nodes = await MirrorNodes.create(engine, tempDir('ctx-nodes'), await freePorts(3), options);
    // The first hub on a database creates the secrets that the others read.
    if (nodes.server !== undefined) await nodes.all[0].restart();
    await Promise.all(nodes.all.filter(({ isRunning }) => !isRunning).map((node) => node.restart()));
    await nodes.waitUntilHealthy();
    nodes.token = (await registerClient(nodes.all[0].hub, 'reader')).token;
    return nodes;
  }

  /** Starts the nodes of a recording, which has an archive for each engine. */
  static async upgrade(engine: Engine, name: string): Promise<{ nodes: MirrorNodes; recording: Recording }> {
    const recording = await Recording.unpack<{ token: string }>(`${name}-${engine === 'Raft' ? 'raft' : 'postgres'}`);
    // A Raft log has the nodes' addresses, so they keep their ports. The port below those is their lock.
    const { ports } = recording.manifest;
    const releasePorts = await takeReleasedPorts(getAt(ports, 0) - 1);
    const nodes = await MirrorNodes.create(engine, recording.folder, ports, {});
    nodes.releasePorts = releasePorts;
    nodes.token = recording.values.token;
    try {
      for (const { dataDir } of nodes.all) recording.redirectRemote(path.dirname(dataDir));
      await nodes.server?.load(recording.path('postgres.sql'));
      await Promise.all(nodes.all.map((node) => node.restart()));
      await nodes.waitUntilHealthy();
    } catch (error) {
      await nodes.close();
      throw error;
    }
    return { nodes, recording };
  }

  private static async create(
    engine: Engine,
    folder: string,
    ports: readonly number[],
    { args = [], env: sharedEnv }: StartOptions,
  ): Promise<MirrorNodes> {
    const secretFile = secretFileIn(folder);
    const peers = ports.map((port) => `127.0.0.1:${port}`);
    const server = engine === 'PostgreSQL' ? await PostgresServer.start() : undefined;
    const urlFile = path.join(folder, 'database.url');
    if (server !== undefined) fs.writeFileSync(urlFile, server.url('mirrors'), { mode: 0o600 });
    const engineArgs = server === undefined ? [] : ['--engine-url-file', urlFile, '--secrets', folder];
    const createNode = (index: number): MirrorNode => {
      const port = ports[index] ?? 0;
      fs.mkdirSync(path.join(folder, String(index)), { recursive: true });
      return new MirrorNode(path.join(folder, String(index), 'data'), ({ dataDir, clock }) => {
        const env = { ...sharedEnv, ...clock.env };
        if (server === undefined) return startNode({ dataDir, port, secretFile, peers, args, env });
        const own = ['--port', String(port), '--advertise', `127.0.0.1:${port}`, '--engine', 'postgres'];
        return startHub({
          dataDir,
          args: [...own, ...engineArgs, ...args],
          env,
        });
      });
    };
    return new MirrorNodes([createNode(0), createNode(1), createNode(2)], engineArgs, server);
  }

  get running(): readonly MirrorNode[] {
    return this.all.filter(({ isRunning }) => isRunning);
  }

  async waitUntilHealthy(): Promise<void> {
    for (const node of this.running) await node.waitFor(/"state":"healthy"/, 'status', '--json');
  }

  async listGuides({ hub }: MirrorNode): Promise<string> {
    return formatGuides((await sendWithToken(hub, this.token, GUIDE_SEARCH_PATH, GUIDE_QUERY)).body);
  }

  async waitForGuides(expected: string, nodes = this.running): Promise<void> {
    for (const node of nodes) {
      let served = '';
      const check = async (): Promise<boolean> => {
        served = await this.listGuides(node);
        return served === expected;
      };
      await until(`a node serves "${expected}"`, check, WAIT_MS).catch((error: unknown) => {
        throw new Error(`${String(error)}\nNode ${this.all.indexOf(node)} serves "${served}".`);
      });
    }
  }

  async readLog(): Promise<string> {
    const backup = backupTarget();
    await this.running[0]?.run('backup', backup, ...this.engineArgs);
    return fs.readFileSync(logFile(backup), 'utf8');
  }

  /** Moves the running nodes' clocks past the time after which they take over from a silent node. */
  async skipSilence(): Promise<void> {
    for (const node of this.running) await node.waitFor(/which isn't answering/, 'mirror');
    await Promise.all(this.running.map(({ clock }) => clock.jump(TAKEOVER_AFTER_MS)));
  }

  /** Copies the database as it is now, and returns a function that puts the copy back while the nodes are stopped. */
  async copyDatabase(): Promise<() => Promise<void>> {
    const server = this.server ?? assert.fail('Raft has no database');
    const file = path.join(tempDir('ctx-dump'), 'dump.sql');
    await server.dump(file);
    return async () => {
      await server.ask('drop schema mirrors cascade');
      await server.load(file);
    };
  }

  async stopDatabase(): Promise<void> {
    await this.server?.stop();
  }

  async close(): Promise<void> {
    await Promise.all(this.all.map((node) => node.kill()));
    await this.stopDatabase();
    this.releasePorts?.();
  }
}
