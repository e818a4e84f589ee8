/** Carries out an operator's changes to chats, and writes them to the audit log. */

import * as z from 'zod';
import { HubError, onHubError } from '../../core/base/errors';
import { getPersonName } from '../../core/model/entry/entry';
import { toSingleLine } from '../../core/model/entry/untrusted-text';
import { findChat, updateChat } from '../engine/chat-store';
import { updateSharedItem } from '../engine/shared-store';
import { canBeMentioned } from '../server/conversations/mention-names';
import { type Chat, type ChatSettings, parseChat, type StoredChat, toChatKey, postsNoMore } from '../state/chats';
import { indexUsers } from '../state/user-rows';
import { type ChatContext, findNews } from './chat-context';
import { formatLine, type Markup, type MessageLine } from './chat-format';
import type { ChatPoster } from './chat-poster';
import { type ChatStatus, describeChat } from './chat-status';
import { toMessageLine } from './compose-message';
import { CHAT_FORMATS, parseWebhookUrl, postToWebhook } from './webhook';

const MAX_CHATS = 50;
const MAX_EXAMPLES = 3;
/** How far back the preview looks for examples, in lines of the log. */
const EXAMPLE_LINES = 200;

const PLAIN_MARKUP: Markup = { text: (text) => text, code: (text) => text, link: (text) => text, ping: (id) => id };

const TEST_LINE: MessageLine = {
  name: 'ctx will post new entries, mentions and replies here. This is a test.',
  details: [],
  recipients: [],
};

export const chatPreviewSchema = z.object({
  /** Recent news, as the chat would have got it. */
  examples: z.array(z.string()),
  unknown_projects: z.array(z.string()),
  web_address: z.string().optional(),
  /** Set instead if the hub has a certificate or a proxy, but only its own machine can open the address. */
  local_web_address: z.string().optional(),
  /** Whether the hub has a chat with this name already. */
  replaces: z.boolean(),
});
export type ChatPreview = z.infer<typeof chatPreviewSchema>;

export class ChatAdmin {
  constructor(
    private readonly context: ChatContext,
    private readonly poster: ChatPoster,
  ) {}

  catchUp(): Promise<void> {
    return this.context.catchUp();
  }

  /** A node without a leader still lists what it knows. */
  async listLatest(): Promise<ChatStatus[]> {
    if (this.context.engine.status().mayBeBehind !== true) await this.catchUp().catch(onHubError(() => undefined));
    return this.list();
  }

  list(): ChatStatus[] {
    const { sequence } = this.context.engine.head();
    return this.poster.listChats().map((chat) => describeChat(chat, sequence, this.poster.findBlocker(chat.name)));
  }

  async preview(settings: ChatSettings): Promise<ChatPreview> {
    const { engine } = this.context;
    const hub = this.context.getLinkedHub();
    const upToSequence = engine.head().sequence;
    const range = { afterSequence: Math.max(0, upToSequence - EXAMPLE_LINES), upToSequence };
    const news = (await findNews(this.context, { ...settings, users: [] }, range)) ?? [];
    const projects = new Set(engine.clients.table.records.map(({ project }) => project));
    return {
      examples: news.slice(-MAX_EXAMPLES).map((item) => formatLine(toMessageLine(item, hub), PLAIN_MARKUP)),
      unknown_projects: settings.origins?.filter((project) => !projects.has(project)) ?? [],
      web_address: hub.webAddress,
      local_web_address: hub.webAddress === undefined ? this.context.findTrustedOrigin() : undefined,
      replaces: findChat(engine, settings.name) !== undefined,
    };
  }

  async add(settings: ChatSettings): Promise<object> {
    const { engine, audit } = this.context;
    const { name, kind, url, origins, types, withText } = settings;
    parseWebhookUrl(url);
    if (this.poster.listChats().filter((chat) => chat.name !== name).length >= MAX_CHATS)
      throw new HubError('too_large', `A hub can have at most ${MAX_CHATS} chats.`);

    const failure = await postToWebhook(settings, CHAT_FORMATS[kind].format([TEST_LINE]) ?? {}, this.poster.signal);
    if (failure !== undefined) {
      throw new HubError(failure.isPermanent ? 'config' : 'unreachable', `${failure.problem} Nothing was changed.`, {
        advice: "Check the webhook's URL, and that the hub's machine can reach the chat.",
      });
    }

    await updateSharedItem(engine, toChatKey(name), (value): Chat => {
      const previous = parseChat(value);
      // A new URL gets what the old one has missed. With wider limits or text, that could be from before the operator agreed.
      const continues = previous !== undefined && previous.paused !== true && postsNoMore(settings, previous);
      return {
        ...settings,
        users: previous?.kind === kind ? previous.users : [],
        cursor: continues ? previous.cursor : engine.head(),
        postedAt: new Date().toISOString(),
        runner: engine.nodeId,
      };
    });
    audit.note('chat_added', {
      chat: name,
      kind,
      projects: origins?.join() ?? 'all',
      types: types?.join() ?? 'all',
      ...(withText === true && { text: 'excerpts' }),
    });
    return this.describe(name);
  }

