/**
 * Hands back to a restored hub the user's notes and the erasures of those. The hub takes a note only if its audit log has
 * it, because it can't otherwise know whether the note was erased. The user then gets the text instead.
 */

import { HubError, onHubError } from '../../base/errors';
import { MAX_CHECKED_NOTES } from '../../base/limits';
import { pluralize } from '../../base/units';
import { selectRetractions } from '../../machine/cache-db/entry-cache';
import { selectAllNotes } from '../../machine/cache-db/note-table';
import { selectAllReplies } from '../../machine/cache-db/reply-table';
import type { Env } from '../../machine/files/platform';
import { getOldestMentionTime } from '../../model/entry/done-mentions';
import { entryKey } from '../../model/entry/entry';
import { getNoteNoun, isNoteBy } from '../../model/entry/notes';
import type { NoteState } from '../../model/protocol/responses';
import { eraseKeptNotes, KEPT_NOTES, keepNotes, type KeptNote, toErased, updateKeptNotes } from '../state/kept-notes';
import type { HubUser } from '../state/user-file';
import type { HubSession } from '../transport/hub-session';
import type { ProjectCache } from './project-cache';

/** Call this before a cache is cleared. It may have notes and erasures that this machine doesn't keep yet. */
export async function keepCachedNotes(env: Env, { entries, connection }: ProjectCache): Promise<void> {
  const cached = await entries.read((sql) => ({
    notes: [...selectAllNotes(sql), ...selectAllReplies(sql).map((reply) => ({ ...reply, kind: 'reply' as const }))],
    retractions: selectRetractions(sql),
  }));
  if (cached === undefined) return;

  const ownNotes: KeptNote[] = [];
  for (const note of cached.notes) {
    const { id, kind, origin, versionId, at, text } = note;
    const stance = 'stance' in note ? note.stance : undefined;
    if (isNoteBy(note, connection.client))
      ownNotes.push({ id, kind, entry: entryKey({ origin, id: versionId }), at, text, ...(stance && { stance }) });
  }
  await keepNotes(env, connection, ownNotes);
  await eraseKeptNotes(env, connection, cached.retractions);
}

interface HandBackOptions {
  readonly env: Env;
  readonly user: HubUser;
  readonly log: (message: string) => void;
  /** Receives the notes that only the user can send again. */
  readonly onLostNotes: (notes: readonly KeptNote[]) => void;
}

interface CheckedNote extends NoteState {
  readonly note: KeptNote;
  readonly head: number;
}

const isErasedReply = ({ kind, text }: KeptNote): boolean => kind === 'reply' && text === '';

/** Whether the hub had acknowledged a note that it now knows nothing of. */
const isUnrecorded = ({ state, note }: CheckedNote): boolean => state === 'unknown' && note.attemptOn === undefined;

/** Use an instance for one session. */
export class NoteHandBack {
  /** The notes that the hub will take once their entries are back. */
  private waiting = new Map<string, CheckedNote>();

  constructor(
    private readonly session: Pick<HubSession, 'request'>,
    private readonly options: HandBackOptions,
  ) {}

  get isWaiting(): boolean {
    return this.waiting.size > 0;
  }

  /**
   * @param confirmedSequence how far this project has followed the hub's current log. It would notice a loss up to there.
   * @param canSend if false, this only records which notes a later session must check
   */
  async start(confirmedSequence: number, canSend: boolean): Promise<void> {
    const { env, user } = this.options;
    // They stay unchecked after a failure, however far the project has synced by then.
    await updateKeptNotes(env, user, (note) =>
      (note.checkedAt ?? 0) > confirmedSequence ? { ...note, checkedAt: undefined } : note,
    );
    if (canSend) await this.handBack(({ checkedAt }) => checkedAt === undefined);
    const oldestTime = getOldestMentionTime(Date.now());
    const count = [...this.waiting.values()].filter(({ note }) => note.at > oldestTime).length;
    if (count > 0)
      this.options.log(
        `The hub has lost ${pluralize(count, 'note')} of yours. ctx resends each once its entry is back.`,
      );
  }

