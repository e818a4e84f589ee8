/** Watches the tabs that show entries and shared rules, however they were opened. */
import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { markAsRead } from '../../core/client/catalog/user-feed';
import { setContext } from '../common/vscode-helpers';
import type { WorkspaceProjects } from '../project/projects';
import { findLocalAddress, listCopyTargets } from './entry-actions';
import { readEntry } from './entry-reader';
import { ENTRY_SCHEME, type EntryAddress, parseEntryUri } from './entry-uri';
import type { FeedController } from './feed-controller';

const listPageUris = (tabs: readonly vscode.Tab[]): vscode.Uri[] =>
  tabs.flatMap(({ input }) =>
    input instanceof vscode.TabInputCustom && input.uri.scheme === ENTRY_SCHEME ? input.uri : [],
  );

export class OpenPages implements vscode.Disposable {
  private isPreviewing = false;
  private readonly listeners: vscode.Disposable;

  constructor(
    private readonly projects: WorkspaceProjects,
    private readonly feed: FeedController,
    private readonly log: vscode.LogOutputChannel,
  ) {
    this.listeners = vscode.Disposable.from(
      projects.onDidChange(() => this.updateTitleActions()),
      vscode.window.tabGroups.onDidChangeTabs(({ opened, changed }) => {
        this.updateTitleActions();
        const shownTabs = this.isPreviewing ? [] : [...opened, ...changed].filter(({ isActive }) => isActive);
        for (const uri of listPageUris(shownTabs)) void this.markRead(uri);
      }),
    );
  }

  /** Pages that appear during this work stay unread, because the user hasn't chosen them. */
  async preview<T>(work: () => Promise<T>): Promise<T> {
    this.isPreviewing = true;
    try {
      return await work();
    } finally {
      this.isPreviewing = false;
    }
  }

  /** Marks the newest version of a page's entry as read. A page that is already showing causes no event, so call this. */
  async markRead(uri: vscode.Uri): Promise<void> {
    try {
      const address = parseEntryUri(uri);
      const { reader, shared } = (address && (await readEntry(this.projects, address))) ?? {};
      if (reader === undefined || shared === undefined) return;
      // The feed may not have loaded the entry yet, or may be that of another hub.
      if (!(await this.feed.markRead(shared.newest)) && vscode.workspace.isTrusted)
        await markAsRead(reader.paths, process.env, [shared.newest]);
    } catch (error) {
      this.log.warn(`can't mark an entry as read: ${getErrorMessage(error)}`);
    }
  }

  dispose(): void {
    this.listeners.dispose();
  }

  /** Decides which buttons the title bar of each open page has. */
  private updateTitleActions(): void {
    const { projects } = this;
    const uris = listPageUris(vscode.window.tabGroups.all.flatMap(({ tabs }) => tabs));
    const listPaths = (isOffered: (address: EntryAddress) => boolean): string[] =>
      uris.filter((uri) => [parseEntryUri(uri) ?? []].flat().some(isOffered)).map(({ path }) => path);
    setContext(
      'ctxHub.editablePages',
      listPaths((address) => findLocalAddress(projects, address.source, address) !== undefined),
    );
    setContext(
      'ctxHub.copyablePages',
      listPaths(({ source, origin }) => listCopyTargets(projects, source, origin).length > 0),
    );
  }
}
