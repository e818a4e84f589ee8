/**
 * Tells a user which of their flags, answers and replies a restored hub lacks. They aren't resent, because a client
 * can't know which of them were erased in the part of the log that was lost.
 */

import { onHubError } from '../../base/errors';
import { abbreviateList, pluralize } from '../../base/units';
import { selectVersion } from '../../machine/cache-db/feed-queries';
import { selectAllNotes } from '../../machine/cache-db/note-table';
import { selectAllReplies } from '../../machine/cache-db/reply-table';
import type { Sqlite } from '../../machine/database/sqlite';
import { entryKey, getTitle } from '../../model/entry/entry';
import { getNoteNoun, isNoteBy } from '../../model/entry/notes';
import { toPlainTitle } from '../../model/entry/untrusted-text';
import type { HubSession } from '../transport/hub-session';
import { readAllMarks } from '../transport/mark-pages';
import type { ProjectCache } from './project-cache';

const MAX_LISTED_NOTES = 10;
const MAX_TITLE_LENGTH = 60;

interface OwnNote {
  readonly id: string;
  readonly versionKey: string;
  readonly description: string;
}

function listOwnNotes(sql: Sqlite, client: string): OwnNote[] {
  const replies = selectAllReplies(sql).map((reply) => ({ ...reply, kind: 'reply' as const }));
  const notes = [...selectAllNotes(sql), ...replies].filter((note) => isNoteBy(note, client));

  const ownNotes: OwnNote[] = [];
  for (const note of notes.sort((a, b) => a.sequence - b.sequence)) {
    const version = selectVersion(sql, { origin: note.origin, id: note.versionId })?.entry;
    if (version === undefined) continue;
    const description = `${getNoteNoun(note)} on "${toPlainTitle(getTitle(version.content), MAX_TITLE_LENGTH)}"`;
    ownNotes.push({ id: note.id, versionKey: entryKey(version), description });
  }
  return ownNotes;
}

/** Leaves out the notes that the hub has, or has erased or hidden. */
async function filterLost(session: Pick<HubSession, 'syncPage'>, project: string, notes: readonly OwnNote[]) {
  const knownIds = new Set<string>();
  const withheldKeys = new Set<string>();
  for await (const { id, kind, origin, ids, awaited = [], notes: erasedNotes = [] } of readAllMarks(session, project)) {
    knownIds.add(id);
    for (const erasedNote of erasedNotes) knownIds.add(erasedNote.id);
    for (const key of [...ids, ...awaited].map((versionId) => entryKey({ origin, id: versionId }))) {
      if (kind === 'redacted' || kind === 'hidden') withheldKeys.add(key);
      if (kind === 'shown') withheldKeys.delete(key);
    }
  }
  return notes.filter(({ id, versionKey }) => !knownIds.has(id) && !withheldKeys.has(versionKey));
}

/**
 * Call this before the cache is cleared.
 * @returns undefined if none were lost
 */
export async function describeLostNotes(
  session: Pick<HubSession, 'syncPage'>,
  { entries, connection }: ProjectCache,
): Promise<string | undefined> {
  const ownNotes = (await entries.read((sql) => listOwnNotes(sql, connection.client))) ?? [];
  if (ownNotes.length === 0) return undefined;
  // A client that awaits approval again can't read.
  const lostNotes = await filterLost(session, connection.project, ownNotes).catch(onHubError(() => [], 'forbidden'));
  if (lostNotes.length === 0) return undefined;

  const descriptions = lostNotes.map(({ description }) => description);
  const list = abbreviateList(descriptions, MAX_LISTED_NOTES).join(', ');
  return `The restore lost ${pluralize(lostNotes.length, 'note')} of yours, which ctx doesn't resend: ${list}.`;
}
