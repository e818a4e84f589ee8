/** A private PostgreSQL server for tests, in a temporary folder and on a free local port. */

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { Client } from 'pg';
import { freePorts } from './cluster-processes';
import { run, tempDir, type ProcessOwner, type Running } from './processes';

/** The directory where Debian installs PostgreSQL. This directory is not on the PATH. */
const DEBIAN = '/usr/lib/postgresql';
const USER = 'ctx';

function programs(): string | undefined {
  const versions = fs.existsSync(DEBIAN) ? fs.readdirSync(DEBIAN).sort((a, b) => Number(b) - Number(a)) : [];
  const folders = [
    ...versions.map((version) => path.join(DEBIAN, version, 'bin')),
    ...(process.env['PATH'] ?? '').split(':'),
  ];
  return folders.find((folder) => ['initdb', 'postgres'].every((name) => fs.existsSync(path.join(folder, name))));
}

/** Returns the user to run the server as, because PostgreSQL refuses to run as root. */
function owner(): ProcessOwner | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const id = (flag: string): number => Number(execFileSync('id', [flag, 'postgres'], { encoding: 'utf8' }));
  return { uid: id('-u'), gid: id('-g') };
}

/** Under Wine, Linux's programs are visible but can't be started. */
export const isPostgresHere = process.platform !== 'win32' && programs() !== undefined;

export class PostgresServer {
  private running: Running | undefined;

  private constructor(
    private readonly bin: string,
    readonly folder: string,
    readonly port: number,
    private readonly owner: ProcessOwner | undefined,
  ) {}

  private static async place(): Promise<PostgresServer> {
    const [port = 0] = await freePorts(1);
    const folder = tempDir('ctx-pg');
    const user = owner();
    if (user !== undefined) fs.chownSync(folder, user.uid, user.gid);
    return new PostgresServer(programs() ?? '', folder, port, user);
  }

  static async start(): Promise<PostgresServer> {
    const server = await PostgresServer.place();
    await server.toEnd('initdb', '--no-sync', '--auth=trust', `--username=${USER}`, '--encoding=UTF8', '--locale=C');
    await server.restart();
    return server;
  }

  /** Starts a standby that replicates this server. */
  async addStandby(): Promise<PostgresServer> {
    const standby = await this.createStandby();
    await standby.restart();
    return standby;
  }

  private async createStandby(): Promise<PostgresServer> {
    const standby = await PostgresServer.place();
    await standby.toEnd(
      'pg_basebackup',
      '--write-recovery-conf',
      '--checkpoint=fast',
      '--no-sync',
      `--dbname=${this.own}`,
    );
    return standby;
  }

  /** Returns the folder of a standby that receives nothing from now on. */
  async copyAsStandby(): Promise<string> {
    return (await this.createStandby()).folder;
  }

  /** Stops this server, and promotes a standby from {@link copyAsStandby} at the same address. */
  async failOverTo(standbyFolder: string): Promise<void> {
    await this.stop();
    fs.rmSync(path.join(this.folder, 'data'), { recursive: true });
    execFileSync('cp', ['-a', path.join(standbyFolder, 'data'), this.folder]);
    await this.restart('primary_conninfo=');
    await this.promote();
  }

  /** Promotes a standby to primary. */
  async promote(): Promise<void> {
    await this.ask('select pg_promote()');
  }

  /** Makes a standby follow another primary. */
  async follow(primary: PostgresServer): Promise<void> {
    await this.stop();
    await this.restart(`primary_conninfo=${primary.own}`);
  }

  /** What the server has logged since its last start. */
  get log(): string {
    return this.running?.stderr() ?? '';
  }

  private get own(): string {
    return `host=127.0.0.1 port=${this.port} user=${USER}`;
  }

  private async toEnd(name: string, ...args: readonly string[]): Promise<void> {
    const { code, stderr } = await this.program(name, ...args).finished;
    if (code !== 0) throw new Error(`${name}: ${stderr}`);
  }

  private program(name: string, ...args: readonly string[]): Running {
    const command = [path.join(this.bin, name), '-D', path.join(this.folder, 'data'), ...args];
    return run(command, { cwd: this.folder, owner: this.owner });
  }

  /**
   * Restarts the server.
   * @param settings server settings, such as `synchronous_standby_names=nobody`
   */
  async restart(...settings: readonly string[]): Promise<void> {
    const flags = [
      `port=${this.port}`,
      'listen_addresses=127.0.0.1',
      `unix_socket_directories=${this.folder}`,
      ...settings,
    ];
    this.running = this.program('postgres', ...flags.flatMap((flag) => ['-c', flag]));
    await this.running.says(/database system is ready to accept (?:read-only )?connections/, 60_000);
  }

  /** Sends SIGKILL, which has the same effect as a power failure except that the OS page cache survives. */
  async kill9(): Promise<void> {
    this.running?.process.kill('SIGKILL');
    await this.running?.finished;
    // The child processes exit on their own. Remove the PID file so that the next start doesn't wait for them.
    fs.rmSync(path.join(this.folder, 'data', 'postmaster.pid'), { force: true });
  }

  async stop(): Promise<void> {
    this.running?.process.kill('SIGINT');
    await this.running?.finished;
  }

  /**
   * Returns the connection URL.
   * @param port a proxy's port, to use instead of the server's own port
   */
  url(schema: string, port = this.port): string {
    return `postgres://${USER}@127.0.0.1:${port}/postgres?schema=${schema}`;
  }

  dump(file: string, schema?: string): Promise<void> {
    return this.runClient('pg_dump', '-f', file, ...(schema === undefined ? [] : ['--schema', schema]));
  }

  /** Loads a `pg_dump` file. */
  load(file: string): Promise<void> {
    return this.runClient('psql', '-q', '-v', 'ON_ERROR_STOP=1', '-f', file);
  }

  private async runClient(name: string, ...args: readonly string[]): Promise<void> {
    const command = [path.join(this.bin, name), ...args, `${this.own} dbname=postgres`];
    const { code, stderr } = await run(command, { cwd: this.folder }).finished;
    if (code !== 0) throw new Error(`${name}: ${stderr}`);
  }

  /** Runs statements as the operator. */
  async ask<Row extends Record<string, unknown>>(text: string): Promise<readonly Row[]> {
    const client = new Client({ host: '127.0.0.1', port: this.port, user: USER, database: 'postgres' });
    await client.connect();
    try {
      return (await client.query<Row>(text)).rows;
    } finally {
      await client.end();
    }
  }
}
