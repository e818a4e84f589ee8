/**
 * Merges two versions of the client table when there is no way to tell which is newer. Each token gets the more
 * restrictive of its two access settings.
 */
import { type ClientAccess, normalizeAccess } from '../../core/protocol/read-access';
import { includesRole } from '../../core/protocol/roles';
import { type AccessRow, applyRows, DISABLED_DIGEST, isPersonRow, type RowChanges, indexRowsById } from './access-rows';
import type { ClientTable } from './client-table';
import type { ClientRecord, PersonRecord } from './records';

function intersect<T>(one: readonly T[] | undefined, other: readonly T[] | undefined): readonly T[] | undefined {
  return one === undefined || other === undefined ? (one ?? other) : one.filter((item) => other.includes(item));
}

export function restrictReads<T extends AccessRow>(row: T, other: ClientAccess = {}): T {
  const own = row.access ?? {};
  const types = intersect(own.types, other.types);
  const origins = intersect(own.origins, other.origins);
  // A read limit can't be an empty list. To deny all reads, mark the client as awaiting approval instead.
  const isEmpty = types?.length === 0 || origins?.length === 0;
  const pending = own.pending ?? other.pending;
  const access = normalizeAccess(isEmpty ? { ...own, pending: true } : { types, origins, pending });
  return access === undefined ? row : { ...row, access };
}

function restrictClient(client: ClientRecord, other: ClientRecord): ClientRecord {
  const { revoked_at, is_guest } = other;
  const isSameToken = client.token_digest === other.token_digest && client.person === other.person;
  return {
    ...(revoked_at === undefined ? {} : { revoked_at }),
    ...(is_guest === undefined ? {} : { is_guest }),
    ...restrictReads(client, other.access),
    token_digest: isSameToken ? client.token_digest : DISABLED_DIGEST,
  };
}

function restrictPerson(person: PersonRecord, other: PersonRecord): PersonRecord {
  const { removed_at } = other;
  return {
    ...(removed_at === undefined ? {} : { removed_at }),
    ...restrictReads(person, other.access),
    role: includesRole(person.role, other.role) ? other.role : person.role,
    machines: person.machines.map((machine) =>
      other.machines.some(({ id }) => id === machine.id) ? machine : { ...machine, token_digest: DISABLED_DIGEST },
    ),
    invitations: person.invitations.flatMap((invitation) => {
      const same = other.invitations.find(({ id }) => id === invitation.id);
      return same === undefined ? [] : [{ ...same, ...invitation }];
    }),
  };
}

/** Applies only the changes that reduce access. */
export function restrictRows(table: ClientTable, changes: RowChanges): ClientTable {
  const restricted = new Map<string, AccessRow | undefined>();
  for (const [id, row] of indexRowsById(table)) {
    if (!changes.has(id)) continue;
    const other = changes.get(id);
    if (other === undefined) restricted.set(id, undefined);
    else if (isPersonRow(row) && isPersonRow(other)) restricted.set(id, restrictPerson(row, other));
    else if (!isPersonRow(row) && !isPersonRow(other)) restricted.set(id, restrictClient(row, other));
  }
  return applyRows(table, restricted);
}

/** Disables every token that depends on a row whose current state is unknown. */
export function disableUnverified(table: ClientTable, verified: ReadonlySet<string>): ClientTable {
  const disable = <T>(token: T): T => ({ ...token, token_digest: DISABLED_DIGEST });
  const isVerified = (person: string | undefined): boolean => person === undefined || verified.has(`person:${person}`);
  return {
    version: table.version,
    records: table.records.map((record) =>
      verified.has(record.id) && isVerified(record.person) ? record : disable(record),
    ),
    people: table.people.map((person) =>
      isVerified(person.name)
        ? person
        : { ...person, machines: person.machines.map(disable), invitations: person.invitations.map(disable) },
    ),
  };
}
