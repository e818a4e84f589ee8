/** The This File view, and the status bar item that counts the active file's rules. */
import path from 'node:path';
import * as vscode from 'vscode';
import { groupBy } from '../../core/base/group-by';
import { pluralize } from '../../core/base/units';
import type { ProjectEntry } from '../../core/client/query/load-entries';
import { getTypeInfo } from '../../core/entry/entry-types';
import { toPlainTitle, toSingleLine } from '../../core/entry/untrusted-text';
import { setContext } from '../common/vscode-helpers';
import { getLinkedRule } from '../language/rule-links';
import type { ActiveFile } from './active-file';
import type { RuleDetails } from './rule-info';
import { createGroupRow, createOpenCommand, createRuleRow, type RuleRow, RuleTree } from './rule-rows';
import type { WorkspaceRules } from './workspace-rules';

const SEVERITY_ORDER = ['error', 'warning', undefined];
const getSeverityRank = ({ off, severity }: RuleDetails): number =>
  off === undefined ? SEVERITY_ORDER.indexOf(severity) : SEVERITY_ORDER.length;

const createEntryRow = ({ type, title, file, line }: ProjectEntry): RuleRow => ({
  label: toPlainTitle(title),
  description: type,
  iconPath: new vscode.ThemeIcon(getTypeInfo(type).icon),
  command: createOpenCommand(file, line),
});

/** Lists the ID of the violated rule for each violation that the editor shows in a file. */
const listViolatedRules = (file: string | undefined): string[] =>
  (file === undefined ? [] : vscode.languages.getDiagnostics(vscode.Uri.file(file)))
    .filter((diagnostic) => getLinkedRule(diagnostic) !== undefined)
    .map(({ code }) => (typeof code === 'object' ? String(code.value) : ''));

export class ThisFileView implements vscode.Disposable {
  readonly tree = new RuleTree('ctxHub.thisFile', () => this.buildRows());
  private readonly statusItem = vscode.window.createStatusBarItem(
    'ctxHub.fileRules',
    vscode.StatusBarAlignment.Left,
    9,
  );
  private readonly subscriptions: vscode.Disposable;
  /** Whether a rule has applied to a file in this window, possibly in a nested project. */
  private hasShownRules = false;
  private violatedRuleIds: readonly string[] = [];

  constructor(
    private readonly workspaceRules: WorkspaceRules,
    private readonly activeFile: ActiveFile,
  ) {
    this.statusItem.name = 'ctx Hub: Rules for This File';
    this.statusItem.command = 'ctxHub.showFileRules';
    this.subscriptions = vscode.Disposable.from(
      this.tree,
      this.statusItem,
      activeFile.onDidChange(() => this.draw()),
      // Diagnostics change with every edit, but the counts rarely do.
      vscode.languages.onDidChangeDiagnostics(({ uris }) => {
        const file = activeFile.current?.file;
        if (
          uris.some(({ fsPath }) => fsPath === file) &&
          listViolatedRules(file).join() !== this.violatedRuleIds.join()
        )
          this.draw();
      }),
    );
  }

  /** The status bar item's text, or an empty string while the item is hidden. */
  get statusText(): string {
    return this.statusItem.text;
  }

  reveal(): Thenable<unknown> {
    return vscode.commands.executeCommand('ctxHub.thisFile.focus');
  }

  dispose(): void {
    this.subscriptions.dispose();
  }

  private buildRows(): RuleRow[] {
    const { rules = [], entries = [], definesRules = false } = this.activeFile.current ?? {};
    const spansProjects = new Set(rules.map(({ root }) => root)).size > 1;
    const getGroup = ({ root, source }: RuleDetails): string =>
      definesRules ? 'Defined here' : (source ?? (spansProjects ? path.basename(root) : 'This project'));
    const countViolations = ({ id }: RuleDetails): number =>
      this.violatedRuleIds.filter((ruleId) => ruleId === id).length;
    const compare = (a: RuleDetails, b: RuleDetails): number =>
      Math.sign(countViolations(b)) - Math.sign(countViolations(a)) || getSeverityRank(a) - getSeverityRank(b);
    const toRow = (rule: RuleDetails): RuleRow =>
      createRuleRow(
        rule,
        this.workspaceRules.byRoot(rule.root)?.isWithdrawn(rule) === true,
        undefined,
        countViolations(rule),
      );
    const groups = [...groupBy(rules, getGroup)].map(([name, group]) =>
      createGroupRow(`source:${name}`, name, group.toSorted(compare).map(toRow)),
    );
    return entries.length === 0
      ? groups
      : [...groups, createGroupRow('entries', 'Related entries', entries.map(createEntryRow))];
  }

  private draw(): void {
    const { file, rules = [], entries = [], definesRules = false } = this.activeFile.current ?? {};
    this.violatedRuleIds = listViolatedRules(file);
    this.hasShownRules ||= rules.length > 0;
    // The view depends on the workspace instead of the file, so that the sidebar doesn't jump between tabs.
    const hasGuidance = this.workspaceRules.all.some((state) => state.hasRules || state.hasEntriesAboutFiles);
    setContext('ctxHub.hasFileGuidance', hasGuidance || this.hasShownRules);
    const { view } = this.tree;
    const violationPrefix =
      this.violatedRuleIds.length === 0 ? '' : `${pluralize(this.violatedRuleIds.length, 'violation')} in `;
    view.description = file === undefined ? '' : violationPrefix + toSingleLine(path.basename(file));
    const noRulesMessage = definesRules ? "This file doesn't define a valid rule." : 'No rules apply to this file.';
    const emptyMessage = file === undefined ? 'Open a file to see its rules.' : noRulesMessage;
    view.message = rules.length + entries.length === 0 ? emptyMessage : '';
    this.tree.refresh();

    const isActive = vscode.window.activeTextEditor?.document.uri.fsPath === file;
    this.drawStatus(isActive && !definesRules ? rules.filter(({ off }) => off === undefined) : []);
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
