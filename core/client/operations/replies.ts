/**
 * Sends a reply, and erases one of the user's own notes. Neither changes a file, so both also work in the read-only
 * project of a user who has only joined a hub. Neither is queued.
 */

import { HubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { entryKey, type Stance } from '../../model/entry/entry';
import { getStateLabel } from '../../model/entry/stage';
import { listStances } from '../../model/entry/tally';
import { parseReplyText } from '../../model/protocol/reply-text';
import { type EntryView, getFirstVersionName } from '../../reading/view/entry-view';
import { requireConnection } from '../state/connection-file';
import { toErased, updateKeptNotes } from '../state/kept-notes';
import { openProjectSession } from '../transport/address-failover';
import { withSession } from '../transport/hub-session';
import type { LoadedProject } from './loaded-project';
import { sendNote } from './send-note';

export interface SentReply {
  /** The reply's number. */
  readonly sequence: number;
  /** Whether the hub had this reply already, so that nothing was added. */
  readonly isRepeated: boolean;
}

function createStanceError(entry: EntryView, stance: Stance): HubError {
  const state = entry.dormant === true ? 'withdrawn or expired' : (getStateLabel(entry) ?? 'current');
  if (stance === 'done' || stance === 'reopen')
    return new HubError('bad_data', `This ${entry.kind} is ${state}, so only its project can change it.`);
  const subject = entry.type === 'task' ? 'This is a task' : `This ${entry.kind} is ${state}`;
  const advice = 'Write a plain reply, or flag it if it is outdated or wrong.';
  return new HubError('bad_data', `${subject}, and only a proposal takes agreements and objections.`, { advice });
}

/** Replies to an entry's newest shared version, in Markdown. */
export async function sendReply(
  loaded: LoadedProject,
  entry: EntryView,
  input: string,
  stance: Stance | undefined,
): Promise<SentReply> {
  const text = parseReplyText(input, stance);
  const name = getFirstVersionName(entry, loaded.project);
  const history = name && (await loaded.getCatalog().history(name));
  if (history === undefined) throw new HubError('bad_data', "This entry isn't on the hub, so it takes no replies.");
  if (stance !== undefined && !listStances(history.entry).includes(stance))
    throw createStanceError(history.entry, stance);

  const { origin, type, id } = history.newest;
  const firstKey = entryKey(history.versions[0]);
  const note = { kind: 'reply', entry: entryKey({ origin, id }), firstKey, text, stance } as const;
  const { sequence, repeated } = await sendNote({ ...loaded.options, paths: loaded.paths }, note, (session, noteId) =>
    session.reply({ origin, type, id }, text, 'markdown', noteId, stance),
  );
  return { sequence, isRepeated: repeated === true };
}

export async function eraseOwnNote({ paths, options }: LoadedProject, sequence: number): Promise<string | undefined> {
  const { env, signal } = options;
  const connection = await requireConnection(paths, env);
  const opening = openProjectSession({ paths, env }, connection, REQUEST_TIMEOUT_MS, signal);
  const { note_id, warning } = await withSession(opening, (session) => session.eraseNote(sequence));
  // The sync that follows does this too, but the hub may be lost before that.
  await updateKeptNotes(env, connection, (note) => (note.id === note_id ? toErased(note) : note));
  return warning;
}
