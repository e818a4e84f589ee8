/** Helpers that give tests inside the extension host access to the extension, its projects and a shared hub. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import * as vscode from 'vscode';
import { projectPaths, type ProjectPaths } from '../../../../core/client/project/project-directory';
import type { ExtensionParts } from '../../../../extension/extension';
import { until } from '../../../support/processes';

export function activateExtension(): Thenable<ExtensionParts> {
  const extension = vscode.extensions.getExtension<ExtensionParts>('ctx-hub.ctx-hub');
  assert.ok(extension, 'the extension is installed');
  return extension.activate();
}

export async function extensionApi() {
  const { view, projectsView, projects, statusBar, agentServers } = await activateExtension();
  return {
    feed: view.model,
    feedTree: view,
    projectsTree: projectsView,
    listRows: () => view.model.rows,
    /** The rows that a project other than the entry's own has received. */
    listReceived: () =>
      projects.all.flatMap(({ id: source, origin }) =>
        [...view.model.getPage(source).items, ...view.model.getPage(source).backlogEntries].flatMap((entry) =>
          'id' in entry && entry.origin !== origin ? { source, entry } : [],
        ),
      ),
    listNeedsYou: () =>
      view
        .getChildren()
        .filter((group) => view.getTreeItem(group).label === 'For you')
        .flatMap((group) => view.getChildren(group)),
    statusBarText: () => statusBar.text,
    agentServers: () => agentServers.provideMcpServerDefinitions(),
    reconnectNow: (name: string) => projects.byId(project(name).root)?.syncNow(),
    projects: () =>
      projects.all.map(({ paths, status, shares }) => ({ root: paths.root, status, pending: shares.pending })),
  };
}

export function project(name: string): ProjectPaths {
  const folder = vscode.workspace.workspaceFolders?.find((candidate) => candidate.name === name);
  assert.ok(folder, `the workspace has a folder ${name}`);
  return projectPaths(folder.uri.fsPath);
}

type Known = ReturnType<Awaited<ReturnType<typeof extensionApi>>['projects']>[number];

async function find(name: string): Promise<Known | undefined> {
  const { root } = project(name);
  return (await extensionApi()).projects().find((candidate) => candidate.root === root);
}

export async function statusOf(name: string): Promise<Known> {
  const found = await find(name);
  assert.ok(found, `the extension knows ${name}`);
  return found;
}

/** False until the extension has detected a newly opened folder. */
export async function isLive(name: string): Promise<boolean> {
  const status = (await find(name))?.status;
  return status?.kind === 'connected' && status.sync.phase === 'live';
}

export const run = (command: string, ...args: unknown[]): Promise<unknown> =>
  Promise.resolve(vscode.commands.executeCommand(`ctxHub.${command}`, ...args));

/** Each command is a round trip through the window, so don't repeat it as often as `until` would. */
const ANSWER_INTERVAL_MS = 150;

/** Repeats a workbench command, such as accepting a quick pick, until the command that prompts has finished. */
export async function answerUntilDone(running: Promise<unknown>, answer: string): Promise<void> {
  const finished = running.then(() => true);
  const answerOnce = async (): Promise<boolean> => {
    if (await Promise.race([finished, delay(ANSWER_INTERVAL_MS, false)])) return true;
    await vscode.commands.executeCommand(`workbench.action.${answer}`);
    return false;
  };
  await until('the command is done', answerOnce, 60_000);
}

/** Makes a project the current one by opening one of its files. */
export async function show(file: string): Promise<vscode.TextEditor> {
  return vscode.window.showTextDocument(vscode.Uri.file(file), { preview: false });
}

let connected: Promise<void> | undefined;

/** Connects both projects to the local hub with one click each, as a user would. */
export function connectBoth(): Promise<void> {
  connected ??= (async () => {
    for (const name of ['alpha', 'beta'] as const) {
      await show(project(name).files.decision);
      await run('startSharing');
    }
    for (const name of ['alpha', 'beta'] as const) await until(`${name} is live`, () => isLive(name), 20_000);
  })();
  return connected;
}

export const homeDir = (): string => {
  const home = process.env['HOME'];
  assert.ok(home !== undefined && path.basename(path.dirname(home)).startsWith('ctx-ui-'), 'HOME is the test’s own');
  return home;
};

/** Takes a project that is already connected to the hub and adds it to the window. */
export async function openProject(dir: string): Promise<void> {
  const { length } = vscode.workspace.workspaceFolders ?? [];
  // VS Code rejects a workspace folder change while a previous change is still in progress.
  await until('the editor takes the folder', () =>
    vscode.workspace.updateWorkspaceFolders(length, 0, { uri: vscode.Uri.file(dir) }),
  );
  const name = path.basename(dir);
  await until('the folder is open', () => vscode.workspace.workspaceFolders?.[length]?.name === name);
}

/** Closes every project except `alpha` and `beta`. */
export async function closeOpened(): Promise<void> {
  const count = (): number => vscode.workspace.workspaceFolders?.length ?? 0;
  await until(
    'the editor takes the change',
    () => count() <= 2 || vscode.workspace.updateWorkspaceFolders(2, count() - 2),
  );
  await until('the folders are closed', () => count() <= 2);
}
