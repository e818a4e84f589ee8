/** Completes `@` with a user's name wherever an entry is written: its own document, a `.context` file or an ADR. */

import path from 'node:path';
import * as vscode from 'vscode';
import { blankFencedCode } from '../../core/base/code-fence';
import { findTypedMention } from '../../core/model/entry/mentions';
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

function isInCodeBlock(document: vscode.TextDocument, position: vscode.Position): boolean {
  const textBefore = document.getText(new vscode.Range(new vscode.Position(0, 0), position));
  return !blankFencedCode(textBefore).endsWith(textBefore.slice(textBefore.lastIndexOf('@')));
}

export function provideMentionCompletion(documents: EntryDocuments, projects: WorkspaceProjects): vscode.Disposable {
  const provider: vscode.CompletionItemProvider = {
    async provideCompletionItems(document, position) {
      const typed = findTypedMention(document.lineAt(position).text.slice(0, position.character));
      if (typed === undefined) return undefined;
      const project = await findProject(document, documents, projects);
      if (project === undefined || isInCodeBlock(document, position)) return undefined;

      const range = new vscode.Range(position.translate(0, -`@${typed}`.length), position);
      const names = await listUserNames(project);
      return names.map((name) => ({ label: `@${name}`, kind: vscode.CompletionItemKind.User, range }));
    },
  };
  return vscode.languages.registerCompletionItemProvider({ scheme: 'file' }, provider, '@');
}
