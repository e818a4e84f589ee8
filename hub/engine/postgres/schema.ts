/** The PostgreSQL tables. Each hub has its own schema, which is created on first start. */

import { randomUUID } from 'node:crypto';
import { HubError, onHubError } from '../../../core/base/errors';
import { sha256 } from '../../../core/machine/files/sha256';
import { computeEmptyLogDigest } from '../../../core/model/protocol/log-line';
import { COMMAND_VERSION } from '../../state/commands';
import type { LogLine } from '../../state/hub-state';
import { concatLines } from '../../store/log-reader';
import { type ClientChange, ENDED_SESSIONS_ID } from '../shared-log/shared-log';
import { lacksPrivilege, type PgConnection } from './connection';

const FORMAT = 1;

/** Tables with the same columns as `clients`, for the rest of the client table. */
export const EXTRA_TABLES = ['erased_lines', 'ended_sessions', 'shared_items'] as const;

export const POSITIONS_TABLE = 'positions';
/** The tables that an older schema may lack. */
const LATER_TABLES = [...EXTRA_TABLES, POSITIONS_TABLE];

/** Serializes hubs that create tables at the same time. */
const buildLockSql = (schema: string): string => `select pg_advisory_xact_lock(hashtext('${schema}'))`;

function buildLaterTableSql(schema: string, table: string): string {
  const create = `create table if not exists ${schema}.${table}`;
  if (table !== POSITIONS_TABLE) return `${create} (like ${schema}.clients including all)`;
  // Keys and times are compared byte by byte, as the hub does.
  return `${create} (
      name text, entry text collate "C", version bigint not null, read_sequence bigint, read_at text collate "C",
      done_sequence bigint, done_at text collate "C", primary key (name, entry));
    create index if not exists positions_version on ${schema}.${table} (version)`;
}

/**
 * Builds the DDL. The `line` column has type text because it must hold the exact bytes defined in
 * docs/reference/protocol/entries.md#line. A jsonb column would reorder the fields.
 * @param hasSchema skips `create schema`, because PostgreSQL requires the privilege for it even if the schema exists
 */
const buildSchemaSql = (schema: string, hubId: string, hasSchema: boolean): string => `
  begin;
  ${buildLockSql(schema)};
  ${hasSchema ? '' : `create schema if not exists ${schema};`}
  create table if not exists ${schema}.hub (
    one bool primary key default true check (one),
    format int not null, id text not null, sequence bigint not null, digest text not null, clients bigint not null,
-- The command version of the newest hub that has started. No older hub may use the schema.
    command_version int not null);
  create table if not exists ${schema}.entries (
    sequence bigint primary key, origin text not null, id text not null, type text not null, digest text not null,
-- With id first, the index also serves lookups by ID alone.
    line text not null, unique (id, origin));
  create index if not exists entries_marks on ${schema}.entries (sequence) where type = 'mark';
  create table if not exists ${schema}.clients (id text primary key, version bigint not null, record json);
  create index if not exists clients_version on ${schema}.clients (version);
  create table if not exists ${schema}.nodes (
    id text primary key, version text not null, command_version int not null, address text, seen timestamptz not null);
  ${LATER_TABLES.map((table) => buildLaterTableSql(schema, table)).join(';')};
  insert into ${schema}.hub (format, id, sequence, digest, clients, command_version)
    values (${FORMAT}, '${hubId}', 0, '${computeEmptyLogDigest(hubId, sha256)}', 0, ${COMMAND_VERSION}) on conflict do nothing;
  commit`;

export async function hasTable(connection: PgConnection, table: string): Promise<boolean> {
  const [row] = await connection.query<{ name: string | null }>('select to_regclass($1)::text as name', [table]);
  return typeof row?.name === 'string';
}

export const createNewerSchemaError = (schema: string): HubError =>
  new HubError('unsupported_version', `The schema ${schema} was written by a newer hub. Upgrade ctx.`);

export interface OpenedSchema {
  readonly hubId: string;
  /** Whether only hubs of an older version have used it. */
  readonly isOlder: boolean;
}

