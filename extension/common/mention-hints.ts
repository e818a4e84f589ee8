/** Lists the names that match a mention below an input box, which can't complete text. */

import * as vscode from 'vscode';
import { abbreviateList } from '../../core/base/units';
import { completeMention, findTypedMention } from '../../core/model/entry/mentions';

/** Lists the users that a text can mention. It must not reject. */
export type ListNames = () => Promise<readonly string[]>;

const MAX_LISTED_NAMES = 8;

/** Returns the text up to the end of the last change. That is where the cursor is, which the box doesn't report. */
function getTextBeforeCursor(text: string, previousText: string): string {
  const maxLength = Math.min(text.length, previousText.length);
  let unchangedLength = 0;
  while (unchangedLength < maxLength && text.at(-1 - unchangedLength) === previousText.at(-1 - unchangedLength)) {
    unchangedLength++;
  }
  return text.slice(0, text.length - unchangedLength);
}

function formatHint(names: readonly string[]): string {
  const mentions = names.map((name) => `@${name}`);
  return `Matching users: ${abbreviateList(mentions, MAX_LISTED_NAMES).join(', ')}`;
}

/** The hint is the box's validation message, so the caller must clear that on each change. */
export function showMentionHints(inputBox: vscode.InputBox, listNames: ListNames): void {
  let previousText = inputBox.value;
  inputBox.onDidChangeValue(async (text) => {
    const typed = findTypedMention(getTextBeforeCursor(text, previousText));
    previousText = text;
    if (typed === undefined) return;

    const names = completeMention(typed, await listNames());
    // The user may have typed on, or pressed Enter and got an error, while the hub was asked.
    if (names.length === 0 || inputBox.value !== text || inputBox.validationMessage !== undefined) return;
    inputBox.validationMessage = { message: formatHint(names), severity: vscode.InputBoxValidationSeverity.Info };
  });
}
