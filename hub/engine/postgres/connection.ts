/** A connection that reports at once when it is lost. The client library alone may wait for ever. */
import net from 'node:net';
import { Client, DatabaseError, type QueryResultRow } from 'pg';
import { HubError } from '../../../core/base/errors';
import { SerialQueue } from '../../../core/base/serial-queue';
import type { DatabaseServer } from '../../config/database-url';
import { LogUnreachableError } from '../shared-log/shared-log';

/** The connection counts as lost if the server does not answer a query for this long. */
const SILENCE_MS = 3_000;

/** SQLSTATE codes (PostgreSQL manual, appendix A). */
const READ_ONLY = '25006';
const DISK_FULL = '53100';
const UNIQUE = '23505';
/** Connection, resources, operator, rollback, and a transaction or a lock that took too long: all of them pass. */
const PASSING = /^(?:08|53|57|40|25P|55P03)/;
const WARNING_CLASS = '01';
/** For example a wrong password, or a database that does not exist. */
const NOT_LET_IN = /^(?:28|3D)/;

/** Whether a table already has a row with this key. */
export const isUniqueViolation = (error: unknown): boolean => error instanceof DatabaseError && error.code === UNIQUE;

/** A server that waits for a standby does not notice that its client is gone. Each attempt would leave a connection. */
const END_OLDER = `select pg_terminate_backend(pid) from pg_stat_activity
  where application_name = $1 and pid <> pg_backend_pid()`;

export interface PgConnectionOptions {
  /** Only one connection may have this name. A new one ends the older ones. */
  readonly name: string;
  /** Runs first on a new connection. If it fails, the connection is not used. */
  readonly greet: (link: PgConnection) => Promise<unknown>;
  readonly silenceMs?: number;
}

/** Settings that keep acknowledged entries durable and unchanged. The hub refuses a server with other settings. */
const NEEDED = [
  ['fsync', ['on']],
  ['synchronous_commit', ['on', 'remote_apply']],
  ['server_encoding', ['UTF8']],
] as const;

interface ServerInfo extends QueryResultRow {
  readonly standby: boolean;
  readonly version: string;
  /** Some services do not show all of them. */
  readonly settings: readonly (string | null)[];
  /** The standbys that must have a write before it is confirmed. Empty if there are none. */
  readonly standbys: string;
}

const SERVER_INFO_QUERY = `select pg_is_in_recovery() as standby, current_setting('server_version') as version,
  current_setting('synchronous_standby_names') as standbys,
  array(select current_setting(name, true) from unnest($1::text[]) as name) as settings`;

export class PgConnection {
  private readonly socket = new net.Socket();
  private readonly client: Client;
  private loss: LogUnreachableError | undefined;
  private readonly whenLost: Promise<never>;
  private lose: (why: LogUnreachableError) => void = () => undefined;
  private readonly queries = new SerialQueue();
  private warned = false;
  description = '';

  private constructor(
    readonly server: DatabaseServer,
    private readonly name: string,
    private readonly silenceMs: number,
  ) {
    this.client = new Client({
      connectionString: server.url,
      stream: () => this.socket,
      connectionTimeoutMillis: SILENCE_MS,
      application_name: name,
    });
    this.whenLost = new Promise((_, reject) => (this.lose = reject));
    this.whenLost.catch(() => undefined);
    this.client.on('error', (error) => this.cut(error.message));
    this.client.on('end', () => this.cut('the connection was closed'));
    this.client.on('notice', ({ code }) => (this.warned ||= code?.startsWith(WARNING_CLASS) === true));
    this.socket.on('timeout', () => this.cut(`no answer for ${this.silenceMs / 1_000} s`));
  }

  /** Connects to the first server that accepts writes. @throws Unreached; HubError for permanent errors */
  static async open(servers: readonly DatabaseServer[], { name, greet, silenceMs = SILENCE_MS }: PgConnectionOptions) {
    const reasons: string[] = [];
    for (const server of servers) {
      const link = new PgConnection(server, name, silenceMs);
      try {
        await link.connect();
        await greet(link);
        return link;
      } catch (error) {
        link.cut('not used');
        if (!(error instanceof LogUnreachableError)) throw error;
        reasons.push(error.message);
      }
    }
    throw new LogUnreachableError(reasons.join(' '));
  }

  get isLost(): boolean {
    return this.loss !== undefined;
  }

  get isInTransaction(): boolean {
    return this.client.getTransactionStatus() !== 'I';
  }

  /** @param heard called with the text of each notification from other connections */
  async listen(channel: string, heard: (text?: string) => void): Promise<void> {
    await this.run(`listen ${channel}`);
    const [own] = await this.query<{ pid: number }>('select pg_backend_pid() as pid');
    this.client.on('notification', ({ processId, payload }) => {
      if (processId !== own?.pid) heard(payload);
    });
  }

