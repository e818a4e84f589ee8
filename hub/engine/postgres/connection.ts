/** A PostgreSQL connection that detects disconnects promptly. On its own, the client library could wait forever. */

import { randomBytes } from 'node:crypto';
import net from 'node:net';
import { Client, DatabaseError, type QueryResultRow } from 'pg';
import { HubError } from '../../../core/base/errors';
import { SerialQueue } from '../../../core/base/serial-queue';
import type { DatabaseServer } from '../../config/database-url';
import { LogUnreachableError } from '../shared-log/shared-log';

/** The connection is considered lost if the server doesn't respond to a query for this long. */
const QUERY_TIMEOUT_MS = 3_000;

/** SQLSTATE codes (PostgreSQL manual, appendix A). */
const READ_ONLY = '25006';
const DISK_FULL = '53100';
const UNIQUE_VIOLATION = '23505';
const INSUFFICIENT_PRIVILEGE = '42501';
/**
 * Transient SQLSTATE classes: connection, resource, operator intervention, rollback, and transaction or lock timeouts.
 */
const TRANSIENT_SQLSTATE = /^(?:08|53|57|40|25P|55P03)/;
const WARNING_CLASS = '01';
/** SQLSTATE classes for a denied connection, such as a wrong password or a nonexistent database. */
const ACCESS_DENIED = /^(?:28|3D)/;

/** Whether the error is a unique constraint violation. */
export const isUniqueViolation = (error: unknown): boolean =>
  error instanceof DatabaseError && error.code === UNIQUE_VIOLATION;

export const lacksPrivilege = ({ cause }: HubError): boolean =>
  cause instanceof DatabaseError && cause.code === INSUFFICIENT_PRIVILEGE;

/** The client library has no code for this error. */
const NO_TLS_MESSAGE = 'The server does not support SSL connections';

/**
 * Terminates stale connections. A backend that is waiting for a standby doesn't notice when its client disconnects, so
 * each retry and each restart would otherwise leak connections. Another process's connection is stale only if its query
 * has timed out, because a cloned machine may run a hub with the same node ID.
 */
const TERMINATE_STALE_QUERY = `select pg_terminate_backend(pid) from pg_stat_activity
  where pid <> pg_backend_pid() and usename = session_user and (application_name = $1
    or strpos(application_name, $2) > 0 and state = 'active' and query_start < now() - interval '${QUERY_TIMEOUT_MS} ms')`;

/** Returns a name for this process, which starts with its node's ID. */
export const createProcessName = (nodeId = ''): string => nodeId + randomBytes(4).toString('hex');

export interface PgConnectionOptions {
  /** A unique name of at most 30 ASCII characters. Opening a connection terminates older ones with the same name. */
  readonly name: string;
  /** If the name has this ID, the connections that the node's earlier processes left behind are terminated too. */
  readonly nodeId?: string | undefined;
  /** Called with each warning that the server sends at login. */
  readonly warn?: ((message: string) => void) | undefined;
  /** Runs first on each new connection. If it fails, the connection is discarded. */
  readonly initialize: (connection: PgConnection) => Promise<unknown>;
  readonly queryTimeoutMs?: number;
}

/**
 * The server settings that keep acknowledged entries durable and intact. The hub refuses to use a server that lacks
 * these settings.
 */
const REQUIRED_SETTINGS = [
  ['fsync', ['on']],
  ['synchronous_commit', ['on', 'remote_apply']],
  ['server_encoding', ['UTF8']],
] as const;

interface ServerInfo extends QueryResultRow {
  readonly standby: boolean;
  readonly version: string;
  /**
   * The values of the required settings. A value is null if the setting is hidden, as it is on some managed services.
   */
  readonly settings: readonly (string | null)[];
  /** The standbys that must receive a write before it is confirmed. Empty if there are none. */
  readonly standbys: string;
  /** Whether the server is Neon, which runs with `fsync` off because its storage service makes commits durable. */
  readonly neon: boolean;
}

const SERVER_INFO_QUERY = `select pg_is_in_recovery() as standby, current_setting('server_version') as version,
  current_setting('synchronous_standby_names') as standbys,
  coalesce(current_setting('neon.timeline_id', true), '') <> '' as neon,
  array(select current_setting(name, true) from unnest($1::text[]) as name) as settings`;

function createNoTlsError(servers: readonly DatabaseServer[]): HubError {
  const locations = servers.map(({ location }) => location).join(', ');
  const problem = `The database at ${locations} has no TLS, and the hub doesn't fall back to plain text with sslmode=prefer or allow.`;
  const advice = 'Put sslmode=disable in the URL, or turn on TLS and use sslmode=verify-full or verify-ca.';
  return new HubError('config', problem, { advice });
}

export class PgConnection {
  private readonly socket = new net.Socket();
  private readonly client: Client;
  private lossError: LogUnreachableError | undefined;
  private readonly lossPromise: Promise<never>;
  private rejectOnLoss: (error: LogUnreachableError) => void = () => undefined;
  private readonly queryQueue = new SerialQueue();
  private hasWarning = false;
  private isLoggedIn = false;
  private lacksTls = false;
  /** The server's synchronous standbys, while the connection's first write is in progress. */
  private awaitedStandbys = '';
  private readonly name: string;
  private readonly queryTimeoutMs: number;
  /** The server's version, location and durability, for the hub's status. */
  description = '';

