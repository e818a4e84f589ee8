/**
 * The PostgreSQL implementation of the shared log. A single row has the log head, and every append updates that row.
 *
 * A process's "turn" is a transaction in which it has locked that row, so that no other process can append.
 */

import type { Cursor } from '../../../core/model/protocol/log-line';
import type { DatabaseUrl } from '../../config/database-url';
import type { ClientTable } from '../../state/client-table';
import { COMMAND_VERSION } from '../../state/commands';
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
  createProcessName,
  isUniqueViolation,
  PgConnection,
  type PgConnectionOptions,
  PgConnectionPool,
  runWithoutSideEffects,
} from './connection';
import type { NodeRegistry } from './node-registry';
import { POSITIONS_NOTIFICATION, PostgresPositions } from './postgres-positions';
import {
  ENTRY_COLUMNS,
  buildEntryRowsSql,
  createNewerSchemaError,
  encodeClientChanges,
  EXTRA_TABLES,
  hasTable,
  prepareClientChanges,
  toEntryValues,
} from './schema';

/** A low estimate of a line's size, for converting a limit in bytes into a limit in rows. */
const MIN_LINE_BYTES = 200;
const MAX_ROWS = 10_000;

/**
 * Builds SQL that overwrites each entry's content with spaces of the same byte length. The content lies between
 * `"content":"`, which has 11 characters, and `","content_sha256":"`. The content itself can't contain either, because
 * its quotes are escaped.
 */
const buildBlankingSql = (schema: string, sequences: readonly number[]): string => `
  update ${schema}.entries set line = overlay(line placing repeat(' ', octet_length(text)) from first for length(text))
  from (
    select sequence as at, first, substring(line from first for position('","content_sha256":"' in line) - first) as text
    from (select sequence, line, position('"content":"' in line) + 11 as first from ${schema}.entries) as lines
    where sequence in (${sequences.join()})
  ) as found where sequence = at`;

type PositionRow = Readonly<{
  sequence: string;
  digest: string;
  clients: string;
  commands: number;
  own: string | null;
  read_only: boolean;
}>;

class Statements implements LogStatements {
  /**
   * @param lockedConnection the connection that holds the write lock. All statements must use this connection, because
   * reads are confirmed only when its transaction commits.
   */
  constructor(
    private readonly log: PostgresLog,
    private readonly lockedConnection?: PgConnection,
  ) {}

  readonly readPosition = (cursor: Cursor): Promise<Position> =>
    this.read(async (connection) => {
      const { schema, hubId, nodes } = this.log;
      const [row] = await connection.query<PositionRow>(
        `select sequence, digest, clients, command_version as commands,
           (select digest from ${schema}.entries where sequence = $1) as own,
           current_setting('transaction_read_only') = 'on' as read_only
         from ${schema}.hub where id = $2`,
        [cursor.sequence, hubId],
      );
      if (row === undefined) return { head: cursor, clientsVersion: 0, isSameHistory: false };
      if (row.commands > COMMAND_VERSION) throw createNewerSchemaError(schema);
      const isSameHistory = cursor.sequence === 0 || row.own === cursor.digest;
      // After a failover, the former primary still serves reads but can't commit. Attempt a write, which fails and
      // closes the connection if this server is the former primary. It also reports a read-only server at every poll.
      if (!isSameHistory || row.read_only) await nodes.recordHeartbeat(connection);
      const head = { sequence: Number(row.sequence), digest: row.digest };
      return { head, clientsVersion: Number(row.clients), isSameHistory };
    });

  readonly append = (
    expectedHead: Cursor,
    lines: readonly LogLine[],
    redactedSequences: readonly number[],
  ): Promise<boolean> => {
    const { schema } = this.log;
    const lastLine = lines.at(-1);
    if (lastLine === undefined) throw new Error('there is nothing to append');
    // A compare-and-swap: `moved` has a row only if the head is still the expected one, and the other parts depend on
    // it.
    return this.write(
      `with moved as (
         update ${schema}.hub set sequence = $1, digest = $2
         where sequence = $3 and digest = $4 and command_version <= ${COMMAND_VERSION}
         returning pg_notify('${schema}', '')),
       put as (
         insert into ${schema}.entries (${ENTRY_COLUMNS}) select row.* from moved, ${buildEntryRowsSql(5)})
       ${redactedSequences.length === 0 ? '' : `, blanked as (${buildBlankingSql(schema, redactedSequences)} and exists (select from moved))`}
       select count(*)::int as moved from moved`,
      [lastLine.sequence, lastLine.digest, expectedHead.sequence, expectedHead.digest, ...toEntryValues(lines)],
    );
  };

