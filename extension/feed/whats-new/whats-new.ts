/** The What's New page, the user's inbox: what is for them, and then the unread entries. A window has at most one. */

import * as vscode from 'vscode';
import { getErrorMessage } from '../../../core/base/errors';
import { SerialQueue } from '../../../core/base/serial-queue';
import { coalesce } from '../../common/coalesce';
import { showError } from '../../common/vscode-helpers';
import type { InboxRequest } from '../../webview/page-messages';
import type { FeedController } from '../feed-controller';
import type { ForYouRow } from '../feed-view';
import type { FeedModel } from '../model/feed-model';
import { LivePage } from '../pages/live-page';
import { PAGE_COMMANDS } from '../pages/page-links';
import { ForYouList } from './for-you-list';
import { type CardServices, WhatsNewCards } from './whats-new-cards';
import { layOutWhatsNew } from './whats-new-layout';
import { WhatsNewList, type WhatsNewState } from './whats-new-list';
import { StartList } from './whats-new-start-list';

const VIEW_TYPE = 'ctxHub.whatsNew';

const COMMANDS = [...PAGE_COMMANDS, 'ctxHub.feed.focus', 'ctxHub.projects.focus'];

interface PageServices extends CardServices {
  readonly feed: FeedController;
  readonly log: vscode.LogOutputChannel;
  readonly extensionUri: vscode.Uri;
}

class WhatsNewPage {
  private readonly queue = new SerialQueue();
  private list: WhatsNewList | undefined;
  private needsRendering = false;
  private readonly page: LivePage<InboxRequest>;
  private readonly model: FeedModel;
  private readonly cards: WhatsNewCards;
  private readonly forYou: ForYouList;
  private readonly start: StartList;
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
    this.cards = new WhatsNewCards(services);
    this.forYou = new ForYouList((row) => this.cards.renderRow(row));
    this.start = new StartList(projects, this.model, (row) => this.cards.renderRow(row));
    this.page = new LivePage(panel, { commands: COMMANDS, respond: (request) => this.respond(request) });

    const listeners = vscode.Disposable.from(
      feed.onDidChange(updates.request),
      view.onDidDraw(updates.request),
      // A retraction doesn't wait for the feed to load.
      projects.onFeedEvent(([, event]) => {
        // The page's entries and positions were those of a project that has left the window.
        if (event.kind === 'gone') void this.run(() => this.open(this.list?.project));
        const mayChangeNotes = event.kind === 'loaded' || (event.kind === 'marked' && event.marks.length > 0);
        this.needsRendering ||= mayChangeNotes;
        if (mayChangeNotes) updates.request();
      }),
    );
    panel.onDidDispose(() => {
      updates.close();
      listeners.dispose();
    });

    panel.iconPath = vscode.Uri.joinPath(services.extensionUri, 'media', 'icon.png');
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
    this.undo = undefined;
  }

  private async respond({ action, key }: InboxRequest): Promise<void> {
    // Use the list that the user saw when they clicked, even if an earlier click is about to replace it.
    const { list } = this;
    const work = list && this.findWork(action, list, key);
    if (work !== undefined) return this.run(work);
    // A card's action may wait for the user, so it runs outside the queue, and the page keeps updating.
    this.runCardAction(action, key).catch((error: unknown) => showError(getErrorMessage(error)));
  }

  private async runCardAction(action: string, key: string): Promise<void> {
    const row = await this.findRow(key);
    if (action === 'showMenu') await this.cards.showMenu(row);
    else if (action !== 'open') await this.cards.run(row, action);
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

  /**
   * Finds what one of the page's own buttons does.
   * @param key that of the button's card, or its group's project
   */
  private findWork(action: string, list: WhatsNewList, key: string): (() => unknown) | undefined {
    const { feed } = this.services;
    const project = list.project ?? key;
    const markProjectRead = async (): Promise<void> => {
      await feed.markProjectRead(project, list.lastSequences);
      if (list.project !== undefined) await this.markForYouRead();
    };
    const markAllRead = (): Promise<void> => feed.markAllRead(list.lastSequences).then(() => this.markForYouRead());
    const found = list.findEntry(key) ?? this.forYou.find(key)?.row;

    const works: Readonly<Partial<Record<string, () => unknown>>> = {
      markAllRead: () => this.markWithUndo(markAllRead, () => list.clear()),
      markProjectRead: () => this.markWithUndo(markProjectRead, () => list.clear(project)),
      markEntryRead: () => found && 'entry' in found && this.markWithUndo(() => feed.markRead(found.entry)),
      dismissStart: () => this.start.dismiss(),
      loadMoreForYou: () => this.forYou.addPage(),
      loadMore: () => list.loadMore(project),
      showNew: () => this.open(list.project),
      showAll: () => this.open(undefined),
      undo: () => {
        const { undo } = this;
        this.undo = undefined;
        return undo?.();
      },
    };
    return works[action];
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
  private run(work: () => unknown): Promise<void> {
    const { log } = this.services;
    return this.queue
      .run(async () => {
        await work();
        await this.forYou.update(this.listForYou(), false);
        this.draw();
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

  private draw(): void {
    const { list, model } = this;
    if (list === undefined) return;
    const page = layOutWhatsNew(list.describe(), {
      forYou: this.forYou,
      start: list.project === undefined ? this.start.sections : [],
      notice: this.services.feed.notice,
      hiddenProjects: model.filter.hidden,
      canUndo: this.undo !== undefined,
    });
    this.page.show({ ...page, state: list.state, listKey: JSON.stringify([list.project, ...list.lastSequences]) });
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
