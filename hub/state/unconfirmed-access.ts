/**
 * A hub whose client table came from a backup or a copy can't know who was removed since, so it lets nobody in until an
 * operator has confirmed the list. This is a shared item, so it lasts through a restart, a move to PostgreSQL and a
 * conversion to a cluster, and one confirmation reaches every node.
 */

import { HubError } from '../../core/base/errors';
import type { ClientTable } from './client-table';
import type { PersonRecord } from './records';
import { findSharedItem } from './shared-items';

export const UNCONFIRMED_KEY = 'unconfirmed access';

export const isAccessUnconfirmed = (table: ClientTable): boolean =>
  findSharedItem(table, UNCONFIRMED_KEY)?.value === true;

function describePerson({ name, role, machines, invitations }: PersonRecord): string {
  const tokens = machines.map((machine) => machine.name);
  if (invitations.some(({ used }) => used === undefined)) tokens.push('an unused invitation');
  return tokens.length === 0 ? `${name} (${role})` : `${name} (${role}): ${tokens.join(', ')}`;
}

/** Lists the users, and the tokens and CI links that belong to no user. */
export function listAccess({ people, records }: ClientTable): string[] {
  const lines = people.filter(({ removed_at }) => removed_at === undefined).map(describePerson);
  for (const { client, project, person, link, mirror, revoked_at } of records) {
    if (person !== undefined || mirror !== undefined || revoked_at !== undefined) continue;
    lines.push(link === undefined ? `${client} (project ${project})` : `the CI link of ${project}`);
  }
  return lines;
}

/** Makes all access wait for an operator. A table that lets nobody in has nothing to confirm. */
export function withUnconfirmedAccess(table: ClientTable): ClientTable {
  if (listAccess(table).length === 0) return table;
  const revision = (findSharedItem(table, UNCONFIRMED_KEY)?.revision ?? 0) + 1;
  const otherItems = (table.sharedItems ?? []).filter(({ key }) => key !== UNCONFIRMED_KEY);
  return { ...table, sharedItems: [...otherItems, { key: UNCONFIRMED_KEY, revision, by: '', value: true }] };
}

/** The code tells a client to try again later. With `unauthenticated`, it would give up, and freeze its cache. */
export function findUnconfirmedError(table: ClientTable): HubError | undefined {
  if (!isAccessUnconfirmed(table)) return undefined;
  return new HubError(
    'no_leader',
    "This hub was restored or copied, and lets nobody in until an operator confirms who has access. Ask them to run this on the hub's machine: ctx hub confirm-access",
  );
}

/** @throws HubError see {@link findUnconfirmedError} */
export function requireConfirmedAccess(table: ClientTable): void {
  const error = findUnconfirmedError(table);
  if (error !== undefined) throw error;
}
