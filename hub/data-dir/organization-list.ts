/** `organizations.json`: the organizations whose repositories this hub process mirrors. It has no tokens. */
import * as z from 'zod';
import type { Disk } from './disk';
import { type ListFile, readListFile, readMergedLists, writeListFile } from './list-file';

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
  /** Whether the operator's yes covers every guide. Version 0.9.0 stores none, and drops it. */
  allGuides: z.boolean().optional(),
  /** The repositories that it has mirrored. If one has no mirror, an operator has removed that. */
  mirroredIds: z.array(z.number()).readonly(),
  paused: z.boolean(),
});
export type Organization = Readonly<z.infer<typeof organizationSchema>>;

const ORGANIZATION_LIST: ListFile<Organization> = {
  name: 'organizations',
  format: 1,
  itemSchema: organizationSchema,
  getKey: ({ url }) => url,
  consequence: 'no organization is followed',
};

/** @throws HubError `bad_data` if the file is invalid */
export const readOrganizationList = (disk: Disk, dataDir: string): Promise<readonly Organization[]> =>
  readListFile(ORGANIZATION_LIST, disk, dataDir);

export const writeOrganizationList = (
  disk: Disk,
  dataDir: string,
  organizations: readonly Organization[],
): Promise<void> => writeListFile(ORGANIZATION_LIST, disk, dataDir, organizations);

/** Reads the organizations for a backup or a restore. See {@link readMergedLists}. */
export async function readPausedOrganizations(
  disk: Disk,
  ...dataDirs: readonly string[]
): Promise<readonly Organization[]> {
  const organizations = await readMergedLists(ORGANIZATION_LIST, disk, dataDirs);
  return organizations.map((organization) => ({ ...organization, paused: true }));
}
