/** What a checkout tells the hub about its repository, so that two repositories don't become one project. */

import * as z from 'zod';

const idSchema = z.string().regex(/^[0-9a-f]{16}$/);

/** Both IDs include the project's folder in the repository. Outside of Git, all fields are missing. */
export const repositoryIdentitySchema = z.object({
  /** From the root commit, so a fork has the same ID. A shallow clone has none. */
  repository: idSchema.optional(),
  /** From the main remote's address, so a fork has another ID, and so has a repository that has moved. */
  remote: idSchema.optional(),
  has_no_commits: z.literal(true).optional(),
});
export type RepositoryIdentity = Readonly<z.infer<typeof repositoryIdentitySchema>>;

/**
 * How the hub checks that a project's name is free. `by_history` compares only root commits. `by_remote` also compares
 * remotes where a root commit is missing.
 */
export const nameCheckSchema = z.enum(['by_history', 'by_remote']);
export type NameCheck = z.infer<typeof nameCheckSchema>;
