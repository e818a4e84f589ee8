/** Lets one hub at a time repair a database that has gone back in time. After a failover, they all start at once. */

import { setTimeout as delay } from 'node:timers/promises';
import { HubError } from '../../../core/base/errors';
import type { DatabaseUrl } from '../../config/database-url';
import { LogUnreachableError } from '../shared-log/shared-log';
import { createProcessName, PgConnection } from './connection';

const RETRY_MS = 100;

/** The server releases the lock after this time, because a hub that hangs must not keep the others from starting. */
const BEGIN_QUERY = "begin; set local idle_in_transaction_session_timeout = '20s'";

/** The lock belongs to a transaction, because a proxy such as PgBouncer shares its sessions between hubs. */
async function waitForLock(connection: PgConnection, schema: string): Promise<void> {
  // Waiting in the query would exceed its timeout.
  const query = "select pg_try_advisory_xact_lock(hashtext($1), hashtext('repair')) as locked";
  for (;;) {
    await connection.run(BEGIN_QUERY);
    const [row] = await connection.query<{ locked: boolean }>(query, [schema]);
    if (row?.locked === true) return;
    await connection.run('rollback');
    await delay(RETRY_MS);
  }
}

/** @throws HubError */
export async function withRepairLock<T>(url: DatabaseUrl, nodeId: string, work: () => Promise<T>): Promise<T> {
  const connection = await PgConnection.open(url.servers, {
    name: `${createProcessName(nodeId)} repair`,
    nodeId,
    initialize: (opened) => waitForLock(opened, url.schema),
  }).catch((error: unknown) => {
    throw error instanceof LogUnreachableError ? new HubError('unreachable', error.message, { cause: error }) : error;
  });
  // Closing the connection ends the transaction.
  return work().finally(() => connection.close());
}
