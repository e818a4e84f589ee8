/** Makes local entries current again after the entry that superseded them is retracted. */
import { onHubError } from '../../base/errors';
import { getMetadataField } from '../../markdown/metadata-fields';
import { getSharedContent } from '../../markdown/parse';
import type { EntryType } from '../../entry/entry';
import { getEntryStatus } from '../../entry/status';
import { sha256Hex } from '../../machine/files/sha256';
import { isSupersededBy } from '../../review/references';
import { type LocalEntry, readLocalEntries, setLocalMetadata, toPublishedEntry } from '../project/local-entries';
import { type EntryVersion, readVersions } from '../outbox/entry-versions';
import { planEntryShare } from '../publish/plan-share';
import { shareEntry, type ShareOptions } from '../publish/share';
import { requireConnection } from '../state/connection-file';
import type { HubFolder } from '../state/hub-folder';

export interface RestoredEntry {
  readonly id: string;
  readonly title: string;
  /** Whether readers still see the entry as superseded, because the new status was neither sent nor queued. */
  readonly unshared: boolean;
}

/** Returns the status that an entry had before it became obsolete. An empty status removes the field. */
function findPreviousStatus(type: EntryType, versions: readonly EntryVersion[]): string {
  const lastCurrentVersion = versions.findLast(
    ({ entry }) => entry !== undefined && getEntryStatus(entry) !== 'past',
  )?.entry;
  const status = lastCurrentVersion && getMetadataField(lastCurrentVersion.content, 'status');
  if (status !== undefined && !status.includes('\n')) return status;
  return type === 'decision' ? 'Accepted' : '';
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
 * Restores the status of the entries that a retracted entry superseded, and shares the change. An entry with other
 * unshared edits is only changed locally, because the user didn't ask to share those edits.
 * @param retractedIds the IDs of the retracted entry's versions
 */
export async function restoreSuperseded(
  folder: HubFolder,
  retractedIds: readonly string[],
  options: ShareOptions,
): Promise<readonly RestoredEntry[]> {
  const { project } = await requireConnection(folder.project, options.env);
  const versionIndex = await readVersions(folder);
  const restoredEntries: RestoredEntry[] = [];
  for (const localEntry of await readLocalEntries(folder.project, project)) {
    const { id, entry, blocker } = localEntry;
    if (blocker !== undefined || !isSupersededBy(entry.content, retractedIds)) continue;
    const { type, title } = entry;
    const versions = versionIndex.get(id) ?? [];
    await setLocalMetadata(folder.project, { id, type }, { status: findPreviousStatus(type, versions) }, { project });
    const newestVersion = versions.at(-1);
    const isOnHub = newestVersion !== undefined && newestVersion.redacted !== true;
    const isSent =
      isOnHub &&
      newestVersion.sha256 === sha256Hex(getSharedContent(entry)) &&
      (await shareRestoredEntry(folder, project, localEntry, options).catch(onHubError(() => false)));
    restoredEntries.push({ id, title, unshared: isOnHub && !isSent });
  }
  return restoredEntries;
}