  readonly changeClients = async (oldTable: ClientTable, newTable: ClientTable): Promise<boolean> => {
    const { schema, writePool } = this.log;
    const changes = diffClientTables(oldTable, newTable);
    const connection = this.lockedConnection ?? (await writePool.acquire());
    const putChanges = await prepareClientChanges(connection, schema, changes, { version: '$1', changes: '$3' });
    return this.write(
      `with moved as (
         update ${schema}.hub set clients = $1 where clients = $2
         returning pg_notify('${schema}', '')),
       ${putChanges}
       select count(*)::int as moved from moved`,
      [newTable.version, oldTable.version, encodeClientChanges(changes)],
    );
  };

  /**
   * Runs one statement and commits. Uses the current turn's transaction if there is one, or a new transaction
   * otherwise.
   */
  private async write(query: string, values: readonly unknown[]): Promise<boolean> {
    const connection = this.lockedConnection ?? (await this.log.writePool.acquire());
    try {
      const [row] = await connection.query<{ moved: number }>(query, values);
      if (row?.moved !== 1) return false;
    } catch (error) {
      if (isUniqueViolation(error)) return false;
      throw error;
    }
    if (this.lockedConnection !== undefined) await connection.run('commit');
    return true;
  }

  /**
   * Confirms the reads made during this turn by committing a write. Another process's commit can become visible before
   * it has been replicated, but this process's commit doesn't return until both commits have been replicated.
   */
  readonly confirm = async (): Promise<void> => {
    const { lockedConnection } = this;
    if (lockedConnection === undefined) return;
    await runWithoutSideEffects(async () => {
      await this.log.nodes.recordHeartbeat(lockedConnection);
      await lockedConnection.run('commit');
    });
  };

  readonly findByIds = (ids: readonly string[]): Promise<readonly LogLine[]> =>
    this.selectLines(`${this.log.schema}.entries where id = any($1)`, [ids]);

  readonly readLines = (sequences: readonly number[]): Promise<readonly LogLine[]> =>
    this.selectLines(`${this.log.schema}.entries where sequence = any($1) order by sequence`, [sequences]);

  readonly marks = (): Promise<readonly LogLine[]> =>
    this.selectLines(`${this.log.schema}.entries where type = 'mark' order by sequence`, []);

  readonly readAfter = async (
    sequence: number,
    lastSequence: number,
    maxBytes: number,
  ): Promise<readonly LogLine[]> => {
    const byteLimit = Math.min(maxBytes, Number.MAX_SAFE_INTEGER);
    const maxRows = Math.min(MAX_ROWS, Math.ceil(byteLimit / MIN_LINE_BYTES) + 1);
    const readUpTo = (end: number): Promise<readonly LogLine[]> =>
      this.selectLines(
        `(select *, sum(octet_length(line)) over (order by sequence) as bytes, min(sequence) over () as first
          from (select * from ${this.log.schema}.entries
                where sequence > $1 and sequence <= $2 order by sequence limit $3) as next
         ) as sized where bytes <= $4 or sequence = first order by sequence`,
        [sequence, end, maxRows, byteLimit],
      );
    // Query a short range, because a server without table statistics might sort all remaining lines to serve a long
    // one.
    const lines = await readUpTo(Math.min(lastSequence, sequence + maxRows));
    // The range can be empty only if a repair left a gap that spans the entire range.
    return lines.length > 0 || sequence + maxRows >= lastSequence ? lines : readUpTo(lastSequence);
  };

  private selectLines(fromClause: string, values: readonly unknown[]): Promise<readonly LogLine[]> {
    return this.read(async (connection) => {
      const rows = await connection.query<{ line: string }>(`select line from ${fromClause}`, values);
      return rows.map(({ line }) => new StoredLine(Buffer.from(line)));
    });
  }

  readonly readClientChanges = (version: number): Promise<readonly ClientChange[]> =>
    this.read(async (connection) => {
      const { schema } = this.log;
      let tables = `table ${schema}.clients`;
      for (const name of EXTRA_TABLES)
        if (await hasTable(connection, `${schema}.${name}`)) tables += ` union all table ${schema}.${name}`;
      const query = `select id, record from (${tables}) as changes where version > $1 order by version, id`;
      const rows = await connection.query<{ id: string; record: ClientChange['record'] | null }>(query, [version]);
      return rows.map(({ id, record }) => ({ id, record: record ?? undefined }));
    });

