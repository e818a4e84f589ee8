/** Decides who is told of a reply. */

import { mentionsUser } from '../entry/mentions';
import { isNoteBy, type Note } from '../entry/notes';
import { isRepositoryClient } from '../entry/untrusted-text';

/** What ties a user to an entry's conversation. */
export interface Involvement {
  readonly origin: string;
  /** The client that shared the entry, if the reader has its first version. */
  readonly author: string | undefined;
  /** The position in the log of the user's first reply or flag on the entry. */
  readonly firstNoteSequence: number | undefined;
}

export interface ReplyReader {
  readonly client: string;
  /**
   * All of the user's projects on this machine. They share a read mark, so a feed that left out another one's replies
   * would mark them as read unseen.
   */
  readonly projects: readonly string[];
}

/** An entry from a mirror or a CI job has no user as its author, so it belongs to all of its project's users. */
function isOwner({ origin, author }: Involvement, reader: ReplyReader): boolean {
  if (author === undefined) return false;
  return isRepositoryClient(author) ? reader.projects.includes(origin) : isNoteBy({ client: author }, reader.client);
}

export function isReplyFor(reply: Note, involvement: Involvement, reader: ReplyReader): boolean {
  if (isNoteBy(reply, reader.client)) return false;
  if (isOwner(involvement, reader)) return true;
  const { firstNoteSequence = Infinity } = involvement;
  return reply.sequence > firstNoteSequence || mentionsUser(reply.text, reader.client);
}
