/** Invites, lists and removes users, and changes their roles. Every change is audited. */

import { randomBytes } from 'node:crypto';
import { HubError } from '../../../core/base/errors';
import { shellQuote } from '../../../core/base/shell-quote';
import { DAY_MS } from '../../../core/base/units';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { parseHubAddress } from '../../../core/model/protocol/hub-address';
import {
  formatAccessString,
  type Invitation,
  formatInvitation,
  deriveInvitationToken,
} from '../../../core/model/protocol/invitation';
import { formatPublicAddress } from '../../../core/model/protocol/public-address';
import { isWithin, type ReadLimits } from '../../../core/model/protocol/read-access';
import type { Request } from '../../../core/model/protocol/requests';
import type { HubResponse, PersonInfo } from '../../../core/model/protocol/responses';
import {
  isPersonName,
  getPersonName,
  parseRepositoryInvitee,
  repositoryClientName,
} from '../../../core/model/protocol/roles';
import { CERTIFICATE_AUTHORITY } from '../../../core/model/protocol/token';
import { executeCommand } from '../../engine/log-engine';
import { isClientOf } from '../../engine/mark-entries';
import { findCertifiedAddress, isLoopbackOnly } from '../../network/advertised-addresses';
import { findLinkOrigin } from '../../network/link-origin';
import type { Sender } from '../../network/origin-guard';
import { createLinkSecret, deriveLinkRecord, LINKS_DISABLED } from '../../sign-in/browser-link';
import { isActiveLink } from '../../state/links';
import { findInvitees, matchesTarget, type RemovalTarget } from '../../state/people';
import type { ClientRecord, InvitationRecord, MachineRecord, PersonRecord } from '../../state/records';
import { type Identity, getAuditName } from '../common/authenticator';
import type { HubContext } from '../common/hub-context';
import { checkUserName } from '../common/user-name';
import type { ClientAdmin } from './client-admin';
import { type CreatedTokens, findCreatedTokens } from './created-tokens';
import { checkRepositoryTokenIssuer, checkRevocation, reliesOnAdminToken } from './repository-tokens';
import { listTokensWithoutExpiry } from './sign-in-admin';

type RequestOfKind<K extends Request['kind']> = Extract<Request, { kind: K }>;
type JoiningMachine = RequestOfKind<'join'>['machine'] & Pick<MachineRecord, 'is_agent'>;
type WithoutRequestNumber<A> = A extends HubResponse ? Omit<A, 'request'> : never;
export type AdminResponse = WithoutRequestNumber<HubResponse>;

const DEFAULT_INVITATION_TTL_MS = 7 * DAY_MS;
const MAX_INVITATION_TTL_MS = 90 * DAY_MS;
/**
 * The maximum number of other users listed per shared project. Without a limit, the response would grow quadratically.
 */
const MAX_LISTED_USERS = 4;

interface PeopleAdminDeps extends HubContext {
  readonly clientAdmin: ClientAdmin;
  /** Whether no other machine can reach the hub, whatever its addresses say. */
  readonly isOnlyHere: boolean;
  /** Returns the addresses and trust information for invitations, and the operator's certificate in PEM format. */
  readonly getConnectionInfo: () => Pick<Invitation, 'addresses' | 'trust'> & {
    readonly certificate: string | undefined;
  };
}

const nowAsIso = (): string => new Date().toISOString();

/**
 * Requires the request to come from the hub's machine, so that an operator's stolen laptop can't be used to create more
 * operators.
 */
function requireHubHost({ kind }: Identity, action: string): void {
  if (kind === 'control') return;
  throw new HubError('forbidden', `You must be on the hub's machine to ${action}. Run the same command there.`);
}

/** Returns a name such as `ada@laptop`, or undefined for the hub's machine and the admin token. */
const getMachineName = (caller: Identity): string | undefined =>
  caller.person !== undefined && 'client' in caller ? caller.client : undefined;

const formatTarget = ({ name, machine }: RemovalTarget): string =>
  machine === undefined ? name : `${name}@${machine}`;

const isActive = ({ revoked_at }: ClientRecord): boolean => revoked_at === undefined;

function deriveInvitationRecord(code: string): Pick<InvitationRecord, 'id' | 'token_digest'> {
  const { id, secret } = deriveInvitationToken(code, sha256Hex);
  return { id, token_digest: sha256Hex(secret) };
}

