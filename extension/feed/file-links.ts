/**
 * Opens the local files that an entry links to. The Markdown preview follows only relative links, which stay in the
 * scheme of the entry's document. So a link opens an empty document, whose tab is then replaced with the file.
 */
import fs from 'node:fs';
import path from 'node:path';
import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { tryParseJson } from '../../core/base/try-parse-json';
import { findInCheckouts, listCheckouts, type LocalPathTarget } from '../../core/client/query/local-paths';
import { showInfo, showWarning } from '../common/vscode-helpers';
import type { WorkspaceProjects } from '../project/projects';
import { findReader } from './entry-reader';
import type { SourceId } from './feed-model';

export const ENTRY_SCHEME = 'ctx-hub-entry';
const FILE_PREFIX = '/file-';

/** Names a file by its project, so that the path is confined again when the link is followed. */
type FileAddress = readonly [source: SourceId, origin: string, path: string, line: number];

/** @returns `undefined` if the file isn't on this machine, or is a folder that the Explorer doesn't show */
export function buildFileHref(source: SourceId, origin: string, target: LocalPathTarget): string | undefined {
  const { file, line = 1 } = target;
  if (file === undefined || (isFolder(file) && !vscode.workspace.getWorkspaceFolder(vscode.Uri.file(file))))
    return undefined;
  const address: FileAddress = [source, origin, target.path, line];
  return `..${FILE_PREFIX}${Buffer.from(JSON.stringify(address)).toString('base64url')}/Opening`;
}

const isFolder = (file: string): boolean => fs.statSync(file, { throwIfNoEntry: false })?.isDirectory() === true;

export const isFileLink = ({ scheme, path: uriPath }: vscode.Uri): boolean =>
  scheme === ENTRY_SCHEME && uriPath.startsWith(FILE_PREFIX);

async function openLinkedFile(projects: WorkspaceProjects, uri: vscode.Uri): Promise<unknown> {
  const json = Buffer.from(path.posix.dirname(uri.path).slice(FILE_PREFIX.length), 'base64url').toString();
  const [source = '', origin = '', relativePath = '', line = 1] = (tryParseJson(json) ?? []) as Partial<FileAddress>;
  const reader = await findReader(projects, source);
  const roots = reader && (await listCheckouts({ ...reader, project: reader.origin, env: process.env }, origin));
  const file = findInCheckouts(roots ?? [], relativePath);
  if (file === undefined) return showInfo(`${relativePath} is no longer in ${origin} on this machine.`);
  if (isFolder(file)) return vscode.commands.executeCommand('revealInExplorer', vscode.Uri.file(file));
  const position = new vscode.Position(line - 1, 0);
  const options = { selection: new vscode.Range(position, position), preview: false };
  return vscode.commands.executeCommand('vscode.open', vscode.Uri.file(file), options);
}

export function followFileLinks(projects: WorkspaceProjects): vscode.Disposable {
  const follow = async (tab: vscode.Tab, uri: vscode.Uri): Promise<void> => {
    await vscode.window.tabGroups.close(tab);
    await openLinkedFile(projects, uri);
  };
  return vscode.window.tabGroups.onDidChangeTabs(({ opened }) => {
    for (const tab of opened)
      if (tab.input instanceof vscode.TabInputText && isFileLink(tab.input.uri))
        follow(tab, tab.input.uri).catch((error: unknown) => showWarning(getErrorMessage(error)));
  });
}
