/**
 * Finds a user's rows in the client table, and stores there which mentions the user is done with. A user who was
 * invited has a row of their own. The hub's administrator connects projects without that, and so has only clients.
 */

import { type DoneMentions, mergeDoneMentions } from '../../core/model/entry/done-mentions';
import { getPersonName, isPersonName } from '../../core/model/protocol/roles';
import type { ClientTable } from './client-table';
import type { CommandFields } from './commands';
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

/** The clients may have lists from before their user was invited. */
export function findDoneMentions(table: ClientTable, name: string, nowMs: number): DoneMentions {
  const { person, clients = [] } = indexUsers(table).get(name) ?? {};
  const lists = [person, ...clients].map((row) => row?.done_mentions).filter((list) => list !== undefined);
  return mergeDoneMentions(lists, nowMs);
}

export function withDoneMentions(table: ClientTable, { name, done, at }: CommandFields<'mentions_done'>): ClientTable {
  const user = indexUsers(table).get(name);
  const owner = user?.person ?? user?.clients.at(-1);
  if (owner === undefined) return table;

  const nowMs = Date.parse(at);
  const done_mentions = mergeDoneMentions([findDoneMentions(table, name, nowMs), done], nowMs);
  return {
    version: table.version + 1,
    records: table.records.map((record) => (record === owner ? { ...record, done_mentions } : record)),
    people: table.people.map((person) => (person === owner ? { ...person, done_mentions } : person)),
  };
}
