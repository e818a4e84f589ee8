/**
 * Keeps the names that mention a user, and what an editor has announced to them
 * (docs/reference/protocol/client-files.md#mention-state).
 */

import { isDeepStrictEqual } from 'node:util';
import type { Env } from '../../machine/files/platform';
import {
  type DoneMentions,
  isDone,
  type MentionId,
  mergeDoneMentions,
  NOTHING_DONE,
} from '../../model/entry/done-mentions';
import { getPersonName } from '../../model/entry/entry';
import { listNamesOf } from '../../model/entry/mentions';
import type { UserList } from '../../model/lifecycle/asked-users';
import type { MentionState } from '../../model/protocol/responses';
import { type HubUser, UserFile } from '../state/user-file';

interface StoredState {
  readonly names: readonly string[];
  readonly teams?: MentionState['teams'];
  /** The mentions and replies that an editor window has shown a notification for. The hub never gets these. */
  readonly announced: DoneMentions;
  /** What the user was done with before there were positions. Only `catalog/upgrade` reads it. */
  readonly done: DoneMentions;
}

function isMentionList(value: unknown): value is DoneMentions {
  const { mentions } = (value ?? {}) as Partial<DoneMentions>;
  return (
    Array.isArray(mentions) && mentions.every((mention: Partial<MentionId> | null) => typeof mention?.at === 'string')
  );
}

/** A corrupt file is treated as missing, because the next session writes it again. */
export const MENTION_STATE = new UserFile<StoredState>('mentions', (value, user) => {
  const { names, teams, done, announced } = (value ?? {}) as Partial<StoredState>;
  return {
    names: Array.isArray(names) ? names : listNamesOf(getPersonName(user.client), () => false),
    ...(Array.isArray(teams?.names) && { teams }),
    done: isMentionList(done) ? done : NOTHING_DONE,
    announced: isMentionList(announced) ? announced : NOTHING_DONE,
  };
});

export async function saveMentionNames(env: Env, user: HubUser, { names, teams }: MentionState): Promise<void> {
  await MENTION_STATE.edit(env, user, (state) =>
    isDeepStrictEqual([state.names, state.teams], [names, teams]) ? state : { ...state, names, teams },
  );
}

/** The hub's users as of the last session, so that a proposal shows who is awaited without a request. */
export const KNOWN_USERS = new UserFile<(UserList & { readonly digest: string }) | null>('users', (value) => {
  const users = value as (UserList & { readonly digest: string }) | undefined;
  return Array.isArray(users?.names) ? users : null;
});

/**
 * Records that the user is notified of these mentions and replies.
 * @returns those that no window has claimed before
 */
export async function claimAnnouncements<Message extends MentionId>(
  env: Env,
  user: HubUser,
  messages: readonly Message[],
): Promise<Message[]> {
  const { before, after } = await MENTION_STATE.edit(env, user, (state) => {
    const announced = mergeDoneMentions([state.announced, { mentions: messages }], Date.now());
    return isDeepStrictEqual(announced, state.announced) ? state : { ...state, announced };
  });
  // One that is too old to be recorded would be claimed again and again.
  return messages.filter((message) => !isDone(message, before.announced) && isDone(message, after.announced));
}
