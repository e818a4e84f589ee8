/** Decides who may send each request, in a session, from the web UI or over HTTP. */

import { HubError } from '../../../core/base/errors';
import type { RequestKind } from '../../../core/model/protocol/requests';
import { includesRole } from '../../../core/model/protocol/roles';
import type { Credential, Identity, SessionIdentity } from '../common/authenticator';
import { type AccessRule, ADMIN_REQUESTS } from './admin-requests';

/** Actions that are requested over HTTP rather than in a session, for example by the web UI or a monitoring system. */
type HttpAction = 'page_entries' | 'page_hub' | 'page_reply' | 'page_done' | 'mcp' | 'similar' | 'guides' | 'figures';
type Action = RequestKind | HttpAction;

const READERS = { client: 'reader', machine: 'reader', agent: 'reader', host: 'reader' } as const;

const ACCESS_RULES: Readonly<Record<Action, AccessRule>> = {
  ...ADMIN_REQUESTS,
  publish: { permissions: { client: 'writer', repository: 'writer' } },
  // Operators get live updates in the web UI, even though the admin token by itself doesn't allow reading entries.
  listen: { permissions: { ...READERS, page: 'reader', repository: 'reader' } },
  sync: { permissions: { ...READERS, repository: 'reader' } },
  status: { permissions: { ...READERS, admin: 'reader', repository: 'reader' } },
  page_code: { permissions: { client: 'reader', machine: 'reader', host: 'reader' }, cost: 50 },
  register: { permissions: { machine: 'reader', admin: 'reader' }, cost: 100 },
  page_entries: { permissions: { page: 'reader' } },
  page_hub: { permissions: { page: 'operator' } },
  page_reply: { permissions: { page: 'writer' } },
  page_done: { permissions: { page: 'reader' } },
  // The web UI cookie isn't accepted, because other programs can make a browser send it.
  mcp: { permissions: { client: 'reader', machine: 'reader', agent: 'reader' } },
  similar: { permissions: READERS },
  guides: { permissions: READERS },
  figures: { permissions: { ...READERS, admin: 'reader', page: 'reader' } },
};

const CREDENTIAL_DESCRIPTIONS: Readonly<Record<Credential, string>> = {
  client: 'a project token (ctx connection register)',
  machine: 'a machine token (ctx join)',
  invitation: 'an invitation (ctx hub invite)',
  admin: 'the admin token',
  page: 'a web UI session',
  repository: 'a repository token (ctx hub invite --repository)',
  host: 'the reader token in hub.json',
  agent: 'an agent token (ctx hub invite --agent)',
};

/**
 * Whether the identity can perform the action. Local control can perform every action, because anyone who knows the
 * local control secret already has access to the data directory.
 */
export function hasPermission(identity: Identity, action: Action): boolean {
  if (identity.kind === 'control') return identity.credential === 'control';
  const minRole = ACCESS_RULES[action].permissions[identity.credential];
  return minRole !== undefined && includesRole(identity.role, minRole);
}

/**
 * Checks a permission.
 * @throws HubError `forbidden`, explaining what the action requires
 */
export function requirePermission(identity: SessionIdentity, action: Action): void {
  if (!hasPermission(identity, action)) throw new HubError('forbidden', explainDenial(identity, action));
}

function explainDenial(identity: SessionIdentity, action: Action): string {
  const { person = 'This client', role, credential } = identity;
  const { permissions } = ACCESS_RULES[action];
  const minRole = permissions[credential];

  if (credential === 'agent') {
    return `${person}'s token is read-only. For write access, join with your own invitation: ctx hub invite <your name>`;
  }
  if (minRole === undefined) {
    const acceptedCredentials = (Object.keys(permissions) as Credential[])
      .map((kind) => CREDENTIAL_DESCRIPTIONS[kind])
      .join(' or ');
    if (action === 'mcp')
      return `/mcp does not accept ${CREDENTIAL_DESCRIPTIONS[credential]}. Use ${acceptedCredentials}.`;
    return `This token is not allowed to send "${action}", which requires ${acceptedCredentials}.`;
  }

  if (credential === 'machine' && action === 'mark') {
    return 'Only an operator can do this outside a project. Run "ctx retract" or "ctx flag" from your project.';
  }
  return `${person} has the ${role} role on this hub, but "${action}" requires the ${minRole} role. An operator can change roles: ctx hub role`;
}

/**
 * Returns a request's rate limit cost.
 * @param kind any request other than `publish`
 */
export function getRequestCost(kind: RequestKind, { credential }: SessionIdentity): number {
  // A registration with the admin token costs the same as an invitation, because setting up a hub involves many
  // registrations.
  return ACCESS_RULES[kind === 'register' && credential === 'admin' ? 'person_invite' : kind].cost ?? 0;
}
