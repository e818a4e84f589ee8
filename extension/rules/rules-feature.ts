/** Creates the Rules view, the rule pages and the services behind them. */

import type * as vscode from 'vscode';
import type { Change, ChangeKind } from '../../core/client/operations/change';
import type { PlanOf } from '../../core/client/operations/checkout';
import { projectPaths } from '../../core/client/project/project-directory';
import { hasRuleFiles } from '../../core/client/rules/has-rule-files';
import { loadReadState } from '../feed/model/read-state';
import type { PageServices } from '../feed/pages/load-conversation';
import type { LanguageService } from '../language/client';
import { openEditorCheckout } from '../project/open-checkout';
import type { Project } from '../project/project';
import { findUnsharedEntries } from '../share/unshared-entries';
import { ActiveFile } from './active-file';
import { RuleOperationsClient } from './operations-client';
import { PromptPage } from './prompt-page';
import { provideRuleHover } from './rule-hover';
import { provideRulePages } from './rule-pages';
import { RulesView } from './rules-view';
import { provideShareLens, trackActiveRuleFile } from './share-lens';
import { ThisFile } from './this-file';
import { UpdateNotices } from './update-notices';
import { WorkspaceRules } from './workspace-rules';

export interface RulesFeature {
  readonly workspace: WorkspaceRules;
  readonly operations: RuleOperationsClient;
  readonly promptPage: PromptPage;
  readonly thisFile: ThisFile;
  readonly view: RulesView;
  /** Lists a project's unshared entries. If that involves compiling rules, the language server does it. */
  readonly findUnshared: (project: Project) => ReturnType<typeof findUnsharedEntries>;
  /** Plans a change. If that may involve compiling rules, the language server does it. */
  readonly plan: <K extends ChangeKind>(root: string, change: Change<K>) => Promise<PlanOf<K>>;
  /** Loads what is unread. If that may involve followed rules, the language server does it. */
  readonly loadReadState: (project: Project) => ReturnType<typeof loadReadState>;
}

export function createRulesFeature(
  { workspaceState, subscriptions }: vscode.ExtensionContext,
  services: PageServices,
  languageService: LanguageService,
  log: vscode.LogOutputChannel,
): RulesFeature {
  const operations = new RuleOperationsClient((request, token) => languageService.sendOperation(request, token));
  const workspace = new WorkspaceRules(services.projects, operations, log);
  const activeFile = new ActiveFile(workspace, log);
  const thisFile = new ThisFile(workspace, activeFile);
  const view = new RulesView(workspace, thisFile);
  const promptPage = new PromptPage();

  subscriptions.push(
    promptPage,
    languageService.onDidChangeRules((root) => workspace.reload(root)),
    provideRulePages(services, workspace),
    provideRuleHover(operations),
    workspace,
    activeFile,
    thisFile,
    view,
    new UpdateNotices(workspace, workspaceState),
    provideShareLens(workspace),
    trackActiveRuleFile(workspace),
  );

  const findUnshared: RulesFeature['findUnshared'] = ({ id, folder, origin }) =>
    hasRuleFiles(id) ? operations.call('findUnshared', id, origin) : findUnsharedEntries(folder, origin);
  const plan = async <K extends ChangeKind>(root: string, change: Change<K>): Promise<PlanOf<K>> =>
    hasRuleFiles(root)
      ? (operations.call('plan', root, change as Change) as Promise<PlanOf<K>>)
      : (await openEditorCheckout(projectPaths(root))).plan(change);
  const loadProjectReadState: RulesFeature['loadReadState'] = ({ id }) =>
    hasRuleFiles(id) ? operations.call('loadReadState', id) : loadReadState(id);
  return { workspace, operations, promptPage, thisFile, view, findUnshared, plan, loadReadState: loadProjectReadState };
}
