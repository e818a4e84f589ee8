/**
 * Reads the share state of every entry, which the editor shows beside it. Most entries are "settled": their file has
 * the text of their newest shared version. The local index shows that, so their text isn't read or compared.
 */

import { ENTRY_TYPES } from '../../model/entry/entry-types';
import { type IndexedEntry, toFileEntry } from '../local-index/indexed-entry';
import { isSettled } from '../local-index/indexed-versions';
import { type EntryVersion, readVersions } from '../outbox/entry-versions';
import type { HubFolder } from '../state/hub-folder';
import { readEntryStates } from './entry-states';
import type { ProjectItem } from './project-item';

interface SettledEntry extends Pick<IndexedEntry, 'id' | 'type' | 'sha256' | 'label'> {
  readonly versions: readonly EntryVersion[];
}

export interface ShareStates {
  readonly settledEntries: readonly SettledEntry[];
  /** The other entries in the files, the shared ADRs, and the shared entries that no file has. */
  readonly items: readonly ProjectItem[];
}

export async function readShareStates(
  folder: HubFolder,
  project: string,
  indexedEntries: readonly IndexedEntry[],
): Promise<ShareStates> {
  const versions = await readVersions(folder);
  const copiesById = Map.groupBy(indexedEntries, ({ id }) => id);

  const settledEntries: SettledEntry[] = [];
  const otherEntries: IndexedEntry[] = [];
  for (const entry of indexedEntries) {
    const { id, type, sha256, label } = entry;
    const chain = versions.get(id) ?? [];
    // Entries with the same ID stay together, in the order of the files.
    const isOnlyCopy = copiesById.get(id)?.length === 1;
    const isPublic = entry.privateFile === undefined;
    if (isOnlyCopy && isPublic && isSettled(entry, chain))
      settledEntries.push({ id, type, sha256, label, versions: chain });
    else otherEntries.push(entry);
  }

  const settledIds = settledEntries.map(({ id }) => id);
  const entries = otherEntries.map(toFileEntry);
  const items = await readEntryStates({ folder, project, versions, entries, settledIds, types: ENTRY_TYPES });
  return { settledEntries, items };
}
