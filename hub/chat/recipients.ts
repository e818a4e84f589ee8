/** Decides whom a post is for. */

import { getPersonName } from '../../core/model/entry/entry';
import { listNamesOf } from '../../core/model/entry/mentions';
import { canBeMentioned, canUserRead } from '../server/conversations/mention-names';
import type { Chat } from '../state/chats';
import type { ClientTable } from '../state/client-table';
import { indexUsers } from '../state/user-rows';
import type { ChatNews } from '../web-data/chat-news';
import type { Recipient } from './chat-format';

export interface AddressedNews extends ChatNews {
  readonly recipients: readonly Recipient[];
}

/** Adds the users who may read the entry, and drops a mention that reaches none. */
export function addressNews(
  news: readonly ChatNews[],
  table: ClientTable,
  linkedUsers: Chat['users'],
): AddressedNews[] {
  const users = new Map([...indexUsers(table)].filter(([, user]) => canBeMentioned(user)));
  const chatIds = new Map(linkedUsers.map(({ name, id }) => [name, id]));
  const usersByMention = new Map<string, string[]>();
  for (const name of users.keys()) {
    for (const mention of listNamesOf(name, (otherName) => users.has(otherName)))
      usersByMention.set(mention, [...(usersByMention.get(mention) ?? []), name]);
  }

  function listRecipients({ client, entry, mentions, involved }: ChatNews): Recipient[] {
    const names = new Set([...involved, ...mentions.flatMap((mention) => usersByMention.get(mention) ?? [])]);
    names.delete(getPersonName(client));
    const recipients: Recipient[] = [];
    for (const name of names) {
      const user = users.get(name);
      if (user !== undefined && canUserRead(user, entry)) recipients.push({ name, id: chatIds.get(name) });
    }
    return recipients;
  }

  return news
    .map((item) => ({ ...item, recipients: listRecipients(item) }))
    .filter(({ action, recipients }) => action !== 'mention' || recipients.length > 0);
}
