/** The open pages that can have a conversation. The commands do its work, because they are in a higher layer. */

import * as vscode from 'vscode';
import type { ConversationRequest } from '../../webview/page-messages';
import { LivePage } from './live-page';

export type ConversationPage = LivePage<ConversationRequest>;
type Responder = (uri: vscode.Uri, page: ConversationPage, request: ConversationRequest) => unknown;

const openPages = new Map<ConversationPage, string>();
let responder: Responder | undefined;

export function serveConversations(respond: Responder): vscode.Disposable {
  responder = respond;
  return new vscode.Disposable(() => (responder = undefined));
}

export function openConversationPage(
  uri: vscode.Uri,
  panel: vscode.WebviewPanel,
  options: { readonly commands: readonly string[]; readonly dist?: vscode.Uri },
): ConversationPage {
  const page: ConversationPage = new LivePage(panel, {
    ...options,
    respond: (request) => responder?.(uri, page, request),
  });
  openPages.set(page, uri.toString());
  panel.onDidDispose(() => openPages.delete(page));
  return page;
}

/** Call this after showing the page. If it is open in several groups, the active one gets the focus. */
export function focusReplyBox(uri: vscode.Uri, isObjection = false): void {
  const pages = [...openPages.keys()].filter((page) => openPages.get(page) === uri.toString());
  (pages.find(({ panel }) => panel.active) ?? pages.at(-1))?.focusReplyBox(isObjection);
}