/** Chooses the address at which an agent can check the hub's certificate in the usual way, if there is one. */
function findAgentAddress(addresses: readonly string[], trust: Invitation['trust'], certificate: string | undefined) {
  if (trust === CERTIFICATE_AUTHORITY) return addresses[0];
  return certificate && findCertifiedAddress(addresses, certificate);
}

export class PeopleAdmin {
  constructor(private readonly deps: PeopleAdminDeps) {}

  redeemInvitation(machine: JoiningMachine, caller: Identity, sender: Sender): Promise<AdminResponse> {
    if (caller.kind !== 'invitation') throw new Error('expected an invitation token after the permission check');
    if (this.deps.sso?.isRequired === true) throw this.createSignInRequiredError();
    return this.join(machine, caller.id, sender);
  }

  describePeople(): AdminResponse {
    const { engine, sso } = this.deps;
    const usesSignIn = sso !== undefined || engine.clients.list().some(isActiveLink);
    const no_expiry = usesSignIn ? listTokensWithoutExpiry(engine.clients) : undefined;
    return { kind: 'people', people: this.listPeople(), no_expiry };
  }

  createSignInRequiredError(): HubError {
    const address = formatPublicAddress(this.deps.getConnectionInfo());
    return new HubError(
      'forbidden',
      `This hub requires single sign-on. To join it, run: ctx join ${shellQuote(address)}`,
    );
  }

  private async join(machine: JoiningMachine, invitationId: string, sender: Sender) {
    const { engine, audit } = this.deps;
    const name = isPersonName(machine.name) ? machine.name : 'machine';
    const machineRecord = { ...machine, name, joined_at: nowAsIso() };
    const isRepeated = engine.clients.machine(machine.id) !== undefined;
    const command = { kind: 'join', invitationId, machine: machineRecord, from: sender.from } as const;
    const { person } = await executeCommand(engine, command, 'person');
    const machineName = person.machines.find(({ id }) => id === machine.id)?.name ?? name;
    if (!isRepeated) audit.note('join', { by: person.name, machine: machineName, ...sender });
    return { kind: 'joined', client: `${person.name}@${machineName}`, role: person.role } as const;
  }

