/** Sets up AI agents. */

import * as vscode from 'vscode';
import { queueNotification } from '../../common/notification-queue';
import { showInfo, setContext, showSuccess } from '../../common/vscode-helpers';
import type { Project } from '../../project/project';
import { type App, ensureContextFolder } from '../common/app';
import { completeWalkthroughStep } from '../common/walkthrough';
import { findBuiltInAgent } from './editor-forks';

const SETUP_TIMEOUT_MS = 20_000;

interface InstallResult {
  /** The files that were changed. */
  readonly changed: readonly string[];
  /** A step the user must take before external agents can run `ctx`. */
  readonly next: string | null;
}

/** Sets up the agents that ctx detects, and the editor's own agent if that agent needs a configuration file. */
async function install({ hub }: App, { paths }: Project): Promise<InstallResult> {
  const run = (...extraArgs: readonly string[]): Promise<InstallResult> =>
    hub.runJsonCommand(paths.root, ['agent', '--install', ...extraArgs], SETUP_TIMEOUT_MS);
  const detectedResult = await run();
  const agent = findBuiltInAgent(vscode.env.appName);
  if (agent === undefined) return detectedResult;
  const { changed, next } = await run('--client', agent);
  return { changed: [...new Set([...detectedResult.changed, ...changed])], next: detectedResult.next ?? next };
}

const formatFileList = (files: readonly string[]): string =>
  files.map((file) => vscode.workspace.asRelativePath(file, false)).join(', ');

export async function setUpAgents(app: App, project: Project): Promise<void> {
  await ensureContextFolder(project);
  const { changed, next } = await install(app, project);
  setContext('ctxHub.agentsSetUp', true);
  completeWalkthroughStep(app, 'agents');

  if (next !== null) {
    // The advice has the form "What to do: command", and only the command is worth copying.
    const command = next.replace(/^[^:]+: /, '');
    const copyAction = { title: 'Copy', run: () => vscode.env.clipboard.writeText(command) };
    void queueNotification(() => showInfo(`Agents outside VS Code can't run ctx yet. ${next}`, copyAction));
  }

  const { name } = project;
  showSuccess(
    changed.length === 0
      ? `AI agents are already set up for ${name}`
      : `AI agents set up for ${name}: ${formatFileList(changed)}`,
  );
}
