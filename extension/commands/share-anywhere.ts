/** Share: the one command for the main job, which starts from whatever the user has open. */

import * as vscode from 'vscode';
import type { EntryType } from '../../core/entry/entry';
import { getTypeInfo } from '../../core/entry/entry-types';
import { toQuickPickText } from '../common/safe-text';
import { classifyContextFile } from '../language/context-file';
import { findFileRecord } from '../records/record-lenses';
import type { App } from './app';
import { shareDocument } from './document-commands';
import { shareUnshared } from './share-checklist';
import { findEntryAt, listTypeItems, newEntry, shareExisting, shareSelection } from './share-commands';
import { shareRule } from './share-rule';

interface ShareItem extends vscode.QuickPickItem {
  /** Absent for a heading. */
  readonly run?: () => unknown;
}

const withHeading = (label: string, items: readonly ShareItem[]): ShareItem[] =>
  items.length === 0 ? [] : [{ label, kind: vscode.QuickPickItemKind.Separator }, ...items];

/** Offers the entry at the cursor, or the ADR or rule that is open. */
function listOpenItem(app: App, { document, selection }: vscode.TextEditor): ShareItem[] {
  const { uri } = document;
  const toItem = (name: string, title: string, run: () => unknown): ShareItem[] => {
    const iconPath = new vscode.ThemeIcon('cloud-upload');
    return [{ label: `This ${name}`, description: toQuickPickText(title), iconPath, run }];
  };
  const offset = document.offsetAt(selection.active);
  const shareAtCursor = (): unknown => shareExisting(app, { uri: uri.toString(), offset });
  const record = findFileRecord(app.projects, uri);
  if (record !== undefined) return toItem('ADR', record.entry.title, shareAtCursor);
  if (app.rules.workspace.findLocalRule(uri.fsPath) !== undefined)
    return toItem('Rule', '', () => shareRule(app, undefined));
  const file = classifyContextFile(uri.fsPath);
  const entry = file?.role === 'own' ? findEntryAt(file.type, document, offset) : undefined;
  return entry === undefined ? [] : toItem(getTypeInfo(entry.type).name, entry.title, shareAtCursor);
}

/** Offers the text that was written earlier. In a project that isn't connected, the feed doesn't list it. */
async function listEarlierItems(app: App): Promise<ShareItem[]> {
  const items = (await app.documents.listUnfinished()).map((document): ShareItem => ({
    label: toQuickPickText(document.title),
    description: 'Continue writing',
    iconPath: new vscode.ThemeIcon('edit'),
    run: () => app.documents.show(document),
  }));
  if (app.projects.all.every(({ connection }) => connection === undefined)) return items;
  const checklist = {
    label: 'Existing Entries…',
    description: 'Choose among those that are new or edited',
    iconPath: new vscode.ThemeIcon('files'),
    run: () => shareUnshared(app),
  };
  return [...items, checklist];
}

export async function shareAnywhere(app: App): Promise<unknown> {
  const editor = vscode.window.activeTextEditor;
  if ((await app.documents.find(editor?.document.uri)) !== undefined) return shareDocument(app, editor?.document.uri);
  const openItems = editor === undefined ? [] : listOpenItem(app, editor);
  const hasSelection = editor?.selections.some((range) => editor.document.getText(range).trim() !== '') === true;
  const isAboutCode = hasSelection && openItems.length === 0;
  const start = (type: EntryType): unknown => (isAboutCode ? shareSelection(app, type) : newEntry(app, type, {}));
  const typeItems = listTypeItems().map((item) => ({ ...item, run: () => start(item.type) }));
  const items = [
    ...openItems,
    ...withHeading('new', typeItems),
    ...withHeading('written earlier', isAboutCode ? [] : await listEarlierItems(app)),
  ];
  const placeHolder = isAboutCode ? 'What do you want to share about the selected code?' : 'What do you want to share?';
  // A page that is still loading takes the focus.
  const picked = await vscode.window.showQuickPick(items, { title: 'Share', placeHolder, ignoreFocusOut: true });
  return picked?.run?.();
}
