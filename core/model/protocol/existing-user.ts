/** An invitation for a name that is in use adds a machine to that user. The inviter may mean someone else. */

import { getPersonName } from '../entry/entry';
import type { ClientInfo, PersonInfo } from './responses';
import type { Role } from './roles';

export interface ExistingUser {
  readonly name: string;
  /** Absent if the name only has clients that the admin token registered, which an invited user takes over. */
  readonly role?: Role | undefined;
}

/** Returns the names in use. A removed user isn't among them, because the hub refuses that name. */
export function findExistingUsers(
  people: readonly PersonInfo[],
  clients: readonly ClientInfo[],
): Map<string, ExistingUser> {
  const users = new Map<string, ExistingUser>();
  for (const { client, revoked_at } of clients) {
    const name = getPersonName(client);
    if (revoked_at === undefined) users.set(name, { name });
  }
  for (const { name, role, removed_at } of people) {
    if (removed_at === undefined) users.set(name, { name, role });
    else users.delete(name);
  }
  return users;
}

export function describeExistingUser({ name, role }: ExistingUser): string {
  if (role === undefined) return `${name} already uses this hub. Whoever accepts the invitation becomes ${name}.`;
  return `${name} is already a user. Whoever accepts the invitation becomes ${name}, with the ${role} role.`;
}

export const suggestOtherName = (name: string): string => `For someone else, choose another name, such as ${name}2.`;
