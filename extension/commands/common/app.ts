/** `App` has the services that all commands use. The helpers choose which project a command applies to. */

import fs from 'node:fs';
import * as vscode from 'vscode';
import { createContextFiles } from '../../../core/client/project/context-file';
import type { FileEntries } from '../../code/file-entries';
import { showInfo } from '../../common/vscode-helpers';
import type { FeedController } from '../../feed/feed-controller';
import type { FeedView } from '../../feed/feed-view';
import type { OpenPages } from '../../feed/open-pages';
import type { ProjectsView } from '../../feed/projects-view';
import type { WhatsNew } from '../../feed/whats-new/whats-new';
import type { HubService } from '../../hub/hub-service';
import { showIgnoredWarning } from '../../project/ignored-warning';
import type { Project } from '../../project/project';
import type { WorkspaceProjects } from '../../project/projects';
import type { RulesFeature } from '../../rules/rules-feature';
import type { EntryDocuments } from '../../share/entry-documents';
import { CONNECT_ACTIONS, type Sharing } from '../../share/sharing';

export interface App {
  readonly context: vscode.ExtensionContext;
  readonly log: vscode.LogOutputChannel;
  readonly projects: WorkspaceProjects;
  readonly view: FeedView;
  readonly feed: FeedController;
  readonly pages: OpenPages;
  readonly whatsNew: WhatsNew;
  readonly projectsView: ProjectsView;
  readonly fileEntries: FileEntries;
  readonly hub: HubService;
  readonly sharing: Sharing;
  readonly documents: EntryDocuments;
  readonly rules: RulesFeature;
}

/** @returns `undefined` if the user canceled, or if no folder is open (in which case a message is shown) */
async function chooseProject(app: App, candidates = app.projects.all): Promise<Project | undefined> {
  if (candidates.length === 0) {
    const run = (): unknown => vscode.commands.executeCommand('vscode.openFolder');
    await showInfo('Open a project folder first.', { title: 'Open Folder', run });
    return undefined;
  }
  return app.projects.active ?? chooseAmong(app, candidates);
}

/**
 * How long a command waits for the user to trust the workspace. Without this timeout, granting trust much later would
 * run a command that the user has forgotten about.
 */
const TRUST_TIMEOUT_MS = 3 * 60_000;

/** Prompts for workspace trust if needed, and resolves once the user grants trust or the wait times out. */
export async function requireTrust(): Promise<boolean> {
  if (vscode.workspace.isTrusted) return true;
  await vscode.commands.executeCommand('workbench.trust.manage');
  const isTrusted = await new Promise<boolean>((resolve) => {
    const listener = vscode.workspace.onDidGrantWorkspaceTrust(() => resolve(true));
    setTimeout(() => {
      listener.dispose();
      resolve(false);
    }, TRUST_TIMEOUT_MS);
  });
  // Close the Workspace Trust editor, which would otherwise cover the command's result.
  if (isTrusted) await vscode.commands.executeCommand('workbench.action.closeActiveEditor');
  return isTrusted;
}

/** Returns a trusted project, which may not have a `.context` folder yet. */
export const chooseTrustedProject = async (app: App): Promise<Project | undefined> =>
  (await requireTrust()) ? chooseProject(app) : undefined;

/** Chooses among some of the window's projects. The active project is used only if it is one of them. */
export async function chooseAmong(app: App, candidates: readonly Project[]): Promise<Project | undefined> {
  const { active } = app.projects;
  if (active !== undefined && candidates.includes(active)) return active;
  if (candidates.length === 1) return candidates[0];
  const items = candidates.map((project) => ({ label: project.name, description: project.paths.root, project }));
  return (await vscode.window.showQuickPick(items, { placeHolder: 'Select a project', ignoreFocusOut: true }))?.project;
}

/** Creates a project's `.context` folder if needed. Call this after the last prompt, so that canceling leaves no files. */
export async function ensureContextFolder(project: Project): Promise<void> {
  if (project.status.kind === 'noContext') await createEntryFiles(project);
}

export async function createEntryFiles(project: Project): Promise<void> {
  await createContextFiles(project.paths);
  void showIgnoredWarning(project.paths, Object.values(project.paths.files).filter(fs.existsSync));
  await project.refresh();
}

/** Returns a trusted, connected project. If the project isn't connected, offers to connect it. */
export async function requireConnected(app: App): Promise<Project | undefined> {
  if (!(await requireTrust())) return undefined;
  const connectedProjects = app.projects.all.filter(({ connection }) => connection !== undefined);
  const project = await chooseProject(app, connectedProjects.length > 0 ? connectedProjects : undefined);
  if (project === undefined || project.connection !== undefined) return project;
  void showInfo(`${project.name} is not connected to a hub.`, ...CONNECT_ACTIONS);
  return undefined;
}
