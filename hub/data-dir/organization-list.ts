/** `organizations.json`: the organizations whose repositories this hub process mirrors. It has no tokens. */
import path from 'node:path';
import * as z from 'zod';
import { HubError, onHubError } from '../../core/base/errors';
import { tryParseJson } from '../../core/base/try-parse-json';
import type { Disk } from './disk';
import { readWholeFile, removeIfExists, replaceWholeFile } from './durable-file';

const FORMAT = 1;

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
  /** The repositories that it has mirrored. If one has no mirror, an operator has removed that. */
  mirroredIds: z.array(z.number()).readonly(),
  paused: z.boolean(),
});
export type Organization = Readonly<z.infer<typeof organizationSchema>>;

const listSchema = z.object({ format: z.literal(FORMAT), organizations: z.array(organizationSchema) });

const getListFile = (dataDir: string): string => path.join(dataDir, 'organizations.json');

/** @throws HubError `bad_data` if the file is invalid */
export async function readOrganizationList(disk: Disk, dataDir: string): Promise<readonly Organization[]> {
  const file = getListFile(dataDir);
  const bytes = await readWholeFile(disk, file);
  if (bytes === undefined) return [];
  const list = listSchema.safeParse(tryParseJson(bytes.toString())).data;
  if (list !== undefined) return list.organizations;
  throw new HubError('bad_data', `${file} is corrupt, or was written by a newer ctx, so no organization is followed.`, {
    advice: 'Copy it from a backup, or delete it and add the organizations again.',
  });
}

export function writeOrganizationList(
  disk: Disk,
  dataDir: string,
  organizations: readonly Organization[],
): Promise<void> {
  const text = `${JSON.stringify({ format: FORMAT, organizations }, null, 2)}\n`;
  const file = getListFile(dataDir);
  return organizations.length === 0 ? removeIfExists(disk, file) : replaceWholeFile(disk, file, Buffer.from(text));
}

/**
 * Reads the lists of several data directories, for a backup or a restore. An invalid list must not stop either.
 * @param dataDirs the last one wins if several have the same organization
 */
export async function readPausedOrganizations(
  disk: Disk,
  ...dataDirs: readonly string[]
): Promise<readonly Organization[]> {
  const organizations = new Map<string, Organization>();
  for (const dataDir of dataDirs) {
    for (const organization of await readOrganizationList(disk, dataDir).catch(onHubError(() => [], 'bad_data')))
      organizations.set(organization.url, { ...organization, paused: true });
  }
  return [...organizations.values()];
}
