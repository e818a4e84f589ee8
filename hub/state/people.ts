/**
 * Operations on users, machines and invitations in the client table, the hub's list of who may connect. A function
 * named `with…` returns a changed copy of the table, or the error that rejects the change. These functions are pure, so
 * every node of a cluster gets the same result.
 */

import { HubError } from '../../core/base/errors';
import { DAY_MS, formatUtcTime } from '../../core/base/units';
import { intersectLimits } from '../../core/model/protocol/read-access';
import { getPersonName, type Role } from '../../core/model/protocol/roles';
import type { ClientTable } from './client-table';
import type { CommandFields } from './commands';
import type { ClientRecord, InvitationRecord, MachineRecord, PersonRecord } from './records';

/** The retention period for used and expired invitations. */
const INVITATION_RETENTION_MS = 90 * DAY_MS;
/**
 * The maximum number of new projects per user per day, so that one user can't bury other users' projects in a flood of
 * new ones.
 */
const MAX_NEW_PROJECTS = 20;

const createForbiddenError = (message: string): HubError => new HubError('forbidden', message);

/** Adds a user, or replaces the user with the same name. */
export function withPerson(table: ClientTable, person: PersonRecord, records = table.records): ClientTable {
  const isExistingUser = table.people.some(({ name }) => name === person.name);
  const people = table.people.map((user) => (user.name === person.name ? person : user));
  return { version: table.version + 1, records, people: isExistingUser ? people : [...people, person] };
}

function findActivePerson(table: ClientTable, name: string): PersonRecord | HubError {
  const person = table.people.find((user) => user.name === name);
  if (person === undefined) {
    return new HubError('invalid', `${name} is not a user on this hub. Run "ctx hub people" to list users.`);
  }
  if (person.removed_at === undefined) return person;
  return new HubError('invalid', `${name} was removed on ${person.removed_at.slice(0, 10)}.`);
}

/**
 * Gives the user ownership of any clients that were registered under that user's name with the admin token. The user
 * inherits those clients' read limits.
 */
export function withAdopted(table: ClientTable, person: PersonRecord): ClientTable {
  const belongsToUser = (record: ClientRecord): boolean =>
    record.person === undefined && getPersonName(record.client) === person.name;
  const adoptedClients = table.records.filter((record) => belongsToUser(record) && record.revoked_at === undefined);
  const limits = adoptedClients.map((record) => record.access).filter((access) => access !== undefined);
  const access = intersectLimits(limits);

  const records = table.records.map((record) => (belongsToUser(record) ? { ...record, person: person.name } : record));
  return withPerson(table, access === undefined ? person : { ...person, access }, records);
}

const isMachineOf = ({ name, machines }: PersonRecord, client: string): boolean =>
  machines.some((machine) => `${name}@${machine.name}` === client);

/** Whether the client still belongs to an operator. A request can arrive after the operator who sent it was removed. */
function isOperator(table: ClientTable, client: string): boolean {
  const person = findActivePerson(table, getPersonName(client));
  if (person instanceof HubError || person.role !== 'operator') return false;
  const belongsToUser = (record: ClientRecord): boolean =>
    record.person === person.name && record.client === client && record.revoked_at === undefined;
  return isMachineOf(person, client) || table.records.some(belongsToUser);
}

/** Adds an invitation for a user. If there is no user with that name yet, it creates one. */
export function withInvited(
  table: ClientTable,
  { name, role, invitation }: CommandFields<'invite'>,
): ClientTable | HubError {
  const { created_at, by } = invitation;
  if (by !== undefined && !isOperator(table, by))
    return createForbiddenError(`${by} is no longer an operator of this hub.`);

  const existingPerson = table.people.find((user) => user.name === name);
  if (existingPerson === undefined) {
    const person = {
      name,
      role: role ?? 'writer',
      created_at,
      ...(by !== undefined && { invited_by: getPersonName(by) }),
      machines: [],
      invitations: [invitation],
    };
    return withAdopted(table, person);
  }

  if (existingPerson.removed_at !== undefined) {
    const removalDate = existingPerson.removed_at.slice(0, 10);
    return createForbiddenError(
      `${name} was removed on ${removalDate}. The name cannot be reused because entries and the audit log may refer to it. Choose another, such as ${name}2.`,
    );
  }
  // A command may be delivered twice after a leader change.
  if (existingPerson.invitations.some(({ id }) => id === invitation.id)) return table;
  if (role !== undefined && role !== existingPerson.role) {
    return createForbiddenError(
      `${name} already has the ${existingPerson.role} role. To change it, run: ctx hub role ${name} ${role}`,
    );
  }

  const shouldRetain = ({ expires_at }: InvitationRecord): boolean =>
    Date.parse(expires_at) + INVITATION_RETENTION_MS > Date.parse(created_at);
  return withPerson(table, {
    ...existingPerson,
    invitations: [...existingPerson.invitations.filter(shouldRetain), invitation],
  });
}

/** The maximum machine name length, chosen so that `<user>@<machine>` is always a valid client name. */
const MAX_MACHINE_NAME_LENGTH = 63;

