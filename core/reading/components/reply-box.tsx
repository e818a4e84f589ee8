/** The box in which a user writes a reply. Its host sends the text, and keeps the draft. */

import type { JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { getErrorMessage } from '../../base/errors';
import type { Stance } from '../../model/entry/entry';
import { isInCodeBlock } from '../../model/entry/mention-typing';
import { describeLongReply } from '../../model/entry/notes';
import { insertText, useMentionList } from './mention-list';

export interface ReplyHost {
  readonly loadDraft: () => Promise<{ readonly text: string; readonly cursor?: number | undefined }>;
  readonly saveDraft: (text: string) => void;
  readonly listUsers: () => Promise<readonly string[]>;
  /**
   * @returns what to tell the user, such as whom the reply mentions
   * @throws Error with a message for the user, if the hub doesn't have the reply
   */
  readonly send: (text: string, stance?: Stance) => Promise<string | undefined>;
}

export const STANCE_TITLES: Readonly<Record<Stance, string>> = {
  agree: 'Agree',
  object: 'Object…',
  done: 'Mark as Done',
  reopen: 'Reopen',
};

const SEND_KEY = /Mac|iPhone|iPad/.test(navigator.userAgent) ? '⌘Enter' : 'Ctrl+Enter';

export const findReplyBox = (): HTMLTextAreaElement | null => document.querySelector('.reply-box textarea');

/** Single-key shortcuts are off while this is true, because the user may have left the box by accident. */
export const hasDraft = (): boolean => (findReplyBox()?.value.trim() ?? '') !== '';

const scrollToBox = (): void => document.querySelector('.reply-box')?.scrollIntoView({ block: 'nearest' });

export function focusReplyBox(): void {
  findReplyBox()?.focus({ preventScroll: true });
  scrollToBox();
}

/** Presses one of the box's buttons from elsewhere. It never sends a text that the user may not have in view. */
export function chooseStance(stance: Stance): void {
  if (stance !== 'object' && hasDraft()) return focusReplyBox();
  scrollToBox();
  document.querySelector<HTMLElement>(`.reply-box [data-stance="${stance}"]`)?.click();
}

/** Keeps the box on the screen while it has the focus, when a reply arrives above it or a message below it. */
function useStayInView(changes: readonly unknown[]): void {
  // An observer reports after the layout, so the effect below still has the state from before the change.
  const wasInView = useRef(false);
  useLayoutEffect(() => {
    const observer = new IntersectionObserver((reports) => {
      wasInView.current = reports.at(-1)?.isIntersecting === true;
    });
    const input = findReplyBox();
    if (input !== null) observer.observe(input);
    return () => observer.disconnect();
  }, []);
  useLayoutEffect(() => {
    if (wasInView.current && findReplyBox() === document.activeElement) scrollToBox();
  }, changes);
}

/** Inserts a tab, or indents the selected lines. */
function indent(input: HTMLTextAreaElement): void {
  const { value, selectionStart: start, selectionEnd: end } = input;
  if (start === end) return insertText('\t');
  const lineStart = value.slice(0, start).lastIndexOf('\n') + 1;
  input.setSelectionRange(lineStart, end);
  insertText(value.slice(lineStart, end).replaceAll(/^(?=.)/gm, '\t'));
}

/** Removes a tab, or up to four spaces, from the start of the cursor's line or of the selected lines. */
function outdent(input: HTMLTextAreaElement): void {
  const { value, selectionStart: start, selectionEnd: end } = input;
  const lineStart = value.slice(0, start).lastIndexOf('\n') + 1;
  // A selection that ends at the start of a line doesn't include that line.
  const lineEnd = `${value}\n`.indexOf('\n', Math.max(start, end - 1));
  const lines = value.slice(lineStart, lineEnd);
  const outdented = lines.replaceAll(/^(?:\t| {1,4})/gm, '');
  if (outdented === lines) return;

  input.setSelectionRange(lineStart, lineEnd);
  insertText(outdented);
  const newEnd = Math.max(lineStart, end - (lines.length - outdented.length));
  input.setSelectionRange(start === end ? newEnd : lineStart, newEnd);
}

interface ReplyBoxProps {
  readonly host: ReplyHost;
  readonly stances: readonly Stance[];
}

export function ReplyBox({ host, stances }: ReplyBoxProps): JSX.Element {
  const [wantsToObject, setWantsToObject] = useState(false);
  // The proposal may be decided while the user writes.
  const isObjecting = wantsToObject && stances.includes('object');
  const [isSending, setSending] = useState(false);
  const [problem, setProblem] = useState('');
  const [notice, setNotice] = useState<string | undefined>(undefined);
  const [isInCode, setInCode] = useState(false);
  /** Set by Escape, so that the next Tab leaves the box even in a code block. */
  const isLeaving = useRef(false);
  const mentions = useMentionList(findReplyBox, host.listUsers);

  useLayoutEffect(() => {
    const input = findReplyBox();
    void host.loadDraft().then(({ text, cursor }) => {
      if (input === null || text === '') return;
      // The user may have started typing while the draft was loading.
      const hasTyped = input.value !== '';
      input.value = text + input.value;
      if (hasTyped) host.saveDraft(input.value);
      else if (cursor !== undefined) input.setSelectionRange(cursor, cursor);
    });
  }, []);

  useStayInView([host, problem, notice]);

  async function send(
    input: HTMLTextAreaElement | null,
    stance: Stance | undefined = isObjecting ? 'object' : undefined,
  ): Promise<void> {
    const text = input?.value ?? '';
    const lengthProblem = describeLongReply(text.trim());
    if (input === null || isSending || (text.trim() === '' && stance === undefined)) return;
    setProblem(lengthProblem ?? '');
    if (lengthProblem !== undefined) return;

    setSending(true);
    try {
      setNotice(await host.send(text, stance));
      setWantsToObject(false);
      // Keep what the user has typed since.
      if (input.value.startsWith(text)) input.setRangeText('', 0, text.length);
      host.saveDraft(input.value);
    } catch (error) {
      setProblem(getErrorMessage(error));
    }
    setSending(false);
  }

  const canIndent = (input: HTMLTextAreaElement): boolean =>
    isInCodeBlock({ text: input.value, cursor: input.selectionStart });

  function onKeyDown(event: KeyboardEvent & { readonly currentTarget: HTMLTextAreaElement }): void {
    // An input method uses Enter and the arrows to choose its characters.
    if (event.isComposing) return;
    const { key, currentTarget: input } = event;
    const isSendKey = key === 'Enter' && (event.ctrlKey || event.metaKey);
    const hasModifier = event.ctrlKey || event.metaKey || event.altKey;
    const isIndenting = key === 'Tab' && !hasModifier && !isLeaving.current && canIndent(input);
    if (key !== 'Shift') isLeaving.current = key === 'Escape';

    if (isSendKey && mentions.isUnfinished) mentions.handleKey('Enter');
    else if (isSendKey) void send(input);
    else if (isIndenting && event.shiftKey) outdent(input);
    else if (isIndenting) indent(input);
    else if (hasModifier || event.shiftKey || !mentions.handleKey(key)) return;
    event.preventDefault();
    event.stopPropagation();
  }

  function onMove({ currentTarget: input }: { readonly currentTarget: HTMLTextAreaElement }): void {
    mentions.update();
    setInCode(canIndent(input));
  }

  function onInput(event: { readonly currentTarget: HTMLTextAreaElement }): void {
    setProblem(describeLongReply(event.currentTarget.value.trim()) ?? '');
    setNotice(undefined);
    host.saveDraft(event.currentTarget.value);
    onMove(event);
  }

  const sendByButton = (): void => {
    focusReplyBox();
    void send(findReplyBox());
  };

  function setObjecting(isOn: boolean): void {
    setWantsToObject(isOn);
    focusReplyBox();
  }

  const stanceButtons = stances.map((stance) => (
    <button
      key={stance}
      type="button"
      class="secondary"
      data-stance={stance}
      onClick={() => (stance === 'object' ? setObjecting(true) : void send(findReplyBox(), stance))}
    >
      {STANCE_TITLES[stance]}
    </button>
  ));
  const cancelButton = (
    <button type="button" class="secondary" onClick={() => setObjecting(false)}>
      Cancel
    </button>
  );
  const sendTitle = isObjecting ? 'Send Objection' : 'Reply';

  return (
    <div class="reply-box">
      <textarea
        aria-label={isObjecting ? 'Your objection' : 'Your reply'}
        placeholder={isObjecting ? 'Say why you object' : 'Write a reply'}
        rows={3}
        dir="auto"
        aria-describedby="reply-hint"
        aria-autocomplete="list"
        aria-controls="mention-list"
        aria-activedescendant={mentions.activeId}
        onKeyDown={onKeyDown}
        onInput={onInput}
        onKeyUp={onMove}
        onClick={onMove}
        onBlur={onMove}
      />
      {mentions.list}
      <p role="alert">{problem}</p>
      <div class="footer">
        <span id="reply-hint">
          Markdown ·{' '}
          <span class="keys">
            {isInCode ? 'Tab indents; Esc, then Tab leaves' : `@ to mention · ${SEND_KEY} to send`} ·{' '}
          </span>
          Everyone who can read the entry sees it
        </span>
        <span class="send-buttons">
          <button type="button" class="primary" disabled={isSending} onClick={sendByButton}>
            {isSending ? 'Sending…' : sendTitle}
          </button>
          {isObjecting ? cancelButton : stanceButtons}
        </span>
      </div>
      <p role="status">{notice}</p>
    </div>
  );
}
