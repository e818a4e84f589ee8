/** Shares one of the project's rules, after showing what the hub will receive. */

import * as vscode from 'vscode';
import { type Question, toError } from '../../../core/client/operations/change';
import { getTitle } from '../../../core/model/entry/entry';
import { saveDocument } from '../../common/save-document';
import { showInfo, showSuccess } from '../../common/vscode-helpers';
import { formatShareName, getCurrentState } from '../../language/share-states';
import type { Project } from '../../project/project';
import { confirmChanges, confirmRule } from '../../rules/confirm-rule-page';
import { confirmStep } from '../../share/share-questions';
import { createConnectActions } from '../../share/sharing';
import { type App, requireTrust } from '../common/app';
import { getRuleTarget } from './rule-files';

/** Shows a rule as its followers will see it, or the difference from its last shared version. */
async function confirmShare(
  { rules: { operations, promptPage } }: App,
  { id: root, origin }: Project,
  name: string,
  { content, previous }: { readonly content: string; readonly previous: string | undefined },
): Promise<boolean> {
  const question = 'Everyone on the hub can read and follow this rule.';
  const isEdit = previous !== undefined && previous !== content;
  const rule = isEdit
    ? undefined
    : await operations.call('describe', root, { content, origin, source: `Hub project ${origin}` });
  if (rule !== undefined) return confirmRule(promptPage, { kind: 'share', question, rule, text: content });
  const change = { title: getTitle(content), description: `Rule ${name}`, oldText: previous ?? '', newText: content };
  const changeList = { summary: 'Changes since the last shared version', notes: [], changes: [change] };
  return confirmChanges(promptPage, { kind: 'share', question }, changeList);
}

/** Shows what the hub will receive, and sends it unless the rule has changed in the meantime. */
async function reviewAndShare(app: App, project: Project, name: string, answered?: Question): Promise<void> {
  const { operations } = app.rules;
  const { plan, previous } = await operations.call('planShare', project.id, name);
  const [step] = plan.steps;
  if (step?.version === undefined)
    throw step?.refusal === undefined ? new Error('expected a version') : toError(step.refusal);

  const {
    question,
    version: { content },
  } = step;
  if (question !== undefined && question !== answered && !(await confirmStep(project, question, step))) return;
  if (!(await confirmShare(app, project, name, { content, previous }))) return;

  // The rule or its shared version may have changed during the review. If so, the user reviews it again.
  const [latestStep] = (await operations.call('planShare', project.id, name)).plan.steps;
  const isUnchanged = latestStep?.version?.content === content && [undefined, question].includes(latestStep.question);
  if (isUnchanged)
    await app.sharing.share(project, { steps: [{ ...latestStep, question: undefined, refusal: undefined }] });
  else await reviewAndShare(app, project, name, question);
}

function offerWorkspaceFolder(root: string): Promise<void> {
  const { workspace } = vscode;
  return showInfo(`To share the rules of ${workspace.asRelativePath(root)}, add that folder to the workspace.`, {
    title: 'Add Folder to Workspace',
    run: () =>
      workspace.updateWorkspaceFolders(workspace.workspaceFolders?.length ?? 0, 0, { uri: vscode.Uri.file(root) }),
  });
}

/** @param argument a rule's row or file. Defaults to the active editor's file. */
export async function shareRule(app: App, argument: unknown): Promise<void> {
  const { workspace } = app.rules;
  const uri = argument instanceof vscode.Uri ? argument : vscode.window.activeTextEditor?.document.uri;
  const file = getRuleTarget(argument)?.path ?? uri?.fsPath ?? '';
  if (!(await requireTrust())) return;

  const document = vscode.workspace.textDocuments.find(
    (openDocument) => openDocument.isDirty && openDocument.uri.fsPath === file,
  );
  if (document !== undefined) await saveDocument(document);
  await Promise.all(workspace.all.map((state) => state.reload()));

  const rule = workspace.findLocalRule(file);
  if (rule !== undefined && workspace.isNested(rule.root)) return void offerWorkspaceFolder(rule.root);
  const project = rule && app.projects.byId(rule.root);
  if (rule?.entry === undefined || project === undefined) {
    return void showInfo(
      "Open one of this project's rule files first. If the file has errors, fix them before sharing.",
    );
  }

  if (project.connection === undefined) {
    return void showInfo(
      `The rule applies in ${project.name}. To share it, connect to a hub.`,
      ...createConnectActions(project),
    );
  }

  const share = workspace.byRoot(rule.root)?.shares[rule.entry.id];
  if (getCurrentState(share, rule.entry.sha256) === 'shared') {
    showSuccess(`Already shared as ${formatShareName(share)}`);
    return;
  }
  await reviewAndShare(app, project, rule.name);
}
