/** Shows the actions above the document in which an entry is being written. The first says who will get the entry. */

import * as vscode from 'vscode';
import { onHubError } from '../../core/base/errors';
import { toPlainTitle } from '../../core/model/entry/untrusted-text';
import { withoutIcons } from '../common/safe-text';
import { toStableCommand } from '../common/stable-command';
import type { HubService } from '../hub/hub-service';
import type { WorkspaceProjects } from '../project/projects';
import { nameNewAudience } from './audience';
import type { EntryDocuments } from './entry-documents';

export function provideDocumentLenses(
  documents: EntryDocuments,
  projects: WorkspaceProjects,
  hub: HubService,
): vscode.Disposable {
  const listCommands = async (uri: vscode.Uri): Promise<vscode.Command[]> => {
    const document = await documents.find(uri);
    if (document === undefined) return [];

    const { file, root, type, replaces } = document;
    const project = projects.byId(root);
    const audience = project && (await nameNewAudience(hub, project, type).catch(onHubError(() => undefined)));
    const share = audience === undefined ? 'Share…' : `Share with ${withoutIcons(audience)}`;
    const replacedTitle = replaces && withoutIcons(toPlainTitle(replaces.title, 60));
    const commands: vscode.Command[] = [
      // A lens drops an ordinary space after an icon.
      toStableCommand(`$(cloud-upload)\u00A0${share}`, 'ctxHub.document.share', { file }),
      toStableCommand('Keep Without Sharing', 'ctxHub.document.keep', { file }),
      toStableCommand('Discard', 'ctxHub.document.discard', { file }),
    ];
    if (replacedTitle !== undefined) commands.push({ title: `Replaces "${replacedTitle}"`, command: '' });
    return commands;
  };

  const changeEmitter = new vscode.EventEmitter<void>();
  const provideCodeLenses = async ({ uri }: vscode.TextDocument): Promise<vscode.CodeLens[]> =>
    (await listCommands(uri)).map((command) => new vscode.CodeLens(new vscode.Range(0, 0, 0, 0), command));
  const pattern = new vscode.RelativePattern(vscode.Uri.file(documents.store.folder), '*/*.md');
  return vscode.Disposable.from(
    changeEmitter,
    // Connecting the project, or switching its branch, changes who gets the entry.
    projects.onDidChange(() => changeEmitter.fire()),
    vscode.languages.registerCodeLensProvider(
      { scheme: 'file', pattern },
      { provideCodeLenses, onDidChangeCodeLenses: changeEmitter.event },
    ),
  );
}
