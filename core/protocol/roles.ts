/** The people of a hub: their names and roles. */
import { isProjectName } from '../entry/entry';

export const ROLES = ['reader', 'writer', 'operator'] as const;
/** `reader` reads; `writer` also publishes; `operator` also manages people, clients and what others published. */
export type Role = (typeof ROLES)[number];

export const isRole = (value: string): value is Role => (ROLES as readonly string[]).includes(value);

/** Each role includes the rights of the roles before it. */
export const includesRole = (role: Role, needed: Role): boolean => ROLES.indexOf(role) >= ROLES.indexOf(needed);

/** People and machines have names of the same form as projects. */
export const isPersonName = isProjectName;

/**
 * The client of CI jobs that share what the main branch of a repository holds. Its token can do nothing else. No person's
 * client has two @ in a row, so this name belongs to nobody.
 */
export const repositoryClientName = (project: string): string => `repository@@${project}`;

/** The person that a client's name suggests: `ada` for `ada@laptop`. */
export const getPersonName = (client: string): string => /^([^@]+)@(?!@)/.exec(client)?.[1] ?? client;
