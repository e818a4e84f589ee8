/** The title and the reason that the user has typed for a new entry, until a file has them. */

import type * as vscode from 'vscode';
import { SavedText } from '../common/text-prompt';

export class SavedEntry {
  readonly title: SavedText;
  readonly reason: SavedText;

  /** @param name tells it from other unfinished entries, such as those of another type */
  constructor(state: vscode.Memento, name: string) {
    this.title = new SavedText(state, `title.${name}`);
    this.reason = new SavedText(state, `reason.${name}`);
  }

  clear(): void {
    this.title.value = '';
    this.reason.value = '';
  }
}
