/** Finds entries that arrived from other projects in the past 24 hours and haven't yet been listed for this user. */
import { DAY_MS } from '../../base/units';
import type { Env } from '../../machine/files/platform';
import { findHubFolder } from '../state/hub-folder';
import type { ProjectPaths } from '../project/project-directory';

const MAX_REMEMBERED = 10_000;

/** @param isRead whether to mark the entries as read */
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
  // If this write fails, the entries are just shown as new again.
  await file?.replace([{ sequences }], false).catch(() => undefined);
  return fresh;
}
