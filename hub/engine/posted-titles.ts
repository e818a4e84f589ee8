/** Remembers whose titles and excerpts the hub has posted to a chat, because ctx can't erase them there. */

import { sha256Hex } from '../../core/machine/files/sha256';
import { listChats, TITLES_PREFIX } from '../state/chats';
import type { ClientTable } from '../state/client-table';
import { findSharedItem } from '../state/shared-items';
import { type SharingEngine, updateSharedItem } from './shared-store';

/** For each chat. The list is written again with every post. */
const MAX_TITLES = 2_000;

/** A version's key outlasts a restore, unlike its number. The hash only makes it short. */
const shorten = (key: string): string => sha256Hex(key).slice(0, 10);

/** No version's key has a space. */
export const toNoteKey = (noteId: string): string => `note ${noteId}`;

const parseHashes = (value: unknown): string[] => (typeof value === 'string' && value !== '' ? value.split(' ') : []);

/**
 * Call this before the post, so that a retraction in between is never told that all is well.
 * @param keys the versions whose titles the post has, and the notes whose excerpts it has
 * @returns a function that undoes this, for a post that the chat didn't get
 */
export async function rememberTitles(
  engine: SharingEngine,
  chat: string,
  keys: readonly string[],
): Promise<() => Promise<void>> {
  const itemKey = TITLES_PREFIX + chat;
  const known = new Set(parseHashes(findSharedItem(engine.clients.table, itemKey)?.value));
  const added = new Set(keys.map(shorten).filter((hash) => !known.has(hash)));
  const change = async (update: (hashes: string[]) => string[]): Promise<void> => {
    if (added.size > 0) await updateSharedItem(engine, itemKey, (value) => update(parseHashes(value)).join(' '));
  };

  await change((hashes) => [...hashes, ...added].slice(-MAX_TITLES));
  return () => change((hashes) => hashes.filter((hash) => !added.has(hash)));
}

function describePosts({ sharedItems = [] }: ClientTable, keys: Iterable<string>, subject: string): string | undefined {
  const items = sharedItems.filter(({ key }) => key.startsWith(TITLES_PREFIX));
  if (items.length === 0) return undefined;

  const hashes = new Set([...keys].map(shorten));
  const chats = items.filter(({ value }) => parseHashes(value).some((hash) => hashes.has(hash)));
  if (chats.length === 0) return undefined;
  const names = chats.map(({ key }) => `the chat "${key.slice(TITLES_PREFIX.length)}"`).join(' and ');
  return `${subject} was already posted to ${names}. ctx can't erase it there, so delete that post in the chat.`;
}

/** Returns a warning if a chat has got the title of any of these versions. */
export const describePostedTitles = (table: ClientTable, keys: Iterable<string>): string | undefined =>
  describePosts(
    table,
    keys,
    listChats(table).some(({ withText }) => withText === true)
      ? 'The title, perhaps with an excerpt of the text or of a reply,'
      : 'The title',
  );

/** Returns a warning if a chat has got an excerpt of this note. */
export const describePostedNote = (table: ClientTable, noteId: string): string | undefined =>
  describePosts(table, [toNoteKey(noteId)], 'An excerpt');
