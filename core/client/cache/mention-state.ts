/**
 * Keeps the hub's `mention_state` for a user, in one file for all of their projects and editor windows
 * (docs/reference/protocol/client-files.md#mention-state). Done is written here first, so it works offline, and each
 * session sends what the hub lacks.
 */

import fs from 'node:fs';
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { tryParseJson } from '../../base/try-parse-json';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { withFileErrors } from '../../machine/files/file-errors';
import { withLock } from '../../machine/files/file-lock';
import { ctxHome, type Env, PRIVATE_DIR_MODE, PRIVATE_FILE_MODE } from '../../machine/files/platform';
import { readRegularFile } from '../../machine/files/regular-file';
import { sha256Hex } from '../../machine/files/sha256';
import {
  type DoneMentions,
  isDone,
  type MentionId,
  mergeDoneMentions,
  NOTHING_DONE,
} from '../../model/entry/done-mentions';
import { getPersonName } from '../../model/entry/entry';
import { listNamesOf } from '../../model/entry/mentions';
import type { Hello, MentionState } from '../../model/protocol/responses';
import type { Connection } from '../state/connection-file';

type User = Pick<Connection, 'hub_id' | 'client'>;

export const getMentionStatePath = (env: Env, { hub_id, client }: User): string =>
  ctxHome(env, 'mentions', `${sha256Hex(`${hub_id} ${getPersonName(client)}`).slice(0, 16)}.json`);

interface StoredState extends MentionState {
  /** The mentions and replies that an editor window has shown a notification for. The hub never gets these. */
  readonly announced: DoneMentions;
}

function isMentionList(value: unknown): value is DoneMentions {
  const { mentions } = (value ?? {}) as Partial<DoneMentions>;
  return (
    Array.isArray(mentions) && mentions.every((mention: Partial<MentionId> | null) => typeof mention?.at === 'string')
  );
}

/** A corrupt file is treated as missing, because the next session writes it again. */
export async function readMentionState(env: Env, user: User): Promise<StoredState> {
  const file = await readRegularFile(getMentionStatePath(env, user));
  const { names, done, announced } = (tryParseJson(file?.bytes.toString('utf8') ?? '') ?? {}) as Partial<StoredState>;
  return {
    names: Array.isArray(names) ? names : listNamesOf(getPersonName(user.client), () => false),
    done: isMentionList(done) ? done : NOTHING_DONE,
    announced: isMentionList(announced) ? announced : NOTHING_DONE,
  };
}

/** @returns the state before and after the change */
async function editState(env: Env, user: User, change: (state: StoredState) => StoredState) {
  // Most calls change nothing, so they needn't take the lock.
  const storedState = await readMentionState(env, user);
  if (isDeepStrictEqual(change(storedState), storedState)) return { before: storedState, after: storedState };

  const file = getMentionStatePath(env, user);
  withFileErrors('write', file, () => fs.mkdirSync(path.dirname(file), { recursive: true, mode: PRIVATE_DIR_MODE }));
  return withLock(`${file}.lock`, { resourceName: file }, async () => {
    const before = await readMentionState(env, user);
    const after = change(before);
    await writeFileAtomic(file, `${JSON.stringify(after)}\n`, { mode: PRIVATE_FILE_MODE, lockHeld: true });
    return { before, after };
  });
}

/** Adds to the mentions that are done, and replaces the names if there are any. */
export async function updateMentionState(env: Env, user: User, change: Partial<MentionState>): Promise<MentionState> {
  const { after } = await editState(env, user, (state) => ({
    ...state,
    names: change.names ?? state.names,
    done: mergeDoneMentions([state.done, change.done ?? NOTHING_DONE], Date.now()),
  }));
  return after;
}

/**
 * Records that the user is notified of these mentions and replies.
 * @returns those that no window has claimed before
 */
export async function claimAnnouncements<Message extends MentionId>(
  env: Env,
  user: User,
  messages: readonly Message[],
): Promise<Message[]> {
  const { before, after } = await editState(env, user, (state) => ({
    ...state,
    announced: mergeDoneMentions([state.announced, { mentions: messages }], Date.now()),
  }));
  // One that is too old to be recorded would be claimed again and again.
  return messages.filter((message) => !isDone(message, before.announced) && isDone(message, after.announced));
}

/**
 * Stores the state in the hub's `hello`.
 * @returns the mentions that are done, if the hub doesn't know all of them
 */
export async function receiveMentionState(hello: Hello, env: Env, user: User): Promise<DoneMentions | undefined> {
  const hubState = hello.mention_state;
  if (hubState === undefined) return undefined;
  const { done } = await updateMentionState(env, user, hubState);
  const lacksMentions = done.mentions.some((mention) => !isDone(mention, hubState.done));
  return lacksMentions ? done : undefined;
}
