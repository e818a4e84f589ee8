/**
 * Carries "early text" from one prompt to the next. That is what a fast typist enters after answering a prompt, but
 * before the next one has opened.
 */

import * as vscode from 'vscode';

/**
 * How long typing must pause before code changes the text. Changing it sooner would overwrite a key that is on its way
 * from the window.
 */
export const TYPING_PAUSE_MS = 300;

/** Closes the previous prompt, and returns what was typed into it after it was answered. */
export type TakeEarlyText = () => Promise<string>;

/** The text of an input box, with the early text in front of it, even before the box displays that. */
export class EarlyText {
  readonly arrived: Promise<void> | undefined;
  private unshownText = '';
  private isEdited = false;
  private pauseTimer: NodeJS.Timeout | undefined;
  private readonly listener: vscode.Disposable;

  /** Create it once the box is open. */
  constructor(
    private readonly inputBox: vscode.InputBox,
    take: TakeEarlyText | undefined,
    private readonly onChange: (text: string) => void,
  ) {
    this.listener = inputBox.onDidChangeValue(() => {
      this.isEdited = true;
      this.changed();
    });
    this.arrived = take?.().then((text) => {
      this.unshownText = text;
      this.changed();
    });
  }

  read(): string {
    // The box's first text starts out selected, so any typing replaces it.
    const isReplaced = !this.isEdited && this.unshownText !== '';
    return this.unshownText + (isReplaced ? '' : this.inputBox.value);
  }

  /** Leaves the box alone from now on. */
  close(): void {
    clearTimeout(this.pauseTimer);
    this.listener.dispose();
  }

  private changed(): void {
    this.onChange(this.read());
    clearTimeout(this.pauseTimer);
    this.pauseTimer = setTimeout(() => this.show(), TYPING_PAUSE_MS);
  }

  private show(): void {
    if (this.unshownText === '') return;
    const text = this.read();
    this.unshownText = '';
    this.inputBox.value = text;
    this.inputBox.valueSelection = [text.length, text.length];
  }
}

/** Whether the text answers the list's question instead of filtering the list. */
function matchesNoItem(text: string, items: readonly vscode.QuickPickItem[]): boolean {
  const filter = text.trim().toLowerCase();
  const choices = items.filter(({ kind }) => kind !== vscode.QuickPickItemKind.Separator);
  return !choices.some(({ label }) => label.toLowerCase().includes(filter));
}

/**
 * Shows a list that stays open until the next prompt replaces it. If it closed first, the next keys would go to the
 * editor, and overwrite the code that is selected.
 * @param items those with `alwaysShow` can be chosen for a text that matches none, which then is part of the early text
 * @param next gets the item. It either opens a prompt and takes the early text, or takes that at once to close the list.
 * @returns undefined if the user canceled
 */
export async function pickAndContinue<Item extends vscode.QuickPickItem>(
  items: readonly Item[],
  labels: Readonly<Record<'title' | 'placeholder', string>>,
  next: (item: Item, takeEarlyText: TakeEarlyText) => unknown,
): Promise<unknown> {
  const quickPick = vscode.window.createQuickPick<Item>();
  // Stay open without the focus, because a page that is still loading takes it.
  Object.assign(quickPick, labels, { items, ignoreFocusOut: true });

  // The window reports the last keys before it reports that the list is closed.
  const closed = new Promise<undefined>((resolve) => quickPick.onDidHide(() => resolve(undefined)));
  const accepted = new Promise<{ readonly item: Item; readonly filter: string }>((resolve) =>
    quickPick.onDidAccept(() => {
      const [item] = quickPick.selectedItems;
      if (item === undefined) return;
      const isTypedTitle = item.alwaysShow === true && matchesNoItem(quickPick.value, [item]);
      resolve({ item, filter: isTypedTitle ? '' : quickPick.value });
    }),
  );
  quickPick.onDidChangeValue((text) => {
    quickPick.title = matchesNoItem(text, items) ? `${labels.title}: Choose a Type for This Title` : labels.title;
  });

  quickPick.show();
  try {
    const answer = await Promise.race([accepted, closed]);
    if (answer === undefined) return undefined;
    return await next(answer.item, async () => {
      quickPick.hide();
      await closed;
      return quickPick.value.slice(answer.filter.length);
    });
  } finally {
    quickPick.dispose();
  }
}
