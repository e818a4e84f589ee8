/**
 * Follows the links on an entry's page that open a local file or run a command. The Markdown preview follows only
 * relative links, which stay in the scheme of the entry's document. So a link opens an empty document, whose tab is
 * closed again at once. The entry's own text can't contain such a link.
 */
import fs from 'node:fs';
import path from 'node:path';
import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { tryParseJson } from '../../core/base/try-parse-json';
import { findInCheckouts, listCheckouts, type LocalPathTarget } from '../../core/client/catalog/local-paths';
import { showInfo, showWarning } from '../common/vscode-helpers';
import type { WorkspaceProjects } from '../project/projects';
import { findReader } from './entry-reader';
import type { SelectedEntry, SourceId } from './entry-actions';
import { ENTRY_SCHEME, entryUri, showEntry } from './entry-uri';

const FILE_PREFIX = '/file-';
const ACTION_PREFIX = '/action-';

/** Any program can open a URI, so each of these commands asks before it shares anything. */
const ACTION_COMMANDS = {
  edit: 'ctxHub.feed.editEntry',
  compare: 'ctxHub.feed.compare',
  history: 'ctxHub.feed.showHistory',
  accept: 'ctxHub.feed.acceptEntry',
  restore: 'ctxHub.feed.restoreEntry',
  replace: 'ctxHub.feed.replaceEntry',
} as const;

export type PageAction = keyof typeof ACTION_COMMANDS;

const buildHref = (prefix: string, data: unknown): string =>
  `..${prefix}${Buffer.from(JSON.stringify(data)).toString('base64url')}/Opening`;

function parseHref(prefix: string, uri: vscode.Uri): readonly unknown[] {
  const data = tryParseJson(Buffer.from(path.posix.dirname(uri.path).slice(prefix.length), 'base64url').toString());
  return Array.isArray(data) ? data : [];
}

/** @param versionId for `history`, the version whose change to show */
export const buildActionHref = (action: PageAction, selected: SelectedEntry, versionId = ''): string =>
  buildHref(ACTION_PREFIX, [action, selected, versionId]);

/** Names a file by its project, so that the path is confined again when the link is followed. */
type FileAddress = readonly [source: SourceId, origin: string, path: string, line: number];

/** @returns `undefined` if the file isn't on this machine, or is a folder that the Explorer doesn't show */
export function buildFileHref(source: SourceId, origin: string, target: LocalPathTarget): string | undefined {
  const { file, line = 1 } = target;
  if (file === undefined || (isFolder(file) && !vscode.workspace.getWorkspaceFolder(vscode.Uri.file(file))))
    return undefined;
  return buildHref(FILE_PREFIX, [source, origin, target.path, line] satisfies FileAddress);
}

const isFolder = (file: string): boolean => fs.statSync(file, { throwIfNoEntry: false })?.isDirectory() === true;

export const isPageLink = ({ scheme, path: uriPath }: vscode.Uri): boolean =>
  scheme === ENTRY_SCHEME && [FILE_PREFIX, ACTION_PREFIX].some((prefix) => uriPath.startsWith(prefix));

async function openLinkedFile(projects: WorkspaceProjects, uri: vscode.Uri): Promise<unknown> {
  const [source = '', origin = '', relativePath = '', line = 1] = parseHref(FILE_PREFIX, uri) as Partial<FileAddress>;
  const reader = await findReader(projects, source);
  const roots = reader && (await listCheckouts({ ...reader, project: reader.origin, env: process.env }, origin));
  const file = findInCheckouts(roots ?? [], relativePath);
  if (file === undefined) return showInfo(`${relativePath} is no longer in ${origin} on this machine.`);
  if (isFolder(file)) return vscode.commands.executeCommand('revealInExplorer', vscode.Uri.file(file));
  const position = new vscode.Position(line - 1, 0);
  const options = { selection: new vscode.Range(position, position), preview: false };
  return vscode.commands.executeCommand('vscode.open', vscode.Uri.file(file), options);
}

async function runAction(uri: vscode.Uri): Promise<void> {
  const [action, selected, versionId] = parseHref(ACTION_PREFIX, uri) as [PageAction, SelectedEntry, string];
  if (!Object.hasOwn(ACTION_COMMANDS, action)) return;
  // The empty document may have taken the page's tab.
  await showEntry(entryUri(selected.source, selected.entry), true);
  await vscode.commands.executeCommand(ACTION_COMMANDS[action], selected, versionId);
}

export function followPageLinks(projects: WorkspaceProjects): vscode.Disposable {
  const follow = async (tab: vscode.Tab, uri: vscode.Uri): Promise<void> => {
    await vscode.window.tabGroups.close(tab);
    await (uri.path.startsWith(FILE_PREFIX) ? openLinkedFile(projects, uri) : runAction(uri));
  };
  return vscode.window.tabGroups.onDidChangeTabs(({ opened }) => {
    for (const tab of opened)
      if (tab.input instanceof vscode.TabInputText && isPageLink(tab.input.uri))
        follow(tab, tab.input.uri).catch((error: unknown) => showWarning(getErrorMessage(error)));
  });
}
