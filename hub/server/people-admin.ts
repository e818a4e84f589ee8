/** Handles user administration requests from sessions, the web UI and local control. Every change is audited. */
import { randomBytes } from 'node:crypto';
import { isWithin, type ReadLimits } from '../../core/protocol/read-access';
import { HubError } from '../../core/base/errors';
import { parseHubAddress } from '../../core/protocol/hub-address';
import {
  formatAccessString,
  type Invitation,
  formatInvitation,
  deriveInvitationToken,
} from '../../core/protocol/invitation';
import { sha256Hex } from '../../core/machine/files/sha256';
import { isPersonName, getPersonName, parseRepositoryInvitee, repositoryClientName } from '../../core/protocol/roles';
import { DAY_MS } from '../../core/base/units';
import type { Request } from '../../core/protocol/requests';
import { SerialQueue } from '../../core/base/serial-queue';
import { CERTIFICATE_AUTHORITY } from '../../core/protocol/token';
import type { AgentInfo, HubResponse, AuditLine, PersonInfo } from '../../core/protocol/responses';
import { type AuditQuery, MAX_AUDIT_LINES } from '../monitoring/audit-log';
import { findCertifiedAddress, isLoopbackOnly } from '../network/advertised-addresses';
import { executeCommand } from '../engine/log-engine';
import { isClientOf } from '../engine/mark-entries';
import { RESTRICTED_TOKEN_VERSION } from '../state/commands';
import { findInvitees, type RemovalTarget } from '../state/people';
import type { ClientRecord, MachineRecord, PersonRecord } from '../state/records';
import { groupBy } from '../../core/base/group-by';
import { type Identity, getAuditName } from './authenticator';
import type { ClientAdmin } from './client-admin';
import { EntryMarker } from './entry-marker';
import type { HubContext } from './hub-context';
import { checkRepositoryTokenIssuer, checkRevocation, reliesOnAdminToken } from './repository-tokens';

export const ADMIN_REQUEST_KINDS = [
  ...(['join', 'person_invite', 'person_list', 'person_role', 'person_remove'] as const),
  ...(['client_list', 'client_revoke', 'mark', 'audit'] as const),
];
type OrderKind = (typeof ADMIN_REQUEST_KINDS)[number];
export type PeopleRequest = Extract<Request, { kind: OrderKind }>;
type Wanted<K extends OrderKind> = Extract<PeopleRequest, { kind: K }>;
type Joining = Wanted<'join'>['machine'] & Pick<MachineRecord, 'is_agent'>;
type WithoutNumber<A> = A extends HubResponse ? Omit<A, 'request'> : never;
type OrderAnswer = WithoutNumber<HubResponse>;

export const isPeopleRequest = (request: Request): request is PeopleRequest =>
  (ADMIN_REQUEST_KINDS as readonly string[]).includes(request.kind);

const DEFAULT_VALID_MS = 7 * DAY_MS;
const MAX_VALID_MS = 90 * DAY_MS;
/**
 * The maximum number of other users listed per shared project. Without a limit, the response would grow quadratically.
 */
const NAMED_OTHERS = 4;

export interface RemoteAuditLines {
  readonly lines: readonly AuditLine[];
  /** The addresses of the processes that didn't respond. */
  readonly missing: readonly string[];
}

interface PeopleAdminParts extends HubContext {
  readonly clients: ClientAdmin;
  /** Returns the addresses and trust information for invitations, and the operator's certificate in PEM format. */
  readonly reach: () => Pick<Invitation, 'addresses' | 'trust'> & { readonly certificate: string | undefined };
  readonly auditElsewhere: (query: AuditQuery) => Promise<RemoteAuditLines>;
}

const now = (): string => new Date().toISOString();

/** Names that the audit log and marks use for unnamed operators. */
const RESERVED: ReadonlySet<string> = new Set(['admin', 'control', 'operator']);

function checkName(name: string): void {
  if (RESERVED.has(name)) {
    throw new HubError('invalid', `"${name}" is reserved for the hub's operator. Choose another name.`);
  }
  if (isPersonName(name)) return;
  throw new HubError(
    'invalid',
    'A user name must have 1 to 64 characters (a-z 0-9 . _ -) and start with a letter or digit, such as ada.',
  );
}

/**
 * Requires the request to come from the hub's machine, so that an operator's stolen laptop can't be used to create more
 * operators.
 */
function requireHubHost({ kind }: Identity, what: string): void {
  if (kind === 'control') return;
  throw new HubError('forbidden', `You must be on the hub's machine to ${what}. Run the same command there.`);
}

