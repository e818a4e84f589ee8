/** Describes a chat to operators, without its URL. */

import * as z from 'zod';
import { CHAT_KINDS, type Chat } from '../state/chats';

/** The field names are those of `--json`. */
export const chatStatusSchema = z.object({
  name: z.string(),
  kind: z.enum(CHAT_KINDS),
  /** Absent for all. */
  projects: z.array(z.string()).readonly().optional(),
  types: z.array(z.string()).readonly().optional(),
  with_text: z.boolean().optional(),
  users: z.array(z.object({ name: z.string(), id: z.string() })).readonly(),
  /** The hub retries a `failing` chat by itself. One that is `stopped` or `paused` waits for an operator. */
  state: z.enum(['ok', 'failing', 'stopped', 'paused']),
  /** How many lines of the log it hasn't read yet. */
  behind: z.int(),
  last_post: z.string(),
  error: z.string().optional(),
  failing_since: z.string().optional(),
  /** Set if a failing chat will stop, should it keep refusing posts. */
  stops_in_minutes: z.int().optional(),
});
export type ChatStatus = Readonly<z.infer<typeof chatStatusSchema>>;

function findState({ paused, failure }: Chat, blocker: string | undefined): ChatStatus['state'] {
  if (paused === true) return 'paused';
  if (failure !== undefined && failure.waitMs === undefined) return 'stopped';
  return failure === undefined && blocker === undefined ? 'ok' : 'failing';
}

/** @param blocker what keeps this node from posting, if it isn't the chat itself */
export function describeChat(chat: Chat, lastSequence: number, blocker: string | undefined): ChatStatus {
  const failure = chat.paused === true ? undefined : chat.failure;
  return {
    name: chat.name,
    kind: chat.kind,
    projects: chat.origins,
    types: chat.types,
    with_text: chat.withText,
    users: chat.users,
    state: findState(chat, blocker),
    behind: Math.max(0, lastSequence - chat.cursor.sequence),
    last_post: chat.postedAt,
    error: blocker ?? failure?.problem,
    failing_since: failure?.since,
    stops_in_minutes: failure?.stopsInMs && Math.ceil(failure.stopsInMs / 60_000),
  };
}
