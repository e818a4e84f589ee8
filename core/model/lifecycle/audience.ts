/**
 * Decides what is for a user: who is told of a reply, when a mention is new, and when either is read or done. The
 * terminal, the editor, the web UI and chats only supply the facts.
 */

import { asksMentionedUsers, isBacklog, isResent } from '../entry/backlog';
import { getOldestMentionTime } from '../entry/done-mentions';
import { entryKey, getPersonName } from '../entry/entry';
import { findQuestion, listQuestionWords } from '../entry/mention-questions';
import { isBefore, isNoteBy, type Note, type Place } from '../entry/notes';
import { advance, type ConversationPositions, covers, type PositionList, type Progress } from '../entry/positions';
import type { EntryEvent } from '../entry/stage';
import { getDeclaredStage } from '../entry/status';
import { isRepositoryClient } from '../entry/untrusted-text';
import { findEvent, findResultVersion, listDecidingVersions } from './entry-event';
import { findIntroducingVersion, type Lifecycle, type Version } from './lifecycle';

/** Its place is that of the version or note that brought it. */
export interface Mention extends Place {
  /** The name after its `@`. */
  readonly name: string;
  /** Set if that is a project's name, or `everyone`. Such a mention tells the user, and doesn't wait for an answer. */
  readonly isTeam?: true | undefined;
  /** Who wrote it. */
  readonly client: string;
  /** The reply, flag or answer that has it. Absent if it is in the entry's text. */
  readonly note?: Note;
  /** For a mention in the text, the entry's versions since then. A user who has read any of them has read it. */
  readonly versionIds?: readonly string[];
  /** Set if a restored hub got that version again, so that its time is later than its writing. */
  readonly isInResentText?: true;
  /** A mention that was read still waits for its user. */
  readonly isRead?: boolean;
  /** Set if it is in a change to the text that isn't in effect yet. */
  readonly proposedContent?: string;
}

/** What ties a user to an entry's conversation. */
export interface Involvement {
  readonly origin: string;
  /** The client that shared the entry, if the reader has its first version. */
  readonly author: string | undefined;
  /** The notes of the user, or of all users, oldest first. */
  readonly notes: readonly WrittenNote[];
}

export type WrittenNote = Place & Pick<Note, 'kind' | 'client'>;

/** The teams' names that mention a user. A text from before `since` mentions no team. */
interface TeamNames {
  readonly names: readonly string[];
  readonly since: string;
}

/** How a proposal was decided. Its place is that of the version which says so. */
export interface ProposalResult extends Place {
  readonly result: EntryEvent;
  readonly client: string;
  /** The entry's versions since then. A user who has read any of them knows the result. */
  readonly versionIds: readonly string[];
}

/** The user whose "For you" it is. */
export interface Recipient {
  readonly client: string;
  /** The names that mention the user. */
  readonly names: readonly string[];
  readonly teams?: TeamNames | undefined;
  readonly positions: readonly ConversationPositions[];
  /**
   * All of the user's projects on this machine. They share a read mark, so a feed that left out another one's replies
   * would mark them as read unseen.
   */
  readonly projects: readonly string[];
}

/** Lists the users whom a reply is for by name: the entry's author, and those who have replied or flagged before. */
export function listInvolvedUsers(reply: Place, { author, notes }: Involvement): Set<string> {
  const users = new Set(author === undefined || isRepositoryClient(author) ? [] : [getPersonName(author)]);
  for (const note of notes) {
    if (note.kind !== 'unflagged' && isBefore(note, reply)) users.add(getPersonName(note.client));
  }
  return users;
}

/** Whether a reply is for a user even if it doesn't mention them. */
export function isReplyFor(
  reply: Note,
  involvement: Involvement,
  reader: Pick<Recipient, 'client' | 'projects'>,
): boolean {
  if (isNoteBy(reply, reader.client)) return false;
  // An entry from a mirror or a CI job has no user as its author, so it belongs to all of its project's users.
  // So does a task that was done elsewhere, because any of them can tick it.
  const isForProject = isRepositoryClient(involvement.author ?? '') || reply.stance === 'done';
  if (isForProject && reader.projects.includes(involvement.origin)) return true;
  return listInvolvedUsers(reply, involvement).has(getPersonName(reader.client));
}

/**
 * Whether an entry's flags wait for a user who is in no project, as in a browser. They do if the user wrote or edited
 * it, or if a mirror or a CI job published it for one of the user's projects.
 */
export function isFlagFor(versions: readonly Version[], reader: Pick<Recipient, 'client' | 'projects'>): boolean {
  return versions.some(({ client = '', origin }) =>
    isRepositoryClient(client) ? reader.projects.includes(origin) : isNoteBy({ client }, reader.client),
  );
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
    ...(isResent(first) && { isInResentText: true }),
    ...(text === proposal && { proposedContent: text.content }),
  };
}

