/** Opens the PostgreSQL engine. Any number of stateless hub processes can share one database. */

import { setTimeout as delay } from 'node:timers/promises';
import { HubError, onHubError } from '../../../core/base/errors';
import type { DatabaseUrl } from '../../config/database-url';
import type { LogEngine } from '../log-engine';
import { openSharedEngine } from '../shared-log/shared-engine';
import { LogUnreachableError } from '../shared-log/shared-log';
import { createProcessName, PgConnection } from './connection';
import { NodeRegistry, type LocalNode } from './node-registry';
import { PostgresLog } from './postgres-log';
import { addMissingTables, lockOutOlderHubs, type OpenedSchema, openSchema } from './schema';

export interface PostgresEngineOptions {
  readonly url: DatabaseUrl;
  /** This process's registry entry. Absent for a read-only process, which isn't listed. */
  readonly localNode: LocalNode | undefined;
  readonly maxAuthAgeMs: number;
  readonly warn: (message: string) => void;
  readonly crash: (error: unknown) => void;
  readonly signal: AbortSignal;
}

/** How long to wait for the database at startup. The hub's host or container may start before the database does. */
const START_TIMEOUT_MS = 60_000;
const START_RETRY_MS = 250;

/** Connects to the database for the first time, with retries. */
async function connectFirstTime({ url, localNode, warn, signal }: PostgresEngineOptions): Promise<OpenedSchema> {
  const deadline = performance.now() + START_TIMEOUT_MS;
  let opened: OpenedSchema = { hubId: '', isOlder: false };
  const initialize = async (connection: PgConnection): Promise<void> => {
    opened = await openSchema(connection, url.schema, localNode !== undefined);
    // A backup must leave the running hubs alone.
    if (localNode === undefined) return;
    if (opened.isOlder) await lockOutOlderHubs(connection, url.schema);
    // A failure here is only a warning, because the hub works without the extra tables until it first needs one.
    await addMissingTables(connection, url.schema).catch(onHubError(({ message }) => warn(message)));
  };
  const nodeId = localNode?.id;
  const name = `${createProcessName(nodeId)} start`;
  for (let attempt = 0; ; attempt++) {
    try {
      const connection = await PgConnection.open(url.servers, { name, nodeId, warn, initialize });
      await connection.close();
      return opened;
    } catch (error) {
      if (!(error instanceof LogUnreachableError)) throw error;
      if (performance.now() >= deadline) throw new HubError('unreachable', error.message, { cause: error });
      if (attempt === 0) warn(`${error.message} Retrying for up to ${START_TIMEOUT_MS / 1_000} s.`);
      await delay(START_RETRY_MS, undefined, { signal }).catch(() => undefined);
      if (signal.aborted) throw new HubError('going_away', 'Startup was canceled.', { cause: error });
    }
  }
}

function skipRepeats(warn: (message: string) => void): (message: string) => void {
  const loggedMessages = new Set<string>();
  return (message) => {
    if (!loggedMessages.has(message)) warn(message);
    loggedMessages.add(message);
  };
}

/**
 * Opens the engine.
 * @throws HubError that explains why the hub can't start and what to do
 */
export async function openPostgresEngine(options: PostgresEngineOptions): Promise<LogEngine & Partial<OpenedSchema>> {
  const { url, localNode, maxAuthAgeMs, crash } = options;
  // The server repeats its warnings for every connection.
  const warn = skipRepeats(options.warn);
  const { hubId, isOlder } = await connectFirstTime({ ...options, warn });
  const processes = new NodeRegistry(url.schema, localNode);
  const clock = { now: Date.now, monotonic: () => performance.now(), pause: (ms: number) => delay(ms) };
  const log = new PostgresLog(url, hubId, processes, warn);
  const sharedEngine = await openSharedEngine({ log, processes, maxAuthAgeMs, crash, clock });
  await log.positions.load().catch(async (error: unknown) => {
    await sharedEngine.close();
    throw error;
  });
  const positions = log.positions.table;
  const engine: LogEngine = { ...sharedEngine, positions, addPositions: (change) => positions.add(change) };
  if (localNode === undefined) return { ...engine, isOlder };

  const announceClients = (): void => processes.announceClients(engine.clients.table.version);
  engine.onClients(announceClients);
  announceClients();
  return {
    ...engine,
    findUnconfirmedNodes: () => processes.findUnconfirmedNodes(engine.clients.table.version, maxAuthAgeMs),
    listOtherProcessNames: () => processes.listOtherProcessNames(),
    notes: () => processes.notes(),
  };
}
