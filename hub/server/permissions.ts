/** The only place that decides who may ask a hub for what, by a session, the hub's page or HTTP. */
import { HubError } from '../../core/base/errors';
import { includesRole, repositoryClientName, type Role } from '../../core/protocol/roles';
import type { RequestKind } from '../../core/protocol/requests';
import type { Identity, SessionIdentity } from './authenticator';

/** How somebody has proved who they are: the kind of token, or the cookie of the hub's page. */
type Means = SessionIdentity['kind'] | 'page' | 'repository' | 'agent';

/** What the hub's page and monitoring ask for besides the requests of sessions. */
type HttpDeed = 'page_entries' | 'page_hub' | 'page_mark' | 'page_invite' | 'page_remove' | 'mcp' | 'figures';
type Action = RequestKind | HttpDeed;

/** The least role that each means needs. Other means do not allow it at all. */
export const PERMISSIONS: Readonly<Record<Action, Readonly<Partial<Record<Means, Role>>>>> = {
  publish: { client: 'writer', repository: 'writer' },
  // A machine has no project, so nothing there is its own.
  mark: { client: 'writer', machine: 'operator', admin: 'operator' },
  // The operator's page shows what is new, although the admin token alone does not allow reading.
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
  audit: { client: 'operator', machine: 'operator', admin: 'operator' },
  page_entries: { page: 'reader' },
  page_hub: { page: 'operator' },
  page_mark: { page: 'operator' },
  page_invite: { page: 'operator' },
  page_remove: { page: 'operator' },
  // The cookie of the page is not enough: a browser sends it for other programs, too.
  mcp: { client: 'reader', machine: 'reader', agent: 'reader' },
  figures: { client: 'reader', machine: 'reader', agent: 'reader', admin: 'reader', page: 'reader' },
};

const NEEDED: Readonly<Record<Means, string>> = {
  client: 'the token of a project (ctx connection register)',
  machine: 'a machine that has joined (ctx join)',
  invitation: 'an invitation (ctx hub invite)',
  admin: 'the admin token',
  page: "the hub's page",
  repository: 'the token of a repository (ctx hub invite --repository)',
  agent: 'the token of an agent (ctx hub invite --agent)',
};

function meansOf(identity: SessionIdentity): Means {
  if ('page' in identity) return 'page';
  if (identity.kind === 'machine' && identity.isAgent) return 'agent';
  const isRepository = identity.kind === 'client' && identity.client === repositoryClientName(identity.project);
  return isRepository ? 'repository' : identity.kind;
}

/** Local control may do everything: whoever can read its secret can read the whole data directory. */
export function hasPermission(identity: Identity, deed: Action): boolean {
  if (identity.kind === 'control') return identity.isNode !== true;
  const least = PERMISSIONS[deed][meansOf(identity)];
  return least !== undefined && includesRole(identity.role, least);
}

/** @throws HubError `forbidden` that says what is needed */
export function requirePermission(identity: SessionIdentity, deed: Action): void {
  if (!hasPermission(identity, deed)) throw new HubError('forbidden', whyNot(identity, deed));
}

function whyNot(identity: SessionIdentity, deed: Action): string {
  const { person = 'This client', role } = identity;
  const means = meansOf(identity);
  const least = PERMISSIONS[deed][means];
  if (means === 'agent') {
    return `${person}'s token can only read. To do more, join with an invitation of your own: ctx hub invite <your name>`;
  }
  if (least === undefined) {
    const needed = (Object.keys(PERMISSIONS[deed]) as Means[]).map((each) => NEEDED[each]).join(' or ');
    return `This token may not send "${deed}": that needs ${needed}.`;
  }
  if (means === 'machine' && deed === 'mark') {
    return 'Only an operator can do this outside of a project. Run "ctx retract" or "ctx flag" in yours.';
  }
  return `${person} has the role ${role} on this hub, and "${deed}" needs the role ${least}. An operator can change it: ctx hub role`;
}

/**
 * Requests that make the hub do much more than they say count as this many entries. Some write all clients again, or a
 * line of the audit log, which a flood would push out; others read it. Operators still invite a large team at once.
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
};

/** @param kind a request other than `publish` */
export function getRequestCost(kind: RequestKind, { kind: means }: SessionIdentity): number {
  // Whoever sets up a hub registers many clients.
  return COSTS[kind === 'register' && means === 'admin' ? 'person_invite' : kind] ?? 0;
}