  /** Creates an invitation for a user's machine, a sign-in link for a browser, or a token for an agent or a CI job. */
  async invite(request: RequestOfKind<'person_invite'>, caller: Identity, sender: Sender): Promise<AdminResponse> {
    const { name, valid_ms = DEFAULT_INVITATION_TTL_MS } = request;
    const { engine, audit, getConnectionInfo } = this.deps;
    // Validate the whole request before changing anything, so that a failed invitation has no effect.
    const requestedAddresses = [...new Set((request.addresses ?? []).map((address) => parseHubAddress(address).text))];
    // The checks for remote callers depend on roles and limits, which another node may just have changed.
    if (caller.kind !== 'control') await engine.catchUp();
    const project = parseRepositoryInvitee(name);
    if (project !== undefined) return this.inviteRepository(project, request, caller);

    // Check the name and the options.
    checkUserName(name);
    if (valid_ms > MAX_INVITATION_TTL_MS)
      throw new HubError('invalid', 'An invitation can be valid for at most 90 days.');
    const isLink = request.browser === true;
    if (isLink) this.checkLinkRequest(request);
    const existingPerson = engine.clients.person(name);
    if (this.deps.sso?.isRequired === true && request.machine === undefined) throw this.createSignInRequiredError();

    // Check that the caller may invite this user. An invited machine has no expiry, so it would let a user who signs in
    // with a company account keep their role after leaving the company.
    if (existingPerson?.identity !== undefined) requireHubHost(caller, 'invite a user who signs in with an account');
    // The command states the role that is checked here, so it fails if the user is promoted in the meantime.
    const defaultRole = caller.kind === 'control' ? undefined : (existingPerson?.role ?? 'writer');
    const role = request.role ?? defaultRole;
    const isSelf = caller.person === name && !reliesOnAdminToken(caller, engine.clients);
    if (role === 'operator' && !isSelf) requireHubHost(caller, 'invite operators');
    // Holding the admin token must not be enough to gain a user's read access.
    if (this.deps.needsApproval && caller.credential === 'admin') {
      requireHubHost(caller, 'invite users with the admin token, because this hub requires approval for registrations');
    }
    const limits = this.getInheritedLimits(name, caller);

    // Create the secret. The hub stores only a digest of it.
    const code = isLink ? createLinkSecret() : randomBytes(16).toString('base64url');
    const nowMs = Date.now();
    const expires_at = new Date(nowMs + valid_ms).toISOString();
    // The user takes over the clients that the admin token has registered under their name.
    const adoptedClients = engine.clients
      .list()
      .filter((record) => isActive(record) && record.person === undefined && getPersonName(record.client) === name);
    const by = getMachineName(caller);
    const invitation = {
      ...(isLink ? deriveLinkRecord(code) : deriveInvitationRecord(code)),
      created_at: new Date(nowMs).toISOString(),
      expires_at,
      ...(by !== undefined && { by }),
    };

    const { person } = await executeCommand(engine, { kind: 'invite', name, role, invitation }, 'person');
    if (limits !== undefined && existingPerson === undefined) {
      // The invitation hasn't been returned yet, so it can't be used before the limits apply.
      await executeCommand(engine, { kind: 'grant', clientId: name, access: { limits } }, 'granted');
    }

    audit.note('invite', {
      by: getAuditName(caller),
      person: name,
      role: person.role,
      expires_at,
      ...(isLink && { for: 'browser' }),
    });
    // A request with a machine is for an agent's token, so redeem the invitation at once.
    const joinResult =
      request.machine && (await this.join({ ...request.machine, is_agent: true }, invitation.id, sender));

    const { addresses, trust, certificate } = getConnectionInfo();
    const inviteAddresses = requestedAddresses.length === 0 ? addresses : requestedAddresses;
    const link = isLink ? findLinkOrigin({ addresses: inviteAddresses, trust }, certificate) : undefined;
    return {
      kind: 'invited',
      name,
      role: person.role,
      // Browsers don't send the fragment, so a link's secret stays out of every proxy's log.
      line: link ? `${link.origin}/join#${code}` : formatInvitation({ addresses: inviteAddresses, code, trust }),
      ...(link && { browser: { warning: link.warning } }),
      expires_at,
      only_here: requestedAddresses.length === 0 && this.worksOnlyHere(addresses),
      adopted: adoptedClients.map(({ client, project }) => `${client} (${project})`),
      ...(joinResult && { client: joinResult.client }),
      agent_address: findAgentAddress(inviteAddresses, trust, certificate),
    };
  }

  private checkLinkRequest({ machine }: RequestOfKind<'person_invite'>): void {
    if (machine !== undefined)
      throw new HubError('invalid', 'An invitation cannot be for both a browser and an agent.');
    const { isRequired = false, web } = this.deps.sso ?? {};
    if (!isRequired) return;
    const advice =
      web === undefined
        ? 'To let users sign in with only a browser, start the hub with --sso-web-redirect-uri.'
        : `Users can sign in at ${new URL(web.redirectUri).origin}`;
    throw new HubError('forbidden', `${LINKS_DISABLED} ${advice}`);
  }

  /**
   * Creates a token for CI jobs. The token can share entries on behalf of one project and can read only that project's
   * entries.
   */
  private async inviteRepository(
    project: string,
    request: RequestOfKind<'person_invite'>,
    caller: Identity,
  ): Promise<AdminResponse> {
    checkRepositoryTokenIssuer(caller, project, caller.person === undefined ? {} : this.getReadLimits(caller.person));
    // These options are only for users and agents. A sender who meant one of those would discard the new token, and the
    // CI job's old token would be revoked for nothing.
    const userOptions = [request.role, request.valid_ms, request.machine, request.browser];
    if (userOptions.some((option) => option !== undefined)) {
      throw new HubError(
        'invalid',
        `${request.name} is not a user name. For a repository token, run: ctx hub invite --repository ${project}`,
      );
    }
    const { clientAdmin, getConnectionInfo } = this.deps;
    const name = repositoryClientName(project);
    const { addresses, trust } = getConnectionInfo();
    const { token } = await clientAdmin.registerRepository(
      project,
      getAuditName(caller),
      getMachineName(caller),
      request.checkout,
    );
    const accessString = formatAccessString(addresses, token, trust);
    const only_here = this.worksOnlyHere(addresses);
    return { kind: 'invited', name, role: 'writer', line: accessString, expires_at: '', only_here, adopted: [] };
  }

