/** Fills a project's local cache the way ctx does, for tests that don't need a hub. */

import { writeExport } from '../../core/client/cache/markdown-export';
import { findProjectCache } from '../../core/client/cache/project-cache';
import { getDefaultProjectName, projectPaths } from '../../core/client/project/project-directory';
import { readConnection, writeConnection } from '../../core/client/state/connection-file';
import { ensureHubFolder } from '../../core/client/state/hub-folder';
import { ENTRY_TYPES, type StoredEntry } from '../../core/model/entry/entry';
import { TEST_KEY } from './certificates';

type MirroredEntry = Omit<StoredEntry, 'received_at' | 'digest'>;

const DIGEST = `1.${'A'.repeat(22)}`;

/**
 * Adds the entries to the project's local cache. If the project has no connection yet, it is first connected to a
 * nonexistent hub.
 */
export async function mirrorEntries(
  projectDir: string,
  env: NodeJS.ProcessEnv,
  entries: readonly MirroredEntry[],
): Promise<void> {
  const paths = projectPaths(projectDir);
  if ((await readConnection(paths, env)) === undefined) {
    const hub = { hub_addr: '127.0.0.1:9', hub_id: '11111111-1111-4111-8111-111111111111', trust: TEST_KEY.trust };
    const project = getDefaultProjectName(projectDir);
    await writeConnection(paths, env, { ...hub, project, client: 'ada@laptop', token: 'none' });
  }
  const received = await findProjectCache(paths, env, (message) => {
    throw new Error(message);
  });
  if (received === undefined) throw new Error('The project has no connection.');
  const stored = entries.map((entry) => ({ ...entry, received_at: entry.timestamp, digest: DIGEST }));
  const after = (await received.entries.progress())?.cursor?.sequence ?? 0;
  const sequence = Math.max(...entries.map((entry) => entry.sequence));
  await received.entries.applyBatch({
    afterSequence: after,
    entries: stored,
    marks: [],
    cursor: { sequence, digest: DIGEST },
  });
  await writeExport(ensureHubFolder(paths, env), received, ENTRY_TYPES, '');
}
