/** User names and roles. */

import { getPersonName, isProjectName, REPOSITORY_CLIENT_PREFIX } from '../entry/entry';

export const ROLES = ['reader', 'writer', 'operator'] as const;
/**
 * A `reader` can read, and a `writer` can also publish. An `operator` can do both, and can also manage users, manage
 * clients and moderate entries.
 */
export type Role = (typeof ROLES)[number];

export const isRole = (value: string): value is Role => (ROLES as readonly string[]).includes(value);

/** Whether `role` has the permissions of `requiredRole`. Each role includes the permissions of all lower roles. */
export const includesRole = (role: Role, requiredRole: Role): boolean =>
  ROLES.indexOf(role) >= ROLES.indexOf(requiredRole);

/** User and machine names follow the same rules as project names. */
export const isPersonName = isProjectName;

/** Names that the audit log and marks use for unnamed operators. */
export const RESERVED_NAMES: ReadonlySet<string> = new Set(['admin', 'control', 'operator']);

/**
 * Returns the client name for CI jobs that share entries from a repository's main branch. That client's token can't be
 * used for anything else. The name can't collide with a user's client name, because users' client names never contain
 * `@@`.
 */
export const repositoryClientName = (project: string): string => REPOSITORY_CLIENT_PREFIX + project;

/** Whether a client has its project's repository token. */
export const isRepositoryClient = ({ client, project }: Readonly<Record<'client' | 'project', string>>): boolean =>
  client === repositoryClientName(project);

/** Returns the project if inviting this name requests a repository token. */
export const parseRepositoryInvitee = (name: string): string | undefined => /^repository@@([^@]+)$/.exec(name)?.[1];

export { getPersonName };
