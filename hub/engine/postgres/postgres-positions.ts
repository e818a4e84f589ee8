/**
 * Stores users' positions in a table of their own, with one row for each user and conversation. Writing never takes the
 * log's lock, so it delays no share. Each process reads the rows whose `version` it hasn't seen.
 */

import { HubError } from '../../../core/base/errors';
import { SerialQueue } from '../../../core/base/serial-queue';
import { type ConversationPositions, MAX_CONVERSATIONS } from '../../../core/model/entry/positions';
import { type PositionStorage, PositionTable, type UserPositions } from '../../store/position-table';
import { LogUnreachableError } from '../shared-log/shared-log';
import type { PgConnection, PgConnectionPool } from './connection';
import { addMissingTables, hasTable, POSITIONS_TABLE } from './schema';

export const POSITIONS_NOTIFICATION = 'positions';

const COLUMNS = ['read_sequence', 'read_at', 'done_sequence', 'done_at'] as const;

type Row = Readonly<
  Record<'name' | 'entry' | 'version' | 'read_sequence' | 'read_at', string> &
    Record<'done_sequence' | 'done_at', string | null>
>;

const toRows = ({ name, positions }: UserPositions): object[] =>
  positions.map(({ entry, read, done }) => ({
    name,
    entry,
    read_sequence: read.sequence,
    read_at: read.at,
    done_sequence: done?.sequence,
    done_at: done?.at,
  }));

const fromRow = ({ entry, read_sequence, read_at, done_sequence, done_at }: Row): ConversationPositions => ({
  entry,
  read: { sequence: Number(read_sequence), at: read_at },
  ...(done_at !== null && { done: { sequence: Number(done_sequence), at: done_at } }),
});

/**
 * The row without a name has the last version. It stays locked until the commit, so versions appear in order. They
 * follow the clock, so that they still grow after the database was restored under a running hub.
 */
export async function insertPositions(
  connection: PgConnection,
  schema: string,
  changes: readonly UserPositions[],
): Promise<void> {
  const table = `${schema}.${POSITIONS_TABLE}`;
  const columns = COLUMNS.join(', ');
  await connection.query(
    `with turn as (
       insert into ${table} as own (name, entry, version) values ('', '', extract(epoch from now()) * 1000000)
       on conflict (name, entry) do update set version = greatest(own.version + 1, excluded.version)
       returning version, pg_notify('${schema}', '${POSITIONS_NOTIFICATION}'))
     insert into ${table} as own (name, entry, version, ${columns})
     select name, entry, turn.version, ${columns} from turn, json_populate_recordset(null::${table}, $1::json)
     on conflict (name, entry) do update set version = excluded.version,
       ${COLUMNS.map((column) => `${column} = greatest(own.${column}, excluded.${column})`).join(', ')}`,
    [JSON.stringify(changes.flatMap(toRows))],
  );
}

export class PostgresPositions implements PositionStorage {
  readonly table = new PositionTable(this);
  private readonly tableName: string;
  private readonly reads = new SerialQueue();
  private lastVersion = '0';
  /** An older schema lacks the table until a hub may create it. */
  private exists = false;

  constructor(
    private readonly pool: PgConnectionPool,
    private readonly schema: string,
  ) {
    this.tableName = `${schema}.${POSITIONS_TABLE}`;
  }

  /** Reads what other processes have written. */
  load(): Promise<void> {
    return this.reads.run(() =>
      this.run(async (connection) => {
        this.exists ||= await hasTable(connection, this.tableName);
        if (!this.exists) return;
        const query = `select * from ${this.tableName} where version > $1 and name != '' order by version`;
        const rows = await connection.query<Row>(query, [this.lastVersion]);
        for (const [name, ownRows] of Map.groupBy(rows, (row) => row.name))
          this.table.load({ name, positions: ownRows.map(fromRow) });
        this.lastVersion = rows.at(-1)?.version ?? this.lastVersion;
      }),
    );
  }

  /** Ignores errors, because the same failure affects the log, which reports it. */
  loadSoon(): void {
    if (this.reads.size <= 1) this.load().catch(() => undefined);
  }

  append(changes: readonly UserPositions[]): Promise<void> {
    const { schema, tableName } = this;
    return this.run(async (connection) => {
      if (!this.exists) await addMissingTables(connection, schema, [POSITIONS_TABLE]);
      await insertPositions(connection, schema, changes);
      for (const { name } of changes.filter((change) => this.table.of(change.name).size === MAX_CONVERSATIONS)) {
        const oldest = `select entry from ${tableName} where name = $1 order by read_at desc, entry desc offset ${MAX_CONVERSATIONS}`;
        await connection.query(`delete from ${tableName} where name = $1 and entry in (${oldest})`, [name]);
      }
    });
  }

  remove(names: readonly string[]): Promise<void> {
    return this.run(async (connection) => {
      if (this.exists) await connection.query(`delete from ${this.tableName} where name = any($1)`, [names]);
    });
  }

  private run(work: (connection: PgConnection) => Promise<void>): Promise<void> {
    return this.pool.read(work).catch((error: unknown) => {
      if (!(error instanceof LogUnreachableError)) throw error;
      throw new HubError('no_leader', `${error.message} Try again.`, { cause: error });
    });
  }
}
