/** Connects a page's conversation to the extension, and keeps VS Code's keybindings away from a user who is writing. */

import type { ConversationHost } from '../../core/reading/components/conversation';
import { chooseStance, findReplyBox, focusReplyBox, hasDraft } from '../../core/reading/components/reply-box';
import { ask, getState, saveState } from './editor-api';
import { stopRevealing } from './reveal-place';

export const createConversationHost = (draft: string): ConversationHost => ({
  loadDraft: async () => ({ text: await ask<string>({ kind: 'loadDraft', draft }), cursor: getState().cursor }),
  saveDraft: (text) => void ask({ kind: 'saveDraft', draft, text }),
  listUsers: () => ask<string[]>({ kind: 'listUsers' }),
  send: (text, stance) => ask<undefined>({ kind: 'send', draft, text, stance }),
  showAll: () => void ask({ kind: 'showAll' }),
  erase: ({ sequence }) => void ask({ kind: 'erase', sequence }),
  markDone: () => void ask({ kind: 'markDone' }),
});

/** @returns whether the page has a reply box */
export function startWriting(isObjection = false): boolean {
  if (findReplyBox() === null) return false;
  stopRevealing();
  if (isObjection) chooseStance('object');
  focusReplyBox();
  saveState({ isWriting: true });
  return true;
}

/** Returns to the reply box if the user was writing when they left the page. */
export function restoreWriting(): void {
  const isUnclaimed = document.hasFocus() && document.activeElement === document.body;
  if (isUnclaimed && getState().isWriting === true) findReplyBox()?.focus({ preventScroll: true });
}

/** VS Code runs its keybindings for each key that reaches the window, because it can't tell that the user is typing. */
document.addEventListener('keydown', (event) => {
  const isInBox = event.target === findReplyBox();
  const isShortcut = (event.ctrlKey || event.metaKey) && !event.altKey;
  const isCharacter = !isShortcut && (event.key.length === 1 || event.isComposing);
  if (isCharacter && (isInBox || hasDraft())) event.stopPropagation();

  // The keybinding for R would do the same, but only after the next keys are lost.
  const isReplyKey = !isInBox && isCharacter && event.key === 'r' && !event.altKey && startWriting();
  // VS Code would take Undo and Redo for commands to the page, which is read-only.
  const key = event.key.toLowerCase();
  const isHistoryKey = isInBox && isShortcut && (key === 'z' || key === 'y');
  if (!isReplyKey && !isHistoryKey) return;
  event.preventDefault();
  event.stopPropagation();
  // oxlint-disable-next-line typescript/no-deprecated -- Nothing else reaches a text area's history.
  if (isHistoryKey) document.execCommand(key === 'y' || event.shiftKey ? 'redo' : 'undo');
});

addEventListener('focus', restoreWriting);
for (const type of ['focusin', 'pointerdown'])
  addEventListener(type, ({ target }) => saveState({ isWriting: target === findReplyBox() }));
for (const type of ['input', 'keyup', 'pointerup'])
  addEventListener(
    type,
    ({ target }) => target instanceof HTMLTextAreaElement && saveState({ cursor: target.selectionEnd }),
    true,
  );