  /** Whether an invitation works only on this machine: the hub is private, or it names only loopback addresses. */
  private worksOnlyHere(addresses: readonly string[]): boolean {
    return this.deps.isOnlyHere || isLoopbackOnly(addresses);
  }

  /** Returns a user's effective read access, including the projects they have connected. */
  private getReadLimits(name: string): ReadLimits {
    const { clients } = this.deps.engine;
    const { types, origins } = clients.person(name)?.access ?? {};
    const ownedClients = clients.list().filter((record) => record.person === name && record.is_guest !== true);
    return { types, origins: origins && [...origins, ...ownedClients.map(({ project }) => project)] };
  }

  /**
   * Returns the limits that an invitee inherits from the inviting operator.
   * @throws HubError `forbidden` if the invitee already has broader read access than the operator
   */
  private getInheritedLimits(name: string, caller: Identity): ReadLimits | undefined {
    if (caller.person === undefined || caller.kind === 'invitation') return undefined;
    const { clients } = this.deps.engine;
    const { types, origins } = clients.person(caller.person)?.access ?? {};
    if (types === undefined && origins === undefined) return undefined;

    const callerLimits = this.getReadLimits(caller.person);
    let inviteeLimits: readonly ReadLimits[];
    if (clients.person(name) === undefined) {
      // A new user takes over the clients with their name. Each of those can also read its own project.
      const adoptedClients = clients
        .list()
        .filter((record) => record.person === undefined && getPersonName(record.client) === name);
      inviteeLimits = adoptedClients.map(({ access, project }) => ({
        ...access,
        origins: access?.origins && [...access.origins, project],
      }));
    } else {
      inviteeLimits = [this.getReadLimits(name)];
    }

    if (inviteeLimits.every((limits) => isWithin(limits, callerLimits))) return { types, origins };
    throw new HubError(
      'forbidden',
      `${name} has broader read access than you. Only an operator without read limits can invite another machine for ${name}.`,
    );
  }

  async changeRole({ name, role }: RequestOfKind<'person_role'>, caller: Identity): Promise<AdminResponse> {
    if (role === 'operator') requireHubHost(caller, 'grant the operator role');
    const { engine } = this.deps;
    const { person } = await executeCommand(engine, { kind: 'role', name, role }, 'person');
    this.deps.audit.note('role', { by: getAuditName(caller), person: name, role });
    const ownedClients = engine.clients.list().filter((record) => record.person === name);
    return { kind: 'person', person: this.toPersonInfo(person, ownedClients) };
  }

  async remove(request: RequestOfKind<'person_remove'>, caller: Identity): Promise<AdminResponse> {
    const { engine } = this.deps;
    // Another node may just have created a token.
    await engine.catchUp();
    const target = { name: request.name, machine: request.machine };
    const invitees = findInvitees(engine.clients.table, target);
    const targets = request.invited === true ? [target, ...invitees] : [target];

    // The tokens come first, because the command can't be repeated once the user is gone.
    const tokens = await findCreatedTokens(this.deps, targets);
    if (request.keep_tokens !== true) await this.endTokens(tokens, targets, caller);
    await Promise.all(targets.map((other) => this.removeTarget(other, caller)));

    return {
      kind: 'removed',
      removed: targets.map(formatTarget),
      invited: request.invited === true ? [] : invitees.filter((invitee) => this.canConnect(invitee)).map(formatTarget),
      tokens: [...tokens.agents.map(formatTarget), ...tokens.repositories.map(({ client }) => client)],
    };
  }

  /** A user stays listed after their last token has ended or their invitation was canceled, but has no way in. */
  private canConnect({ name, machine }: RemovalTarget): boolean {
    const { clients } = this.deps.engine;
    const person = clients.person(name);
    if (person === undefined) return false;
    if (machine !== undefined) return person.machines.some((other) => other.name === machine);

    const activeClients = clients.list().filter((record) => record.person === name && isActive(record));
    if (person.machines.length > 0 || activeClients.length > 0 || person.identity !== undefined) return true;
    return this.toPersonInfo(person, []).open_invitations.length > 0;
  }

