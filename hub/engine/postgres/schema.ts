/** The tables of a hub in PostgreSQL. Each hub has its own schema, which is created at the first start. */
import { randomUUID } from 'node:crypto';
import { HubError } from '../../../core/base/errors';
import { computeEmptyLogDigest } from '../../../core/protocol/log-line';
import { sha256 } from '../../../core/machine/files/sha256';
import { COMMAND_VERSION } from '../../state/commands';
import type { LogLine } from '../../state/hub-state';
import { concatLines } from '../../store/log-reader';
import type { PgConnection } from './connection';

const FORMAT = 1;

/** `line` holds the exact bytes of PROTOCOL.md, so it is text: jsonb would reorder the properties. */
const tables = (schema: string, hubId: string): string => `
  begin;
  -- Two first starts at once would get in each other's way.
  select pg_advisory_xact_lock(hashtext('${schema}'));
  create schema if not exists ${schema};
  create table if not exists ${schema}.hub (
    one bool primary key default true check (one),
    format int not null, id text not null, sequence bigint not null, digest text not null, clients bigint not null,
    -- Version of the newest command in the table of clients. Older processes must not read them.
    command_version int not null);
  create table if not exists ${schema}.entries (
    sequence bigint primary key, origin text not null, id text not null, type text not null, digest text not null,
    -- In this order it also finds an id whatever its origin.
    line text not null, unique (id, origin));
  create index if not exists entries_marks on ${schema}.entries (sequence) where type = 'mark';
  create table if not exists ${schema}.clients (id text primary key, version bigint not null, record json);
  create index if not exists clients_version on ${schema}.clients (version);
  create table if not exists ${schema}.nodes (
    id text primary key, version text not null, command_version int not null, address text, seen timestamptz not null);
  insert into ${schema}.hub (format, id, sequence, digest, clients, command_version)
    values (${FORMAT}, '${hubId}', 0, '${computeEmptyLogDigest(hubId, sha256)}', 0, 1) on conflict do nothing;
  commit`;

/** @param mayMake whether to create the tables if they do not exist @returns the hub's id */
export async function openSchema(link: PgConnection, schema: string, mayMake: boolean): Promise<string> {
  const there = await link.query<{ hub: string | null }>('select to_regclass($1)::text as hub', [`${schema}.hub`]);
  if (typeof there[0]?.hub !== 'string') {
    if (!mayMake)
      throw new HubError('config', `There is no hub in the schema ${schema}. Look at the URL of the database.`);
    await link.run(tables(schema, randomUUID()));
  }
  const [hub] = await link.query<{ format: number; id: string; commands: number }>(
    `select format, id, command_version as commands from ${schema}.hub`,
  );
  if (hub === undefined)
    throw new HubError('bad_data', `The table ${schema}.hub is empty. Restore the database from a backup.`);
  if (hub.format === FORMAT && hub.commands <= COMMAND_VERSION) return hub.id;
  const [found, known] = [`${hub.format}.${hub.commands}`, `${FORMAT}.${COMMAND_VERSION}`];
  const why = `The schema ${schema} was written by a newer hub (format ${found}; this one knows ${known}). Update ctx.`;
  throw new HubError('unsupported_version', why);
}

// Converts lines of the log to rows of the table.

export const ENTRY_COLUMNS = 'sequence, origin, id, type, digest, line';

/**
 * The rows of {@link toEntryValues}: each column is one text with line feeds. In an array, every quote needs an escape.
 */
export function buildEntryRowsSql(first: number): string {
  const columns = ENTRY_COLUMNS.split(', ').map((_, i) => `string_to_array($${first + i}, E'\\n')`);
  return `unnest(${columns.join(', ').replace(')', ')::bigint[]')}) as row (${ENTRY_COLUMNS})`;
}

export function toEntryValues(lines: readonly LogLine[]): readonly (string | Uint8Array)[] {
  const column = (valueOf: (line: LogLine) => string): string => lines.map(valueOf).join('\n');
  return [
    ...[column(({ sequence }) => String(sequence)), column(({ origin }) => origin), column(({ id }) => id)],
    ...[column(({ type }) => type), column(({ digest }) => digest), concatLines(lines).subarray(0, -1)],
  ];
}
