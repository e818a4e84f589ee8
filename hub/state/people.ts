/**
 * Operations on users, machines and invitations in the client table. These functions are pure, so every node gets the
 * same result.
 */
import { HubError } from '../../core/base/errors';
import { intersectLimits } from '../../core/protocol/read-access';
import { getPersonName, type Role } from '../../core/protocol/roles';
import { DAY_MS, formatUtcTime } from '../../core/base/units';
import type { ClientTable } from './client-table';
import type { Command } from './commands';
import type { ClientRecord, InvitationRecord, MachineRecord, PersonRecord } from './records';

/** The retention period for used and expired invitations. */
const KEPT_MS = 90 * DAY_MS;
/**
 * The maximum number of new projects per user per day, so that one user can't bury other users' projects in a flood of
 * new ones.
 */
const MAX_NEW_PROJECTS = 20;

type Order<Kind extends Command['kind']> = Omit<Extract<Command, { readonly kind: Kind }>, 'kind'>;

const refused = (message: string): HubError => new HubError('forbidden', message);

function withPerson(table: ClientTable, person: PersonRecord, records = table.records): ClientTable {
  const isKnown = table.people.some(({ name }) => name === person.name);
  const replaced = table.people.map((each) => (each.name === person.name ? person : each));
  return { version: table.version + 1, records, people: isKnown ? replaced : [...replaced, person] };
}

