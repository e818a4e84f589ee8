/** Asks the hub who uses a project name, before registering under it notifies those users. */

import { sha256Hex } from '../../machine/files/sha256';
import { isMark } from '../../model/entry/entry';
import { getRuleEntryId, toRuleEntryId } from '../../model/entry/rule-id';
import type { ClientInfo } from '../../model/protocol/responses';
import { getPersonName } from '../../model/protocol/roles';
import { readLocalEntries } from '../project/local-entries';
import type { ProjectPaths } from '../project/project-directory';
import { loadLocalRules } from '../rules/rule-files';
import { filterOtherUsers } from '../state/connection-file';
import type { HubSession } from '../transport/hub-session';
import { readSyncPages } from '../transport/sync-pages';

/** `ours` means that this user uses the name, or that this folder has entries that were shared under it. */
type ProjectUse = 'unused' | 'ours' | 'others';
export type FindProjectUse = (project: string) => Promise<ProjectUse>;

/**
 * Tells who uses a name from the project's entries. This is for a machine that has joined the hub, which can't list
 * clients.
 * @param ownClient the name that this user is about to register with, such as `ada@laptop`
 */
export async function findUseByEntries(
  session: HubSession,
  paths: ProjectPaths,
  project: string,
  ownClient: string,
): Promise<ProjectUse> {
  const localIds = new Set([
    // An unreadable file must not keep the project from connecting.
    ...(await readLocalEntries(paths, project).catch(() => [])).map(({ id }) => id),
    ...loadLocalRules(paths.root).rules.map(({ name }) => toRuleEntryId(name, sha256Hex)),
  ]);

  let use: ProjectUse = 'unused';
  for await (const { entries } of readSyncPages(session, { origins: [project] })) {
    for (const { id, client: author, mark } of entries) {
      // A mark is a log line that redacts, hides or flags entries, so its author may be from another project.
      if (isMark(mark)) continue;

      const isByThisUser = getPersonName(author) === getPersonName(ownClient);
      const isInThisFolder = localIds.has(getRuleEntryId(id) ?? id);
      if (isByThisUser || isInThisFolder) return 'ours';
      use = 'others';
    }
  }
  return use;
}

/** Tells who uses a name from the project's clients. This is for the admin token, which can't read entries. */
export function findUseByClients(registrations: readonly ClientInfo[], project: string, ownClient: string): ProjectUse {
  const names = registrations.filter((registration) => registration.project === project).map(({ client }) => client);
  if (names.length === 0) return 'unused';

  // The filter removes this user and the repository's CI jobs.
  const otherNames = filterOtherUsers(names, { client: ownClient, project });
  const includesUs = otherNames.length < names.length;
  return includesUs ? 'ours' : 'others';
}
