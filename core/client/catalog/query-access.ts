/**
 * Decides whether a search may send its query to the hub, and to which of its addresses. Entries are normally searched
 * on this machine. Semantic search and other projects' guides need the hub to see the query, so the user has to agree.
 */

import { type Env } from '../../machine/files/platform';
import { hashHostName } from '../../machine/host-name-hash';
import { readWaitSetting } from '../../machine/wait-setting';
import { isLoopbackHost, parseHubAddress } from '../../model/protocol/hub-address';
import type { ProjectPaths } from '../project/project-directory';
import { type Connection, readConnection } from '../state/connection-file';
import { forgetConsent, type QueryPurpose, readConsent, saveConsent } from '../state/query-consent';

export interface QueryAccess {
  /** `not_offered` if the hub lacks the feature, `unanswered` if the user hasn't been asked, or else their answer. */
  readonly state: 'not_offered' | 'unanswered' | 'off' | 'on';
  readonly purpose: QueryPurpose;
  readonly connection: Connection;
  /** Where queries may go. Empty unless the state is `on`. */
  readonly addresses: readonly string[];
  /** How long the user wants to wait for the hub at least, or 0. */
  readonly minWaitMs: number;
  /** Whether the hub has a model, and the user hasn't turned semantic search off. */
  readonly allowsSemanticSearch?: boolean;
}

/** Returns the hash of the hub's host name, which the hub reports only for a feature that it offers. */
const getMachine = (connection: Connection, purpose: QueryPurpose): string | undefined =>
  purpose === 'semantic-search' ? connection.semantic_machine : connection.guides_machine;

/** A hub on this machine needs no consent, because the query doesn't leave the machine. */
const isOnThisMachine = (connection: Connection, purpose: QueryPurpose): boolean =>
  getMachine(connection, purpose) === hashHostName() && isLoopbackHost(parseHubAddress(connection.hub_addr).host);

/** Stores the user's answer. A yes for a hub on this machine isn't stored, so that the user is asked if it moves. */
export const allowQueries = (
  env: Env,
  connection: Connection,
  purpose: QueryPurpose,
  isAllowed: boolean,
): Promise<void> =>
  isAllowed && isOnThisMachine(connection, purpose)
    ? forgetConsent(env, connection, purpose)
    : saveConsent(env, connection, purpose, isAllowed);

export async function getQueryAccess(connection: Connection, env: Env, purpose: QueryPurpose): Promise<QueryAccess> {
  const { hub_addr, peers = [] } = connection;
  const access = { purpose, connection, addresses: [], minWaitMs: readWaitSetting(env) ?? 0 };
  if (getMachine(connection, purpose) === undefined) return { ...access, state: 'not_offered' };
  const consent = await readConsent(env, connection, purpose);
  const hasModel = connection.semantic_machine !== undefined;
  const allowsSemanticSearch = hasModel && (await readConsent(env, connection, 'semantic-search')) !== false;
  if (consent === true)
    return { ...access, state: 'on', allowsSemanticSearch, addresses: [...new Set([hub_addr, ...peers])] };
  if (consent === undefined && isOnThisMachine(connection, purpose))
    return { ...access, state: 'on', allowsSemanticSearch, addresses: [hub_addr] };
  return { ...access, state: consent === false ? 'off' : 'unanswered' };
}

/** @returns undefined without a usable connection. Reading the entries reports that. */
export async function readQueryAccess(
  reader: ProjectPaths,
  env: Env,
  purpose: QueryPurpose,
): Promise<QueryAccess | undefined> {
  const connection = await readConnection(reader, env).catch(() => undefined);
  return connection && getQueryAccess(connection, env, purpose);
}
