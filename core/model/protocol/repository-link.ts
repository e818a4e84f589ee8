/** A link lets one repository's CI jobs sign in to the hub with their host's ID token. */

import * as z from 'zod';

export const LINK_HOSTS = ['github', 'gitlab'] as const;
export type LinkHost = (typeof LINK_HOSTS)[number];

const numericIdSchema = z.string().regex(/^[1-9]\d{0,19}$/, 'must be a number');
const singleLineSchema = z.string().regex(/^\P{Cc}{0,255}$/u, 'must be one line of at most 255 characters');

export const linkSchema = z.object({
  host: z.enum(LINK_HOSTS),
  issuer: singleLineSchema.min(1),
  /** The organization or user on GitHub, or the immediate group on GitLab. A transfer changes it. */
  owner_id: numericIdSchema,
  repository_id: numericIdSchema,
  /** The repository's name when it was linked. It is only a label, because names can be changed and reused. */
  repository: singleLineSchema,
  /** The project's folder in the repository, or '' for the root. */
  folder: singleLineSchema,
  branch: singleLineSchema.min(1),
  /** The path of the workflow or pipeline file in the repository. */
  workflow: singleLineSchema.min(1),
  /** Whether jobs may read even if the repository is public. */
  allow_public_reads: z.boolean(),
});
export type RepositoryLink = Readonly<z.infer<typeof linkSchema>>;
