/** Creates a rule from selected code or from an entry. The user says what breaks it, and sees its matches first. */

import * as vscode from 'vscode';
import { getErrorMessage } from '../../../core/base/errors';
import { getSharedContent } from '../../../core/model/context-files/parse';
import { MAX_RULE_TITLE_LENGTH } from '../../../core/rules/base/limits';
import { toMessageText } from '../../common/safe-text';
import { showInfo, showSuccess } from '../../common/vscode-helpers';
import type { SelectedEntry } from '../../feed/entries/entry-actions';
import { readEntry } from '../../feed/entries/entry-reader';
import { classifyContextFile } from '../../language/context-file';
import { revealExistingViolations } from '../../language/rule-links';
import { showIgnoredWarning } from '../../project/ignored-warning';
import type { Project } from '../../project/project';
import { confirmNewRule } from '../../rules/confirm-rule-page';
import {
  suggestRuleFromEntry,
  type NewRuleInput,
  suggestGlob,
  suggestPattern,
  toRuleDefinition,
} from '../../rules/suggestions';
import { saveAndFindEntry } from '../../share/local-entry';
import { type App, chooseTrustedProject, ensureContextFolder, requireTrust } from '../common/app';
import { withStoredEntry } from '../entries/feed-commands';
import { refreshAgentIndex } from './rule-files';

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

/**
 * Asks for the globs and the pattern.
 * @returns undefined if the user canceled
 */
async function askGlobsAndPattern(input: NewRuleInput): Promise<NewRuleInput | undefined> {
  // Load the regular expression engine on demand, to keep it out of activation.
  const { compileGlobs, splitGlobList } = await import('../../../core/rules/patterns/globs');
  const { compilePattern } = await import('../../../core/rules/patterns/patterns');

  const globList = await askSetting(
    {
      title: 'New Rule: Files',
      prompt: 'Which files does the rule apply to? Separate globs with commas, or leave empty for every change.',
      placeHolder: '**/*.sql, !db/legacy/**',
      value: input.globs.join(', '),
    },
    (text) => compileGlobs(splitGlobList(text).filter((glob) => glob !== '')),
  );
  if (globList === undefined) return undefined;

  const forbidPattern = await askSetting(
    {
      title: 'New Rule: Check',
      prompt: 'Which text breaks the rule? Enter a regular expression, or leave empty for no check.',
      placeHolder: String.raw`(?i)\bTIMESTAMP\b`,
      value: input.pattern,
    },
    (text) => compilePattern(text, 'forbid'),
  );
  if (forbidPattern === undefined) return undefined;

  const globs = splitGlobList(globList).filter((glob) => glob !== '');
  return { ...input, globs, pattern: forbidPattern.trim() === '' ? '' : forbidPattern };
}

/**
 * Asks for the rule's files and check, shows its matches, and then writes it.
 * @param origin the project that wrote the text, if it is another one
 */
async function createRule(app: App, project: Project, suggestion: NewRuleInput, origin?: string): Promise<void> {
  const { operations, promptPage } = app.rules;
  const input = await askGlobsAndPattern(suggestion);
  if (input === undefined) return;

  const definition = toRuleDefinition(input);
  const source = origin === undefined ? 'This project' : `An entry from ${origin}`;
  const preview = await vscode.window.withProgress(
    { location: vscode.ProgressLocation.Window, title: 'Searching for matches' },
    () => operations.call('previewNewRule', project.id, definition, source),
  );

  // Agents treat rules as instructions, so say where other people's text comes from.
  const question = `${origin === undefined ? '' : `This text comes from ${origin}. `}The rule will be saved in the ${project.name} project, and listed in AGENTS.md for your AI agents.`;
  const choice = await confirmNewRule(promptPage, project.id, question, preview);
  if (choice === 'back') return createRule(app, project, input, origin);
  if (choice === undefined) return;

  await ensureContextFolder(project);
  const file = await operations.call('create', project.id, definition);
  revealExistingViolations(file);
  void showIgnoredWarning(project.paths, [file]);

  const document = await vscode.workspace.openTextDocument(file);
  const selection = document.lineAt(document.lineCount - 1).range;
  await vscode.window.showTextDocument(document, { preview: false, selection });
  await refreshAgentIndex(app, project);
  showSuccess(input.body === '' ? 'Rule created. Add the reason below its title.' : 'Rule created');
}

function validateTitle(text: string): string | undefined {
  if (text.trim() === '') return 'Enter the rule as one sentence.';
  return text.length > MAX_RULE_TITLE_LENGTH
    ? `Use at most ${MAX_RULE_TITLE_LENGTH} characters. You can add details in the file.`
    : undefined;
}

const isCodeFile = ({ scheme, path }: vscode.Uri): boolean => scheme === 'file' && !path.includes('/.context/');

export async function newRule(app: App): Promise<void> {
  // Read the editor first, because asking for trust opens another tab.
  const editor = vscode.window.activeTextEditor;
  const isCode = editor !== undefined && isCodeFile(editor.document.uri);
  const pattern = isCode ? suggestPattern(editor.document.getText(editor.selection)) : '';
  const globs = isCode ? [suggestGlob(editor.document.uri.fsPath)] : [];

  const project = await chooseTrustedProject(app);
  if (project === undefined) return;
  const title = await vscode.window.showInputBox({
    title: 'New Rule',
    prompt: 'What is the rule? This sentence is shown at each violation.',
    placeHolder: 'Use TIMESTAMPTZ, never TIMESTAMP',
    validateInput: validateTitle,
    ignoreFocusOut: true,
  });
  if (title !== undefined) await createRule(app, project, { title: title.trim(), body: '', globs, pattern });
}

/** Starts from the entry at the cursor or from the selected code. With neither, an agent drafts the rules. */
export async function turnIntoRule(app: App): Promise<unknown> {
  const editor = vscode.window.activeTextEditor;
  if (editor === undefined) return vscode.commands.executeCommand('ctxHub.draftRules');
  const { document, selection } = editor;
  const contextFile = classifyContextFile(document.uri.fsPath);
  if (contextFile?.role !== 'own')
    return selection.isEmpty ? vscode.commands.executeCommand('ctxHub.draftRules') : newRule(app);
  if (!(await requireTrust())) return undefined;
  const project = app.projects.findByUri(document.uri);
  const entry = await saveAndFindEntry(contextFile.type, document.uri, document.offsetAt(selection.active));
  if (project === undefined || entry === undefined)
    return void showInfo("Put the cursor in one of this project's entries, and try again.");
  return createRule(app, project, suggestRuleFromEntry(getSharedContent(entry)));
}

/** Turns one of the project's own entries into a rule, whether or not it has been shared. */
export async function turnRowIntoRule(app: App, row: SelectedEntry): Promise<void> {
  const { source, entry } = row;
  const { owner, local } = (await readEntry(app.projects, { ...entry, source })) ?? {};
  if (owner !== undefined && local !== undefined) {
    if (await requireTrust()) await createRule(app, owner, suggestRuleFromEntry(local.content));
    return;
  }
  await withStoredEntry(app, row, async ({ content }) => {
    const project = await chooseTrustedProject(app);
    // The entry's paths belong to the other project.
    const input = { ...suggestRuleFromEntry(content), globs: [] };
    if (project !== undefined) await createRule(app, project, input, entry.origin);
  });
}
