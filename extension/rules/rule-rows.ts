/** The rows of the Rules view, and the tree that shows them. */

import * as vscode from 'vscode';
import { pluralize } from '../../core/base/units';
import { getKindInfo } from '../../core/model/entry/entry-kind';
import { escapeInvisible, toPlainTitle, toSingleLine, wrapInFence } from '../../core/model/entry/untrusted-text';
import { getCountUri } from '../common/row-badges';
import { toStableCommand } from '../common/stable-command';
import type { RuleDetails } from './rule-info';

export interface RuleRow extends Pick<vscode.TreeItem, keyof vscode.TreeItem> {
  readonly children?: readonly RuleRow[];
  /** Builds the tooltip on hover, which keeps a long list cheap. */
  readonly getTooltip?: () => vscode.MarkdownString;
  /** What the row's menu commands act on. */
  readonly target?: RuleTarget;
}

export interface RuleTarget {
  readonly root: string;
  readonly source?: string | undefined;
  readonly ruleId?: string;
  /** The absolute path of a rule file. */
  readonly path?: string;
}

const MAX_DETAIL_LENGTH = 500;
export const WITHHELD_NOTE =
  'This rule was retracted or hidden in its source. Update the source to remove the pinned text.';

export function createOpenCommand(file: string, line: number): vscode.Command {
  const position = new vscode.Position(line - 1, 0);
  const options = { selection: new vscode.Range(position, position) };
  return { command: 'vscode.open', title: 'Open', arguments: [vscode.Uri.file(file), options] };
}

/**
 * Builds a rule's tooltip. All of the rule's text is added as plain text, because a followed rule could contain images
 * and links.
 */
function buildTooltip(rule: RuleDetails, notices: readonly string[]): vscode.MarkdownString {
  const tooltip = new vscode.MarkdownString();
  const addLine = (text: string): void =>
    void tooltip.appendText(toSingleLine(text, MAX_DETAIL_LENGTH)).appendMarkdown('\n\n');
  tooltip.appendMarkdown('**').appendText(toPlainTitle(rule.title, MAX_DETAIL_LENGTH)).appendMarkdown('**\n\n');
  for (const notice of notices) addLine(notice);
  if (rule.excerpt !== '') tooltip.appendMarkdown(`${wrapInFence(escapeInvisible(rule.excerpt))}\n\n`);
  tooltip.appendMarkdown('---\n\n');
  addLine(`${rule.id} · ${rule.severity ?? 'no check'} · ${rule.scope}`);
  for (const description of rule.checks) addLine(description);
  return tooltip;
}

/** Chooses a rule's icon. It repeats what the description says, because a narrow sidebar cuts that off. */
function chooseIcon({ off, severity }: RuleDetails, isWithheld: boolean, violationCount: number): vscode.ThemeIcon {
  if (isWithheld) return new vscode.ThemeIcon('report', new vscode.ThemeColor('problemsWarningIcon.foreground'));
  if (off !== undefined) return new vscode.ThemeIcon('circle-slash', new vscode.ThemeColor('disabledForeground'));
  // Violations get a colored dot, because a triangle would look like the feed's icon for an outdated entry.
  const color = new vscode.ThemeColor(
    severity === 'error' ? 'problemsErrorIcon.foreground' : 'problemsWarningIcon.foreground',
  );
  return violationCount > 0
    ? new vscode.ThemeIcon('circle-filled', color)
    : new vscode.ThemeIcon(getKindInfo('rule').icon);
}

/**
 * @param extraDetail shown before the rule's severity
 * @param violationCount how often the active file breaks the rule
 */
export function createRuleRow(
  rule: RuleDetails,
  isWithheld: boolean,
  extraDetail?: string,
  violationCount = 0,
): RuleRow {
  const { id, root, source, path, line, off, severity = 'no check' } = rule;
  const label = toPlainTitle(rule.title);
  const violationText = violationCount > 0 ? pluralize(violationCount, 'violation') : undefined;
  const details = [isWithheld ? 'held back' : undefined, extraDetail, off ?? severity].filter(Boolean);
  const description = toSingleLine(details.join(' · '), MAX_DETAIL_LENGTH);
  // The count is a badge, which a screen reader doesn't announce.
  const spokenDetails = violationText === undefined ? description : `${violationText}, ${description}`;
  const tooltipNotices = [isWithheld ? WITHHELD_NOTE : undefined, off, extraDetail, violationText];

  const contextWords = ['rule', source === undefined ? 'own' : 'followed'];
  if (off === undefined) contextWords.push('on');
  if (rule.hasException) contextWords.push('excepted');

  return {
    id: `rule:${root}:${id}`,
    label,
    description,
    ...(violationCount > 0 && { resourceUri: getCountUri(violationCount) }),
    iconPath: chooseIcon(rule, isWithheld, violationCount),
    getTooltip: () =>
      buildTooltip(
        rule,
        tooltipNotices.filter((text) => text !== undefined),
      ),
    contextValue: contextWords.join('.'),
    accessibilityInformation: { label: `Rule from ${source ?? 'this project'}, ${spokenDetails}: ${label}` },
    command: toStableCommand('Open Rule', 'ctxHub.openRule', { file: path, line }),
    target: { root, source, ruleId: id, path },
  };
}

export function createGroupRow(id: string, label: string, children: readonly RuleRow[], isOpen = true): RuleRow {
  const { Expanded, Collapsed, None } = vscode.TreeItemCollapsibleState;
  const openState = isOpen ? Expanded : Collapsed;
  const collapsibleState = children.length === 0 ? None : openState;
  return { id, label, description: String(children.length), children, collapsibleState };
}

/** A tree that builds its rows only while it is visible. */
export class RuleTree implements vscode.TreeDataProvider<RuleRow>, vscode.Disposable {
  private readonly changeEmitter = new vscode.EventEmitter<undefined>();
  readonly onDidChangeTreeData = this.changeEmitter.event;
  readonly view: vscode.TreeView<RuleRow>;

  constructor(
    id: `ctxHub.${string}`,
    private readonly buildRows: () => RuleRow[],
  ) {
    this.view = vscode.window.createTreeView(id, { treeDataProvider: this });
  }

  refresh(): void {
    this.changeEmitter.fire(undefined);
  }

  getTreeItem(row: RuleRow): vscode.TreeItem {
    return Object.assign(new vscode.TreeItem(''), row);
  }

  resolveTreeItem(item: vscode.TreeItem, row: RuleRow): vscode.TreeItem {
    item.tooltip = row.getTooltip?.() ?? item.tooltip;
    return item;
  }

  /** Only top-level rows are revealed. */
  getParent(): undefined {
    return undefined;
  }

  getChildren(row?: RuleRow): RuleRow[] {
    return row === undefined ? this.buildRows() : [...(row.children ?? [])];
  }

  dispose(): void {
    vscode.Disposable.from(this.view, this.changeEmitter).dispose();
  }
}
