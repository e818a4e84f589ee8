/** Stores how far a user has read their conversations, and is done with them. */

import { HubError } from '../../../core/base/errors';
import { DAY_MS } from '../../../core/base/units';
import type { DoneMentions } from '../../../core/model/entry/done-mentions';
import type { ConversationPositions } from '../../../core/model/entry/positions';
import { findDonePositions } from '../../engine/done-positions';
import type { Identity } from '../common/authenticator';
import { findUserName, type UserContext } from './for-you';

/** How far the clock of the node that received a note may be ahead of this one's. */
const MAX_CLOCK_DIFFERENCE_MS = DAY_MS;

const getLatestTime = (): string => new Date(Date.now() + MAX_CLOCK_DIFFERENCE_MS).toISOString();

function requireUserName(context: UserContext, caller: Identity): string {
  const name = findUserName(context, caller);
  if (name === undefined) throw new HubError('forbidden', 'Only an approved user has mentions.');
  return name;
}

export const listPositions = (context: UserContext, caller: Identity): ConversationPositions[] =>
  context.engine.positions.of(requireUserName(context, caller)).list();

/** Leaves out a position in the future, which would cover what nobody has written yet. */
export async function addPositions(
  context: UserContext,
  positions: readonly ConversationPositions[],
  caller: Identity,
): Promise<void> {
  const { engine } = context;
  const name = requireUserName(context, caller);
  const latestTime = getLatestTime();
  const possible = positions.filter(({ read, done = read }) => read.at <= latestTime && done.at <= latestTime);
  const moved = engine.positions.of(name).listNew(possible);
  if (moved.length > 0) await engine.addPositions({ name, positions: moved });
}

/** @throws HubError `invalid` for a time that no mention can have yet */
export async function addDoneMentions(context: UserContext, done: DoneMentions, caller: Identity): Promise<void> {
  const { auth, engine } = context;
  requireUserName(context, caller);
  const latestTime = getLatestTime();
  if (done.mentions.some(({ at }) => at > latestTime))
    throw new HubError('invalid', "A mention's time is in the future.");
  if (done.mentions.some(({ sequence }) => sequence > engine.head().sequence)) await engine.catchUp();
  await addPositions(context, await findDonePositions(engine, done, auth.getReadFilter(caller)), caller);
}
