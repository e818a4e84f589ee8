/**
 * The chats that the hub posts to. Each is a shared item, on a single hub too, so it moves with the hub to a cluster or a
 * database. A chat's URL is a secret, so no value of these types may reach a log or a response.
 */

import * as z from 'zod';
import { ENTRY_TYPES } from '../../core/model/entry/entry';
import { isWithin } from '../../core/model/protocol/read-access';
import { cursorSchema, projectSchema } from '../../core/model/protocol/schemas';
import type { ClientTable } from './client-table';
import { mergeSharedItems, type SharedItem } from './shared-items';

export const CHAT_KINDS = ['slack', 'mattermost', 'teams'] as const;
export type ChatKind = (typeof CHAT_KINDS)[number];

export const chatSettingsSchema = z.object({
  name: projectSchema,
  kind: z.enum(CHAT_KINDS),
  url: z.string(),
  /** Absent for all projects. */
  origins: z.array(projectSchema).min(1).readonly().optional(),
  types: z.array(z.enum(ENTRY_TYPES)).min(1).readonly().optional(),
  /** Whether posts have an excerpt of the entry or the reply. */
  withText: z.boolean().optional(),
});
export type ChatSettings = Readonly<z.infer<typeof chatSettingsSchema>>;

/** Whether the first settings post nothing that the second ones don't. */
export const postsNoMore = (settings: ChatSettings, other: ChatSettings): boolean =>
  isWithin(settings, other) && (settings.withText !== true || other.withText === true);

const failureSchema = z.object({
  /** When the first of these attempts failed. */
  since: z.string(),
  problem: z.string(),
  count: z.int(),
  /** How many of them may have arrived. */
  unanswered: z.int(),
  /** How long to wait before the next attempt. Absent after a permanent error, which stops the chat. */
  waitMs: z.number().optional(),
  /** For how much longer to retry, while the chat refuses posts in a way that may be an outage. */
  stopsInMs: z.number().optional(),
});
export type ChatFailure = Readonly<z.infer<typeof failureSchema>>;

export const chatSchema = chatSettingsSchema.extend({
  users: z.array(z.object({ name: z.string(), id: z.string() })).readonly(),
  /** Everything up to here was posted, or wasn't news. */
  cursor: cursorSchema,
  /** The node that posted last. */
  runner: z.string().optional(),
  /** Set while that node waits for the chat's response. */
  isPosting: z.boolean().optional(),
  /** Set after a restore, until an operator resumes the chat. */
  paused: z.boolean().optional(),
  postedAt: z.string(),
  failure: failureSchema.optional(),
});
export type Chat = Readonly<z.infer<typeof chatSchema>>;

const CHAT_PREFIX = 'chat ';
/** The titles that a chat has got are an item of their own, because they stay in the chat after it is removed. */
export const TITLES_PREFIX = 'chat-titles ';

export const toChatKey = (name: string): string => CHAT_PREFIX + name;

export const isChatItem = ({ key }: SharedItem): boolean =>
  key.startsWith(CHAT_PREFIX) || key.startsWith(TITLES_PREFIX);

export const parseChat = (value: unknown): Chat | undefined => chatSchema.safeParse(value).data;

export interface StoredChat extends Chat {
  readonly revision: number;
}

export function listChats({ sharedItems = [] }: ClientTable): StoredChat[] {
  const chats: StoredChat[] = [];
  for (const { key, value, revision } of sharedItems) {
    const chat = key.startsWith(CHAT_PREFIX) ? parseChat(value) : undefined;
    if (chat !== undefined) chats.push({ ...chat, revision });
  }
  return chats.sort((a, b) => (a.name < b.name ? -1 : 1));
}

function pauseItem(item: SharedItem): SharedItem {
  const chat = parseChat(item.value);
  return chat === undefined ? item : { ...item, value: { ...chat, paused: true } };
}

/**
 * Lists the shared items that a backup or a restore keeps. The chats are paused, so that a drill posts nothing.
 * @param tables a chat that a newer one of them has removed stays removed
 * @returns undefined if there are none
 */
export function listSavedChatItems(...tables: readonly ClientTable[]): readonly SharedItem[] | undefined {
  const items = mergeSharedItems(...tables.map(({ sharedItems = [] }) => sharedItems.filter(isChatItem)));
  return items.size === 0 ? undefined : [...items.values()].map(pauseItem);
}

/** Pauses the chats of a data directory that turns out to be a copy. */
export function withPausedChats(table: ClientTable): ClientTable {
  if (listChats(table).every(({ paused }) => paused === true)) return table;
  return { ...table, sharedItems: table.sharedItems?.map(pauseItem) };
}
