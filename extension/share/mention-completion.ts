/** Completes `@` with a user's name wherever an entry is written: its own document, a `.context` file or an ADR. */

import path from 'node:path';
import * as vscode from 'vscode';
import { findMentionAtCursor } from '../../core/model/entry/mention-typing';
import { isContextFile } from '../common/vscode-helpers';
import type { Project } from '../project/project';
import type { WorkspaceProjects } from '../project/projects';
import type { EntryDocuments } from './entry-documents';
import { listUserNames } from './mentions';

async function findProject(
  document: vscode.TextDocument,
  documents: EntryDocuments,
  projects: WorkspaceProjects,
): Promise<Project | undefined> {
  const entryDocument = await documents.find(document.uri);
  if (entryDocument !== undefined) return projects.byId(entryDocument.root);
  const project = projects.findByUri(document.uri);
  const isRecord = project?.records.all.some(
    (record) => path.join(project.paths.root, record.path) === document.uri.fsPath,
  );
  return isRecord === true || isContextFile(document) ? project : undefined;
}

export function provideMentionCompletion(documents: EntryDocuments, projects: WorkspaceProjects): vscode.Disposable {
  const provider: vscode.CompletionItemProvider = {
    async provideCompletionItems(document, position) {
      const typed = findMentionAtCursor({ text: document.getText(), cursor: document.offsetAt(position) });
      if (typed === undefined) return undefined;
      const project = await findProject(document, documents, projects);
      if (project === undefined) return undefined;

      const range = new vscode.Range(position.translate(0, -`@${typed}`.length), position);
      const names = await listUserNames(project);
      return names.map((name) => ({ label: `@${name}`, kind: vscode.CompletionItemKind.User, range }));
    },
  };
  return vscode.languages.registerCompletionItemProvider({ scheme: 'file' }, provider, '@');
}