  async remove(name: string): Promise<object> {
    await updateChat(this.context.engine, this.requireChat(name).name, () => undefined);
    this.context.audit.note('chat_removed', { chat: name });
    return { name };
  }

  /** @param name without one, all chats are resumed */
  async resume(name: string | undefined): Promise<object> {
    const { engine, audit } = this.context;
    const chats = name === undefined ? this.poster.listChats() : [this.requireChat(name)];
    const resumed = chats.filter(({ paused, failure }) => paused === true || failure !== undefined);
    for (const { name: chatName } of resumed) {
      await updateChat(engine, chatName, (chat) => ({
        ...chat,
        // After a restore, the chat has had posts from a log that no longer exists.
        cursor: chat.paused === true ? engine.head() : chat.cursor,
        runner: engine.nodeId,
        paused: undefined,
        failure: undefined,
      }));
      audit.note('chat_resumed', { chat: chatName });
    }
    return { resumed: resumed.map((chat) => chat.name) };
  }

  /** @param typedId undefined removes the link */
  async linkUser(chatName: string | undefined, typedUser: string, typedId: string | undefined): Promise<object> {
    const { engine, audit } = this.context;
    const chat = this.requireChat(chatName);
    const name = getPersonName(typedUser.toLowerCase().replace(/^@/, ''));
    const links = typedId === undefined ? [] : [{ name, id: this.parseUserId(chat, typedId) }];

    const user = indexUsers(engine.clients.table).get(name);
    if (typedId !== undefined && (user === undefined || !canBeMentioned(user)))
      throw new HubError('invalid', `The hub has no user "${toSingleLine(name)}".`, {
        advice: 'To list them: ctx hub people',
      });
    if (typedId === undefined && !chat.users.some((link) => link.name === name))
      throw new HubError('invalid', `"${toSingleLine(name)}" isn't linked in the chat ${chat.name}.`);

    await updateChat(engine, chat.name, (latest) => ({
      ...latest,
      users: [...latest.users.filter((link) => link.name !== name), ...links],
    }));
    audit.note(typedId === undefined ? 'chat_user_unlinked' : 'chat_user_linked', { chat: chat.name, person: name });
    return { chat: chat.name, user: name, id: links[0]?.id };
  }

  /** Also takes an ID as the chat shows or copies it: `@ada` or `<@U012AB3CD>`. */
  private parseUserId({ kind }: Chat, text: string): string {
    const format = CHAT_FORMATS[kind];
    const id = format.parseUserId(
      text
        .trim()
        .replace(/^<(.*)>$/, '$1')
        .replace(/^@/, ''),
    );
    if (id !== undefined) return id;
    throw new HubError('invalid', `That isn't a user's ID in ${format.name}.`, {
      advice: `Give ${format.userIdHelp}.`,
    });
  }

  /** @param name can be left out if the hub has only one chat */
  private requireChat(name: string | undefined): StoredChat {
    const chats = this.poster.listChats();
    const [chat, otherChat] = chats.filter((candidate) => name === undefined || candidate.name === name);
    if (chat !== undefined && otherChat === undefined) return chat;

    if (chats.length === 0)
      throw new HubError('invalid', 'The hub has no chats.', { advice: 'To add one: ctx hub chat add --help' });
    const names = chats.map((candidate) => candidate.name).join(', ');
    if (name === undefined) throw new HubError('usage', `Choose a chat with --chat: ${names}.`);
    throw new HubError('invalid', `The hub has no chat with that name. It has: ${names}.`);
  }

  private describe(name: string): object {
    return { chat: this.list().find((chat) => chat.name === name) };
  }
}
