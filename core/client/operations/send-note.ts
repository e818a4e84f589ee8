/** Sends a reply, a flag or an answer, so that it arrives at most once however often the user tries. */

import { randomUUID } from 'node:crypto';
import { HubError, onHubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { DAY_MS } from '../../base/units';
import type { Env } from '../../machine/files/platform';
import { toNoteId } from '../../model/entry/note-id';
import { getNoteNoun } from '../../model/entry/notes';
import type { ProjectPaths } from '../project/project-directory';
import { requireConnection } from '../state/connection-file';
import { KEPT_NOTES, type KeptNote, updateKeptNotes } from '../state/kept-notes';
import { openProjectSession } from '../transport/address-failover';
import { type HubSession, withSession } from '../transport/hub-session';

/** After this long, the same words are a new note, and not another attempt. */
const ATTEMPT_MS = 7 * DAY_MS;

interface NewNote extends Pick<KeptNote, 'kind' | 'entry' | 'text' | 'stance'> {
  /** Names the entry even if it is edited between two attempts. */
  readonly firstKey: string;
}

interface Sender {
  readonly paths: ProjectPaths;
  readonly env: Env;
  readonly signal?: AbortSignal | undefined;
}

const hasSameWords = (kept: KeptNote, note: NewNote): boolean =>
  kept.kind === note.kind && kept.text === note.text && kept.stance === note.stance;

function findAttempt(notes: readonly KeptNote[], note: NewNote): KeptNote | undefined {
  const oldestTime = new Date(Date.now() - ATTEMPT_MS).toISOString();
  const attempt = notes.findLast((kept) => kept.attemptOn === note.firstKey && hasSameWords(kept, note));
  return attempt !== undefined && attempt.at > oldestTime ? attempt : undefined;
}

/**
 * Keeps the note before it is sent, because even a killed command may have sent it. Sending works without that, as in an
 * agent's sandbox.
 * @throws HubError whose message says if the note may have arrived
 */
export async function sendNote<Response extends { readonly note_id?: string | undefined }>(
  { paths, env, signal }: Sender,
  note: NewNote,
  send: (session: HubSession, noteId: string) => Promise<Response>,
): Promise<Response> {
  const user = await requireConnection(paths, env);
  const ignoreFailure = onHubError(() => undefined);
  const { kind, entry, text, stance, firstKey } = note;
  const newAttempt = {
    id: toNoteId(randomUUID()),
    kind,
    entry,
    text,
    ...(stance && { stance }),
    at: new Date().toISOString(),
    attemptOn: firstKey,
  };

  const sendOnce = async (session: HubSession): Promise<Response> => {
    const addAttempt = (notes: readonly KeptNote[]) => (findAttempt(notes, note) ? notes : [...notes, newAttempt]);
    const { after = [] } = (await KEPT_NOTES.edit(env, user, addAttempt).catch(ignoreFailure)) ?? {};
    const { id } = findAttempt(after, note) ?? newAttempt;

    const response = await send(session, id).catch(onHubError((error) => error));
    if (response instanceof HubError && response.outcome === 'unknown') {
      const doubt = `The ${getNoteNoun(note)} may have arrived. If you send it again, readers still get it only once.`;
      throw new HubError(response.code, `${response.problem} ${doubt}`, { cause: response, outcome: 'unknown' });
    }
    if (response instanceof HubError) {
      // An earlier attempt may still have arrived.
      await updateKeptNotes(env, user, (kept) => (kept.id === newAttempt.id ? undefined : kept)).catch(ignoreFailure);
      throw response;
    }

    const confirm = (kept: KeptNote): KeptNote | undefined => {
      // The user has sent a lost note again, or the hub had this one under another ID.
      const isResent = kept.lostAt !== undefined && hasSameWords(kept, note) && [entry, firstKey].includes(kept.entry);
      if (isResent || (kept.id === id && response.note_id !== id)) return undefined;
      return kept.id === id ? { ...kept, checkedAt: undefined, attemptOn: undefined } : kept;
    };
    await updateKeptNotes(env, user, confirm).catch(ignoreFailure);
    return response;
  };
  return withSession(openProjectSession({ paths, env }, user, REQUEST_TIMEOUT_MS, signal), sendOnce);
}
