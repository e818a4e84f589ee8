/** Offers a record's actions above its first line. */
import * as vscode from 'vscode';
import { toRelativePath } from '../../core/machine/files/relative-path';
import { toStableCommand } from '../common/stable-command';
import { setContext } from '../common/vscode-helpers';
import { toSelectedEntry } from '../feed/entry-actions';
import { ACTION_COMMANDS, ACTION_TITLES } from '../feed/page-links';
import type { WorkspaceProjects } from '../project/projects';
import { toRecordRow } from './records-view';

/** @returns undefined unless the file is exactly one record, which is read in place */
export function findFileRecord(projects: WorkspaceProjects, uri: vscode.Uri) {
  const project = projects.findByUri(uri);
  if (project === undefined) return undefined;
  const file = toRelativePath(project.paths.root, uri.fsPath);
  const [record, other] = project.records.all.filter(({ path }) => path === file);
  return record?.entry.isRecord === true && other === undefined ? toRecordRow(project, record) : undefined;
}

export function provideRecordLenses(projects: WorkspaceProjects): vscode.Disposable {
  const changeEmitter = new vscode.EventEmitter<void>();
  const provideCodeLenses = ({ uri }: vscode.TextDocument): vscode.CodeLens[] | undefined => {
    const row = vscode.workspace.isTrusted ? findFileRecord(projects, uri) : undefined;
    return row?.actions
      .map((action) => toStableCommand(ACTION_TITLES[action], ACTION_COMMANDS[action], toSelectedEntry(row)))
      .map((command) => new vscode.CodeLens(new vscode.Range(0, 0, 0, 0), command));
  };
  const updateContextKey = (): void => {
    const uri = vscode.window.activeTextEditor?.document.uri;
    setContext('ctxHub.inRecord', uri !== undefined && findFileRecord(projects, uri) !== undefined);
  };
  return vscode.Disposable.from(
    changeEmitter,
    vscode.window.onDidChangeActiveTextEditor(updateContextKey),
    projects.onFeedEvent(([, { kind }]) => {
      if (kind !== 'loaded') return;
      updateContextKey();
      changeEmitter.fire();
    }),
    vscode.languages.registerCodeLensProvider(
      { scheme: 'file' },
      { provideCodeLenses, onDidChangeCodeLenses: changeEmitter.event },
    ),
  );
}
