/** Sends a page's data to its webview, and carries out what the webview asks for. */

import * as vscode from 'vscode';
import { getErrorMessage } from '../../../core/base/errors';
import { showError } from '../../common/vscode-helpers';
import type { MessageFromPage, MessageToPage, PageRequest, ShownPage } from '../../webview/page-messages';
import { parseCommandUri } from './command-link';
import { createPageShell } from './page-shell';

/** How a diagram's code block looks in JSON. A text can't imitate it, because its quotes are escaped there. */
const DIAGRAM_JSON = '"language":"mermaid"';

interface PageOptions<Request> {
  /** The only commands that its links can run. */
  readonly commands: readonly string[];
  /** If it throws, the page gets the error's message. */
  readonly respond: (request: Request) => unknown;
  /** The folder of the script that draws diagrams, if the page can have any. */
  readonly dist?: vscode.Uri;
}

export class LivePage<Request extends PageRequest = PageRequest> {
  /** How often the page has loaded. A response reaches only the load that has asked. */
  loadCount = 0;
  private page: ShownPage | undefined;
  private json = '';
  /** A page loads again whenever it becomes visible, and gets no messages until then. */
  private isReady = false;
  private hasDiagramScript = false;
  private pendingFocus: MessageToPage | undefined;

  constructor(
    readonly panel: vscode.WebviewPanel,
    private readonly options: PageOptions<Request>,
  ) {
    const listeners = vscode.Disposable.from(
      panel.webview.onDidReceiveMessage((message: MessageFromPage) =>
        this.receive(message).catch((error: unknown) => showError(getErrorMessage(error))),
      ),
      panel.onDidChangeViewState(() => {
        if (!panel.visible && panel.options.retainContextWhenHidden !== true) this.isReady = false;
      }),
    );
    panel.onDidDispose(() => {
      this.isReady = false;
      // A draw that is still on its way must not load a closed webview.
      this.hasDiagramScript = true;
      listeners.dispose();
    });
    this.load(undefined);
  }

  get isVisible(): boolean {
    return this.isReady;
  }

  show(page: ShownPage): void {
    const json = JSON.stringify(page);
    if (json === this.json) return;
    this.json = json;
    this.page = page;
    const { dist } = this.options;
    if (dist !== undefined && !this.hasDiagramScript && json.includes(DIAGRAM_JSON)) this.load(dist);
    else this.draw();
  }

  /** Waits until the page has a reply box. */
  focusReplyBox(isObjection: boolean): void {
    this.pendingFocus = { kind: 'focus', isObjection };
    this.post(this.pendingFocus);
  }

  post(message: MessageToPage): void {
    if (this.isReady) void this.panel.webview.postMessage(message);
  }

  private draw(): void {
    if (this.page !== undefined) this.post({ kind: 'draw', page: this.page });
    if (this.pendingFocus !== undefined) this.post(this.pendingFocus);
  }

  /** A page can load a file only if it has a diagram. */
  private load(dist: vscode.Uri | undefined): void {
    const { webview } = this.panel;
    this.isReady = false;
    this.hasDiagramScript = dist !== undefined;
    webview.options = { enableScripts: true, enableForms: false, localResourceRoots: dist === undefined ? [] : [dist] };
    webview.html = createPageShell(dist && webview.asWebviewUri(vscode.Uri.joinPath(dist, 'diagrams.js')).toString());
  }

  private async receive(message: MessageFromPage): Promise<void> {
    switch (message.kind) {
      case 'ready':
        this.isReady = true;
        this.loadCount++;
        this.draw();
        return;
      case 'focused':
        this.pendingFocus = undefined;
        return;
      case 'follow': {
        const { command, args } = parseCommandUri(message.href);
        if (this.options.commands.includes(command)) await vscode.commands.executeCommand(command, ...args);
        return;
      }
      case 'request':
        try {
          this.post({
            kind: 'response',
            id: message.id,
            value: await this.options.respond(message.request as Request),
          });
        } catch (error) {
          this.post({ kind: 'response', id: message.id, problem: getErrorMessage(error) });
        }
    }
  }
}
