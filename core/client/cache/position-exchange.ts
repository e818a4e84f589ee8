/** Keeps a machine's positions in step with the hub's. Their digests tell whether either lacks something. */

import { onHubError } from '../../base/errors';
import type { Env } from '../../machine/files/platform';
import { type ConversationPositions, PositionList } from '../../model/entry/positions';
import type { MentionState } from '../../model/protocol/responses';
import { storePositions } from '../state/positions-file';
import type { HubUser } from '../state/user-file';
import type { HubSession } from '../transport/hub-session';
import { KNOWN_USERS, saveMentionNames } from './mention-state';

/**
 * Stores the state in a `hello` or in a message to a listener.
 * @returns whether the positions still differ from the hub's
 */
export async function receiveMentionState(env: Env, user: HubUser, state: MentionState): Promise<boolean> {
  await saveMentionNames(env, user, state);
  const { list } = await storePositions(env, user, state.positions ?? []);
  return list.digest !== state.positions_digest;
}

/** Fetches the hub's users if they have changed, or forgets them if the user may no longer know them. */
export async function updateKnownUsers(
  session: Pick<HubSession, 'request'>,
  env: Env,
  user: HubUser,
  { users_digest: digest }: MentionState,
): Promise<void> {
  if ((await KNOWN_USERS.read(env, user))?.digest === digest) return;
  if (digest === undefined) {
    await KNOWN_USERS.edit(env, user, () => null);
    return;
  }
  const { names, limits } = await session.request({ kind: 'user_names' }, 'user_names');
  await KNOWN_USERS.edit(env, user, () => ({ digest, names, limits }));
}

/** A request may have only so many values. */
const BATCH_SIZE = 500;

/** Sends them at once, so a caller that doesn't wait can close the session. */
export async function sendPositions(
  session: Pick<HubSession, 'request'>,
  positions: readonly ConversationPositions[],
): Promise<void> {
  const requests: Promise<unknown>[] = [];
  for (let start = 0; start < positions.length; start += BATCH_SIZE)
    requests.push(
      session.request(
        { kind: 'positions_add', positions: positions.slice(start, start + BATCH_SIZE) },
        'positions_added',
      ),
    );
  await Promise.all(requests);
}

export async function exchangePositions(session: Pick<HubSession, 'request'>, env: Env, user: HubUser): Promise<void> {
  const response = await session.request({ kind: 'positions_get' }, 'positions');
  const { list } = await storePositions(env, user, response.positions);
  const positions = new PositionList(response.positions).listNew(list.list());
  // Don't wait, because a hub that can't write can still be read.
  void sendPositions(session, positions).catch(onHubError(() => undefined));
}
