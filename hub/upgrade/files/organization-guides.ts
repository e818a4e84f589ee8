/**
 * Repairs what a rollback to 0.8.0 has left behind. That version dropped the `guides` setting from every mirror, but
 * rarely rewrote an organization, whose new mirrors would then publish guides again without anyone being asked.
 */

import type { Disk } from '../../data-dir/disk';
import { readListOrNothing, writeListFile } from '../../data-dir/list-file';
import { MIRROR_LIST, type StoredMirror } from '../../data-dir/mirror-list';
import { type Organization, ORGANIZATION_LIST } from '../../data-dir/organization-list';
import type { ClientTable } from '../../state/client-table';
import { isActiveMirror } from '../../state/mirrors';

/** Returns the organization without its consent to guides, if none of its mirrors has the setting. */
export function dropLostConsent(
  organization: Organization,
  mirrors: readonly StoredMirror[],
  { records }: ClientTable,
): Organization {
  if (organization.guides !== true) return organization;

  // An archived mirror never gets the setting from its organization.
  const archived = records.filter((record) => isActiveMirror(record) && record.archived_at !== undefined);
  const archivedProjects = new Set(archived.map(({ project }) => project));
  const members = mirrors.filter(
    ({ member, project }) => member?.organization === organization.url && !archivedProjects.has(project),
  );
  const isLost = members.length > 0 && members.every(({ guides }) => guides === undefined);
  return isLost ? { ...organization, guides: undefined } : organization;
}

/** Repairs a single hub's file. Call this before the directory's format is raised, so that a crash repeats it. */
export async function dropLostConsents(disk: Disk, dataDir: string, table: ClientTable): Promise<void> {
  const organizations = await readListOrNothing(ORGANIZATION_LIST, disk, dataDir);
  const mirrors = await readListOrNothing(MIRROR_LIST, disk, dataDir);
  const repaired = organizations.map((organization) => dropLostConsent(organization, mirrors, table));
  if (repaired.some((organization, index) => organization !== organizations[index]))
    await writeListFile(ORGANIZATION_LIST, disk, dataDir, repaired);
}
