/** `organizations.json`: the organizations whose repositories this hub process mirrors. It has no tokens. */

import * as z from 'zod';
import type { ListFile } from './list-file';

const organizationSchema = z.object({
  /** Its page, as the host spells it. */
  url: z.string(),
  host: z.enum(['github', 'gitlab', 'gitea']),
  /** The part of `url` that isn't the organization's name. */
  serverUrl: z.string(),
  tokenFile: z.string().optional(),
  include: z.array(z.string()).readonly(),
  exclude: z.array(z.string()).readonly(),
  includesPrivate: z.boolean(),
  /** Whether new mirrors publish guides. Undefined means no, and that an operator hasn't been asked. */
  guides: z.boolean().optional(),
  /** Whether the operator's yes covers every guide. */
  allGuides: z.boolean().optional(),
  /** Like `guides`, for images. */
  images: z.boolean().optional(),
  /** See the mirror's setting. */
  allImages: z.boolean().optional(),
  /** The repositories that it has mirrored. If one has no mirror, an operator has removed that. */
  mirroredIds: z.array(z.number()).readonly(),
  paused: z.boolean(),
  /** The node that lists it, while the nodes share their mirrors. */
  runner: z.string().optional(),
  /** Grows with each takeover and each change of its settings, so that no node carries out an outdated plan. */
  epoch: z.int().optional(),
});
export type Organization = Readonly<z.infer<typeof organizationSchema>>;

export const ORGANIZATION_LIST: ListFile<Organization> = {
  name: 'organizations',
  format: 1,
  sharedPrefix: 'organization',
  itemSchema: organizationSchema,
  getKey: ({ url }) => url,
  consequence: 'no organization is followed',
};
