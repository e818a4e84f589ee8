/** Finds out which versions of private entries and rules readers still have. */

import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { readWithheldVersions } from '../rules/rule-log';
import { requireConnection } from '../state/connection-file';
import type { HubFolder } from '../state/hub-folder';
import { openProjectSession } from '../transport/address-failover';
import { withSession } from '../transport/hub-session';
import { isExposed, type ProjectItem } from './project-item';

/**
 * Leaves out the versions that the hub withholds. The ledger doesn't show that a version was hidden after it had
 * arrived, so a runner that keeps its checkout would fail forever.
 * @throws HubError if the hub can't be asked
 */
export async function omitWithheldVersions(
  { project: paths, env }: HubFolder,
  items: readonly ProjectItem[],
  signal: AbortSignal,
): Promise<readonly ProjectItem[]> {
  if (!items.some(isExposed)) return items;
  const connection = await requireConnection(paths, env);
  const opening = openProjectSession({ paths, env }, connection, REQUEST_TIMEOUT_MS, signal);
  const withheld = await withSession(opening, (session) => readWithheldVersions(session, connection.project));
  return items.map((item) => ({ ...item, versions: item.versions.filter(({ id }) => !withheld.has(id)) }));
}
