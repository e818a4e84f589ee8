/**
 * Merges two versions of the client table when there is no way to tell which is newer. Each token gets the more
 * restrictive of its two access settings.
 */

import { type ClientAccess, normalizeAccess } from '../../core/model/protocol/read-access';
import { includesRole } from '../../core/model/protocol/roles';
import { type AccessRow, applyRows, DISABLED_DIGEST, isPersonRow, type RowChanges, indexRowsById } from './access-rows';
import type { ClientTable } from './client-table';
import type { ClientRecord, InvitationRecord, MachineRecord, PersonRecord } from './records';

function intersect<T>(first: readonly T[] | undefined, second: readonly T[] | undefined): readonly T[] | undefined {
  if (first === undefined) return second;
  if (second === undefined) return first;
  return first.filter((item) => second.includes(item));
}

export function restrictReads<T extends AccessRow>(row: T, otherAccess: ClientAccess = {}): T {
  const rowAccess = row.access ?? {};
  const types = intersect(rowAccess.types, otherAccess.types);
  const origins = intersect(rowAccess.origins, otherAccess.origins);

  // A read limit can't be an empty list. To deny all reads, mark the client as awaiting approval instead.
  const isEmpty = types?.length === 0 || origins?.length === 0;
  const pending = rowAccess.pending ?? otherAccess.pending;
  const access = normalizeAccess(isEmpty ? { ...rowAccess, pending: true } : { types, origins, pending });
  return access === undefined ? row : { ...row, access };
}

function restrictClient(client: ClientRecord, otherClient: ClientRecord): ClientRecord {
  const { revoked_at, is_guest } = otherClient;
  const isSameToken = client.token_digest === otherClient.token_digest && client.person === otherClient.person;
  return {
    ...(revoked_at !== undefined && { revoked_at }),
    ...(is_guest !== undefined && { is_guest }),
    ...restrictReads(client, otherClient.access),
    token_digest: isSameToken ? client.token_digest : DISABLED_DIGEST,
  };
}

function withEarlierExpiry<T extends { readonly expires_at?: string }>(record: T, expiry: string | undefined): T {
  if (expiry === undefined) return record;
  const isEarlier = record.expires_at === undefined || expiry < record.expires_at;
  return isEarlier ? { ...record, expires_at: expiry } : record;
}

function restrictMachine(machine: MachineRecord, { machines }: PersonRecord): MachineRecord {
  const otherMachine = machines.find(({ id }) => id === machine.id);
  if (otherMachine === undefined) return { ...machine, token_digest: DISABLED_DIGEST };
  return withEarlierExpiry(machine, otherMachine.expires_at);
}

/** If the two versions name different accounts, neither account can sign in. */
function restrictIdentity(person: PersonRecord, otherPerson: PersonRecord): Pick<PersonRecord, 'identity'> {
  const firstIdentity = person.identity;
  const secondIdentity = otherPerson.identity;
  const identity = firstIdentity ?? secondIdentity;
  if (identity === undefined) return {};

  const isConfirmed =
    firstIdentity?.issuer === secondIdentity?.issuer &&
    firstIdentity?.subject === secondIdentity?.subject &&
    secondIdentity?.is_unconfirmed !== true;

  const nonces = new Map([...identity.nonces, ...(secondIdentity?.nonces ?? [])].map((nonce) => [nonce.value, nonce]));
  const restrictedIdentity = {
    ...withEarlierExpiry(identity, secondIdentity?.expires_at),
    nonces: [...nonces.values()],
  };
  return { identity: isConfirmed ? restrictedIdentity : { ...restrictedIdentity, is_unconfirmed: true } };
}

/** Blocks a user's sign-in, which would otherwise replace the user's disabled tokens. */
export const withUnconfirmedIdentity = (person: PersonRecord): PersonRecord =>
  person.identity === undefined ? person : { ...person, identity: { ...person.identity, is_unconfirmed: true } };

/** Keeps the invitations that both versions have. One that was used in either stays used. */
function restrictInvitations(person: PersonRecord, otherPerson: PersonRecord): readonly InvitationRecord[] {
  const invitations: InvitationRecord[] = [];
  for (const invitation of person.invitations) {
    const otherInvitation = otherPerson.invitations.find(({ id }) => id === invitation.id);
    if (otherInvitation !== undefined) invitations.push({ ...otherInvitation, ...invitation });
  }
  return invitations;
}

function restrictPerson(person: PersonRecord, otherPerson: PersonRecord): PersonRecord {
  const { removed_at } = otherPerson;
  return {
    ...(removed_at !== undefined && { removed_at }),
    ...restrictReads(person, otherPerson.access),
    role: includesRole(person.role, otherPerson.role) ? otherPerson.role : person.role,
    ...restrictIdentity(person, otherPerson),
    machines: person.machines.map((machine) => restrictMachine(machine, otherPerson)),
    invitations: restrictInvitations(person, otherPerson),
  };
}

/** Applies only the changes that reduce access. */
export function restrictRows(table: ClientTable, changes: RowChanges): ClientTable {
  const restrictedRows = new Map<string, AccessRow | undefined>();
  for (const [id, row] of indexRowsById(table)) {
    if (!changes.has(id)) continue;
    const otherRow = changes.get(id);
    if (otherRow === undefined) restrictedRows.set(id, undefined);
    else if (isPersonRow(row) && isPersonRow(otherRow)) restrictedRows.set(id, restrictPerson(row, otherRow));
    else if (!isPersonRow(row) && !isPersonRow(otherRow)) restrictedRows.set(id, restrictClient(row, otherRow));
  }
  return applyRows(table, restrictedRows);
}

const disable = <T>(token: T): T => ({ ...token, token_digest: DISABLED_DIGEST });

const disablePerson = (person: PersonRecord): PersonRecord => ({
  ...withUnconfirmedIdentity(person),
  machines: person.machines.map(disable),
  invitations: person.invitations.map(disable),
});

/** Disables every token that depends on a row whose current state is unknown. */
export function disableUnverified(table: ClientTable, verifiedIds: ReadonlySet<string>): ClientTable {
  const isVerified = (person: string | undefined): boolean =>
    person === undefined || verifiedIds.has(`person:${person}`);
  return {
    version: table.version,
    records: table.records.map((record) =>
      verifiedIds.has(record.id) && isVerified(record.person) ? record : disable(record),
    ),
    people: table.people.map((person) => (isVerified(person.name) ? person : disablePerson(person))),
  };
}
