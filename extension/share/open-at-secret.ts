/** Opens an entry's file at what looks like a secret, so that the user can remove it. */

import path from 'node:path';
import * as vscode from 'vscode';
import type { ItemLocation } from '../../core/client/share-states/project-item';
import { findSecrets } from '../../core/model/protocol/secret-scanner';
import { DISMISS_ACTION, showWarning } from '../common/vscode-helpers';

/** The file is opened, and not a copy in a document, because the file is what Git would commit. */
export async function openAtSecret({ file, line }: ItemLocation): Promise<void> {
  const document = await vscode.workspace.openTextDocument(file);
  const entryStart = new vscode.Position(line - 1, 0);
  const [secret] = findSecrets(document.getText().slice(document.offsetAt(entryStart)));
  const secretLine = entryStart.line + (secret?.line ?? 1) - 1;
  // Nothing is selected, because the next key may be one more Enter, which would replace a selection.
  const { end } = document.lineAt(Math.min(secretLine, document.lineCount - 1)).range;
  await vscode.window.showTextDocument(document, { selection: new vscode.Range(end, end), preview: false });

  const message = `${path.basename(file)} still has the secret, on line ${end.line + 1}. Remove it before you commit, and then share the entry.`;
  void showWarning(message, DISMISS_ACTION);
}
