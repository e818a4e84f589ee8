/** Adds chats to a real hub, and skips the time for which it holds a post back. */

import type { PublishedEntry } from '../../core/model/entry/entry';
import type { ChatStatus } from '../../hub/chat/chat-status';
import type { ChatStandIn } from './chat-stand-in';
import type { RemoteClock } from './clocks';
import { published } from './hub-log';
import type { HubProcess } from './hub-process';
import { operate } from './people';
import { until } from './processes';

/** An entry with an old date would count as an import. */
export const fresh = (id: string, content?: string, more: Partial<PublishedEntry> = {}): PublishedEntry => ({
  ...published(id, content),
  timestamp: new Date().toISOString(),
  ...more,
});

/** Adds a chat, and reads its test message. */
export async function addChat(hub: HubProcess, chat: ChatStandIn, name: string, ...flags: string[]): Promise<void> {
  const scope = flags.includes('--projects') ? [] : ['--all-projects'];
  await operate(hub, 'chat', 'add', name, '--url-file', chat.urlFile, '--yes', ...scope, ...flags);
  await chat.next();
}

export const listChats = async (hub: HubProcess): Promise<ChatStatus[]> =>
  (await operate<{ chats: ChatStatus[] }>(hub, 'chat')).chats;

/** Waits until no post is under way, so that a jump of the clock can't make one time out. */
export const untilChatsAreIdle = (hub: HubProcess): Promise<unknown> =>
  until(
    'the chats have read the whole log',
    async () => (await listChats(hub)).every(({ state, behind }) => state !== 'ok' || behind === 0),
    60_000,
  );

/** The first jump lets the hub notice the new lines. */
export async function skipWait(clock: RemoteClock): Promise<void> {
  await clock.jump(1_000);
  await clock.jump(46_000);
}
