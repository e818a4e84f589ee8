/** Watches the tabs that show entries and shared rules, however they were opened. */

import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { markAsRead, markNotesRead } from '../../core/client/catalog/user-feed';
import { setContext } from '../common/vscode-helpers';
import type { WorkspaceProjects } from '../project/projects';
import { findRecord, NO_RECORDS } from '../project/read-records';
import { findLocalAddress, listCopyTargets } from './entries/entry-actions';
import { readEntry } from './entries/entry-reader';
import { ENTRY_SCHEME, type EntryAddress, parseEntryUri } from './entries/entry-uri';
import type { FeedController } from './feed-controller';

function listPageUris(tabs: readonly vscode.Tab[]): vscode.Uri[] {
  const uris: vscode.Uri[] = [];
  for (const { input } of tabs) {
    if (input instanceof vscode.TabInputCustom && input.uri.scheme === ENTRY_SCHEME) uris.push(input.uri);
  }
  return uris;
}

export class OpenPages implements vscode.Disposable {
  /**
   * How many searches are previewing pages. There can be two, because a new search starts before the one that it closes
   * has ended.
   */
  private previewCount = 0;
  private readonly choiceEmitter = new vscode.EventEmitter<void>();
  /** Fires when another tab may be active, but not for a search's previews. */
  readonly onDidChooseTab = this.choiceEmitter.event;
  private readonly listeners: vscode.Disposable;

  constructor(
    private readonly projects: WorkspaceProjects,
    private readonly feed: FeedController,
    private readonly log: vscode.LogOutputChannel,
  ) {
    this.listeners = vscode.Disposable.from(
      this.choiceEmitter,
      vscode.window.tabGroups.onDidChangeTabGroups(() => this.reportChoice()),
      projects.onDidChange(() => this.updateTitleActions()),
      vscode.window.tabGroups.onDidChangeTabs(({ opened, changed }) => {
        this.updateTitleActions();
        const shownTabs = this.previewCount > 0 ? [] : [...opened, ...changed].filter(({ isActive }) => isActive);
        for (const uri of listPageUris(shownTabs)) void this.markRead(uri);
        this.reportChoice();
      }),
    );
  }

  /** Pages that appear during this work stay unread, because the user hasn't chosen them. */
  async preview<T>(work: () => Promise<T>): Promise<T> {
    this.previewCount++;
    try {
      return await work();
    } finally {
      this.previewCount--;
      this.reportChoice();
    }
  }

  /**
   * Marks the newest version of a page's entry as read. Call this when the user opens a page that is already showing,
   * because that causes no event.
   */
  async markRead(uri: vscode.Uri): Promise<void> {
    try {
      const address = parseEntryUri(uri);
      const { reader: readingProject, shared } = (address && (await readEntry(this.projects, address))) ?? {};
      if (readingProject === undefined || shared === undefined) return;
      // The feed may not have loaded the entry yet, or may be that of another hub.
      if ((await this.feed.markRead(shared.newest)) || !vscode.workspace.isTrusted) return;
      await markAsRead(readingProject.paths, process.env, [shared.newest]);
      if (shared.entry.reply_count !== undefined)
        await markNotesRead(readingProject.openCatalog(), shared.newest.sequence);
    } catch (error) {
      this.log.warn(`can't mark an entry as read: ${getErrorMessage(error)}`);
    }
  }

  dispose(): void {
    this.listeners.dispose();
  }

  private reportChoice(): void {
    if (this.previewCount === 0) this.choiceEmitter.fire();
  }

  /** Decides which buttons the title bar of each open page has. */
  private updateTitleActions(): void {
    const { projects } = this;
    const uris = listPageUris(vscode.window.tabGroups.all.flatMap(({ tabs }) => tabs));
    const listPaths = (isOffered: (address: EntryAddress) => boolean): string[] => {
      const offeredUris = uris.filter((uri) => {
        const address = parseEntryUri(uri);
        return address !== undefined && isOffered(address);
      });
      return offeredUris.map(({ path }) => path);
    };
    const findLocalRecord = (address: EntryAddress) =>
      findRecord(projects.findOwner(address.source, address.origin)?.records ?? NO_RECORDS, address);

    setContext(
      'ctxHub.unsharedPages',
      listPaths((address) => findLocalRecord(address)?.entry.source === 'record'),
    );
    setContext(
      'ctxHub.editablePages',
      listPaths(
        (address) =>
          findLocalAddress(projects, address.source, address) !== undefined || findLocalRecord(address) !== undefined,
      ),
    );
    setContext(
      'ctxHub.copyablePages',
      listPaths(({ source, origin }) => listCopyTargets(projects, source, origin).length > 0),
    );
  }
}
