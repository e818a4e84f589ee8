/**
 * The PostgreSQL implementation of the shared log. A single row holds the log head, and every append updates that row.
 */
import type { Cursor } from '../../../core/protocol/log-line';
import type { DatabaseUrl } from '../../config/database-url';
import { COMMAND_VERSION, getMinNodeVersion } from '../../state/commands';
import type { ClientTable } from '../../state/client-table';
import type { LogLine } from '../../state/hub-state';
import { StoredLine } from '../../store/log-reader';
import {
  diffClientTables,
  type ClientChange,
  type LogStatements,
  type Position,
  type SharedLog,
} from '../shared-log/shared-log';
import {
  isUniqueViolation,
  PgConnection,
  type PgConnectionOptions,
  PgConnectionPool,
  runWithoutSideEffects,
} from './connection';
import type { NodeRegistry } from './node-registry';
import { ENTRY_COLUMNS, buildEntryRowsSql, toEntryValues } from './schema';

const LEAST_LINE_BYTES = 200;
const MAX_ROWS = 10_000;

/**
 * Builds SQL that overwrites each entry's content with spaces of the same byte length. Quotes inside content are
 * escaped.
 */
const blankText = (schema: string, sequences: readonly number[]): string => `
  update ${schema}.entries set line = overlay(line placing repeat(' ', octet_length(text)) from first for length(text))
  from (
    select sequence as at, first, substring(line from first for position('","content_sha256":"' in line) - first) as text
    from (select sequence, line, position('"content":"' in line) + 11 as first from ${schema}.entries) as lines
    where sequence in (${sequences.join()})
  ) as found where sequence = at`;

class Statements implements LogStatements {
  /**
   * @param turn the connection that holds the write lock. All statements must use this connection, because reads are
   * confirmed only when its transaction commits.
   */
  constructor(
    private readonly log: PostgresLog,
    private readonly turn?: PgConnection,
  ) {}

  readonly position = (own: Cursor): Promise<Position> =>
    this.read(async (link) => {
      const { schema, hubId, nodes } = this.log;
      const [row] = await link.query<{ sequence: string; digest: string; clients: string; own: string | null }>(
        `select sequence, digest, clients, (select digest from ${schema}.entries where sequence = $1) as own
         from ${schema}.hub where id = $2 and command_version <= $3`,
        [own.sequence, hubId, COMMAND_VERSION],
      );
      if (row === undefined) return { head: own, clients: 0, isSameHistory: false };
      const isSameHistory = own.sequence === 0 || row.own === own.digest;
      // After a failover, the former primary still serves reads but can't commit. Attempt a write, which fails and
      // closes the connection if this server is the former primary.
      if (!isSameHistory) await nodes.note(link);
      const head = { sequence: Number(row.sequence), digest: row.digest };
      return { head, clients: Number(row.clients), isSameHistory };
    });

  readonly append = (after: Cursor, lines: readonly LogLine[], redacted: readonly number[]): Promise<boolean> => {
    const { schema } = this.log;
    const last = lines.at(-1);
    if (last === undefined) throw new Error('there is nothing to append');
    return this.write(
      `with moved as (
         update ${schema}.hub set sequence = $1, digest = $2 where sequence = $3 and digest = $4
         returning pg_notify('${schema}', '')),
       put as (
         insert into ${schema}.entries (${ENTRY_COLUMNS}) select row.* from moved, ${buildEntryRowsSql(5)})
       ${redacted.length === 0 ? '' : `, blanked as (${blankText(schema, redacted)} and exists (select from moved))`}
       select count(*)::int as moved from moved`,
      [last.sequence, last.digest, after.sequence, after.digest, ...toEntryValues(lines)],
    );
  };

  readonly changeClients = (before: ClientTable, after: ClientTable): Promise<boolean> => {
    const { schema } = this.log;
    return this.write(
      `with moved as (
         update ${schema}.hub set clients = $1, command_version = $4 where clients = $2
         returning pg_notify('${schema}', '')),
       put as (
         insert into ${schema}.clients (id, version, record)
         select change->>'id', $1, change->'record' from moved, json_array_elements($3::json) as change
         on conflict (id) do update set version = excluded.version, record = excluded.record)
       select count(*)::int as moved from moved`,
      [after.version, before.version, JSON.stringify(diffClientTables(before, after)), getMinNodeVersion(after)],
    );
  };

  /**
   * Runs one statement and commits. Uses the current turn's transaction if there is one, or a new transaction
   * otherwise.
   */
  private async write(text: string, values: readonly unknown[]): Promise<boolean> {
    const link = this.turn ?? (await this.log.writer.take());
    try {
      const [row] = await link.query<{ moved: number }>(text, values);
      if (row?.moved !== 1) return false;
    } catch (error) {
      if (isUniqueViolation(error)) return false;
      throw error;
    }
    if (this.turn !== undefined) await link.run('commit');
    return true;
  }

  /**
   * Confirms the reads made during this turn by committing a write. Another process's commit can become visible before
   * it has been replicated, but this process's commit doesn't return until both commits have been replicated.
   */
  readonly confirm = async (): Promise<void> => {
    const { turn } = this;
    if (turn === undefined) return;
    await runWithoutSideEffects(async () => {
      await this.log.nodes.note(turn);
      await turn.run('commit');
    });
  };

  readonly withIds = (ids: readonly string[]): Promise<readonly LogLine[]> =>
    this.lines(`${this.log.schema}.entries where id = any($1)`, [ids]);

  readonly marks = (): Promise<readonly LogLine[]> =>
    this.lines(`${this.log.schema}.entries where type = 'mark' order by sequence`, []);

