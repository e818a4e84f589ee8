/** Saves a document before a command reads its file. */

import * as vscode from 'vscode';
import { HubError } from '../../core/base/errors';

/** How long to wait for a save that is already running. */
const RUNNING_SAVE_TIMEOUT_MS = 5_000;

/** @returns whether the document is saved */
function waitForSave(document: vscode.TextDocument): Promise<boolean> {
  return new Promise((resolve) => {
    const finish = (): void => {
      clearTimeout(timer);
      listener.dispose();
      resolve(!document.isDirty);
    };
    const timer = setTimeout(finish, RUNNING_SAVE_TIMEOUT_MS);
    const listener = vscode.workspace.onDidSaveTextDocument((saved) => saved === document && finish());
  });
}

/** @throws HubError `io_failed` */
export async function saveDocument(document: vscode.TextDocument): Promise<void> {
  // Auto Save may already have saved the document.
  if ((await document.save()) || !document.isDirty) return;
  // VS Code refuses to save while another save, such as Auto Save, is running formatters and other save actions.
  if (await waitForSave(document)) return;
  const problem = `${document.fileName} has unsaved changes and could not be saved.`;
  throw new HubError('io_failed', `${problem} Save it and try again.`);
}