/** Returns an unused machine name: `laptop`, or `laptop-2` if the user already has a `laptop`. */
export function findFreeMachineName(preferredName: string, machines: readonly MachineRecord[]): string {
  const isFree = (name: string): boolean => machines.every((machine) => machine.name !== name);
  for (let attempt = 1; ; attempt++) {
    const suffix = attempt === 1 ? '' : `-${attempt}`;
    const name = `${preferredName.slice(0, MAX_MACHINE_NAME_LENGTH - suffix.length)}${suffix}`;
    if (isFree(name)) return name;
  }
}

/** Redeems an invitation. Redeeming is idempotent, so a machine that missed the response can retry. */
export function withJoined(
  table: ClientTable,
  { invitationId, machine, from: remoteAddress }: CommandFields<'join'>,
): ClientTable | HubError {
  const person = table.people.find(({ invitations }) => invitations.some(({ id }) => id === invitationId));
  const invitation = person?.invitations.find(({ id }) => id === invitationId);
  if (person === undefined || invitation === undefined || person.removed_at !== undefined) {
    return createForbiddenError('This invitation is no longer valid. Ask the user who invited you for a new one.');
  }

  const { used: previousRedemption, expires_at } = invitation;
  const noun = invitation.is_browser === true ? 'link' : 'invitation';
  if (previousRedemption !== undefined) {
    const joinedMachine = person.machines.find(({ id }) => id === previousRedemption.machine);
    if (joinedMachine?.id === machine.id && joinedMachine.token_digest === machine.token_digest) return table;
    const removalHint = joinedMachine === undefined ? '' : ` (ctx hub remove ${person.name}@${joinedMachine.name})`;
    return createForbiddenError(
      `This ${noun} was used on ${formatUtcTime(previousRedemption.at)} from ${previousRedemption.from}. If that was not you, someone else has your ${noun}. Ask ` +
        `the hub operator to remove that machine immediately${removalHint} and invite you again.`,
    );
  }
  if (Date.parse(expires_at) <= Date.parse(machine.joined_at)) {
    return createForbiddenError(
      `This ${noun} expired on ${formatUtcTime(expires_at)}. Ask the user who invited you for a new one.`,
    );
  }

  // Each machine chooses its own ID, so make sure that the ID doesn't already belong to another machine.
  if (table.people.some(({ machines }) => machines.some(({ id }) => id === machine.id))) {
    return createForbiddenError('Another machine already has this ID. Ask for a new invitation and join again.');
  }

  const { by } = invitation;
  const name = findFreeMachineName(machine.name, person.machines);
  const newMachine = { ...machine, name, ...(by !== undefined && { invited_by: by }) };
  const redemption = { at: machine.joined_at, from: remoteAddress, machine: machine.id };
  return withPerson(table, {
    ...person,
    machines: [...person.machines, newMachine],
    invitations: person.invitations.map((candidate) =>
      candidate === invitation ? { ...candidate, used: redemption } : candidate,
    ),
  });
}

export function withRole(table: ClientTable, name: string, role: Role): ClientTable | HubError {
  const person = findActivePerson(table, name);
  if (person instanceof HubError) return person;
  return person.role === role ? table : withPerson(table, { ...person, role });
}

/** The target of a removal: either a user and all of their machines, or a single machine. */
export type RemovalTarget = Omit<CommandFields<'remove'>, 'at'>;

/**
 * Whether a client name matches the target.
 * @param clientName a client name such as `ada@laptop`
 */
export const matchesTarget = ({ name, machine }: RemovalTarget, clientName = ''): boolean =>
  machine === undefined ? getPersonName(clientName) === name : clientName === `${name}@${machine}`;

/**
 * Finds the users and machines that the target invited, directly or indirectly. The result includes any machine that
 * the target invited, even if someone else invited the machine's user.
 */
export function findInvitees({ people }: ClientTable, inviter: RemovalTarget): readonly RemovalTarget[] {
  const targets: RemovalTarget[] = [inviter];
  // A target without a machine means all of the user's machines.
  const isNew = ({ name, machine }: RemovalTarget): boolean =>
    !targets.some((target) => target.name === name && (target.machine === undefined || target.machine === machine));

  // The list grows during this loop.
  for (const target of targets) {
    const invitedPeople = people.filter(
      ({ invited_by, removed_at }) => removed_at === undefined && matchesTarget(target, invited_by),
    );
    targets.push(...invitedPeople.map(({ name }) => ({ name })).filter(isNew));

    const invitedMachines = people.flatMap(({ name, machines }) =>
      machines
        .filter(({ invited_by }) => matchesTarget(target, invited_by))
        .map((machine) => ({ name, machine: machine.name })),
    );
    targets.push(...invitedMachines.filter(isNew));
  }

  // Leave out the inviter, and the machines of users who are listed as a whole.
  const userNames = new Set(targets.filter(({ machine }) => machine === undefined).map(({ name }) => name));
  return targets.slice(1).filter(({ name, machine }) => machine === undefined || !userNames.has(name));
}

