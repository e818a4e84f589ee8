/** Words the notification of new mentions and replies. Does not import `vscode`. */

import { pluralize } from '../../core/base/units';
import type { MentionId } from '../../core/model/entry/done-mentions';
import { getPersonName, type Stance } from '../../core/model/entry/entry';
import { formatNames } from '../../core/model/entry/mention-notice';
import { describeReplyCount, formatMentioned } from '../../core/model/entry/notes';
import { toPlainTitle, toSafeName } from '../../core/model/entry/untrusted-text';
import type { ReceivedView } from '../../core/reading/view/entry-view';
import { previewMention, previewNote } from '../../core/reading/view/previews';
import type { FeedReadState } from './model/feed-sources';

/** A mention or a reply. */
export interface UnreadMessage extends MentionId {
  readonly entry: ReceivedView;
  readonly client: string;
  readonly isMention: boolean;
  /** What its writer did, before the entry's title. */
  readonly action: string;
  readonly getQuote: () => string | undefined;
}

const REPLY_ACTIONS: Readonly<Record<Stance | 'reply', string>> = {
  reply: 'replied to',
  agree: 'agreed to',
  object: 'objected to',
  done: 'has done',
  reopen: 'reopened',
};

const MAX_TITLE_LENGTH = 60;
const MAX_QUOTE_LENGTH = 160;
const MAX_LISTED_WRITERS = 3;

/** Lists the unread mentions and replies, oldest first. One that a restore has brought back isn't news. */
export function listUnreadMessages({ mentioned = [], replied = [] }: FeedReadState): UnreadMessage[] {
  const messages = new Map<number, UnreadMessage>();
  for (const { entry, replies } of replied) {
    for (const note of replies.filter(({ isResent }) => isResent !== true))
      messages.set(note.sequence, {
        ...note,
        entry,
        isMention: false,
        action: REPLY_ACTIONS[note.stance ?? 'reply'],
        getQuote: () => previewNote(note, MAX_QUOTE_LENGTH) || undefined,
      });
  }
  for (const { entry, mentions } of mentioned) {
    const unread = mentions.filter((mention) => mention.isRead !== true && mention.isResent !== true);
    for (const mention of unread)
      messages.set(mention.sequence, {
        ...mention,
        entry,
        isMention: true,
        action: `mentioned ${formatMentioned(mention)} in`,
        getQuote: () => previewMention(mention, entry, MAX_QUOTE_LENGTH),
      });
  }
  return [...messages.values()].sort((a, b) => a.sequence - b.sequence);
}

const getWriter = ({ client }: UnreadMessage): string => toSafeName(getPersonName(client)) || 'Someone';

/** @param otherCount how many more have arrived on the same entry */
export function describeMessage(message: UnreadMessage, otherCount: number): string {
  const { entry, action } = message;
  const others = otherCount === 0 ? '' : ` (and ${otherCount} more)`;
  const heading = `${getWriter(message)} ${action} "${toPlainTitle(entry.title, MAX_TITLE_LENGTH)}"${others}`;
  const quote = message.getQuote();
  return quote === undefined ? `${heading}.` : `${heading}: ${quote}`;
}

export function summarizeMessages(messages: readonly UnreadMessage[]): string {
  const mentionCount = messages.filter(({ isMention }) => isMention).length;
  const counts: string[] = [];
  if (mentionCount > 0) counts.push(pluralize(mentionCount, 'mention'));
  if (mentionCount < messages.length) counts.push(describeReplyCount(messages.length - mentionCount));
  const writers = formatNames(new Set(messages.map(getWriter)), '', MAX_LISTED_WRITERS);
  return `${counts.join(' and ')} for you, from ${writers}.`;
}
