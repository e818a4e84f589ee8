/** Provides entries' versions as read-only documents, which follow retractions while they are open. */

import * as vscode from 'vscode';
import { throttle } from '../../common/throttle';
import type { WorkspaceProjects } from '../../project/projects';
import { renderVersion, VERSION_SCHEME } from './entry-diff';
import { MISSING_ENTRY_MESSAGE } from './entry-uri';

const REFRESH_MS = 300;

export function provideVersionDocuments(projects: WorkspaceProjects): vscode.Disposable {
  const changeEmitter = new vscode.EventEmitter<vscode.Uri>();
  const refreshThrottle = throttle(REFRESH_MS, () => {
    for (const { uri } of vscode.workspace.textDocuments) if (uri.scheme === VERSION_SCHEME) changeEmitter.fire(uri);
  });
  return vscode.Disposable.from(
    changeEmitter,
    projects.onFeedEvent(refreshThrottle.changed),
    projects.onDidChange(refreshThrottle.changed),
    new vscode.Disposable(refreshThrottle.close),
    vscode.workspace.registerTextDocumentContentProvider(VERSION_SCHEME, {
      onDidChange: changeEmitter.event,
      provideTextDocumentContent: async (uri) => (await renderVersion(projects, uri)) ?? MISSING_ENTRY_MESSAGE,
    }),
  );
}
