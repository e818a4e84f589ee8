/**
 * Copies an entire hub into an empty schema in one transaction, preserving the hub's ID, sequence numbers and digests.
 */

import { HubError } from '../../../core/base/errors';
import type { Cursor } from '../../../core/model/protocol/log-line';
import type { DatabaseUrl } from '../../config/database-url';
import { type ClientTable, NO_CLIENTS } from '../../state/client-table';
import { COMMAND_VERSION } from '../../state/commands';
import type { LogLine } from '../../state/hub-state';
import type { UserPositions } from '../../store/position-table';
import { diffClientTables, LogUnreachableError } from '../shared-log/shared-log';
import { PgConnection } from './connection';
import { insertPositions } from './postgres-positions';
import {
  addMissingTables,
  ENTRY_COLUMNS,
  POSITIONS_TABLE,
  buildEntryRowsSql,
  toEntryValues,
  openSchema,
  encodeClientChanges,
  prepareClientChanges,
} from './schema';

export interface HubDump {
  readonly hubId: string;
  readonly head: Cursor;
  readonly clients: ClientTable;
  readonly positions: Iterable<UserPositions>;
  readonly lines: AsyncIterable<readonly LogLine[]>;
}

/**
 * The import's query timeout. It is longer than usual because a standby may take a while to replicate an entire hub.
 */
const QUERY_TIMEOUT_MS = 120_000;

/**
 * Whether an earlier run has already imported this hub.
 *
 * @throws HubError `config` if the schema is in use, or has another hub's data
 */
async function isAlreadyImported(
  connection: PgConnection,
  { schema, location }: DatabaseUrl,
  hub: HubDump,
): Promise<boolean> {
  const [existingHub] = await connection.query<{
    id: string;
    digest: string;
    entries: number;
    clients: number;
    hubs: number;
  }>(
    `select id, digest, sequence::int as entries, clients::int as clients,
       (select count(*)::int from ${schema}.nodes where seen > now() - interval '20 seconds') as hubs
     from ${schema}.hub for update`,
  );

  if (existingHub === undefined) return false;
  if (existingHub.id === hub.hubId && existingHub.digest === hub.head.digest) return true;
  if (existingHub.hubs > 0)
    throw new HubError('config', `A hub is using the database at ${location}. Stop it first: ctx hub stop`);
  if (existingHub.entries === 0 && existingHub.clients === 0) return false;
  const message = `The database at ${location} already contains another hub with ${existingHub.entries} entries. Choose a different schema in the URL: ?schema=<name>`;
  throw new HubError('config', message);
}

async function copyHub(
  connection: PgConnection,
  { schema }: DatabaseUrl,
  { hubId, head, clients, positions, lines }: HubDump,
): Promise<void> {
  for await (const page of lines) {
    await connection.query(
      `insert into ${schema}.entries (${ENTRY_COLUMNS}) select row.* from ${buildEntryRowsSql(1)}`,
      toEntryValues(page),
    );
  }
  await addMissingTables(connection, schema, [POSITIONS_TABLE]);
  for (const user of positions) await insertPositions(connection, schema, [user]);
  const changes = diffClientTables(NO_CLIENTS, clients);
  const putChanges = await prepareClientChanges(connection, schema, changes, { version: '1', changes: '$1' });
  // `putChanges` only writes if `moved` has a row, and an empty `select` returns one.
  await connection.query(`with moved as (select), ${putChanges} select`, [encodeClientChanges(changes)]);
  // Preserve the client table version, because a restore uses it to order audit log records.
  await connection.query(
    `update ${schema}.hub set id = $1, sequence = $2, digest = $3, clients = $5, command_version = $4`,
    [hubId, head.sequence, head.digest, COMMAND_VERSION, Math.max(clients.version, 1)],
  );
}

/**
 * Imports the hub.
 * @param beforeCommit writes files that must be durable before the commit
 * @throws HubError `config`, `unreachable`
 */
export async function importHub(url: DatabaseUrl, hub: HubDump, beforeCommit: () => Promise<void>): Promise<void> {
  const initialize = (connection: PgConnection): Promise<unknown> => openSchema(connection, url.schema, true);
  try {
    const connection = await PgConnection.open(url.servers, {
      name: `move ${hub.hubId.slice(0, 18)}`,
      initialize,
      queryTimeoutMs: QUERY_TIMEOUT_MS,
    });
    try {
      await connection.run('begin');
      if (!(await isAlreadyImported(connection, url, hub))) await copyHub(connection, url, hub);
      await beforeCommit();
      await connection.run('commit');
    } finally {
      // If the transaction was not committed, closing the connection rolls it back.
      await connection.close();
    }
  } catch (error) {
    if (!(error instanceof LogUnreachableError)) throw error;
    const retryAdvice = error.mayHaveSucceeded
      ? ' Run the same command again to finish the move or confirm that it completed.'
      : '';
    throw new HubError('unreachable', `${error.message}${retryAdvice}`, { cause: error });
  }
}
