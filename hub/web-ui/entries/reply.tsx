/** Lets a signed-in writer reply to an entry, and erase what they have written. */

import { getErrorMessage } from '../../../core/base/errors';
import { formatNames, summarizeMentions } from '../../../core/model/entry/mention-notice';
import { listMentions } from '../../../core/model/entry/mentions';
import { toNoteId } from '../../../core/model/entry/note-id';
import { READER_CANNOT_REPLY } from '../../../core/model/entry/notes';
import type { EntryDetail, ReplyAccess } from '../../../core/model/protocol/web-api';
import type { ReplyHost } from '../../../core/reading/components/reply-box';
import type { RemarkData } from '../../../core/reading/page/page-data';
import { element, type PageNode } from '../../../core/reading/page/tree';
import { ConfirmDialog } from '../common/dialogs';
import * as state from '../state/state';

export const NO_REPLY_REASONS: Readonly<Record<ReplyAccess, PageNode | undefined>> = {
  allowed: undefined,
  reader: READER_CANNOT_REPLY,
  old_session: 'This session can only read, because it started before the hub’s upgrade. To reply, sign in again.',
  no_user: [
    'This session has no user. To reply, sign in as yourself: run ',
    element('code', {}, 'ctx open'),
    ' in a project.',
  ],
};

async function describeMentions({ origin, type }: EntryDetail, text: string): Promise<string | undefined> {
  const mentions = listMentions(text);
  if (mentions.length === 0) return undefined;
  try {
    const users = await state.sendUserRequest('user_names', { entry: { origin, type } });
    const { summary, warning } = summarizeMentions([{ mentions, users }]);
    return [summary, warning].join(' ').trim();
  } catch (error) {
    return `Couldn’t check ${formatNames(mentions, '@')}. ${getErrorMessage(error)}`;
  }
}

const attempts = new Map<string, { readonly words: string; readonly id: string }>();

/** @param key the conversation's */
export function createReplyHost(entry: EntryDetail, key: string): ReplyHost {
  const draftKey = `ctx-reply ${state.currentUser.value?.name} ${key}`;
  return {
    loadDraft: () => Promise.resolve({ text: sessionStorage.getItem(draftKey) ?? '' }),
    saveDraft: (text) => sessionStorage.setItem(draftKey, text),
    async listUsers() {
      const { names, teams = [] } = await state.sendUserRequest('user_names', {});
      return [...names, ...teams];
    },
    async send(text, stance) {
      const { origin, type, id } = entry;
      // A reply may arrive although its request fails, so the next attempt has the same ID.
      const attempt = attempts.get(draftKey);
      const words = `${stance} ${text}`;
      const note_id = attempt?.words === words ? attempt.id : toNoteId(crypto.randomUUID());
      attempts.set(draftKey, { words, id: note_id });
      await state.sendUserRequest('reply', { to: { origin, type, id }, text, format: 'markdown', stance, note_id });
      attempts.delete(draftKey);
      // The reader may leave before the box has cleared itself.
      if (sessionStorage.getItem(draftKey) === text) sessionStorage.removeItem(draftKey);
      return describeMentions(entry, text);
    },
  };
}

export function askToErase({ sequence, noun }: RemarkData): void {
  const erase = async (): Promise<string | undefined> => {
    const { warning } = await state.sendUserRequest('note_erase', { sequence });
    if (warning === undefined) state.dialog.value = undefined;
    return warning;
  };
  state.dialog.value = (
    <ConfirmDialog title={`Erase your ${noun}?`} verb="Erase" send={erase}>
      <p>Its text is erased for everyone, although someone may already have read it. This cannot be undone.</p>
    </ConfirmDialog>
  );
}
