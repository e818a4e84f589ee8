/**
 * Opens and closes the temporary documents in which entries are written (see `document-store.ts`), and knows which of
 * them are unfinished.
 */

import path from 'node:path';
import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { parseNewDocument } from '../../core/documents/authoring/entry-document';
import { saveDocument } from '../common/save-document';
import type { Project } from '../project/project';
import type { WorkspaceProjects } from '../project/projects';
import { type DocumentPurpose, DocumentStore, type EntryDocument, hasUserText } from './document-store';

export interface UnfinishedDocument extends EntryDocument {
  readonly project: Project;
  readonly title: string;
}

/** Returns the file that a tab edits, also on the right of a diff. */
function getEditedFile({ input }: vscode.Tab): string | undefined {
  if (input instanceof vscode.TabInputTextDiff) return input.modified.fsPath;
  return input instanceof vscode.TabInputText || input instanceof vscode.TabInputCustom ? input.uri.fsPath : undefined;
}

const listTabs = (file: string): vscode.Tab[] =>
  vscode.window.tabGroups.all.flatMap(({ tabs }) => tabs).filter((tab) => getEditedFile(tab) === file);

export class EntryDocuments implements vscode.Disposable {
  readonly store: DocumentStore;
  private readonly changeEmitter = new vscode.EventEmitter<void>();
  /** Fires when the unfinished documents may have changed. */
  readonly onDidChange = this.changeEmitter.event;
  private readonly subscriptions: vscode.Disposable;

  /** @param storage the extension's global storage, so that any window with the project finds its documents */
  constructor(
    storage: vscode.Uri,
    private readonly projects: WorkspaceProjects,
    log: vscode.LogOutputChannel,
  ) {
    // Only a `file:` address keeps the server's name in its path, as for AppData on a Windows share.
    const { fsPath } = storage.with({ scheme: 'file' });
    // VS Code spells a drive letter in its own way, and paths are compared with those of tabs.
    this.store = new DocumentStore(vscode.Uri.file(path.join(fsPath, 'documents')).fsPath);
    const logError = (error: unknown): void => log.warn(`can't delete an unused document: ${getErrorMessage(error)}`);
    this.subscriptions = vscode.Disposable.from(
      this.changeEmitter,
      vscode.workspace.onDidSaveTextDocument(({ uri }) => {
        if (this.isInStore(uri)) this.changeEmitter.fire();
      }),
      vscode.window.onDidChangeWindowState(({ focused }) => focused && this.changeEmitter.fire()),
      projects.onDidChange((project) => project === undefined && this.changeEmitter.fire()),
      vscode.window.tabGroups.onDidChangeTabs(({ closed }) => {
        for (const tab of closed) {
          const file = getEditedFile(tab);
          if (file !== undefined) this.removeIfUnused(file).catch(logError);
        }
      }),
    );
  }

  /**
   * Whether a file is in the folder of entries' documents. This is quick enough to run on every keystroke in any file.
   */
  isInStore(uri: vscode.Uri): boolean {
    return uri.fsPath.startsWith(this.store.folder);
  }

  /** @returns undefined unless the URI is an entry's document */
  async find(uri: vscode.Uri | undefined): Promise<EntryDocument | undefined> {
    return uri?.scheme === 'file' ? this.store.find(uri.fsPath) : undefined;
  }

  async create(purpose: DocumentPurpose, text: string): Promise<EntryDocument> {
    const document = await this.store.create(purpose, text);
    this.changeEmitter.fire();
    return document;
  }

  async show({ file }: EntryDocument): Promise<void> {
    await vscode.window.showTextDocument(vscode.Uri.file(file), { preview: false });
  }

  /** Finds the document in which the user is already editing an entry. */
  async findEdit(root: string, id: string): Promise<EntryDocument | undefined> {
    const edits = (await this.store.list()).filter((saved) => saved.root === root && saved.original?.id === id);
    // Skip an untouched document that has no tab here. It is either left from a closed window, and would show an
    // outdated text, or open in another window.
    return edits.find((edit) => hasUserText(edit, edit.text) || listTabs(edit.file).length > 0);
  }

  /** Lists the documents of the window's projects in which the user has written something. */
  async listUnfinished(): Promise<UnfinishedDocument[]> {
    return (await this.store.list()).flatMap(({ text, ...document }) => {
      const project = this.projects.byId(document.root);
      if (project === undefined || !hasUserText(document, text)) return [];
      return {
        ...document,
        project,
        title: parseNewDocument(document.type, text).title || `Untitled ${document.type}`,
      };
    });
  }

  /** Closes a document's tabs, and deletes it. */
  async remove(document: EntryDocument): Promise<void> {
    const textDocument = vscode.workspace.textDocuments.find(({ uri }) => uri.fsPath === document.file);
    // Otherwise, VS Code would ask whether to save it.
    if (textDocument?.isDirty === true) await saveDocument(textDocument);
    await vscode.window.tabGroups.close(listTabs(document.file));
    this.store.remove(document);
    this.changeEmitter.fire();
  }

  dispose(): void {
    this.subscriptions.dispose();
  }

  private async removeIfUnused(file: string): Promise<void> {
    const document = await this.store.read(file);
    if (document !== undefined && !hasUserText(document, document.text) && listTabs(file).length === 0)
      this.store.remove(document);
  }
}
