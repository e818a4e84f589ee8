/** Hands the procedure for drafting rules to the user's agent. ctx itself calls no model. */

import * as vscode from 'vscode';
import { showInfo } from '../../common/vscode-helpers';
import type { Project } from '../../project/project';
import type { App } from '../common/app';

const OPEN_CHAT = 'workbench.action.chat.open';

export async function draftRulesWithAgent({ rules }: App, project: Project): Promise<void> {
  const procedure = await rules.operations.call('formatDraftProcedure', project.id);
  const isDisabled = vscode.workspace.getConfiguration('chat').get('disableAIFeatures') === true;
  // Other editors may have the command, but not its arguments.
  const hasChat =
    vscode.env.uriScheme.startsWith('vscode') && (await vscode.commands.getCommands()).includes(OPEN_CHAT);
  if (hasChat && !isDisabled) {
    // The user reads the request and sends it.
    await vscode.commands.executeCommand(OPEN_CHAT, { query: procedure, isPartialQuery: true, mode: 'agent' });
    return;
  }
  await vscode.env.clipboard.writeText(procedure);
  void showInfo(
    `Copied the instructions for drafting rules. Paste them into an AI agent that works in ${project.name}.`,
  );
}
