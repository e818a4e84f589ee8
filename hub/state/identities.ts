/**
 * Operations on users who sign in with an OpenID provider. Such a user is identified by an issuer and a subject, and
 * each of their machines expires unless it is renewed. These functions are pure, so every node gets the same result.
 */

import { HubError } from '../../core/base/errors';
import { shellQuote } from '../../core/base/shell-quote';
import { DAY_MS } from '../../core/base/units';
import { getPersonName, RESERVED_NAMES } from '../../core/model/protocol/roles';
import type { ClientTable } from './client-table';
import type { CommandFields } from './commands';
import { findFreeMachineName, withAdopted, withoutPerson, withPerson } from './people';
import type { Account, MachineRecord, PersonRecord } from './records';

/** How long a user has to finish signing in. */
export const SIGN_IN_WINDOW_MS = 15 * 60_000;
/**
 * A nonce is a random value that ties an ID token to one sign-in. A used one is remembered for longer than it is valid,
 * because the nodes' clocks may differ.
 */
const NONCE_RETENTION_MS = 2 * SIGN_IN_WINDOW_MS;

/** Each rebuilt dev container is a new machine, so a user's long-expired machines are removed at their next sign-in. */
const EXPIRED_MACHINE_RETENTION_MS = 30 * DAY_MS;
const MAX_MACHINES = 100;
const MAX_BROWSERS = 10;

const hasAccount = ({ identity }: PersonRecord, { issuer, subject }: Account): boolean =>
  identity?.issuer === issuer && identity.subject === subject;

/** Returns the user who is linked to an account. An active user is preferred to a removed one. */
export function findAccountOwner({ people }: ClientTable, account: Account): PersonRecord | undefined {
  const owners = people.filter((person) => hasAccount(person, account));
  return owners.find(({ removed_at }) => removed_at === undefined) ?? owners[0];
}

/** Quotes the subject for a shell, because some providers' subjects contain `|`. */
function formatIdentityCommand(name: string, { subject }: Account): string {
  const isPlainWord = /^\w[\w.@-]*$/.test(subject);
  const argument = isPlainWord ? subject : `-- ${shellQuote(subject)}`;
  return `ctx hub identity ${name} ${argument}`;
}

function validateCanSignIn(person: PersonRecord, account: Account): HubError | undefined {
  if (person.removed_at !== undefined) {
    const command = formatIdentityCommand('<new name>', account);
    const problem = `${person.name} was removed from this hub on ${person.removed_at.slice(0, 10)}.`;
    return new HubError('forbidden', `${problem} To let you back in, an operator can run: ${command}`);
  }

  if (person.identity?.is_unconfirmed !== true) return undefined;
  const command = formatIdentityCommand(person.name, account);
  const problem = `The hub was restored, and can't tell whether ${person.name} still has access.`;
  return new HubError('forbidden', `${problem} Ask an operator to run: ${command}`);
}

/**
 * Chooses a new user's name. Users can often choose their name at the provider, so a name never proves that someone is
 * an existing user.
 */
function chooseUserName(table: ClientTable, preferredName: string, account: Account): string | HubError {
  const isTaken = (name: string): boolean =>
    table.people.some((person) => person.name === name) ||
    table.records.some(({ client }) => getPersonName(client) === name);

  // If the name belongs to another account of the same provider, that is another person, and this one gets a number.
  // Otherwise it may be the same person, who was invited earlier, and only an operator can tell.
  const namesake = table.people.find(({ name }) => name === preferredName);
  if (isTaken(preferredName) && namesake?.identity?.issuer !== account.issuer) {
    return new HubError(
      'forbidden',
      `This hub already has a user named ${preferredName}. If that is you, ask an operator to run: ` +
        `${formatIdentityCommand(preferredName, account)} (otherwise, the same command with a new name).`,
    );
  }

  for (let suffix = 1; ; suffix++) {
    const name = suffix === 1 ? preferredName : `${preferredName}${suffix}`;
    if (!isTaken(name) && !RESERVED_NAMES.has(name)) return name;
  }
}

function withoutStaleMachines(table: ClientTable, { name, machines }: PersonRecord, timestamp: string): ClientTable {
  const isStale = ({ expires_at }: MachineRecord): boolean =>
    expires_at !== undefined && Date.parse(expires_at) + EXPIRED_MACHINE_RETENTION_MS < Date.parse(timestamp);

  let prunedTable = table;
  for (const machine of machines.filter(isStale)) {
    const result = withoutPerson(prunedTable, { name, machine: machine.name, at: timestamp });
    if (!(result instanceof HubError)) prunedTable = result;
  }
  return prunedTable;
}

/** Drops a user's expired and oldest browsers. Each browser sign-in adds a machine, so they would pile up. */
function makeRoomForBrowser(machines: readonly MachineRecord[], timestamp: string): readonly MachineRecord[] {
  const isSsoBrowser = ({ is_browser, expires_at }: MachineRecord): boolean =>
    is_browser === true && expires_at !== undefined;
  const keptBrowsers = machines
    .filter(isSsoBrowser)
    .filter(({ expires_at = '' }) => expires_at > timestamp)
    .slice(-(MAX_BROWSERS - 1));
  return machines.filter((machine) => !isSsoBrowser(machine) || keptBrowsers.includes(machine));
}

