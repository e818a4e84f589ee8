/** The names that match the mention at a text area's cursor. The focus stays in the text area. */

import { findMentionAtCursor, replaceMention, type TypedText } from '../../model/entry/mention-typing';
import { completeMention } from '../../model/entry/mentions';

const MAX_LISTED_NAMES = 8;

export class MentionList {
  readonly element = document.createElement('ul');
  private users: readonly string[] = [];
  private typed: string | undefined;
  private matches: readonly string[] = [];
  private selectedIndex = 0;

  /** @param onStart is called when the user starts a mention */
  constructor(
    private readonly input: HTMLTextAreaElement,
    private readonly onStart: () => void,
  ) {
    Object.assign(this.element, { id: 'mention-list', role: 'listbox', ariaLabel: 'Matching users', hidden: true });
    input.setAttribute('aria-autocomplete', 'list');
    input.setAttribute('aria-controls', this.element.id);
    for (const type of ['input', 'keyup', 'click']) input.addEventListener(type, () => this.update());
    input.addEventListener('blur', () => this.show([]));
  }

  /** Whether names are listed, and the mention isn't one of them yet. */
  get isUnfinished(): boolean {
    return this.matches.length > 0 && !this.matches.includes(this.typed ?? '');
  }

  setUsers(users: readonly string[]): void {
    // The names may arrive again after the user has moved in the list, or has closed it.
    if (users.join() === this.users.join()) return;
    this.users = users;
    if (document.activeElement === this.input) this.showMatches();
  }

  /** @returns whether the key was meant for the list */
  handleKey(key: string): boolean {
    this.update();
    const { length } = this.matches;
    if (length === 0) return false;

    if (key === 'ArrowDown') this.show(this.matches, (this.selectedIndex + 1) % length);
    else if (key === 'ArrowUp') this.show(this.matches, (this.selectedIndex + length - 1) % length);
    else if (key === 'Escape') this.show([]);
    else if (key === 'Enter' || key === 'Tab') this.insert(this.matches[this.selectedIndex] ?? '');
    else return false;
    return true;
  }

  private get text(): TypedText {
    return { text: this.input.value, cursor: this.input.selectionEnd };
  }

  private update(): void {
    const typed = findMentionAtCursor(this.text);
    if (typed === this.typed) return;
    if (this.typed === undefined) this.onStart();
    this.typed = typed;
    this.showMatches();
  }

  private showMatches(): void {
    const matches = this.typed === undefined ? [] : completeMention(this.typed, this.users).slice(0, MAX_LISTED_NAMES);
    const exactIndex = matches.indexOf(this.typed ?? '');
    const isFinished = matches.length === 1 && exactIndex === 0;
    this.show(isFinished ? [] : matches, Math.max(0, exactIndex));
  }

  private show(matches: readonly string[], selectedIndex = 0): void {
    this.matches = matches;
    this.selectedIndex = selectedIndex;
    this.element.replaceChildren(...matches.map((name, index) => this.createOption(name, index)));
    this.element.hidden = matches.length === 0;
    if (matches.length === 0) return this.input.removeAttribute('aria-activedescendant');
    this.input.setAttribute('aria-activedescendant', `mention-${selectedIndex}`);
    this.element.scrollIntoView({ block: 'nearest' });
  }

  private createOption(name: string, index: number): HTMLElement {
    const option = document.createElement('li');
    const ariaSelected = String(index === this.selectedIndex);
    Object.assign(option, { id: `mention-${index}`, role: 'option', ariaSelected, textContent: `@${name}` });
    option.addEventListener('mousedown', (event) => {
      event.preventDefault();
      this.insert(name);
    });
    return option;
  }

  private insert(name: string): void {
    const { start, end, text } = replaceMention(this.text, name);
    this.input.setSelectionRange(start, end);
    // oxlint-disable-next-line typescript/no-deprecated -- This is the only way to insert text that Undo can reverse.
    document.execCommand('insertText', false, text);
    this.show([]);
  }
}
