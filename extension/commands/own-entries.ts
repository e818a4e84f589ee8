/** Edit and Delete for the entries in a project's own files. */
import * as vscode from 'vscode';
import { toPlainTitle } from '../../core/entry/untrusted-text';
import { DISMISS_ACTION, showConfirmation, showInfo, showSuccess } from '../common/vscode-helpers';
import type { LocalAddress } from '../feed/feed-model';
import { openEditorCheckout } from '../project/open-checkout';
import { saveContextFiles } from '../share/local-entry';
import { showRestoreOffer } from '../share/follow-up-offers';
import { type App, requireTrust } from './app';

const GONE_MESSAGE = "This entry is no longer in the project's files.";

export async function editEntry({ projects }: App, { source, id }: LocalAddress): Promise<void> {
  const project = projects.byId(source);
  const { location } = (project && (await (await openEditorCheckout(project.paths)).findItem(id))) ?? {};
  if (location === undefined) return void showInfo(GONE_MESSAGE);
  const position = new vscode.Position(location.line - 1, 0);
  const selection = new vscode.Range(position, position);
  await vscode.window.showTextDocument(vscode.Uri.file(location.file), { preview: false, selection });
}

/** Removes an entry from its file after a confirmation. If readers see it as current, retires it for them too. */
export async function deleteEntry({ projects, sharing }: App, { source, id }: LocalAddress): Promise<void> {
  const project = projects.byId(source);
  if (project === undefined || !(await requireTrust())) return;
  await saveContextFiles(project);
  const checkout = await openEditorCheckout(project.paths);
  const { location } = (await checkout.findItem(id)) ?? {};
  if (location === undefined) return void showInfo(GONE_MESSAGE);
  const plan = await checkout.plan({ kind: 'delete', id });
  const { item, isInGit, isQueued, isShared, canRetire, replacementIds } = plan;
  const detail = [
    `This removes the entry from ${vscode.workspace.asRelativePath(location.file)}.`,
    isInGit ? 'You can restore it from Git.' : "Git doesn't have this text, so it can't be restored.",
    ...(isQueued ? ["It is still pending, and won't be sent."] : []),
    ...(canRetire ? ['Readers will see it as retired.'] : []),
    ...(isShared ? ['To erase it from the hub, for example because of a secret, use Retract instead.'] : []),
  ];
  if (!(await showConfirmation(`Delete "${toPlainTitle(item.title)}"?`, detail.join(' '), 'Delete'))) return;
  // If the entry can't be retired, it has to keep its row, so that the user can try again.
  if (canRetire) await checkout.plan({ kind: 'share deletion', id });
  await checkout.apply(plan);
  // Plan again, because the retirement must repeat the shared text, and not an edit that was still queued.
  const { steps } = canRetire ? await checkout.plan({ kind: 'share deletion', id }) : { steps: [] };
  const isRetiring = steps.some(({ version }) => version !== undefined);
  const outcome = isRetiring ? await sharing.share(project, { steps }) : undefined;
  await project.refreshShares();
  const isStillCurrent = isRetiring && (outcome === undefined || outcome.kind === 'refused');
  if (isStillCurrent)
    void showInfo(
      `Deleted here, but readers still see the entry. To retire it, run "ctx delete ${id} --share".`,
      DISMISS_ACTION,
    );
  else showSuccess(outcome?.kind === 'shared' ? 'Entry deleted and retired' : 'Entry deleted');
  // Sharing the retirement has already made this offer.
  if (outcome === undefined || isStillCurrent) await showRestoreOffer(project, replacementIds, !isStillCurrent);
}
