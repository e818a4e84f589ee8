/**
 * The table of who may connect to the hub: its users, and its clients (a user on one machine, registered for a
 * project). It is immutable. A function named `with…` returns a new version, or the error that rejects the change.
 */

import { HubError } from '../../core/base/errors';
import { normalizeAccess, type ClientAccess } from '../../core/model/protocol/read-access';
import type { AccessChange, CommandFields } from './commands';
import { type EndedSession, formatSessionOwner, mergeEndedSessions } from './ended-sessions';
import { type HashGroup, mergeHashGroups } from './erased-lines';
import type { ClientRecord, MachineRecord, PersonRecord } from './records';
import type { SharedItem } from './shared-items';

export interface ClientTable {
  readonly version: number;
  readonly records: readonly ClientRecord[];
  readonly people: readonly PersonRecord[];
  /** Hashes of the lines that redactions have erased, by which the hub recognizes that text if it comes again. */
  readonly erasedLines?: readonly HashGroup[] | undefined;
  /** The web UI sessions that were signed out. */
  readonly endedSessions?: readonly EndedSession[] | undefined;
  /** What the nodes of a cluster share beside the log, such as the mirrors' settings. */
  readonly sharedItems?: readonly SharedItem[] | undefined;
  /**
   * In a cluster, the index of the Raft entry that produced this version. Storing the index makes log replay
   * idempotent.
   */
  readonly appliedIndex?: number | undefined;
}

export const NO_CLIENTS: ClientTable = { version: 0, records: [], people: [] };

/** Returns the table with the erased-line hashes of all these lists. Omits the field if there are none. */
export function withErasedLines(table: ClientTable, ...lists: readonly ClientTable['erasedLines'][]): ClientTable {
  const erasedLines = mergeHashGroups(lists.filter((list) => list !== undefined).flat());
  return erasedLines.length === 0 ? table : { ...table, erasedLines };
}

/** Gives a table these ended sessions. Omits the field if there are none. */
export const withEndedSessions = (table: ClientTable, endedSessions: ClientTable['endedSessions'] = []): ClientTable =>
  endedSessions.length === 0 ? table : { ...table, endedSessions };

/** Gives a table these shared items. Omits the field if there are none. */
export const withSharedItems = (table: ClientTable, sharedItems: ClientTable['sharedItems'] = []): ClientTable =>
  sharedItems.length === 0 ? table : { ...table, sharedItems };

/**
 * Ends a web UI session. A browser that signed in without ctx has only that session, so its machine is removed.
 * This always makes a new version, even for a session that has already ended, so that all nodes reach the same
 * version, whichever records they have.
 */
export function withSignedOut(table: ClientTable, { session, at }: CommandFields<'sign_out'>): ClientTable {
  const version = table.version + 1;
  const isBrowser = ({ id, is_browser }: MachineRecord): boolean =>
    is_browser === true && formatSessionOwner({ kind: 'machine', id }) === session.owner;
  const owner = table.people.find(({ machines }) => machines.some(isBrowser));
  if (owner === undefined) {
    const endedSessions = mergeEndedSessions([...(table.endedSessions ?? []), session], at);
    return { ...table, version, endedSessions };
  }

  const machines = owner.machines.filter((machine) => !isBrowser(machine));
  return {
    ...table,
    version,
    people: table.people.map((person) => (person === owner ? { ...owner, machines } : person)),
  };
}

/** Returns the record with this access. If the access is unlimited, the record has no `access` field. */
function withAccess<T extends { readonly access?: ClientAccess }>(record: T, access: ClientAccess | undefined): T {
  const limits = normalizeAccess(access ?? {});
  if (limits !== undefined) return { ...record, access: limits };
  const unrestrictedRecord: { access?: ClientAccess } = { ...record };
  delete unrestrictedRecord.access;
  return unrestrictedRecord as T;
}

/** The maximum number of checkouts per project and machine. Above this limit, the oldest client is removed. */
const MAX_CHECKOUTS = 20;

/** Finds the oldest active clients with the same project and name that must be removed to make room for a new one. */
function findEvictedRecords(
  { records }: ClientTable,
  { id, project, client, person }: ClientRecord,
): Set<ClientRecord> {
  const namesakes = records.filter(
    (other) =>
      other.id !== id && other.revoked_at === undefined && other.project === project && other.client === client,
  );
  // A client without a user was registered with the admin token. It replaces every other client with its name.
  const limit = person === undefined ? 1 : MAX_CHECKOUTS;
  const excessCount = Math.max(0, namesakes.length + 1 - limit);
  return new Set(namesakes.slice(0, excessCount));
}