const textOf = ({ name, machine }: RemovalTarget): string => (machine === undefined ? name : `${name}@${machine}`);

const isActive = ({ revoked_at }: ClientRecord): boolean => revoked_at === undefined;

const agentsOf = ({ name, machines, access }: PersonRecord): readonly AgentInfo[] =>
  machines
    .filter(({ is_agent }) => is_agent === true)
    .map(({ name: machine, joined_at, last_seen }) => ({
      name,
      client: `${name}@${machine}`,
      created_at: joined_at,
      last_seen,
      access,
    }));

export class PeopleAdmin {
  /** Serializes audit queries, because each query may read the entire audit log. */
  private readonly audits = new SerialQueue();
  private readonly marker: EntryMarker;

  constructor(private readonly parts: PeopleAdminParts) {
    this.marker = new EntryMarker(parts);
  }

  /** Handles a request. The caller must have checked permissions. @throws HubError if the request is rejected */
  async handle(request: PeopleRequest, identity: Identity, address: string): Promise<OrderAnswer> {
    const { clients, engine } = this.parts;
    switch (request.kind) {
      case 'mark':
        return { kind: 'marked', ...(await this.marker.mark(request, identity)) };
      case 'client_list': {
        const all = engine.clients.list().map(({ id: client_id, ...each }) => {
          const { project, client, created_at, last_seen, access, revoked_at } = each;
          return { client_id, project, client, created_at, last_seen, access, revoked_at };
        });
        return { kind: 'clients', clients: all, agents: engine.clients.table.people.flatMap(agentsOf) };
      }
      case 'client_revoke':
        // The client may just have been created on another node.
        if (reliesOnAdminToken(identity, engine.clients)) await engine.caughtUp();
        checkRevocation(
          identity,
          engine.clients.list().filter(({ id }) => id === request.client_id),
          engine.clients,
        );
        await clients.revoke(request.client_id, getAuditName(identity));
        return { kind: 'revoked', client_id: request.client_id };
      case 'join':
        if (identity.kind !== 'invitation') throw new Error('expected an invitation token after the permission check');
        return this.join(request.machine, identity.id, address);
      case 'person_invite':
        return this.invite(request, identity, address);
      case 'person_list':
        return { kind: 'people', people: this.listPeople() };
      case 'person_role':
        return this.changeRole(request, identity);
      case 'person_remove':
        return this.remove(request, identity);
      case 'audit':
        return this.readAudit(request);
    }
  }

  private async readAudit(query: Wanted<'audit'>): Promise<OrderAnswer> {
    const own = await this.audits.run(() => this.parts.audit.read(query));
    const { lines, missing } = await this.parts.auditElsewhere(query);
    const all = [...own, ...lines].toSorted((a, b) => (a.at < b.at ? -1 : 1));
    return { kind: 'audit', lines: all.slice(-MAX_AUDIT_LINES), other_nodes: missing };
  }

  private async join(machine: Joining, invitationId: string, from: string) {
    const { engine, audit } = this.parts;
    const name = isPersonName(machine.name) ? machine.name : 'machine';
    const joining = { ...machine, name, joined_at: now() };
    const isRepeated = engine.clients.machine(machine.id) !== undefined;
    const command = { kind: 'join', invitationId, machine: joining, from } as const;
    const { person } = await executeCommand(engine, command, 'person');
    const entered = person.machines.find(({ id }) => id === machine.id)?.name ?? name;
    if (!isRepeated) audit.note('join', { by: person.name, machine: entered, from });
    return { kind: 'joined', client: `${person.name}@${entered}`, role: person.role } as const;
  }

