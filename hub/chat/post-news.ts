/**
 * Makes one attempt to post a stretch of the log to a chat. A stretch is always one message, so a crash repeats at most
 * one. See ADR-12.
 */

import { HubError } from '../../core/base/errors';
import { HOUR_MS } from '../../core/base/units';
import type { Cursor } from '../../core/model/protocol/log-line';
import { isWithin } from '../../core/model/protocol/read-access';
import { findChat, pauseChat } from '../engine/chat-store';
import { rememberTitles } from '../engine/posted-titles';
import { putSharedItem } from '../engine/shared-store';
import { type Chat, type ChatFailure, type StoredChat, toChatKey, postsNoMore } from '../state/chats';
import { type ChatContext, findNews } from './chat-context';
import { composeMessage } from './compose-message';
import { CHAT_FORMATS, type PostFailure, postToWebhook } from './webhook';

const FIRST_RETRY_MS = 2_000;
const MAX_RETRY_MS = 30_000;
const MAX_WAIT_MS = HOUR_MS;
/** For how long an error that seems permanent is taken for an outage. */
const MAX_OUTAGE_MS = HOUR_MS;

/** What to store about an attempt. It is applied to the chat as it is by then. */
export type Outcome = (chat: Chat) => Chat;

/** @param waitedMs the time since the previous attempt */
export function toChatFailure(failure: PostFailure, previous: ChatFailure | undefined, waitedMs: number): ChatFailure {
  const count = (previous?.count ?? 0) + 1;
  const unanswered = (previous?.unanswered ?? 0) + (failure.mayHaveArrived === true ? 1 : 0);
  const fields = { since: previous?.since ?? new Date().toISOString(), problem: failure.problem, count, unanswered };
  // This counts down instead of storing a deadline, because another node's clock may be wrong.
  const remainingMs = previous?.stopsInMs === undefined ? MAX_OUTAGE_MS : previous.stopsInMs - waitedMs;
  const stopsInMs = failure.mayBeOutage === true && remainingMs > 0 ? remainingMs : undefined;
  if (failure.isPermanent && stopsInMs === undefined) return fields;

  // Each attempt without an answer may be another copy in the channel, so those soon become rare.
  const mayRepeat = failure.mayHaveArrived === true && unanswered > 1;
  const backoffMs = mayRepeat
    ? Math.min(MAX_RETRY_MS * 2 ** (unanswered - 1), MAX_WAIT_MS)
    : Math.min(FIRST_RETRY_MS * 2 ** (count - 1), MAX_RETRY_MS);
  return { ...fields, stopsInMs, waitMs: Math.max(backoffMs, Math.min(failure.retryAfterMs ?? 0, MAX_WAIT_MS)) };
}

/** Whether nobody has moved the chat on, or changed its URL or narrowed its limits, since an attempt began. */
function isUnchanged(latest: Chat | undefined, chat: Chat): boolean {
  if (latest === undefined || latest.paused === true) return false;
  return latest.url === chat.url && latest.cursor.sequence === chat.cursor.sequence && isWithin(chat, latest);
}

/**
 * @param chat as it was when the post became due
 * @param waitedMs for how long the chat has been in that state
 * @returns `outdated` if the attempt has to start over
 * @throws HubError, such as `id_conflict` if another node was quicker. Nothing was posted then.
 */
export async function postNews(
  context: ChatContext,
  chat: StoredChat,
  end: Cursor,
  waitedMs: number,
  signal: AbortSignal,
): Promise<Outcome | 'outdated'> {
  const { engine, hiddenEntries } = context;
  const { revision, ...storedFields } = chat;
  const toOutcome =
    (changes: Partial<Chat>): Outcome =>
    (latest) =>
      isUnchanged(latest, chat) ? { ...latest, ...changes, runner: engine.nodeId, isPosting: undefined } : latest;

  await context.catchUp();
  if (findChat(engine, chat.name)?.revision !== revision) return 'outdated';
  // The log has gone back in time, so the lines after the cursor may not be new.
  if (!(await engine.hasCursor(chat.cursor))) {
    await pauseChat(engine, chat.name);
    return 'outdated';
  }

  const news = await findNews(context, chat, { afterSequence: chat.cursor.sequence, upToSequence: end.sequence });
  if (news === undefined) throw new HubError('timeout', 'The hub is still indexing its entries.');
  if (news.length === 0) return toOutcome({ cursor: end, failure: undefined });
  const message = composeMessage(CHAT_FORMATS[chat.kind], news, context.getLinkedHub());

  // Only one node's write can follow this revision, and it makes the other nodes wait again.
  if (engine.nodeId !== undefined) {
    await putSharedItem(
      engine,
      toChatKey(chat.name),
      { ...storedFields, runner: engine.nodeId, isPosting: true },
      revision,
    );
    // The outcome is based on this write, and the disk may be too full to receive it later.
    await engine.catchUp();
  }
  const forgetTitles = await rememberTitles(engine, chat.name, message.titleKeys);
  const isTakenOver = (): boolean =>
    engine.nodeId !== undefined && findChat(engine, chat.name)?.runner !== engine.nodeId;
  // A node that has taken over may have posted the same titles. If the write fails, a retraction gets a needless warning.
  const giveUp = (): Promise<void> => (isTakenOver() ? Promise.resolve() : forgetTitles().catch(() => undefined));

  // A retraction from now on is told that the title was posted, and an earlier one is found here.
  const isWithheld = news.some(
    ({ entry, sequence }) => hiddenEntries.isWithheld(entry) || hiddenEntries.sequences.has(sequence),
  );
  const latest = findChat(engine, chat.name);
  const isAllowed = latest !== undefined && isUnchanged(latest, chat) && postsNoMore(chat, latest);
  if (isWithheld || isTakenOver() || !isAllowed) {
    await giveUp();
    return 'outdated';
  }

  const failure = await postToWebhook(chat, message.body, signal);
  if (failure === undefined) return toOutcome({ cursor: end, postedAt: new Date().toISOString(), failure: undefined });
  if (failure.mayHaveArrived !== true) await giveUp();
  return toOutcome({ failure: toChatFailure(failure, chat.failure, waitedMs) });
}
