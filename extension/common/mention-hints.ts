/** Lists the names that match a mention below an input box, which has no completion of its own. */

import * as vscode from 'vscode';
import { abbreviateList } from '../../core/base/units';
import { findMentionAtCursor, replaceMention, type TypedText } from '../../core/model/entry/mention-typing';
import { completeMention } from '../../core/model/entry/mentions';

/** Lists the users that a text can mention. It must not reject. */
export type ListNames = () => Promise<readonly string[]>;

const MAX_LISTED_NAMES = 8;

/** Finds the end of the last change. That is where the cursor is, which the box doesn't report. */
function findCursor(text: string, previousText: string): number {
  const maxLength = Math.min(text.length, previousText.length);
  let unchangedLength = 0;
  while (unchangedLength < maxLength && text.at(-1 - unchangedLength) === previousText.at(-1 - unchangedLength)) {
    unchangedLength++;
  }
  return text.length - unchangedLength;
}

function formatHint(names: readonly string[], completedName: string | undefined): string {
  const mentions = names.map((name) => `@${name}`);
  const list = `Matching users: ${abbreviateList(mentions, MAX_LISTED_NAMES).join(', ')}`;
  return completedName === undefined ? list : `${list}. Press Enter to complete @${completedName}.`;
}

/** The hint is the box's validation message, so the caller must clear that on each change. */
export class MentionHints {
  /** Resolves once the hint for the current text is shown, if there is one. */
  shown: Promise<void> = Promise.resolve();
  private previousText: string;
  private unfinished: (TypedText & { readonly name: string }) | undefined;

  constructor(
    private readonly inputBox: vscode.InputBox,
    private readonly listNames: ListNames,
  ) {
    this.previousText = inputBox.value;
    inputBox.onDidChangeValue((text) => (this.shown = this.update(text)));
  }

  /** @returns whether there was an unfinished mention to complete */
  complete(): boolean {
    const { inputBox, unfinished } = this;
    this.unfinished = undefined;
    if (unfinished === undefined || !inputBox.value.endsWith(unfinished.text)) return false;

    // Text from the previous prompt may have been put in front since.
    const { value } = inputBox;
    const cursor = value.length - unfinished.text.length + unfinished.cursor;
    const { start, end, text } = replaceMention({ text: value, cursor }, unfinished.name);
    this.previousText = value.slice(0, start) + text + value.slice(end);
    inputBox.value = this.previousText;
    inputBox.valueSelection = [start + text.length, start + text.length];
    inputBox.validationMessage = undefined;
    return true;
  }

  private async update(text: string): Promise<void> {
    const { inputBox } = this;
    const cursor = findCursor(text, this.previousText);
    const typed = findMentionAtCursor({ text, cursor });
    this.previousText = text;
    this.unfinished = undefined;
    if (typed === undefined) return;

    const names = completeMention(typed, await this.listNames());
    // The user may have typed on, or pressed Enter and got an error, while the hub was asked.
    if (names.length === 0 || inputBox.value !== text || inputBox.validationMessage !== undefined) return;
    const name = names.includes(typed) ? undefined : names[0];
    if (name !== undefined) this.unfinished = { text, cursor, name };
    inputBox.validationMessage = { message: formatHint(names, name), severity: vscode.InputBoxValidationSeverity.Info };
  }
}
