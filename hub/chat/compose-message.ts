/** Turns news into one message that fits the chat. What doesn't fit is counted, and its recipients are still pinged. */

import { entryKey, getPersonName } from '../../core/model/entry/entry';
import { isRepositoryClient, toSafeName } from '../../core/model/entry/untrusted-text';
import { buildEntryLink, type LinkedHub } from '../../core/model/protocol/entry-link';
import { toNoteKey } from '../engine/posted-titles';
import type { ChatFormat, MessageLine, Recipient } from './chat-format';
import type { AddressedNews } from './recipients';

const MAX_LINES = 10;
const MAX_COUNTED_PROJECTS = 5;
/** For each line. With the longest names, a summary must still fit the smallest limit, which is Slack's. */
const MAX_RECIPIENTS = 40;
const MAX_NAME_LENGTH = 64;

export interface Message {
  readonly body: object;
  /** The versions whose titles it has, and the notes whose excerpts it has. */
  readonly titleKeys: readonly string[];
}

/** An import can give a project or a client any name. */
const formatName = (name: string): string => toSafeName(name.slice(0, MAX_NAME_LENGTH));

/** Lists each user once. If there are too many, those who can be pinged come first, and the others are counted. */
function limitRecipients(recipients: readonly Recipient[]): Recipient[] {
  const users = [...new Map(recipients.map((user) => [user.name, user])).values()];
  if (users.length <= MAX_RECIPIENTS) return users;
  users.sort((a, b) => Number(a.id === undefined) - Number(b.id === undefined));
  return [...users.slice(0, MAX_RECIPIENTS), { name: `and ${users.length - MAX_RECIPIENTS} others`, id: undefined }];
}

const STANCE_EVENTS = { agree: 'agreed', object: 'objected', done: 'done', reopen: 'reopened' } as const;

export function toMessageLine(news: AddressedNews, hub: LinkedHub): MessageLine {
  const { action, client, entry, recipients, excerpt } = news;
  let event: string = action;
  if (news.stance !== undefined) event = STANCE_EVENTS[news.stance];
  if (action === 'replaced') event += ` with ${entry.successor}`;
  if (!isRepositoryClient(client)) event += ` by ${formatName(getPersonName(client))}`;

  const line = {
    name: entry.name,
    // A code span can't be empty.
    title: entry.title || undefined,
    details: [formatName(entry.origin), event],
    recipients: limitRecipients(recipients),
    excerpt,
  };
  if (hub.webAddress === undefined) return { ...line, command: `ctx show ${entry.number}` };
  return { ...line, link: buildEntryLink(hub, entry.number, entry.firstId) };
}

function summarize(omitted: readonly AddressedNews[], { webAddress }: LinkedHub): MessageLine {
  const projects = [...Map.groupBy(omitted, ({ entry }) => entry.origin)].sort(([, a], [, b]) => b.length - a.length);
  const counts = projects
    .slice(0, MAX_COUNTED_PROJECTS)
    .map(([origin, news]) => `${formatName(origin)} (${news.length})`);
  if (projects.length > counts.length) counts.push('other projects');
  return {
    name: `And ${omitted.length} more`,
    link: webAddress,
    details: [`in ${counts.join(', ')}`],
    recipients: limitRecipients(omitted.flatMap(({ recipients }) => recipients)),
    command: webAddress === undefined ? 'ctx feed' : undefined,
  };
}

/** What is for someone matters most, and then a decision. Among equals, the newest wins. */
function getRank({ recipients, entry }: AddressedNews): number {
  if (recipients.length > 0) return 0;
  return entry.type === 'decision' ? 1 : 2;
}

const listPostedKeys = ({ entry, noteId }: AddressedNews): string[] =>
  noteId === undefined ? [entryKey(entry)] : [entryKey(entry), toNoteKey(noteId)];

/** @param news in the log's order, and not empty */
export function composeMessage(format: ChatFormat, news: readonly AddressedNews[], hub: LinkedHub): Message {
  const byImportance = news.toReversed().sort((a, b) => getRank(a) - getRank(b));

  for (let count = Math.min(news.length, MAX_LINES); count >= 0; count--) {
    const chosen = new Set(byImportance.slice(0, count));
    const listed = news.filter((item) => chosen.has(item));
    const lines = listed.map((item) => toMessageLine(item, hub));
    if (count < news.length) lines.push(summarize(byImportance.slice(count), hub));

    const body = format.format(lines);
    if (body !== undefined) return { body, titleKeys: listed.flatMap(listPostedKeys) };
  }
  throw new Error(`a summary doesn't fit in a message to ${format.name}`);
}
