/** The rule state of every project in the window. */

import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { HOUR_MS } from '../../core/base/units';
import type { WorkspaceProjects } from '../project/projects';
import type { RuleOperationsClient } from './operations-client';
import { ProjectRuleState } from './project-rule-state';
import type { PendingUpdate, RuleDetails } from './rule-info';
import { createNestedProject, listActiveRuleRoots, type RuleProject } from './rule-project';

export interface ProjectUpdate {
  readonly state: ProjectRuleState;
  readonly update: PendingUpdate;
}

export class WorkspaceRules implements vscode.Disposable {
  private readonly states = new Map<RuleProject, ProjectRuleState>();
  /**
   * The nested projects in which the user has opened a file, by root. Searching the workspace instead would also find
   * test fixtures and vendored code.
   */
  private readonly nestedProjects = new Map<string, RuleProject>();
  private readonly changeEmitter = new vscode.EventEmitter<void>();
  readonly onDidChange = this.changeEmitter.event;
  private readonly subscriptions: vscode.Disposable;

  constructor(
    private readonly projects: WorkspaceProjects,
    readonly operations: RuleOperationsClient,
    log: vscode.LogOutputChannel,
  ) {
    const timer = setInterval(() => {
      for (const { sources } of this.all) sources.checkGitSources();
    }, HOUR_MS);
    this.subscriptions = vscode.Disposable.from(
      this.changeEmitter,
      new vscode.Disposable(() => clearInterval(timer)),
      projects.onDidChange((project) => {
        if (project === undefined) this.updateProjectList();
        else
          this.states
            .get(project)
            ?.onProjectChanged()
            .catch((error: unknown) => log.error(`${project.name}: ${getErrorMessage(error)}`));
      }),
      // A retraction may affect a pinned rule. The event also fires, without marks, for every new entry on the hub.
      projects.onFeedEvent(([project, event]) => {
        const isRetraction = event.kind === 'marked' && event.marks.some(({ kind }) => kind === 'redacted');
        if (isRetraction) void this.states.get(project)?.reload();
      }),
      vscode.window.onDidChangeActiveTextEditor(() => {
        if (this.listNewNestedRoots().length > 0) this.updateProjectList();
      }),
      vscode.workspace.onDidGrantWorkspaceTrust(() => this.reload()),
      // Don't rely on the file watcher alone, because it drops events under load and users can disable it.
      vscode.workspace.onDidSaveTextDocument(({ uri }) =>
        this.all.find((state) => state.definesRules(uri.fsPath))?.reload(),
      ),
      vscode.window.onDidChangeWindowState(({ focused }) => focused && this.reload()),
    );
  }

  get all(): ProjectRuleState[] {
    return [...this.states.values()];
  }

  get updates(): ProjectUpdate[] {
    return this.all.flatMap((state) => state.sources.updates.map((update) => ({ state, update })));
  }

  /** @param root defaults to all projects */
  reload(root?: string): void {
    const states = this.all.filter(({ project }) => root === undefined || project.id === root);
    for (const state of states) void state.reload();
    // A file outside the workspace has rules too.
    if (states.length === 0) this.changeEmitter.fire();
  }

  byRoot(root: string): ProjectRuleState | undefined {
    return this.all.find(({ project }) => project.id === root);
  }

  /** Whether a project is inside a workspace folder, but isn't the project of a workspace folder. */
  isNested(root: string): boolean {
    const isInWorkspace = vscode.workspace.getWorkspaceFolder(vscode.Uri.file(root)) !== undefined;
    return isInWorkspace && this.projects.byId(root) === undefined;
  }

  /** Finds the project's own rule that a file defines. */
  findLocalRule(file: string): RuleDetails | undefined {
    return this.all
      .flatMap(({ snapshot }) => snapshot.rules)
      .find((rule) => rule.source === undefined && rule.path === file);
  }

  dispose(): void {
    this.subscriptions.dispose();
    for (const state of this.all) state.dispose();
  }

  private listNewNestedRoots(): string[] {
    return listActiveRuleRoots().filter((root) => this.isNested(root) && !this.nestedProjects.has(root));
  }

  private updateProjectList(): void {
    for (const root of this.nestedProjects.keys()) if (!this.isNested(root)) this.nestedProjects.delete(root);
    for (const root of this.listNewNestedRoots()) this.nestedProjects.set(root, createNestedProject(root));
    const currentProjects = [...this.projects.all, ...this.nestedProjects.values()];

    for (const [project, state] of this.states) {
      if (currentProjects.includes(project)) continue;
      this.states.delete(project);
      state.dispose();
    }

    for (const project of currentProjects.filter((candidate) => !this.states.has(candidate))) {
      const state = new ProjectRuleState(project, this.operations, {
        changed: () => this.changeEmitter.fire(),
        // The project watches only its entry files, but its unshared entries include rules from any folder.
        localRulesChanged: () => void this.projects.byId(project.id)?.refreshShares(),
      });
      this.states.set(project, state);
      void state.reload();
    }
    this.changeEmitter.fire();
  }
}
