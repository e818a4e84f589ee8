/** The What's New page, the user's inbox: what is for them, and then the unread entries. A window has at most one. */

import * as vscode from 'vscode';
import { getErrorMessage } from '../../../core/base/errors';
import { SerialQueue } from '../../../core/base/serial-queue';
import { coalesce } from '../../common/coalesce';
import { showError } from '../../common/vscode-helpers';
import type { FeedController } from '../feed-controller';
import type { ForYouRow } from '../feed-view';
import type { FeedModel } from '../model/feed-model';
import { highlightCode } from '../pages/highlight-code';
import { toHtmlDocument } from '../pages/page-html';
import { PAGE_COMMANDS } from '../pages/page-links';
import { ForYouList } from './for-you-list';
import { type CardServices, WhatsNewCards } from './whats-new-cards';
import { layOutWhatsNew, type WhatsNewAction } from './whats-new-html';
import { WhatsNewList, type WhatsNewState } from './whats-new-list';
import { WHATS_NEW_SCRIPT } from './whats-new-script';
import { StartList } from './whats-new-start-list';
import { WHATS_NEW_STYLE } from './whats-new-style';

const VIEW_TYPE = 'ctxHub.whatsNew';

const WEBVIEW_OPTIONS: vscode.WebviewOptions = {
  enableScripts: true,
  enableForms: false,
  enableCommandUris: [...PAGE_COMMANDS, 'ctxHub.feed.focus', 'ctxHub.projects.focus'],
  localResourceRoots: [],
};

/** The actions that may wait for the user. They run outside the queue, so the page keeps updating in the meantime. */
type CardAction = 'open' | 'run' | 'showMenu';

interface PageMessage {
  readonly action: WhatsNewAction | CardAction | 'ready' | 'drawn';
  readonly command?: string;
  readonly project?: string;
  /** The key of the block that has the button. */
  readonly key?: string;
}

interface PageServices extends CardServices {
  readonly feed: FeedController;
  readonly log: vscode.LogOutputChannel;
  readonly extensionUri: vscode.Uri;
}

class WhatsNewPage {
  private readonly queue = new SerialQueue();
  private list: WhatsNewList | undefined;
  private isNewList = false;
  private isReady = false;
  private needsRendering = false;
  /** A code block that is shown without colors, because the highlighter hasn't started. */
  private plainFence: string | undefined;
  private canHighlight = false;
  private readonly model: FeedModel;
  private readonly cards: WhatsNewCards;
  private readonly forYou: ForYouList;
  private readonly start: StartList;
  private readonly renderAgain: () => void;
  private shownBlocks = '';
  /** Reverses the last time that the user marked entries as read here. */
  private undo: (() => Promise<unknown>) | undefined;

  constructor(
    readonly panel: vscode.WebviewPanel,
    private readonly services: PageServices,
  ) {
    const { projects, view, feed, log } = services;
    const updates = coalesce(() =>
      this.queue
        .run(() => this.update())
        .catch((error: unknown) => log.warn(`can't update What's New: ${getErrorMessage(error)}`)),
    );

    this.model = view.model;
    this.cards = new WhatsNewCards(services, (fence) => this.highlight(fence));
    this.forYou = new ForYouList((row) => this.cards.renderRow(row));
    this.start = new StartList(projects, this.model, (row) => this.cards.renderRow(row));
    this.renderAgain = () => {
      this.needsRendering = true;
      updates.request();
    };

    const listeners = vscode.Disposable.from(
      panel.webview.onDidReceiveMessage((message: PageMessage) => this.receive(message)),
      panel.onDidChangeViewState(() => {
        if (!panel.visible) this.isReady = false;
      }),
      feed.onDidChange(updates.request),
      view.onDidDraw(updates.request),
      // A retraction doesn't wait for the feed to load.
      projects.onFeedEvent(([, event]) => {
        // The page's entries and positions were those of a project that has left the window.
        if (event.kind === 'gone') void this.run(() => this.open(this.list?.project));
        const mayChangeNotes = event.kind === 'loaded' || (event.kind === 'marked' && event.marks.length > 0);
        if (mayChangeNotes) this.renderAgain();
      }),
    );
    panel.onDidDispose(() => {
      this.isReady = false;
      updates.close();
      listeners.dispose();
    });

    panel.iconPath = vscode.Uri.joinPath(services.extensionUri, 'media', 'icon.png');
    panel.webview.options = WEBVIEW_OPTIONS;
    panel.webview.html = toHtmlDocument('<main class="whats-new"></main>', WHATS_NEW_SCRIPT, WHATS_NEW_STYLE);
  }