  /** Call this when entries have arrived. */
  async retry(): Promise<void> {
    if (this.isWaiting) await this.handBack(({ id }) => this.waiting.has(id));
  }

  private async handBack(mayBeLost: (note: KeptNote) => boolean): Promise<void> {
    const { env, user, log, onLostNotes } = this.options;
    const notes = (await KEPT_NOTES.read(env, user)).filter(mayBeLost);
    if (notes.length === 0) return;

    const checked = await this.check(notes.toSorted((a, b) => a.at.localeCompare(b.at)));
    // If the audit log lacks a later note, it ended early, and may also lack the erasure of an earlier one.
    const lastDoubt = checked.findLast(isUnrecorded)?.note.at ?? '';
    const results = new Map<string, CheckedNote>();
    for (const item of checked) results.set(item.id, await this.settle(item, item.note.at < lastDoubt));

    const lost = [...results.values()].filter((item) => isUnrecorded(item) && !isErasedReply(item.note));
    const newlyLost = lost.map(({ note }) => note).filter(({ lostAt }) => lostAt === undefined);
    // Tell first, because a crash must not leave a loss untold.
    if (newlyLost.length > 0) onLostNotes(newlyLost);
    await updateKeptNotes(env, user, (note) => toSettled(note, results.get(note.id)));

    const resent = checked.filter(({ id, state }) => state === 'wanted' && results.get(id)?.state === 'stored');
    if (resent.length > 0) log(`Resent ${pluralize(resent.length, 'note')} of yours, which the hub had lost.`);
    this.waiting = new Map([...results].filter(([, { state }]) => state === 'waiting'));
  }

  private async check(notes: readonly KeptNote[]): Promise<CheckedNote[]> {
    const checked: CheckedNote[] = [];
    for (let start = 0; start < notes.length; start += MAX_CHECKED_NOTES) {
      const batch = notes.slice(start, start + MAX_CHECKED_NOTES);
      const ids = batch.map(({ id }) => id);
      const response = await this.session.request({ kind: 'notes_check', ids }, 'note_states');
      for (const [index, note] of batch.entries()) {
        const state = response.notes[index];
        if (state?.id === note.id) checked.push({ ...state, note, head: response.head });
      }
    }
    return checked;
  }

  /** Sends the hub what it lacks of one note. */
  private async settle(item: CheckedNote, isDoubtful: boolean): Promise<CheckedNote> {
    const { note, state, sequence } = item;
    if (state === 'stored' && note.text === '' && sequence !== undefined) {
      await this.session.request({ kind: 'note_erase', sequence }, 'marked');
      this.options.log(`Erased your ${getNoteNoun(note)} (note ${sequence}) again, because the hub had lost that.`);
      // The erasure comes after `head`, so the next session checks once more.
      return { ...item, state: 'erased', head: Infinity };
    }

    if (state !== 'wanted' && state !== 'waiting') return item;
    // Once the user has the text, they may send it themselves.
    const isLeftToUser = isDoubtful || note.lostAt !== undefined;
    if (isLeftToUser && !isErasedReply(note)) return { ...item, state: 'unknown' };
    if (state === 'waiting' && !isErasedReply(note)) return item;

    const response = await this.session
      .request({ kind: 'note_resend', id: note.id, text: note.text }, 'note_states')
      .catch(onHubError((error) => error, 'forbidden', 'invalid', 'secret_found'));
    if (response instanceof HubError) return { ...item, state: 'unknown' };
    return { ...item, ...response.notes[0], head: response.head };
  }
}

/** Records what the hub has said. Another process may have erased the note in the meantime. */
function toSettled(note: KeptNote, result: CheckedNote | undefined): KeptNote {
  if (result === undefined || result.state === 'waiting' || result.note.text !== note.text) return note;
  const { state, head } = result;
  const lostAt = isUnrecorded(result) ? (note.lostAt ?? new Date().toISOString()) : undefined;
  const checkedAt = Number.isFinite(head) ? head : undefined;
  return { ...(state === 'erased' ? toErased(note) : note), checkedAt, lostAt };
}
