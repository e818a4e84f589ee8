/** Decides whether a search may send its query to the hub, and to which of its addresses. */
import { type Env } from '../../machine/files/platform';
import { hashHostName } from '../../machine/host-name-hash';
import { isLoopbackHost, parseHubAddress } from '../../protocol/hub-address';
import type { ProjectPaths } from '../project/project-directory';
import { type Connection, readConnection } from '../state/connection-file';
import { forgetConsent, readConsent, saveConsent } from '../state/semantic-consent';

export interface SemanticAccess {
  readonly state: 'not_offered' | 'unanswered' | 'off' | 'on';
  readonly connection: Connection;
  /** Where queries may go. Empty unless the state is `on`. */
  readonly addresses: readonly string[];
}

/** A hub on this machine needs no consent, because the query doesn't leave the machine. */
const isOnThisMachine = ({ semantic_machine, hub_addr }: Connection): boolean =>
  semantic_machine === hashHostName() && isLoopbackHost(parseHubAddress(hub_addr).host);

export const allowQueries = (env: Env, connection: Connection, isAllowed: boolean): Promise<void> =>
  isAllowed && isOnThisMachine(connection) ? forgetConsent(env, connection) : saveConsent(env, connection, isAllowed);

export async function getSemanticAccess(connection: Connection, env: Env): Promise<SemanticAccess> {
  const { semantic_machine: machine, hub_addr, peers = [] } = connection;
  if (machine === undefined) return { state: 'not_offered', connection, addresses: [] };
  const consent = await readConsent(env, connection);
  if (consent === true) return { state: 'on', connection, addresses: [...new Set([hub_addr, ...peers])] };
  if (consent === undefined && isOnThisMachine(connection)) return { state: 'on', connection, addresses: [hub_addr] };
  return { state: consent === false ? 'off' : 'unanswered', connection, addresses: [] };
}

/** @returns undefined without a usable connection. Reading the entries reports that. */
export async function readSemanticAccess(reader: ProjectPaths, env: Env): Promise<SemanticAccess | undefined> {
  const connection = await readConnection(reader, env).catch(() => undefined);
  return connection && getSemanticAccess(connection, env);
}