/** Adds a machine, and creates its user if needed. Enrolling is idempotent, so a machine can retry. */
export function withEnrolled(table: ClientTable, command: CommandFields<'enroll'>): ClientTable | HubError {
  const { account, preferredName, nonce, machine } = command;
  const { joined_at: timestamp, expires_at } = machine;

  // For a new account, create the user, and then start again.
  const owner = findAccountOwner(table, account);
  if (owner === undefined) {
    const name = chooseUserName(table, preferredName, account);
    if (name instanceof HubError) return name;
    const identity = { ...account, expires_at, nonces: [] };
    const person = { name, role: 'writer', created_at: timestamp, identity, machines: [], invitations: [] } as const;
    return withEnrolled(withPerson(table, person), command);
  }

  // Check that the user may sign in, and that the sign-in and the machine's ID are new.
  const rejection = validateCanSignIn(owner, account);
  if (rejection !== undefined) return rejection;
  const isRetry = owner.machines.some(
    ({ id, token_digest }) => id === machine.id && token_digest === machine.token_digest,
  );
  if (isRetry) return table;
  // A refreshed ID token can repeat the first one's nonce. It must not bring back a machine that was removed.
  if (table.people.some(({ identity }) => identity?.nonces.some(({ value }) => value === nonce) === true))
    return new HubError('forbidden', 'This sign-in was already used. Sign in again.');
  if (table.people.some(({ machines }) => machines.some(({ id }) => id === machine.id)))
    return new HubError('forbidden', 'Another machine already has this ID. Sign in again.');

  // Make room for the machine.
  const prunedTable = withoutStaleMachines(table, owner, timestamp);
  const { identity, ...person } = findAccountOwner(prunedTable, account) ?? owner;
  const machines = machine.is_browser === true ? makeRoomForBrowser(person.machines, timestamp) : person.machines;
  if (machines.length >= MAX_MACHINES) {
    const removeCommand = `ctx hub remove ${person.name}@<machine>`;
    return new HubError(
      'forbidden',
      `You have ${MAX_MACHINES} machines. Ask an operator to remove some: ${removeCommand}`,
    );
  }

  // Add the machine, and remember the nonce.
  const recentNonces = (identity?.nonces ?? []).filter(
    ({ used_at }) => Date.parse(used_at) + NONCE_RETENTION_MS > Date.parse(timestamp),
  );
  return withPerson(prunedTable, {
    ...person,
    identity: { expires_at, ...identity, ...account, nonces: [...recentNonces, { value: nonce, used_at: timestamp }] },
    machines: [...machines, { ...machine, name: findFreeMachineName(machine.name, machines) }],
  });
}

/** Extends a machine's access. Repeating a renewal changes nothing, because the expiry comes from the ID token. */
export function withRenewed(table: ClientTable, command: CommandFields<'renew'>): ClientTable | HubError {
  const { account, machineId, expires_at } = command;
  const person = table.people.find(({ machines }) => machines.some(({ id }) => id === machineId));
  const machine = person?.machines.find(({ id }) => id === machineId);
  if (person === undefined || machine === undefined)
    return new HubError('forbidden', 'This machine was removed from the hub. Sign in again.');

  if (!hasAccount(person, account)) {
    return new HubError(
      'forbidden',
      `This machine joined as ${person.name}, which is not linked to the account that you signed in with. ` +
        `Use ${person.name}'s account, or ask an operator to run: ${formatIdentityCommand(person.name, account)}`,
    );
  }
  const rejection = validateCanSignIn(person, account);
  if (rejection !== undefined) return rejection;

  if (machine.expires_at !== undefined && machine.expires_at >= expires_at) return table;
  const machines = person.machines.map((candidate) => (candidate === machine ? { ...machine, expires_at } : candidate));
  return withPerson(table, { ...person, machines });
}

/** Links a user to an account, and creates the user if needed. From then on, all of the user's tokens expire. */
export function withIdentity(table: ClientTable, command: CommandFields<'identity'>): ClientTable | HubError {
  const { name, account, expires_at, at: timestamp, role, by } = command;
  const owner = findAccountOwner(table, account);
  if (owner !== undefined && owner.name !== name && owner.removed_at === undefined) {
    const advice = `To move it, first run: ctx hub remove ${owner.name}`;
    return new HubError('invalid', `This account already belongs to ${owner.name}. ${advice}`);
  }

  const person = table.people.find((candidate) => candidate.name === name);
  if (person === undefined) {
    const identity = { ...account, expires_at, nonces: [] };
    return withAdopted(table, {
      name,
      role: 'writer',
      created_at: timestamp,
      ...(by !== undefined && { invited_by: by }),
      identity,
      machines: [],
      invitations: [],
    });
  }

  if (person.removed_at !== undefined)
    return new HubError('forbidden', `${name} was removed, and names cannot be reused. Choose another name.`);
  if (person.role !== role) return new HubError('forbidden', `${name}'s role has just changed. Try again.`);

  // Nothing may expire later than `expires_at`. A machine that had no expiry gets that one.
  const capExpiry = (currentExpiry = expires_at): string => (currentExpiry < expires_at ? currentExpiry : expires_at);
  return withPerson(table, {
    ...person,
    identity: { ...account, expires_at: capExpiry(person.identity?.expires_at), nonces: person.identity?.nonces ?? [] },
    machines: person.machines.map((machine) => ({ ...machine, expires_at: capExpiry(machine.expires_at) })),
    // An open invitation would add a machine that never expires.
    invitations: person.invitations.filter(({ used: redemption }) => redemption !== undefined),
  });
}
