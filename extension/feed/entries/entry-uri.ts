/** The URIs of entries' pages, and the tabs that show them. */

import * as vscode from 'vscode';
import { tryParseJson } from '../../../core/base/try-parse-json';
import { type EntryName, isEntryType } from '../../../core/model/entry/entry';
import { getEntryKind } from '../../../core/model/entry/entry-kind';
import { toTabName } from '../../common/safe-text';
import type { SelectedEntry, SourceId } from './entry-actions';

export const ENTRY_SCHEME = 'ctx-hub-entry';
/** The custom editors that show an entry's page and a rule's page. */
export const ENTRY_PAGE_EDITOR = 'ctxHubEntryPage';
export const RULE_PAGE_EDITOR = 'ctxHubRulePage';
export const MISSING_ENTRY_MESSAGE = 'This entry is no longer available.';

/** Identifies an entry's page. The address is stored in the URI query, because the path becomes the tab title. */
export interface EntryAddress extends EntryName {
  readonly source: SourceId;
}

/** All versions of an entry get the same URI, as far as the caller knows its first one. */
export function entryUri(source: SourceId, entry: SelectedEntry['entry']): vscode.Uri {
  const { type, origin, title, first_id: id = entry.id } = entry;
  const query = JSON.stringify({ source, type, origin, id } satisfies EntryAddress);
  const path = `/${entry.number ?? 0}/${toTabName(title) || type}`;
  return vscode.Uri.from({ scheme: ENTRY_SCHEME, path, query });
}

/** @returns `undefined` if the URI doesn't identify an entry */
export function parseEntryUri(uri: vscode.Uri): EntryAddress | undefined {
  const { source, type, origin, id } = (tryParseJson(uri.query) ?? {}) as Readonly<Record<string, unknown>>;
  const hasAddress = typeof source === 'string' && typeof origin === 'string' && typeof id === 'string';
  return hasAddress && typeof type === 'string' && isEntryType(type) ? { source, type, origin, id } : undefined;
}

/** @param preserveFocus keeps the focus in the quick pick while previewing */
export async function showEntry(uri: vscode.Uri, preserveFocus = false): Promise<void> {
  const address = parseEntryUri(uri);
  const editor = address && getEntryKind(address) === 'rule' ? RULE_PAGE_EDITOR : ENTRY_PAGE_EDITOR;
  await vscode.commands.executeCommand('vscode.openWith', uri, editor, { preview: true, preserveFocus });
}

export async function showLocalEntry(
  { file, line }: { readonly file: string; readonly line: number },
  preserveFocus = false,
): Promise<void> {
  const position = new vscode.Position(line - 1, 0);
  const options = { preview: true, preserveFocus, selection: new vscode.Range(position, position) };
  await vscode.window.showTextDocument(vscode.Uri.file(file), options);
}

/** Returns the URI of the entry whose page is in the active tab. */
export function findActivePage(): vscode.Uri | undefined {
  const input = vscode.window.tabGroups.activeTabGroup.activeTab?.input;
  return input instanceof vscode.TabInputCustom && input.uri.scheme === ENTRY_SCHEME ? input.uri : undefined;
}

/** Finds the tab in which the document is open, either as text or as a page. */
export function findTab(uri: vscode.Uri): vscode.Tab | undefined {
  const showsUri = ({ input }: vscode.Tab): boolean =>
    (input instanceof vscode.TabInputText || input instanceof vscode.TabInputCustom) &&
    input.uri.toString() === uri.toString();
  return vscode.window.tabGroups.all.flatMap(({ tabs }) => tabs).find(showsUri);
}
