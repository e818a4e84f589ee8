/** Gives news the title and the text that readers have now, because a post waits, and may be corrected meanwhile. */

import { selectReply } from '../../core/machine/cache-db/reply-table';
import { CachedVersions } from '../../core/machine/cache-db/version-source';
import type { Sqlite } from '../../core/machine/database/sqlite';
import { getEntryKind, getPreviewText } from '../../core/model/entry/entry-kind';
import { getReplyText, type ReplyText } from '../../core/model/entry/notes';
import { toSingleLine } from '../../core/model/entry/untrusted-text';
import { findOutcome } from '../../core/model/fields/outcome';
import { toPlainLine } from '../../core/model/fields/plain';
import type { Version } from '../../core/model/lifecycle/lifecycle';
import { canRead, type ReadFilter } from '../../core/model/protocol/read-access';
import { extractSummary } from '../../core/reading/search/excerpts';
import { previewNote } from '../../core/reading/view/previews';
import { type ChatNews, toPostedEntry } from './chat-news';

const MAX_EXCERPT_LENGTH = 200;

/** Finds the reply, flag or answer on this line of the log. */
function selectNote(sql: Sqlite, sequence: number): (ReplyText & { readonly id: string }) | undefined {
  const reply = selectReply(sql, sequence);
  if (reply !== undefined) return { ...reply, text: getReplyText(reply.text, reply.stance) };
  const [row] = sql.all('select id, text from notes where sequence = ?', sequence);
  return row && { id: String(row['id']), text: String(row['text']) };
}

function summarizeEntry({ action }: ChatNews, shown: Version): string {
  const outcome = action === 'accepted' ? toPlainLine(findOutcome(shown.content)) : '';
  return outcome || extractSummary(getPreviewText(getEntryKind(shown), shown.content));
}

function findExcerpt(sql: Sqlite, news: ChatNews, shown: Version): Pick<ChatNews, 'excerpt' | 'noteId'> {
  const note = selectNote(sql, news.sequence);
  const excerpt =
    note === undefined
      ? toSingleLine(summarizeEntry(news, shown), MAX_EXCERPT_LENGTH)
      : previewNote(note, MAX_EXCERPT_LENGTH);
  return excerpt === '' ? {} : { excerpt, noteId: note?.id };
}

export function withCurrentWording(
  sql: Sqlite,
  news: readonly ChatNews[],
  reader: ReadFilter,
  withText: boolean,
  nowMs: number,
): ChatNews[] {
  const { lifecycles } = new CachedVersions(sql, { canRead: (version) => canRead(reader, version), nowMs });
  return news.flatMap((item) => {
    const current = lifecycles.find(item.entry);
    if (current === undefined) return [];
    // The successor is part of what has happened.
    const entry = { ...toPostedEntry(current), successor: item.entry.successor };
    return { ...item, entry, ...(withText && findExcerpt(sql, item, current.shown)) };
  });
}
