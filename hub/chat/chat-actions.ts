/** The control actions behind `ctx hub chat`. Only the hub's machine can call them, because a chat needs no token. */

import * as z from 'zod';
import { createAction } from '../mirror/mirror-actions';
import type { ControlAction } from '../server/http/http-routes';
import { chatSettingsSchema } from '../state/chats';
import type { ChatAdmin } from './chat-admin';

const nameSchema = z.object({ name: z.string() });
const userSchema = z.object({ name: z.string().optional(), user: z.string(), id: z.string().optional() });

export function createChatActions(chats: ChatAdmin): Readonly<Record<string, ControlAction>> {
  const afterCatchUp = <T>(schema: z.ZodType<T>, handle: (parameters: T) => Promise<object>): ControlAction =>
    createAction(schema, (parameters) => chats.catchUp().then(() => handle(parameters)));
  return {
    chat_list: async () => ({ chats: await chats.listLatest() }),
    chat_preview: afterCatchUp(chatSettingsSchema, (settings) => chats.preview(settings)),
    chat_add: afterCatchUp(chatSettingsSchema, (settings) => chats.add(settings)),
    chat_remove: afterCatchUp(nameSchema, ({ name }) => chats.remove(name)),
    chat_resume: afterCatchUp(nameSchema.partial(), ({ name }) => chats.resume(name)),
    chat_user: afterCatchUp(userSchema, ({ name, user, id }) => chats.linkUser(name, user, id)),
  };
}
