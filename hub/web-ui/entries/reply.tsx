/** Lets a signed-in writer reply to an entry, and erase what they have written. */

import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { getErrorMessage } from '../../../core/base/errors';
import { formatNames, type MentionNotice, summarizeMentions } from '../../../core/model/entry/mention-notice';
import { listMentions } from '../../../core/model/entry/mentions';
import { toNoteId } from '../../../core/model/entry/note-id';
import { getNoteNoun, isNoteBy } from '../../../core/model/entry/notes';
import type { EntryDetail, ReplyAccess } from '../../../core/model/protocol/web-api';
import { ReplyBox } from '../../../core/reading/reply-box/reply-box';
import { ConfirmDialog } from '../common/dialogs';
import * as state from '../state/state';

const NO_BOX_REASONS: Readonly<Record<Exclude<ReplyAccess, 'allowed'>, JSX.Element>> = {
  reader: <>Your role is reader, so you can’t reply. A hub operator can make you a writer.</>,
  old_session: <>This session can only read, because it started before the hub’s upgrade. To reply, sign in again.</>,
  no_user: (
    <>
      This session has no user. To reply, sign in as yourself: run <code>ctx open</code> in a project.
    </>
  ),
};

async function describeMentions({ origin, type }: EntryDetail, text: string): Promise<MentionNotice> {
  const mentions = listMentions(text);
  if (mentions.length === 0) return {};
  return state.sendUserRequest('user_names', { entry: { origin, type } }).then(
    (users) => summarizeMentions([{ mentions, users }]),
    (error: unknown) => ({ warning: `Couldn’t check ${formatNames(mentions, '@')}. ${getErrorMessage(error)}` }),
  );
}

/** A flag or an erasure reloads the page, which must not take the keyboard away from a user who is typing. */
let interrupted: { readonly href: string; readonly cursor: number } | undefined;

const attempts = new Map<string, { readonly text: string; readonly id: string }>();

function ReplyForm({ entry }: { readonly entry: EntryDetail }): JSX.Element {
  const container = useRef<HTMLDivElement>(null);
  const status = useRef<HTMLParagraphElement>(null);
  const notice = useSignal<MentionNotice>({});
  // The entry may get a new version while the box is open.
  const latest = useRef(entry);
  latest.current = entry;
  const draftKey = `ctx-reply ${state.currentUser.value?.name} ${entry.origin}/${entry.first_id ?? entry.id}`;

  useLayoutEffect(() => {
    async function send(text: string): Promise<void> {
      const { origin, type, id } = latest.current;
      notice.value = {};
      // A reply may arrive although its request fails, so the next attempt has the same ID.
      const attempt = attempts.get(draftKey);
      const note_id = attempt?.text === text ? attempt.id : toNoteId(crypto.randomUUID());
      attempts.set(draftKey, { text, id: note_id });
      await state.sendUserRequest('reply', { to: { origin, type, id }, text, format: 'markdown', note_id });
      attempts.delete(draftKey);
      box.markSent(text);
      notice.value = await describeMentions(latest.current, text);
    }
    const listUsers = async (): Promise<void> => box.setUsers((await state.sendUserRequest('user_names', {})).names);
    const box = new ReplyBox({
      send: (text) => void send(text).catch((error: unknown) => box.showProblem(getErrorMessage(error))),
      saveDraft: (text) => sessionStorage.setItem(draftKey, text),
      requestUsers: () => void listUsers().catch(() => undefined),
    });

    const { input } = box;
    box.restoreDraft(sessionStorage.getItem(draftKey) ?? '');
    container.current?.replaceChildren(box.element);
    if (interrupted?.href === location.href) {
      input.focus();
      input.setSelectionRange(interrupted.cursor, interrupted.cursor);
    }
    return () => {
      const isReloading = document.activeElement === input && state.selectedEntry.peek() === undefined;
      interrupted = isReloading ? { href: location.href, cursor: input.selectionEnd } : undefined;
    };
  }, [draftKey, notice]);

  // The user's own reply appears above the box, and would push the notice about its mentions off the screen.
  const ownNote = entry.conversation.findLast((note) => isNoteBy(note, state.currentUser.value?.name ?? ''));
  useLayoutEffect(() => {
    if (container.current?.contains(document.activeElement)) status.current?.scrollIntoView({ block: 'nearest' });
  }, [ownNote?.sequence, notice.value.summary, notice.value.warning]);

  return (
    <>
      <div ref={container} />
      <p ref={status} role="status" class="note-details">
        {[notice.value.summary, notice.value.warning].join(' ').trim()}
      </p>
    </>
  );
}

/** The reply box, or why there is none. */
export function Reply({ entry }: { readonly entry: EntryDetail }): JSX.Element {
  const access = state.currentUser.value?.replies;
  if (access === undefined || entry.flags.includes('hidden')) return <></>;
  return access === 'allowed' ? <ReplyForm entry={entry} /> : <p class="note-details">{NO_BOX_REASONS[access]}</p>;
}

export function EraseButton({ note }: { readonly note: EntryDetail['notes'][number] }): JSX.Element {
  const user = state.currentUser.value;
  if (user?.replies !== 'allowed' || !isNoteBy(note, user.name) || note.text === '') return <></>;

  const noun = getNoteNoun(note);
  const erase = async (): Promise<string | undefined> => {
    const { warning } = await state.sendUserRequest('note_erase', { sequence: note.sequence });
    if (warning === undefined) state.dialog.value = undefined;
    return warning;
  };
  const ask = (): void => {
    state.dialog.value = (
      <ConfirmDialog title={`Erase your ${noun}?`} verb="Erase" send={erase}>
        <p>Its text is erased for everyone, although someone may already have read it. This cannot be undone.</p>
      </ConfirmDialog>
    );
  };
  return (
    <button type="button" class="erase" onClick={ask}>
      Erase…<span class="unseen"> note {note.sequence}</span>
    </button>
  );
}
