/** Shows a search's progress and warnings above its input box. */

import * as vscode from 'vscode';
import { toMessageText } from '../../common/safe-text';
import { DISMISS_ACTION, showWarning } from '../../common/vscode-helpers';
import type { CatalogListeners } from '../../project/project';
import type { HitItem } from './search-items';

/** Progress is shown after every this many guides, because each change of the title is a request to the window. */
const PROGRESS_STEP = 25;

export class SearchStatus implements CatalogListeners {
  private readonly warnings = new Set<string>();
  private notices: readonly string[] = [];

  constructor(private readonly pick: vscode.QuickPick<HitItem>) {
    pick.onDidTriggerButton(() => {
      for (const message of this.messages) void showWarning(message, DISMISS_ACTION);
    });
  }

  readonly onProgress = (done: number, total: number): void => {
    if (done === total) this.pick.title = undefined;
    else if (done % PROGRESS_STEP === 0) this.pick.title = `Indexing guides: ${done} of ${total}`;
  };

  readonly onWarning = (message: string): void => {
    this.warnings.add(message);
    this.updateButton();
  };

  /** Unlike the warnings about a project's files, these apply only to the current query. */
  setNotices(notices: readonly string[]): void {
    this.notices = notices;
    this.updateButton();
  }

  private get messages(): string[] {
    return [...new Set([...this.notices, ...this.warnings])];
  }

  private updateButton(): void {
    const tooltip = this.messages.map((message) => toMessageText(message)).join('\n');
    if (tooltip !== (this.pick.buttons[0]?.tooltip ?? ''))
      this.pick.buttons = tooltip === '' ? [] : [{ iconPath: new vscode.ThemeIcon('warning'), tooltip }];
  }
}
