/**
 * Shows the page of an entry, a rule or a guide, and updates it without loading it again, which would interrupt a user
 * who is writing a reply.
 */

import * as vscode from 'vscode';
import type { MessageFromPage, MessageToPage, ReplyBoxRequest, ReplyBoxResponse } from '../../webview/page-messages';
import { hasDiagram } from './entry-page-html';
import { toHtmlDocument } from './page-html';

/** The bundle of `webview/page-main.ts`. */
declare const CTX_PAGE_SCRIPT: string;

export interface ReplyBoxEvent {
  readonly page: LivePage;
  readonly request: ReplyBoxRequest;
}

const requestEmitter = new vscode.EventEmitter<ReplyBoxEvent>();
export const onReplyBoxRequest = requestEmitter.event;

const openPages = new Set<LivePage>();

/** Call this after showing the page. If it is open in several groups, the active one gets the focus. */
export function focusReplyBox(uri: vscode.Uri): void {
  const pages = [...openPages].filter((page) => page.uri.toString() === uri.toString());
  (pages.find(({ panel }) => panel.active) ?? pages.at(-1))?.focusReplyBox();
}

interface PageOptions {
  /** The only commands that its links can run. */
  readonly commands: readonly string[];
  /** The folder of the script that draws diagrams, if the page can have any. */
  readonly dist?: vscode.Uri;
}

export class LivePage {
  private body = '';
  /** What VS Code shows whenever it loads the page, as it does on each return to its tab. */
  private loadedBody = '';
  private needsFocus = false;

  constructor(
    readonly uri: vscode.Uri,
    readonly panel: vscode.WebviewPanel,
    private readonly options: PageOptions,
  ) {
    openPages.add(this);
    const listeners = vscode.Disposable.from(
      panel.webview.onDidReceiveMessage((message: MessageFromPage) => this.receive(message)),
      panel.onDidChangeViewState(() => {
        if (!panel.visible) this.load();
      }),
    );
    panel.onDidDispose(() => {
      openPages.delete(this);
      listeners.dispose();
    });
  }

  get isVisible(): boolean {
    return openPages.has(this) && this.panel.visible;
  }

  show(body: string): void {
    if (!openPages.has(this) || body === this.body) return;
    this.body = body;
    const lacksDiagramScript = hasDiagram(body) && !hasDiagram(this.loadedBody);
    if (this.loadedBody === '' || !this.panel.visible || lacksDiagramScript) this.load();
    else this.post({ kind: 'draw', html: body });
  }

  respond(response: ReplyBoxResponse): void {
    this.post(response);
  }

  focusReplyBox(): void {
    this.needsFocus = true;
    if (this.loadedBody !== '') this.post({ kind: 'focus' });
  }

  private post(message: MessageToPage): void {
    if (this.isVisible) void this.panel.webview.postMessage(message);
  }

  /** A page can load a file only if it has a diagram. */
  private load(): void {
    const { body, panel, options } = this;
    if (body === this.loadedBody) return;
    this.loadedBody = body;

    const dist = hasDiagram(body) ? options.dist : undefined;
    panel.webview.options = {
      enableCommandUris: options.commands,
      enableScripts: true,
      enableForms: false,
      localResourceRoots: dist === undefined ? [] : [dist],
    };
    const url = dist && panel.webview.asWebviewUri(vscode.Uri.joinPath(dist, 'diagrams.js')).toString();
    panel.webview.html = toHtmlDocument(body, url === undefined ? CTX_PAGE_SCRIPT : { url, code: CTX_PAGE_SCRIPT });
  }

  private receive(message: MessageFromPage): void {
    if (message.kind === 'focused') this.needsFocus = false;
    else if (message.kind === 'ready') this.catchUp();
    else requestEmitter.fire({ page: this, request: message });
  }

  /** Repeats what a page may have missed while it was loading. */
  private catchUp(): void {
    if (this.body !== this.loadedBody) this.post({ kind: 'draw', html: this.body });
    if (this.needsFocus) this.post({ kind: 'focus' });
  }
}
