/** Which entries have come from other projects since yesterday, and have not been in a list that this user has read. */
import { DAY_MS } from '../../base/units';
import type { Env } from '../../machine/files/platform';
import { findHubFolder } from '../state/hub-folder';
import type { ProjectPaths } from '../project/project-directory';

const MAX_REMEMBERED = 10_000;

/** @param isRead whether they are in such a list now */
export async function findUnreadEntries<
  E extends { readonly sequence?: number | undefined; readonly received_at?: string | undefined },
>(paths: ProjectPaths, env: Env, entries: readonly E[], isRead = false): Promise<readonly E[]> {
  const file = findHubFolder(paths, env)?.seen;
  const [last] = ((await file?.read())?.values ?? []) as readonly { readonly sequences: readonly unknown[] }[];
  const seen = new Set(last?.sequences);
  const since = new Date(Date.now() - DAY_MS).toISOString();
  const fresh = entries.filter(({ sequence, received_at = '' }) => received_at >= since && !seen.has(sequence));
  if (!isRead || fresh.length === 0) return fresh;
  const sequences = [...seen, ...fresh.map(({ sequence }) => sequence)].slice(-MAX_REMEMBERED);
  // At worst, something is called new again.
  await file?.replace([{ sequences }], false).catch(() => undefined);
  return fresh;
}
