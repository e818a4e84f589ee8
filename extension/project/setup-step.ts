/** Chooses the welcome view's one button for a project that isn't connected. */
import fs from 'node:fs';
import path from 'node:path';
import * as vscode from 'vscode';
import { readJoinedHubs } from '../../core/client/state/joined-hubs';
import { PROJECT_FILE } from '../../core/git/project-settings';
import { coalesce } from '../common/coalesce';
import { setContext } from '../common/vscode-helpers';
import type { HubService } from '../hub/hub-service';
import type { WorkspaceProjects } from './projects';

async function findSetupStep({ all }: WorkspaceProjects, hub: HubService): Promise<'connect' | 'join' | 'start'> {
  const joinedHubs = await readJoinedHubs(process.env);
  const ownHub = (await hub.localId()) ?? (await hub.findDeparted());
  if (joinedHubs.length > 0 || ownHub !== undefined) return 'connect';
  // Someone has connected this repository to a hub that this machine doesn't know.
  return all.some(({ paths }) => fs.existsSync(path.join(paths.root, PROJECT_FILE))) ? 'join' : 'start';
}

export function watchSetupStep(projects: WorkspaceProjects, hub: HubService): vscode.Disposable {
  const update = coalesce(async () => {
    if (projects.all.some(({ connection }) => connection !== undefined)) return;
    // Connecting reports what is wrong with the files.
    setContext('ctxHub.setupStep', await findSetupStep(projects, hub).catch(() => 'start'));
  });
  return vscode.Disposable.from(
    projects.onDidChange(update.request),
    // Another window or a terminal may have joined a hub.
    vscode.window.onDidChangeWindowState(({ focused }) => focused && update.request()),
    new vscode.Disposable(update.close),
  );
}
