/** The immutable table of registered clients and users. Every change returns a new version. */
import { normalizeAccess, type ClientAccess } from '../../core/protocol/read-access';
import { HubError } from '../../core/base/errors';
import type { AccessChange } from './commands';
import type { ClientRecord, PersonRecord } from './records';

export interface ClientTable {
  readonly version: number;
  readonly records: readonly ClientRecord[];
  readonly people: readonly PersonRecord[];
  /**
   * In a cluster, the index of the Raft entry that produced this version. Storing the index makes log replay
   * idempotent.
   */
  readonly appliedIndex?: number | undefined;
}

export const NO_CLIENTS: ClientTable = { version: 0, records: [], people: [] };

function withAccess<T extends { readonly access?: ClientAccess }>(record: T, access: ClientAccess | undefined): T {
  const limits = normalizeAccess(access ?? {});
  if (limits !== undefined) return { ...record, access: limits };
  const free: { access?: ClientAccess } = { ...record };
  delete free.access;
  return free as T;
}

/** The maximum number of checkouts per project and machine. Above this limit, the oldest client is removed. */
const MAX_FOLDERS = 20;

/**
 * Adds a client, replacing any record with the same ID. A client registered with the admin token also replaces an
 * active client with the same project and name. Read limits carry over, because only an operator can remove them.
 */
export function withRegistered(table: ClientTable, record: ClientRecord): ClientTable {
  const isSame = (old: ClientRecord): boolean =>
    old.revoked_at === undefined && old.project === record.project && old.client === record.client;
  const limit = record.person === undefined ? 1 : MAX_FOLDERS;
  const same = table.records.filter((old) => old.id !== record.id && isSame(old));
  const leaving = new Set(same.slice(0, Math.max(0, same.length - limit + 1)));
  const replaced = (old: ClientRecord): boolean => old.id === record.id || leaving.has(old);
  const own = table.records.find((old) => replaced(old) && old.access !== undefined)?.access;
  const before = record.person === undefined ? own : personNamed(table, record.person)?.access;
  const entered = withAccess(record, { ...before, ...record.access });
  return {
    version: table.version + 1,
    records: [...table.records.filter((old) => !replaced(old)), entered],
    people: table.people,
  };
}

function personNamed({ people }: ClientTable, name: string | undefined): PersonRecord | undefined {
  return people.find((person) => person.name === name && person.removed_at === undefined);
}

const unknown = (clientId: string): HubError =>
  new HubError('invalid', `Client ${clientId} not found. Run "ctx hub client list" to see all clients.`);

/** Revokes a client. Revoking it again keeps the original time. @returns an error for an unknown ID */
export function withRevoked(table: ClientTable, clientId: string, at: string): ClientTable | HubError {
  const found = table.records.find((record) => record.id === clientId);
  if (found === undefined) return unknown(clientId);
  if (found.revoked_at !== undefined) return table;
  const records = table.records.map((record) => (record === found ? { ...record, revoked_at: at } : record));
  return { version: table.version + 1, records, people: table.people };
}

function changedAccess(before: ClientAccess, change: AccessChange): ClientAccess {
  if ('approve' in change) return { ...before, pending: undefined };
  const { types, origins, all } = change.limits;
  return {
    pending: before.pending,
    types: types ?? (all === true ? undefined : before.types),
    origins: origins ?? (all === true ? undefined : before.origins),
  };
}

/**
 * Changes read access. Limits apply to all of a user's clients, so connecting a new project doesn't bypass them.
 * @param id a client ID or user name
 */
export function withGranted(table: ClientTable, id: string, change: AccessChange) {
  const found = table.records.find((record) => record.id === id);
  const person = personNamed(table, found?.person ?? id);
  if (found === undefined && person === undefined) return unknown(id);
  if (found?.revoked_at !== undefined) {
    return new HubError('invalid', `Client ${id} is revoked. To register it again, run: ctx connection register`);
  }
  const access = normalizeAccess(changedAccess((person ?? found)?.access ?? {}, change));
  const isMeant = (record: ClientRecord): boolean =>
    record === found || (person !== undefined && record.person === person.name && record.revoked_at === undefined);
  // Approval is per client, because the admin token may have registered another client under this user's name.
  const isApproved = (record: ClientRecord): boolean =>
    'approve' in change && (record === found || found === undefined);
  const accessFor = (record: ClientRecord): ClientAccess => ({
    ...access,
    pending: isApproved(record) ? undefined : record.access?.pending,
  });
  const records = table.records.map((each) => (isMeant(each) ? withAccess(each, accessFor(each)) : each));
  const people = table.people.map((each) => (each === person ? withAccess(each, access) : each));
  return { table: { version: table.version + 1, records, people }, access };
}
