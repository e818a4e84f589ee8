/**
 * Sends a reply, and erases one of the user's own notes. Neither changes a file, so both also work in the read-only
 * project of a user who has only joined a hub. Neither is queued.
 */

import { HubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { parseReplyText } from '../../model/protocol/reply-text';
import { type EntryView, getFirstVersionName } from '../../reading/view/entry-view';
import { requireConnection } from '../state/connection-file';
import { openProjectSession } from '../transport/address-failover';
import { type HubSession, withSession } from '../transport/hub-session';
import type { LoadedProject } from './loaded-project';

export interface SentReply {
  /** The reply's number. */
  readonly sequence: number;
  /** Whether the entry's last note was this reply already, so that nothing was added. */
  readonly isRepeated: boolean;
}

async function request<T>({ paths, options }: LoadedProject, send: (session: HubSession) => Promise<T>): Promise<T> {
  const { env, signal } = options;
  const connection = await requireConnection(paths, env);
  const session = openProjectSession({ paths, env }, connection, REQUEST_TIMEOUT_MS, signal);
  return withSession(session, send);
}

/** Replies to an entry's newest shared version, in Markdown. */
export async function sendReply(loaded: LoadedProject, entry: EntryView, input: string): Promise<SentReply> {
  const text = parseReplyText(input);
  const name = getFirstVersionName(entry, loaded.project);
  const history = name && (await loaded.getCatalog().history(name));
  if (history === undefined) throw new HubError('bad_data', "This entry isn't on the hub, so it takes no replies.");

  const { origin, type, id } = history.newest;
  const { sequence, repeated } = await request(loaded, (session) =>
    session.reply({ origin, type, id }, text, 'markdown'),
  );
  return { sequence, isRepeated: repeated === true };
}

export async function eraseOwnNote(loaded: LoadedProject, sequence: number): Promise<void> {
  await request(loaded, (session) => session.eraseNote(sequence));
}
