/** Edit and Delete for the entries in a project's own files. */
import * as vscode from 'vscode';
import { deleteLocalItem, planDeletion, planRetirement } from '../../core/client/publish/delete-entry';
import { findLocalItem } from '../../core/client/publish/local-item';
import { withdrawDeleted } from '../../core/client/publish/withdraw-queued';
import { toPlainTitle } from '../../core/entry/untrusted-text';
import { DISMISS_ACTION, showConfirmation, showInfo, showSuccess } from '../common/vscode-helpers';
import type { LocalAddress } from '../feed/feed-model';
import { saveContextFiles } from '../share/local-entry';
import { showRestoreOffer } from '../share/follow-up-offers';
import { type App, requireTrust } from './app';

const GONE_MESSAGE = "This entry is no longer in the project's files.";

export async function editEntry({ projects }: App, { source, id }: LocalAddress): Promise<void> {
  const project = projects.byId(source);
  const item = project && (await findLocalItem(project.folder, project.origin, id)).item;
  if (item === undefined) return void showInfo(GONE_MESSAGE);
  const position = new vscode.Position(item.line - 1, 0);
  const selection = new vscode.Range(position, position);
  await vscode.window.showTextDocument(vscode.Uri.file(item.file), { preview: false, selection });
}

/** Removes an entry from its file after a confirmation. If readers see it as current, retires it for them too. */
export async function deleteEntry({ projects, sharing }: App, { source, id }: LocalAddress): Promise<void> {
  const project = projects.byId(source);
  if (project === undefined || !(await requireTrust())) return;
  const { folder, origin } = project;
  await saveContextFiles(project);
  const { item, isInGit, isQueued, isShared, canRetire, replacementIds } = await planDeletion(folder, origin, id);
  if (item === undefined) return void showInfo(GONE_MESSAGE);
  const detail = [
    `This removes the entry from ${vscode.workspace.asRelativePath(item.file)}.`,
    isInGit ? 'You can restore it from Git.' : "Git doesn't have this text, so it can't be restored.",
    ...(isQueued ? ["It is still pending, and won't be sent."] : []),
    ...(canRetire ? ['Readers will see it as retired.'] : []),
    ...(isShared ? ['To erase it from the hub, for example because of a secret, use Retract instead.'] : []),
  ];
  if (!(await showConfirmation(`Delete "${toPlainTitle(item.title)}"?`, detail.join(' '), 'Delete'))) return;
  // The retirement must repeat the shared text, and not an edit that is still queued.
  await withdrawDeleted(folder, item.id);
  // If this fails, the entry has to keep its row, so that the user can try again.
  const retirement = canRetire ? await planRetirement(folder, origin, id) : undefined;
  await deleteLocalItem(folder, origin, item);
  const outcome = retirement && (await sharing.share(project, retirement));
  await project.refreshShares();
  const isStillCurrent = retirement !== undefined && (outcome === undefined || outcome.kind === 'refused');
  if (isStillCurrent)
    void showInfo(
      `Deleted here, but readers still see the entry. To retire it, run "ctx delete ${id} --share".`,
      DISMISS_ACTION,
    );
  else showSuccess(outcome?.kind === 'shared' ? 'Entry deleted and retired' : 'Entry deleted');
  // Sharing the retirement has already made this offer.
  if (outcome === undefined || isStillCurrent) await showRestoreOffer(project, replacementIds, !isStillCurrent);
}
