/**
 * Finds a user's rows in the client table. A user who was invited has a row of their own. The hub's administrator
 * connects projects without that, and so has only clients.
 */

import { getPersonName, isPersonName } from '../../core/model/protocol/roles';
import type { ClientTable } from './client-table';
import type { ClientRecord, PersonRecord } from './records';

export interface UserRows {
  readonly person: PersonRecord | undefined;
  /** Includes revoked clients. */
  readonly clients: ClientRecord[];
}

/** Every session asks after every change, and a table is immutable. */
const usersByTable = new WeakMap<ClientTable, ReadonlyMap<string, UserRows>>();

export function indexUsers(table: ClientTable): ReadonlyMap<string, UserRows> {
  const cachedUsers = usersByTable.get(table);
  if (cachedUsers !== undefined) return cachedUsers;

  const users = new Map<string, UserRows>(table.people.map((person) => [person.name, { person, clients: [] }]));
  for (const record of table.records) {
    const name = record.person ?? getPersonName(record.client);
    if (!isPersonName(name)) continue;
    const user = users.get(name) ?? { person: undefined, clients: [] };
    user.clients.push(record);
    users.set(name, user);
  }
  usersByTable.set(table, users);
  return users;
}

export const isRemovedUser = (table: ClientTable, name: string): boolean =>
  indexUsers(table).get(name)?.person?.removed_at !== undefined;
