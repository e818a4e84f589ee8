/** Makes local entries current again after the entry that superseded them is retracted, retired or deleted. */
import { onHubError } from '../../base/errors';
import { getSharedContent } from '../../markdown/parse';
import { getEntryStatus } from '../../entry/status';
import { readProjectEntryStates } from '../changes/project-states';
import { type LocalEntry, readLocalEntries, setLocalMetadata, toPublishedEntry } from '../project/local-entries';
import { planEntryShare } from '../publish/plan-share';
import { shareEntry, type ShareOptions } from '../publish/share';
import { findPreviousStatus, findSuperseded } from '../publish/superseded-entries';
import { readProjectName } from '../state/connection-file';
import type { HubFolder } from '../state/hub-folder';

export interface RestoredEntry {
  readonly id: string;
  readonly title: string;
  /** Whether readers still see the entry as superseded, because the new status was neither sent nor queued. */
  readonly unshared: boolean;
}

/** @param originalEntry the entry before its status was restored @returns whether the new version was sent or queued */
async function shareRestoredEntry(
  folder: HubFolder,
  project: string,
  originalEntry: LocalEntry,
  options: ShareOptions,
) {
  const restoredEntry = (await readLocalEntries(folder.project, project)).find(({ id }) => id === originalEntry.id);
  if (restoredEntry === undefined) return false;
  const entry = toPublishedEntry(restoredEntry, new Date());
  const version = await planEntryShare(folder, entry, { originalText: getSharedContent(originalEntry.entry) });
  return (await shareEntry(folder.project.root, version, options)).kind !== 'refused';
}

/**
 * Restores the status of the entries that another entry superseded, and shares the change. An entry with other
 * unshared edits is only changed locally, because the user didn't ask to share those edits.
 * @param replacementIds the IDs of that entry's versions
 */
export async function restoreSuperseded(
  folder: HubFolder,
  replacementIds: readonly string[],
  { shouldShare = true, ...options }: ShareOptions & { readonly shouldShare?: boolean },
): Promise<readonly RestoredEntry[]> {
  const project = await readProjectName(folder.project, options.env, () => undefined);
  const supersededEntries = await findSuperseded(folder.project, project, replacementIds);
  const items = supersededEntries.length === 0 ? [] : (await readProjectEntryStates(folder, project)).items;
  const restoredEntries: RestoredEntry[] = [];
  for (const localEntry of supersededEntries) {
    const { id, entry } = localEntry;
    const { type, title } = entry;
    const { versions = [], state } = items.find((item) => item.id === id) ?? {};
    const status = await findPreviousStatus(folder, type, versions);
    await setLocalMetadata(folder.project, { id, type }, { status }, { project });
    const newestVersion = versions.at(-1);
    // Readers never saw it as superseded if that version was withdrawn from the outbox.
    const isStillCurrent = newestVersion?.entry !== undefined && getEntryStatus(newestVersion.entry) !== 'past';
    const needsSharing = newestVersion !== undefined && newestVersion.redacted !== true && !isStillCurrent;
    const isSent =
      needsSharing &&
      shouldShare &&
      (state === 'shared' || state === 'pending') &&
      (await shareRestoredEntry(folder, project, localEntry, options).catch(onHubError(() => false)));
    restoredEntries.push({ id, title, unshared: needsSharing && !isSent });
  }
  return restoredEntries;
}
