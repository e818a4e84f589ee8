/** Shows search results in the editor while the search stays open. */

import * as vscode from 'vscode';
import { findTab } from '../../feed/entries/entry-uri';
import { setPlace } from '../../feed/pages/page-places';
import type { App } from '../common/app';
import { chooseStart } from '../entries/feed-commands';
import type { ResultPage } from './search-items';

/** Debounces the preview, so that typing or holding down an arrow key doesn't open every result. */
const PREVIEW_DELAY_MS = 300;

const shows = (tab: vscode.Tab | undefined, uri: vscode.Uri | undefined): boolean =>
  tab?.input instanceof vscode.TabInputCustom && tab.input.uri.toString() === uri?.toString();

/**
 * Previews the highlighted result, and leaves the tabs as they were if the user cancels. It opens a tab of its own and
 * closes it again, because VS Code's preview tab may show what the user is reading.
 */
export class Preview {
  private timer: NodeJS.Timeout | undefined;
  private pendingPreview = Promise.resolve();
  /** The tab that was active before the first preview, and its group. */
  private start: { readonly column: vscode.ViewColumn; readonly tab: vscode.Tab | undefined } | undefined;
  /** The page that was previewed last. It is temporary unless the user already had it open. */
  private shown: { readonly uri: vscode.Uri; readonly isTemporary: boolean } | undefined;

  schedule(page: ResultPage | undefined): void {
    clearTimeout(this.timer);
    if (page === undefined) return;
    this.timer = setTimeout(() => {
      this.pendingPreview = this.pendingPreview.then(() => this.show(page));
    }, PREVIEW_DELAY_MS);
  }

  /** @param chosen the page to open. As in Go to File, it keeps its tab. */
  async close(app: App, chosen: ResultPage | undefined): Promise<void> {
    clearTimeout(this.timer);
    await this.pendingPreview;
    if (chosen === undefined) return this.restore();
    setPlace(chosen.uri, chosen);
    if (chosen.noteSequence === undefined) chooseStart(app, chosen.uri);
    await this.open(chosen, { preview: false });
  }

  private async show(page: ResultPage): Promise<void> {
    const { viewColumn, activeTab } = vscode.window.tabGroups.activeTabGroup;
    this.start ??= { column: viewColumn, tab: activeTab };
    const tab = this.tabs.find((candidate) => shows(candidate, page.uri));
    const isTemporaryTab = tab !== undefined && tab === this.temporaryTab;
    // A page that the user has open stays where they were reading.
    if (isTemporaryTab || findTab(page.uri) === undefined) setPlace(page.uri, page);
    await this.open(page, { preview: tab?.isPreview ?? false, preserveFocus: true });
    this.shown = { uri: page.uri, isTemporary: isTemporaryTab || tab === undefined };
  }

  /** Closes the last preview only afterward, so that the tab behind it doesn't flash. */
  private async open({ uri, editor }: ResultPage, options: vscode.TextDocumentShowOptions): Promise<void> {
    const viewColumn = this.start?.column;
    await vscode.commands.executeCommand('vscode.openWith', uri, editor, { ...options, viewColumn });
    const tab = this.temporaryTab;
    if (tab !== undefined && !shows(tab, uri)) await vscode.window.tabGroups.close(tab, true);
  }

  private async restore(): Promise<void> {
    // The search stays open if the user selects another tab, and then that one stays active.
    const isShowing = shows(vscode.window.tabGroups.activeTabGroup.activeTab, this.shown?.uri);
    const { temporaryTab } = this;
    if (temporaryTab !== undefined) await vscode.window.tabGroups.close(temporaryTab);
    const index = vscode.window.tabGroups.activeTabGroup.tabs.findIndex((tab) => tab === this.start?.tab);
    // Only this command can activate and focus every kind of tab.
    if (isShowing && index !== -1) await vscode.commands.executeCommand('workbench.action.openEditorAtIndex', index);
  }

  private get tabs(): readonly vscode.Tab[] {
    return vscode.window.tabGroups.all.find(({ viewColumn }) => viewColumn === this.start?.column)?.tabs ?? [];
  }

  private get temporaryTab(): vscode.Tab | undefined {
    return this.shown?.isTemporary === true ? this.tabs.find((tab) => shows(tab, this.shown?.uri)) : undefined;
  }
}