  private async connect(): Promise<void> {
    await this.guarded(() => this.client.connect());
    const [facts] = await this.query<ServerInfo>(SERVER_INFO_QUERY, [NEEDED.map(([name]) => name)]);
    if (facts === undefined) throw this.unreached('it did not say what it is');
    await this.query(END_OLDER, [this.name]);
    if (facts.standby) throw this.unreached('it is a standby, which takes no writes');
    const standbys = facts.standbys === '' ? 'no synchronous standby' : `synchronous standbys ${facts.standbys}`;
    const hidden = NEEDED.filter((_, i) => (facts.settings[i] ?? '') === '').map(([name]) => name);
    const unsure = hidden.length === 0 ? '' : `, which does not show its ${hidden.join(' and ')}`;
    this.description = `PostgreSQL ${facts.version} at ${this.server.place}${unsure}, ${standbys}`;
    NEEDED.forEach(([name, good], i) => {
      const is = facts.settings[i] ?? '';
      if (is === '' || (good as readonly string[]).includes(is)) return;
      const why = `The database at ${this.server.place} has ${name} = ${is}, and a hub needs ${good[0]}`;
      throw new HubError('config', `${why}. Change that, then start the hub again.`);
    });
  }

  query<Row extends QueryResultRow>(text: string, values: readonly unknown[] = []): Promise<readonly Row[]> {
    return this.guarded(async () => (await this.client.query<Row>(text, [...values])).rows);
  }

  async run(text: string): Promise<void> {
    await this.guarded(() => this.client.query(text));
  }

  /** Runs queries one after the other. Each one fails when the connection is lost. */
  private guarded<T>(ask: () => Promise<T>): Promise<T> {
    return this.queries.run(async () => {
      if (this.loss !== undefined) throw new LogUnreachableError(this.loss.message);
      this.warned = false;
      this.socket.setTimeout(this.silenceMs);
      try {
        const answer = await Promise.race([ask(), this.whenLost]);
        // If a commit is cancelled while it waits for a standby, PostgreSQL confirms it with only a warning.
        // eslint-disable-next-line @typescript-eslint/no-unnecessary-condition -- set by a notice meanwhile
        if (this.warned) throw this.cut('it confirmed a write with a warning, and a standby may not have it');
        return answer;
      } catch (error) {
        throw this.explained(error);
      } finally {
        this.socket.setTimeout(0);
      }
    });
  }

  private explained(error: unknown): unknown {
    if (!(error instanceof Error) || error instanceof LogUnreachableError || error instanceof HubError) return error;
    if (!(error instanceof DatabaseError)) return this.cut(error.message);
    const { code = '', message } = error;
    if (code === UNIQUE) return error;
    const at = `The database at ${this.server.place}`;
    if (code === DISK_FULL) return new HubError('disk_full', `${at} has no space left. Free some, then try again.`);
    if (code === READ_ONLY || PASSING.test(code)) return this.cut(message, code !== READ_ONLY);
    const kind = NOT_LET_IN.test(code) ? 'config' : 'store_failed';
    return new HubError(kind, `${at} refused: ${message} (SQLSTATE ${code}).`, { cause: error });
  }

  private unreached(why: string, isMaybeDone = false): LogUnreachableError {
    return new LogUnreachableError(`The database at ${this.server.place} is not reached: ${why}.`, isMaybeDone);
  }

  private cut(why: string, isMaybeDone = true): LogUnreachableError {
    if (this.loss !== undefined) return this.loss;
    this.loss = this.unreached(why, isMaybeDone);
    this.lose(this.loss);
    this.socket.destroy();
    return this.loss;
  }

  async close(): Promise<void> {
    // If this fails, the server still notices the closed connection.
    if (this.loss === undefined) await this.guarded(() => this.client.end()).catch(() => undefined);
  }
}

/** For work that changes nothing: if the connection is lost, the error says that there was no effect. */
export async function runWithoutSideEffects<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw error instanceof LogUnreachableError ? new LogUnreachableError(error.message) : error;
  }
}

export class PgConnectionPool {
  private readonly open: (Promise<PgConnection> | undefined)[];
  private next = 0;

  constructor(
    count: number,
    private readonly connect: (place: number) => Promise<PgConnection>,
  ) {
    this.open = Array.from({ length: count }, () => undefined);
  }

  /** Returns the connections in turn. @throws Unreached */
  async take(): Promise<PgConnection> {
    const place = this.next++ % this.open.length;
    for (;;) {
      const before = this.open[place];
      const link = await before?.catch(() => undefined);
      if (link?.isLost === false) return link;
      // Only one of the callers that wait for this connection opens it again.
      if (this.open[place] === before) return (this.open[place] = this.connect(place));
    }
  }

  read<T>(ask: (link: PgConnection) => Promise<T>): Promise<T> {
    return runWithoutSideEffects(async () => ask(await this.take()));
  }

  async close(): Promise<void> {
    await Promise.all(this.open.map(async (link) => (await link?.catch(() => undefined))?.close()));
  }
}
