/** The script of an entry's, a rule's or a guide's page. It keeps the page up to date, and connects the reply box. */

import { ReplyBox } from '../../core/reading/reply-box/reply-box';
import { getState, post, saveState } from './editor-api';
import { type MessageToPage, REPLY_BOX_ID } from './page-messages';
import { patchPage, recordPage } from './patch-page';
import { revealPlace, stopRevealing } from './reveal-place';

/** Empty until the page has had a place for the box. */
let draft = '';

const box = new ReplyBox({
  send: (text) => post({ kind: 'send', draft, text }),
  saveDraft: (text) => post({ kind: 'saveDraft', draft, text }),
  requestUsers: () => post({ kind: 'listUsers' }),
});
const { input } = box;

function showBox(): void {
  const place = document.getElementById(REPLY_BOX_ID);
  if (place === null || place.contains(box.element)) return;
  place.append(box.element);
  const isFirst = draft === '';
  draft = place.dataset['draft'] ?? '';
  if (isFirst) post({ kind: 'loadDraft', draft });
}

function focusBox(): void {
  stopRevealing();
  input.focus({ preventScroll: true });
  saveState({ isWriting: true });
  box.element.scrollIntoView({ block: 'nearest' });
}

function restoreFocus(): void {
  const isUnclaimed = document.hasFocus() && document.activeElement === document.body;
  if (isUnclaimed && getState().isWriting === true) input.focus({ preventScroll: true });
}

function restoreDraft(text: string): void {
  const { selection } = getState();
  const hasTyped = input.value !== '';
  box.restoreDraft(text);
  if (!hasTyped && selection !== undefined) input.setSelectionRange(...selection);
  restoreFocus();
}

function draw(html: string): void {
  const isWriting = document.activeElement === input;
  const { top } = input.getBoundingClientRect();
  patchPage(html);
  showBox();
  // A reply that arrives above the box must not move the line that the user is typing.
  if (isWriting) scrollBy(0, input.getBoundingClientRect().top - top);
  revealPlace();
  dispatchEvent(new Event('pagechange'));
}

addEventListener('message', ({ data: message }: MessageEvent<MessageToPage>) => {
  if (message.kind === 'draw') draw(message.html);
  if (message.kind === 'draft') restoreDraft(message.text);
  if (message.kind === 'users') box.setUsers(message.users);
  if (message.kind === 'sent') box.markSent(message.text);
  if (message.kind === 'failed') box.showProblem(message.problem);
  if (message.kind === 'focus') {
    focusBox();
    post({ kind: 'focused' });
  }
});

/** VS Code runs its keybindings for each key that reaches the window, because it can't tell that the user is typing. */
function keepKeyInBox(event: KeyboardEvent): void {
  const isShortcut = (event.ctrlKey || event.metaKey) && !event.altKey;
  if (!isShortcut && (event.key.length === 1 || event.isComposing)) event.stopPropagation();

  // VS Code would take Undo and Redo for commands to the page, which is read-only.
  const key = event.key.toLowerCase();
  if (!isShortcut || (key !== 'z' && key !== 'y')) return;
  event.preventDefault();
  event.stopPropagation();
  // oxlint-disable-next-line typescript/no-deprecated -- Nothing else reaches a text area's history.
  document.execCommand(key === 'y' || event.shiftKey ? 'redo' : 'undo');
}

input.addEventListener('keydown', keepKeyInBox);
// The keybinding for R would do the same, but only after the next keys are lost.
document.addEventListener('keydown', (event) => {
  if (event.key !== 'r' || event.ctrlKey || event.metaKey || event.altKey || !input.isConnected) return;
  event.preventDefault();
  event.stopPropagation();
  focusBox();
});

for (const type of ['focusin', 'pointerdown'])
  addEventListener(type, ({ target }) => saveState({ isWriting: target === input }));
addEventListener('focus', restoreFocus);
for (const type of ['input', 'keyup', 'pointerup'])
  input.addEventListener(type, () => saveState({ selection: [input.selectionStart, input.selectionEnd] }));

recordPage(document.body);
showBox();
revealPlace();
post({ kind: 'ready' });
