/** Reads and changes the chats in the hub's shared items. */

import { type Chat, listChats, parseChat, type StoredChat, toChatKey } from '../state/chats';
import { type SharingEngine, updateSharedItem } from './shared-store';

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

export const pauseChat = (engine: SharingEngine, name: string): Promise<void> =>
  updateChat(engine, name, (chat) => ({ ...chat, paused: true }));

export async function pauseChats(engine: SharingEngine): Promise<void> {
  for (const { name } of listChats(engine.clients.table)) await pauseChat(engine, name);
}
