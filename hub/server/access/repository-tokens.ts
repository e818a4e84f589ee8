/**
 * Controls who can create and revoke repository tokens. Followers treat whatever such a token publishes as reviewed, so
 * the admin token must not be enough to obtain one or to cut one off.
 */

import { HubError } from '../../../core/base/errors';
import { REPOSITORY_CLIENT_PREFIX } from '../../../core/model/entry/entry';
import { isWithin, type ReadLimits } from '../../../core/model/protocol/read-access';
import { isRepositoryClient } from '../../../core/model/protocol/roles';
import type { ClientDirectory } from '../../state/client-directory';
import type { ClientRecord } from '../../state/records';
import type { Identity } from '../common/authenticator';

const OPERATOR_ADVICE = "Run the command on the hub's machine, or on a machine where you joined as an operator.";

/**
 * Whether the caller proved only that they have had the admin token. That includes a client that was registered under a
 * user's name before the user was invited, and so took on the user's role.
 */
export function reliesOnAdminToken(identity: Identity, clients: ClientDirectory): boolean {
  // Only the hub's machine can sign in to the web UI as `admin`.
  if (identity.kind === 'admin') return identity.credential === 'admin';
  if (identity.kind !== 'client' || identity.person === undefined) return false;
  // A client that is older than its user was registered with the admin token, and adopted by the user later.
  return (clients.find(identity.id)?.created_at ?? '') < (clients.person(identity.person)?.created_at ?? '');
}

/**
 * Checks a request to create or rotate a token. The caller must have checked for the operator role.
 * @param readLimits the operator's effective read access
 */
export function checkRepositoryTokenIssuer(caller: Identity, project: string, readLimits: ReadLimits): void {
  if (caller.kind === 'control') return;
  if (caller.credential !== 'machine') {
    throw new HubError('forbidden', `Only an operator's machine can create a repository token. ${OPERATOR_ADVICE}`);
  }
  if (isWithin({ origins: [project] }, readLimits)) return;
  throw new HubError(
    'forbidden',
    `A repository token can read all entries of ${project}, but you can't. Ask an operator without read limits to create it.`,
  );
}

/** Checks a request to revoke these clients. */
export function checkRevocation(
  caller: Identity,
  revokedClients: readonly ClientRecord[],
  clients: ClientDirectory,
): void {
  if (!revokedClients.some(isRepositoryClient) || !reliesOnAdminToken(caller, clients)) return;
  throw new HubError('forbidden', `The admin token cannot revoke a repository token. ${OPERATOR_ADVICE}`);
}

/**
 * Rejects a name for a client of the admin token if the name would pass for a repository token's. The legacy name
 * counts, because the hub renames such a client once it is limited to its own project.
 */
export function checkNotRepositoryName(project: string, client: string): void {
  if (!client.startsWith(REPOSITORY_CLIENT_PREFIX) && client !== `repository@${project}`) return;
  throw new HubError(
    'forbidden',
    `The name ${client} is reserved for repository tokens. Choose another --client name, or ask an operator to run: ctx hub invite --repository ${project}`,
  );
}