  private read<T>(runQuery: (connection: PgConnection) => Promise<T>): Promise<T> {
    const { lockedConnection, log } = this;
    return lockedConnection === undefined
      ? log.readPool.read(runQuery)
      : runWithoutSideEffects(() => runQuery(lockedConnection));
  }
}

const READ_CONNECTIONS = 3;
/** The number of rows written to test for free space, about 300 KiB in total. */
const PROBE_ROWS = 300;
const PROBE_ROW_BYTES = 1_000;
/** The polling interval for new entries. Polling is needed because some proxies don't forward notifications. */
const POLL_MS = 1_000;

export class PostgresLog implements SharedLog {
  readonly statements: LogStatements;
  readonly schema: string;
  readonly writePool: PgConnectionPool;
  readonly readPool: PgConnectionPool;
  readonly positions: PostgresPositions;
  private wakeListener: () => void = () => undefined;
  private readonly pollTimer = setInterval(() => {
    this.listen();
    this.wakeListener();
    this.positions.loadSoon();
  }, POLL_MS).unref();

  constructor(
    url: DatabaseUrl,
    readonly hubId: string,
    readonly nodes: NodeRegistry,
    warn?: (message: string) => void,
  ) {
    this.schema = url.schema;
    let { servers } = url;
    const { nodeId } = nodes;
    const processName = createProcessName(nodeId);
    const open = async (role: string, initialize: PgConnectionOptions['initialize']): Promise<PgConnection> => {
      const connection = await PgConnection.open(servers, { name: `${processName} ${role}`, nodeId, warn, initialize });
      // The next connection tries this server first.
      servers = [connection.server, ...servers.filter((server) => server !== connection.server)];
      return connection;
    };

    this.readPool = new PgConnectionPool(READ_CONNECTIONS, (slot) =>
      open(`reads ${slot}`, (connection) => nodes.recordHeartbeat(connection)),
    );
    this.writePool = new PgConnectionPool(1, () =>
      open('writes', async (connection) => {
        await nodes.recordHeartbeat(connection);
        await connection.listen(this.schema, (payload) => {
          if (payload === POSITIONS_NOTIFICATION) this.positions.loadSoon();
          if (!nodes.handleNotification(payload)) this.wakeListener();
        });
      }),
    );

    this.statements = new Statements(this);
    this.positions = new PostgresPositions(this.readPool, this.schema);
    nodes.startHeartbeat(this.readPool);
    this.listen();
  }

  /** Opens the write connection early, because notifications arrive on it. */
  private listen(): void {
    // Ignore errors. The same failure affects the read connections, which report it.
    this.writePool.acquire().catch(() => undefined);
  }

  readonly withWriteLock = async <T>(work: (statements: LogStatements) => Promise<T>): Promise<T> => {
    const connection = await this.writePool.acquire();
    // A process that hangs during its turn must not block the other processes.
    const beginQuery = `begin; set local idle_in_transaction_session_timeout = '3s'; select from ${this.schema}.hub for update`;
    await runWithoutSideEffects(() => connection.run(beginQuery));
    try {
      return await work(new Statements(this, connection));
    } finally {
      // If the connection was lost, the write lock has already been released.
      if (!connection.isLost && connection.isInTransaction) await connection.run('rollback').catch(() => undefined);
    }
  };

  readonly tryWriting = async (): Promise<void> => {
    // Insert rows and then raise an exception, which undoes the insert, so that no reader sees them. The probe uses the
    // entries table, because creating a table for it would need another privilege.
    const probeQuery = `do $$ begin
      insert into ${this.schema}.entries (${ENTRY_COLUMNS})
        select -n, '', n::text, '', '', repeat(' ', ${PROBE_ROW_BYTES}) from generate_series(1, ${PROBE_ROWS}) n;
      raise sqlstate 'CTX01';
    exception when sqlstate 'CTX01' then null; end $$`;
    await this.readPool.read((connection) => connection.run(probeQuery));
  };

  readonly onWake = (listener: () => void): void => {
    this.wakeListener = listener;
  };

  readonly close = async (): Promise<void> => {
    clearInterval(this.pollTimer);
    // Their users have been told that this has failed before, and their machines have copies.
    await this.positions.table.flush().catch(() => undefined);
    await this.nodes.leave(this.readPool);
    await this.writePool.close();
    await this.readPool.close();
  };
}
