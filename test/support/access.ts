/** Helpers that change a token's read access with operator commands, and check that access through the hub protocol. */

import assert from 'node:assert/strict';
import type { ClientAccess } from '../../core/model/protocol/read-access';
import { hubCommand } from './hub-log';
import type { HubProcess } from './hub-process';
import { until } from './processes';
import { succeeded } from './projects';
import { rawSession, type Message, type RawSession } from './raw-session';

export interface ListedClient {
  readonly client_id: string;
  readonly project: string;
  readonly client: string;
  readonly access?: ClientAccess;
}

type Folder = Pick<HubProcess, 'dataDir'>;

/** Runs `ctx hub client approve|grant` on the hub's machine. */
export async function changeAccess({ dataDir }: Folder, ...args: readonly string[]): Promise<string> {
  return succeeded(await hubCommand(dataDir, 'client', ...args)).stdout;
}

export async function listedClients({ dataDir }: Folder): Promise<readonly ListedClient[]> {
  const { stdout } = succeeded(await hubCommand(dataDir, 'client', 'list', '--json'));
  return (JSON.parse(stdout) as { clients: readonly ListedClient[] }).clients;
}

export const errorOf = (answer: Message): { readonly code?: string; readonly message?: string } =>
  (answer['error'] as { code?: string; message?: string } | undefined) ?? {};

export const idsIn = (message: Message): readonly string[] =>
  (message['entries'] as readonly { id: string }[]).map(({ id }) => id);

/** Returns the IDs of all entries that this token receives from `sync`. */
export async function readable(address: string, token: string): Promise<readonly string[]> {
  const session = await rawSession(address, token);
  try {
    const page = await session.ask({ kind: 'sync', request: 1 });
    assert.equal(page['kind'], 'page', JSON.stringify(page));
    return idsIn(page);
  } finally {
    session.ws.terminate();
  }
}

/** Opens a session that listens for new entries. */
export async function listening(address: string, token: string): Promise<RawSession> {
  const session = await rawSession(address, token);
  assert.equal((await session.ask({ kind: 'listen', request: 1 }))['kind'], 'listening');
  return session;
}

/**
 * Waits until the hub closes a session.
 * @returns the close code
 */
export async function closeCode(session: RawSession): Promise<number> {
  let code: number | undefined;
  void session.closed.then((closed) => (code = closed.code));
  return until('the session is closed', () => code, 20_000);
}

/** Returns the IDs of the entries pushed to a listening session. */
export const pushedIds = ({ messages }: RawSession): readonly string[] =>
  messages.filter(({ kind }) => kind === 'entries').flatMap(idsIn);