/**
 * Adds a client, replacing any record with the same ID. A client registered with the admin token also replaces an
 * active client with the same project and name. Read limits carry over, because only an operator can remove them.
 * See ADR-4.
 */
export function withRegistered(table: ClientTable, record: ClientRecord): ClientTable {
  const evictedRecords = findEvictedRecords(table, record);
  const isReplaced = (oldRecord: ClientRecord): boolean => oldRecord.id === record.id || evictedRecords.has(oldRecord);

  const limitedRecord = table.records.find((oldRecord) => isReplaced(oldRecord) && oldRecord.access !== undefined);
  const previousAccess =
    record.person === undefined ? limitedRecord?.access : findActivePerson(table, record.person)?.access;
  const { done_mentions } = table.records.find((oldRecord) => isReplaced(oldRecord) && oldRecord.done_mentions) ?? {};
  const keptRecord = done_mentions === undefined ? record : { ...record, done_mentions };
  const newRecord = withAccess(keptRecord, { ...previousAccess, ...record.access });

  return {
    version: table.version + 1,
    records: [...table.records.filter((oldRecord) => !isReplaced(oldRecord)), newRecord],
    people: table.people,
  };
}

export function withCheckout(table: ClientTable, command: CommandFields<'checkout'>): ClientTable {
  const { clientId, token_digest, repository, remote } = command;
  const token = table.records.find((record) => record.id === clientId && record.token_digest === token_digest);
  if (token === undefined) return table;

  const usedToken = {
    ...token,
    ...(repository !== undefined && { repository }),
    ...(remote !== undefined && { remote }),
  };
  delete usedToken.is_unused;
  const records = table.records.map((record) => (record === token ? usedToken : record));
  return { version: table.version + 1, records, people: table.people };
}

function findActivePerson({ people }: ClientTable, name: string | undefined): PersonRecord | undefined {
  return people.find((person) => person.name === name && person.removed_at === undefined);
}

const createUnknownClientError = (clientId: string): HubError =>
  new HubError('invalid', `Client ${clientId} not found. Run "ctx hub client list" to see all clients.`);

/**
 * Revokes a client. Revoking it again keeps the original time.
 * @returns an error for an unknown ID
 */
export function withRevoked(table: ClientTable, clientId: string, revokedAt: string): ClientTable | HubError {
  const client = table.records.find((record) => record.id === clientId);
  if (client === undefined) return createUnknownClientError(clientId);
  if (client.revoked_at !== undefined) return table;
  const records = table.records.map((record) => (record === client ? { ...record, revoked_at: revokedAt } : record));
  return { version: table.version + 1, records, people: table.people };
}

function applyAccessChange(previousAccess: ClientAccess, change: AccessChange): ClientAccess {
  if ('approve' in change) return { ...previousAccess, pending: undefined };

  const { types, origins, all } = change.limits;
  const keptLimits = all === true ? undefined : previousAccess;
  return {
    pending: previousAccess.pending,
    types: types ?? keptLimits?.types,
    origins: origins ?? keptLimits?.origins,
  };
}

/**
 * Changes read access. Limits apply to all of a user's clients, so connecting a new project doesn't bypass them.
 * @param id a client ID or user name
 */
export function withGranted(table: ClientTable, id: string, change: AccessChange) {
  const client = table.records.find((record) => record.id === id);
  const person = findActivePerson(table, client?.person ?? id);
  if (client === undefined && person === undefined) return createUnknownClientError(id);
  if (client?.revoked_at !== undefined) {
    return new HubError('invalid', `Client ${id} is revoked. To register it again, run: ctx connection register`);
  }

  // Work out the new limits. If there is a user, they apply to all of that user's active clients.
  const access = normalizeAccess(applyAccessChange((person ?? client)?.access ?? {}, change));
  const isAffected = (record: ClientRecord): boolean => {
    if (record === client) return true;
    return person !== undefined && record.person === person.name && record.revoked_at === undefined;
  };

  // Approving a client approves only that one, because the admin token may have registered another client under this
  // user's name. Approving a user, for whom `client` is undefined, approves them all.
  const isApproved = (record: ClientRecord): boolean =>
    'approve' in change && (record === client || client === undefined);
  const getNewAccess = (record: ClientRecord): ClientAccess => ({
    ...access,
    pending: isApproved(record) ? undefined : record.access?.pending,
  });

  const records = table.records.map((record) =>
    isAffected(record) ? withAccess(record, getNewAccess(record)) : record,
  );
  const people = table.people.map((user) => (user === person ? withAccess(user, access) : user));
  return { table: { version: table.version + 1, records, people }, access };
}
