/** Sets up AI agents: the setup command, the first-run prompts and the MCP server provider. */
import * as vscode from 'vscode';
import { pluralize } from '../../core/base/units';
import type { HubService } from '../hub/hub-service';
import type { Project } from '../project/project';
import type { WorkspaceProjects } from '../project/projects';
import { showInfo, createAction, showSuccess } from '../common/vscode-helpers';
import { getErrorMessage } from '../../core/base/errors';
import type { App } from './app';
import { findImportable } from './import-entries';

/** Storage key for the list of projects in which the first-run prompts have already been shown. */
const ASKED = 'agentsAsked';
const SETUP_TIMEOUT_MS = 20_000;

interface Installed {
  /** The files that were changed. With `--dry-run`, the files that would be changed. */
  readonly changed: readonly string[];
  /** A step the user must take before external agents can run `ctx`. */
  readonly next: string | null;
}

const install = ({ hub }: App, { paths }: Project, ...more: readonly string[]): Promise<Installed> =>
  hub.ask(paths.root, ['agent', '--install', ...more], SETUP_TIMEOUT_MS);

const namesOf = (files: readonly string[]): string =>
  files.map((file) => vscode.workspace.asRelativePath(file, false)).join(', ');

export async function setUpAgents(app: App, project: Project): Promise<void> {
  const { changed, next } = await install(app, project);
  if (next !== null) {
    void showInfo(`Agents outside VS Code can't run ctx yet. ${next}`, {
      title: 'Copy',
      run: () => vscode.env.clipboard.writeText(next.replace(/^[^:]+: /, '')),
    });
  }
  const { name } = project;
  showSuccess(
    changed.length === 0
      ? `AI agents are already set up for ${name}`
      : `AI agents set up for ${name}: ${namesOf(changed)}`,
  );
}

/** Offers, once per project, to import existing ADRs and rules and to set up AI agents. */
export async function showFirstRunOffers(app: App, project: Project): Promise<void> {
  const { globalState } = app.context;
  const asked = globalState.get<readonly string[]>(ASKED, []);
  if (project.connection === undefined || asked.includes(project.id)) return;
  await globalState.update(ASKED, [...asked.slice(-200), project.id]);
  try {
    const count = (await findImportable(app, project)).length;
    if (count > 0) {
      const found = pluralize(count, 'decision or rule', 'decisions and rules');
      const message = `${project.name} has ${found} that you can import and share.`;
      void showInfo(message, createAction('Import…', 'ctxHub.importEntries'));
    }
    const { changed } = await install(app, project, '--dry-run');
    if (changed.length === 0) return;
    const question = 'Let AI agents in this project search entries from other projects?';
    const setUp = createAction('Set Up AI Agents', 'ctxHub.setUpAgents', project.id);
    await showInfo(`${question} This changes ${namesOf(changed)}.`, setUp);
  } catch (error) {
    app.log.error(`${project.name}: first-run checks failed: ${getErrorMessage(error)}`);
  }
}

/** Registers a `ctx mcp` server for each workspace project, so that agents in VS Code work without configuration. */
export class AgentServers implements vscode.McpServerDefinitionProvider<vscode.McpStdioServerDefinition> {
  private readonly changed = new vscode.EventEmitter<void>();
  readonly onDidChangeMcpServerDefinitions = this.changed.event;
  /** The project folders last reported to VS Code. */
  private roots = '';

  constructor(
    private readonly projects: WorkspaceProjects,
    private readonly hub: HubService,
  ) {}

  register(): vscode.Disposable {
    const registration = vscode.lm.registerMcpServerDefinitionProvider('ctxHub.agentServers', this);
    this.projects.onDidChange(() => {
      const roots = this.served.map(({ id }) => id).join('\n');
      if (roots !== this.roots) this.changed.fire();
      this.roots = roots;
    });
    return vscode.Disposable.from(registration, this.changed);
  }

  async provideMcpServerDefinitions(): Promise<vscode.McpStdioServerDefinition[]> {
    const served = this.served;
    if (served.length === 0) return [];
    const { script } = await this.hub.commandLine();
    const env = { ELECTRON_RUN_AS_NODE: '1' };
    return served.map(({ name, paths }) => {
      const { McpStdioServerDefinition } = vscode;
      const args = [script, 'mcp'];
      const server = new McpStdioServerDefinition(`ctx ${name}`, process.execPath, args, env, this.hub.version);
      server.cwd = vscode.Uri.file(paths.root);
      return server;
    });
  }

  /** The projects for which an MCP server is registered. The list is empty in Restricted Mode. */
  private get served(): WorkspaceProjects['all'] {
    return vscode.workspace.isTrusted ? this.projects.all.filter(({ status }) => status.kind !== 'noContext') : [];
  }
}