  private async invite(request: Wanted<'person_invite'>, by: Identity, from: string): Promise<OrderAnswer> {
    const { name, valid_ms = DEFAULT_VALID_MS } = request;
    const { engine, audit, reach } = this.parts;
    // Validate the whole request before changing anything, so that a failed invitation has no effect.
    const requested = [...new Set((request.addresses ?? []).map((address) => parseHubAddress(address).text))];
    // The checks for remote callers depend on roles and limits, which another node may just have changed.
    if (by.kind !== 'control') await engine.caughtUp();
    const project = parseRepositoryInvitee(name);
    if (project !== undefined) return this.inviteRepository(project, request, by);
    checkName(name);
    if (valid_ms > MAX_VALID_MS) throw new HubError('invalid', 'An invitation can be valid for at most 90 days.');
    const known = engine.clients.person(name);
    // The command states the role that is checked here, so it fails if the user is promoted in the meantime.
    const role = request.role ?? (by.kind === 'control' ? undefined : (known?.role ?? 'writer'));
    const isSelf = by.person === name && !reliesOnAdminToken(by, engine.clients);
    if (role === 'operator' && !isSelf) requireHubHost(by, 'invite operators');
    // Holding the admin token must not be enough to gain a user's read access.
    if (this.parts.needsApproval && by.kind === 'admin' && !('page' in by)) {
      requireHubHost(by, 'invite users with the admin token, because this hub requires approval for registrations');
    }
    const limits = this.limitsFor(name, by);
    const code = randomBytes(16).toString('base64url');
    const { id, secret } = deriveInvitationToken(code, sha256Hex);
    const at = Date.now();
    const expires_at = new Date(at + valid_ms).toISOString();
    const adopted = engine.clients
      .list()
      .filter((each) => isActive(each) && each.person === undefined && getPersonName(each.client) === name);
    const invitation = {
      id,
      token_digest: sha256Hex(secret),
      created_at: new Date(at).toISOString(),
      expires_at,
      ...(by.person !== undefined && 'client' in by ? { by: by.client } : {}),
    };
    // If any node is too old to let an agent join, fail now, before creating a user or an invitation.
    const minVersion = request.machine && RESTRICTED_TOKEN_VERSION;
    const { person } = await executeCommand(engine, { kind: 'invite', name, role, invitation, minVersion }, 'person');
    if (limits !== undefined && known === undefined) {
      // The invitation hasn't been returned yet, so it can't be used before the limits apply.
      await executeCommand(engine, { kind: 'grant', clientId: name, access: { limits } }, 'granted');
    }
    audit.note('invite', { by: getAuditName(by), person: name, role: person.role, expires_at });
    const joined = request.machine && (await this.join({ ...request.machine, is_agent: true }, id, from));
    const { addresses, trust, certificate } = reach();
    const all = requested.length === 0 ? addresses : requested;
    return {
      kind: 'invited',
      name,
      role: person.role,
      line: formatInvitation({ addresses: all, code, trust }),
      expires_at,
      only_here: requested.length === 0 && isLoopbackOnly(addresses),
      adopted: adopted.map(({ client, project }) => `${client} (${project})`),
      ...(joined && { client: joined.client }),
      agent_address: trust === CERTIFICATE_AUTHORITY ? all[0] : certificate && findCertifiedAddress(all, certificate),
    };
  }

  /**
   * Creates a token for CI jobs. The token can share entries on behalf of one project and can read only that project's
   * entries.
   */
  private async inviteRepository(
    project: string,
    request: Wanted<'person_invite'>,
    by: Identity,
  ): Promise<OrderAnswer> {
    checkRepositoryTokenIssuer(by, project, by.person === undefined ? {} : this.readsOf(by.person));
    // Such a request was meant for a user or an agent. Its sender would discard the token that replaces the CI job's.
    if ((request.role ?? request.valid_ms ?? request.machine) !== undefined) {
      throw new HubError(
        'invalid',
        `${request.name} is not a user name. For a CI token, run: ctx hub invite --repository ${project}`,
      );
    }
    const { clients, reach } = this.parts;
    const name = repositoryClientName(project);
    const { addresses, trust } = reach();
    const { token } = await clients.registerRepository(project, getAuditName(by));
    const line = formatAccessString(addresses, token, trust);
    const only_here = isLoopbackOnly(addresses);
    return { kind: 'invited', name, role: 'writer', line, expires_at: '', only_here, adopted: [] };
  }

  /** Returns a user's effective read access, including the projects they have connected. */
  private readsOf(name: string): ReadLimits {
    const { clients } = this.parts.engine;
    const { types, origins } = clients.person(name)?.access ?? {};
    const own = clients.list().filter((each) => each.person === name && each.is_guest !== true);
    return { types, origins: origins && [...origins, ...own.map(({ project }) => project)] };
  }

  /**
   * Returns the limits that an invitee inherits from the inviting operator.
   * @throws HubError `forbidden` if the invitee already has broader read access than the operator
   */
  private limitsFor(name: string, by: Identity): ReadLimits | undefined {
    if (by.person === undefined || by.kind === 'invitation') return undefined;
    const { clients } = this.parts.engine;
    const { types, origins } = clients.person(by.person)?.access ?? {};
    if (types === undefined && origins === undefined) return undefined;
    const own = this.readsOf(by.person);
    const isKnown = clients.person(name) !== undefined;
    const adopted = clients.list().filter((each) => each.person === undefined && getPersonName(each.client) === name);
    // Each of the user's clients can also read its own project.
    const there = isKnown
      ? [this.readsOf(name)]
      : adopted.map(({ access, project }) => ({ ...access, origins: access?.origins && [...access.origins, project] }));
    if (there.every((each) => isWithin(each, own))) return { types, origins };
    throw new HubError(
      'forbidden',
      `${name} has broader read access than you. Only an operator without read limits can invite another machine for ${name}.`,
    );
  }

