/**
 * Fetches the entries that are for the user, but that the project's subscription leaves out. They have a database of
 * their own, so searches, exports, hooks and `ctx connection listen` never see them.
 */

import type { Env } from '../../machine/files/platform';
import { ENTRY_TYPES } from '../../model/entry/entry';
import { skipWithheldVersions } from '../../model/entry/version-chains';
import type { Cursor } from '../../model/protocol/log-line';
import { classifyIncoming } from '../../model/sync/validate-incoming';
import type { ProjectPaths } from '../project/project-directory';
import { openProjectSession } from '../transport/address-failover';
import { withSession } from '../transport/hub-session';
import { createUnsubscribedCache, type ProjectCache } from './project-cache';

/** The hub may first have to start its index. */
const TIMEOUT_MS = 5_000;

/**
 * @param progress that of the project's own cache. The result is current until that cache moves on.
 * @returns why some may be missing
 * @throws HubError
 */
export async function fetchUnsubscribed(
  paths: ProjectPaths,
  env: Env,
  { connection }: ProjectCache,
  { cursor, since }: { readonly cursor: Cursor; readonly since: string | undefined },
): Promise<string | undefined> {
  const { types, origins } = connection;
  const opening = openProjectSession({ paths, env }, connection, TIMEOUT_MS);
  const response = await withSession(opening, (session) =>
    session.request({ kind: 'for_you', types, origins, since }, 'for_you'),
  );

  const { receivedEntries, marks } = classifyIncoming(response.entries, { origin: '', types: ENTRY_TYPES });
  const entries = skipWithheldVersions(receivedEntries, response.withheld ?? []);
  // A cursor without its digest is never current, so the next command asks again, and warns again.
  const isComplete = !response.indexing && !response.more;
  const storedCursor = isComplete ? cursor : { ...cursor, digest: '' };
  await createUnsubscribedCache(env, connection).entries.replaceAll({ entries, marks, cursor: storedCursor });

  if (response.indexing) return 'The hub is still indexing.';
  return response.more ? 'There are too many to fetch. Subscribe to more with "ctx connection subscribe".' : undefined;
}