/**
 * Removes a user or machine. Revokes the target's machine tokens and project tokens, and any invitations that the
 * target issued or received.
 */
export function withoutPerson(
  table: ClientTable,
  { name, machine, at: removedAt }: CommandFields<'remove'>,
): ClientTable | HubError {
  // A command may be delivered twice. A removal with the same time is this one, so it succeeds without a change.
  const isAlreadyRemoved = table.people.some((user) => user.name === name && user.removed_at === removedAt);
  if (isAlreadyRemoved && machine === undefined) return table;

  const person = findActivePerson(table, name);
  if (person instanceof HubError) return person;
  if (machine !== undefined && person.machines.every((candidate) => candidate.name !== machine)) {
    const isAlreadyRevoked = ({ client, revoked_at }: ClientRecord): boolean =>
      client === `${name}@${machine}` && revoked_at === removedAt;
    if (table.records.some(isAlreadyRevoked)) return table;
    const names = person.machines.map((candidate) => `${name}@${candidate.name}`).join(', ') || 'none';
    return new HubError('invalid', `${name} has no machine named ${machine}. Known machines: ${names}.`);
  }

  // Revoke the target's project tokens.
  const isOnTargetMachine = ({ client }: ClientRecord): boolean =>
    machine === undefined || client === `${name}@${machine}`;
  const shouldRevoke = (record: ClientRecord): boolean =>
    record.person === name && record.revoked_at === undefined && isOnTargetMachine(record);
  const records = table.records.map((record) => (shouldRevoke(record) ? { ...record, revoked_at: removedAt } : record));

  // Remove the whole user, or only the machine.
  const changes =
    machine === undefined
      ? { machines: [], invitations: [], removed_at: removedAt }
      : { machines: person.machines.filter((candidate) => candidate.name !== machine) };
  const newTable = withPerson(table, { ...person, ...changes }, records);

  // Cancel the unused invitations that the target has issued to anyone.
  const shouldRetain = ({ by, used }: InvitationRecord): boolean =>
    !matchesTarget({ name, machine }, by) || used !== undefined;
  const people = newTable.people.map((user) =>
    user.invitations.every(shouldRetain) ? user : { ...user, invitations: user.invitations.filter(shouldRetain) },
  );
  return { ...newTable, people };
}

/** Records the day that machines and clients last connected. */
export function withSeen(table: ClientTable, ids: readonly string[], day: string): ClientTable {
  const needsUpdate = (record: { readonly id: string; readonly last_seen?: string }): boolean =>
    ids.includes(record.id) && (record.last_seen ?? '') < day;
  const hasUpdates = table.records.some(needsUpdate) || table.people.some(({ machines }) => machines.some(needsUpdate));
  if (!hasUpdates) return table;

  const records = table.records.map((record) => (needsUpdate(record) ? { ...record, last_seen: day } : record));
  const people = table.people.map((person) => ({
    ...person,
    machines: person.machines.map((machine) => (needsUpdate(machine) ? { ...machine, last_seen: day } : machine)),
  }));
  return { version: table.version + 1, records, people };
}

/** Counts the projects that were first registered within the last day and that only this user has registered. */
function countNewProjects({ records }: ClientTable, person: string, time: string): number {
  const cutoffMs = Date.parse(time) - DAY_MS;
  const isOld = (record: ClientRecord): boolean =>
    record.person !== person || Date.parse(record.created_at) <= cutoffMs;
  const oldProjects = new Set(records.filter(isOld).map(({ project }) => project));
  const allProjects = new Set(records.map(({ project }) => project));
  return [...allProjects].filter((project) => !oldProjects.has(project)).length;
}

/**
 * Checks a registration. No token can register under another user's name.
 * @returns an error if it must be rejected
 */
export function validateRegistration(
  table: ClientTable,
  record: ClientRecord,
  maxNewProjects = MAX_NEW_PROJECTS,
): HubError | undefined {
  const userName = getPersonName(record.client);
  const person = table.people.find(({ name }) => name === (record.person ?? userName));

  // A record without a user is being registered with the admin token.
  if (record.person === undefined) {
    if (person === undefined) return undefined;
    const joinAdvice =
      person.removed_at === undefined
        ? `To connect as ${userName}, run "ctx hub invite ${userName}", then "ctx join <invitation>". Or choose`
        : 'Choose';
    return createForbiddenError(
      `${userName} is a user on this hub, so the admin token cannot register ${record.client}. ${joinAdvice} another --client name.`,
    );
  }

  if (person === undefined || !isMachineOf(person, record.client)) {
    return createForbiddenError(`${record.client} can no longer register projects. Ask for a new invitation.`);
  }

  const isExistingProject = table.records.some(({ project }) => project === record.project);
  if (isExistingProject || countNewProjects(table, record.person, record.created_at) < maxNewProjects) return undefined;
  return new HubError(
    'rate_limited',
    `${record.person} has reached the limit of ${maxNewProjects} new projects per day. Try again tomorrow, or ask an operator to connect the project first.`,
    { retryAfterMs: DAY_MS },
  );
}
