/**
 * Registers, approves and revokes clients. A client is a user on one machine, registered for a project. The requests
 * come over the network or from `ctx hub` on the hub's machine. Every change is written to the audit log.
 */

import { HubError } from '../../../core/base/errors';
import { mintToken } from '../../../core/machine/mint-token';
import { isClientName, isProjectName } from '../../../core/model/entry/entry';
import { type ClientAccess, formatReadLimits } from '../../../core/model/protocol/read-access';
import type { RepositoryIdentity } from '../../../core/model/protocol/repository-identity';
import type { AgentInfo } from '../../../core/model/protocol/responses';
import { getPersonName, repositoryClientName } from '../../../core/model/protocol/roles';
import { executeCommand } from '../../engine/log-engine';
import type { AccessChange } from '../../state/commands';
import type { ClientRecord, PersonRecord } from '../../state/records';
import { getAuditName, type Identity, type MachineIdentity } from '../common/authenticator';
import type { HubContext } from '../common/hub-context';
import { checkNameIsFree, isOtherRepository } from './project-names';
import { checkNotRepositoryName, checkRevocation, reliesOnAdminToken } from './repository-tokens';

/** An operator's daily limit of new projects, which is high enough to roll out a whole organization. */
const MAX_NEW_PROJECTS_PER_OPERATOR = 1_000;

interface Registration {
  readonly project: string;
  readonly repository?: string | undefined;
  readonly remote?: string | undefined;
  readonly host?: string | undefined;
}

function checkNames(project: string, client: string): void {
  const createError = (requirement: string, flag: string): HubError =>
    new HubError('invalid', `The ${requirement} and start with a letter or digit. Choose a name with ${flag}.`);
  if (!isProjectName(project))
    throw createError('project name must have 1 to 64 characters (a-z 0-9 . _ -)', '--project');
  if (!isClientName(client))
    throw createError('client name must have 1 to 128 characters (a-z 0-9 . _ @ -)', '--client');
}

const listAgents = ({ name, machines, access }: PersonRecord): readonly AgentInfo[] =>
  machines
    .filter(({ is_agent }) => is_agent === true)
    .map(({ name: machine, joined_at, last_seen }) => ({
      name,
      client: `${name}@${machine}`,
      created_at: joined_at,
      last_seen,
      access,
    }));

/** Gives an existing client with the same project and name a new secret, instead of a new ID. */
const ALWAYS_REUSE_ID = (): boolean => true;

export class ClientAdmin {
  constructor(private readonly context: HubContext) {}

  list() {
    const { clients } = this.context.engine;
    const clientInfos = clients.list().map(({ id: client_id, ...record }) => {
      const { project, client, created_at, last_seen, access, revoked_at, link, mirror } = record;
      return { client_id, project, client, created_at, last_seen, access, revoked_at, link, mirror };
    });
    return { clients: clientInfos, agents: clients.table.people.flatMap(listAgents) };
  }

  /** Registers a client for the holder of the admin token. */
  register(registration: Registration, client: string) {
    checkNotRepositoryName(registration.project, client);
    const clientFields = { ...registration, client };
    // When approval is required, always use a new ID. Otherwise, a second registration could replace the token that the
    // operator is reviewing.
    return this.context.needsApproval
      ? this.createClient({ ...clientFields, access: { pending: true } }, 'admin')
      : this.createClient(clientFields, 'admin', ALWAYS_REUSE_ID);
  }

  /**
   * Creates a project's repository token, and revokes its previous one. The caller must have checked permissions.
   * @param checkout the repository that the token is meant for, if the caller knows it
   */
  async registerRepository(project: string, actor: string, machine: string | undefined, checkout?: RepositoryIdentity) {
    const { engine } = this.context;
    if (checkout !== undefined) await checkNameIsFree(engine, project, checkout, 'by_remote');

    const client = repositoryClientName(project);
    const previous = engine.clients.list().findLast((record) => record.client === client);
    const repository = checkout?.repository ?? previous?.repository;
    const remote = checkout?.remote ?? previous?.remote;
    const creator = machine === undefined ? {} : { created_by: machine };
    return this.createClient(
      { project, client, repository, remote, is_unused: true, access: { origins: [project] }, ...creator },
      actor,
      ALWAYS_REUSE_ID,
    );
  }

  /**
   * Registers a project for an invited user, without further approval.
   * @param clientId the client previously registered for this folder, which the new client replaces
   */
  async registerFrom({ client, person }: MachineIdentity, registration: Registration, clientId?: string) {
    const isGuest = await this.isGuest(person, registration.project);
    const guestFields = isGuest ? ({ is_guest: true } as const) : {};
    const isPreviousClient = ({ id }: ClientRecord): boolean => id === clientId;
    return this.createClient({ ...registration, client, person, ...guestFields }, person, isPreviousClient);
  }

