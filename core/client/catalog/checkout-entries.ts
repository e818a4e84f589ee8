/**
 * Describes a project's own files to `EntryReader`, and finds their share states: how each entry in a file relates to
 * its newest version on the hub. In the project's own checkout, the file's text and status apply. See ADR-2.
 */

import { getAt } from '../../base/get-at';
import { lazy } from '../../base/lazy';
import type { CheckoutEntries } from '../../machine/cache-db/version-source';
import { ENTRY_TYPES } from '../../model/entry/entry-types';
import type { Version, Versions } from '../../model/lifecycle/lifecycle';
import { type ShareFacts, listNumberedVersions, toFileVersion } from '../../reading/view/entry-view';
import { type IndexedEntry, toFileEntry } from '../local-index/indexed-entry';
import { isSettled } from '../local-index/indexed-versions';
import { readEntryStates } from '../share-states/entry-states';
import type { ProjectItem } from '../share-states/project-item';
import type { HubFolder } from '../state/hub-folder';
import type { CheckoutFiles } from './checkout-records';

/** The share states that needed a comparison. Any other entry in a file is shared. */
export interface ComparedStates {
  readonly byEntry: ReadonlyMap<IndexedEntry, ProjectItem>;
  /** The shared entries that no file has, by the ID of their newest version. */
  readonly missing: ReadonlyMap<string, ProjectItem>;
}

/**
 * Whether an entry is compared with its shared versions. A decision record is compared only if this project has shared
 * it, and it has no "twin", an entry on the hub that is shown in its place. See `checkout-records.ts`.
 */
const hasShareState = (entry: IndexedEntry, { versions, twins }: CheckoutFiles): boolean =>
  entry.isRecord !== true || (versions?.has(entry.id) === true && twins?.has(entry) !== true);

/**
 * Finds the share states. It skips the "settled" entries, whose file has exactly the text of their newest version on
 * the hub. In a project that shares its entries, that leaves only a few to compare.
 */
export async function readComparedStates(
  folder: HubFolder | undefined,
  project: string,
  files: CheckoutFiles,
): Promise<ComparedStates | undefined> {
  const { entries, versions, twins, isMirrored } = files;
  if (folder === undefined || versions === undefined) return undefined;

  const unsettled: IndexedEntry[] = [];
  const settledIds: string[] = [];
  for (const entry of entries) {
    if (!hasShareState(entry, files)) {
      // Without a mirror, a twin is what remains of a deleted copy, and is reported as such.
      if (isMirrored === true) settledIds.push(twins?.get(entry)?.newest.entry.id ?? entry.id);
    } else if (isSettled(entry, versions.get(entry.id))) settledIds.push(entry.id);
    else unsettled.push(entry);
  }

  const query = { folder, project, versions, entries: unsettled.map(toFileEntry), settledIds, types: ENTRY_TYPES };
  const items = await readEntryStates(query);
  // The items start with one for each unsettled entry, in the same order.
  const missingItems = items
    .slice(unsettled.length)
    .filter(({ state, content }) => state !== 'pending' && content === undefined);
  return {
    byEntry: new Map(unsettled.map((entry, index) => [entry, getAt(items, index)])),
    missing: new Map(missingItems.map((item) => [item.id, item])),
  };
}

export function getFileShareFacts(
  entry: IndexedEntry,
  files: CheckoutFiles,
  states: ComparedStates | undefined,
): ShareFacts {
  if (states === undefined || !hasShareState(entry, files)) return { state: 'local', versions: [] };
  return states.byEntry.get(entry) ?? { state: 'shared', versions: files.versions?.get(entry.id) ?? [] };
}

/**
 * Presents the entries in the files as versions, so that the lifecycle code can follow replacements between them and
 * the shared entries. Each file's entry becomes a single version.
 */
export function createCheckoutEntries(
  { entries, versions: sharedVersions, aliases = new Map() }: CheckoutFiles,
  origin: string,
): CheckoutEntries {
  const listIds = (id: string): string[] => [id, ...(sharedVersions?.get(id) ?? []).map((version) => version.id)];
  const toVersion = (entry: IndexedEntry): Version => {
    const numberedVersions = listNumberedVersions(sharedVersions?.get(entry.id));
    const firstReadable = numberedVersions.find(({ redacted }) => redacted !== true);
    return { ...toFileVersion(toFileEntry(entry), origin), sequence: firstReadable?.sequence ?? Infinity };
  };
  const indexEntries = lazy(() => new Map([...aliases, ...entries.map((entry) => [entry.id, entry] as const)]));
  const versionsByEntry = new Map<IndexedEntry, Versions>();

  return {
    find(name) {
      if (name.origin !== origin) return undefined;
      // A file has the first version's ID, while another entry refers to whichever version its author read.
      const missingFirstId = sharedVersions?.get(name.id)?.[0]?.supersedes ?? '';
      const entry = [...listIds(name.id), missingFirstId]
        .map((id) => indexEntries().get(id))
        .find((candidate) => candidate !== undefined);
      if (entry === undefined) return undefined;

      const versions: Versions = versionsByEntry.get(entry) ?? [toVersion(entry)];
      versionsByEntry.set(entry, versions);
      return versions;
    },
    listClaimants: () => entries.filter(({ mayReplace }) => mayReplace === true).map(toVersion),
    listIds: ([{ id }]) => listIds(id),
  };
}
