/**
 * Asks for a title, and keeps the input box open until the next prompt or a document appears. Keys that are typed in
 * between would otherwise be lost, or overwrite the code that is selected.
 */

import * as vscode from 'vscode';
import { isPlaceholder } from '../../core/model/context-files/fields';
import { EarlyText, type TakeEarlyText } from '../common/early-text';
import { type ListNames, MentionHints } from '../common/mention-hints';
import { setContext } from '../common/vscode-helpers';
import type { SavedEntry } from './saved-entry';

export class EarlyTyping {
  private readonly inputBox = vscode.window.createInputBox();
  private closed: Promise<unknown> | undefined;
  private typedText: Promise<string> | undefined;
  /** Everything that is typed into the box until a title is accepted. */
  private readonly firstText: EarlyText;
  /** The accepted title, as far as the box shows it. */
  private title: string | undefined;
  /** A title from an earlier attempt starts out selected, so that typing replaces it. */
  private isTitleSelected: boolean;
  /** Whether the user has closed the box while it was waiting. */
  isCanceled = false;

  constructor(
    placeholder: string,
    private readonly saved?: SavedEntry,
    takeEarlyText?: TakeEarlyText,
  ) {
    Object.assign(this.inputBox, { placeholder, busy: true, ignoreFocusOut: true, value: saved?.title.value ?? '' });
    this.isTitleSelected = this.inputBox.value !== '';
    this.inputBox.onDidChangeValue(() => {
      if (this.title === undefined) this.isTitleSelected = false;
      this.save();
    });
    this.inputBox.onDidHide(() => {
      this.isCanceled = true;
      setContext('ctxHub.isTypingTitle', false);
    });
    this.show();
    this.firstText = new EarlyText(this.inputBox, takeEarlyText, (text) => {
      if (saved !== undefined) saved.title.value = text;
    });
  }

  private show(): void {
    const { inputBox } = this;
    this.isCanceled = false;
    // The window reports the last keys before it reports that the box is closed.
    this.closed = new Promise((resolve) => inputBox.onDidHide(resolve));
    // VS Code would select the whole text.
    if (this.title !== undefined) inputBox.valueSelection = [inputBox.value.length, inputBox.value.length];
    // This binds Tab to accept the title. By default, Tab would move the focus, and the next words would be lost.
    setContext('ctxHub.isTypingTitle', true);
    inputBox.show();
  }

  /** Asks a question in place of the box. It may appear in the middle of a sentence, so it keeps what is typed into it. */
  async pick<Item extends vscode.QuickPickItem>(
    items: readonly Item[],
    { title, placeHolder }: vscode.QuickPickOptions,
  ): Promise<Item | undefined> {
    const quickPick = vscode.window.createQuickPick<Item>();
    Object.assign(quickPick, { title, placeholder: placeHolder, ignoreFocusOut: true });
    quickPick.items = items.map((item) => ({ ...item, alwaysShow: true }));
    const picked = await new Promise<Item | undefined>((resolve) => {
      quickPick.onDidAccept(() => resolve(quickPick.selectedItems[0]));
      quickPick.onDidHide(() => resolve(undefined));
      quickPick.show();
    });

    // Keep what was typed into the list, unless it only served to filter the items.
    const isFilter =
      this.inputBox.value === (this.title ?? '') && items.some(({ label }) => label.includes(quickPick.value));
    if (!isFilter) this.inputBox.value += quickPick.value;
    this.save();

    if (picked !== undefined) this.show();
    quickPick.dispose();
    return picked;
  }

  /**
   * The box stays open afterward, since the user may type on.
   * @returns undefined if the user canceled
   */
  askTitle(heading: string, listNames: ListNames, isFirstOfTwo = false): Promise<string | undefined> {
    const { inputBox } = this;
    Object.assign(inputBox, { title: heading, prompt: 'Enter a title', busy: false });
    if (isFirstOfTwo) Object.assign(inputBox, { step: 1, totalSteps: 2 });
    return new Promise((resolve) => {
      inputBox.onDidHide(() => resolve(undefined));
      inputBox.onDidChangeValue(() => (inputBox.validationMessage = undefined));
      const mentions = new MentionHints(inputBox, listNames);
      inputBox.onDidAccept(() => {
        if (!inputBox.busy && !mentions.complete()) this.acceptTitle(resolve);
      });
    });
  }

  private acceptTitle(resolve: (title: string) => void): void {
    const { inputBox, firstText } = this;
    const title = firstText.read().trim();
    if (isPlaceholder(title)) {
      inputBox.validationMessage = 'Enter a descriptive title.';
      return;
    }
    firstText.close();
    this.title = inputBox.value;
    Object.assign(inputBox, { busy: true, prompt: 'One moment. You can keep typing.' });
    resolve(title);
  }

  /** @returns what was typed, apart from the title */
  readonly stop = (): Promise<string> => (this.typedText ??= this.close());

  private async close(): Promise<string> {
    this.inputBox.hide();
    await this.closed;
    await this.firstText.arrived;
    this.firstText.close();
    const text = this.readLaterText();
    this.inputBox.dispose();
    return text;
  }

  private save(): void {
    if (this.saved === undefined || this.title === undefined) return;
    if (this.readLaterText() !== '') this.saved.reason.value = this.readLaterText();
  }

  /** Returns what was typed after the title was accepted, or all of the text if no title was accepted. */
  private readLaterText(): string {
    const { title } = this;
    if (title === undefined) return this.firstText.read();
    const { value } = this.inputBox;
    // Find the inserted text by comparing with the title, because the cursor may have been inside the title.
    let start = 0;
    while (start < title.length && value[start] === title[start]) start++;
    const end = start + Math.max(0, value.length - title.length);
    const hasTitle = value.slice(0, start) + value.slice(end) === title;
    return this.isTitleSelected && !hasTitle ? value : value.slice(start, end);
  }
}