/** Returns the position in the log before which mentions no longer ask, because they were about a proposal that is decided. */
export function findDecisionSequence({ versions, shown, fields }: Lifecycle): number {
  const [deciding] = listDecidingVersions(versions);
  if (deciding !== undefined) return deciding.sequence;
  // Another entry can take a proposal's place without a new version of it.
  return fields.stage === 'obsolete' && getDeclaredStage(shown) === 'proposed' ? shown.sequence + 1 : 0;
}

/** @returns undefined if the entry wasn't a proposal, still is one, or its result isn't news */
export function findProposalResult({ versions, fields }: Lifecycle): ProposalResult | undefined {
  const version = fields.dormant === true ? undefined : findResultVersion(versions);
  if (version?.received_at === undefined || isBacklog(version) || isResent(version)) return undefined;
  const introducing = findIntroducingVersion(versions, version);
  return {
    sequence: version.sequence,
    at: version.received_at,
    result: findEvent(versions, version, introducing),
    client: introducing.client ?? '',
    versionIds: versions.filter(({ sequence }) => sequence >= version.sequence).map(({ id }) => id),
  };
}

/** Returns a mention's whole note, or its paragraph in the entry's text. A mention in the title has neither. */
export const quoteMention = (mention: Mention, entry: { readonly content: string }): string | undefined =>
  mention.note?.text ?? findQuestion(mention.proposedContent ?? entry.content, mention.name);

/** A question that a restore had lost may come back after a later one was done, so its time alone doesn't close it. */
const isDoneWith = ({ sequence, at, isResent }: Place, done: Progress['done']): boolean =>
  covers(done, { sequence, at, isResent: at === done?.at ? isResent : undefined });

/** @param ownNotes the user's replies, flags and answers on the entry */
export function isMentionOpen(mention: Mention, ownNotes: readonly Place[], { done }: Progress): boolean {
  const answers = (note: Place): boolean =>
    mention.isInResentText === true ? note.sequence > mention.sequence : isBefore(mention, note);
  return !isDoneWith(mention, done) && !ownNotes.some(answers);
}

/** Whether a mention, a reply or an answer counts as read. An old one from a restore or an import always does. */
export const isRead = (item: Place, { read }: Progress, nowMs: number): boolean =>
  covers(read, item) || (item.isResent === true && item.at < getOldestMentionTime(nowMs));

interface ConversationEntry {
  readonly origin: string;
  readonly id: string;
  readonly first_id?: string | undefined;
}

/** The parts of "For you" that positions apply to. */
export interface ForYouItems {
  readonly mentioned: readonly { readonly entry: ConversationEntry; readonly mentions: readonly Mention[] }[];
  readonly replied: readonly { readonly entry: ConversationEntry; readonly replies: readonly Place[] }[];
  readonly answers: readonly (Place & { readonly entry: ConversationEntry })[];
}

const getConversationKey = ({ origin, id, first_id = id }: ConversationEntry): string =>
  entryKey({ origin, id: first_id });

/** Returns the positions of a user who has read some of a conversation's items, or is done with them. */
export function toPositions(
  entry: ConversationEntry,
  items: readonly Place[],
  kind: keyof Progress,
): ConversationPositions[] {
  const [first] = items;
  if (first === undefined) return [];
  const read = items.reduce(advance, first);
  return [{ entry: getConversationKey(entry), read, ...(kind === 'done' && { done: read }) }];
}

/**
 * Returns the positions of a user who has read what is unread of these items.
 * @param lastSequence leaves the later ones unread
 */
export function listReadPositions(
  { mentioned, replied, answers }: ForYouItems,
  lastSequence = Infinity,
): ConversationPositions[] {
  const read = (entry: ConversationEntry, items: readonly Place[]): ConversationPositions[] =>
    toPositions(
      entry,
      items.filter(({ sequence }) => sequence <= lastSequence),
      'read',
    );
  return [
    ...mentioned.flatMap(({ entry, mentions }) =>
      read(
        entry,
        mentions.filter((mention) => mention.isRead !== true),
      ),
    ),
    ...replied.flatMap(({ entry, replies }) => read(entry, replies)),
    ...answers.flatMap((answer) => read(answer.entry, [answer])),
  ];
}

/** Brings items that are already loaded up to date with positions that have moved since. */
export function applyPositions<Items extends ForYouItems>(items: Items, positions: PositionList): Items {
  const find = (entry: ConversationEntry): Progress => positions.find([getConversationKey(entry)]);
  const mentioned = items.mentioned.map((item) => {
    const { read, done } = find(item.entry);
    const open = item.mentions.filter((mention) => !isDoneWith(mention, mention.isTeam ? read : done));
    return {
      ...item,
      mentions: open.map((mention) => (covers(read, mention) ? { ...mention, isRead: true } : mention)),
    };
  });
  const replied = items.replied.map((item) => {
    const { read } = find(item.entry);
    return { ...item, replies: item.replies.filter((reply) => !covers(read, reply)) };
  });

  return {
    ...items,
    mentioned: mentioned.filter(({ mentions }) => mentions.length > 0),
    replied: replied.filter(({ replies }) => replies.length > 0),
    answers: items.answers.filter((answer) => !covers(find(answer.entry).read, answer)),
  };
}
