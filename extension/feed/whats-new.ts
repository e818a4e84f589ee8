/** The What's New page, on which the user catches up on the unread entries. A window has at most one. */

import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { groupBy } from '../../core/base/group-by';
import { SerialQueue } from '../../core/base/serial-queue';
import { escapeHtml } from '../../core/page/print-html';
import type { ReceivedView } from '../../core/view/entry-view';
import { coalesce } from '../common/coalesce';
import { showError } from '../common/vscode-helpers';
import type { Project } from '../project/project';
import type { WorkspaceProjects } from '../project/projects';
import type { SourceId } from './entry-actions';
import type { Highlighter } from './entry-page-html';
import { renderListedEntry } from './entry-renderer';
import type { FeedController } from './feed-controller';
import type { CountedEntry, FeedModel } from './feed-model';
import { highlightCode } from './highlight-code';
import { textToHtml, toHtmlDocument } from './page-html';
import { buildActionHref, PAGE_COMMANDS } from './page-links';
import { layOutWhatsNew, type WhatsNewAction } from './whats-new-html';
import { WhatsNewList, type WhatsNewSource, type WhatsNewState } from './whats-new-list';
import { WHATS_NEW_SCRIPT } from './whats-new-script';
import { WHATS_NEW_STYLE } from './whats-new-style';

const VIEW_TYPE = 'ctxHub.whatsNew';

const WEBVIEW_OPTIONS: vscode.WebviewOptions = {
  enableScripts: true,
  enableForms: false,
  enableCommandUris: [...PAGE_COMMANDS, 'ctxHub.feed.focus'],
  localResourceRoots: [],
};

interface PageMessage {
  readonly action: WhatsNewAction | 'ready' | 'drawn';
  readonly project?: string;
  /** That of the block that has the button. */
  readonly key?: string;
}

interface PageServices {
  readonly projects: WorkspaceProjects;
  readonly model: FeedModel;
  readonly feed: FeedController;
  readonly log: vscode.LogOutputChannel;
  readonly extensionUri: vscode.Uri;
}

/** One entry that can't be rendered must not take the others with it. */
function renderFailure(source: SourceId, entry: ReceivedView, error: unknown): string {
  const href = escapeHtml(buildActionHref('open', { source, entry }));
  const message = `Couldn't show the entry. ${textToHtml(getErrorMessage(error))}`;
  return `<h3 class="title"><a class="open" href="${href}">${textToHtml(entry.title)}</a></h3><p class="muted">${message}</p>`;
}