  private constructor(
    readonly server: DatabaseServer,
    private readonly options: PgConnectionOptions,
  ) {
    this.name = `${server.application} ${options.name}`;
    this.queryTimeoutMs = options.queryTimeoutMs ?? QUERY_TIMEOUT_MS;
    this.client = new Client({
      connectionString: server.url,
      stream: () => this.socket,
      connectionTimeoutMillis: QUERY_TIMEOUT_MS,
      application_name: this.name,
    });
    this.lossPromise = new Promise((_, reject) => (this.rejectOnLoss = reject));
    this.lossPromise.catch(() => undefined);
    this.client.on('error', (error) => this.disconnect(error.message));
    this.client.on('end', () => this.disconnect('the connection was closed'));
    this.client.on('notice', ({ code, message = '', hint = '' }) => {
      if (code?.startsWith(WARNING_CLASS) !== true) return;
      if (this.isLoggedIn) this.hasWarning = true;
      else options.warn?.(`The database at ${server.location} warns at login: ${message}. ${hint}`.trim());
    });
    this.socket.on('timeout', () => this.disconnectWith(this.createTimeoutError()));
  }

  /**
   * Connects to the first server that accepts writes.
   * @throws LogUnreachableError, or HubError for permanent errors
   */
  static async open(servers: readonly DatabaseServer[], options: PgConnectionOptions) {
    const reasons: string[] = [];
    let needsFallback = true;
    for (const server of servers) {
      const connection = new PgConnection(server, options);
      try {
        await connection.connect();
        await options.initialize(connection);
        connection.awaitedStandbys = '';
        return connection;
      } catch (error) {
        connection.disconnect('not used');
        if (!(error instanceof LogUnreachableError)) throw error;
        reasons.push(error.message);
        needsFallback &&= connection.lacksTls && server.expectsFallback;
      }
    }
    if (needsFallback) throw createNoTlsError(servers);
    throw new LogUnreachableError(reasons.join(' '));
  }

  get isLost(): boolean {
    return this.lossError !== undefined;
  }

  get isInTransaction(): boolean {
    // The status is `I` for an idle connection.
    return this.client.getTransactionStatus() !== 'I';
  }

  /**
   * Subscribes to a channel.
   * @param onNotification called with the payload of each notification from another connection
   */
  async listen(channel: string, onNotification: (text?: string) => void): Promise<void> {
    await this.run(`listen ${channel}`);
    const [backend] = await this.query<{ pid: number }>('select pg_backend_pid() as pid');
    this.client.on('notification', ({ processId, payload }) => {
      if (processId !== backend?.pid) onNotification(payload);
    });
  }

  private async connect(): Promise<void> {
    await this.runGuarded(() => this.client.connect());
    this.isLoggedIn = true;
    const [serverInfo] = await this.query<ServerInfo>(SERVER_INFO_QUERY, [REQUIRED_SETTINGS.map(([name]) => name)]);
    if (serverInfo === undefined) throw this.createUnreachableError('it returned no server information');
    await this.query(TERMINATE_STALE_QUERY, [this.name, this.options.nodeId ?? null]);
    if (serverInfo.standby) throw this.createReadOnlyError('it is a standby');

    this.awaitedStandbys = serverInfo.standbys;
    const standbyText =
      serverInfo.standbys === '' ? 'no synchronous standby' : `synchronous standbys ${serverInfo.standbys}`;
    const hiddenSettings = REQUIRED_SETTINGS.filter((_, index) => (serverInfo.settings[index] ?? '') === '').map(
      ([name]) => name,
    );
    const unverifiedText = hiddenSettings.length === 0 ? '' : ` (cannot verify ${hiddenSettings.join(' and ')})`;
    this.description = `PostgreSQL ${serverInfo.version} at ${this.server.location}${unverifiedText}, ${standbyText}`;

    REQUIRED_SETTINGS.forEach(([name, allowedValues], index) => {
      const value = serverInfo.settings[index] ?? '';
      const isHidden = value === '';
      const isAllowed = (allowedValues as readonly string[]).includes(value);
      const isSafeOnNeon = name === 'fsync' && serverInfo.neon;
      if (isHidden || isAllowed || isSafeOnNeon) return;
      const problem = `The database at ${this.server.location} has ${name} = ${value}, but the hub requires ${allowedValues[0]}`;
      throw new HubError(
        'config',
        `${problem}. Change the setting, then start the hub again. If your provider doesn't allow that, use another database.`,
      );
    });
  }

  query<Row extends QueryResultRow>(text: string, values: readonly unknown[] = []): Promise<readonly Row[]> {
    return this.runGuarded(async () => (await this.client.query<Row>(text, [...values])).rows);
  }

