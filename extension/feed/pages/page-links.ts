/**
 * The links on a page that open an entry, a guide or a local file, or run a command. An entry's own text can't contain
 * such a link.
 */

import fs from 'node:fs';
import * as vscode from 'vscode';
import { findInCheckouts, listCheckouts, type LocalPathTarget } from '../../../core/client/catalog/local-paths';
import { showInfo } from '../../common/vscode-helpers';
import type { WorkspaceProjects } from '../../project/projects';
import { type SelectedEntry, type SourceId, toSelectedEntry } from '../entries/entry-actions';
import { findReader } from '../entries/entry-reader';
import { toCommandUri } from './command-link';
import type { GuideAddress, SelectedGuide } from './guide-uri';

export const ACTION_COMMANDS = {
  open: 'ctxHub.feed.openLink',
  edit: 'ctxHub.feed.editEntry',
  compare: 'ctxHub.feed.compare',
  history: 'ctxHub.feed.showHistory',
  accept: 'ctxHub.feed.acceptEntry',
  restore: 'ctxHub.feed.restoreEntry',
  replace: 'ctxHub.feed.replaceEntry',
  retire: 'ctxHub.feed.retireRecord',
  share: 'ctxHub.feed.shareRecord',
  shareEntry: 'ctxHub.feed.shareEntry',
  finish: 'ctxHub.feed.finishTask',
  answer: 'ctxHub.feed.answer',
  reply: 'ctxHub.feed.reply',
} as const;

export const ACTION_TITLES = {
  reply: 'Reply…',
  compare: 'Compare',
  edit: 'Edit',
  share: 'Share',
  shareEntry: 'Share…',
  finish: 'Done',
  answer: 'Answer…',
  accept: 'Accept…',
  restore: 'Restore…',
  replace: 'Replace…',
  retire: 'Retire…',
} as const;

const OPEN_FILE_COMMAND = 'ctxHub.feed.openFile';
const OPEN_GUIDE_COMMAND = 'ctxHub.feed.openGuide';
const OPEN_FOLDER_COMMAND = 'ctxHub.feed.openGuideFolder';

/** The only commands that a page can run. Each of them asks before it shares any text. */
export const PAGE_COMMANDS = [
  OPEN_FILE_COMMAND,
  OPEN_GUIDE_COMMAND,
  OPEN_FOLDER_COMMAND,
  ...Object.values(ACTION_COMMANDS),
].filter((name) => name !== ACTION_COMMANDS.share);

type PageAction = keyof typeof ACTION_COMMANDS;

/** @param option for `history`, the version whose change to show, and for `open`, a heading */
export const buildActionHref = (action: PageAction, selected: SelectedEntry, option = ''): string =>
  toCommandUri(ACTION_COMMANDS[action], toSelectedEntry(selected), option);

export const buildGuideHref = (guide: SelectedGuide): string => toCommandUri(OPEN_GUIDE_COMMAND, guide);

export const buildGuideFolderHref = (folder: GuideAddress): string => toCommandUri(OPEN_FOLDER_COMMAND, folder);

/** Names a file by its project, so that the path is confined again when the link is followed. */
export interface FileAddress {
  readonly source: SourceId;
  readonly origin: string;
  readonly path: string;
  readonly line: number;
}

const isFolder = (file: string): boolean => fs.statSync(file, { throwIfNoEntry: false })?.isDirectory() === true;

export const toFileHref = (address: FileAddress): string => toCommandUri(OPEN_FILE_COMMAND, address);

/** @returns `undefined` if the file isn't on this machine, or is a folder that the Explorer doesn't show */
export function buildFileHref(source: SourceId, origin: string, target: LocalPathTarget): string | undefined {
  const { file, path, line = 1 } = target;
  if (file === undefined || (isFolder(file) && !vscode.workspace.getWorkspaceFolder(vscode.Uri.file(file))))
    return undefined;
  return toFileHref({ source, origin, path, line });
}

export async function openLinkedFile(projects: WorkspaceProjects, address: FileAddress): Promise<unknown> {
  const { source, origin, path, line } = address;
  const reader = await findReader(projects, source);
  const openFolders = projects.all.map(({ paths }) => paths);
  const viewer = reader && { paths: reader.paths, project: reader.origin, openFolders, env: process.env };
  const roots = viewer && (await listCheckouts(viewer, origin));
  const file = findInCheckouts(roots ?? [], path);
  if (file === undefined) return showInfo(`Can't find ${path} in your checkout of ${origin}.`);
  if (isFolder(file)) return vscode.commands.executeCommand('revealInExplorer', vscode.Uri.file(file));
  const position = new vscode.Position(line - 1, 0);
  const options = { selection: new vscode.Range(position, position), preview: false };
  return vscode.commands.executeCommand('vscode.open', vscode.Uri.file(file), options);
}