/** @param canCreate whether to create missing tables */
export async function openSchema(connection: PgConnection, schema: string, canCreate: boolean): Promise<OpenedSchema> {
  if (!(await hasTable(connection, `${schema}.hub`))) {
    if (!canCreate) throw new HubError('config', `No hub found in schema ${schema}. Check the database URL.`);
    const schemas = await connection.query('select where to_regnamespace($1) is not null', [schema]);
    await connection.run(buildSchemaSql(schema, randomUUID(), schemas.length > 0));
  }
  const [hub] = await connection.query<{ format: number; id: string; commands: number }>(
    `select format, id, command_version as commands from ${schema}.hub`,
  );
  if (hub === undefined)
    throw new HubError('bad_data', `The table ${schema}.hub is empty. Restore the database from a backup.`);
  if (hub.format !== FORMAT || hub.commands > COMMAND_VERSION) throw createNewerSchemaError(schema);
  return { hubId: hub.id, isOlder: hub.commands < COMMAND_VERSION };
}

/** Makes hubs of an older version exit, and keeps them from starting again. */
export async function lockOutOlderHubs(connection: PgConnection, schema: string): Promise<void> {
  await connection.query(
    `update ${schema}.hub set command_version = $1 where command_version < $1 returning pg_notify('${schema}', '')`,
    [COMMAND_VERSION],
  );
}

/**
 * Creates the extra tables that an older schema lacks.
 * @throws HubError if a table is missing, and can't be created
 */
export async function addMissingTables(
  connection: PgConnection,
  schema: string,
  tables: readonly string[] = LATER_TABLES,
): Promise<void> {
  for (const table of tables) {
    if (await hasTable(connection, `${schema}.${table}`)) continue;
    await connection.run(`${buildLockSql(schema)}; ${buildLaterTableSql(schema, table)}`).catch(
      onHubError((error) => {
        if (!lacksPrivilege(error)) throw error;
        const problem = `The table ${schema}.${table} is missing, and the database user may not create it.`;
        const advice = `Run "grant create on schema ${schema} to <user>", and restart the hub. You can then revoke it again.`;
        throw new HubError(error.code, problem, { advice, cause: error });
      }),
    );
  }
}

// Conversion from the client table to rows.

function chooseTable({ id, record }: ClientChange): 'clients' | (typeof EXTRA_TABLES)[number] {
  if (id === ENDED_SESSIONS_ID) return 'ended_sessions';
  if (record !== undefined && 'revision' in record) return 'shared_items';
  return record !== undefined && 'hashes' in record ? 'erased_lines' : 'clients';
}

export const encodeClientChanges = (changes: readonly ClientChange[]): string =>
  JSON.stringify(changes.map((change) => ({ ...change, table: chooseTable(change) })));

/**
 * Creates any extra tables that these changes need.
 * @param parameters the SQL, such as `$1`, for the new version and for the result of {@link encodeClientChanges}
 * @returns common table expressions that store the changes, if one named `moved` has a row
 */
export async function prepareClientChanges(
  connection: PgConnection,
  schema: string,
  changes: readonly ClientChange[],
  parameters: Readonly<Record<'version' | 'changes', string>>,
): Promise<string> {
  const put = (table: string): string => `put_${table} as (
    insert into ${schema}.${table} (id, version, record)
    select change->>'id', ${parameters.version}, change->'record'
    from moved, json_array_elements(${parameters.changes}::json) as change where change->>'table' = '${table}'
    on conflict (id) do update set version = excluded.version, record = excluded.record)`;
  const extraTables = EXTRA_TABLES.filter((table) => changes.some((change) => chooseTable(change) === table));
  await addMissingTables(connection, schema, extraTables);
  return ['clients', ...extraTables].map(put).join(', ');
}

// Conversion from log lines to table rows.

export const ENTRY_COLUMNS = 'sequence, origin, id, type, digest, line';

/**
 * Builds SQL that expands {@link toEntryValues} into rows. Each column is sent as newline-separated text, because an
 * array would require escaping every quote.
 */
export function buildEntryRowsSql(firstParameter: number): string {
  const columns = ENTRY_COLUMNS.split(', ').map((_, index) => `string_to_array($${firstParameter + index}, E'\\n')`);
  // The `replace` casts only the first column, `sequence`, to numbers.
  return `unnest(${columns.join(', ').replace(')', ')::bigint[]')}) as row (${ENTRY_COLUMNS})`;
}

export function toEntryValues(lines: readonly LogLine[]): readonly (string | Uint8Array)[] {
  const joinColumn = (getValue: (line: LogLine) => string): string => lines.map(getValue).join('\n');
  return [
    joinColumn(({ sequence }) => String(sequence)),
    joinColumn(({ origin }) => origin),
    joinColumn(({ id }) => id),
    joinColumn(({ type }) => type),
    joinColumn(({ digest }) => digest),
    concatLines(lines).subarray(0, -1),
  ];
}