  readonly readAfter = async (sequence: number, last: number, maxBytes: number): Promise<readonly LogLine[]> => {
    const limit = Math.min(maxBytes, Number.MAX_SAFE_INTEGER);
    const rows = Math.min(MAX_ROWS, Math.ceil(limit / LEAST_LINE_BYTES) + 1);
    const upTo = (end: number): Promise<readonly LogLine[]> =>
      this.lines(
        `(select *, sum(octet_length(line)) over (order by sequence) as bytes, min(sequence) over () as first
          from (select * from ${this.log.schema}.entries
                where sequence > $1 and sequence <= $2 order by sequence limit $3) as next
         ) as sized where bytes <= $4 or sequence = first order by sequence`,
        [sequence, end, rows, limit],
      );
    // Query a short range, because a server without table statistics might sort all remaining lines to serve a long
    // one.
    const lines = await upTo(Math.min(last, sequence + rows));
    // The range can be empty only if a repair left a gap that spans the entire range.
    return lines.length > 0 || sequence + rows >= last ? lines : upTo(last);
  };

  private lines(from: string, values: readonly unknown[]): Promise<readonly LogLine[]> {
    return this.read(async (link) => {
      const rows = await link.query<{ line: string }>(`select line from ${from}`, values);
      return rows.map(({ line }) => new StoredLine(Buffer.from(line)));
    });
  }

  readonly clientsAfter = (version: number): Promise<readonly ClientChange[]> =>
    this.read(async (link) => {
      const text = `select id, record from ${this.log.schema}.clients where version > $1 order by version, id`;
      const rows = await link.query<{ id: string; record: ClientChange['record'] | null }>(text, [version]);
      return rows.map(({ id, record }) => ({ id, record: record ?? undefined }));
    });

  private read<T>(ask: (link: PgConnection) => Promise<T>): Promise<T> {
    const { turn, log } = this;
    return turn === undefined ? log.readers.read(ask) : runWithoutSideEffects(() => ask(turn));
  }
}

const READERS = 3;
/** The number of rows written to test for free space, about 300 KiB in total. */
const TRIAL_ROWS = 5_000;
/** The polling interval for new entries. Polling is needed because some proxies don't forward notifications. */
const POLL_MS = 1_000;

export class PostgresLog implements SharedLog {
  readonly statements: LogStatements;
  readonly schema: string;
  readonly writer: PgConnectionPool;
  readonly readers: PgConnectionPool;
  private heard: () => void = () => undefined;
  private readonly poll = setInterval(() => {
    this.listen();
    this.heard();
  }, POLL_MS).unref();

  constructor(
    url: DatabaseUrl,
    readonly hubId: string,
    readonly nodes: NodeRegistry,
  ) {
    this.schema = url.schema;
    let { servers } = url;
    const open = async (name: string, greet: PgConnectionOptions['greet']): Promise<PgConnection> => {
      const link = await PgConnection.open(servers, { name: `ctx-hub ${nodes.id} ${name}`, greet });
      // The next connection tries this server first.
      servers = [link.server, ...servers.filter((server) => server !== link.server)];
      return link;
    };
    this.readers = new PgConnectionPool(READERS, (place) => open(`reads ${place}`, (link) => nodes.note(link)));
    this.writer = new PgConnectionPool(1, () =>
      open('writes', async (link) => {
        await nodes.note(link);
        await link.listen(this.schema, (text) => {
          if (!nodes.heard(text)) this.heard();
        });
      }),
    );
    this.statements = new Statements(this);
    nodes.follow(this.readers);
    this.listen();
  }

  /** Opens the write connection early, because notifications arrive on it. */
  private listen(): void {
    // Ignore errors. The same failure affects the read connections, which report it.
    this.writer.take().catch(() => undefined);
  }

  readonly exclusively = async <T>(work: (turn: LogStatements) => Promise<T>): Promise<T> => {
    const link = await this.writer.take();
    // A process that hangs during its turn must not block the other processes.
    const begin = `begin; set local idle_in_transaction_session_timeout = '3s'; select from ${this.schema}.hub for update`;
    await runWithoutSideEffects(() => link.run(begin));
    try {
      return await work(new Statements(this, link));
    } finally {
      // If the connection was lost, the write lock has already been released.
      if (!link.isLost && link.isInTransaction) await link.run('rollback').catch(() => undefined);
    }
  };

  /**
   * Locks out hubs that are too old to enforce the restrictions on these clients' tokens. This is needed because ctx
   * 0.1.0 issued restricted tokens without recording the version that they require.
   */
  async requireVersionFor(clients: ClientTable): Promise<void> {
    const text = `update ${this.schema}.hub set command_version = $1 where command_version < $1 and clients = $2`;
    await this.readers.read((link) => link.query(text, [getMinNodeVersion(clients), clients.version]));
  }

  readonly tryWriting = async (): Promise<void> => {
    const trial = `${this.schema}."trial of ${this.nodes.id}"`;
    // A multi-statement query is one transaction, so an error leaves nothing behind.
    const fill = `create table ${trial} as select n, md5(n::text) from generate_series(1, ${TRIAL_ROWS}) n`;
    await this.readers.read((link) => link.run(`${fill}; drop table ${trial}`));
  };

  readonly onWake = (listener: () => void): void => void (this.heard = listener);

  readonly close = async (): Promise<void> => {
    clearInterval(this.poll);
    await this.nodes.leave(this.readers);
    await this.writer.close();
    await this.readers.close();
  };
}
