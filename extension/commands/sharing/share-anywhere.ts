/** The Share command, which offers to share whatever the user has open, or to write a new entry. */

import * as vscode from 'vscode';
import type { EntryType } from '../../../core/model/entry/entry';
import { getTypeInfo } from '../../../core/model/entry/entry-types';
import { pickAndContinue, type TakeEarlyText } from '../../common/early-text';
import { toQuickPickText } from '../../common/safe-text';
import { awaitsShare } from '../../feed/entries/entry-page';
import { readEntry } from '../../feed/entries/entry-reader';
import { parseEntryUri } from '../../feed/entries/entry-uri';
import { classifyContextFile } from '../../language/context-file';
import { findFileRecord } from '../../records/record-lenses';
import { type App, requireTrust } from '../common/app';
import { shareRule } from '../rules/share-rule';
import { shareDocument } from './document-commands';
import { shareUnshared } from './share-checklist';
import { findEntryAt, listTypeItems, newEntry, PICKER_LABELS, shareExisting, shareSelection } from './share-commands';
import { shareWrittenEntry } from './share-written';

interface ShareItem extends vscode.QuickPickItem {
  /** Set for a type of new entry. */
  readonly type?: EntryType;
  /** Set for every other item. */
  readonly run?: () => unknown;
}

/** @param caller `elsewhere` if the shortcut was pressed outside the editor, and so must not share the open document */
export async function shareAnywhere(app: App, caller: unknown): Promise<unknown> {
  const editor = vscode.window.activeTextEditor;
  const entryDocument = await app.documents.find(editor?.document.uri);
  const shareOpenDocument = (): unknown => shareDocument(app, [entryDocument]);
  if (entryDocument !== undefined && caller !== 'elsewhere') return shareOpenDocument();

  const openItems = editor === undefined ? await listPageItem(app) : listEditorItem(app, editor);
  if (entryDocument !== undefined) openItems.push(toOpenItem('Document', '', shareOpenDocument));
  const isAboutCode = editor !== undefined && hasSelectedText(editor) && openItems.length === 0;
  const typeItems = listTypeItems();
  const newItems = openItems.length === 0 ? typeItems : withHeading('new', typeItems);
  const earlierItems = isAboutCode ? [] : await listEarlierItems(app);
  const items: ShareItem[] = [...openItems, ...newItems, ...withHeading('written earlier', earlierItems)];

  const runItem = async (item: ShareItem, takeEarlyText: TakeEarlyText): Promise<unknown> => {
    if (item.type === undefined) {
      // Taking the early text closes the list.
      await takeEarlyText();
      return item.run?.();
    }
    if (isAboutCode) return shareSelection(app, item.type, takeEarlyText);
    return newEntry(app, item.type, {}, takeEarlyText);
  };
  const placeholder = isAboutCode ? 'What do you want to share about the selected code?' : PICKER_LABELS.placeholder;
  return pickAndContinue(items, { ...PICKER_LABELS, placeholder }, runItem);
}

const hasSelectedText = ({ document, selections }: vscode.TextEditor): boolean =>
  selections.some((range) => document.getText(range).trim() !== '');

function withHeading(label: string, items: readonly ShareItem[]): ShareItem[] {
  if (items.length === 0) return [];
  return [{ label, kind: vscode.QuickPickItemKind.Separator }, ...items];
}

const toOpenItem = (name: string, title: string, run: () => unknown): ShareItem => ({
  label: `This ${name}`,
  description: toQuickPickText(title),
  iconPath: new vscode.ThemeIcon('cloud-upload'),
  run,
});

/** Offers the entry at the cursor, or the ADR or rule that is open. */
function listEditorItem(app: App, { document, selection }: vscode.TextEditor): ShareItem[] {
  const { uri } = document;
  const offset = document.offsetAt(selection.active);
  const shareAtCursor = (): unknown => shareExisting(app, { uri: uri.toString(), offset });
  const record = findFileRecord(app.projects, uri);
  if (record !== undefined) return [toOpenItem('ADR', record.entry.title, shareAtCursor)];
  const rule = app.rules.workspace.findLocalRule(uri.fsPath);
  if (rule !== undefined) return [toOpenItem('Rule', '', () => shareRule(app, undefined))];
  const file = classifyContextFile(uri.fsPath);
  if (file?.role !== 'own') return [];
  const entry = findEntryAt(file.type, document, offset);
  if (entry === undefined) return [];
  return [toOpenItem(getTypeInfo(entry.type).name, entry.title, shareAtCursor)];
}

/** Offers the entry whose page is open, if the entry has text to share. */
async function listPageItem(app: App): Promise<ShareItem[]> {
  const input = vscode.window.tabGroups.activeTabGroup.activeTab?.input;
  if (!(input instanceof vscode.TabInputCustom)) return [];
  const address = parseEntryUri(input.uri);
  if (address === undefined) return [];
  const page = await readEntry(app.projects, address);
  if (page === undefined) return [];
  const { owner, local } = page;
  if (owner === undefined || local === undefined || !awaitsShare(page)) return [];
  const share = async (): Promise<unknown> => {
    const isTrusted = await requireTrust();
    if (!isTrusted) return false;
    return shareWrittenEntry(app, owner, local);
  };
  return [toOpenItem(getTypeInfo(local.type).name, local.title, share)];
}

/** Offers the unfinished documents and, if a project is connected, the checklist of unshared entries. */
async function listEarlierItems(app: App): Promise<ShareItem[]> {
  const documents = await app.documents.listUnfinished();
  const items = documents.map((document): ShareItem => ({
    label: toQuickPickText(document.title),
    description: 'Continue writing',
    iconPath: new vscode.ThemeIcon('edit'),
    run: () => app.documents.show(document),
  }));

  const isAnyConnected = app.projects.all.some(({ connection }) => connection !== undefined);
  if (!isAnyConnected) return items;
  const checklist = {
    label: 'Existing Entries…',
    description: 'Choose among those that are new or edited',
    iconPath: new vscode.ThemeIcon('files'),
    run: () => shareUnshared(app),
  };
  return [...items, checklist];
}