  private async changeRole({ name, role }: Wanted<'person_role'>, by: Identity): Promise<OrderAnswer> {
    if (role === 'operator') requireHubHost(by, 'grant the operator role');
    const { engine } = this.parts;
    const { person } = await executeCommand(engine, { kind: 'role', name, role }, 'person');
    this.parts.audit.note('role', { by: getAuditName(by), person: name, role });
    const own = engine.clients.list().filter((each) => each.person === name);
    return { kind: 'person', person: this.infoOf(person, own) };
  }

  private async remove({ name, machine, invited }: Wanted<'person_remove'>, by: Identity): Promise<OrderAnswer> {
    const guests = findInvitees(this.parts.engine.clients.table, { name, machine });
    const leaving = [{ name, machine }, ...(invited === true ? guests : [])];
    await Promise.all(leaving.map((each) => this.removeOne(each, by)));
    return { kind: 'removed', removed: leaving.map(textOf), invited: invited === true ? [] : guests.map(textOf) };
  }

  private async removeOne(leaver: RemovalTarget, identity: Identity): Promise<void> {
    const { engine, audit, clients } = this.parts;
    const by = getAuditName(identity);
    const { name, machine } = leaver;
    const person = engine.clients.person(name);
    const isKnown = machine === undefined || person?.machines.some((each) => each.name === machine) === true;
    // Clients registered with the admin token have no machine, and may have no user.
    const left = (): readonly ClientRecord[] =>
      engine.clients.list().filter((each) => isActive(each) && isClientOf(each.client, textOf(leaver)));
    checkRevocation(identity, left(), engine.clients);
    if ((person !== undefined && isKnown) || left().length === 0) {
      await executeCommand(engine, { kind: 'remove', name, at: now(), machine }, 'person');
    }
    audit.note('remove', { by, person: name, ...(machine === undefined ? {} : { machine }) });
    // Revoke each client explicitly, so that the audit log contains a revocation event that a restore can replay.
    for (const { id } of left()) await clients.revoke(id, by);
  }

  /** Lists all users. Makes only one pass over the clients, because there may be thousands of users and clients. */
  listPeople(): readonly PersonInfo[] {
    const { clients } = this.parts.engine;
    const people = new Map(clients.table.people.map((person) => [person.name, person]));
    const ownerOf = ({ person, client }: ClientRecord): string => person ?? getPersonName(client);
    const owned = groupBy(clients.list(), ownerOf);
    for (const each of clients.list()) {
      const name = ownerOf(each);
      // The hub's administrator can connect projects without an invitation, and is listed as a writer.
      if (isActive(each) && isPersonName(name) && !people.has(name)) {
        people.set(name, { name, role: 'writer', created_at: each.created_at, machines: [], invitations: [] });
      }
    }
    return [...people.values()].map((person) => this.infoOf(person, owned.get(person.name) ?? []));
  }

  private infoOf(person: PersonRecord, clients: readonly ClientRecord[]): PersonInfo {
    const { name, role, created_at, invited_by, machines, invitations, access, removed_at } = person;
    const days = [...machines, ...clients].flatMap(({ last_seen }) => last_seen ?? []).toSorted();
    const at = now();
    const projects = [...new Set(clients.filter(isActive).map(({ project }) => project))];
    const others = projects.map((project) => {
      const some = this.parts.engine.clients.peopleOf(project).slice(0, NAMED_OTHERS + 1);
      return [project, some.filter((each) => getPersonName(each) !== name).slice(0, NAMED_OTHERS)] as const;
    });
    return {
      name,
      role,
      created_at,
      invited_by,
      last_seen: days.at(-1),
      removed_at,
      shared_with: Object.fromEntries(others.filter(([, names]) => names.length > 0)),
      machines: machines.map(({ name: machine, joined_at, last_seen }) => ({ name: machine, joined_at, last_seen })),
      projects,
      access,
      open_invitations: invitations
        .filter(({ used, expires_at }) => used === undefined && expires_at > at)
        .map(({ expires_at, by }) => ({ expires_at, by })),
    };
  }
}
