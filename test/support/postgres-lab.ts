/**
 * Storage engines that share one PostgreSQL server, each connecting through its own proxy. Cutting an engine off from
 * the database simulates a dead hub process.
 */

import { randomUUID } from 'node:crypto';
import { parseDatabaseUrl } from '../../hub/config/database-url';
import type { LogEngine } from '../../hub/engine/log-engine';
import { openPostgresEngine } from '../../hub/engine/postgres/open';
import type { LoggedLine } from './history';
import type { PostgresServer } from './postgres-server';
import { TcpProxy } from './tcp-proxy';

export interface LabHub {
  readonly engine: LogEngine;
  readonly proxy: TcpProxy;
  /** Errors that would have crashed a real process. */
  readonly crashes: readonly unknown[];
  readonly warnings: readonly string[];
}

/**
 * Opens an engine.
 * @param url the database URL; by default, the engine connects through its proxy
 */
export async function openLabHub(server: PostgresServer, schema: string, url?: string): Promise<LabHub> {
  const proxy = await TcpProxy.listen(server.port);
  const crashes: unknown[] = [];
  const warnings: string[] = [];
  const engine = await openPostgresEngine({
    url: parseDatabaseUrl(url ?? server.url(schema, proxy.port)),
    localNode: { id: randomUUID(), version: '0.0.0', address: undefined },
    maxAuthAgeMs: 60_000,
    warn: (message) => warnings.push(message),
    crash: (error) => crashes.push(error),
    signal: new AbortController().signal,
  });
  return { engine, proxy, crashes, warnings };
}

/** Returns the log lines stored in the database. */
export async function linesIn(server: PostgresServer, schema: string): Promise<readonly LoggedLine[]> {
  const rows = await server.ask<{ sequence: string; id: string; line: string }>(
    `select sequence, id, line from ${schema}.entries order by sequence`,
  );
  return rows.map(({ sequence, id, line }) => ({ sequence: Number(sequence), id, text: line }));
}
