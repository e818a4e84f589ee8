/** Commands for rows and lenses that still work while VS Code refreshes them. */

import * as vscode from 'vscode';

/** They stay registered, because an old row may be on the screen. There is one for each target that was ever shown. */
const idsByCall = new Map<string, string>();

/**
 * VS Code forgets a command's arguments when it starts to refresh a row or a lens, but keeps showing it. A click then
 * fails with "Actual command not found". So each call gets an internal command that needs no arguments.
 * @param args plain data, and no more than identifies the target
 */
export function toStableCommand(title: string, command: `ctxHub.${string}`, ...args: unknown[]): vscode.Command {
  const call = JSON.stringify([command, args]);
  const knownId = idsByCall.get(call);
  if (knownId !== undefined) return { title, command: knownId };
  const id = `_ctxHub.call.${idsByCall.size}`;
  idsByCall.set(call, id);
  vscode.commands.registerCommand(id, () => vscode.commands.executeCommand(command, ...args));
  return { title, command: id };
}
