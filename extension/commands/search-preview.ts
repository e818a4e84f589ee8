/** Shows search results in the editor while the search stays open. */

import * as vscode from 'vscode';
import { findTab } from '../feed/entry-uri';
import type { HitItem } from './search-items';

/** Debounces the preview, so that typing or holding down an arrow key doesn't open every result. */
const PREVIEW_DELAY_MS = 300;

/** Previews the highlighted result, and returns to the previous editor if the user cancels. */
export class Preview {
  private timer: NodeJS.Timeout | undefined;
  private openedUri: vscode.Uri | undefined;
  private pendingPreview: Promise<void> | undefined;
  private readonly editor = vscode.window.activeTextEditor;
  private readonly selection = this.editor?.selection;

  schedule({ uri, show }: HitItem): void {
    clearTimeout(this.timer);
    if (uri === undefined) return;
    this.timer = setTimeout(() => {
      // If the result was already open before the preview, leave it open afterward.
      if (findTab(uri) === undefined) this.openedUri = uri;
      this.pendingPreview = show(true);
    }, PREVIEW_DELAY_MS);
  }

  async close(chosen: HitItem | undefined): Promise<void> {
    clearTimeout(this.timer);
    await this.pendingPreview;
    const tab =
      this.openedUri?.toString() === chosen?.uri?.toString() ? undefined : this.openedUri && findTab(this.openedUri);
    if (tab?.isPreview === true) await vscode.window.tabGroups.close(tab);
    if (chosen !== undefined) await chosen.show(false);
    else if (this.pendingPreview !== undefined) await this.restoreEditor();
  }

  /** A preview can replace the editor's tab or move its cursor. */
  private async restoreEditor(): Promise<void> {
    const { editor, selection } = this;
    if (editor === undefined || selection === undefined) return;
    await vscode.window.showTextDocument(editor.document.uri, { selection, preview: true });
  }
}
