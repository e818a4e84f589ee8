/** Offers to share a rule file: in a CodeLens, like the one above each entry, and in the Command Palette. */

import * as vscode from 'vscode';
import { setContext } from '../common/vscode-helpers';
import { buildLensCommands } from '../language/share-states';
import type { WorkspaceRules } from './workspace-rules';

/** Keeps Share Rule out of the Command Palette unless the active editor shows one of the project's rules. */
export function trackActiveRuleFile(workspace: WorkspaceRules): vscode.Disposable {
  const update = (): void => {
    const file = vscode.window.activeTextEditor?.document.uri.fsPath;
    setContext('ctxHub.inRuleFile', file !== undefined && workspace.findLocalRule(file) !== undefined);
  };
  return vscode.Disposable.from(workspace.onDidChange(update), vscode.window.onDidChangeActiveTextEditor(update));
}

export function provideShareLens(workspace: WorkspaceRules): vscode.Disposable {
  return vscode.languages.registerCodeLensProvider(
    { scheme: 'file', pattern: '**/*.{md,mdc,markdown}' },
    {
      onDidChangeCodeLenses: workspace.onDidChange,
      provideCodeLenses: ({ uri }) => {
        const rule = workspace.findLocalRule(uri.fsPath);
        if (rule?.entry === undefined || workspace.isNested(rule.root)) return [];
        const state = workspace.byRoot(rule.root);
        const project = { root: rule.root, project: state?.project.origin ?? '' };
        // VS Code forgets a lens's arguments when the lenses are refreshed, but can keep showing the old lens. Without
        // arguments, the command shares the rule in the editor in which the lens was clicked.
        const shareCommand = { command: 'ctxHub.shareRule' };
        const commands = buildLensCommands(project, state?.shares[rule.entry.id], rule.entry.sha256, shareCommand);
        return commands.map((command) => new vscode.CodeLens(new vscode.Range(0, 0, 0, 0), command));
      },
    },
  );
}
