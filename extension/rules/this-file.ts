/** The This File group of the Rules view, and the status bar item that counts the active file's rules. */

import path from 'node:path';
import * as vscode from 'vscode';
import { pluralize } from '../../core/base/units';
import { toSingleLine } from '../../core/model/entry/untrusted-text';
import { setContext } from '../common/vscode-helpers';
import { getLinkedRule } from '../language/rule-links';
import type { ActiveFile } from './active-file';
import type { RuleDetails } from './rule-info';
import { createGroupRow, createRuleRow, type RuleRow } from './rule-rows';
import type { WorkspaceRules } from './workspace-rules';

/**
 * How long to wait before updating the counts. Redrawing hundreds of rows at once would delay the underline of the
 * violation that the user has just typed.
 */
const COUNT_DELAY_MS = 400;
const SEVERITY_ORDER = ['error', 'warning', undefined];
const getSeverityRank = ({ off, severity }: RuleDetails): number =>
  off === undefined ? SEVERITY_ORDER.indexOf(severity) : SEVERITY_ORDER.length;

/** Lists the ID of the violated rule for each violation that the editor shows in a file. */
function listViolatedRules(file: string | undefined): string[] {
  if (file === undefined) return [];
  return vscode.languages
    .getDiagnostics(vscode.Uri.file(file))
    .filter((diagnostic) => getLinkedRule(diagnostic) !== undefined)
    .map(({ code }) => (typeof code === 'object' ? String(code.value) : ''));
}

export class ThisFile implements vscode.Disposable {
  private readonly changeEmitter = new vscode.EventEmitter<void>();
  readonly onDidChange = this.changeEmitter.event;
  private readonly statusItem = vscode.window.createStatusBarItem(
    'ctxHub.fileRules',
    vscode.StatusBarAlignment.Left,
    9,
  );
  private readonly subscriptions: vscode.Disposable;
  /** Whether a rule has applied to a file in this window, possibly in a nested project. */
  private hasShownRules = false;
  private countTimer: NodeJS.Timeout | undefined;
  private violatedRuleIds: readonly string[] = [];

  constructor(
    private readonly workspaceRules: WorkspaceRules,
    private readonly activeFile: ActiveFile,
  ) {
    this.statusItem.name = 'ctx Hub: Rules for This File';
    this.statusItem.command = 'ctxHub.showFileRules';
    this.subscriptions = vscode.Disposable.from(
      this.changeEmitter,
      this.statusItem,
      activeFile.onDidChange(() => this.draw()),
      vscode.languages.onDidChangeDiagnostics(({ uris }) => {
        if (!uris.some(({ fsPath }) => fsPath === activeFile.current?.file)) return;
        clearTimeout(this.countTimer);
        this.countTimer = setTimeout(() => {
          // Diagnostics change with every edit, but the counts rarely do.
          if (listViolatedRules(activeFile.current?.file).join() !== this.violatedRuleIds.join()) this.draw();
        }, COUNT_DELAY_MS);
      }),
    );
  }

  /** The status bar item's text, or an empty string while the item is hidden. */
  get statusText(): string {
    return this.statusItem.text;
  }

  dispose(): void {
    clearTimeout(this.countTimer);
    this.subscriptions.dispose();
  }

  /** @returns undefined if no file is open */
  buildGroup(): RuleRow | undefined {
    if (this.activeFile.current === undefined) return undefined;
    const { file, rules } = this.activeFile.current;
    const spansProjects = new Set(rules.map(({ root }) => root)).size > 1;
    const countViolations = ({ id }: RuleDetails): number =>
      this.violatedRuleIds.filter((ruleId) => ruleId === id).length;
    const compare = (a: RuleDetails, b: RuleDetails): number =>
      Math.sign(countViolations(b)) - Math.sign(countViolations(a)) || getSeverityRank(a) - getSeverityRank(b);

    const toRow = (rule: RuleDetails): RuleRow => {
      const isWithheld = this.workspaceRules.byRoot(rule.root)?.isWithheld(rule) === true;
      const origin = rule.source ?? (spansProjects ? path.basename(rule.root) : undefined);
      // This row needs its own ID, because the rule has another row in its project's group.
      return { ...createRuleRow(rule, isWithheld, origin, countViolations(rule)), id: `file:${rule.root}:${rule.id}` };
    };
    const rows = rules.toSorted(compare).map(toRow);

    const name = toSingleLine(path.basename(file));
    const { length } = this.violatedRuleIds;
    let prefix = '';
    if (rows.length === 0) prefix = 'no rules for ';
    else if (length > 0) prefix = `${pluralize(length, 'violation')} in `;
    return {
      // An empty group gets another ID, because VS Code would keep it closed when it gets rows.
      ...createGroupRow(rows.length === 0 ? 'file:empty' : 'file', 'This file', rows),
      description: prefix + name,
      iconPath: new vscode.ThemeIcon('file-code'),
    };
  }

  private draw(): void {
    const { file, rules = [] } = this.activeFile.current ?? {};
    this.violatedRuleIds = listViolatedRules(file);
    this.hasShownRules ||= rules.length > 0;
    // The view depends on the workspace instead of the file, so that the sidebar doesn't jump between tabs.
    setContext('ctxHub.hasFileGuidance', this.hasShownRules);
    this.changeEmitter.fire();

    const isActive = vscode.window.activeTextEditor?.document.uri.fsPath === file;
    this.drawStatus(isActive ? rules.filter(({ off }) => off === undefined) : []);
  }

  private drawStatus(rules: readonly RuleDetails[]): void {
    const countText = pluralize(rules.length, 'rule');
    this.statusItem.text = rules.length === 0 ? '' : `$(checklist) ${countText}`;
    if (rules.length === 0) return this.statusItem.hide();
    const checkedCount = rules.filter(({ severity }) => severity !== undefined).length;
    this.statusItem.tooltip = `${countText} for this file, ${checkedCount} checked as you type`;
    this.statusItem.accessibilityInformation = { label: `${countText} for this file` };
    this.statusItem.show();
  }
}
