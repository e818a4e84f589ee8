/** Commands for creating a rule, from scratch or from the selection, and for sharing it. */
import * as vscode from 'vscode';
import { getErrorMessage, onHubError } from '../../core/base/errors';
import { getTitle } from '../../core/entry/entry';
import { toPlainTitle } from '../../core/entry/untrusted-text';
import type { RuleDefinition } from '../../core/rules/format-rule';
import { MAX_RULE_TITLE_LENGTH } from '../../core/rules/limits';
import { toMessageText } from '../common/safe-text';
import { saveDocument } from '../common/save-document';
import { showConfirmation, showInfo, showSuccess } from '../common/vscode-helpers';
import type { Project } from '../project/project';
import { confirmChanges, confirmRule } from '../rules/confirm-rule-page';
import { type RuleDraft, suggestGlob, suggestPattern, toDraftDefinition } from '../rules/suggestions';
import { createConnectActions } from '../share/sharing';
import { type App, chooseTrustedProject, requireTrust } from './app';
import { createRuleFile, getRuleTarget, refreshAgentIndex } from './rule-files';

/** @param validate throws if the text is invalid. It isn't called for empty text. */
function askSetting(
  options: vscode.InputBoxOptions,
  validate: (text: string) => unknown,
): Thenable<string | undefined> {
  const validateInput = (text: string): string | undefined => {
    try {
      if (text.trim() !== '') validate(text);
      return undefined;
    } catch (error) {
      return toMessageText(getErrorMessage(error), 400);
    }
  };
  return vscode.window.showInputBox({ ...options, validateInput, ignoreFocusOut: true });
}

/** Asks for the globs and the pattern. @returns undefined if the user canceled */
export async function askGlobsAndPattern(
  command: string,
  draft: RuleDraft,
  pattern: string,
): Promise<RuleDefinition | undefined> {
  // Load the regular expression engine on demand, to keep it out of activation.
  const { compileGlobs, splitGlobList } = await import('../../core/rules/globs');
  const { compilePattern } = await import('../../core/rules/patterns');
  const globList = await askSetting(
    {
      title: `${command}: Files`,
      prompt: 'Which files does the rule apply to? Separate globs with commas, or leave empty for every change.',
      placeHolder: '**/*.sql, !db/legacy/**',
      value: draft.globs.join(', '),
    },
    (text) => compileGlobs(splitGlobList(text).filter((glob) => glob !== '')),
  );
  if (globList === undefined) return undefined;
  const forbidPattern = await askSetting(
    {
      title: `${command}: Check`,
      prompt: 'Which text breaks the rule? Enter a regular expression, or leave empty for no check.',
      placeHolder: String.raw`(?i)\bTIMESTAMP\b`,
      value: pattern,
    },
    (text) => compilePattern(text, 'forbid'),
  );
  if (forbidPattern === undefined) return undefined;
  const globs = splitGlobList(globList).filter((glob) => glob !== '');
  return toDraftDefinition(
    { ...draft, globs },
    forbidPattern.trim() === '' ? [] : [{ kind: 'forbid', value: forbidPattern }],
  );
}

async function createAndOpen(app: App, project: Project, definition: RuleDefinition): Promise<void> {
  const file = await createRuleFile(app, project, definition);
  const document = await vscode.workspace.openTextDocument(file);
  const lastLineRange = document.lineAt(document.lineCount - 1).range;
  await vscode.window.showTextDocument(document, { preview: false, selection: lastLineRange });
  await refreshAgentIndex(app, project);
  showSuccess('Rule created. Add the reason below its title.');
}

function validateTitle(text: string): string | undefined {
  if (text.trim() === '') return 'Enter the rule as one sentence.';
  return text.length > MAX_RULE_TITLE_LENGTH
    ? `Use at most ${MAX_RULE_TITLE_LENGTH} characters. You can add details in the file.`
    : undefined;
}

export async function newRule(app: App): Promise<void> {
  // Read the editor first, because asking for trust opens another tab.
  const editor = vscode.window.activeTextEditor;
  const uri = editor?.document.uri;
  const isCode = uri?.scheme === 'file' && !uri.path.includes('/.context/');
  const pattern = isCode ? suggestPattern(editor?.document.getText(editor.selection) ?? '') : '';
  const project = await chooseTrustedProject(app);
  if (project === undefined) return;
  const title = await vscode.window.showInputBox({
    title: 'New Rule',
    prompt: 'What is the rule?',
    placeHolder: 'Use TIMESTAMPTZ, never TIMESTAMP',
    validateInput: validateTitle,
    ignoreFocusOut: true,
  });
  if (title === undefined) return;
  const draft = { title: title.trim(), body: '', globs: isCode ? [suggestGlob(uri.fsPath)] : [] };
  const definition = await askGlobsAndPattern('New Rule', draft, pattern);
  if (definition !== undefined) await createAndOpen(app, project, definition);
}

/** Shows a rule as its followers will see it, or the difference from its last shared version. */
async function confirmShare(
  { rules: { service, promptPage } }: App,
  { id: root, origin }: Project,
  name: string,
  { content, previous }: { readonly content: string; readonly previous: string | undefined },
): Promise<boolean> {
  const question = 'Everyone on the hub can read and follow this rule.';
  const isEdit = previous !== undefined && previous !== content;
  const rule = isEdit
    ? undefined
    : await service.call('describe', root, { content, origin, source: `Hub project ${origin}` });
  if (rule !== undefined) return confirmRule(promptPage, { kind: 'share', question, rule, text: content });
  const change = { title: getTitle(content), description: `Rule ${name}`, oldText: previous ?? '', newText: content };
  const changeList = { summary: 'Changes since the last shared version', notes: [], changes: [change] };
  return confirmChanges(promptPage, { kind: 'share', question }, changeList);
}

/** Shows what the hub will receive, and sends it unless the rule has changed in the meantime. */
async function reviewAndShare(app: App, project: Project, name: string, replace: boolean): Promise<void> {
  const { service } = app.rules;
  const { entry, previous } = await service.call('prepareShare', project.id, name, replace);
  if (!(await confirmShare(app, project, name, { content: entry.content, previous }))) return;
  const latestShare = await service.call('prepareShare', project.id, name, replace);
  if (latestShare.entry.content === entry.content) await app.sharing.share(project, latestShare.entry);
  else await reviewAndShare(app, project, name, replace);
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
  const state = project.shares.states[rule.entry.id];
  if (state?.kind === 'shared' && state.sha256 === rule.entry.sha256) {
    showSuccess(`Already shared as #${state.sequence}`);
    return;
  }
  const { name, title } = rule;
  const overwrite = async (): Promise<void> => {
    const question = `"${toPlainTitle(title)}" isn't based on the newest shared version.`;
    const detail =
      'That version came from another branch or machine. Merge or rebase before you share the rule, or overwrite that version for all followers.';
    if (await showConfirmation(question, detail, 'Overwrite with My Version'))
      await reviewAndShare(app, project, name, true);
  };
  await reviewAndShare(app, project, name, false).catch(onHubError(overwrite, 'id_conflict'));
}

export async function updateRuleIndexCommand(app: App, argument: unknown): Promise<void> {
  const project = app.rules.workspace.byRoot(getRuleTarget(argument)?.root ?? '')?.project;
  if (project !== undefined && (await requireTrust())) await refreshAgentIndex(app, project);
}
