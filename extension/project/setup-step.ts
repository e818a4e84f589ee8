/** Chooses the welcome view's one button for a project that isn't connected. */

import * as vscode from 'vscode';
import { readProjectFile } from '../../core/client/project/project-file';
import { readJoinedHubs } from '../../core/client/state/joined-hubs';
import { readMainRemoteUrl } from '../../core/machine/git/default-branch';
import { findRepositoryRoot } from '../../core/machine/git/repository';
import { coalesce } from '../common/coalesce';
import { setContext } from '../common/vscode-helpers';
import type { HubService } from '../hub/hub-service';
import type { Project } from './project';
import type { WorkspaceProjects } from './projects';

/**
 * Whether the project file names the project, or can't be read. The file may also have only settings, such as the
 * folder for new decisions.
 */
const hasProjectName = ({ paths }: Project): Promise<boolean> => readProjectFile(paths).then(Boolean, () => true);

async function hasRecordsToMirror({ records, paths: { root } }: Project): Promise<boolean> {
  if (records.all.length === 0) return false;
  return (vscode.workspace.isTrusted ? await readMainRemoteUrl(root) : findRepositoryRoot(root)) !== undefined;
}

async function someProject(
  projects: readonly Project[],
  test: (project: Project) => Promise<boolean>,
): Promise<boolean> {
  const results = await Promise.all(projects.map(test));
  return results.some((hasPassed) => hasPassed);
}

async function findSetupStep({ all }: WorkspaceProjects, hub: HubService) {
  if ((await readJoinedHubs(process.env)).length > 0 || (await hub.findDeparted()) !== undefined) return 'connect';
  const hasHub = (await hub.localId()) !== undefined;
  // Someone has connected this repository to a hub that this machine doesn't know.
  if (!hasHub && (await someProject(all, hasProjectName))) return 'join';
  if (await someProject(all, hasRecordsToMirror)) return hasHub ? 'mirror' : 'startMirror';
  return hasHub ? 'connect' : 'start';
}

export function watchSetupStep(projects: WorkspaceProjects, hub: HubService): vscode.Disposable {
  const update = coalesce(async () => {
    if (projects.all.some(({ connection }) => connection !== undefined)) return;
    // Ignore errors here, because connecting reports what is wrong with the files.
    setContext('ctxHub.setupStep', await findSetupStep(projects, hub).catch(() => 'start'));
  });
  return vscode.Disposable.from(
    projects.onDidChange(update.request),
    // Another window or a terminal may have joined a hub.
    vscode.window.onDidChangeWindowState(({ focused }) => focused && update.request()),
    new vscode.Disposable(update.close),
  );
}
