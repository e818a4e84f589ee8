/** The editor's side of following a hub to a new address. */

import * as vscode from 'vscode';
import { pluralize } from '../../../core/base/units';
import { describeLeftBehind, followHub, type MoveOptions, type MoveTarget } from '../../../core/client/setup/move-hub';
import { toMessageText } from '../../common/safe-text';
import { confirmRisk, createDeclineAction, showSuccess, showWarning } from '../../common/vscode-helpers';

const confirm: MoveOptions['confirm'] = ({ address, doubt }, projectDirs) => {
  const detail = `ctx can't verify that this server is your hub: ${doubt}. Moving gives it this machine's tokens, and the entries of these projects:\n${projectDirs.join('\n')}`;
  return confirmRisk(`Move to ${toMessageText(address)}?`, detail, createDeclineAction("Don't Move"), 'Move');
};

/**
 * Moves this machine's projects if their hub is now at this address.
 * @returns the hub's ID if it is
 */
export async function followMovedHub(target: MoveTarget): Promise<string | undefined> {
  const progress = { location: vscode.ProgressLocation.Window, title: 'Contacting the hub' };
  const options = { env: process.env, signal: new AbortController().signal, confirm };
  const move = await vscode.window.withProgress(progress, () => followHub(target, options));
  if (move !== undefined && move.leftBehind.length > 0)
    void showWarning(toMessageText(move.leftBehind.map(describeLeftBehind).join(' ')));
  if (move?.hasMoved !== true) return undefined;

  const { address, projects, oldCopies } = move;
  showSuccess(`Moved ${pluralize(projects.length, 'project')} to ${toMessageText(address)}`);

  const problems: string[] = [];
  for (const { dir, error } of projects) {
    if (error !== undefined) problems.push(`${dir} has not synced yet. ${error.message}`);
  }
  const [oldCopy] = oldCopies;
  if (oldCopy !== undefined) problems.push(`An old copy of the hub still runs at ${oldCopy.address}.`);
  if (problems.length > 0) void showWarning(toMessageText(problems.join(' ')));
  return move.hubId;
}