  async run(text: string): Promise<void> {
    await this.runGuarded(() => this.client.query(text));
  }

  /** Runs queries serially. Each query fails if the connection is lost. */
  private runGuarded<T>(runQuery: () => Promise<T>): Promise<T> {
    return this.queryQueue.run(async () => {
      if (this.lossError !== undefined) throw new LogUnreachableError(this.lossError.message);
      this.hasWarning = false;
      this.socket.setTimeout(this.queryTimeoutMs);
      try {
        const result = await Promise.race([runQuery(), this.lossPromise]);
        // If a commit is canceled while waiting for a standby, PostgreSQL still reports success and only issues a
        // warning.
        // oxlint-disable-next-line typescript/no-unnecessary-condition -- set by the notice handler
        if (this.hasWarning)
          throw this.disconnect('it confirmed a write with a warning, so the write may not have reached a standby');
        return result;
      } catch (error) {
        throw this.translateError(error);
      } finally {
        this.socket.setTimeout(0);
      }
    });
  }

  private translateError(error: unknown): unknown {
    if (!(error instanceof Error) || error instanceof LogUnreachableError || error instanceof HubError) return error;
    this.lacksTls = error.message === NO_TLS_MESSAGE;
    if (!(error instanceof DatabaseError)) return this.disconnect(error.message);
    const { code = '', message } = error;
    if (code === UNIQUE_VIOLATION) return error;
    const subject = `The database at ${this.server.location}`;
    if (code === DISK_FULL)
      return new HubError('disk_full', `${subject} is out of disk space. Free up space, then try again.`);
    if (code === READ_ONLY) return this.disconnectWith(this.createReadOnlyError(message));
    if (TRANSIENT_SQLSTATE.test(code)) return this.disconnect(message);
    const errorCode = ACCESS_DENIED.test(code) ? 'config' : 'store_failed';
    return new HubError(errorCode, `${subject} returned an error: ${message} (SQLSTATE ${code}).`, { cause: error });
  }

  private createUnreachableError(reason: string, mayHaveSucceeded = false): LogUnreachableError {
    return new LogUnreachableError(
      `The database at ${this.server.location} is unreachable: ${reason}.`,
      mayHaveSucceeded,
    );
  }

  /** A server that has just answered the login is reachable, so the network is an unlikely cause. */
  private createTimeoutError(): LogUnreachableError {
    const duration = `${this.queryTimeoutMs / 1_000} s`;
    if (this.awaitedStandbys === '') return this.createUnreachableError(`no response for ${duration}`, true);
    const problem = `The database at ${this.server.location} responds, but hasn't finished a write in ${duration}.`;
    const cause = `Writes wait for its synchronous standbys (${this.awaitedStandbys}), which may be down.`;
    return new LogUnreachableError(`${problem} ${cause}`, true);
  }

  private createReadOnlyError(reason: string): LogUnreachableError {
    return new LogUnreachableError(`The database at ${this.server.location} is read-only: ${reason}.`);
  }

  private disconnect(reason: string): LogUnreachableError {
    return this.disconnectWith(this.createUnreachableError(reason, true));
  }

  private disconnectWith(error: LogUnreachableError): LogUnreachableError {
    if (this.lossError !== undefined) return this.lossError;
    this.lossError = error;
    this.rejectOnLoss(this.lossError);
    this.socket.destroy();
    return this.lossError;
  }

  async close(): Promise<void> {
    // Ignore errors, because the server notices the closed connection anyway.
    if (this.lossError === undefined) await this.runGuarded(() => this.client.end()).catch(() => undefined);
  }
}

/** Runs read-only work. If the connection is lost, the error reports that the work had no effect. */
export async function runWithoutSideEffects<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw error instanceof LogUnreachableError ? new LogUnreachableError(error.message) : error;
  }
}

/** A fixed number of connections. Each is opened on first use, and reopened after it is lost. */
export class PgConnectionPool {
  private readonly connections: (Promise<PgConnection> | undefined)[];
  private nextSlot = 0;

  constructor(
    count: number,
    private readonly connect: (slot: number) => Promise<PgConnection>,
  ) {
    this.connections = Array.from({ length: count }, () => undefined);
  }

  /**
   * Returns the next connection in round-robin order.
   * @throws LogUnreachableError
   */
  async acquire(): Promise<PgConnection> {
    const slot = this.nextSlot++ % this.connections.length;
    for (;;) {
      const previousAttempt = this.connections[slot];
      const connection = await previousAttempt?.catch(() => undefined);
      if (connection?.isLost === false) return connection;
      // If several callers are waiting for this connection, only one of them reopens it.
      if (this.connections[slot] === previousAttempt) {
        this.connections[slot] = this.connect(slot);
        return this.connections[slot];
      }
    }
  }

  read<T>(runQuery: (connection: PgConnection) => Promise<T>): Promise<T> {
    return runWithoutSideEffects(async () => runQuery(await this.acquire()));
  }

  async close(): Promise<void> {
    await Promise.all(this.connections.map(async (connection) => (await connection?.catch(() => undefined))?.close()));
  }
}
