/** Sets up AI agents: the setup command, and the offers that follow a project's first share. */
import * as vscode from 'vscode';
import { pluralize } from '../../core/base/units';
import type { Project } from '../project/project';
import { queueNotification } from '../common/notification-queue';
import {
  showInfo,
  createAction,
  DISMISS_ACTION,
  type MessageAction,
  setContext,
  showSuccess,
} from '../common/vscode-helpers';
import { getErrorMessage } from '../../core/base/errors';
import { type App, ensureContextFolder } from './app';
import { findBuiltInAgent } from './editor-forks';
import { findImportable } from './import-entries';
import { completeWalkthroughStep } from './walkthrough';

/** Storage key for the list of projects in which the first-run prompts have already been shown. */
const PROMPTED_PROJECTS_KEY = 'agentsAsked';
const SETUP_TIMEOUT_MS = 20_000;

interface InstallResult {
  /** The files that were changed. With `--dry-run`, the files that would be changed. */
  readonly changed: readonly string[];
  /** A step the user must take before external agents can run `ctx`. */
  readonly next: string | null;
}

/** Sets up the agents that ctx detects, and the editor's own agent if that agent needs a configuration file. */
async function install({ hub }: App, { paths }: Project, ...flags: readonly string[]): Promise<InstallResult> {
  const run = (...extraArgs: readonly string[]): Promise<InstallResult> =>
    hub.runJsonCommand(paths.root, ['agent', '--install', ...flags, ...extraArgs], SETUP_TIMEOUT_MS);
  const detectedResult = await run();
  const agent = findBuiltInAgent(vscode.env.appName);
  if (agent === undefined) return detectedResult;
  const { changed, next } = await run('--client', agent);
  return { changed: [...new Set([...detectedResult.changed, ...changed])], next: detectedResult.next ?? next };
}

/** Completes the walkthrough's step. VS Code doesn't notice a command that the extension runs itself. */
function markAgentsSetUp(app: App): void {
  setContext('ctxHub.agentsSetUp', true);
  completeWalkthroughStep(app, 'agents');
}

const formatFileList = (files: readonly string[]): string =>
  files.map((file) => vscode.workspace.asRelativePath(file, false)).join(', ');

export async function setUpAgents(app: App, project: Project): Promise<void> {
  await ensureContextFolder(project);
  const { changed, next } = await install(app, project);
  markAgentsSetUp(app);
  if (next !== null) {
    const copyAction = { title: 'Copy', run: () => vscode.env.clipboard.writeText(next.replace(/^[^:]+: /, '')) };
    void queueNotification(() => showInfo(`Agents outside VS Code can't run ctx yet. ${next}`, copyAction));
  }
  const { name } = project;
  showSuccess(
    changed.length === 0
      ? `AI agents are already set up for ${name}`
      : `AI agents set up for ${name}: ${formatFileList(changed)}`,
  );
}

/** Offers, once per project and one at a time, to set up AI agents and to import existing ADRs and guidelines. */
export async function showFirstShareOffers(app: App, project: Project): Promise<void> {
  const { globalState } = app.context;
  const promptedIds = globalState.get<readonly string[]>(PROMPTED_PROJECTS_KEY, []);
  if (promptedIds.includes(project.id)) return;
  await globalState.update(PROMPTED_PROJECTS_KEY, [...promptedIds.slice(-200), project.id]);
  const offer = (question: string, action: MessageAction): Promise<void> =>
    queueNotification(() => showInfo(question, action, { ...DISMISS_ACTION, title: 'Not Now' }));
  try {
    const { changed } = await install(app, project, '--dry-run');
    if (changed.length === 0) markAgentsSetUp(app);
    else {
      const question = `Let AI agents in this project search entries from other projects? This changes ${formatFileList(changed)}.`;
      await offer(question, createAction('Set Up AI Agents', 'ctxHub.setUpAgents', project.id));
    }
    const count = (await findImportable(app, project)).length;
    if (count === 0) return;
    const countText = pluralize(count, 'decision or guideline', 'decisions and guidelines');
    const question = `${project.name} already has ${countText}. Import and share ${count === 1 ? 'it' : 'them'} too?`;
    await offer(question, createAction('Import…', 'ctxHub.importEntries', project.id));
  } catch (error) {
    app.log.error(`${project.name}: first-run checks failed: ${getErrorMessage(error)}`);
  }
}
