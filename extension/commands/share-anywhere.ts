/** Share: the one command for the main job, which starts from whatever the user has open. */

import * as vscode from 'vscode';
import type { EntryType } from '../../core/entry/entry';
import { getTypeInfo } from '../../core/entry/entry-types';
import { pickAndContinue, type TakeEarlyText } from '../common/early-text';
import { toQuickPickText } from '../common/safe-text';
import { awaitsShare } from '../feed/entry-page';
import { readEntry } from '../feed/entry-reader';
import { parseEntryUri } from '../feed/entry-uri';
import { classifyContextFile } from '../language/context-file';
import { findFileRecord } from '../records/record-lenses';
import { type App, requireTrust } from './app';
import { shareDocument } from './document-commands';
import { shareUnshared } from './share-checklist';
import { findEntryAt, listTypeItems, newEntry, PICKER_LABELS, shareExisting, shareSelection } from './share-commands';
import { shareRule } from './share-rule';
import { shareWrittenEntry } from './share-written';

interface ShareItem extends vscode.QuickPickItem {
  /** Set for a type of new entry. */
  readonly type?: EntryType;
  readonly run?: () => unknown;
}

const withHeading = (label: string, items: readonly ShareItem[]): ShareItem[] =>
  items.length === 0 ? [] : [{ label, kind: vscode.QuickPickItemKind.Separator }, ...items];

const toOpenItem = (name: string, title: string, run: () => unknown): ShareItem => ({
  label: `This ${name}`,
  description: toQuickPickText(title),
  iconPath: new vscode.ThemeIcon('cloud-upload'),
  run,
});

/** Offers the entry at the cursor, or the ADR or rule that is open. */
function listOpenItem(app: App, { document, selection }: vscode.TextEditor): ShareItem[] {
  const { uri } = document;
  const offset = document.offsetAt(selection.active);
  const shareAtCursor = (): unknown => shareExisting(app, { uri: uri.toString(), offset });
  const record = findFileRecord(app.projects, uri);
  if (record !== undefined) return [toOpenItem('ADR', record.entry.title, shareAtCursor)];
  if (app.rules.workspace.findLocalRule(uri.fsPath) !== undefined)
    return [toOpenItem('Rule', '', () => shareRule(app, undefined))];
  const file = classifyContextFile(uri.fsPath);
  const entry = file?.role === 'own' ? findEntryAt(file.type, document, offset) : undefined;
  return entry === undefined ? [] : [toOpenItem(getTypeInfo(entry.type).name, entry.title, shareAtCursor)];
}

/** Offers the entry whose page is open, if it has text to share. */
async function listPageItem(app: App): Promise<ShareItem[]> {
  const input = vscode.window.tabGroups.activeTabGroup.activeTab?.input;
  const address = input instanceof vscode.TabInputCustom ? parseEntryUri(input.uri) : undefined;
  const page = address && (await readEntry(app.projects, address));
  if (page?.owner === undefined || page.local === undefined || !awaitsShare(page)) return [];
  const { owner, local } = page;
  const share = async (): Promise<unknown> => (await requireTrust()) && shareWrittenEntry(app, owner, local);
  return [toOpenItem(getTypeInfo(local.type).name, local.title, share)];
}

/** Offers the text that was written earlier. */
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

/** @param caller `elsewhere` if the shortcut was pressed outside the editor, which must not publish its document */
export async function shareAnywhere(app: App, caller: unknown): Promise<unknown> {
  const editor = vscode.window.activeTextEditor;
  const entryDocument = await app.documents.find(editor?.document.uri);
  const shareOpenDocument = (): unknown => shareDocument(app, [entryDocument]);
  if (entryDocument !== undefined && caller !== 'elsewhere') return shareOpenDocument();
  const openItems = editor === undefined ? await listPageItem(app) : listOpenItem(app, editor);
  if (entryDocument !== undefined) openItems.push(toOpenItem('Document', '', shareOpenDocument));
  const hasSelection = editor?.selections.some((range) => editor.document.getText(range).trim() !== '') === true;
  const isAboutCode = hasSelection && openItems.length === 0;
  const items = [
    ...openItems,
    ...(openItems.length === 0 ? listTypeItems() : withHeading('new', listTypeItems())),
    ...withHeading('written earlier', isAboutCode ? [] : await listEarlierItems(app)),
  ];
  const run = async ({ type, run: runItem }: ShareItem, takeEarlyText: TakeEarlyText): Promise<unknown> => {
    if (type === undefined) return takeEarlyText().then(runItem);
    return isAboutCode ? shareSelection(app, type, takeEarlyText) : newEntry(app, type, {}, takeEarlyText);
  };
  const placeholder = isAboutCode ? 'What do you want to share about the selected code?' : PICKER_LABELS.placeholder;
  return pickAndContinue(items, { ...PICKER_LABELS, placeholder }, run);
}
