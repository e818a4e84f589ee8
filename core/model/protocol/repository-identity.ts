/** What a checkout tells the hub about its repository, so that two repositories don't become one project. */

import * as z from 'zod';

const idSchema = z.string().regex(/^[0-9a-f]{16}$/);

/** The first two IDs include the project's folder in the repository. Outside of Git, all fields are missing. */
export const repositoryIdentitySchema = z.object({
  /** From the root commit, so a fork has the same ID. A shallow clone has none. */
  repository: idSchema.optional(),
  /** From the main remote's address, so a fork has another ID, and so has a repository that has moved. */
  remote: idSchema.optional(),
  /** From the remote's server, without the folder. An SSH alias and a local path have none. */
  host: idSchema.optional(),
  has_no_commits: z.literal(true).optional(),
});
export type RepositoryIdentity = Readonly<z.infer<typeof repositoryIdentitySchema>>;

/**
 * How a checkout matches a project, best first. With `remote`, it is the same repository. With `likely`, a remote is
 * missing or on another server. With `fork`, only the history is the same, as it also is after a move.
 */
export const CHECKOUT_MATCHES = ['remote', 'likely', 'fork'] as const;
export type CheckoutMatch = (typeof CHECKOUT_MATCHES)[number];

/**
 * How the hub checks that a project's name is free. With `by_history`, only another root commit is a difference. With
 * `by_remote`, so is another remote where a root commit is missing.
 */
export const nameCheckSchema = z.enum(['by_history', 'by_remote']);
export type NameCheck = z.infer<typeof nameCheckSchema>;
