/** A page that asks the user to confirm something. Only one is open at a time. */

import * as vscode from 'vscode';
import { toHtmlDocument } from '../feed/pages/page-html';
import { OPEN_MATCH_COMMAND } from './rule-page-html';

type PromptKind = 'follow' | 'update' | 'share' | 'create';

interface PagePrompt {
  readonly kind: PromptKind;
  readonly title: string;
  /** Must contain a button with the ID `confirm`. */
  readonly html: string;
  /** Defines `getChoice()`, whose result is sent when the user confirms. It may define `onData(data)` too. */
  readonly script: string;
  /** Passed to `onData` when it resolves. */
  readonly data?: Promise<unknown>;
}

/**
 * The script that every prompt starts with. A command confirms by clicking the button, so that it uses the user's
 * choices and does nothing while the button is disabled.
 */
const SCRIPT = `
const editor = acquireVsCodeApi();
const button = document.getElementById('confirm');
button.addEventListener('click', () => editor.postMessage(getChoice()));
window.addEventListener('message', ({ data }) => (data === 'confirm' ? button.click() : onData(data)));
`;

export class PromptPage implements vscode.Disposable {
  private openPrompt: { readonly kind: PromptKind; readonly panel: vscode.WebviewPanel } | undefined;

  /** @returns undefined if the user closes the page, or if another prompt replaces it */
  async ask<Choice>({ kind, title, html, script, data }: PagePrompt): Promise<Choice | undefined> {
    this.dispose();
    const options = {
      enableScripts: true,
      enableCommandUris: [OPEN_MATCH_COMMAND],
      retainContextWhenHidden: true,
      localResourceRoots: [],
    };
    const panel = vscode.window.createWebviewPanel('ctxHubPrompt', title, vscode.ViewColumn.Active, options);
    const { webview } = panel;
    this.openPrompt = { kind, panel };
    webview.html = toHtmlDocument(html, SCRIPT + script);

    const isCurrent = (): boolean => this.openPrompt?.panel === panel;
    void data?.then((value) => isCurrent() && webview.postMessage(value));

    try {
      return await new Promise<Choice | undefined>((resolve) => {
        webview.onDidReceiveMessage(resolve);
        panel.onDidDispose(() => resolve(undefined));
      });
    } finally {
      if (isCurrent()) this.openPrompt = undefined;
      panel.dispose();
    }
  }

  /** Does nothing unless the active tab is a prompt of this kind. */
  confirm(kind: PromptKind): void {
    if (this.openPrompt?.kind === kind && this.openPrompt.panel.active)
      void this.openPrompt.panel.webview.postMessage('confirm');
  }

  dispose(): void {
    this.openPrompt?.panel.dispose();
  }
}
