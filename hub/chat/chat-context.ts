/** What the code for chats needs from the running hub. */

import type { Logger } from 'pino';
import type { LinkedHub } from '../../core/model/protocol/entry-link';
import { toReadFilter } from '../../core/model/protocol/read-access';
import type { HubContext } from '../server/hub-context';
import type { Chat } from '../state/chats';
import type { LogRange } from '../web-data/chat-news';
import type { IndexService } from '../web-data/index-service';
import { type AddressedNews, addressNews } from './recipients';

export interface ChatContext extends Pick<HubContext, 'engine' | 'hiddenEntries' | 'audit'> {
  readonly index: IndexService;
  readonly getLinkedHub: () => LinkedHub;
  /**
   * Waits until this node knows all that the others have stored, and has paused the chats if the database was restored.
   * @throws HubError
   */
  readonly catchUp: () => Promise<void>;
  readonly log: Logger;
}

/** @returns undefined until the index is complete */
export async function findNews(
  { engine, index }: ChatContext,
  chat: Pick<Chat, 'origins' | 'types' | 'users'>,
  range: LogRange,
): Promise<AddressedNews[] | undefined> {
  const news = await index.listChatNews(range, toReadFilter(chat));
  return news && addressNews(news, engine.clients.table, chat.users);
}
