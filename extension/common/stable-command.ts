/** Commands for rows and lenses that still work while VS Code refreshes them. */

import * as vscode from 'vscode';

/** The internal commands' IDs. They stay registered, because an old row may still be on the screen. */
const idsByCall = new Map<string, string>();

/**
 * VS Code forgets a command's arguments when it starts to refresh a row or a lens, but keeps showing it. A click then
 * fails with "Actual command not found". So each call gets an internal command that needs no arguments.
 * @param args plain data, and no more than identifies the target
 */
export function toStableCommand(title: string, command: `ctxHub.${string}`, ...args: unknown[]): vscode.Command {
  const call = JSON.stringify([command, args]);
  const registeredId = idsByCall.get(call);
  if (registeredId !== undefined) return { title, command: registeredId };
  const id = `_ctxHub.call.${idsByCall.size}`;
  idsByCall.set(call, id);
  vscode.commands.registerCommand(id, () => vscode.commands.executeCommand(command, ...args));
  return { title, command: id };
}
