/** Reads and changes the chats in the hub's shared items. */

import { onHubError } from '../../core/base/errors';
import { type Chat, listChats, parseChat, type StoredChat, toChatKey } from '../state/chats';
import { findSharedItem } from '../state/shared-items';
import { type SharingEngine, updateSharedItem, putSharedItem } from './shared-store';

export const findChat = ({ clients }: SharingEngine, name: string): StoredChat | undefined =>
  listChats(clients.table).find((chat) => chat.name === name);

/**
 * Changes a chat, unless it was removed.
 * @param change returns its argument to leave the chat as it is, or undefined to remove it
 */
export async function updateChat(
  engine: SharingEngine,
  name: string,
  change: (chat: Chat) => Chat | undefined,
): Promise<void> {
  await updateSharedItem(engine, toChatKey(name), (value) => {
    const chat = parseChat(value);
    const changed = chat && change(chat);
    return changed === chat ? value : changed;
  });
}

/**
 * Like {@link updateChat}, but first tries without catching up. A node whose disk is full can't catch up, but the leader
 * still takes its writes.
 */
export async function updateChatAtOnce(
  engine: SharingEngine,
  name: string,
  change: (chat: Chat) => Chat,
): Promise<void> {
  const key = toChatKey(name);
  const { value, revision = 0 } = findSharedItem(engine.clients.table, key) ?? {};
  const chat = parseChat(value);
  const changed = chat && change(chat);
  if (changed === chat) return updateChat(engine, name, change);
  await putSharedItem(engine, key, changed, revision).catch(
    onHubError(() => updateChat(engine, name, change), 'id_conflict'),
  );
}

export const pauseChat = (engine: SharingEngine, name: string): Promise<void> =>
  updateChat(engine, name, (chat) => ({ ...chat, paused: true }));

export async function pauseChats(engine: SharingEngine): Promise<void> {
  for (const { name } of listChats(engine.clients.table)) await pauseChat(engine, name);
}
