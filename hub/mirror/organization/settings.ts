/** Turns what an operator asks for into an organization's settings. An option that is omitted keeps its value. */

import * as z from 'zod';
import { HubError } from '../../../core/base/errors';
import type { Organization } from '../../data-dir/organization-list';
import { isBelow, isSameAddress } from './address';
import { locateOrganization } from './host-client';
import type { Organizations } from './organizations';
import { readTokenFile } from './token-file';

export const organizationRequestSchema = z.object({
  url: z.url({ protocol: /^https?$/ }),
  /** '' undoes the option. */
  tokenFile: z.string().optional(),
  include: z.array(z.string()).readonly().optional(),
  exclude: z.array(z.string()).readonly().optional(),
  guides: z.boolean().optional(),
  images: z.boolean().optional(),
  includesPrivate: z.boolean().optional(),
});
export type OrganizationRequest = Readonly<z.infer<typeof organizationRequestSchema>>;

export async function resolveSettings(
  organizations: Organizations,
  request: OrganizationRequest,
  signal: AbortSignal,
): Promise<Organization> {
  const existing = organizations.find(request.url);
  const { includesPrivate = existing?.includesPrivate ?? false } = request;
  const tokenFile = request.tokenFile === '' ? undefined : (request.tokenFile ?? existing?.tokenFile);
  if (includesPrivate && tokenFile === undefined) throw new HubError('usage', '--private needs --token-file.');

  const guides = request.guides ?? existing?.guides;
  if (request.images === true && guides !== true) throw new HubError('usage', '--images needs --guides.');

  const { url, host, serverUrl } =
    existing ?? (await locateOrganization(request.url, await readTokenFile(tokenFile), signal));
  const overlapping = organizations.all.find(
    (other) =>
      other !== existing && (isSameAddress(other.url, url) || isBelow(other.url, url) || isBelow(url, other.url)),
  );
  if (overlapping !== undefined)
    throw new HubError(
      'config',
      `The hub already follows ${overlapping.url}, which has some of the same repositories.`,
      {
        advice: "Change that one's options, or remove it first.",
      },
    );

  // People also write the organization's name before a repository's.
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
    allGuides: request.guides ?? existing?.allGuides,
    images: request.images ?? (guides === true ? existing?.images : undefined),
    mirroredIds: existing?.mirroredIds ?? [],
    paused: false,
    epoch: existing?.epoch,
  };
}
