/** The Rules view: the active file's rules, and each project's pending updates, problems, own rules and followed sources. */

import path from 'node:path';
import * as vscode from 'vscode';
import type { ShareState } from '../../core/model/entry/share-state';
import { toSingleLine } from '../../core/model/entry/untrusted-text';
import { MAIN_INSTRUCTION_FILE } from '../../core/rules/base/agent-block';
import type { RuleProblem } from '../../core/rules/formats/model';
import { UNSHARED_URI } from '../common/row-badges';
import { toStableCommand } from '../common/stable-command';
import { setContext } from '../common/vscode-helpers';
import { getCurrentState } from '../language/share-states';
import type { ProjectRuleState } from './project-rule-state';
import type { PendingUpdate, RuleDetails, SourceInfo } from './rule-info';
import { createGroupRow, createOpenCommand, createRuleRow, type RuleRow, RuleTree } from './rule-rows';
import type { ThisFile } from './this-file';
import type { WorkspaceRules } from './workspace-rules';

const MAX_PROBLEM_LENGTH = 1_000;

const STATE_LABELS: Readonly<Record<ShareState, string | undefined>> = {
  local: 'not shared',
  pending: 'queued',
  rejected: 'rejected',
  shared: undefined,
  edited: 'edited since shared',
  behind: 'newer version shared',
  diverged: 'edited on both sides',
  deleted: undefined,
  unmerged: 'change never merged',
  retracted: 'retracted',
};

/** @returns undefined if followers have the rule as it is, or if there is no hub to share it with */
function describeShareState({ shares, project }: ProjectRuleState, { entry }: RuleDetails): string | undefined {
  if (entry === undefined || project.connection === undefined) return undefined;
  return STATE_LABELS[getCurrentState(shares[entry.id], entry.sha256)];
}

const createUpdateRow = (root: string, { source, summary }: PendingUpdate): RuleRow => ({
  id: `update:${root}:${source}`,
  label: summary,
  tooltip: `${summary}. Select to review the changes.`,
  iconPath: new vscode.ThemeIcon('cloud-download', new vscode.ThemeColor('notificationsInfoIcon.foreground')),
  command: toStableCommand('Review', 'ctxHub.reviewRuleUpdate', { target: { root, source } }),
});

function createProblemRow(root: string, { file, line, severity, message }: RuleProblem): RuleRow {
  const text = toSingleLine(message, MAX_PROBLEM_LENGTH);
  const color = new vscode.ThemeColor(
    severity === 'error' ? 'problemsErrorIcon.foreground' : 'problemsWarningIcon.foreground',
  );
  return {
    label: toSingleLine(path.posix.basename(file)),
    description: text,
    tooltip: `${toSingleLine(file)}:${line}: ${text}`,
    iconPath: new vscode.ThemeIcon(severity, color),
    contextValue: file === MAIN_INSTRUCTION_FILE ? 'problem.index' : 'problem',
    command: createOpenCommand(path.join(root, file), line),
    target: { root },
  };
}

function createSourceRow(state: ProjectRuleState, { name, git, project }: SourceInfo): RuleRow {
  const root = state.project.id;
  const rows = state.snapshot.rules
    .filter(({ source }) => source === name)
    .map((rule) => createRuleRow(rule, state.isWithheld(rule)));

  const { error } = state.sources.getStatus(name);
  const origin = git === undefined ? `Hub project ${project ?? name}` : `Git repository ${git}`;
  const failureLines = error === undefined ? [] : ["Can't check for updates. The pinned rules still apply.", error];
  const sourceIcon = git === undefined ? 'broadcast' : 'repo';
  return {
    ...createGroupRow(`source:${root}:${name}`, name, rows, false),
    description: error === undefined ? String(rows.length) : `${rows.length} · can't check for updates`,
    tooltip: [origin, ...failureLines].map((text) => toSingleLine(text, MAX_PROBLEM_LENGTH)).join('\n'),
    iconPath: new vscode.ThemeIcon(error === undefined ? sourceIcon : 'debug-disconnect'),
    contextValue: 'source',
    target: { root, source: name },
  };
}

