/** The single source of authorization rules for sessions, the web UI and HTTP requests. */
import { HubError } from '../../core/base/errors';
import { includesRole, repositoryClientName, type Role } from '../../core/protocol/roles';
import type { RequestKind } from '../../core/protocol/requests';
import type { Identity, SessionIdentity } from './authenticator';

/** How a caller authenticated: the token kind, or `page` for the web UI cookie. */
type Credential = SessionIdentity['kind'] | 'page' | 'repository' | 'agent';

/** Actions that are requested over HTTP rather than in a session, for example by the web UI or a monitoring system. */
type HttpAction = 'page_entries' | 'page_hub' | 'page_mark' | 'page_invite' | 'page_remove' | 'mcp' | 'figures';
type Action = RequestKind | HttpAction;

/** The minimum role for each action, by credential. Credentials that aren't listed are denied. */
export const PERMISSIONS: Readonly<Record<Action, Readonly<Partial<Record<Credential, Role>>>>> = {
  publish: { client: 'writer', repository: 'writer' },
  // A machine token has no project, so it owns no entries.
  mark: { client: 'writer', machine: 'operator', admin: 'operator' },
  // Operators get live updates in the web UI, even though the admin token by itself doesn't allow reading entries.
  listen: { client: 'reader', machine: 'reader', agent: 'reader', page: 'reader', repository: 'reader' },
  sync: { client: 'reader', machine: 'reader', agent: 'reader', repository: 'reader' },
  status: { client: 'reader', machine: 'reader', agent: 'reader', admin: 'reader', repository: 'reader' },
  page_code: { client: 'reader' },
  join: { invitation: 'reader' },
  register: { machine: 'reader', admin: 'reader' },
  client_list: { client: 'operator', machine: 'operator', admin: 'operator' },
  client_revoke: { client: 'operator', machine: 'operator', admin: 'operator' },
  person_invite: { client: 'operator', machine: 'operator', admin: 'operator' },
  person_list: { client: 'operator', machine: 'operator', admin: 'operator' },
  person_role: { client: 'operator', machine: 'operator', admin: 'operator' },
  person_remove: { client: 'operator', machine: 'operator', admin: 'operator' },
  person_identity: { machine: 'operator' },
  link: { machine: 'operator' },
  address: { client: 'reader', machine: 'reader', admin: 'reader' },
  audit: { client: 'operator', machine: 'operator', admin: 'operator' },
  page_entries: { page: 'reader' },
  page_hub: { page: 'operator' },
  page_mark: { page: 'operator' },
  page_invite: { page: 'operator' },
  page_remove: { page: 'operator' },
  // The web UI cookie isn't accepted, because other programs can make a browser send it.
  mcp: { client: 'reader', machine: 'reader', agent: 'reader' },
  figures: { client: 'reader', machine: 'reader', agent: 'reader', admin: 'reader', page: 'reader' },
};

const CREDENTIAL_DESCRIPTIONS: Readonly<Record<Credential, string>> = {
  client: 'a project token (ctx connection register)',
  machine: 'a machine token (ctx join)',
  invitation: 'an invitation (ctx hub invite)',
  admin: 'the admin token',
  page: 'a web UI session',
  repository: 'a repository token (ctx hub invite --repository)',
  agent: 'an agent token (ctx hub invite --agent)',
};

function getCredential(identity: SessionIdentity): Credential {
  if ('webSessionEndMs' in identity) return 'page';
  if (identity.kind === 'machine' && identity.isAgent) return 'agent';
  const isRepository = identity.kind === 'client' && identity.client === repositoryClientName(identity.project);
  return isRepository ? 'repository' : identity.kind;
}

/**
 * Whether the identity can perform the action. Local control can perform every action, because anyone who knows the
 * local control secret already has access to the data directory.
 */
export function hasPermission(identity: Identity, action: Action): boolean {
  if (identity.kind === 'control') return identity.isNode !== true;
  const minRole = PERMISSIONS[action][getCredential(identity)];
  return minRole !== undefined && includesRole(identity.role, minRole);
}

/** Checks a permission. @throws HubError `forbidden`, explaining what the action requires */
export function requirePermission(identity: SessionIdentity, action: Action): void {
  if (!hasPermission(identity, action)) throw new HubError('forbidden', explainDenial(identity, action));
}

function explainDenial(identity: SessionIdentity, action: Action): string {
  const { person = 'This client', role } = identity;
  const credential = getCredential(identity);
  const minRole = PERMISSIONS[action][credential];
  if (credential === 'agent') {
    return `${person}'s token is read-only. For write access, join with your own invitation: ctx hub invite <your name>`;
  }
  if (minRole === undefined) {
    const acceptedCredentials = (Object.keys(PERMISSIONS[action]) as Credential[])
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
 * The rate limit cost of each expensive request, expressed as an equivalent number of published entries. Some of these
 * requests rewrite the client table or read the audit log. Others append to the audit log, where a flood of requests
 * would rotate out older lines. The costs are low enough for an operator to invite a large team all at once.
 */
const COSTS: Readonly<Partial<Record<RequestKind, number>>> = {
  register: 100,
  audit: 100,
  page_code: 50,
  mark: 5,
  client_revoke: 5,
  person_invite: 5,
  person_role: 5,
  person_remove: 5,
  person_identity: 5,
  link: 5,
};

/** Returns a request's rate limit cost. @param kind any request other than `publish` */
export function getRequestCost(kind: RequestKind, { kind: credential }: SessionIdentity): number {
  // A registration with the admin token costs the same as an invitation, because setting up a hub involves many
  // registrations.
  return COSTS[kind === 'register' && credential === 'admin' ? 'person_invite' : kind] ?? 0;
}