function activePerson(table: ClientTable, name: string): PersonRecord | HubError {
  const person = table.people.find((each) => each.name === name);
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
function withAdopted(table: ClientTable, person: PersonRecord): ClientTable {
  const isTheirs = (record: ClientRecord): boolean =>
    record.person === undefined && getPersonName(record.client) === person.name;
  const theirs = table.records.filter((record) => isTheirs(record) && record.revoked_at === undefined);
  const access = intersectLimits(theirs.flatMap((record) => record.access ?? []));
  const records = table.records.map((record) => (isTheirs(record) ? { ...record, person: person.name } : record));
  return withPerson(table, access === undefined ? person : { ...person, access }, records);
}

const isMachineOf = ({ name, machines }: PersonRecord, client: string): boolean =>
  machines.some((machine) => `${name}@${machine.name}` === client);

/** Whether the client still belongs to an operator. A request can arrive after the operator who sent it was removed. */
function isOperator(table: ClientTable, client: string): boolean {
  const person = activePerson(table, getPersonName(client));
  if (person instanceof HubError || person.role !== 'operator') return false;
  const isTheirs = (record: ClientRecord): boolean =>
    record.person === person.name && record.client === client && record.revoked_at === undefined;
  return isMachineOf(person, client) || table.records.some(isTheirs);
}

export function withInvited(table: ClientTable, { name, role, invitation }: Order<'invite'>): ClientTable | HubError {
  const { created_at, by } = invitation;
  if (by !== undefined && !isOperator(table, by)) return refused(`${by} is no longer an operator of this hub.`);
  const known = table.people.find((each) => each.name === name);
  if (known === undefined) {
    const invited = by === undefined ? {} : { invited_by: getPersonName(by) };
    const person = { name, role: role ?? 'writer', created_at, ...invited, machines: [], invitations: [invitation] };
    return withAdopted(table, person);
  }
  if (known.removed_at !== undefined) {
    const when = known.removed_at.slice(0, 10);
    return refused(
      `${name} was removed on ${when}. The name cannot be reused because existing entries carry it. Choose another, such as ${name}2.`,
    );
  }
  // A command may be delivered twice after a leader change.
  if (known.invitations.some(({ id }) => id === invitation.id)) return table;
  if (role !== undefined && role !== known.role) {
    return refused(`${name} already has the ${known.role} role. To change it, run: ctx hub role ${name} ${role}`);
  }
  const isKept = ({ expires_at }: InvitationRecord): boolean =>
    Date.parse(expires_at) + KEPT_MS > Date.parse(created_at);
  return withPerson(table, { ...known, invitations: [...known.invitations.filter(isKept), invitation] });
}

/** The maximum machine name length, chosen so that `<user>@<machine>` is always a valid client name. */
const MAX_MACHINE_NAME = 63;

/** Returns an unused machine name: `laptop`, or `laptop-2` if the user already has a `laptop`. */
function freeName(preferred: string, machines: readonly MachineRecord[]): string {
  const isFree = (name: string): boolean => machines.every((each) => each.name !== name);
  for (let number = 1; ; number++) {
    const end = number === 1 ? '' : `-${number}`;
    const name = `${preferred.slice(0, MAX_MACHINE_NAME - end.length)}${end}`;
    if (isFree(name)) return name;
  }
}

/** Redeems an invitation. Redeeming is idempotent, so a machine that missed the response can retry. */
export function withJoined(table: ClientTable, { invitationId, machine, from }: Order<'join'>): ClientTable | HubError {
  const person = table.people.find(({ invitations }) => invitations.some(({ id }) => id === invitationId));
  const invitation = person?.invitations.find(({ id }) => id === invitationId);
  if (person === undefined || invitation === undefined || person.removed_at !== undefined) {
    return refused('This invitation is no longer valid. Ask the person who invited you for a new one.');
  }
  const { used, expires_at } = invitation;
  if (used !== undefined) {
    const joined = person.machines.find(({ id }) => id === used.machine);
    if (joined?.id === machine.id && joined.token_digest === machine.token_digest) return table;
    const end = joined === undefined ? '' : ` (ctx hub remove ${person.name}@${joined.name})`;
    return refused(
      `This invitation was used on ${formatUtcTime(used.at)} from ${used.from}. If that was not you, someone else has your invitation. Ask ` +
        `the hub operator to remove that machine immediately${end} and invite you again.`,
    );
  }
  if (Date.parse(expires_at) <= Date.parse(machine.joined_at)) {
    return refused(
      `This invitation expired on ${formatUtcTime(expires_at)}. Ask the person who invited you for a new one.`,
    );
  }
  // Each machine chooses its own ID, so make sure that the ID doesn't already belong to another machine.
  if (table.people.some(({ machines }) => machines.some(({ id }) => id === machine.id))) {
    return refused('Another machine already has this ID. Ask for a new invitation and join again.');
  }
  const { by } = invitation;
  const name = freeName(machine.name, person.machines);
  const entered = { ...machine, name, ...(by === undefined ? {} : { invited_by: by }) };
  const use = { at: machine.joined_at, from, machine: machine.id };
  return withPerson(table, {
    ...person,
    machines: [...person.machines, entered],
    invitations: person.invitations.map((each) => (each === invitation ? { ...each, used: use } : each)),
  });
}

export function withRole(table: ClientTable, name: string, role: Role): ClientTable | HubError {
  const person = activePerson(table, name);
  if (person instanceof HubError) return person;
  return person.role === role ? table : withPerson(table, { ...person, role });
}

/** The target of a removal: either a user and all of their machines, or a single machine. */
export type RemovalTarget = Omit<Order<'remove'>, 'at'>;

/** Whether a client name matches the target. @param by a client name such as `ada@laptop` */
const isBy = ({ name, machine }: RemovalTarget, by = ''): boolean =>
  machine === undefined ? getPersonName(by) === name : by === `${name}@${machine}`;

/**
 * Finds the users and machines that the target invited, directly or indirectly. The result includes any machine that
 * the target invited, even if someone else invited the machine's user.
 */
export function findInvitees({ people }: ClientTable, host: RemovalTarget): readonly RemovalTarget[] {
  const found: RemovalTarget[] = [host];
  const isNew = ({ name, machine }: RemovalTarget): boolean =>
    !found.some((each) => each.name === name && (each.machine === undefined || each.machine === machine));
  // The list grows during this loop.
  for (const each of found) {
    const invited = people.filter(({ invited_by, removed_at }) => removed_at === undefined && isBy(each, invited_by));
    found.push(...invited.map(({ name }) => ({ name })).filter(isNew));
    const joined = people.flatMap(({ name, machines }) =>
      machines.filter(({ invited_by }) => isBy(each, invited_by)).map((machine) => ({ name, machine: machine.name })),
    );
    found.push(...joined.filter(isNew));
  }
  const whole = new Set(found.filter(({ machine }) => machine === undefined).map(({ name }) => name));
  return found.slice(1).filter(({ name, machine }) => machine === undefined || !whole.has(name));
}

/**
 * Removes a user or machine. Revokes the target's machine tokens and project tokens, and any invitations that the
 * target issued or received.
 */
export function withoutPerson(table: ClientTable, { name, machine, at }: Order<'remove'>): ClientTable | HubError {
  const isGone = table.people.some((each) => each.name === name && each.removed_at === at);
  if (isGone && machine === undefined) return table;
  const person = activePerson(table, name);
  if (person instanceof HubError) return person;
  if (machine !== undefined && person.machines.every((each) => each.name !== machine)) {
    const isDone = ({ client, revoked_at }: ClientRecord): boolean =>
      client === `${name}@${machine}` && revoked_at === at;
    if (table.records.some(isDone)) return table;
    const names = person.machines.map((each) => `${name}@${each.name}`).join(', ') || 'none';
    return new HubError('invalid', `${name} has no machine named ${machine}. Known machines: ${names}.`);
  }
  const isLeaving = ({ client }: ClientRecord): boolean => machine === undefined || client === `${name}@${machine}`;
  const leaves = (record: ClientRecord): boolean =>
    record.person === name && record.revoked_at === undefined && isLeaving(record);
  const records = table.records.map((record) => (leaves(record) ? { ...record, revoked_at: at } : record));
  const rest =
    machine === undefined
      ? { machines: [], invitations: [], removed_at: at }
      : { machines: person.machines.filter((each) => each.name !== machine) };
  const left = withPerson(table, { ...person, ...rest }, records);
  const stays = ({ by, used }: InvitationRecord): boolean => !isBy({ name, machine }, by) || used !== undefined;
  const people = left.people.map((each) =>
    each.invitations.every(stays) ? each : { ...each, invitations: each.invitations.filter(stays) },
  );
  return { ...left, people };
}

/** Records the day that machines and clients last connected. */
export function withSeen(table: ClientTable, ids: readonly string[], day: string): ClientTable {
  const isNew = (each: { readonly id: string; readonly last_seen?: string }): boolean =>
    ids.includes(each.id) && (each.last_seen ?? '') < day;
  if (!table.records.some(isNew) && !table.people.some(({ machines }) => machines.some(isNew))) return table;
  const records = table.records.map((each) => (isNew(each) ? { ...each, last_seen: day } : each));
  const people = table.people.map((person) => ({
    ...person,
    machines: person.machines.map((each) => (isNew(each) ? { ...each, last_seen: day } : each)),
  }));
  return { version: table.version + 1, records, people };
}

/** Counts the projects that were first registered within the last day and that only this user has registered. */
function newProjects({ records }: ClientTable, person: string, at: string): number {
  const since = Date.parse(at) - DAY_MS;
  const isOld = (each: ClientRecord): boolean => each.person !== person || Date.parse(each.created_at) <= since;
  const old = new Set(records.filter(isOld).map(({ project }) => project));
  return new Set(records.map(({ project }) => project).filter((project) => !old.has(project))).size;
}

/** Checks a registration. No token can register under another user's name. @returns an error if it must be rejected */
export function validateRegistration(
  table: ClientTable,
  record: ClientRecord,
  maxNewProjects = MAX_NEW_PROJECTS,
): HubError | undefined {
  const named = getPersonName(record.client);
  const person = table.people.find(({ name }) => name === (record.person ?? named));
  if (record.person === undefined) {
    if (person === undefined) return undefined;
    const join =
      person.removed_at === undefined
        ? `To connect as ${named}, run "ctx hub invite ${named}", then "ctx join <invitation>". Or choose`
        : 'Choose';
    return refused(
      `${named} is a user on this hub, so the admin token cannot register ${record.client}. ${join} another --client name.`,
    );
  }
  if (person === undefined || !isMachineOf(person, record.client)) {
    return refused(`${record.client} can no longer register projects. Ask for a new invitation.`);
  }
  const isKnown = table.records.some(({ project }) => project === record.project);
  if (isKnown || newProjects(table, record.person, record.created_at) < maxNewProjects) return undefined;
  return new HubError(
    'rate_limited',
    `${record.person} has reached the limit of ${maxNewProjects} new projects per day. Try again tomorrow, or ask an operator to connect the project first.`,
    { retryAfterMs: DAY_MS },
  );
}
