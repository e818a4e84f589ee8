/** Edit, Turn Off, Turn On and Delete, from a rule's menu or its page. */

import * as vscode from 'vscode';
import { HubError } from '../../../core/base/errors';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { toRuleEntryId } from '../../../core/model/entry/rule-id';
import { toPlainTitle } from '../../../core/model/entry/untrusted-text';
import { toMessageText } from '../../common/safe-text';
import { showSuccess, showWarning } from '../../common/vscode-helpers';
import { TURN_OFF_COMMAND } from '../../language/rules/editor-protocol';
import type { TurnOffArguments } from '../../language/rules/quick-fixes';
import type { RuleDetails } from '../../rules/rule-info';
import { closeRulePages, openRuleMatch } from '../../rules/rule-pages';
import { type App, requireTrust } from '../common/app';
import { getRuleTarget } from './rule-files';

async function requireRule({ rules }: App, argument: unknown): Promise<RuleDetails> {
  const { root, ruleId } = getRuleTarget(argument) ?? {};
  // VS Code passes no row if the user chooses a menu item while the tree is being refreshed.
  if (root === undefined || ruleId === undefined) throw new HubError('usage', 'Select the rule, and try again.');
  const rule = await rules.operations.call('getRule', root, ruleId);
  if (rule === undefined)
    throw new HubError('bad_data', `The rule ${ruleId} no longer exists, or its file has an error.`);
  return rule;
}

export async function editRule(app: App, argument: unknown): Promise<void> {
  const { path: file } = await requireRule(app, argument);
  await openRuleMatch({ file, line: 1, column: 1, endColumn: 1 });
}

/** Runs the quick fix, which asks for the reason. */
export async function turnOffRule(app: App, argument: unknown): Promise<void> {
  const { root, id } = await requireRule(app, argument);
  if (!(await requireTrust())) return;
  await vscode.commands.executeCommand(TURN_OFF_COMMAND, { root, rule: id, paths: [] } satisfies TurnOffArguments);
}

export async function turnOnRule(app: App, argument: unknown): Promise<void> {
  const { root, id } = await requireRule(app, argument);
  if (!(await requireTrust())) return;
  for (const warning of await app.rules.operations.call('turnOn', root, id)) void showWarning(warning);
  showSuccess(`Turned on ${id}`);
}

const DELETE = 'Delete';
const DELETE_AND_SHARE = 'Delete and Tell Followers';
const DELETE_HERE = 'Delete Only Here';

export async function deleteRule(app: App, argument: unknown): Promise<void> {
  const rule = await requireRule(app, argument);
  const { root, name, title, source } = rule;
  if (source !== undefined) throw new HubError('usage', `This rule comes from ${source}. Turn it off instead.`);
  if (!(await requireTrust())) return;
  const { operations, workspace } = app.rules;
  const state = workspace.byRoot(root);
  if (state === undefined) throw new HubError('config', "To delete a rule, open its project's folder.");

  const id = toRuleEntryId(name, sha256Hex);
  const plan = await app.rules.plan(root, { kind: 'delete', id });
  const { item, isInGit, canRetire } = plan;
  const { location } = item;
  if (location === undefined) throw new HubError('bad_data', `The rule ${name} no longer exists.`);

  const project = canRetire && state.project.connection !== undefined ? app.projects.byId(root) : undefined;
  const detail = [
    `This deletes ${toMessageText(vscode.workspace.asRelativePath(location.file))}.`,
    isInGit ? 'You can restore it from Git.' : "Its text isn't in Git, so you can't undo this.",
  ];
  if (project !== undefined) detail.push('Projects that follow the rule keep it until you tell them, and they accept.');
  const choices = project === undefined ? [DELETE] : [DELETE_AND_SHARE, DELETE_HERE];
  const choice = await vscode.window.showWarningMessage(
    toMessageText(`Delete the rule "${toPlainTitle(title, 150)}"?`),
    { modal: true, detail: detail.join(' ') },
    ...choices,
  );
  if (choice === undefined) return;

  const { warnings, retirement } = await operations.call('delete', root, plan);
  for (const warning of warnings) void showWarning(warning);
  await Promise.all([closeRulePages(rule), state.reload()]);
  showSuccess(`Deleted ${name}`);
  if (project !== undefined && choice === DELETE_AND_SHARE) await app.sharing.share(project, retirement);
}
