/**
 * Offers the next step after a share. If the user has corrected an entry that a reader flagged as wrong or outdated, it
 * offers to clear the flag. If they have retired an entry that replaced an older one, it offers to restore the older
 * one.
 */

import type { ChangeResult, ShareOutcome } from '../../core/client/operations/change';
import { readVersionIds } from '../../core/client/outbox/outbox-view';
import { isRetiredButNotSuperseded } from '../../core/model/entry/status';
import { formatFlag, toPlainTitle } from '../../core/model/entry/untrusted-text';
import { showInfo, showSuccess } from '../common/vscode-helpers';
import { openEditorCheckout } from '../project/open-checkout';
import type { Project } from '../project/project';
import { saveEntryFiles } from './local-entry';

async function showFlagOffers({ paths }: Project, outcomes: readonly ShareOutcome[]): Promise<void> {
  const checkout = await openEditorCheckout(paths);
  for (const { entry, isSent } of await checkout.listFlaggedEdits(outcomes)) {
    const { title, flag } = entry;
    if (!isSent) continue;
    void showInfo(`"${toPlainTitle(title)}" is still flagged. ${formatFlag(flag)}`, {
      title: 'Clear Flag for Everyone',
      run: () => checkout.flag(entry, 'unflagged').then(() => showSuccess('Flag cleared')),
    });
  }
}

/**
 * Offers to restore the entries that were replaced by entries that no longer apply.
 * @param replacementIds the IDs of the entries that no longer apply
 * @param shouldShare false if readers haven't been told about that. They would otherwise see both entries as current.
 */
export async function showRestoreOffer(
  project: Project,
  replacementIds: readonly string[],
  shouldShare: boolean,
): Promise<void> {
  const checkout = await openEditorCheckout(project.paths);
  const replacedEntries = await checkout.listSuperseded(replacementIds);
  if (replacedEntries.length === 0) return;

  const titles = replacedEntries.map(({ entry }) => `"${toPlainTitle(entry.title)}"`).join(', ');
  const restore = async (): Promise<void> => {
    await saveEntryFiles(project);
    // The files may have changed since the offer appeared.
    const currentCheckout = await openEditorCheckout(project.paths);
    const isLocalOnly = !shouldShare;
    const restoredEntries = await currentCheckout.restore(replacementIds, isLocalOnly);
    await project.refreshShares();
    showSuccess(restoredEntries.some(({ unshared }) => unshared) ? 'Restored, but not shared yet' : 'Restored');
  };
  void showInfo(`Still replaced by an entry that no longer applies: ${titles}`, {
    title: shouldShare ? 'Restore and Share' : 'Restore',
    run: restore,
  });
}

export async function showFollowUpOffers(project: Project, { steps, outcomes }: ChangeResult): Promise<void> {
  const retirements = steps.filter(({ version, outcome }) => {
    if (version === undefined || outcome?.kind === 'refused') return false;
    return isRetiredButNotSuperseded(version);
  });
  const versionsById = retirements.length === 0 ? undefined : await readVersionIds(project.folder);
  const retiredVersions = retirements.flatMap(({ id }) => versionsById?.get(id) ?? []);
  const retiredIds = retiredVersions.map(({ id }) => id);

  if (retiredIds.length > 0) await showRestoreOffer(project, retiredIds, true);
  await showFlagOffers(project, outcomes);
}
