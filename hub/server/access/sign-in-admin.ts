/** Handles operators' requests to link a repository to a project, or an account to a user. Every change is audited. */

import { randomBytes } from 'node:crypto';
import { HubError } from '../../../core/base/errors';
import { requireIssuerUrl } from '../../../core/machine/openid-provider';
import type { RepositoryLink } from '../../../core/model/protocol/repository-link';
import { isRepositoryClient } from '../../../core/model/protocol/roles';
import { parseWithSchema } from '../../../core/model/protocol/schemas';
import { executeCommand } from '../../engine/log-engine';
import { SSO_OFF_ERROR } from '../../sign-in/person-sign-in';
import type { ProviderKeys } from '../../sign-in/provider-keys';
import type { ClientDirectory } from '../../state/client-directory';
import { findLink } from '../../state/links';
import { accountSchema, type ClientRecord } from '../../state/records';
import { getAuditName, type Identity } from '../common/authenticator';
import type { HubContext } from '../common/hub-context';
import { checkUserName } from '../common/user-name';

/** Requires an operator without read limits, because linking a repository or an account can grant full read access. */
async function requireUnlimitedOperator({ engine, auth }: HubContext, caller: Identity): Promise<void> {
  // Another node may just have changed the caller's role or limits, or the target.
  await engine.catchUp();
  if (caller.kind === 'control') return;
  const isUnlimitedOperator =
    caller.credential === 'machine' && auth.findOwner(caller)?.role === 'operator' && auth.access(caller) === undefined;
  if (isUnlimitedOperator) return;
  throw new HubError(
    'forbidden',
    "Run this command on the hub's machine, or on a machine where you joined as an operator without read limits.",
  );
}

export async function linkRepository(
  context: HubContext & { readonly keys: ProviderKeys },
  { project, link }: { readonly project: string; readonly link: RepositoryLink },
  caller: Identity,
): Promise<{ readonly client_id: string; readonly revoked_token: boolean }> {
  const { engine, audit, keys } = context;
  await requireUnlimitedOperator(context, caller);
  // Find a mistyped issuer now, instead of in every repository's next job.
  await keys.checkAvailable(requireIssuerUrl(link.issuer));
  // Check again, because the issuer may have been slow to respond, and the caller may have been removed since.
  await requireUnlimitedOperator(context, caller);

  const previousClient = engine.clients
    .list()
    .find((record) => record.project === project && isRepositoryClient(record) && record.revoked_at === undefined);
  const id = randomBytes(8).toString('hex');
  await executeCommand(
    engine,
    { kind: 'link', id, project, link, by: caller.person, at: new Date().toISOString() },
    'applied',
  );
  await engine.catchUp();

  const client_id = findLink(engine.clients.table, project)?.id ?? id;
  if (client_id === previousClient?.id) return { client_id, revoked_token: false };

  const actor = getAuditName(caller);
  if (previousClient !== undefined) audit.note('revoke', { client_id: previousClient.id, by: actor });
  audit.note('link', { by: actor, client_id, project, ...link, allow_public_reads: String(link.allow_public_reads) });
  return { client_id, revoked_token: previousClient !== undefined && previousClient.link === undefined };
}

export async function linkAccount(
  context: HubContext,
  { name, subject }: { readonly name: string; readonly subject: string },
  caller: Identity,
): Promise<{ readonly expires_at: string }> {
  const { engine, audit, sso } = context;
  checkUserName(name);
  if (sso === undefined) throw SSO_OFF_ERROR;
  await requireUnlimitedOperator(context, caller);

  const { role = 'writer' } = engine.clients.person(name) ?? {};
  // Otherwise, an operator's stolen laptop could be used to take over the other operators.
  if (role === 'operator' && caller.kind !== 'control' && caller.person !== name)
    throw new HubError('forbidden', "You must be on the hub's machine to link another operator's account.");

  const account = parseWithSchema(accountSchema, { issuer: sso.client.issuer, subject }, 'invalid', 'Invalid account');
  const now = new Date();
  const expires_at = new Date(now.getTime() + sso.maxAgeMs).toISOString();
  await executeCommand(
    engine,
    { kind: 'identity', by: caller.person, name, role, account, expires_at, at: now.toISOString() },
    'applied',
  );
  audit.note('identity', { by: getAuditName(caller), person: name, ...account, expires_at });
  return { expires_at };
}

function describeClient(record: ClientRecord): string {
  const { client, project, link, linked_by = "the hub's machine" } = record;
  if (link !== undefined) return `${client} (linked to ${link.issuer} by ${linked_by})`;
  return `${client} (${isRepositoryClient(record) ? 'repository token' : `registered ${project} with the admin token`})`;
}

/**
 * Describes each token and link that works until an operator revokes it. A machine's project tokens end with the
 * machine.
 */
export function listTokensWithoutExpiry(clients: ClientDirectory): readonly string[] {
  const { people, records } = clients.table;
  const machines = people.flatMap(({ name, machines: userMachines }) =>
    userMachines
      .filter(({ expires_at }) => expires_at === undefined)
      .map(({ name: machine, is_agent }) => `${name}@${machine} (${is_agent === true ? 'agent token' : 'invited'})`),
  );
  const isPermanent = (record: ClientRecord): boolean =>
    clients.findActive(record.id) !== undefined &&
    clients.findMachineOf(record) === undefined &&
    clients.getExpiry(record) === undefined;
  return [...machines, ...records.filter(isPermanent).map(describeClient)];
}
