/** The box in which a user writes a reply. It needs only a DOM: its host sends the text, keeps it and styles the box. */

import { MentionList } from './mention-list';

export interface ReplyBoxHost {
  /** Answer with `markSent` or `showProblem`. */
  readonly send: (text: string) => void;
  readonly saveDraft: (text: string) => void;
  /** Answer with `setUsers`. */
  readonly requestUsers: () => void;
}

const SEND_KEY = /Mac|iPhone|iPad/.test(navigator.userAgent) ? '⌘Enter' : 'Ctrl+Enter';
const HINT = `Markdown · @ to mention · ${SEND_KEY} to send · Everyone who can read the entry sees it`;

const create = <Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  properties: Partial<HTMLElementTagNameMap[Tag]>,
): HTMLElementTagNameMap[Tag] => Object.assign(document.createElement(tag), properties);

export class ReplyBox {
  readonly element = create('div', { className: 'reply-box' });
  readonly input = create('textarea', { ariaLabel: 'Your reply', placeholder: 'Write a reply', rows: 3, dir: 'auto' });
  private readonly button = create('button', { type: 'button', textContent: 'Reply' });
  private readonly problem = create('p', { className: 'problem', role: 'alert' });
  private readonly mentions: MentionList;
  private isSending = false;

  constructor(private readonly host: ReplyBoxHost) {
    const { input, button } = this;
    this.mentions = new MentionList(input, host.requestUsers);
    const footer = create('div', { className: 'footer' });
    footer.append(create('span', { id: 'reply-hint', className: 'muted', textContent: HINT }), button);
    input.setAttribute('aria-describedby', 'reply-hint');
    this.element.append(input, this.mentions.element, this.problem, footer);

    input.addEventListener('input', () => {
      this.problem.textContent = '';
      host.saveDraft(input.value);
    });
    input.addEventListener('keydown', (event) => this.handleKey(event));
    button.addEventListener('click', () => {
      input.focus();
      this.send();
    });
  }

  setUsers(users: readonly string[]): void {
    this.mentions.setUsers(users);
  }

  /** Puts an earlier text before what the user has typed while it was loading. */
  restoreDraft(text: string): void {
    const { input } = this;
    if (text === '') return;
    const hasTyped = input.value !== '';
    input.value = text + input.value;
    if (hasTyped) this.host.saveDraft(input.value);
  }

  /** Removes the sent text, and keeps what the user has typed since. */
  markSent(text: string): void {
    const { input } = this;
    this.setSending(false);
    if (input.value.startsWith(text)) input.setRangeText('', 0, text.length);
    this.host.saveDraft(input.value);
  }

  showProblem(problem: string): void {
    this.setSending(false);
    this.problem.textContent = problem;
    this.element.scrollIntoView({ block: 'nearest' });
  }

  private handleKey(event: KeyboardEvent): void {
    // An input method uses Enter and the arrows to choose its characters.
    if (event.isComposing) return;
    const isSendKey = event.key === 'Enter' && (event.ctrlKey || event.metaKey);
    const hasModifier = event.ctrlKey || event.metaKey || event.altKey || event.shiftKey;

    if (isSendKey && this.mentions.isUnfinished) this.mentions.handleKey('Enter');
    else if (isSendKey) this.send();
    else if (hasModifier || !this.mentions.handleKey(event.key)) return;
    event.preventDefault();
    event.stopPropagation();
  }

  private send(): void {
    if (this.isSending || this.input.value.trim() === '') return;
    this.problem.textContent = '';
    this.setSending(true);
    this.host.send(this.input.value);
  }

  private setSending(isSending: boolean): void {
    this.isSending = isSending;
    this.button.disabled = isSending;
    this.button.textContent = isSending ? 'Sending…' : 'Reply';
  }
}
