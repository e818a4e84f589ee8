/** Marks unread feed rows with a dot at the end of the row, where it takes no room from the start of the title. */
import * as vscode from 'vscode';

/** The resource of every unread row. A row that is read has no resource, so the decoration itself never changes. */
export const UNREAD_URI = vscode.Uri.from({ scheme: 'ctx-hub-unread', path: '/unread' });

export function provideUnreadDecorations(): vscode.Disposable {
  const dot = new vscode.FileDecoration('●', 'Unread', new vscode.ThemeColor('list.highlightForeground'));
  return vscode.window.registerFileDecorationProvider({
    provideFileDecoration: ({ scheme }) => (scheme === UNREAD_URI.scheme ? dot : undefined),
  });
}