  /**
   * Changes a client's read access.
   * @returns the new access, or undefined for unlimited access
   */
  async grant(clientId: string, change: AccessChange, actor: string): Promise<ClientAccess | undefined> {
    const { engine } = this.context;
    const { access } = await executeCommand(engine, { kind: 'grant', clientId, access: change }, 'granted');

    const limits = 'approve' in change ? undefined : change.limits;
    const limitFields = limits && { limits: formatReadLimits(limits), all: String(limits.all === true) };
    this.context.audit.note(limits === undefined ? 'approve' : 'grant', {
      client_id: clientId,
      by: actor,
      ...limitFields,
    });
    return access;
  }

  async revokeIfAllowed(clientId: string, caller: Identity): Promise<void> {
    const { engine } = this.context;
    // The client may just have been created on another node.
    if (reliesOnAdminToken(caller, engine.clients)) await engine.catchUp();
    const revokedClients = engine.clients.list().filter(({ id }) => id === clientId);
    checkRevocation(caller, revokedClients, engine.clients);
    await this.revoke(clientId, getAuditName(caller));
  }

  async revoke(clientId: string, actor: string): Promise<void> {
    await executeCommand(this.context.engine, { kind: 'revoke', clientId, at: new Date().toISOString() }, 'revoked');
    this.context.audit.note('revoke', { client_id: clientId, by: actor });
  }

  /**
   * Stores a client.
   * @param shouldReuseId whether an existing client with the same project and client name keeps its ID and gets a new
   * secret
   */
  private async createClient(
    {
      repository,
      remote,
      host,
      ...fields
    }: Registration & Pick<ClientRecord, 'client' | 'person' | 'access' | 'is_guest' | 'is_unused' | 'created_by'>,
    actor: string,
    shouldReuseId: (record: ClientRecord) => boolean = () => false,
  ) {
    const { engine, audit } = this.context;
    const { clients } = engine;
    const { project, client, person } = fields;
    checkNames(project, client);

    const isActive = (record: ClientRecord): boolean => record.revoked_at === undefined && record.project === project;
    const existingClient = clients
      .list()
      .find((candidate) => isActive(candidate) && candidate.client === client && shouldReuseId(candidate));
    const newToken = mintToken('cli');
    const id = existingClient?.id ?? newToken.id;
    const record = {
      id,
      ...fields,
      ...(repository !== undefined && { repository }),
      ...(remote !== undefined && { remote }),
      ...(host !== undefined && { host }),
      token_digest: newToken.digest,
      created_at: new Date().toISOString(),
    };
    await this.proposeRegistration(record);

    // Tell the user who else has this project name. A user with the reader role isn't told.
    const isReader = person !== undefined && clients.person(person)?.role === 'reader';
    const otherUsers = isReader ? [] : clients.listProjectUsers(project).filter((name) => name !== (person ?? client));
    const conflictingUsers = isReader ? [] : this.listConflictingUsers({ project, repository, remote, host });

    const otherUserFields = otherUsers.length === 0 ? {} : { also: otherUsers.join(', ') };
    audit.note('register', { by: actor, client_id: id, project, client, ...otherUserFields });
    return { token: newToken.text(id), clientId: id, others: otherUsers, strangers: conflictingUsers };
  }

  /** Lists the users who have the same project name for a different repository. */
  private listConflictingUsers({ project, ...identity }: Registration): string[] {
    const { clients } = this.context.engine;
    const names = new Set<string>();
    for (const other of clients.list()) {
      if (other.project !== project || other.mirror !== undefined || !isOtherRepository(identity, other)) continue;
      if (clients.findActive(other.id) !== undefined) names.add(other.person ?? other.client);
    }
    return [...names].sort();
  }

  private async proposeRegistration(record: ClientRecord): Promise<void> {
    const { engine } = this.context;
    const isOperator = engine.clients.person(record.person ?? '')?.role === 'operator';
    const maxNewProjects = isOperator ? MAX_NEW_PROJECTS_PER_OPERATOR : undefined;
    await executeCommand(engine, { kind: 'register', record, maxNewProjects }, 'registered');
  }

  /**
   * Whether a user with read limits is connecting a project that belongs to other users. Project names aren't secret,
   * so knowing a project's name must not be enough to read its entries.
   */
  private async isGuest(person: string, project: string): Promise<boolean> {
    const { engine, summary } = this.context;
    await engine.catchUp();
    const origins = engine.clients.person(person)?.access?.origins;
    if (origins === undefined || origins.includes(project)) return false;

    const records = engine.clients.list().filter((record) => record.project === project);
    const belongsToUser = (record: ClientRecord): boolean =>
      record.person === person && record.revoked_at === undefined;
    if (records.some((record) => belongsToUser(record) && record.is_guest !== true)) return false;
    if (records.some((record) => record.person !== person)) return true;
    // Imported entries can belong to projects that have never been connected.
    return [...(await summary.listClients(project))].some((client) => getPersonName(client) !== person);
  }
}
