/** Syntax highlighting for the code blocks on a page. */

import * as vscode from 'vscode';

/** Borrows the highlighter of VS Code's Markdown preview, which may be disabled. */
export const highlightCode = (fence: string): Thenable<string | undefined> =>
  vscode.commands.executeCommand<string>('markdown.api.render', fence).then(undefined, () => undefined);
