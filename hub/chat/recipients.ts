/** Decides whom a post is for. */

import { getPersonName } from '../../core/model/entry/entry';
import { EVERYONE } from '../../core/model/entry/mentions';
import { canUserRead, getMentionDirectory } from '../server/conversations/mention-names';
import type { Chat } from '../state/chats';
import type { ClientTable } from '../state/client-table';
import type { ChatNews } from '../web-data/chat-news';
import type { Recipient } from './chat-format';

export interface AddressedNews extends ChatNews {
  readonly recipients: readonly Recipient[];
}

/** Adds the users who may read the entry, and drops a mention or a plain draft that is for none. */
export function addressNews(
  news: readonly ChatNews[],
  table: ClientTable,
  linkedUsers: Chat['users'],
): AddressedNews[] {
  const { users, usersByName, teams } = getMentionDirectory(table);
  const chatIds = new Map(linkedUsers.map(({ name, id }) => [name, id]));

  /** A team may be large, so only its linked users are listed. `@everyone` pings nobody, because the chat has them all. */
  function listMentioned(mention: string): readonly string[] {
    const members = mention === EVERYONE ? undefined : teams.get(mention);
    return members === undefined ? (usersByName.get(mention) ?? []) : [...members].filter((name) => chatIds.has(name));
  }

  function listRecipients({ client, entry, mentions, involved }: ChatNews): Recipient[] {
    const names = new Set([...involved, ...mentions.flatMap(listMentioned)]);
    names.delete(getPersonName(client));
    const recipients: Recipient[] = [];
    for (const name of names) {
      const user = users.get(name);
      if (user !== undefined && canUserRead(user, entry)) recipients.push({ name, id: chatIds.get(name) });
    }
    return recipients;
  }

  const isForSomeone = ({ mentions, recipients }: AddressedNews): boolean =>
    recipients.length > 0 || mentions.some((mention) => teams.has(mention));
  return news
    .map((item) => ({ ...item, recipients: listRecipients(item) }))
    .filter((item) => (item.action !== 'mention' && item.action !== 'drafted') || isForSomeone(item));
}