  /**
   * Shows the unread entries. If the page already has those, it stays as it is, so that the reader keeps their
   * position.
   */
  show(project: string | undefined): Promise<void> {
    return this.run(async () => {
      const { list } = this;
      if (list === undefined || list.project !== project || list.describe().newCount > 0) await this.open(project);
    });
  }

  restore(state: WhatsNewState): Promise<void> {
    return this.run(async () => {
      await this.services.feed.loadOnce();
      this.list = await WhatsNewList.open(this.cards, state);
      await this.start.load();
    });
  }

  private async open(project: string | undefined): Promise<void> {
    await this.services.feed.loadOnce();
    this.list = await WhatsNewList.open(this.cards, {
      project,
      lastSequences: [...this.model.lastSequences],
    });
    await this.start.load();
    this.isNewList = true;
    this.undo = undefined;
  }

  /** The highlighter is another extension, which is slow to start. So code gets its colors after the page has appeared. */
  private highlight(fence: string): PromiseLike<string | undefined> {
    if (this.canHighlight) return highlightCode(fence);
    this.plainFence = fence;
    return Promise.resolve(undefined);
  }

  private async startHighlighter(): Promise<void> {
    const { plainFence } = this;
    if (plainFence === undefined) return;
    this.plainFence = undefined;
    await highlightCode(plainFence);
    this.canHighlight = true;
    this.renderAgain();
  }

  private receive({ action, ...target }: PageMessage): void {
    if (action === 'drawn') return void this.startHighlighter();
    if (action === 'ready') {
      // A page loads again whenever it becomes visible.
      this.isReady = true;
      this.shownBlocks = '';
      return this.draw();
    }
    if (action === 'open' || action === 'run' || action === 'showMenu') {
      this.runCardAction(action, target).catch((error: unknown) => showError(getErrorMessage(error)));
      return;
    }
    // Use the list that the user saw when they clicked, even if an earlier click is about to replace it.
    const { list } = this;
    if (list !== undefined) void this.run(() => this.perform(action, list, target), true);
  }

  private async runCardAction(action: CardAction, { key = '', command }: Omit<PageMessage, 'action'>): Promise<void> {
    const row = await this.findRow(key);
    if (action === 'showMenu') await this.cards.showMenu(row);
    else if (action === 'run') await this.cards.run(row, command);
    else if (row !== undefined) await this.cards.open(row);
  }

  private async findRow(key: string): Promise<ForYouRow | undefined> {
    const entry = this.list?.findEntry(key);
    if (entry === undefined) return this.forYou.find(key)?.row ?? this.start.find(key);
    const rows = await this.cards.loadRows([entry]);
    return rows.get(key);
  }

  private listForYou(): readonly ForYouRow[] {
    const rows = this.services.view.listForYou();
    const project = this.list?.project;
    return project === undefined ? rows : rows.filter((row) => 'entry' in row && row.entry.origin === project);
  }

  /** Marks the unread cards under "For you", which may have arrived after the page opened. */
  private async markForYouRead(): Promise<void> {
    for (const row of this.listForYou()) {
      if (row.kind === 'entry' && row.unread) await this.services.feed.markRead(row.entry);
    }
  }

  private async perform(
    action: WhatsNewAction,
    list: WhatsNewList,
    target: Omit<PageMessage, 'action'>,
  ): Promise<unknown> {
    const { feed } = this.services;
    const { project = '', key = '' } = target;
    switch (action) {
      case 'markAllRead':
        return this.markWithUndo(
          () => feed.markAllRead(list.lastSequences).then(() => this.markForYouRead()),
          () => list.clear(),
        );
      case 'markProjectRead': {
        const markAsRead = async (): Promise<void> => {
          await feed.markProjectRead(project, list.lastSequences);
          if (list.project !== undefined) await this.markForYouRead();
        };
        return this.markWithUndo(markAsRead, () => list.clear(project));
      }
      case 'markEntryRead': {
        const found = list.findEntry(key) ?? this.forYou.find(key)?.row;
        if (found === undefined || !('entry' in found)) return undefined;
        return this.markWithUndo(() => feed.markRead(found.entry));
      }
      case 'dismissStart':
        return this.start.dismiss();
      case 'loadMoreForYou':
        this.forYou.addPage();
        return undefined;
      case 'undo': {
        const { undo } = this;
        this.undo = undefined;
        return undo?.();
      }
      case 'loadMore':
        return list.loadMore(project);
      case 'showNew':
        return this.open(list.project);
      case 'showAll':
        return this.open(undefined);
    }
  }