/**
 * @param localLabel names the group of the project's own rules
 * @param fileRows go below the updates and problems, which need attention first
 */
function buildProjectRows(state: ProjectRuleState, localLabel: string, fileRows: readonly RuleRow[] = []): RuleRow[] {
  const { project, snapshot, sources } = state;
  const localRows = snapshot.rules
    .filter(({ source }) => source === undefined)
    .map((rule) => {
      const shareState = describeShareState(state, rule);
      return {
        ...createRuleRow(rule, false, shareState),
        ...(shareState !== undefined && { resourceUri: UNSHARED_URI }),
      };
    });
  const localGroup = {
    ...createGroupRow(`own:${project.id}`, localLabel, localRows, snapshot.sources.length === 0),
    iconPath: new vscode.ThemeIcon('home'),
  };

  const rows: RuleRow[] = [
    ...sources.updates.map((update) => createUpdateRow(project.id, update)),
    ...snapshot.problems.map((problem) => createProblemRow(project.id, problem)),
    ...fileRows,
  ];
  if (localRows.length > 0) rows.push(localGroup);
  for (const source of snapshot.sources) rows.push(createSourceRow(state, source));
  return rows;
}

export class RulesView implements vscode.Disposable {
  readonly tree = new RuleTree('ctxHub.rules', () => this.buildRows());
  private readonly subscriptions: vscode.Disposable;

  constructor(
    private readonly workspaceRules: WorkspaceRules,
    private readonly thisFile: ThisFile,
  ) {
    this.subscriptions = vscode.Disposable.from(
      this.tree,
      workspaceRules.onDidChange(() => this.draw()),
      thisFile.onDidChange(() => this.refresh()),
    );
  }

  async revealThisFile(): Promise<void> {
    await vscode.commands.executeCommand('ctxHub.rules.focus');
    const group = this.thisFile.buildGroup();
    if (group === undefined) return;
    // This fails if the tree is refreshed meanwhile, as it is when it first opens. The group is at the top then anyway.
    await this.tree.view.reveal(group, { expand: true, select: false }).then(undefined, () => undefined);
  }

  dispose(): void {
    this.subscriptions.dispose();
  }

  private buildRows(): RuleRow[] {
    const { all } = this.workspaceRules;
    const fileGroup = this.thisFile.buildGroup();
    const fileRows = fileGroup === undefined ? [] : [fileGroup];
    if (all.length === 1) return all.flatMap((state) => buildProjectRows(state, 'This project', fileRows));
    const projectRows = all
      .filter(({ hasRules }) => hasRules)
      .map((state) => ({
        ...createGroupRow(state.project.id, state.project.name, buildProjectRows(state, 'Own rules')),
        description: '',
        iconPath: new vscode.ThemeIcon('root-folder'),
      }));
    return [...fileRows, ...projectRows];
  }

  private get hasRules(): boolean {
    return this.workspaceRules.all.some(({ hasRules }) => hasRules);
  }

  private get followsRules(): boolean {
    return this.workspaceRules.all.some(({ snapshot }) => snapshot.sources.length > 0);
  }

  private getMessage(): string {
    if (!this.hasRules && this.thisFile.buildGroup() === undefined) return 'No rules. To add one, run New Rule.';
    return this.followsRules && !vscode.workspace.isTrusted ? "Updates aren't checked in Restricted Mode." : '';
  }

  private refresh(): void {
    const message = this.getMessage();
    if (message !== this.tree.view.message) this.tree.view.message = message;
    this.tree.refresh();
  }

  private draw(): void {
    setContext('ctxHub.hasRules', this.hasRules);
    setContext('ctxHub.followsRules', this.followsRules);
    this.refresh();
  }
}
