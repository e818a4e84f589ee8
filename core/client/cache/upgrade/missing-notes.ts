/**
 * Completes a cache that was filled without notes (before 0.12.0) or without replies (0.12.0). Rebuilding it offline can
 * only record that, so its first session reads the marks up to its cursor again.
 */

import type { EntryCache } from '../../../machine/cache-db/entry-cache';
import { classifyIncoming, type SequencedMark } from '../../../model/sync/validate-incoming';
import type { HubSession } from '../../transport/hub-session';
import { selectOnlyMarks } from '../../transport/mark-pages';
import { readSyncPages } from '../../transport/sync-pages';

/**
 * Call this before the session stores any batch.
 * @throws HubError `diverged` if the hub's log doesn't have the cache's cursor
 */
export async function fetchMissingNotes(
  session: Pick<HubSession, 'syncPage'>,
  cache: EntryCache,
  project: string,
): Promise<void> {
  const progress = await cache.progress();
  if (progress?.lacksNotes !== true) return;

  const request = { ...selectOnlyMarks(project), since: progress.since, to: progress.cursor };
  const marks: SequencedMark[] = [];
  for await (const page of readSyncPages(session, request)) {
    marks.push(...classifyIncoming(page.entries, { origin: project, types: [] }).marks);
  }
  await cache.replaceNotes(progress, marks);
}
