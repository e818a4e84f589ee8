/** The rows under "For you" for entries that are still in their own documents. */

import * as vscode from 'vscode';
import { getErrorMessage } from '../../../core/base/errors';
import { getTypeInfo } from '../../../core/model/entry/entry-types';
import { toPlainTitle } from '../../../core/model/entry/untrusted-text';
import { coalesce } from '../../common/coalesce';
import { toStableCommand } from '../../common/stable-command';
import type { WorkspaceProjects } from '../../project/projects';
import type { EntryDocuments, UnfinishedDocument } from '../../share/entry-documents';
import { toRowLabel } from './entry-item';

export interface DocumentRow extends Pick<UnfinishedDocument, 'file' | 'type' | 'title'> {
  readonly kind: 'document';
  readonly isEdit: boolean;
  /** The project's name, if the window has several projects. */
  readonly project: string | undefined;
}

function toDocumentRow(document: UnfinishedDocument, namesProject: boolean): DocumentRow {
  const { file, type, title, original, project } = document;
  const isEdit = original !== undefined;
  return { kind: 'document', file, type, title, isEdit, project: namesProject ? project.name : undefined };
}

/** Calls `show` with the rows whenever they may have changed. */
export function watchDocuments(
  documents: EntryDocuments,
  projects: WorkspaceProjects,
  show: (rows: readonly DocumentRow[]) => void,
  log: vscode.LogOutputChannel,
): vscode.Disposable {
  const loader = coalesce(async () => {
    try {
      show((await documents.listUnfinished()).map((document) => toDocumentRow(document, projects.all.length > 1)));
    } catch (error) {
      log.warn(`can't list unfinished documents: ${getErrorMessage(error)}`);
    }
  });
  return vscode.Disposable.from(documents.onDidChange(loader.request), new vscode.Disposable(loader.close));
}

export function createDocumentItem({ file, type, title, isEdit, project }: DocumentRow): vscode.TreeItem {
  const state = isEdit ? 'unfinished edit' : 'unfinished';
  const summary = `${getTypeInfo(type).name}: ${toPlainTitle(title)}. This text is only in its document.`;
  return Object.assign(new vscode.TreeItem(toRowLabel(title)), {
    id: `document:${file}`,
    description: project === undefined ? state : `${state} · ${project}`,
    iconPath: new vscode.ThemeIcon('edit'),
    contextValue: 'document',
    tooltip: summary,
    accessibilityInformation: { label: summary },
    command: toStableCommand('Open', 'ctxHub.document.open', { file }),
  });
}
