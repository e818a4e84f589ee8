/** Turns what is "For you" into the web UI's rows, one for each entry. */

import { pluralize } from '../../core/base/units';
import type { EntryReader } from '../../core/machine/cache-db/entry-reader';
import { type Answer, type OpenFlag, selectForYou } from '../../core/machine/cache-db/for-you';
import type { Sqlite } from '../../core/machine/database/sqlite';
import { getOldestMentionTime, type MentionId } from '../../core/model/entry/done-mentions';
import { entryKey } from '../../core/model/entry/entry';
import { describeMention, describeNote, type Note } from '../../core/model/entry/notes';
import { advance } from '../../core/model/entry/positions';
import type { Mention, Recipient } from '../../core/model/lifecycle/audience';
import type { ForYouList, ForYouRow } from '../../core/model/protocol/web-api';
import { describeResult, quoteResult } from '../../core/reading/view/answers';
import type { ReceivedView } from '../../core/reading/view/entry-view';
import { previewMention, previewNote } from '../../core/reading/view/previews';
import { toEntryLink, toOverviewRow } from './index-queries';

const MAX_ENTRIES = 50;
const MAX_QUOTE_LENGTH = 300;
const MAX_LISTED_ITEMS = 100;

interface Item extends MentionId {
  readonly entry: ReceivedView;
  /** Whether it waits for the user even after it was read. */
  readonly isMention: boolean;
  /** Set if it isn't a note, so that the page has nothing to open at. */
  readonly isResult?: true;
  /** Set for a mention in the entry's text. */
  readonly name?: string | undefined;
  readonly isRead?: boolean | undefined;
  readonly summary: string;
  readonly getQuote: () => string;
}

function toMentionItem(entry: ReceivedView, mention: Mention): Item {
  const { sequence, at, isRead } = mention;
  const name = mention.note === undefined ? mention.name : undefined;
  const getQuote = (): string => previewMention(mention, entry, MAX_QUOTE_LENGTH) ?? '';
  return {
    entry,
    sequence,
    at,
    isMention: mention.isTeam !== true,
    isRead,
    name,
    summary: describeMention(mention),
    getQuote,
  };
}

function toNoteItem(entry: ReceivedView, note: Omit<Note, 'isOpen'>): Item {
  const getQuote = (): string => previewNote(note, MAX_QUOTE_LENGTH);
  return { ...note, entry, isMention: false, summary: describeNote(note), getQuote };
}

function toAnswerItem(answer: Answer): Item {
  if ('flag' in answer) return toNoteItem(answer.entry, { ...answer, kind: 'unflagged', text: answer.note });
  const getQuote = (): string => quoteResult(answer) ?? '';
  return { ...answer, isMention: false, isResult: true, summary: describeResult(answer), getQuote };
}

/** Returns each entry's newest flag, newest first. */
function listFlagItems(flags: readonly OpenFlag[]): Item[] {
  const items = flags.flatMap((entry) => entry.notes.slice(-1).map((note) => toNoteItem(entry, note)));
  return items.sort((a, b) => b.sequence - a.sequence);
}

const getKey = ({ entry }: Item): string => entryKey({ origin: entry.origin, id: entry.first_id });

const toIds = (items: readonly Item[]): MentionId[] =>
  items.slice(-MAX_LISTED_ITEMS).map(({ sequence, at }) => ({ sequence, at }));

/** @param items an entry's, oldest first. A question is quoted even if other replies have followed it. */
function toRow(key: string, items: readonly Item[], newest: Item): ForYouRow {
  const mentions = items.filter(({ isMention }) => isMention);
  const { entry, summary, getQuote, sequence, name, isResult } = mentions.at(-1) ?? newest;
  const otherUnread = items.filter((item) => item.isRead !== true && item.sequence !== sequence);
  const otherCount = mentions.length === 0 ? 0 : new Set(otherUnread.map((item) => item.sequence)).size;
  return {
    key,
    entry: toEntryLink(entry),
    origin: entry.origin,
    at: newest.at,
    position: items.reduce(advance, newest),
    unread: items.some(({ isRead }) => isRead !== true),
    // Done also reads these.
    summary: otherCount === 0 ? summary : `${summary} (and ${pluralize(otherCount, 'more unread note')})`,
    quote: getQuote(),
    name,
    note: name === undefined && isResult !== true ? sequence : undefined,
    mentions: toIds(mentions),
  };
}

export function listForYouRows(
  sql: Sqlite,
  entries: EntryReader,
  recipient: Recipient,
  nowMs: number,
): Omit<ForYouList, 'incomplete'> {
  const { mentioned, replied, answers, flags, tasks } = selectForYou(sql, entries, recipient, {
    nowMs,
    // A browser is in no project.
    project: '',
    listsTasks: true,
    replyRange: { afterSequence: 0, since: getOldestMentionTime(nowMs) },
    isSelected: () => true,
    limit: MAX_ENTRIES + 1,
  });

  const allItems: Item[] = [
    ...replied.flatMap(({ entry, replies }) =>
      replies.slice(-MAX_LISTED_ITEMS).map((reply) => toNoteItem(entry, reply)),
    ),
    ...answers.map(toAnswerItem),
    ...mentioned.flatMap(({ entry, mentions }) => mentions.map((mention) => toMentionItem(entry, mention))),
  ].sort((a, b) => a.sequence - b.sequence);

  const rowsByKey = new Map<string, ForYouRow>();
  for (const [key, items] of Map.groupBy(allItems, getKey)) {
    const newest = items.at(-1);
    if (newest !== undefined) rowsByKey.set(key, toRow(key, items, newest));
  }

  // A flag waits for its answer, so it is never unread, and moves no position. A page has its flags at the top.
  for (const flag of listFlagItems(flags).slice(0, MAX_ENTRIES)) {
    const key = getKey(flag);
    const row = rowsByKey.get(key) ?? { ...toRow(key, [flag], flag), unread: false, note: undefined };
    rowsByKey.set(key, { ...row, flag: { summary: flag.summary, quote: flag.getQuote(), sequence: flag.sequence } });
  }

  const rows = [...rowsByKey.values()].sort((a, b) => b.at.localeCompare(a.at));
  const more = [mentioned, replied, flags].some(({ length }) => length > MAX_ENTRIES);
  return { rows, more, tasks: tasks.map(toOverviewRow) };
}
