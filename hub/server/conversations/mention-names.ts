/** Knows whom a text can mention, and which of those users can read it. */

import { HubError } from '../../../core/base/errors';
import { sha256Hex } from '../../../core/machine/files/sha256';
import type { EntryName, EntryType } from '../../../core/model/entry/entry';
import { EVERYONE, listNamesOf } from '../../../core/model/entry/mentions';
import type { UserList } from '../../../core/model/lifecycle/asked-users';
import { canRead, type ReadFilter, type ReadLimits, toReadFilter } from '../../../core/model/protocol/read-access';
import { includesRole } from '../../../core/model/protocol/roles';
import type { ClientTable } from '../../state/client-table';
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

const hasLimits = ({ types, origins }: ReadFilter): boolean => types !== undefined || origins !== undefined;

const toReadLimits = ({ types, origins }: ReadFilter): ReadLimits => ({
  types: types && ([...types] as EntryType[]),
  origins: origins && [...origins],
});

/** Whom each name after an `@` mentions. */
interface MentionDirectory {
  readonly users: ReadonlyMap<string, UserRows>;
  /** The users of each whole or first name. */
  readonly usersByName: ReadonlyMap<string, readonly string[]>;
  /** The users of each project that isn't named like a user, and those of `everyone`. */
  readonly teams: ReadonlyMap<string, ReadonlySet<string>>;
  readonly list: UserList;
  readonly digest: string;
}

function buildDirectory(table: ClientTable): MentionDirectory {
  const users = new Map([...indexUsers(table)].filter(([, user]) => canBeMentioned(user)));
  const usersByName = new Map<string, string[]>();
  const teams = new Map([[EVERYONE, new Set(users.keys())]]);
  const limits: NonNullable<UserList['limits']>[number][] = [];
  for (const [name, user] of users) {
    for (const mention of listNamesOf(name, (otherName) => users.has(otherName)))
      usersByName.set(mention, [...(usersByName.get(mention) ?? []), name]);
    for (const { project } of user.clients.filter((client) => isActive(client) && client.is_guest !== true))
      teams.set(project, (teams.get(project) ?? new Set()).add(name));
    const filters = listReadFilters(user);
    if (filters.every(hasLimits)) limits.push({ name, reads: filters.map(toReadLimits) });
  }

  for (const name of usersByName.keys()) teams.delete(name);
  const list = { names: [...users.keys()].sort(), limits };
  return { users, usersByName, teams, list, digest: sha256Hex(JSON.stringify(list)).slice(0, 16) };
}

/** Every session asks, and a table is immutable. */
const directories = new WeakMap<ClientTable, MentionDirectory>();

export function getMentionDirectory(table: ClientTable): MentionDirectory {
  const directory = directories.get(table) ?? buildDirectory(table);
  directories.set(table, directory);
  return directory;
}

/**
 * Only a writer may learn who can read what.
 * @returns undefined for a reader with read limits. The names would tell them who works on the hidden projects.
 */
export function findUserList(table: ClientTable, reader: ReadFilter, isWriter = false): UserList | undefined {
  if (hasLimits(reader)) return undefined;
  const { list } = getMentionDirectory(table);
  return isWriter ? list : { names: list.names };
}

interface UserNames extends UserList {
  readonly teams: readonly string[];
  readonly without_access?: readonly string[];
}

/**
 * @param entry asks which of the users can't read an entry of this project and type
 * @throws HubError `forbidden` if the caller has read limits or awaits approval
 */
export function listUserNames(
  { auth, engine }: HubContext,
  caller: Identity,
  entry: Omit<EntryName, 'id'> | undefined,
): UserNames {
  const { table } = engine.clients;
  const isWriter = includesRole(caller.role, 'writer');
  const list = findUserList(table, auth.getReadFilter(caller), isWriter);
  if (list === undefined)
    throw new HubError('forbidden', 'Only an approved user without read limits can list the names of users.');

  const { users, teams } = getMentionDirectory(table);
  const names = { names: list.names, teams: [...teams.keys()].sort() };
  if (entry === undefined) return { ...list, ...names };

  if (!isWriter) throw new HubError('forbidden', 'Only a writer can ask who can read an entry.');
  const excludedUsers = [...users].filter(([, user]) => !canUserRead(user, entry));
  return { ...names, without_access: excludedUsers.map(([name]) => name).sort() };
}
