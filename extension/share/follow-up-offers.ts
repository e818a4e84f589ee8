/** Offers the next step after a change: clearing a corrected entry's flag, or restoring what a retired one replaced. */
import { REQUEST_TIMEOUT_MS } from '../../core/base/limits';
import { catchUp } from '../../core/client/cache/catch-up';
import { readVersions } from '../../core/client/outbox/entry-versions';
import { findSuperseded, isRetiredWithoutSuccessor } from '../../core/client/publish/superseded-entries';
import { restoreSuperseded } from '../../core/client/retract/restore-superseded';
import type { ShareOutcome } from '../../core/client/publish/share';
import { flagEntry } from '../../core/client/retract/flag-and-retract';
import { findFlaggedEdits } from '../../core/client/retract/flagged-edits';
import { formatFlag, toPlainTitle } from '../../core/entry/untrusted-text';
import { showInfo, showSuccess } from '../common/vscode-helpers';
import type { Project } from '../project/project';
import { saveContextFiles } from './local-entry';

async function showFlagOffers({ paths }: Project, outcomes: readonly ShareOutcome[]): Promise<void> {
  const { env } = process;
  const sync = (): Promise<unknown> =>
    catchUp(paths.root, { env, isReader: true, log: () => undefined, signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
  for (const { entry, title, flag, isSent } of await findFlaggedEdits(paths, env, outcomes, sync)) {
    if (!isSent) continue;
    void showInfo(`"${toPlainTitle(title)}" is still flagged. ${formatFlag(flag)}`, {
      title: 'Clear Flag',
      run: () => flagEntry(paths.root, entry, 'unflagged', '', { env }).then(() => showSuccess('Flag cleared')),
    });
  }
}

/** @param shouldShare false while readers still see the replacement as current */
export async function showRestoreOffer(
  project: Project,
  replacementIds: readonly string[],
  shouldShare: boolean,
): Promise<void> {
  const replacedEntries = await findSuperseded(project.paths, project.origin, replacementIds);
  if (replacedEntries.length === 0) return;
  const titles = replacedEntries.map(({ entry }) => `"${toPlainTitle(entry.title)}"`).join(', ');
  const restore = async (): Promise<void> => {
    await saveContextFiles(project);
    const options = { env: process.env, tool: 'vscode', shouldShare } as const;
    const restoredEntries = await restoreSuperseded(project.folder, replacementIds, options);
    await project.refreshShares();
    showSuccess(restoredEntries.some(({ unshared }) => unshared) ? 'Restored, but not shared yet' : 'Restored');
  };
  void showInfo(`Still superseded by an entry that no longer applies: ${titles}`, { title: 'Restore', run: restore });
}

export async function showFollowUpOffers(project: Project, outcomes: readonly ShareOutcome[]): Promise<void> {
  const versions = await readVersions(project.folder);
  const retiredIds = outcomes.flatMap(({ id, kind }) => {
    const chain = versions.get(id) ?? [];
    const { entry } = chain.at(-1) ?? {};
    const isRetired = kind !== 'refused' && entry !== undefined && isRetiredWithoutSuccessor(entry);
    return isRetired ? chain.map((version) => version.id) : [];
  });
  if (retiredIds.length > 0) await showRestoreOffer(project, retiredIds, true);
  await showFlagOffers(project, outcomes);
}
