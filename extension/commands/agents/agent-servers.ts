/** Registers a `ctx mcp` server for each workspace project, so that the editor's agents work without configuration. */

import * as vscode from 'vscode';
import { getErrorMessage } from '../../../core/base/errors';
import { findRepository } from '../../../core/client/records/find-project';
import { userHome } from '../../../core/machine/files/platform';
import { getEditorProxyVariables } from '../../../core/machine/proxy-settings';
import { toProjectName } from '../../../core/model/entry/entry';
import { getEditorGitVariables } from '../../common/editor-git';
import type { HubService } from '../../hub/hub-service';
import type { Project } from '../../project/project';
import type { WorkspaceProjects } from '../../project/projects';
import { CursorServers } from './editor-forks';

const getServerEnv = () => ({ ...getEditorProxyVariables(), ...getEditorGitVariables(), ELECTRON_RUN_AS_NODE: '1' });

/**
 * Whether an agent could find anything in a project. Any repository qualifies: nearly all have a guide, and making sure
 * would mean reading them whenever a window opens.
 */
const isSearchable = ({ hasContent, paths }: Project): boolean =>
  hasContent || findRepository(paths.root, userHome(process.env)) !== undefined;

export class AgentServers implements vscode.McpServerDefinitionProvider<vscode.McpStdioServerDefinition> {
  private readonly changeEmitter = new vscode.EventEmitter<void>();
  readonly onDidChangeMcpServerDefinitions = this.changeEmitter.event;
  private reportedRoots = '';

  constructor(
    private readonly projects: WorkspaceProjects,
    private readonly hub: HubService,
    private readonly log: vscode.LogOutputChannel,
  ) {}

  /**
   * Registers the servers. This never throws, because the rest of the extension must also work in an editor that lacks
   * the API.
   */
  register(): vscode.Disposable {
    this.projects.onDidChange(() => {
      const roots = this.servedProjects.map(({ id }) => id).join('\n');
      if (roots !== this.reportedRoots) this.changeEmitter.fire();
      this.reportedRoots = roots;
    });
    try {
      const cursorServers = CursorServers.find(vscode);
      const registration =
        cursorServers === undefined
          ? vscode.lm.registerMcpServerDefinitionProvider('ctxHub.agentServers', this)
          : this.registerWithCursor(cursorServers);
      return vscode.Disposable.from(registration, this.changeEmitter);
    } catch (error) {
      this.logFailure(error);
      return vscode.Disposable.from(this.changeEmitter);
    }
  }

  /** Makes the editor ask for the servers again, because their environment has changed. */
  refresh(): void {
    this.changeEmitter.fire();
  }

  async provideMcpServerDefinitions(): Promise<vscode.McpStdioServerDefinition[]> {
    const servedProjects = this.servedProjects;
    if (servedProjects.length === 0) return [];
    const { script } = await this.hub.installCli();
    return servedProjects.map(({ name, paths }) => {
      const { McpStdioServerDefinition } = vscode;
      // Without `--project`, every server would choose the window's first project.
      const args = [script, 'mcp', '--project', paths.root];
      const server = new McpStdioServerDefinition(
        `ctx ${name}`,
        process.execPath,
        args,
        getServerEnv(),
        this.hub.version,
      );
      server.cwd = vscode.Uri.file(paths.root);
      return server;
    });
  }

  private registerWithCursor(cursor: CursorServers): vscode.Disposable {
    const update = async (): Promise<void> => {
      const { script } = await this.hub.installCli();
      // Cursor has no option for the working directory.
      const servers = this.servedProjects.map(({ name, paths }) => {
        const server = {
          command: process.execPath,
          args: [script, 'mcp', '--project', paths.root],
          env: getServerEnv(),
        };
        return [`ctx-${toProjectName(name)}`, server] as const;
      });
      cursor.update(new Map(servers));
    };
    this.changeEmitter.event(() => update().catch((error: unknown) => this.logFailure(error)));
    return new vscode.Disposable(() => cursor.update(new Map()));
  }

  private logFailure(error: unknown): void {
    this.log.warn(`failed to register the MCP server; run "Set Up AI Agents" instead: ${getErrorMessage(error)}`);
  }

  /** The projects for which an MCP server is registered. The list is empty in Restricted Mode. */
  private get servedProjects(): WorkspaceProjects['all'] {
    return vscode.workspace.isTrusted ? this.projects.all.filter(isSearchable) : [];
  }
}