  /** Leaves out the agents among `targets`, which are about to be removed anyway. */
  private async endTokens(
    { agents, repositories }: CreatedTokens,
    targets: readonly RemovalTarget[],
    caller: Identity,
  ): Promise<void> {
    checkRevocation(caller, repositories, this.deps.engine.clients);
    for (const { id } of repositories) await this.deps.clientAdmin.revoke(id, getAuditName(caller));
    for (const agent of agents)
      if (!targets.some((target) => matchesTarget(target, formatTarget(agent)))) await this.removeTarget(agent, caller);
  }

  private async removeTarget(target: RemovalTarget, identity: Identity): Promise<void> {
    const { engine, audit, clientAdmin } = this.deps;
    const actor = getAuditName(identity);
    const { name, machine } = target;
    const person = engine.clients.person(name);
    const hasTargetMachine =
      machine === undefined || person?.machines.some((candidate) => candidate.name === machine) === true;
    // Clients registered with the admin token have no machine, and may have no user.
    const listActiveClients = (): readonly ClientRecord[] =>
      engine.clients.list().filter((record) => isActive(record) && isClientOf(record.client, formatTarget(target)));
    checkRevocation(identity, listActiveClients(), engine.clients);

    // If there is no client to revoke either, send the command anyway, so that it reports the unknown name.
    const isKnownTarget = person !== undefined && hasTargetMachine;
    if (isKnownTarget || listActiveClients().length === 0) {
      await executeCommand(engine, { kind: 'remove', name, at: nowAsIso(), machine }, 'person');
    }
    audit.note('remove', { by: actor, person: name, ...(machine === undefined ? {} : { machine }) });
    // Revoke each client explicitly, so that the audit log contains a revocation event that a restore can replay.
    for (const { id } of listActiveClients()) await clientAdmin.revoke(id, actor);
  }

  /** Lists all users. Makes only one pass over the clients, because there may be thousands of users and clients. */
  listPeople(): readonly PersonInfo[] {
    const { clients } = this.deps.engine;
    const people = new Map(clients.table.people.map((person) => [person.name, person]));
    const getOwnerName = ({ person, client }: ClientRecord): string => person ?? getPersonName(client);
    const clientsByOwner = Map.groupBy(clients.list(), getOwnerName);
    for (const record of clients.list()) {
      const name = getOwnerName(record);
      // The hub's administrator can connect projects without an invitation, and is listed as a writer.
      if (isActive(record) && isPersonName(name) && !people.has(name)) {
        people.set(name, { name, role: 'writer', created_at: record.created_at, machines: [], invitations: [] });
      }
    }
    return [...people.values()].map((person) => this.toPersonInfo(person, clientsByOwner.get(person.name) ?? []));
  }

  private toPersonInfo(person: PersonRecord, clients: readonly ClientRecord[]): PersonInfo {
    const { name, role, created_at, invited_by, machines, invitations, identity, access, removed_at } = person;
    const lastSeenDays = [...machines, ...clients]
      .map(({ last_seen }) => last_seen)
      .filter((day) => day !== undefined)
      .toSorted();
    const currentTime = nowAsIso();
    const projects = [...new Set(clients.filter(isActive).map(({ project }) => project))];
    const usersByProject = projects.map((project) => {
      // Take one more than the maximum, because this user may be among them.
      const users = this.deps.engine.clients.listProjectUsers(project).slice(0, MAX_LISTED_USERS + 1);
      return [project, users.filter((user) => getPersonName(user) !== name).slice(0, MAX_LISTED_USERS)] as const;
    });

    return {
      name,
      role,
      created_at,
      invited_by,
      last_seen: lastSeenDays.at(-1),
      removed_at,
      shared_with: Object.fromEntries(usersByProject.filter(([, names]) => names.length > 0)),
      machines: machines.map(({ name: machine, joined_at, last_seen, expires_at }) => ({
        name: machine,
        joined_at,
        last_seen,
        expires_at,
      })),
      identity: identity && { issuer: identity.issuer, subject: identity.subject },
      projects,
      access,
      open_invitations: invitations
        .filter(({ used: redemption, expires_at }) => redemption === undefined && expires_at > currentTime)
        .map(({ expires_at, by }) => ({ expires_at, by })),
    };
  }
}