function createSource({ projects, model }: PageServices, highlight: Highlighter): WhatsNewSource {
  const listSequences = (entries: readonly CountedEntry[]): number[] => entries.map(({ entry }) => entry.sequence);
  async function render(project: Project, entries: readonly CountedEntry[]): Promise<(readonly [string, string])[]> {
    const keys = new Map(entries.map(({ key, entry }) => [entry.sequence, key]));
    const views = await project.openCatalog().getShared(listSequences(entries));
    const renderView = (view: ReceivedView): Promise<string> =>
      renderListedEntry(project, view, highlight).catch((error: unknown) => renderFailure(project.id, view, error));
    return Promise.all(views.map(async (view) => [keys.get(view.sequence) ?? '', await renderView(view)] as const));
  }
  return {
    listUnread: () => model.listUnread(),
    async render(entries) {
      const batches = [...groupBy(entries, ({ source }) => source)].flatMap(([source, batch]) => {
        const project = projects.byId(source);
        return project === undefined ? [] : render(project, batch);
      });
      return new Map((await Promise.all(batches)).flat());
    },
    async listRemoved(entries) {
      const batches = [...groupBy(entries, ({ source }) => source)].map(async ([source, batch]) => {
        const stored = new Set(await projects.byId(source)?.openCatalog().listStoredSequences(listSequences(batch)));
        return batch.filter(({ entry }) => !stored.has(entry.sequence));
      });
      return (await Promise.all(batches)).flat();
    },
  };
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
  private readonly source: WhatsNewSource;
  private readonly renderAgain: () => void;
  private shownBlocks = '';
  /** Reverses the last time that the user marked entries as read here. */
  private undo: (() => Promise<unknown>) | undefined;

  constructor(
    readonly panel: vscode.WebviewPanel,
    private readonly services: PageServices,
  ) {
    const { projects, feed, log } = services;
    const updates = coalesce(() =>
      this.queue
        .run(() => this.update())
        .catch((error: unknown) => log.warn(`can't update What's New: ${getErrorMessage(error)}`)),
    );
    this.source = createSource(services, (fence) => this.highlight(fence));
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
      // A retraction doesn't wait for the feed to load.
      projects.onFeedEvent(([, event]) => {
        if (event.kind === 'marked' && event.marks.length > 0) this.renderAgain();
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

  /** Keeps the reader's place if the page already has what they ask for. */
  show(project: string | undefined): Promise<void> {
    return this.run(async () => {
      const { list } = this;
      if (list === undefined || list.project !== project || list.describe().newCount > 0) await this.open(project);
    });
  }

  restore(state: WhatsNewState): Promise<void> {
    return this.run(async () => {
      await this.services.feed.loadOnce();
      this.list = await WhatsNewList.open(this.source, state);
    });
  }

  private async open(project: string | undefined): Promise<void> {
    const { feed, model } = this.services;
    await feed.loadOnce();
    this.list = await WhatsNewList.open(this.source, {
      project,
      lastSequences: [...model.lastSequences],
    });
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
    // The user has marked what they saw, even if an earlier click is about to show more.
    const { list } = this;
    if (list !== undefined) void this.run(() => this.perform(action, list, target), true);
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
          () => feed.markAllRead(list.lastSequences),
          () => list.clear(),
        );
      case 'markProjectRead':
        return this.markWithUndo(
          () => feed.markProjectRead(project, list.lastSequences),
          () => list.clear(project),
        );
      case 'markEntryRead': {
        const found = list.findEntry(key);
        return found && this.markWithUndo(() => feed.markRead(found.entry));
      }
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
    const restoreMarks = await this.services.feed.makeUndoable(markAsRead);
    const putBack = clear?.();
    // The second click of a double click marks nothing.
    if (restoreMarks !== undefined) this.undo = () => restoreMarks().then(putBack);
  }

  /** Does what the user has asked for, and reports a failure. */
  private run(work: () => Promise<unknown>, isAnswer = false): Promise<void> {
    const { log } = this.services;
    return this.queue
      .run(() => work().then(() => this.draw(isAnswer)))
      .catch((error: unknown) => {
        log.error(`What's New: ${getErrorMessage(error)}`);
        void showError(getErrorMessage(error));
        if (this.list === undefined) this.panel.dispose();
      });
  }

  private async update(): Promise<void> {
    await this.list?.dropRemoved();
    this.draw();
    if (!this.needsRendering) return;
    this.needsRendering = false;
    await this.list?.reload();
    this.draw();
  }

  /** @param isAnswer whether one of the page's buttons has caused the change, so that the focus has to move on */
  private draw(isAnswer = false): void {
    const { list, isNewList } = this;
    if (list === undefined || !this.isReady) return;
    const { feed, model } = this.services;
    const blocks = layOutWhatsNew(list.describe(), {
      notice: feed.notice,
      hiddenProjects: model.filter.hidden,
      canUndo: this.undo !== undefined,
    });
    const text = JSON.stringify(blocks);
    if (text === this.shownBlocks && !isNewList && !isAnswer) return;
    this.shownBlocks = text;
    this.isNewList = false;
    void this.panel.webview.postMessage({ blocks, state: list.state, isNewList, isAnswer });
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

  /** @param group one of the feed's groups, which limits the page to its project */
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
