/** Tracks the rules for the file that the user is working on. */

import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { hasRuleFiles } from '../../core/client/rules/has-rule-files';
import { toRelativePath } from '../../core/machine/files/relative-path';
import { findEnclosingProjects } from '../language/rules/document-projects';
import type { RuleDetails } from './rule-info';
import type { WorkspaceRules } from './workspace-rules';

export interface FileGuidance {
  readonly file: string;
  readonly rules: readonly RuleDetails[];
}

export class ActiveFile implements vscode.Disposable {
  current: FileGuidance | undefined;
  private file: string | undefined;
  private lookupCount = 0;
  private readonly changeEmitter = new vscode.EventEmitter<void>();
  readonly onDidChange = this.changeEmitter.event;
  private readonly subscriptions: vscode.Disposable;

  constructor(
    private readonly workspaceRules: WorkspaceRules,
    log: vscode.LogOutputChannel,
  ) {
    const update = (): Promise<void> =>
      this.update().catch((error: unknown) => log.error(`Rules for this file: ${getErrorMessage(error)}`));
    this.subscriptions = vscode.Disposable.from(
      this.changeEmitter,
      workspaceRules.onDidChange(update),
      vscode.window.onDidChangeActiveTextEditor(update),
    );
  }

  dispose(): void {
    this.subscriptions.dispose();
  }

  /**
   * Returns the active file. While the user reads a rule's page or an entry, that is still the previous file, so that
   * the list doesn't vanish on a click.
   */
  private chooseFile(): string | undefined {
    const uri = vscode.window.activeTextEditor?.document.uri;
    if (uri?.scheme !== 'file')
      return vscode.window.tabGroups.all.some(({ tabs }) => tabs.length > 0) ? this.file : undefined;
    return uri.fsPath;
  }

  private async update(): Promise<void> {
    const lookupNumber = ++this.lookupCount;
    this.file = this.chooseFile();
    const guidance = this.file === undefined ? undefined : await this.loadGuidance(this.file);
    if (lookupNumber !== this.lookupCount) return;
    this.current = guidance;
    this.changeEmitter.fire();
  }

  private async loadGuidance(file: string): Promise<FileGuidance | undefined> {
    const { operations } = this.workspaceRules;
    // The Rules view already lists the rules that such a file defines.
    if (this.workspaceRules.all.some((state) => state.definesRules(file))) return undefined;
    const roots = findEnclosingProjects(file);
    const toProjectPath = (root: string): string => toRelativePath(root, file);
    const rules = await Promise.all(
      roots.filter(hasRuleFiles).map((root) => operations.call('matchFile', root, toProjectPath(root))),
    );
    return { file, rules: rules.flat() };
  }
}
