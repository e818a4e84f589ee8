/** A prompt for one line of text, which keeps what the user has typed until the caller has stored it. */

import * as vscode from 'vscode';
import { EarlyText, type TakeEarlyText } from './early-text';
import { type ListNames, MentionHints } from './mention-hints';
import { toMessageText } from './safe-text';
import { setContext } from './vscode-helpers';

/** Unfinished text. It outlasts a canceled prompt, a failure and the window. */
export class SavedText {
  constructor(
    private readonly state: vscode.Memento,
    private readonly key: string,
  ) {}

  get value(): string {
    return this.state.get(this.key, '');
  }

  set value(text: string) {
    void this.state.update(this.key, text === '' ? undefined : text);
  }
}

export interface PromptOptions {
  readonly title: string;
  readonly prompt: string;
  readonly placeholder?: string | undefined;
  readonly step?: number | undefined;
  readonly buttons?: readonly vscode.QuickInputButton[];
  /** The one among the buttons that Shift+Enter presses. */
  readonly shiftEnterButton?: vscode.QuickInputButton;
  readonly saved: SavedText;
  /** @returns the problem that keeps a text from being accepted */
  readonly validate?: (text: string) => string | undefined;
  /** Gets the "early text": what the user typed after answering the previous prompt, but before this one opened. */
  readonly takeEarlyText?: TakeEarlyText | undefined;
  /** Set if the text can mention users. The names that match are then listed, and Enter completes one. */
  readonly listNames?: ListNames | undefined;
}

export interface PromptAnswer {
  readonly text: string;
  /** Undefined if the user pressed Enter. */
  readonly button?: vscode.QuickInputButton;
}

const MAX_PROMPT_LENGTH = 400;

const shiftEnterEmitter = new vscode.EventEmitter<void>();

/** Tells the open prompt that Shift+Enter was pressed. A keybinding runs this, because a prompt doesn't report keys. */
export const pressShiftEnter = (): void => shiftEnterEmitter.fire();

/** @returns undefined if the user canceled */
export async function askText(options: PromptOptions): Promise<PromptAnswer | undefined> {
  const { title, prompt, placeholder, step, buttons = [], shiftEnterButton, saved, validate, takeEarlyText } = options;
  const inputBox = vscode.window.createInputBox();
  inputBox.title = title;
  inputBox.prompt = toMessageText(prompt, MAX_PROMPT_LENGTH);
  inputBox.placeholder = placeholder;
  inputBox.step = step;
  inputBox.totalSteps = step;
  inputBox.buttons = buttons;
  inputBox.value = saved.value;
  inputBox.ignoreFocusOut = true;

  setContext('ctxHub.takesShiftEnter', shiftEnterButton !== undefined);
  inputBox.show();
  // Read the input through `text`, which puts the early text in front. That is complete once `text.arrived` resolves.
  const text = new EarlyText(inputBox, takeEarlyText, (value) => (saved.value = value));
  const listeners: vscode.Disposable[] = [];
  const answer = new Promise<PromptAnswer | undefined>((resolve) => {
    const press = async (button: vscode.QuickInputButton): Promise<void> => {
      await text.arrived;
      resolve({ text: text.read().trim(), button });
    };
    inputBox.onDidChangeValue(() => (inputBox.validationMessage = undefined));
    const mentions = options.listNames && new MentionHints(inputBox, options.listNames);
    inputBox.onDidAccept(async () => {
      await text.arrived;
      await mentions?.shown;
      if (mentions?.complete() === true) {
        saved.value = text.read();
        return;
      }
      const value = text.read().trim();
      inputBox.validationMessage = validate?.(value);
      if (inputBox.validationMessage === undefined) resolve({ text: value });
    });
    inputBox.onDidTriggerButton(press);
    if (shiftEnterButton !== undefined) listeners.push(shiftEnterEmitter.event(() => press(shiftEnterButton)));
    inputBox.onDidHide(() => resolve(undefined));
  });
  try {
    return await answer;
  } finally {
    await text.arrived;
    text.close();
    setContext('ctxHub.takesShiftEnter', false);
    vscode.Disposable.from(inputBox, ...listeners).dispose();
  }
}
