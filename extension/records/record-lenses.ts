/** Shows an ADR's state and actions, such as "Not shared · Share", above the first line of its file. */

import * as vscode from 'vscode';
import { withoutIcons } from '../common/safe-text';
import { toStableCommand } from '../common/stable-command';
import { type SelectedEntry, toSelectedEntry } from '../feed/entries/entry-actions';
import { readEntry } from '../feed/entries/entry-reader';
import { ACTION_COMMANDS, ACTION_TITLES } from '../feed/pages/page-links';
import type { WorkspaceProjects } from '../project/projects';
import { findRecordInFile } from '../project/record-in-file';
import { describeRecordState, type RecordState } from './record-state';
import { toRecordRow } from './records-view';

/**
 * @returns undefined unless the file is exactly one record, which ctx reads from this file rather than from an imported
 * copy
 */
export function findFileRecord(projects: WorkspaceProjects, uri: vscode.Uri) {
  const found = findRecordInFile(projects, uri);
  return found?.record.entry.isRecord === true ? toRecordRow(found.project, found.record) : undefined;
}

function createStateCommand({ text, action }: RecordState, selected: SelectedEntry): vscode.Command {
  const state = withoutIcons(text);
  if (action === 'share') return toStableCommand(`${state} · Share`, ACTION_COMMANDS.share, selected);
  if (action === 'copyLink') return toStableCommand(`${state} · Copy Link`, 'ctxHub.feed.copyLink', selected);
  return { ...toStableCommand(state, ACTION_COMMANDS.open, selected), tooltip: "Open this ADR's page" };
}

async function listCommands(projects: WorkspaceProjects, uri: vscode.Uri): Promise<vscode.Command[]> {
  const row = findFileRecord(projects, uri);
  if (row === undefined) return [];
  const selected = toSelectedEntry(row);
  const { record, shared } = (await readEntry(projects, { ...selected.entry, source: row.source })) ?? {};
  if (record === undefined) return [];
  const state = describeRecordState(record, shared?.entry);
  if (!vscode.workspace.isTrusted) return [createStateCommand({ text: state.text }, selected)];
  const statusCommands = record.actions
    .filter((action) => action !== 'share')
    .map((action) => toStableCommand(ACTION_TITLES[action], ACTION_COMMANDS[action], selected));
  return [createStateCommand(state, selected), ...statusCommands];
}

export function provideRecordLenses(projects: WorkspaceProjects): vscode.Disposable {
  const changeEmitter = new vscode.EventEmitter<void>();
  const provideCodeLenses = async ({ uri }: vscode.TextDocument): Promise<vscode.CodeLens[]> =>
    (await listCommands(projects, uri)).map((command) => new vscode.CodeLens(new vscode.Range(0, 0, 0, 0), command));
  return vscode.Disposable.from(
    changeEmitter,
    projects.onFeedEvent(([, { kind }]) => kind === 'loaded' && changeEmitter.fire()),
    vscode.languages.registerCodeLensProvider(
      { scheme: 'file' },
      { provideCodeLenses, onDidChangeCodeLenses: changeEmitter.event },
    ),
  );
}
