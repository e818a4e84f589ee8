/**
 * A row of an older client table lists the mentions that its user is done with. A stored Raft log may still
 * add to those lists, and `hub/upgrade/done-lists.ts` turns them into positions.
 */

import { type DoneMentions, mergeDoneMentions } from '../../core/model/entry/done-mentions';
import type { ClientTable } from './client-table';
import type { CommandFields } from './commands';
import { indexUsers } from './user-rows';

interface Row {
  readonly done_mentions?: DoneMentions;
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

export const hasDoneMentions = ({ records, people }: ClientTable): boolean =>
  [...records, ...people].some(({ done_mentions }) => done_mentions !== undefined);

function withoutList<T extends Row>(row: T): T {
  const { done_mentions, ...rest } = row;
  return done_mentions === undefined ? row : (rest as T);
}

export function withoutDoneMentions(table: ClientTable): ClientTable {
  if (!hasDoneMentions(table)) return table;
  return { version: table.version + 1, records: table.records.map(withoutList), people: table.people.map(withoutList) };
}
