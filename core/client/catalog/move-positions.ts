/** Records what the user has read or is done with, on this machine first and then on the hub. */

import fs from 'node:fs';
import { HubError, onHubError } from '../../base/errors';
import type { Env } from '../../machine/files/platform';
import { getWaitMs } from '../../machine/wait-setting';
import { type ConversationPositions, MAX_CONVERSATIONS } from '../../model/entry/positions';
import { sendPositions } from '../cache/position-exchange';
import { getBackoffPath } from '../cache/project-cache';
import type { ProjectPaths } from '../project/project-directory';
import { type Connection, requireConnection } from '../state/connection-file';
import { storePositions } from '../state/positions-file';
import type { HubSession } from '../transport/hub-session';

/** The positions are stored by then, and the next session sends what the hub lacks. */
const CONNECT_TIMEOUT_MS = 1_000;
const DONE_TIMEOUT_MS = 3_000;

/** @returns why that failed */
async function useSession(
  project: { readonly paths: ProjectPaths; readonly env: Env },
  connection: Connection,
  timeoutMs: number,
  send: (session: HubSession) => Promise<unknown>,
): Promise<HubError | undefined> {
  const { openProjectSession } = await import('../transport/address-failover');
  const { withSession } = await import('../transport/hub-session');
  return withSession(openProjectSession(project, connection, timeoutMs), send).then(
    () => undefined,
    onHubError((error) => error),
  );
}

/** Never waits for the hub to store them, or for a hub that has just timed out. */
export async function saveReadPositions(
  paths: ProjectPaths,
  env: Env,
  positions: readonly ConversationPositions[],
): Promise<void> {
  if (positions.length === 0) return;
  const connection = await requireConnection(paths, env);
  const { moved } = await storePositions(env, connection, positions);
  if (moved.length === 0 || fs.existsSync(getBackoffPath(env, connection))) return;

  await useSession({ paths, env }, connection, getWaitMs(env, CONNECT_TIMEOUT_MS), (session) => {
    sendPositions(session, moved).catch(() => undefined);
    return Promise.resolve();
  });
}

/**
 * Takes mentions off "For you", on all of the user's machines.
 * @returns why the hub doesn't know yet. The next session tells it.
 * @throws HubError if they couldn't be stored on this machine
 */
export async function saveDonePositions(
  paths: ProjectPaths,
  env: Env,
  positions: readonly ConversationPositions[],
): Promise<HubError | undefined> {
  const connection = await requireConnection(paths, env);
  const { list } = await storePositions(env, connection, positions);
  if (list.listNew(positions).length > 0) {
    const count = MAX_CONVERSATIONS.toLocaleString('en-US');
    throw new HubError('too_large', `Can't mark this as done, because you have read ${count} newer conversations.`, {
      advice: 'Reply to it instead, or wait until it expires.',
    });
  }
  return useSession({ paths, env }, connection, DONE_TIMEOUT_MS, (session) => sendPositions(session, positions));
}
