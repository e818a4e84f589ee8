/**
 * The part of the after-merge CI job that handles imported files. If a merge has changed `AGENTS.md` or an ADR that was
 * imported earlier, the job imports it again and shares the result, even if no user has run the import.
 */

import { onHubError } from '../../core/base/errors';
import type { ImportEvidence } from '../../core/client/operations/change';
import type { Checkout } from '../../core/client/operations/checkout';
import type { ImportedEntry, ImportResult } from '../../core/client/operations/import-entries';
import { readVersionIds, type VersionIds } from '../../core/client/outbox/outbox-view';
import { isCommittedAfter } from '../../core/client/share-states/version-base';
import type { HubFolder } from '../../core/client/state/hub-folder';
import { readLastCommit } from '../../core/machine/git/file-history';
import { reimport } from './stale-imports';

/**
 * Updates the working tree from the imported files. An entry that is gone from its source gets a warning for readers
 * instead of being retired, because it is still in `.context`, which is the source of truth.
 */
export async function refreshImports(
  checkout: Checkout,
  folder: HubFolder,
  signal: AbortSignal,
): Promise<ImportResult> {
  const result = await reimport(checkout.paths, signal, checkout);
  const versions = await readVersionIds(folder);
  const updates = result.removedEntries
    .filter(({ id }) => versions.has(id))
    .map(({ id, source }) => ({ id, fields: { 'not confirmed': `Removed from ${source}.` } }));
  await checkout.change({ kind: 'update', updates, isLocal: true });
  return result;
}

/** Lists the new guidelines in files whose other guidelines are all shared, and which are thus meant for everyone. */
function findGuidelinesToShare(entries: readonly ImportedEntry[], versions: VersionIds): ReadonlySet<string> {
  const entriesPerFile = [...Map.groupBy(entries, ({ source }) => source).values()];
  const fullySharedGroups = entriesPerFile.filter((fileEntries) => {
    const existingEntries = fileEntries.filter(({ addedEntry }) => !addedEntry.added);
    return existingEntries.length > 0 && existingEntries.every(({ addedEntry }) => versions.has(addedEntry.id));
  });
  return new Set(fullySharedGroups.flat().map(({ addedEntry }) => addedEntry.id));
}

/** Tells the job what to share, given what {@link refreshImports} has read. */
export async function readImportEvidence(folder: HubFolder, { entries }: ImportResult): Promise<ImportEvidence> {
  // A record's text also changes when another record replaces it.
  const sourcesById = new Map(
    entries.map(({ addedEntry, source, linkedSources = [] }) => [addedEntry.id, [source, ...linkedSources]]),
  );
  return {
    sharedGuidelineIds: findGuidelinesToShare(entries, await readVersionIds(folder)),
    // What an earlier job imported was never committed, so the history of `.context` can't tell which text is newer.
    // The date of the source's last commit can.
    async isSourceNewer({ id, versions }) {
      const sources = sourcesById.get(id);
      const newestVersion = versions.at(-1);
      if (sources === undefined || newestVersion === undefined) return false;
      const commit = await readLastCommit(
        folder.project.root,
        sources.map((source) => `:(literal)${source}`),
      ).catch(onHubError(() => undefined));
      return isCommittedAfter(newestVersion, commit?.timeMs);
    },
  };
}
