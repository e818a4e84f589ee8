/** Decides who is told of a reply, and how long a mention waits for its user. */

import { asksMentionedUsers } from '../entry/backlog';
import { type DoneMentions, isDone, type MentionId } from '../entry/done-mentions';
import { findQuestion, listQuestionWords } from '../entry/mention-questions';
import { isNoteBy, type Note } from '../entry/notes';
import { isRepositoryClient } from '../entry/untrusted-text';
import type { Lifecycle, Version } from './lifecycle';

export interface Mention extends MentionId {
  /** The name after its `@`. */
  readonly name: string;
  /** Who wrote it. */
  readonly client: string;
  /** The reply, flag or answer that has it. Absent if it is in the entry's text. */
  readonly note?: Note;
  /** For a mention in the text, the entry's versions since then. A user who has read any of them has read it. */
  readonly versionIds?: readonly string[];
  /** Those versions' positions. Done may be stored for any of them. */
  readonly repeats?: readonly MentionId[];
  /** Set if it is in a change to the text that isn't in effect yet. */
  readonly proposedContent?: string;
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

const isAsking = (version: Version): boolean =>
  version.received_at !== undefined && asksMentionedUsers(version, Date.parse(version.received_at));

/** Finds the version that brought a text's questions to a user. Only new words in their paragraphs ask again. */
function findFirstAsking(versions: readonly Version[], text: Version, userNames: readonly string[]): Version {
  if (versions.length === 1) return text;
  const questions = listQuestionWords(text.content, userNames);
  const hasThem = ({ content }: Version): boolean => {
    const ownQuestions = listQuestionWords(content, userNames);
    return questions.every((words) => ownQuestions.some((ownWords) => words.isSubsetOf(ownWords)));
  };
  return versions.find((version) => version === text || (isAsking(version) && hasThem(version))) ?? text;
}

/**
 * Finds a user's mention in an entry's text, or in an open proposal to change that text.
 * @param names the name by which a version mentions the user, by the version's position in the log
 */
export function findTextMention(
  lifecycle: Lifecycle,
  names: ReadonlyMap<number, string>,
  userNames: readonly string[],
): Mention | undefined {
  const { versions, shown, news, fields } = lifecycle;
  // A draft that was withdrawn or has expired asks nothing.
  if (fields.dormant === true) return undefined;
  const proposal = versions.find(({ sequence }) => sequence === news?.sequence && sequence > shown.sequence);
  const text = proposal !== undefined && names.has(proposal.sequence) ? proposal : shown;
  const name = names.get(text.sequence);
  if (name === undefined) return undefined;

  const first = findFirstAsking(versions, text, userNames);
  if (first.received_at === undefined || !isAsking(first)) return undefined;
  const repeats = versions.filter(({ sequence }) => sequence >= first.sequence);
  return {
    sequence: first.sequence,
    at: first.received_at,
    name,
    client: (first.sequence === news?.sequence ? news.client : first.client) ?? '',
    versionIds: repeats.map(({ id }) => id),
    repeats: repeats.map(({ sequence, received_at = '' }) => ({ sequence, at: received_at })),
    ...(text === proposal && { proposedContent: text.content }),
  };
}

/** Returns a mention's whole note, or its paragraph in the entry's text. A mention in the title has neither. */
export const quoteMention = (mention: Mention, entry: { readonly content: string }): string | undefined =>
  mention.note?.text ?? findQuestion(mention.proposedContent ?? entry.content, mention.name);

/** @param lastNoteSequence the position of the user's last reply, flag or answer on the entry, or 0 */
export const isMentionOpen = (mention: Mention, lastNoteSequence: number, { done }: Recipient): boolean =>
  mention.sequence > lastNoteSequence && !(mention.repeats ?? [mention]).some((id) => isDone(id, done));
