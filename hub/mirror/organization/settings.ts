/**
 * Turns an operator's request to mirror an organization (a group of repositories on a code host) into the settings to
 * store. If the hub already follows the organization, an option that the request omits keeps its value.
 */

import * as z from 'zod';
import { HubError } from '../../../core/base/errors';
import type { Organization } from '../../data-dir/organization-list';
import { isBelow, isSameAddress } from './address';
import { locateOrganization } from './host-client';
import type { Organizations } from './organizations';
import { readTokenFile } from './token-file';

export const organizationRequestSchema = z.object({
  url: z.url({ protocol: /^https?$/ }),
  /** An empty string removes the stored token file. */
  tokenFile: z.string().optional(),
  include: z.array(z.string()).readonly().optional(),
  exclude: z.array(z.string()).readonly().optional(),
  guides: z.boolean().optional(),
  images: z.boolean().optional(),
  includesPrivate: z.boolean().optional(),
});
export type OrganizationRequest = Readonly<z.infer<typeof organizationRequestSchema>>;

/** Whether two addresses are the same, or one is inside the other, like a GitLab group and its subgroup. */
const overlaps = (a: string, b: string): boolean => isSameAddress(a, b) || isBelow(a, b) || isBelow(b, a);

export async function resolveSettings(
  organizations: Organizations,
  request: OrganizationRequest,
  signal: AbortSignal,
): Promise<Organization> {
  const existing = organizations.find(request.url);

  // Check the options that depend on each other.
  const { includesPrivate = existing?.includesPrivate ?? false } = request;
  const tokenFile = request.tokenFile === '' ? undefined : (request.tokenFile ?? existing?.tokenFile);
  if (includesPrivate && tokenFile === undefined) throw new HubError('usage', '--private needs --token-file.');

  const guides = request.guides ?? existing?.guides;
  if (request.images === true && guides !== true) throw new HubError('usage', '--images needs --guides.');

  // Ask the code host about a new organization, and make sure that no repository would belong to two.
  const { url, host, serverUrl } =
    existing ?? (await locateOrganization(request.url, await readTokenFile(tokenFile), signal));
  const overlapping = organizations.all.find((other) => other !== existing && overlaps(other.url, url));
  if (overlapping !== undefined) {
    const problem = `The hub already follows ${overlapping.url}, which has some of the same repositories.`;
    throw new HubError('config', problem, { advice: "Change that one's options, or remove it first." });
  }

  // Globs are relative to the organization, but a user may write `acme/shop-*` for `shop-*`.
  const prefix = url.slice(serverUrl.length + 1);
  const toRelative = (glob: string): string => (isBelow(glob, prefix) ? glob.slice(prefix.length + 1) : glob);
  return {
    url,
    host,
    serverUrl,
    tokenFile,
    include: request.include?.map(toRelative) ?? existing?.include ?? [],
    exclude: request.exclude?.map(toRelative) ?? existing?.exclude ?? [],
    includesPrivate,
    guides,
    // An explicit `--guides` agrees to all guides. A stored `guides` may be limited (see `hasLimitedGuides`).
    allGuides: request.guides ?? existing?.allGuides,
    images: request.images ?? (guides === true ? existing?.images : undefined),
    allImages: request.images ?? existing?.allImages,
    mirroredIds: existing?.mirroredIds ?? [],
    paused: false,
    epoch: existing?.epoch,
  };
}
