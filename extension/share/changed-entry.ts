/** Asks what to do if an entry has changed in its file while the user was editing its document. */

import * as vscode from 'vscode';
import { toMessageText, toTabName, toMessageTitle } from '../common/safe-text';

const SCHEME = 'ctx-hub-in-file';

/** For each document that is being compared, the entry as its file has it. */
const textsInFile = new Map<string, string>();
const changeEmitter = new vscode.EventEmitter<vscode.Uri>();

export const provideTextsInFile = (): vscode.Disposable =>
  vscode.workspace.registerTextDocumentContentProvider(SCHEME, {
    onDidChange: changeEmitter.event,
    provideTextDocumentContent: ({ path }) => textsInFile.get(path) ?? '',
  });

/**
 * Offers Compare first, because the file's text may be a teammate's or an agent's work.
 * @param textInFile the entry in the form of a document
 */
export async function confirmOverwritingFile(file: string, title: string, textInFile: string): Promise<boolean> {
  const choice = await vscode.window.showWarningMessage(
    toMessageText(`"${toMessageTitle(title, 60)}" has changed in its file since you opened it.`),
    { modal: true, detail: 'Both texts are kept until you overwrite the one in the file.' },
    'Compare',
    'Overwrite with My Version',
  );
  if (choice !== 'Compare') return choice !== undefined;
  const documentUri = vscode.Uri.file(file);
  const fileUri = documentUri.with({ scheme: SCHEME });
  textsInFile.set(fileUri.path, textInFile);
  changeEmitter.fire(fileUri);
  const name = `in the file ↔ your edit: ${toTabName(title)}`;
  await vscode.commands.executeCommand('vscode.diff', fileUri, documentUri, name, { preview: false });
  return false;
}
