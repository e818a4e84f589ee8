/** Decides who is told of a reply, and how long a mention waits for its user. */

import { isBacklog } from '../entry/backlog';
import { type DoneMentions, isDone, type MentionId } from '../entry/done-mentions';
import { isNoteBy, type Note } from '../entry/notes';
import { isRepositoryClient } from '../entry/untrusted-text';
import type { Lifecycle } from './lifecycle';

export interface Mention extends MentionId {
  /** The name after its `@`. */
  readonly name: string;
  /** Who wrote it. */
  readonly client: string;
  /** The reply, flag or answer that has it. Absent if it is in the entry's text. */
  readonly note?: Note;
}

/** What ties a user to an entry's conversation. */
export interface Involvement {
  readonly origin: string;
  /** The client that shared the entry, if the reader has its first version. */
  readonly author: string | undefined;
  /** The position in the log of the user's first reply or flag on the entry. */
  readonly firstNoteSequence: number | undefined;
}

/** The user whose "For you" it is. */
export interface Recipient {
  readonly client: string;
  /** The names that mention the user. */
  readonly names: readonly string[];
  readonly done: DoneMentions;
  /**
   * All of the user's projects on this machine. They share a read mark, so a feed that left out another one's replies
   * would mark them as read unseen.
   */
  readonly projects: readonly string[];
}

/** An entry from a mirror or a CI job has no user as its author, so it belongs to all of its project's users. */
function isOwner({ origin, author }: Involvement, reader: Recipient): boolean {
  if (author === undefined) return false;
  return isRepositoryClient(author) ? reader.projects.includes(origin) : isNoteBy({ client: author }, reader.client);
}

/** Whether a reply is for a user even if it doesn't mention them. */
export function isReplyFor(reply: Note, involvement: Involvement, reader: Recipient): boolean {
  if (isNoteBy(reply, reader.client)) return false;
  const { firstNoteSequence = Infinity } = involvement;
  return isOwner(involvement, reader) || reply.sequence > firstNoteSequence;
}

/**
 * Finds the version that brought the mentions in an entry's text. A later one that only merges, finishes or replaces
 * the entry doesn't ask again.
 * @returns undefined if the text came with an import
 */
export function findTextMention({ versions, shown, news }: Lifecycle, name: string): Mention | undefined {
  if (news === undefined) return undefined;
  const sequence = Math.min(shown.sequence, news.sequence, news.mentionedIn?.[0]?.sequence ?? Infinity);
  const version = versions.find((candidate) => candidate.sequence === sequence);
  if (version?.received_at === undefined || isBacklog(version)) return undefined;
  const client = sequence === news.sequence && news.successor === undefined ? news.client : version.client;
  return { sequence, at: version.received_at, name, client: client ?? '' };
}

/** @param lastNoteSequence the position of the user's last reply, flag or answer on the entry, or 0 */
export const isMentionOpen = (mention: Mention, lastNoteSequence: number, { done }: Recipient): boolean =>
  mention.sequence > lastNoteSequence && !isDone(mention, done);
