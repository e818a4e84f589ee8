/** Finds the replies that a user should see before they decide on an entry. */

import { isNoteBy, type Note } from '../../model/entry/notes';
import { isAnswerUnread } from '../../model/entry/read-mark';
import type { EntryView } from '../../reading/view/entry-view';
import { loadReadMark } from '../cache/read-marks';
import { readConnection } from '../state/connection-file';
import type { Catalog } from './catalog';

interface UnreadReplies {
  readonly entry: EntryView;
  /** Oldest first, and never empty. */
  readonly replies: readonly Note[];
}

/**
 * Finds other users' unread replies to one of the project's entries. Unlike the feed, it includes those
 * that aren't for the user, because an objection matters to whoever accepts the entry.
 */
export async function findUnreadReplies(catalog: Catalog, id: string): Promise<UnreadReplies | undefined> {
  const connection = await readConnection(catalog.reader, catalog.options.env);
  const mark = connection && (await loadReadMark(catalog.reader, catalog.options.env));
  if (connection === undefined || mark === undefined) return undefined;
  const findEntry = await catalog.loadReferenced([{ id }], catalog.project);
  const entry = findEntry({ id });
  if (entry === undefined) return undefined;

  const conversation = await catalog.loadConversation(entry, Infinity);
  const place = { kind: entry.kind, origin: catalog.project };
  const replies = conversation.replies.notes.filter(
    (reply) => !isNoteBy(reply, connection.client) && isAnswerUnread({ ...reply, entry: place }, mark),
  );
  return replies.length === 0 ? undefined : { entry, replies };
}
