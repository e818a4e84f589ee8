/** Offers the next step after a change: clearing a corrected entry's flag, or restoring what a retired one replaced. */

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

/** @param shouldShare false while readers still see the replacement as current */
export async function showRestoreOffer(
  project: Project,
  replacementIds: readonly string[],
  shouldShare: boolean,
): Promise<void> {
  const replacedEntries = await (await openEditorCheckout(project.paths)).listSuperseded(replacementIds);
  if (replacedEntries.length === 0) return;

  const titles = replacedEntries.map(({ entry }) => `"${toPlainTitle(entry.title)}"`).join(', ');
  const restore = async (): Promise<void> => {
    await saveEntryFiles(project);
    const restoredEntries = await (await openEditorCheckout(project.paths)).restore(replacementIds, !shouldShare);
    await project.refreshShares();
    showSuccess(restoredEntries.some(({ unshared }) => unshared) ? 'Restored, but not shared yet' : 'Restored');
  };
  void showInfo(`Still replaced by an entry that no longer applies: ${titles}`, {
    title: shouldShare ? 'Restore and Share' : 'Restore',
    run: restore,
  });
}

export async function showFollowUpOffers(project: Project, { steps, outcomes }: ChangeResult): Promise<void> {
  const retirements = steps.filter(
    ({ version, outcome }) =>
      version !== undefined && outcome?.kind !== 'refused' && isRetiredButNotSuperseded(version),
  );
  const versions = retirements.length === 0 ? undefined : await readVersionIds(project.folder);
  const retiredIds = retirements.flatMap(({ id }) => (versions?.get(id) ?? []).map((version) => version.id));

  if (retiredIds.length > 0) await showRestoreOffer(project, retiredIds, true);
  await showFlagOffers(project, outcomes);
}
