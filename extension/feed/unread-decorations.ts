/** Colors the text of unread feed rows. A badge at the end of the row would take room from the title. */
import * as vscode from 'vscode';

/** The resource of every unread row. A row that is read has no resource, so the decoration itself never changes. */
export const UNREAD_URI = vscode.Uri.from({ scheme: 'ctx-hub-unread', path: '/unread' });

export const UNREAD_COLOR = new vscode.ThemeColor('list.highlightForeground');

export function provideUnreadDecorations(): vscode.Disposable {
  const decoration = new vscode.FileDecoration(undefined, 'Unread', UNREAD_COLOR);
  return vscode.window.registerFileDecorationProvider({
    provideFileDecoration: ({ scheme }) => (scheme === UNREAD_URI.scheme ? decoration : undefined),
  });
}
