/** What the code for chats needs from the running hub. */

import type { Logger } from 'pino';
import type { LinkedHub } from '../../core/model/protocol/entry-link';
import { toReadFilter } from '../../core/model/protocol/read-access';
import type { HubContext } from '../server/common/hub-context';
import type { Chat } from '../state/chats';
import type { ChatNews, LogRange } from '../web-data/chat-news';
import type { IndexService } from '../web-data/index-service';
import { type AddressedNews, addressNews } from './recipients';

export interface ChatContext extends Pick<HubContext, 'engine' | 'hiddenEntries' | 'audit'> {
  readonly index: IndexService;
  readonly getLinkedHub: () => LinkedHub;
  /** The web UI's origin if the hub has a certificate or a proxy, even if it is a local one. */
  readonly findTrustedOrigin: () => string | undefined;
  /**
   * Waits until this node knows all that the others have stored, and has paused the chats if the database was restored.
   * @throws HubError
   */
  readonly catchUp: () => Promise<void>;
  readonly log: Logger;
}

/** @returns undefined until the index is complete */
export async function findNews(
  { engine, hiddenEntries, index }: ChatContext,
  chat: Pick<Chat, 'origins' | 'types' | 'withText' | 'users'>,
  range: LogRange,
): Promise<AddressedNews[] | undefined> {
  const news = await index.listChatNews(range, toReadFilter(chat), chat.withText === true);
  // The correction of a retracted entry is new to readers. An edit of one that a restore has lost isn't.
  const isNew = ({ entry, missingId }: ChatNews): boolean =>
    missingId === undefined || hiddenEntries.isWithheld({ origin: entry.origin, id: missingId });
  return news && addressNews(news.filter(isNew), engine.clients.table, chat.users);
}
