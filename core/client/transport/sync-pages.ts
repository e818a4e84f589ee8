/** Reads a range of the hub's log, one page at a time. */

import { HubError } from '../../base/errors';
import type { HubSession } from './hub-session';

type SyncRequest = Parameters<HubSession['syncPage']>[0];
type SyncPage = Awaited<ReturnType<HubSession['syncPage']>>;

/**
 * Yields each page that matches the request. `since` applies only until there is a cursor to continue from.
 * @throws HubError `internal` if the hub reports more pages without advancing, which would otherwise loop forever
 */
export async function* readSyncPages(
  session: Pick<HubSession, 'syncPage'>,
  request: SyncRequest,
): AsyncGenerator<SyncPage, void> {
  const { since, cursor: startCursor, ...filter } = request;
  for (let cursor = startCursor, hasMore = true; hasMore;) {
    const page = await session.syncPage({ ...filter, ...(cursor === undefined ? { since } : { cursor }) });
    if (page.more && page.cursor.sequence <= (cursor?.sequence ?? 0)) {
      throw new HubError('internal', 'The hub keeps returning the same page of entries.');
    }
    ({ cursor, more: hasMore } = page);
    yield page;
  }
}
