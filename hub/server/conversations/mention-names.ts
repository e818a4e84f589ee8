/** Knows whom a text can mention, and which of those users can read it. */

import { HubError } from '../../../core/base/errors';
import type { EntryName } from '../../../core/model/entry/entry';
import { canRead, type ReadFilter, toReadFilter } from '../../../core/model/protocol/read-access';
import { includesRole } from '../../../core/model/protocol/roles';
import type { ClientRecord } from '../../state/records';
import { indexUsers, type UserRows } from '../../state/user-rows';
import { hasExpired, type Identity } from '../common/authenticator';
import type { HubContext } from '../common/hub-context';

const isActive = ({ revoked_at, access }: ClientRecord): boolean =>
  revoked_at === undefined && access?.pending !== true;

/** Whether someone has joined or can still do so, and hasn't been removed. Agents, CI jobs and mirrors aren't users. */
export function canBeMentioned({ person, clients }: UserRows): boolean {
  if (person?.removed_at !== undefined) return false;
  if (clients.some(isActive) || person?.machines.some(({ is_agent }) => is_agent !== true) === true) return true;
  return person?.invitations.some(({ used, expires_at }) => used === undefined && !hasExpired(expires_at)) === true;
}

/** A project can read its own entries, whatever projects its user is limited to. */
function listReadFilters({ person, clients }: UserRows): ReadFilter[] {
  const filters = clients
    .filter(isActive)
    .map(({ access, is_guest, project }) => toReadFilter(access, is_guest === true ? undefined : project));
  if (person !== undefined) filters.push(toReadFilter(person.access));
  return filters;
}

export const canUserRead = (user: UserRows, entry: Omit<EntryName, 'id'>): boolean =>
  listReadFilters(user).some((filter) => canRead(filter, entry));

interface UserNames {
  /** In alphabetical order. */
  readonly names: readonly string[];
  readonly without_access?: readonly string[];
}

/**
 * @param entry asks which of the users can't read an entry of this project and type
 * @throws HubError `forbidden` if the caller has read limits or awaits approval. The names would tell such a caller who
 * works on the projects that are hidden from them.
 */
export function listUserNames(
  { auth, engine }: HubContext,
  caller: Identity,
  entry: Omit<EntryName, 'id'> | undefined,
): UserNames {
  const filter = auth.getReadFilter(caller);
  if (filter.types !== undefined || filter.origins !== undefined) {
    throw new HubError('forbidden', 'Only an approved user without read limits can list the names of users.');
  }

  const users = [...indexUsers(engine.clients.table)].filter(([, user]) => canBeMentioned(user));
  const names = users.map(([name]) => name).sort();
  if (entry === undefined) return { names };

  if (!includesRole(caller.role, 'writer'))
    throw new HubError('forbidden', 'Only a writer can ask who can read an entry.');
  const excludedUsers = users.filter(([, user]) => !canUserRead(user, entry));
  return { names, without_access: excludedUsers.map(([name]) => name).sort() };
}