  /** @param clear takes the marked entries off the page, and returns a function that puts them back */
  private async markWithUndo(markAsRead: () => Promise<unknown>, clear?: () => () => Promise<void>): Promise<void> {
    const marking = await this.services.feed.makeUndoable(markAsRead);
    const putBack = clear?.();
    // The second click of a double click marks nothing, and must not replace the first one's undo.
    if (marking === undefined) return;
    const undo = async (): Promise<void> => {
      if (await marking.undo()) await putBack?.();
    };
    this.undo = undo;
    void marking.expired.then(() => {
      if (this.undo !== undo) return;
      this.undo = undefined;
      this.draw();
    });
  }

  /** Does what the user has asked for, and reports a failure. */
  private run(work: () => Promise<unknown>, isFromButton = false): Promise<void> {
    const { log } = this.services;
    return this.queue
      .run(async () => {
        await work();
        await this.forYou.update(this.listForYou(), false);
        this.draw(isFromButton);
      })
      .catch((error: unknown) => {
        log.error(`What's New: ${getErrorMessage(error)}`);
        void showError(getErrorMessage(error));
        if (this.list === undefined) this.panel.dispose();
      });
  }

  private async update(): Promise<void> {
    const { needsRendering } = this;
    this.needsRendering = false;
    await this.list?.dropRemoved();
    await this.forYou.update(this.listForYou(), needsRendering);
    this.draw();
    if (!needsRendering) return;
    await this.list?.reload();
    await this.start.load();
    this.draw();
  }

  /** @param isFromButton whether one of the page's buttons has caused the change, so that the focus has to move on */
  private draw(isFromButton = false): void {
    const { list, isNewList } = this;
    if (list === undefined || !this.isReady) return;

    const { model } = this;
    const { cards, restCount } = this.forYou;
    const blocks = layOutWhatsNew(list.describe(), {
      forYou: { cards, restCount },
      start: list.project === undefined ? this.start.sections : [],
      notice: this.services.feed.notice,
      hiddenProjects: model.filter.hidden,
      canUndo: this.undo !== undefined,
    });

    const text = JSON.stringify(blocks);
    if (text === this.shownBlocks && !isNewList && !isFromButton) return;
    this.shownBlocks = text;
    this.isNewList = false;
    void this.panel.webview.postMessage({ blocks, state: list.state, isNewList, isFromButton });
  }
}

export class WhatsNew implements vscode.Disposable {
  private readonly serializer: vscode.Disposable;
  private page: WhatsNewPage | undefined;

  constructor(private readonly services: PageServices) {
    this.serializer = vscode.window.registerWebviewPanelSerializer(VIEW_TYPE, {
      deserializeWebviewPanel: async (panel, state: { readonly list?: WhatsNewState } | undefined) => {
        // VS Code restores a tab in the background only when the user selects it, and they may have opened another.
        this.page?.panel.dispose();
        const page = this.adopt(panel);
        await (state?.list === undefined ? page.show(undefined) : page.restore(state.list));
      },
    });
  }

  /** @param group the row that the command was run on. A project's row limits the page to that project. */
  async show(group?: unknown): Promise<void> {
    const { origin } = (group ?? {}) as { readonly origin?: string };
    // It isn't retained while it is hidden, for the same reason as an entry's page.
    const options = { enableFindWidget: true };
    this.page?.panel.reveal();
    const page =
      this.page ??
      this.adopt(vscode.window.createWebviewPanel(VIEW_TYPE, "What's New", vscode.ViewColumn.Active, options));
    await page.show(origin);
  }

  dispose(): void {
    this.serializer.dispose();
  }

  private adopt(panel: vscode.WebviewPanel): WhatsNewPage {
    const page = new WhatsNewPage(panel, this.services);
    this.page = page;
    panel.onDidDispose(() => {
      if (this.page === page) this.page = undefined;
    });
    return page;
  }
}
