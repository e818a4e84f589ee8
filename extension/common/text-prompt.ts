/** A prompt for one line of text, which keeps what the user has typed until the caller has stored it. */

import * as vscode from 'vscode';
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

interface PromptOptions {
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
  /** Called once the prompt is open. It returns the start of the text, if that was typed into the previous prompt. */
  readonly takeEarlyText?: (() => Promise<string>) | undefined;
}

export interface PromptAnswer {
  readonly text: string;
  /** Undefined if the user pressed Enter. */
  readonly button?: vscode.QuickInputButton;
}

/** Setting the text would overwrite a key that is on its way from the window, so that waits for a pause. */
export const TYPING_PAUSE_MS = 300;
const MAX_PROMPT_LENGTH = 400;

const shiftEnterEmitter = new vscode.EventEmitter<void>();

/** A prompt doesn't report keys, so a keybinding runs this. */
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

  let earlyText = '';
  let isEdited = false;
  let pauseTimer: NodeJS.Timeout | undefined;
  // The saved text starts out selected, so any typing replaces it.
  const readText = (): string => earlyText + (isEdited || earlyText === '' ? inputBox.value : '');
  const showEarlyText = (): void => {
    if (earlyText === '') return;
    const text = readText();
    earlyText = '';
    inputBox.value = text;
    inputBox.valueSelection = [text.length, text.length];
  };
  const saveText = (): void => {
    saved.value = readText();
    clearTimeout(pauseTimer);
    pauseTimer = setTimeout(showEarlyText, TYPING_PAUSE_MS);
  };

  setContext('ctxHub.takesShiftEnter', shiftEnterButton !== undefined);
  inputBox.show();
  const earlyTextArrived = takeEarlyText?.().then((text) => {
    earlyText = text;
    saveText();
  });
  const listeners: vscode.Disposable[] = [];
  const answer = new Promise<PromptAnswer | undefined>((resolve) => {
    const press = async (button: vscode.QuickInputButton): Promise<void> => {
      await earlyTextArrived;
      resolve({ text: readText().trim(), button });
    };
    inputBox.onDidChangeValue(() => {
      isEdited = true;
      inputBox.validationMessage = undefined;
      saveText();
    });
    inputBox.onDidAccept(async () => {
      await earlyTextArrived;
      const text = readText().trim();
      inputBox.validationMessage = validate?.(text);
      if (inputBox.validationMessage === undefined) resolve({ text });
    });
    inputBox.onDidTriggerButton(press);
    if (shiftEnterButton !== undefined) listeners.push(shiftEnterEmitter.event(() => press(shiftEnterButton)));
    inputBox.onDidHide(() => resolve(undefined));
  });
  try {
    return await answer;
  } finally {
    await earlyTextArrived;
    clearTimeout(pauseTimer);
    setContext('ctxHub.takesShiftEnter', false);
    vscode.Disposable.from(inputBox, ...listeners).dispose();
  }
}
